"""Interest: exact while it grows, rounded once when it is credited, and in the books every day.

An account and the sum of all accounts of its product grow by the same rule, band by band, so they agree to
the last part whatever happens when. `settle_total` brings the books up to a day; `settle` an account.

What a period has earned is credited as of the first day of the next one, on whichever day a block comes to
do it: what has grown since then is made up for, in the account and the sum. So it does not matter on which
days the chain had blocks.

What earns is the base of an account. It is the balance, but for two kinds of product, whose bases are renewed
by the calendar alone, so the sum follows without a walk over accounts:

- *minimum*: the lowest balance of the posting period, or of its part in which the account was open. When it
  falls, what the difference has earned since the period began is taken back, from the account and the sum;
  so nothing of a period is credited before its end. A period that begins renews it to the balance, and on its
  first day every movement still counts.
- *regular*: nothing from the first of a month on, and the balance from the day on which the month's deposit
  is complete. A missed month earns nothing; the next one begins afresh.

An *average* is the sum of balance and days, divided when it is credited; see
docs/internals/decisions.md#savings-balances for why its products have one band.
"""

from collections.abc import Iterator
from functools import lru_cache
from operator import add, sub
from typing import Annotated

from protocol.contracts.ledger.accounts import account_key, open_account
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import leg
from protocol.contracts.members.records import MemberId
from protocol.contracts.savings.history import YEAR_FRACTIONS, DayMovement, YearFraction, note_movement
from protocol.contracts.savings.rates import (
    add_to_sums,
    advance_sums,
    compute_difference,
    compute_earned,
    find_fixed,
    list_bands,
)
from protocol.contracts.savings.records import (
    ADDRESS_OF,
    ID,
    TOTALS,
    Account,
    AccountId,
    Basis,
    Fixed,
    Product,
    ProductKind,
    Total,
    find_balance,
    get_total,
    ledger_key,
    put_savings,
)
from protocol.contracts.savings.rules import SavingsRules
from protocol.contracts.treasury.cut_off import note_accrued
from protocol.contracts.treasury.taxes import TaxKind, open_tax_account
from protocol.contracts.treasury.years import find_new_year, find_year
from protocol.elections.decision import WHOLE_BP
from protocol.finance.day_count import ACCRUAL_UNIT, POSITIONS_KEPT
from protocol.money import Rounding, check_amount, date_from_days, days_from_date, mul_div
from protocol.vm.context import Context
from protocol.vm.events import EventRecord, event
from protocol.vm.records import replace
from protocol.vm.values import Amount
from protocol.vm.view import View


@event(ID, 4, zh="{account}的利息{amount}已入账")
class Credited(EventRecord):
    """Interest was credited."""

    account: AccountId
    member: MemberId
    amount: Annotated[Amount, "after tax"]


def find_renewal(product: Product, day: int, later: int = 0) -> int:
    """Return the first day of the period a day lies in, or of a later one: a month for regular savings, what
    is credited together for others."""
    return _find_period(1 if product.kind == ProductKind.REGULAR else product.posting_months, day, later)


def find_posting(product: Product, day: int, later: int = 0) -> int:
    """Return the first day of the posting period a day lies in, or of a later one: on it, interest of the
    period before is credited."""
    return _find_period(product.posting_months, day, later)


