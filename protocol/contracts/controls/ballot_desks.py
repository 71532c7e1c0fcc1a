"""Ballots that members cast with their letters: who may scrutinise them, and how many each desk has taken."""

from typing import Any, Final

from protocol import codec
from protocol.contracts.controls.counter_records import DESK_BALLOTS, CounterError, DeskBallots
from protocol.contracts.controls.persons import list_accounts
from protocol.contracts.controls.records import ID
from protocol.contracts.members.methods import announce_expulsion, expel
from protocol.contracts.members.records import MEMBER, find_member, get_by_account, get_member
from protocol.contracts.members.roles import revoke_role
from protocol.contracts.stored import load_program
from protocol.contracts.voting.elections import CANDIDATES, PAPERS
from protocol.contracts.voting.hearings import find_hearing
from protocol.contracts.voting.priorities import SPREADS
from protocol.contracts.voting.records import BALLOTS, PROGRAMS, ProposalId
from protocol.contracts.voting.secret_records import ASKERS
from protocol.params import PROGRAM_STORED_BYTES_MAX
from protocol.types import Address
from protocol.vm.context import QueryContext, fail
from protocol.vm.declare import query
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import After, Page, Uint32
from protocol.vm.view import View

BALLOT_BOXES: Final[dict[str, Table[Any]]] = {
    "voting.vote": BALLOTS,
    "voting.commit": BALLOTS,
    "voting.rank": PAPERS,
    "voting.spread": SPREADS,
    "voting.ask_token": ASKERS,
}
"""The methods that cast a ballot, each with the table that shows who has cast one."""
_REMOVALS: Final = tuple([(one.contract, one.id) for one in (revoke_role, announce_expulsion, expel)])


class Desk(Record):
    """A teller, and the ballots that members have cast at that teller's desk."""

    teller: Address
    ballots: Uint32


def list_candidates(view: View, proposal: int) -> tuple[Address, ...]:
    """List the accounts of those who stand in an election, with their staff accounts."""
    standing = [row.member for _, row in CANDIDATES.scan(view, proposal) if not row.has_left]
    return list_accounts(view, [get_member(view, member).account for member in standing])


def list_recalled(view: View, proposal: int) -> tuple[Address, ...]:
    """List the accounts of those whom a proposal with a hearing would remove from office or expel."""
    raw = load_program(view, PROGRAMS, proposal) if find_hearing(view, proposal) else b""
    if not raw:
        return ()
    program: Any = codec.decode(raw, PROGRAM_STORED_BYTES_MAX)
    named = [call[3][0] for call in program[1] if call[:2] in _REMOVALS]
    members = [find_member(view, one) for one in named if MEMBER.holds(one)]
    holders = [Address(one) for one in named if type(one) is bytes]
    return list_accounts(view, [*holders, *[member.account for member in members if member]])


def take_ballot(view: View, name: str, proposal: int, account: Address, teller: Address) -> None:
    """Count a ballot for a teller's desk, unless it would replace one: BALLOT_CAST."""
    box, (member, _) = BALLOT_BOXES[name], get_by_account(view, account)
    if box.get(view, box.key(proposal, member)) is not None:
        fail(CounterError.BALLOT_CAST, "controls.ballot_cast", None, proposal)
    key = DESK_BALLOTS.key(proposal, teller)
    taken = DESK_BALLOTS.get(view, key) or DeskBallots(0)
    DESK_BALLOTS.put(view, key, DeskBallots(taken.ballots + 1))


@query(ID)
def query_ballot_desks(ctx: QueryContext, proposal: ProposalId, after: After[Address]) -> Page[Desk]:
    """List how many ballots each teller has taken for a proposal, to compare with the attendance register."""
    rows = DESK_BALLOTS.page_rows(ctx.view, proposal, after=() if after is None else (after,))
    return tuple([Desk(teller, row.ballots) for (_, teller), row in rows])
