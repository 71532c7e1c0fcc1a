"""Which rates money earns at: the product's of each day, or those that a term deposit keeps (version 2).

When the rates of a term product change, the old ones are kept once, for all accounts up to the newest. Such a
deposit earns the product's rates plus a *difference* until it matures, so nothing is written before a change,
and deposits of version 1 need no migration. The product's sum earns the difference of all of them, from sums
by day of maturity. A deposit joins these sums when it is first settled after the day of the change.
"""

from functools import lru_cache
from itertools import takewhile
from operator import mul

from protocol.contracts.savings.records import (
    COUNTER,
    DAY_LAST,
    FIXED_RATES,
    FIXED_SUMS,
    MATURING,
    OWN_RATES,
    RATE_HISTORY,
    Account,
    Fixed,
    FixedSums,
    Product,
    RateChange,
    Sums,
)
from protocol.finance.day_count import POSITIONS_KEPT, DayCount, position
from protocol.vm.records import replace
from protocol.vm.view import View


def list_bands(floors: tuple[int, ...], balance: int) -> list[int]:
    """List what of a balance lies in each band."""
    if len(floors) == 1:
        return [max(balance - floors[0], 0)]
    tops = (*floors[1:], max(balance, floors[-1]))
    return [min(max(balance - floor, 0), top - floor) for floor, top in zip(floors, tops, strict=True)]


def compute_earned(
    view: View, number: int, product: Product, bands: list[int], first_day: int, end_day: int
) -> int:
    """Compute exactly what bands earn between two days, under the rates of each day."""
    total, end = 0, end_day
    for key, row in RATE_HISTORY.scan(view, number, start=RATE_HISTORY.key(number, DAY_LAST - end_day)):
        _, from_last = RATE_HISTORY.parts(key)
        begin = max(first_day, DAY_LAST - from_last)
        if begin < end:
            total += _weigh(bands, row.rates) * _measure(begin, end, product.day_count)
            end = begin
        if end <= first_day:
            break
    return total


def get_rates(view: View, number: int) -> tuple[int, ...]:
    """Return the newest rates of a product."""
    _, newest = next(RATE_HISTORY.scan(view, number))
    return newest.rates


def extend_rates(view: View, number: int, day: int) -> tuple[int, ...]:
    """Return the rates of a day; a product that is younger has had its first ones since then."""
    key = RATE_HISTORY.key(number, DAY_LAST - day)
    for _, row in RATE_HISTORY.scan(view, number, start=key):
        return row.rates
    *_, (_, first) = RATE_HISTORY.scan(view, number)
    RATE_HISTORY.put(view, key, RateChange(first.rates))
    return first.rates


def _weigh(bands: list[int], rates: tuple[int, ...]) -> int:
    assert len(bands) == len(rates), "each band has a rate"
    return sum(map(mul, bands, rates))


@lru_cache(POSITIONS_KEPT)
def _measure(first_day: int, end_day: int, day_count: int) -> int:
    """Return the parts of a year between two days."""
    convention = DayCount(day_count)
    return position(end_day, convention) - position(first_day, convention)


# --- rates that a term deposit keeps


def fix_rates(view: View, number: int, today: int) -> None:
    """Let the deposits of a term product keep their rates; to be called before the product's change."""
    counter = COUNTER.get(view, COUNTER.key())
    newest = counter.accounts if counter else 0
    key = FIXED_RATES.key(number, newest)
    if not newest or FIXED_RATES.get(view, key) is not None:
        return
    rates = get_rates(view, number)
    FIXED_RATES.put(view, key, Fixed(rates, since=today))
    fixed = FIXED_SUMS.get(view, FIXED_SUMS.key(number))
    kept = fixed.sums if fixed else Sums((0,) * len(rates), 0)
    FIXED_SUMS.put(view, FIXED_SUMS.key(number), FixedSums(kept, changed=today))


