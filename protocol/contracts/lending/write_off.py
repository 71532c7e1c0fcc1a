"""Writing a loan off before its product would (version 3): the committee proposes it, and the board resolves.

*Source*: docs/internals/ledger.md#lending.
"""

from typing import Annotated

from protocol.contracts.acts import Act, Control, DutyKind
from protocol.contracts.lending.book import ENFORCE_DAYS_MIN
from protocol.contracts.lending.collection import BANK_WAIT_DAYS_MAX, count_confirmed_days, end_collection
from protocol.contracts.lending.decisions import get_committee_actor
from protocol.contracts.lending.errors import DecisionError
from protocol.contracts.lending.estates import is_pause_over, reaching_estate
from protocol.contracts.lending.events import ReasonGiven
from protocol.contracts.lending.posting import load_book
from protocol.contracts.lending.privacy import check_concerned
from protocol.contracts.lending.records import ID, LOANS, LoanId, LoanStatus, Status, get_loan
from protocol.contracts.lending.rescheduling import reschedule
from protocol.contracts.members.records import get_member
from protocol.contracts.open_book import check_arrived
from protocol.contracts.restrictions import CONTROLS_ID
from protocol.errors import Code
from protocol.vm.context import Context, fail
from protocol.vm.contract import GOV, Signed
from protocol.vm.declare import method
from protocol.vm.values import Hash


def _describe(ctx: Context, loan: int, _reason: bytes) -> Act:
    """Name the borrower as a party, who has no vote on the resolution."""
    if LOANS.peek(ctx.view, LOANS.key(loan)) is None:
        return Act(DutyKind.RESOLUTION)  # the method refuses it
    check_concerned(ctx, loan)
    return Act(DutyKind.RESOLUTION, (get_member(ctx.view, get_loan(ctx.view, loan).member).account,))


@method(
    ID,
    51,
    Signed(),
    GOV,
    gas=2_000,
    control=Control(DutyKind.RESOLUTION, _describe, ("credit",)),
    voted_like=reschedule,
    zh="提前核销{loan}；先扣借款人自己的钱，再动用担保",
)
def write_off(ctx: Context, loan: LoanId, reason: Annotated[Hash, "of its text"]) -> Status:
    """Write off an overdue loan early, after set-off and its security; returns its status.

    Rules: 1. a committee member calls it with a resolution of the board. Without `controls`, which collects
        that resolution, only a vote can. 2. the loan is as late as any use of security requires.

    Raises:
        CallFailed: COMMITTEE, ROLE, TOO_EARLY.
    """
    check_concerned(ctx, loan)
    record = get_loan(ctx.view, loan, LoanStatus.ACTIVE)
    book, _ = load_book(ctx, loan, record)
    actor = get_committee_actor(ctx, book.product, get_member(ctx.view, record.member))
    if actor is not None and CONTROLS_ID not in ctx.registry.by_id:
        fail(Code.ROLE, "lending.write_off_by_vote", GOV.name, actor)
    if book.days_in_default() < ENFORCE_DAYS_MIN:
        fail(DecisionError.TOO_EARLY, "lending.days_late", ENFORCE_DAYS_MIN, book.days_in_default())
    if book.is_collection_waiting():
        fail(DecisionError.TOO_EARLY, "lending.collection_waits")
    if book.days_in_default() <= BANK_WAIT_DAYS_MAX and count_confirmed_days(ctx, book) < ENFORCE_DAYS_MIN:
        fail(DecisionError.TOO_EARLY, "lending.waits_for_bank")
    check_arrived(ctx.view, record.member)
    ctx.emit(ReasonGiven(loan, record.member, reason))
    with reaching_estate(ctx, record.member, book.product.asset, when=is_pause_over(ctx, record.member)):
        end_collection(ctx, loan, book.product)
    return get_loan(ctx.view, loan).status
