"""Cooldown of refused proposals: a call of the same method upon the same things has to wait.

A thing is what an argument names: an account, a member, a fund, a parameter. How much, how long, from when
and with which paper is none, so one more yuan, another date or another document is not another proposal. Each
call counts for itself, whatever else stands beside it and whatever type it is proposed as.

A proposal for a smaller amount waits as well.

*Source*: docs/internals/ledger.md#voting.
"""

from typing import Final

from protocol import codec, crypto
from protocol.contracts.voting.errors import VotingError
from protocol.contracts.voting.records import ID
from protocol.types import Hash32
from protocol.vm.context import Context, fail
from protocol.vm.keys import data_key, uint_key
from protocol.vm.kinds import ADDRESS, Kind
from protocol.vm.program import Call, Template
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import Time
from protocol.vm.view import View

THINGS: Final = (
    *("asset", "engine", "fund", "hold", "line", "loan", "loan product", "member", "name", "operator"),
    *(
        "payment",
        "proposal type",
        "role",
        "savings product",
        "share class",
        "stream",
        "symbol",
        "u16",
        "year",
    ),
    ADDRESS.name,
)
"""Kinds of arguments that name a thing; all others say how much, when, or why."""


class ProposedCall(Record):
    """What proposals call and upon what, as long as they may be refused."""


class Refusal(Record):
    """When a call upon the same things was refused last."""

    time: Time


CALLS: Final = Table(ID, 29, "call", (uint_key("proposal", 32), data_key("call", 32)), ProposedCall)
REFUSED: Final = Table(ID, 4, "refused", (data_key("call", 32),), Refusal)


def is_thing(kind: Kind) -> bool:
    """Return whether arguments of a kind name a thing."""
    return kind.name in THINGS


def list_calls(template: Template) -> tuple[Hash32, ...]:
    """List what a program calls and upon what, one digest for each different call, in ascending order."""
    found = []
    for step in template.program:
        if isinstance(step, Call):
            named = [
                value
                for field, value in zip(step.method.arguments, step.arguments, strict=True)
                if is_thing(field.kind) and isinstance(value, int | str | bytes)
            ]
            found.append(crypto.sha256(codec.encode((step.contract.id, step.method.id, tuple(named)))))
    return tuple(sorted(set(found)))


def check_cooldown(ctx: Context, calls: tuple[bytes, ...], cooldown: int) -> None:
    """Check that nothing of what a program calls was refused so recently.

    Raises:
        CallFailed: COOLDOWN.
    """
    for call in calls:
        row = REFUSED.get(ctx.view, REFUSED.key(call))
        if row is not None and ctx.environment.time < row.time + cooldown:
            fail(VotingError.COOLDOWN, "voting.cooldown", row.time + cooldown, ctx.environment.time)


def keep_calls(view: View, number: int, calls: tuple[bytes, ...]) -> None:
    """Keep with a proposal what it calls."""
    for call in calls:
        CALLS.put(view, CALLS.key(number, call), ProposedCall())


def move_calls(view: View, first: int, second: int) -> None:
    """Keep with a second reading what its first one calls."""
    for key, row in list(CALLS.scan(view, first)):
        _, call = CALLS.parts(key)
        CALLS.put(view, CALLS.key(second, call), row)
        CALLS.delete(view, key)


def drop_calls(ctx: Context, number: int, *, is_refused: bool) -> None:
    """Forget what a proposal calls once it has ended; of a refused one every call is refused now."""
    for key, _ in list(CALLS.scan(ctx.view, number)):
        if is_refused:
            _, call = CALLS.parts(key)
            REFUSED.put(ctx.view, REFUSED.key(call), Refusal(int(ctx.environment.time)))
        CALLS.delete(ctx.view, key)