def keep_own_rates(view: View, number: int, account: Account, rates: tuple[int, ...]) -> None:
    """Let a term deposit of an old system keep rates of its own, from before the day of its record on."""
    OWN_RATES.put(view, OWN_RATES.key(number), Fixed(rates, since=account.as_of - 1))
    key = FIXED_SUMS.key(account.product)
    if FIXED_SUMS.get(view, key) is None:
        FIXED_SUMS.put(view, key, FixedSums(Sums((0,) * len(rates), 0), changed=0))


def take_change(view: View, number: int, today: int) -> bool:
    """Return whether deposits wait to join the sums, and forget a change that all of them can follow
    today."""
    fixed = FIXED_SUMS.peek(view, FIXED_SUMS.key(number))
    if fixed is None or not fixed.changed:
        return False
    if fixed.changed < today:
        FIXED_SUMS.put(view, FIXED_SUMS.key(number), replace(fixed, changed=0))
    return True


def find_fixed(view: View, number: int, account: Account) -> Fixed | None:
    """Return what a deposit keeps; None: its product's rates have not changed within its term."""
    # A peek costs no gas, so version 1 costs what it did.
    if not account.matures or FIXED_SUMS.peek(view, FIXED_SUMS.key(account.product)) is None:
        return None
    own = OWN_RATES.peek(view, OWN_RATES.key(number))
    if own is not None:
        return own
    for _, row in FIXED_RATES.scan(view, account.product, start=FIXED_RATES.key(account.product, number)):
        return row if row.since < account.matures else None
    return None


def compute_difference(view: View, account: Account, product: Product, fixed: Fixed, day: int) -> int:
    """Compute exactly what a deposit has earned above its product's rates since it was settled, or below."""
    bands = list_bands(product.floors, account.base)
    days = (max(account.as_of, fixed.since), min(day, account.matures))
    return _compute_difference(view, account.product, product, bands, _weigh(bands, fixed.rates), *days)


def _compute_difference(
    view: View, number: int, product: Product, bands: list[int], weight: int, first_day: int, end_day: int
) -> int:
    if first_day >= end_day:
        return 0
    kept = weight * _measure(first_day, end_day, product.day_count)
    return kept - compute_earned(view, number, product, bands, first_day, end_day)


def add_to_sums(view: View, account: Account, fixed: Fixed, change: list[int]) -> None:
    """Add to the bands that keep their rates; the account and its product's sum are settled."""
    if not fixed.since < account.as_of < account.matures:
        return
    weight, key = _weigh(change, fixed.rates), MATURING.key(account.product, account.matures)
    row = MATURING.get(view, key) or Sums((0,) * len(change), 0)
    new = _add(row, change, weight)
    if any(new.bands):
        MATURING.put(view, key, new)
    else:
        MATURING.delete(view, key)
    _add_to_product(view, account.product, change, weight)


def advance_sums(view: View, number: int, product: Product, first_day: int, today: int) -> int:
    """Return the exact difference of all deposits between two days, and take out those that have matured."""
    fixed = FIXED_SUMS.peek(view, FIXED_SUMS.key(number))
    if fixed is None or first_day == today:
        return 0
    total = _compute_difference(
        view, number, product, list(fixed.sums.bands), fixed.sums.weight, first_day, today
    )
    last = MATURING.key(number, today)
    for key, row in list(takewhile(lambda found: found[0] <= last, MATURING.scan(view, number))):
        _, matured = MATURING.parts(key)
        bands, weight = [-amount for amount in row.bands], -row.weight
        total += _compute_difference(view, number, product, bands, weight, matured, today)
        MATURING.delete(view, key)
        _add_to_product(view, number, bands, weight)
    return total


def _add_to_product(view: View, number: int, change: list[int], weight: int) -> None:
    fixed = FIXED_SUMS.get(view, FIXED_SUMS.key(number))
    assert fixed is not None, "fixed rates have their sums"
    FIXED_SUMS.put(view, FIXED_SUMS.key(number), replace(fixed, sums=_add(fixed.sums, change, weight)))


def _add(sums: Sums, change: list[int], weight: int) -> Sums:
    bands = tuple([amount + more for amount, more in zip(sums.bands, change, strict=True)])
    return Sums(bands, sums.weight + weight)
