"""Claims on members for reversed deposits: their collection every night, and their write-off.

The ledger's lien holds the amount of a claim in the current account. Each debtor has a daily job of their
own, which takes what is there and ends with the claim, so a night costs in proportion to the open claims.
"""

from typing import Final

from protocol.contracts import sched
from protocol.contracts.acts import Control, DutyKind
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.member_claims import count_claim, credit_claim, repay_claim
from protocol.contracts.periods import Unit
from protocol.contracts.registry.records import DECIDERS
from protocol.contracts.teller.errors import TellerError
from protocol.contracts.teller.records import DEBTORS, DEBTORS_BY_AGE, ID, Debtor
from protocol.contracts.treasury.bookings import approve_booking
from protocol.contracts.treasury.general import general_key, open_general
from protocol.money import compute_midnight
from protocol.params import AMOUNT_MAX
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import System
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.values import Amount, AssetId, Positive
from protocol.vm.view import View

COLLECTION_GAS: Final = 20_000


@event(ID, 3, zh="已核销{member}的欠款{amount}")
class WrittenOff(EventRecord):
    """The co-op has given up a claim on a member."""

    member: Address
    asset: AssetId
    amount: Amount


def start_collection(ctx: Context, member: Address, asset: int) -> None:
    """Collect a member's claim from the next midnight on, unless that is being done already."""
    environment, key = ctx.environment, DEBTORS.key(asset, member)
    if DEBTORS.get(ctx.view, key) is None:
        due = compute_midnight(environment.day + 1, environment.utc_offset_seconds)
        program = ((), (collect_claim.instruction(member, asset),))
        job = sched.schedule(ctx, program, (), due, (Unit.DAYS, 1), catches_up=False, gas=COLLECTION_GAS)
        DEBTORS.put(ctx.view, key, Debtor(job, environment.day))


def find_oldest_claim(view: View, asset: int) -> int:
    """Return the day of the oldest claim, or 0. One that was repaid counts until midnight."""
    oldest = next(DEBTORS.scan_index(view, DEBTORS_BY_AGE, asset), None)
    return 0 if oldest is None else int(oldest[1])


@method(ID, 5, System("sched:teller"), gas=60, zh="从{member}的可用余额扣收因冲正所欠的款项")
def collect_claim(ctx: Context, member: Address, asset: AssetId) -> Amount:
    """Repay what a member owes for reversed payments from the current account; run by the chain."""
    view, key = ctx.view, DEBTORS.key(asset, member)
    amount, debtor = repay_claim(ctx, member, asset, AMOUNT_MAX), DEBTORS.get(view, key)
    if debtor is not None and not count_claim(view, member, asset):
        sched.unschedule(ctx, debtor.job)
        DEBTORS.delete(view, key)
    return amount


@method(
    ID,
    4,
    *DECIDERS,
    gas=60,
    control=Control(DutyKind.RESOLUTION),
    voted_like=approve_booking,
    zh="核销{member}因冲正所欠的{amount}",
)
def write_off(ctx: Context, member: Address, asset: AssetId, amount: Positive) -> Amount:
    """Write off what a member owes for reversed payments, as an expense; returns what is still owed."""
    view, owed = ctx.view, count_claim(ctx.view, member, asset)
    if amount > owed:
        fail(TellerError.NOT_OWED, "teller.owed", owed, amount)
    expenses = general_key(Chart.EXPENSES, asset)
    open_general(view, expenses)
    credit_claim(ctx, member, expenses, amount, PostingCode.CLAIM_WRITTEN_OFF)
    ctx.emit(WrittenOff(member, asset, amount))
    return owed - amount
