"""The two sums of debits without a witness: a member's in a day, and a teller's since the last count.

A count clears the slips from before it was filed, which are those that its second officer checks. A teller
without a till has no counts, so the review restarts that teller's sum.
"""

from collections.abc import Iterator

from protocol.codec import Value
from protocol.contracts.controls.amounts import get_amounts
from protocol.contracts.controls.counter_records import (
    MEMBER_DEBITS,
    SLIPS,
    TELLER_DEBITS,
    MemberDebits,
    ServedAtCounter,
    Slip,
    TellerDebits,
)
from protocol.contracts.controls.gate import Attempt
from protocol.contracts.controls.imprest import get_last_review
from protocol.contracts.tills import CASHIERS, Cashier
from protocol.errors import Reason
from protocol.params import AMOUNT_MAX
from protocol.types import Address
from protocol.vm.context import Context
from protocol.vm.records import replace
from protocol.vm.view import View


def scan_unchecked_slips(view: View, teller: Address, asset: int) -> Iterator[tuple[int, Slip]]:
    """Walk the slips that count against a teller's limit, oldest first, each with its time."""
    since = _get_debits(view, teller, asset).counted
    if _find_till(view, teller, asset) is None:
        since = max(since, get_last_review(view).time)
    for key, slip in SLIPS.scan(view, teller, asset, start=SLIPS.key(teller, asset, since)):
        _, _, time, _ = SLIPS.parts(key)
        yield time, slip


def add_debit(ctx: Context, debit: ServedAtCounter) -> Reason | None:
    """Add a debit to both sums and record its slip, or else return the limit that it would exceed."""
    view, day, teller, asset = ctx.view, ctx.environment.day, debit.teller, debit.asset
    counter_limit, till_limit = _get_limits(view, teller, asset)
    earlier = MEMBER_DEBITS.get(view, MEMBER_DEBITS.key(debit.account, asset))
    today = debit.amount + (earlier.amount if earlier is not None and earlier.day == day else 0)
    if today > counter_limit:
        return Reason("controls.counter_day", counter_limit, min(today, AMOUNT_MAX))
    debits = _get_debits(view, teller, asset)
    checked = next((slip.total_before for _, slip in scan_unchecked_slips(view, teller, asset)), debits.total)
    total = debits.total + debit.amount
    if total - checked > till_limit or total > AMOUNT_MAX:
        return Reason("controls.counter_till", till_limit, min(total - checked, AMOUNT_MAX))
    MEMBER_DEBITS.put(view, MEMBER_DEBITS.key(debit.account, asset), MemberDebits(day, today))
    TELLER_DEBITS.put(
        view, TELLER_DEBITS.key(teller, asset), replace(debits, slips=debits.slips + 1, total=total)
    )
    slip = Slip(debit.account, debit.contract, debit.method, debit.amount, debits.total)
    SLIPS.put(view, SLIPS.key(teller, asset, ctx.environment.time, debits.slips + 1), slip)
    return None


def clear_slips(ctx: Context, _result: Value, teller: Address, asset: int, *_: Value) -> None:
    """Restart a teller's sum after a count. Where there is none, as under older rules, it costs no gas."""
    key, attempt = TELLER_DEBITS.key(teller, asset), ctx.environment.attempt
    debits = TELLER_DEBITS.peek(ctx.view, key)
    if debits is not None:
        filed = attempt.filed if isinstance(attempt, Attempt) else ctx.environment.time
        TELLER_DEBITS.put(ctx.view, key, replace(debits, counted=max(debits.counted, filed)))


def _get_debits(view: View, teller: Address, asset: int) -> TellerDebits:
    return TELLER_DEBITS.get(view, TELLER_DEBITS.key(teller, asset)) or TellerDebits()


def _find_till(view: View, teller: Address, asset: int) -> Cashier | None:
    till = CASHIERS.get(view, CASHIERS.key(teller, asset))
    return till if till is not None and till.float_limit else None


def _get_limits(view: View, teller: Address, asset: int) -> tuple[int, int]:
    """Return the counter limit and the till limit: those of the teller's till, or else the co-op's."""
    if till := _find_till(view, teller, asset):
        return till.four_eyes_limit, till.float_limit
    amounts = get_amounts(view, asset)
    return amounts.counter, amounts.till
