"""The periodic charges that incoming money has paid, kept so that its reversal makes them owed again."""

from typing import Final

from protocol.contracts.charging.actions import take_charges
from protocol.contracts.charging.owed import (
    OWED_PERIODS_MAX,
    UNPAID,
    Owed,
    Unpaid,
    UnpaidPeriod,
    collect_owed,
    find_free,
    list_owed,
    reduce_owed,
)
from protocol.contracts.charging.records import Item, get_charge, sum_items
from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import post
from protocol.contracts.treasury import cut_off
from protocol.contracts.treasury.general import refund_tax
from protocol.contracts.treasury.records import ID
from protocol.contracts.treasury.rules import TreasuryRules
from protocol.money import Rounding, mul_div
from protocol.types import Address
from protocol.vm.context import Context
from protocol.vm.keys import uint_key
from protocol.vm.records import Record, replace
from protocol.vm.tables import Table
from protocol.vm.values import Uint32


class PaidChargesCounter(Record):
    """How many payments have settled charges."""

    payments: Uint32 = 0


PAID_CHARGES: Final = Table(
    ID,
    112,
    "paid_charge",
    (uint_key("payment", 32), uint_key("charge", 32), uint_key("day", 32)),
    UnpaidPeriod,
    doc="What incoming money has paid of each period of a charge.",
)
PAID_CHARGES_COUNTER: Final = Table(ID, 113, "paid_charges_counter", (), PaidChargesCounter)


def pay_charges(ctx: Context, member: Address, asset: int, at_most: int, day: int) -> tuple[int, int]:
    """Collect owed charges; returns the amount, and the number under which `reverse_charges` finds it.

    Each period is paid as of the value date, or as of the day on which it fell due if that is later.
    """
    view = ctx.view
    if not TreasuryRules.of(ctx).whole_reversals:
        return collect_owed(ctx, member, asset, at_most), 0
    debts = list_owed(view, member, ctx.environment.day, asset)
    taken = payment = 0
    limit = min(at_most, find_free(view, member, asset)) if debts else 0
    for owed in debts:
        for at, period in enumerate(owed.periods):
            if part := min(period.amount + period.tax, limit - taken):
                item = reduce_owed(view, Owed(member, asset, owed.charge, owed.periods[at:]), part)
                with cut_off.dated(ctx, max(day, period.day), PostingCode.CHARGE, PostingCode.CHARGE_TAX):
                    taken += take_charges(ctx, member, (item,))
                payment = payment or PAID_CHARGES_COUNTER.count_up(view, "payments")
                key = PAID_CHARGES.key(payment, owed.charge, period.day)
                PAID_CHARGES.put(view, key, replace(period, amount=item.amount, tax=item.tax))
    return taken, payment


def reverse_charges(ctx: Context, member: Address, asset: int, payment: int, amount: int, day: int) -> None:
    """Refund some or all of a payment to the current account, last period first. It is owed again."""
    view = ctx.view
    for key, paid in reversed(list(PAID_CHARGES.scan(view, payment))):
        charge, whole = PAID_CHARGES.parts(key)[1], paid.amount + paid.tax
        part = min(whole, amount)
        if not part:
            break
        tax = mul_div(paid.tax, part, whole, Rounding.HALF_EVEN)
        with cut_off.dated(ctx, max(day, paid.day), PostingCode.CHARGE_REFUNDED, PostingCode.CHARGE_TAX):
            amount -= refund_charges(ctx, member, (Item(charge, part - tax, tax),))
        _owe_again(ctx, UNPAID.key(member, asset, charge), replace(paid, amount=part - tax, tax=tax))
        if part == whole:
            PAID_CHARGES.delete(view, key)
        else:
            PAID_CHARGES.put(view, key, replace(paid, amount=paid.amount - part + tax, tax=paid.tax - tax))


def _owe_again(ctx: Context, key: bytes, period: UnpaidPeriod) -> None:
    periods = {one.day: one for one in (UNPAID.get(ctx.view, key) or Unpaid(())).periods}
    if (rest := periods.get(period.day)) is not None:
        period = replace(period, amount=period.amount + rest.amount, tax=period.tax + rest.tax)
    periods[period.day] = period
    UNPAID.put(ctx.view, key, Unpaid(tuple([periods[day] for day in sorted(periods)[-OWED_PERIODS_MAX:]])))


def refund_charges(ctx: Context, member: Address, items: tuple[Item, ...]) -> int:
    """Pay charges and their tax back into a member's current account; returns their total.

    Raises:
        CallFailed: FUNDS if the co-op has passed a charge on or spent it.
    """
    for item in items:
        stored, ref = get_charge(ctx.view, item.charge), item.charge.to_bytes(4, "big")
        current = account_key(member, Chart.FREE_BALANCE, stored.terms.asset)
        if item.amount:
            code = PostingCode.CHARGE_REFUNDED
            post(ctx.view, ctx.environment, stored.account, current, item.amount, code, ref)
        refund_tax(ctx, stored.tax_account, current, item.tax, PostingCode.CHARGE_TAX, ref)
    return sum_items(items)
