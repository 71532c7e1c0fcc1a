"""Priorities: members spread equal credits over options, and the options are ranked by what that bought.

A participatory budget. n votes for one option cost n * n credits, so a strong preference
has a price. It ranks and moves no money: the budget that follows is a proposal of its own.

*Source*: docs/internals/ledger.md#voting.
"""

from typing import Annotated, Final, TypeAlias

from protocol.contracts.members.records import get_by_account
from protocol.contracts.voting.errors import VotingError
from protocol.contracts.voting.records import ID, ProposalId
from protocol.contracts.voting.tallies import find_open, take_part
from protocol.elections.quadratic import compute_votes
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import Owner
from protocol.vm.declare import method
from protocol.vm.keys import uint_key
from protocol.vm.kinds import Integer, Text
from protocol.vm.records import AtMost, Record
from protocol.vm.tables import Table
from protocol.vm.values import Uint8, Uint63
from protocol.vm.view import View

OPTIONS_MAX: Final = 32
CREDITS_MAX: Final = 1_000_000

OptionId: TypeAlias = Annotated[int, Integer("option", 0, OPTIONS_MAX - 1)]
OptionName: TypeAlias = Annotated[str, Text("option", 64)]
Credits: TypeAlias = Annotated[int, Integer("credits", 1, CREDITS_MAX)]


class Allocation(Record):
    """Credits put on one option."""

    option: OptionId
    credits: Credits


Allocations: TypeAlias = Annotated[tuple[Allocation, ...], AtMost(OPTIONS_MAX, 1)]


class Priorities(Record):
    """What members rank."""

    credits: Annotated[Credits, "of each member"]
    options: Uint8


class Option(Record):
    """Options, with what credits have bought for them."""

    name: OptionName
    votes: Annotated[Uint63, "in thousandths"]


class Spread(Record):
    """Who put how many credits where."""

    spread: Allocations


PRIORITIES: Final = Table(ID, 20, "priorities", (uint_key("proposal", 32),), Priorities)
OPTIONS: Final = Table(ID, 21, "option", (uint_key("proposal", 32), uint_key("option", 8)), Option)
SPREADS: Final = Table(ID, 22, "spread", (uint_key("proposal", 32), uint_key("member", 32)), Spread)


def open_priorities(view: View, number: int, names: tuple[str, ...], credit_count: int) -> None:
    """Make a proposal one that ranks options."""
    PRIORITIES.put(view, PRIORITIES.key(number), Priorities(credits=credit_count, options=len(names)))
    for option, name in enumerate(names):
        OPTIONS.put(view, OPTIONS.key(number, option), Option(name, votes=0))


@method(ID, 19, Owner("account"), gas=60, pause_seconds_max=0, zh="在{proposal}中分配点数：{spread}")
def spread(
    ctx: Context,
    account: Address,
    proposal: ProposalId,
    spread: Annotated[Allocations, "n votes cost n * n credits"],
) -> Uint63:
    """Allocate one's own credits to options; returns the credits remaining."""
    view = ctx.view
    row, policy = find_open(ctx, proposal)
    terms = PRIORITIES.need(
        view, PRIORITIES.key(proposal), VotingError.NO_PRIORITIES, "voting.priorities", proposal
    )
    options = [part.option for part in spread]
    if len(set(options)) != len(options) or max(options) >= terms.options:
        fail(VotingError.CREDITS, "voting.options", terms.options, max(options))
    spent = sum([part.credits for part in spread])
    if spent > terms.credits:
        fail(VotingError.CREDITS, "voting.credits", terms.credits, spent)
    member, _ = get_by_account(view, account)
    key = SPREADS.key(proposal, member)
    old = SPREADS.get(view, key)
    take_part(ctx, proposal, row, policy, member, is_first=old is None)
    if old is not None:
        _add(view, proposal, old.spread, -1)
    _add(view, proposal, spread, 1)
    SPREADS.put(view, key, Spread(spread))
    return terms.credits - spent


def _add(view: View, number: int, wanted: Allocations, sign: int) -> None:
    for part in wanted:
        key = OPTIONS.key(number, part.option)
        row = OPTIONS.get(view, key)
        assert row is not None, "options are fixed when they are put to the vote"
        OPTIONS.put(view, key, Option(row.name, votes=row.votes + sign * compute_votes(part.credits)))
