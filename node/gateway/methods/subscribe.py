"""The methods that need a WebSocket, as they are described; `subscriptions.py` runs them."""

from typing import Final

import msgspec

from node.common.rpc_errors import RpcFailure
from node.gateway.dispatch import Method
from node.gateway.events import EventFilter
from node.gateway.method_access import Access
from node.gateway.methods.param_types import CursorParam, Params
from node.gateway.permissions.common import BY_TOPIC, PUBLIC
from node.gateway.service import Call


class SubscribeParams(Params):
    """A topic, a filter, and the cursor behind which to begin; without one, behind the head."""

    topic: str
    filter: EventFilter | None = None
    from_: CursorParam = msgspec.field(default=None, name="from")


class UnsubscribeParams(Params):
    """The id that `coop_subscribe` gave."""

    sub: str


class SignInParams(Params):
    """A member's proof, as it stands behind `Member` in the header Authorization."""

    proof: str


def _declare(
    name: str, params: type[Params], result: type, summary: str, *errors: str, access: Access
) -> Method[Call]:
    async def refuse(call: Call, params: Params) -> None:
        raise RpcFailure("rpc.no_method", method=name)

    return Method(
        name, params, result, f"On a WebSocket (/ws) only. {summary}", refuse, errors, access=access
    )


SOCKET_METHODS: Final = (
    _declare(
        "coop_subscribe",
        SubscribeParams,
        str,
        "Follow a topic. Notifications coop_event {sub, cursor, height, event} follow, and "
        "coop_ended {sub, cursor} when the right to see them is over.",
        "chain.no_topic",
        "chain.too_many_subscriptions",
        "chain.cursor_too_old",
        "chain.cursor_ahead",
        access=BY_TOPIC,
    ),
    _declare("coop_unsubscribe", UnsubscribeParams, bool, "End a subscription.", access=PUBLIC),
    _declare("coop_signIn", SignInParams, bool, "Be seen as a member from now on.", access=PUBLIC),
)
"""As they stand in the table of all methods; a `Session` puts its own in their place."""
