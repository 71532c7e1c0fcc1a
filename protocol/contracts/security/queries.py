"""Queries of security, and their answers."""

from typing import Annotated

from protocol.contracts.members.records import MemberId
from protocol.contracts.security.auctions import find_price
from protocol.contracts.security.collateral import compute_cover
from protocol.contracts.security.records import (
    CASES,
    COLLATERAL_MAX,
    GUARANTEES_MAX,
    ID,
    LOANS_MAX,
    Case,
    Collateral,
    Guarantee,
    Limits,
    LoanId,
    PieceId,
    get_case,
    get_limits,
    list_collateral,
    list_given,
    list_guarantees,
)
from protocol.contracts.security.rules import SecurityRules
from protocol.params import AMOUNT_MAX
from protocol.vm.context import QueryContext
from protocol.vm.declare import query
from protocol.vm.records import AtMost, Inline, Record
from protocol.vm.values import Amount


class GuarantorAnswer(Record):
    """A guarantee with its guarantor."""

    guarantor: MemberId
    record: Inline[Guarantee]


class GivenAnswer(Record):
    """A guarantee with its loan."""

    loan: LoanId
    record: Inline[Guarantee]


class PieceAnswer(Record):
    """A piece of collateral with its number and price."""

    piece: PieceId
    record: Inline[Collateral]
    price: Annotated[Amount | None, "nil: not for sale"]


@query(ID)
def query_case(ctx: QueryContext, loan: LoanId) -> Case | None:
    """Return the security record of a loan."""
    return CASES.get(ctx.view, CASES.key(loan))


@query(ID)
def query_cover(ctx: QueryContext, loan: LoanId) -> Amount:
    """Return the value of a loan's guarantees and collateral, in the loan's asset."""
    if CASES.get(ctx.view, CASES.key(loan)) is None:
        return 0
    cover = compute_cover(ctx.view, loan, get_case(ctx.view, loan), ctx.day, SecurityRules.after(ctx.view))
    return min(cover, AMOUNT_MAX)


@query(ID)
def query_guarantees(
    ctx: QueryContext, loan: LoanId
) -> Annotated[tuple[GuarantorAnswer, ...], AtMost(GUARANTEES_MAX)]:
    """List the guarantors of a loan."""
    return tuple(
        [GuarantorAnswer(guarantor, record) for guarantor, record in list_guarantees(ctx.view, loan)]
    )


@query(ID)
def query_given(ctx: QueryContext, member: MemberId) -> Annotated[tuple[GivenAnswer, ...], AtMost(LOANS_MAX)]:
    """List the guarantees that a member has given."""
    return tuple([GivenAnswer(loan, record) for loan, record in list_given(ctx.view, member)])


@query(ID)
def query_collateral(
    ctx: QueryContext, loan: LoanId
) -> Annotated[tuple[PieceAnswer, ...], AtMost(COLLATERAL_MAX)]:
    """List a loan's collateral, with the price of any item that is for sale."""
    pieces = list_collateral(ctx.view, loan)
    return tuple([PieceAnswer(piece, record, find_price(record, int(ctx.time))) for piece, record in pieces])


@query(ID)
def query_limits(ctx: QueryContext) -> Limits:
    """Return the limits in force."""
    return get_limits(ctx.view)
