"""Queries of controls."""

from typing import Annotated

from protocol.contracts import auth
from protocol.contracts.acts import Limits
from protocol.contracts.controls.bylaws import get_cash_ceiling
from protocol.contracts.controls.duties import DUTIES, get_duties, get_duty, get_limits
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.records import (
    ACCEPTED_PAIRS,
    BY_SUBJECT,
    ID,
    MEMBERSHIPS,
    NEEDS,
    PROGRAMS,
    REQUESTS,
    VOTES_AGAINST,
    VOUCHERS,
    AcceptedPair,
    CashCeiling,
    DutyAsset,
    DutyNumber,
    Membership,
    Need,
    Request,
    RequestId,
    VoteAgainst,
    Voucher,
)
from protocol.contracts.controls.requests import list_needs
from protocol.contracts.controls.roles import list_incompatible
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.restrictions import MARKS, STOPS, Mark, Stop
from protocol.contracts.stored import ProgramBytes, load_program
from protocol.params import QUERY_ITEMS_MAX
from protocol.types import Address
from protocol.vm.context import QueryContext
from protocol.vm.declare import query
from protocol.vm.records import Inline, Record
from protocol.vm.values import After, AssetId, Hash, Page, Uint8, Uint16


class RequestAnswer(Record):
    """A request with its number."""

    request: RequestId
    record: Inline[Request]


class BoardAnswer(Record):
    """Who passes resolutions."""

    is_handed_over: Annotated[bool, "the founding board has handed over to directors, permanently"]
    directors: Page[Address]
    founding: Annotated[Address | None, "the founding account, as long as it counts"]
    founders: Annotated[Page[Address], "who signs for it, before the hand-over"]
    threshold: Annotated[Uint16, "how many signatures it takes; 0: there is none"]
    sole: Annotated[Address | None, "a single founder, who acts alone while nobody could check"]


class OfficerAnswer(Record):
    """An officer with their roles, among which `cashier` and `custodian` count."""

    officer: Address
    roles: Page[auth.RoleName]
    incompatible: Annotated[Page[AcceptedPair], "pairs of these roles that two people should hold"]
    stop: Stop | None


class StopAnswer(Record):
    """A stop with its officer."""

    officer: Address
    record: Inline[Stop]


class VoteAnswer(Record):
    """A vote against a resolution, with its voter."""

    voter: Address
    record: Inline[VoteAgainst]


class DutyAnswer(Record):
    """A duty with the limits in force."""

    duty: DutyNumber
    asset: DutyAsset
    limits: Inline[Limits]
    period_days: Annotated[Uint8, "0: the period lasts until a review, or in version 1 a countersignature"]
    signer_multiple: Annotated[Uint8, "each signer may pass so many times the limits; 0: not counted"]
    checkers: Annotated[Page[auth.RoleName], "roles that may countersign, besides directors"]


@query(ID)
def query_request(ctx: QueryContext, request: RequestId) -> RequestAnswer | None:
    """Return an open request."""
    row = REQUESTS.get(ctx.view, REQUESTS.key(request))
    return None if row is None else RequestAnswer(request, row)


@query(ID)
def query_requests(ctx: QueryContext, after: After[RequestId]) -> Page[RequestAnswer]:
    """List the open requests, oldest first."""
    rows = REQUESTS.page_rows(ctx.view, after=() if after is None else (after,))
    return tuple([RequestAnswer(number, row) for (number,), row in rows])


@query(ID)
def query_requests_about(ctx: QueryContext, account: Address, after: After[RequestId]) -> Page[RequestId]:
    """List the open requests that concern an account, oldest first."""
    numbers = dict.fromkeys([number for _, number, _ in NEEDS.scan_index(ctx.view, BY_SUBJECT, account)])
    return tuple([number for number in numbers if after is None or number > after][:QUERY_ITEMS_MAX])


@query(ID)
def query_program(ctx: QueryContext, request: RequestId) -> ProgramBytes | None:
    """Return the calls of an open request."""
    return load_program(ctx.view, PROGRAMS, request) or None


@query(ID)
def query_needs(ctx: QueryContext, request: RequestId) -> Page[Need]:
    """List what the calls of a request needed at its last attempt, except those that need nobody else."""
    return tuple(list_needs(ctx.view, request)[:QUERY_ITEMS_MAX])


