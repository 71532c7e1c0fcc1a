"""Who is calling, and whether that caller reads the records of all members."""

import time
from typing import Final

from node.common.rpc_errors import RpcFailure
from node.gateway.access import Trust
from node.gateway.events import Topic
from node.gateway.service import Call
from node.gateway.sign_in import check_now
from protocol.contracts.parameters import BOOKS_PUBLIC, get_value
from protocol.types import Address
from protocol.vm.view import View

PUBLIC_TOPICS: Final = frozenset({"blocks", "evidence", "migration"})


def find_signed_in(call: Call) -> Address | None:
    """Return the address that the caller proved, as long as the proof holds."""
    proof = call.caller.proof
    if proof is None:
        return None
    with call.state(call.height) as state:
        check_now(proof, View(state), int(time.time()))
    return proof.address


def reads_everything(call: Call) -> bool:
    """Return whether a caller may see the rows of all members."""
    return call.caller.trust is Trust.TRUSTED or _are_books_public(call)


def _are_books_public(call: Call) -> bool:
    with call.state(call.height) as state:
        return get_value(View(state), BOOKS_PUBLIC) == 1


def find_viewer(call: Call) -> Address | None:
    """Return the caller who has passed the guard by rows of his own; None when he reads everything."""
    proof = call.caller.proof
    return None if proof is None or call.caller.is_by_office or reads_everything(call) else proof.address


def check_topic(call: Call, topic: Topic) -> Address | None:
    """Refuse a topic that a caller may not follow, or may follow no longer; returns whose own part he sees.

    Raises:
        RpcFailure: rpc.not_yours, signin.expired, signin.wrong_key.
    """
    if topic.name in PUBLIC_TOPICS or reads_everything(call):
        return None
    own = find_signed_in(call)
    if own is None or topic.address != own:
        raise RpcFailure("rpc.not_yours", method=f"the topic {topic.name}")
    return own