@lru_cache(POSITIONS_KEPT)
def _find_period(months: int, day: int, later: int) -> int:
    year, month, _ = date_from_days(day)
    count = (year * 12 + month - 1) // months * months + later * months
    return days_from_date(count // 12, count % 12 + 1, 1)


def compute_more(
    view: View, account: Account, product: Product, balance: int, day: int
) -> tuple[int, int, int]:
    """Compute exactly (earned since the account was settled, base, put in this month) of a day."""
    bands = list_bands(product.floors, account.base)
    renewed = 0 if product.kind == ProductKind.REGULAR else balance
    turned = list_bands(product.floors, renewed)
    earned, is_new = _grow(view, account.product, product, (bands, turned), account.as_of, day)
    return (earned, renewed, 0) if is_new else (earned, account.base, account.put_in)


def _grow(
    view: View,
    number: int,
    product: Product,
    bands: tuple[list[int], list[int]],
    first_day: int,
    end_day: int,
) -> tuple[int, bool]:
    """Compute what bands earn, with others from the day of renewal on; also say whether it has come."""
    turn = end_day + 1
    if product.kind == ProductKind.REGULAR or product.basis == Basis.MINIMUM:
        turn = find_renewal(product, first_day, 1)
    earned = compute_earned(view, number, product, bands[0], first_day, min(turn, end_day))
    if turn > end_day:
        return earned, False
    return earned + compute_earned(view, number, product, bands[1], turn, end_day), True


def settle(ctx: Context, number: int, account: Account, product: Product) -> Account:
    """Bring what an account has earned up to today, and credit it where a period has ended on the way; to be
    called before its balance is looked at or changes. Who calls it writes the account.

    Rules: 1. a term deposit is credited when it ends.
    """
    view, today = ctx.view, ctx.environment.day
    if account.as_of == today:
        return account
    before = balance = find_balance(view, number, product)
    plain = _earn(view, account, product, before, today)
    if product.kind == ProductKind.FOR_A_TERM:
        return _keep_rates(ctx, number, account, plain, product)
    if find_posting(product, account.as_of, 1) > today:
        return plain
    settle_total(ctx, account.product, product)
    for day in _list_postings(product, account.as_of, today):
        account = _earn(view, account, product, balance, day)
        amount, net = _pay_interest(ctx, number, account, product, account.earned)
        if not amount:
            continue
        balance += net
        if len(product.floors) > 1 or product.kind == ProductKind.REGULAR:
            note_movement(ctx, number, product, day, DayMovement(net))
        account = replace(
            account,
            earned=account.earned - amount * ACCRUAL_UNIT,
            base=0 if product.kind == ProductKind.REGULAR else balance,
        )
        if net:
            ctx.emit(Credited(number, account.member, net))
    account = _earn(view, account, product, balance, today)
    gone = plain.earned - account.earned
    change = (_subtract(product, plain.base, account.base), _subtract(product, before, balance))
    _settle_total(ctx, account.product, product, gone, change)
    return account


def join_total(ctx: Context, number: int, account: Account, product: Product) -> Account:
    """Add an account of an earlier day to the sum, as if it had been in it since; returns it settled.

    *Rule*: its base is its balance, and the whole units that it has earned are in class 2060 already.
    """
    view, today = ctx.view, ctx.environment.day
    total = get_total(view, account.product)
    booked = total.booked + account.earned // ACCRUAL_UNIT
    TOTALS.put(view, TOTALS.key(account.product), replace(total, booked=booked))
    plain, fixed = _earn(view, account, product, account.base, today), find_fixed(view, number, account)
    if fixed is not None:
        plain = replace(plain, earned=plain.earned + compute_difference(view, account, product, fixed, today))
    _note_old_year(ctx, account, product, fixed)
    change = (list_bands(product.floors, plain.base), list_bands(product.floors, account.base))
    _settle_total(ctx, account.product, product, -plain.earned, change)
    if fixed is not None:
        add_to_sums(view, plain, fixed, change[0])
    elif find_posting(product, account.as_of, 1) <= today:
        return settle(ctx, number, account, product)
    return plain


def skip_today(ctx: Context, account: Account, product: Product) -> Account:
    """Take from a settled account, and from the sum, what its base will have earned by midnight."""
    today, none = account.as_of, [0] * len(product.floors)
    bands = list_bands(product.floors, account.base)
    gone = compute_earned(ctx.view, account.product, product, bands, today, today + 1)
    _settle_total(ctx, account.product, product, gone, (none, none))
    return replace(account, earned=account.earned - gone)


def _note_old_year(ctx: Context, account: Account, product: Product, fixed: Fixed | None) -> None:
    """Note as last year's what an account that joins the sum has earned up to the end of that year."""
    new_year = find_new_year(ctx, product.asset, account.as_of)
    if new_year is not None:
        earned = _earn(ctx.view, account, product, account.base, new_year).earned
        if fixed is not None:
            earned += compute_difference(ctx.view, account, product, fixed, new_year)
        more = mul_div(max(earned - account.earned, 0), 1, ACCRUAL_UNIT, Rounding.HALF_EVEN)
        note_accrued(ctx, *_accrual_keys(account.product, product), more)


def _keep_rates(ctx: Context, number: int, before: Account, plain: Account, product: Product) -> Account:
    """Return a term deposit that was settled at its product's rates as it stands at its own."""
    fixed = find_fixed(ctx.view, number, before)
    if fixed is None:
        return plain
    more = compute_difference(ctx.view, before, product, fixed, plain.as_of)
    if before.as_of <= fixed.since:  # the sum has not known of it so far
        none = [0] * len(product.floors)
        _settle_total(ctx, before.product, product, -more, (none, none))
        add_to_sums(ctx.view, plain, fixed, list_bands(product.floors, plain.base))
    return replace(plain, earned=plain.earned + more)


def _earn(view: View, account: Account, product: Product, balance: int, day: int) -> Account:
    more, base, put_in = compute_more(view, account, product, balance, day)
    earned = account.earned + more
    return replace(account, earned=earned, as_of=day, base=base, put_in=put_in)


def _list_postings(product: Product, after: int, today: int) -> Iterator[int]:
    day = find_posting(product, after, 1)
    while day <= today:
        yield day
        day = find_posting(product, day, 1)


def settle_total(ctx: Context, number: int, product: Product) -> None:
    """Bring what all accounts of a product have earned up to today, and into the books."""
    none = [0] * len(product.floors)
    _settle_total(ctx, number, product, 0, (none, none))


def correct_earned(ctx: Context, account: Account, product: Product, more: int, base: int) -> Account:
    """Add exact interest to a settled account and to the sum, and give the account another base."""
    change = (_subtract(product, account.base, base), [0] * len(product.floors))
    _settle_total(ctx, account.product, product, -more, change)
    return replace(account, earned=account.earned + more, base=base)


def change_balance(
    ctx: Context,
    number: int,
    account: Account,
    product: Product,
    before: int,
    after: int,
    put_in: int = 0,
    credited: int = 0,
) -> Account:
    """Note that a settled account has another balance from today on; returns the account.

    Args:
        put_in: what the member himself puts aside, or takes: below zero.
        credited: interest that the account has got.
    """
    assert account.as_of == ctx.environment.day, "what it has earned depends on what it had"
    note_movement(ctx, number, product, account.as_of, DayMovement(after - before, put_in))
    month = max(account.put_in + put_in, 0) if product.kind == ProductKind.REGULAR else 0
    base, gone = after, 0
    if product.kind == ProductKind.DEPOSITS:
        month = check_amount(max(account.put_in + put_in, 0))
    elif product.kind == ProductKind.REGULAR:
        base = after if month >= product.monthly else 0
    elif product.basis == Basis.MINIMUM and _begin_period(account, product) < account.as_of:
        base = min(account.base, after)
        gone = compute_open(ctx.view, account, product) - compute_open(
            ctx.view, replace(account, base=base), product
        )
    gone += credited * ACCRUAL_UNIT
    change = (_subtract(product, account.base, base), _subtract(product, before, after))
    _settle_total(ctx, account.product, product, gone, change)
    fixed = find_fixed(ctx.view, number, account)
    if fixed is not None:
        add_to_sums(ctx.view, account, fixed, change[0])
    return replace(account, earned=account.earned - gone, base=base, put_in=month)


def compute_open(view: View, account: Account, product: Product) -> int:
    """Compute exactly what of a settled account's interest a fall of its balance can still take back."""
    if product.basis != Basis.MINIMUM:
        return 0
    bands, begin = list_bands(product.floors, account.base), _begin_period(account, product)
    return compute_earned(view, account.product, product, bands, begin, account.as_of)


def _begin_period(account: Account, product: Product) -> int:
    return max(find_renewal(product, account.as_of), account.opened)


def _subtract(product: Product, before: int, after: int) -> list[int]:
    return list(map(sub, list_bands(product.floors, after), list_bands(product.floors, before)))


def _settle_total(
    ctx: Context, number: int, product: Product, gone: int, change: tuple[list[int], list[int]]
) -> None:
    """Let the sum grow up to today, take what is gone of it, and change the bands: what earns, what there is.

    Rules: 1. class 2060 holds the whole units that are owed, never less than nothing. 2. what has
        grown up to the last midnight of a year is booked first, as that year's.
    """
    row, new_year = get_total(ctx.view, number), None
    if SavingsRules.of(ctx).year_end_accrual:
        new_year = find_new_year(ctx, product.asset, row.as_of)
    if new_year is not None:
        none, booked = [0] * len(product.floors), row.booked
        row = _grow_total(ctx, number, product, row, new_year, 0, (none, none))
        if SavingsRules.of(ctx).value_dates:
            fraction = YearFraction(row.earned - row.booked * ACCRUAL_UNIT)
            YEAR_FRACTIONS.put(ctx.view, YEAR_FRACTIONS.key(number, find_year(ctx) - 1), fraction)
        note_accrued(ctx, *_accrual_keys(number, product), row.booked - booked)
    row = _grow_total(ctx, number, product, row, ctx.environment.day, gone, change)
    TOTALS.put(ctx.view, TOTALS.key(number), row)


def _grow_total(
    ctx: Context,
    number: int,
    product: Product,
    row: Total,
    day: int,
    gone: int,
    change: tuple[list[int], list[int]],
) -> Total:
    view = ctx.view
    bands, balances = list(row.bands), list(row.balances)
    renewed = [0] * len(bands) if product.kind == ProductKind.REGULAR else balances
    more, is_new = _grow(view, number, product, (bands, renewed), row.as_of, day)
    earned = row.earned + more + advance_sums(view, number, product, row.as_of, day) - gone
    target = check_amount(max(earned // ACCRUAL_UNIT, 0))
    _book(ctx, number, product, target - row.booked)
    earning, lying = change
    return replace(
        row,
        bands=_add(renewed if is_new else bands, earning),
        earned=earned,
        as_of=day,
        booked=target,
        balances=_add(balances, lying),
    )


def _add(bands: list[int], change: list[int]) -> tuple[int, ...]:
    assert len(bands) == len(change), "a change has an amount for each band"
    return tuple(map(check_amount, map(add, bands, change)))


def _accrual_keys(number: int, product: Product) -> tuple[bytes, bytes]:
    """Return a product's accounts of interest expense and of interest payable."""
    cost = account_key(ADDRESS_OF, Chart.INTEREST_COST, product.asset, number)
    return cost, account_key(ADDRESS_OF, Chart.INTEREST_PAYABLE, product.asset, number)


def _book(ctx: Context, number: int, product: Product, more: int) -> None:
    cost, owed = _accrual_keys(number, product)
    for name in (cost, owed):
        open_account(ctx.view, name)
    if more > 0:
        leg(ctx, cost, owed, more, PostingCode.SAVINGS_ACCRUED)
    elif more < 0:
        leg(ctx, owed, cost, -more, PostingCode.SAVINGS_ACCRUED_BACK)


def credit(ctx: Context, number: int, account: Account, product: Product) -> Account:
    """Credit an account that is settled and ends today with what it has earned in this period."""
    settle_total(ctx, account.product, product)
    before = find_balance(ctx.view, number, product)
    earned = account.earned - compute_open(ctx.view, account, product)
    amount, net = _pay_interest(ctx, number, account, product, earned)
    if not amount:
        return account
    account = change_balance(ctx, number, account, product, before, before + net, credited=amount)
    put_savings(ctx.view, number, account)
    return account


def _pay_interest(
    ctx: Context, number: int, account: Account, product: Product, earned: int
) -> tuple[int, int]:
    """Pay exact interest into an account, half-even, less tax; returns (interest, what the account got).

    Rules: 1. the sum is settled before, and learns of it afterwards.
    """
    view = ctx.view
    amount = mul_div(max(earned, 0), 1, ACCRUAL_UNIT, Rounding.HALF_EVEN)
    if not amount:
        return 0, 0
    owed = account_key(ADDRESS_OF, Chart.INTEREST_PAYABLE, product.asset, account.product)
    row = get_total(view, account.product)
    booked = row.booked
    if amount > booked:  # the roundings of many accounts can be more than the sum has whole units
        _book(ctx, account.product, product, amount - booked)
        booked = amount
    tax = mul_div(amount, product.withholding_bp, WHOLE_BP, Rounding.HALF_EVEN)
    if tax:
        leg(ctx, owed, open_tax_account(ctx, TaxKind.INTEREST, product.asset), tax, PostingCode.SAVINGS_TAX)
    if amount > tax:
        leg(ctx, owed, ledger_key(number, product), amount - tax, PostingCode.SAVINGS_INTEREST)
    TOTALS.put(view, TOTALS.key(account.product), replace(row, booked=booked - amount))
    return amount, amount - tax
