"""The board's release of a written-off claim (version 4). Nothing is posted, since the loss is booked.

*Source*: docs/internals/ledger.md#lending.
"""

from typing import Final

from protocol.contracts.acts import Act, Control, DutyKind
from protocol.contracts.lending.collection import finish_claim
from protocol.contracts.lending.errors import CancellationError
from protocol.contracts.lending.product_records import get_product
from protocol.contracts.lending.records import CLAIMS, ID, LOANS, LoanId, LoanStatus, get_loan
from protocol.contracts.lending.recoveries import get_claim
from protocol.contracts.lending.rescheduling import reschedule
from protocol.contracts.members.records import MemberId, get_member
from protocol.contracts.registry.records import DECIDERS
from protocol.vm.context import Context, fail
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.keys import uint_key
from protocol.vm.records import Record, replace
from protocol.vm.tables import Table
from protocol.vm.values import Amount, Positive
from protocol.vm.view import View


class ClaimRelease(Record):
    """What the board released of a claim on a day."""

    amount: Amount = 0


CLAIM_RELEASES: Final = Table(
    ID, 121, "claim_release", (uint_key("loan", 32), uint_key("day", 32)), ClaimRelease
)


@event(ID, 121, zh="已免除{loan}核销后的欠款{amount}")
class ClaimReleased(EventRecord):
    """The co-op has given up some or all of a written-off claim."""

    loan: LoanId
    member: MemberId
    amount: Amount


def count_released(view: View, loan: int, after_day: int = 0) -> int:
    """Return what has been released of a claim after a day."""
    rows = CLAIM_RELEASES.scan(view, loan, start=CLAIM_RELEASES.key(loan, after_day + 1))
    return sum([row.amount for _, row in rows])


def _describe(ctx: Context, loan: int, _amount: int) -> Act:
    """Name the borrower as a party, who has no vote on the resolution."""
    record = LOANS.get(ctx.view, LOANS.key(loan))
    return Act(DutyKind.RESOLUTION, () if record is None else (get_member(ctx.view, record.member).account,))


@method(
    ID,
    121,
    *DECIDERS,
    gas=300,
    control=Control(DutyKind.RESOLUTION, _describe),
    voted_like=reschedule,
    zh="免除{loan}核销后的欠款{amount}",
)
def release_claim(ctx: Context, loan: LoanId, amount: Positive) -> Amount:
    """Release the borrower from some or all of a written-off loan; returns what the co-op still claims.

    *Rule*: what the borrower owes to guarantors is theirs, and stays owed.

    Raises:
        CallFailed: STATUS, ABOVE_CLAIM.
    """
    view, record = ctx.view, get_loan(ctx.view, loan, LoanStatus.CHARGED_OFF)
    claim, key = get_claim(view, loan), CLAIM_RELEASES.key(loan, ctx.environment.day)
    if amount > claim.left:
        fail(CancellationError.ABOVE_CLAIM, "lending.claim", claim.left, amount)
    CLAIMS.put(view, CLAIMS.key(loan), replace(claim, owed=claim.owed - amount))
    CLAIM_RELEASES.put(
        view, key, ClaimRelease((CLAIM_RELEASES.get(view, key) or ClaimRelease()).amount + amount)
    )
    finish_claim(ctx, loan, record, get_product(view, record.product), claim.left - amount)
    ctx.emit(ClaimReleased(loan, record.member, amount))
    return claim.left - amount
