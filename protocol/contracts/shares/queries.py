"""Queries of shares."""

from collections.abc import Iterator
from itertools import islice
from typing import Annotated, Final

from protocol.contracts.ledger.accounts import account_key, get_account
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.members.records import TIES, MemberId
from protocol.contracts.shares.queue import compute_price
from protocol.contracts.shares.records import (
    ADDRESS_OF,
    BY_MEMBER,
    CLASSES,
    HOLDINGS,
    ID,
    PLEDGES,
    REQUESTS,
    YEARS,
    ClassId,
    Holding,
    Request,
    ShareClass,
    Shares,
    Year,
)
from protocol.params import QUERY_ITEMS_MAX
from protocol.types import Address
from protocol.vm.context import QueryContext
from protocol.vm.declare import query
from protocol.vm.kinds import Choice
from protocol.vm.records import Inline, Record
from protocol.vm.values import After, Amount, Page, Uint8, Uint16, Uint32, Uint48, Uint63
from protocol.vm.view import View


class ClassAnswer(Record):
    """A class with its number."""

    class_: ClassId
    record: Inline[ShareClass]


class HoldingAnswer(Record):
    """A holding with its class."""

    class_: ClassId
    record: Inline[Holding]


class RequestKey(Record):
    """Which request."""

    class_: ClassId
    request: Uint48


class RequestAnswer(RequestKey):
    """A request with its key."""

    record: Inline[Request]


class Position(Record):
    """What stands ahead of a request."""

    requests: Annotated[Uint16, "ahead; 200: or more"]
    shares: Annotated[Uint63, "ahead"]


class PledgeKey(Record):
    """Which pledge of a member."""

    class_: ClassId
    keeper: Address


class PledgeAnswer(PledgeKey):
    """A pledge with its key."""

    shares: Shares


class Step(Choice):
    """What is settled when a member leaves, in order."""

    OBLIGATIONS_ELSEWHERE: Final = 1
    PLEDGES: Final = 2
    INSTALMENTS: Final = 3
    SHARES_TO_REQUEST: Final = 4
    SHARES_THAT_WAIT: Final = 5
    AMOUNTS_TO_CLAIM: Final = 6


class ExitKey(Record):
    """A place in the plan of a member who leaves."""

    step: Annotated[Uint8, Step]
    of: Annotated[Uint32, "contract of step 1, class of 2 to 5, asset of 6"]


class ExitStep(ExitKey):
    """One thing to settle."""

    count: Annotated[Uint32, "of obligations or shares, in steps 1, 2, 4 and 5"] = 0
    amount: Annotated[Amount, "in steps 3 and 6"] = 0


@query(ID)
def query_class(ctx: QueryContext, class_: ClassId) -> ClassAnswer | None:
    """Return a class of shares."""
    row = CLASSES.get(ctx.view, CLASSES.key(class_))
    return None if row is None else ClassAnswer(class_, row)


@query(ID)
def query_classes(ctx: QueryContext, after: After[ClassId]) -> Page[ClassAnswer]:
    """List the share classes."""
    page = CLASSES.page_rows(ctx.view, after=() if after is None else (after,))
    return tuple([ClassAnswer(class_, row) for (class_,), row in page])


@query(ID)
def query_price(ctx: QueryContext, class_: ClassId) -> Amount | None:
    """Return the redemption price of a share."""
    row = CLASSES.get(ctx.view, CLASSES.key(class_))
    return None if row is None else compute_price(ctx.view, row).compute_worth(1)


@query(ID)
def query_holdings(ctx: QueryContext, member: MemberId, after: After[ClassId]) -> Page[HoldingAnswer]:
    """List the shares of a member."""
    page = HOLDINGS.page_rows(ctx.view, member, after=() if after is None else (after,))
    return tuple([HoldingAnswer(class_, row) for (_, class_), row in page])


@query(ID)
def query_requests(ctx: QueryContext, member: MemberId, after: After[RequestKey]) -> Page[RequestAnswer]:
    """List a member's pending redemption requests."""
    page = REQUESTS.page(ctx.view, BY_MEMBER, member, after=(after.class_, after.request) if after else ())
    return tuple([RequestAnswer(class_, request, row) for (class_, request), row in page])


@query(ID)
def query_position(ctx: QueryContext, class_: ClassId, request: Uint48) -> Position | None:
    """Return a redemption request's position in the queue."""
    own = REQUESTS.key(class_, request)
    if REQUESTS.get(ctx.view, own) is None:
        return None
    ahead = shares = 0
    for key, row in REQUESTS.scan(ctx.view, class_):
        if key == own or ahead == QUERY_ITEMS_MAX:
            break
        ahead, shares = ahead + 1, shares + row.shares
    return Position(requests=ahead, shares=shares)


@query(ID)
def query_pledges(ctx: QueryContext, member: MemberId, after: After[PledgeKey]) -> Page[PledgeAnswer]:
    """List the pledged shares of a member."""
    page = PLEDGES.page_rows(ctx.view, member, after=(after.class_, after.keeper) if after else ())
    return tuple([PledgeAnswer(class_, keeper, row.shares) for (_, class_, keeper), row in page])


@query(ID)
def query_exit_plan(ctx: QueryContext, member: MemberId, after: After[ExitKey]) -> Page[ExitStep]:
    """List the obligations that prevent a member from leaving, in order of settlement."""
    last = (after.step, after.of) if after else (0, 0)
    plan = (found for found in _walk_exit_plan(ctx.view, member) if (found.step, found.of) > last)
    return tuple(islice(plan, QUERY_ITEMS_MAX))


def _walk_exit_plan(view: View, member: int) -> Iterator[ExitStep]:
    for key, tie in TIES.scan(view, member):
        _, contract = TIES.parts(key)
        if contract != ID:
            yield ExitStep(Step.OBLIGATIONS_ELSEWHERE, contract, count=tie.count)
    steps = []
    for key, holding in HOLDINGS.scan(view, member):
        _, class_ = HOLDINGS.parts(key)
        steps += [
            ExitStep(Step.PLEDGES, class_, count=holding.pledged),
            ExitStep(Step.INSTALMENTS, class_, amount=holding.instalment),
            ExitStep(Step.SHARES_TO_REQUEST, class_, count=holding.free),
            ExitStep(Step.SHARES_THAT_WAIT, class_, count=holding.queued),
        ]
    yield from sorted([found for found in steps if found.count or found.amount], key=lambda found: found.step)
    for asset in sorted({row.asset for _, row in CLASSES.scan(view)}):
        payable = get_account(view, account_key(ADDRESS_OF, Chart.DUE_TO_MEMBERS, asset, member))
        if payable is not None and payable.credit_balance > 0:
            yield ExitStep(Step.AMOUNTS_TO_CLAIM, asset, amount=payable.credit_balance)


@query(ID)
def query_year(ctx: QueryContext, class_: ClassId, year: Uint16) -> Year | None:
    """Return the redemptions of a calendar year."""
    return YEARS.get(ctx.view, YEARS.key(class_, year))
