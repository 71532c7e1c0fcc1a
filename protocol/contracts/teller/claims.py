"""Claims on members for reversed deposits: their collection every night, and their write-off.

The ledger's lien holds the amount of a claim in the current account. `lending` collects it with the
member's other debts. Under earlier versions, each debtor has a daily job that takes what is there.
"""

from typing import Final

from protocol.contracts import sched
from protocol.contracts.acts import Control, DutyKind
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.liens import LENDING_ID
from protocol.contracts.lending.debtors_job import watch_claim
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.member_claims import (
    DEBTORS,
    DEBTORS_BY_AGE,
    Debtor,
    count_claim,
    credit_claim,
    repay_claim,
)
from protocol.contracts.periods import Unit
from protocol.contracts.registry.records import DECIDERS
from protocol.contracts.teller.errors import TellerError
from protocol.contracts.teller.records import ID
from protocol.contracts.teller.rules import TellerRules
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
    debtor = DEBTORS.get(ctx.view, key)
    if _is_collected_with_debts(ctx):
        if debtor is not None and debtor.job:
            sched.unschedule(ctx, debtor.job)
        DEBTORS.put(ctx.view, key, Debtor(0, environment.day if debtor is None else debtor.since))
        watch_claim(ctx.enter(LENDING_ID), member, asset)
    elif debtor is None:
        due = compute_midnight(environment.day + 1, environment.utc_offset_seconds)
        program = ((), (collect_claim.instruction(member, asset),))
        job = sched.schedule(ctx, program, (), due, (Unit.DAYS, 1), catches_up=False, gas=COLLECTION_GAS)
        DEBTORS.put(ctx.view, key, Debtor(job, environment.day))


def _is_collected_with_debts(ctx: Context) -> bool:
    return TellerRules.of(ctx).claims_are_debts and LendingRules.of(ctx).applies_liens


def find_oldest_claim(view: View, asset: int) -> int:
    """Return the day of the oldest claim, or 0. One that was repaid may count until midnight."""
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
    elif debtor is not None and _is_collected_with_debts(ctx):
        start_collection(ctx, member, asset)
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