@query(ID)
def query_board(ctx: QueryContext) -> BoardAnswer:
    """Return who passes resolutions."""
    officers = Officers(ctx.view)
    founding = officers.founding[0] if officers.founding else None
    return BoardAnswer(
        officers.state.is_handed_over,
        tuple(officers.directors[:QUERY_ITEMS_MAX]),
        None if founding is None else founding.address,
        tuple(officers.list_founders()[:QUERY_ITEMS_MAX]),
        0 if founding is None else founding.threshold,
        officers.state.sole,
    )


@query(ID)
def query_officers(ctx: QueryContext, after: After[Address]) -> Page[OfficerAnswer]:
    """List everybody who holds a role, is a teller or is a custodian, in the order of their addresses."""
    roles, rules = Officers(ctx.view).roles, ControlsRules.after(ctx.view)
    accounts = [account for account in sorted(roles) if after is None or account > after]
    return tuple(
        [
            OfficerAnswer(
                account,
                tuple(sorted(set(roles[account]))[:QUERY_ITEMS_MAX]),
                tuple(
                    [AcceptedPair(*pair) for pair in list_incompatible(roles[account], rules)][
                        :QUERY_ITEMS_MAX
                    ]
                ),
                STOPS.get(ctx.view, STOPS.key(account)),
            )
            for account in accounts[:QUERY_ITEMS_MAX]
        ]
    )


@query(ID)
def query_stop(ctx: QueryContext, officer: Address) -> Stop | None:
    """Return the stop of an officer who is suspended from duty."""
    return STOPS.get(ctx.view, STOPS.key(officer))


@query(ID)
def query_stops(ctx: QueryContext, after: After[Address]) -> Page[StopAnswer]:
    """List the officers who are suspended from duty."""
    rows = STOPS.page_rows(ctx.view, after=() if after is None else (after,))
    return tuple([StopAnswer(officer, row) for (officer,), row in rows])


@query(ID)
def query_mark(ctx: QueryContext, account: Address) -> Mark | None:
    """Return since when an account no longer speaks for its first key."""
    return MARKS.get(ctx.view, MARKS.key(account))


@query(ID)
def query_duties(ctx: QueryContext, asset: AssetId) -> Page[DutyAnswer]:
    """List the duties with their limits, with amounts of money in one asset."""
    answers, rules = [], ControlsRules.after(ctx.view)
    for number in sorted(DUTIES | get_duties(rules)):
        duty = get_duty(rules, number)
        of_duty = asset if duty.is_money else 0
        limits = get_limits(ctx.view, duty, of_duty)
        answers.append(
            DutyAnswer(number, of_duty, limits, duty.period_days, duty.signer_multiple, duty.checkers)
        )
    return tuple(answers)


@query(ID)
def query_cash_ceiling(ctx: QueryContext, asset: AssetId) -> CashCeiling:
    """Return the highest limits that a teller can be given."""
    return get_cash_ceiling(ctx.view, asset)


@query(ID)
def query_accepted_pairs(ctx: QueryContext) -> Page[AcceptedPair]:
    """List the incompatible roles that the bylaws allow one person to hold."""
    return tuple([pair for _, pair in ACCEPTED_PAIRS.page_rows(ctx.view)])


@query(ID)
def query_voucher(ctx: QueryContext, document: Hash) -> Voucher | None:
    """Return when the co-op last paid against a document."""
    return VOUCHERS.get(ctx.view, VOUCHERS.key(document))


@query(ID)
def query_votes_against(ctx: QueryContext, request: RequestId, after: After[Address]) -> Page[VoteAnswer]:
    """List who has voted against an open resolution, and why."""
    rows = VOTES_AGAINST.page_rows(ctx.view, request, after=() if after is None else (after,))
    return tuple([VoteAnswer(voter, row) for (_, voter), row in rows])


@query(ID)
def query_membership(ctx: QueryContext, officer: Address) -> Membership | None:
    """Return the membership of an officer who works with another account."""
    return MEMBERSHIPS.get(ctx.view, MEMBERSHIPS.key(officer))
