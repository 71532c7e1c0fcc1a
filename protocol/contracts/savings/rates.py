"""Which rates money earns at: the product's of each day, or those that a term deposit keeps (version 2).

When the rates of a term product change, the old ones are kept once, for all accounts up to the newest. Such a
deposit earns the product's rates plus a *difference* until it matures, so nothing is written before a change,
and deposits of version 1 need no migration. The product's sum earns the difference of all of them, from sums
by day of maturity. A deposit joins these sums when it is first settled after the day of the change.

Knows no ledger (`interest.py`).
"""

from itertools import takewhile
from typing import NamedTuple

from protocol.contracts.savings.records import (
    COUNTER,
    DAY_LAST,
    FIXED_RATES,
    FIXED_SUMS,
    MATURING,
    RATE_HISTORY,
    Account,
    Product,
    pack_exact,
    read_exact,
)
from protocol.finance.day_count import DayCount, position
from protocol.vm.tables import SCHEMA
from protocol.vm.view import View


class Fixed(NamedTuple):
    """The rates that a deposit keeps, and the day on which its product left them."""

    rates: tuple[int, ...]
    since: int


def list_bands(floors: tuple[int, ...], balance: int) -> list[int]:
    """List what of a balance lies in each band."""
    tops = (*floors[1:], max(balance, floors[-1]))
    return [min(max(balance - floor, 0), top - floor) for floor, top in zip(floors, tops, strict=True)]


def compute_earned(
    view: View, number: int, product: Product, bands: list[int], first_day: int, end_day: int
) -> int:
    """Compute exactly what bands earn between two days, under the rates of each day."""
    convention = DayCount(product.day_count)
    total, end = 0, end_day
    for key, row in RATE_HISTORY.scan(view, number, start=RATE_HISTORY.key(number, DAY_LAST - end_day)):
        from_last = RATE_HISTORY.parts(key)[1]
        assert type(from_last) is int
        begin = max(first_day, DAY_LAST - from_last)
        if begin < end:
            total += _weigh(bands, row[1]) * (position(end, convention) - position(begin, convention))
            end = begin
        if end <= first_day:
            break
    return total


def get_rates(view: View, number: int) -> tuple[int, ...]:
    """Return the newest rates of a product."""
    return next(RATE_HISTORY.scan(view, number))[1][1]


def _weigh(bands: list[int], rates: tuple[int, ...]) -> int:
    return sum([amount * rate for amount, rate in zip(bands, rates, strict=True)])


# --- rates that a term deposit keeps


def fix_rates(view: View, number: int, today: int) -> None:
    """Let the deposits of a term product keep their rates; to be called before the product's change."""
    _, _, newest = COUNTER.get(view, COUNTER.key()) or (SCHEMA, 0, 0)
    key = FIXED_RATES.key(number, newest)
    if not newest or FIXED_RATES.get(view, key) is not None:
        return
    rates = get_rates(view, number)
    FIXED_RATES.put(view, key, (SCHEMA, rates, today))
    sums = FIXED_SUMS.get(view, FIXED_SUMS.key(number)) or (SCHEMA, (0,) * len(rates), pack_exact(0), 0)
    FIXED_SUMS.put(view, FIXED_SUMS.key(number), (*sums[:3], today))


def take_change(view: View, number: int, today: int) -> bool:
    """Return whether deposits wait to join the sums, and forget a change that all of them can follow
    today."""
    sums = FIXED_SUMS.peek(view, FIXED_SUMS.key(number))
    if sums is None or not sums[3]:
        return False
    if sums[3] < today:
        FIXED_SUMS.put(view, FIXED_SUMS.key(number), (*sums[:3], 0))
    return True


def find_fixed(view: View, number: int, account: Account) -> Fixed | None:
    """Return what a deposit keeps; None: its product's rates have not changed within its term."""
    # A peek costs no gas, so version 1 costs what it did.
    if not account.matures or FIXED_SUMS.peek(view, FIXED_SUMS.key(account.product)) is None:
        return None
    for _, row in FIXED_RATES.scan(view, account.product, start=FIXED_RATES.key(account.product, number)):
        return Fixed(*row[1:]) if row[2] < account.matures else None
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
    convention = DayCount(product.day_count)
    kept = weight * (position(end_day, convention) - position(first_day, convention))
    return kept - compute_earned(view, number, product, bands, first_day, end_day)


def add_to_sums(view: View, account: Account, fixed: Fixed, change: list[int]) -> None:
    """Add to the bands that keep their rates; the account and its product's sum are settled."""
    if not fixed.since < account.as_of < account.matures:
        return
    weight, key = _weigh(change, fixed.rates), MATURING.key(account.product, account.matures)
    row = MATURING.get(view, key) or (SCHEMA, (0,) * len(change), pack_exact(0))
    bands, weighed = _add(row[1], row[2], change, weight)
    if any(bands):
        MATURING.put(view, key, (SCHEMA, bands, weighed))
    else:
        MATURING.delete(view, key)
    _add_to_product(view, account.product, change, weight)


def advance_sums(view: View, number: int, product: Product, first_day: int, today: int) -> int:
    """Return the exact difference of all deposits between two days, and take out those that have matured."""
    sums = FIXED_SUMS.peek(view, FIXED_SUMS.key(number))
    if sums is None or first_day == today:
        return 0
    total = _compute_difference(view, number, product, list(sums[1]), read_exact(sums[2]), first_day, today)
    last = MATURING.key(number, today)
    for key, row in list(takewhile(lambda found: found[0] <= last, MATURING.scan(view, number))):
        matured = MATURING.parts(key)[1]
        assert type(matured) is int
        bands, weight = [-amount for amount in row[1]], -read_exact(row[2])
        total += _compute_difference(view, number, product, bands, weight, matured, today)
        MATURING.delete(view, key)
        _add_to_product(view, number, bands, weight)
    return total


def _add_to_product(view: View, number: int, change: list[int], weight: int) -> None:
    sums = FIXED_SUMS.get(view, FIXED_SUMS.key(number))
    assert sums is not None, "fixed rates have their sums"
    FIXED_SUMS.put(view, FIXED_SUMS.key(number), (SCHEMA, *_add(sums[1], sums[2], change, weight), sums[3]))


def _add(
    bands: tuple[int, ...], weighed: bytes, change: list[int], weight: int
) -> tuple[tuple[int, ...], bytes]:
    added = tuple([amount + more for amount, more in zip(bands, change, strict=True)])
    return added, pack_exact(read_exact(weighed) + weight)
