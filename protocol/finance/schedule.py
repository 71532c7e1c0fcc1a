"""Repayment schedules: the due day, principal and interest of each instalment.

    interest of a row = outstanding * rate * year parts of its period, rounded half-even to a minor unit
    level instalment  = P * prod(1 + r_k) / fn,  fn_1 = 1,  fn_k = fn_(k-1) * (1 + r_k) + 1

with the true weight of every period and one rounding at the end, in unbounded integers. The last row takes
the residue, so the principal of all rows is the principal of the loan, always.

Rules: 1. what a long period costs beyond the level instalment is its shortfall: the next rows pay it before
any principal, and until then it bears interest, as the formula assumes. 2. interest is rounded when it falls
due, so once for all rows that hold it back. 3. where no one multiple of the instalment unit leaves a last row
of at most two instalments, the first rows pay one unit more than the others; if that fails, too, the terms
are refused.

A loan stores its rows; they are never derived again.

Version 1, which chains still run, asks for all interest of a long period, rounds that of every row, and falls
back from the instalment unit to one minor unit.

*Source*: docs/internals/ledger.md#rounding, #lending, #d3, #d19.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from enum import IntEnum
from itertools import accumulate
from typing import Final, NoReturn

from protocol.errors import CallFailed, Code, Reason
from protocol.finance.day_count import ACCRUAL_UNIT, RATE_UNIT, DayCount, count_parts
from protocol.money import Rounding, add_months, check_amount, mul_div

ROWS_MAX: Final = 480
"""Most rows of a schedule: forty years of months."""

EVERY_MAX: Final = 366
"""Longest period, in its unit."""

SMOOTHINGS_MAX: Final = 4
"""Times that a level instalment is corrected."""


class Method(IntEnum):
    """Name how principal and interest are spread."""

    FLAT = 1
    EQUAL_INSTALMENT = 2
    EQUAL_PRINCIPAL = 3
    BULLET = 4
    INTEREST_THEN_EQUAL = 5
    BALLOON = 6
    CUSTOM = 7


LEVEL_METHODS: Final = (Method.EQUAL_INSTALMENT, Method.INTEREST_THEN_EQUAL, Method.BALLOON)


class PeriodUnit(IntEnum):
    """Name the unit of a repayment period; months count from the anchor day and clamp to the month's end."""

    DAYS = 1
    WEEKS = 2
    MONTHS = 3


@dataclass(frozen=True, slots=True)
class Terms:
    """Fix everything that the rows follow from.

    Args:
        principal: minor units, above 0.
        rate_ppm: a year, parts per million.
        rows: 1 .. `ROWS_MAX`.
        every: length of a period in `period_unit`.
        start_day: of the disbursement, days since 1970-01-01.
        first_due_day: of row 1; the others follow from it. None: one period after `start_day`.
        due_days: of all rows, where they follow neither day; the first period may then have any length.
        instalment_unit: an instalment is a multiple of it, except the last.
        grace_principal: first rows that repay no principal.
        grace_interest: first rows that pay no interest; it falls due with the row after them.
        interest_free: first rows in which no interest arises.
        balloon: of BALLOON: principal left for the last row.
        custom: of CUSTOM: principal of every row.
        is_smooth: of level instalments: what the last one would differ by is spread over all of them.
        free_until_day: no interest arises before it, also within a row.
        version: of the arithmetic. New loans use 2, and 1 stays the default for released programs.
    """

    principal: int
    rate_ppm: int
    rows: int
    method: Method
    day_count: DayCount
    period_unit: PeriodUnit
    every: int
    start_day: int
    first_due_day: int | None = None
    instalment_unit: int = 1
    grace_principal: int = 0
    grace_interest: int = 0
    interest_free: int = 0
    balloon: int = 0
    custom: tuple[int, ...] = ()
    is_smooth: bool = False
    free_until_day: int = 0
    version: int = 1
    due_days: tuple[int, ...] = ()

    @property
    def is_exact(self) -> bool:
        """Whether interest is rounded only when it falls due, and level instalments keep their unit."""
        return self.version != 1


@dataclass(frozen=True, slots=True)
class Row:
    """What falls due on a day, in minor units."""

    due_day: int
    principal: int
    interest: int


@dataclass(frozen=True, slots=True)
class _Repayment:
    """How level instalments repay: principal and shortfall of every row, and all that the last one pays."""

    principals: list[int]
    shortfalls: list[int]
    last: int


def build_schedule(terms: Terms) -> tuple[Row, ...]:
    """Compute the rows of a schedule.

    Rules: 1. principals sum to the principal. 2. no row is negative. 3. due days rise.

    Raises:
        CallFailed: LIMIT for terms out of bounds, among them a principal too small for so many rows;
            OVERFLOW when a row is no amount.
    """
    return tuple([row for row, _ in build_with_deferred(terms)])


def build_with_deferred(terms: Terms) -> list[tuple[Row, int]]:
    """Compute rows as `build_schedule`, each with the interest that has arisen and is not due with it."""
    _check(terms)
    days = list_due_days(terms)
    parts = _list_parts(terms, days)
    principals, shortfalls = _spread(terms, parts)
    if terms.method is Method.FLAT:
        interests = _list_flat_interests(terms, parts)
    else:
        interests = _list_interests(terms, parts, principals, shortfalls)
    return [
        (Row(day, check_amount(principal), check_amount(interest)), deferred)
        for day, principal, (interest, deferred) in zip(days, principals, interests, strict=True)
    ]


def list_due_days(terms: Terms) -> list[int]:
    """List the due days; of months always counted from the anchor, so 31 Jan, 29 Feb, 31 Mar."""
    if terms.due_days:
        return list(terms.due_days)
    if terms.first_due_day is None:
        return [_step(terms.start_day, terms, n) for n in range(1, terms.rows + 1)]
    return [_step(terms.first_due_day, terms, n) for n in range(terms.rows)]


def round_interest(exact: int) -> int:
    """Round a sum of balance * ppm * parts half-even to one minor unit."""
    return mul_div(exact, 1, ACCRUAL_UNIT, Rounding.HALF_EVEN)


def compute_interest(balance: int, rate_ppm: int, parts: int) -> int:
    """Compute the interest of a balance over parts of a year, half-even to one minor unit."""
    return mul_div(balance, rate_ppm * parts, ACCRUAL_UNIT, Rounding.HALF_EVEN)


def compute_period_interest(
    balances: Sequence[tuple[int, int]], end_day: int, rate_ppm: int, convention: DayCount
) -> int:
    """Compute the interest of a period within which the balance changes, half-even once to one minor unit.

    Rules: 1. what is drawn or repaid on a due day belongs to the period that begins with it.

    Args:
        balances: (from day, minor units), the first from the first day of the period, by day.
        end_day: due day of the period, not included.
    """
    days = [*[day for day, _ in balances[1:]], end_day]
    weight = sum(
        [
            balance * count_parts(day, end, convention)
            for (day, balance), end in zip(balances, days, strict=True)
        ]
    )
    return compute_interest(weight, rate_ppm, 1)


def restate_interest(
    rows: Sequence[Row], balances: Sequence[tuple[int, int]], rate_ppm: int, convention: DayCount
) -> tuple[Row, ...]:
    """Compute the interest of rows anew whose principals have changed, after an early payment or a drawdown.

    Args:
        rows: those not due yet, by due day; their principals sum to the last balance.
        balances: of the period in progress, as for `compute_period_interest`.
    """
    outstanding = balances[-1][1]
    assert sum([row.principal for row in rows]) == outstanding, "rows repay what is out"
    restated: list[Row] = []
    for row in rows:
        interest = check_amount(compute_period_interest(balances, row.due_day, rate_ppm, convention))
        restated.append(Row(row.due_day, row.principal, interest))
        outstanding -= row.principal
        balances = ((row.due_day, outstanding),)
    return tuple(restated)


def compute_level_instalment(
    principal: int, rate_ppm: int, parts: Sequence[int], unit: int, balloon: int = 0
) -> int:
    """Compute the instalment that repays a principal down to a balloon over periods of so many year parts.

    Cost: big integers; about 22 us for 60 equal periods, 0.3 ms for 480.
    """
    unit_of_rate = ACCRUAL_UNIT
    for weight in parts:
        unit_of_rate = _common_divisor(unit_of_rate, rate_ppm * weight)
    year = ACCRUAL_UNIT // unit_of_rate
    growth, annuity, scale = 1, 0, 1
    for weight in parts:
        factor = year + rate_ppm * weight // unit_of_rate
        annuity = annuity * factor + scale
        growth *= factor
        scale *= year
    # Of n periods: scale = year^n, growth = prod * year^n, annuity = fn * year^(n-1).
    due = max(principal * growth - balloon * scale, 0)
    return unit * mul_div(due, 1, annuity * year * unit, Rounding.HALF_EVEN)


def _common_divisor(a: int, b: int) -> int:
    while b:
        a, b = b, a % b
    return a


def add_periods(anchor_day: int, unit: PeriodUnit, count: int) -> int:
    """Return the day so many days, weeks or months later."""
    if unit is PeriodUnit.MONTHS:
        return add_months(anchor_day, count)
    return anchor_day + count * (7 if unit is PeriodUnit.WEEKS else 1)


def _step(anchor_day: int, terms: Terms, periods: int) -> int:
    return add_periods(anchor_day, terms.period_unit, periods * terms.every)


def _check(terms: Terms) -> None:
    last_free = terms.rows - 1
    bounds = (
        ("schedule.rows", 1, terms.rows, ROWS_MAX),
        ("schedule.every", 1, terms.every, EVERY_MAX),
        ("schedule.principal", terms.rows, terms.principal, (1 << 63) - 1),
        ("schedule.rate_ppm", 0, terms.rate_ppm, 10 * RATE_UNIT),
        ("schedule.instalment_unit", 1, terms.instalment_unit, terms.principal),
        ("schedule.grace_principal", 0, terms.grace_principal, last_free),
        ("schedule.grace_interest", 0, terms.grace_interest, last_free),
        ("schedule.interest_free", 0, terms.interest_free, terms.rows),
        ("schedule.balloon", 0, terms.balloon, terms.principal),
    )
    for rule, least, actual, most in bounds:
        if not least <= actual <= most:
            raise CallFailed(Code.LIMIT, Reason(rule, most if actual > most else least, actual))
    if terms.first_due_day is not None and terms.first_due_day <= terms.start_day:
        raise CallFailed(
            Code.LIMIT, Reason("schedule.first_due_day", terms.start_day + 1, terms.first_due_day)
        )
    if terms.method is Method.CUSTOM and (
        len(terms.custom) != terms.rows or sum(terms.custom) != terms.principal or min(terms.custom) < 0
    ):
        raise CallFailed(Code.LIMIT, Reason("schedule.custom", terms.principal, sum(terms.custom)))


def _list_parts(terms: Terms, days: list[int]) -> list[int]:
    """List how many parts of a year bear interest in each row."""
    parts: list[int] = []
    before = terms.start_day
    for n, day in enumerate(days):
        first = min(max(before, terms.free_until_day), day)
        parts.append(0 if n < terms.interest_free else count_parts(first, day, terms.day_count))
        before = day
    return parts


def _list_flat_interests(terms: Terms, parts: list[int]) -> list[tuple[int, int]]:
    """List (due, deferred) of every row."""
    total = compute_interest(terms.principal, terms.rate_ppm, sum(parts))
    bearing, held = terms.rows - terms.interest_free, terms.grace_interest
    arisen = [0] * terms.interest_free
    if terms.due_days and not arisen:  # a broken first period bears its own interest
        arisen, bearing = [compute_interest(terms.principal, terms.rate_ppm, parts[0])], bearing - 1
    arisen += [(total - sum(arisen)) // max(bearing, 1)] * bearing
    arisen[-1] += total - sum(arisen)
    *deferred, first = accumulate(arisen[: held + 1])
    if not terms.is_exact:
        deferred = [first * (n + 1) // (held + 1) for n in range(held)]
    return [(0, amount) for amount in deferred] + [(due, 0) for due in (first, *arisen[held + 1 :])]


def _list_interests(
    terms: Terms, parts: list[int], principals: list[int], shortfalls: list[int]
) -> list[tuple[int, int]]:
    """List (due, deferred) of every row."""
    held = terms.rows - 1 if terms.method is Method.BULLET else terms.grace_interest
    found: list[tuple[int, int]] = []
    outstanding, carried, exact = terms.principal, 0, 0
    for n, weight in enumerate(parts):
        arisen = (outstanding + carried) * terms.rate_ppm * weight
        exact += arisen if terms.is_exact else round_interest(arisen) * ACCRUAL_UNIT
        owed = deferred = round_interest(exact)
        if n >= held:
            deferred = min(shortfalls[n], owed)
            exact = deferred * ACCRUAL_UNIT
        found.append((owed - deferred, deferred))
        outstanding, carried = outstanding - principals[n], shortfalls[n]
    return found


def _spread(terms: Terms, parts: list[int]) -> tuple[list[int], list[int]]:
    """Return the principal and the shortfall of every row."""
    rows, grace = terms.rows, terms.grace_principal
    match terms.method:
        case Method.CUSTOM:
            return list(terms.custom), [0] * rows
        case Method.BULLET:
            return [0] * (rows - 1) + [terms.principal], [0] * rows
        case Method.FLAT | Method.EQUAL_PRINCIPAL:
            return [0] * grace + _equal_parts(terms, rows - grace), [0] * rows
        case Method.EQUAL_INSTALMENT | Method.INTEREST_THEN_EQUAL | Method.BALLOON:
            found = _annuity_parts(terms, parts[grace:])
            return [0] * grace + found.principals, [0] * grace + found.shortfalls


def _list_units(terms: Terms) -> tuple[int, ...]:
    return (terms.instalment_unit,) if terms.is_exact else (terms.instalment_unit, 1)


def _refuse_unit(terms: Terms, instalment: int) -> NoReturn:
    raise CallFailed(Code.LIMIT, Reason("schedule.instalment_unit", instalment, terms.instalment_unit))


def _equal_parts(terms: Terms, rows: int) -> list[int]:
    for unit in _list_units(terms):
        each = unit * mul_div(terms.principal, 1, rows * unit, Rounding.HALF_EVEN)
        last = terms.principal - each * (rows - 1)
        if 0 <= last <= 2 * each:
            return [each] * (rows - 1) + [last]
    units, higher = divmod(terms.principal // unit, rows)
    if not units:
        _refuse_unit(terms, terms.principal // rows)
    first = [(units + (n < higher)) * unit for n in range(rows - 1)]
    return [*first, terms.principal - sum(first)]


def _annuity_parts(terms: Terms, parts: list[int]) -> _Repayment:
    balloon = terms.balloon if terms.method is Method.BALLOON else 0
    for unit in _list_units(terms):
        level = compute_level_instalment(terms.principal, terms.rate_ppm, parts, unit, balloon)
        found = _repay_level(terms, parts, level)
        if terms.is_smooth:
            level, found = _smooth(terms, parts, unit, level, balloon)
        if found.last <= 2 * level + balloon and (found.principals[-1] or unit == 1):
            return found
    if unit == 1:
        raise CallFailed(Code.LIMIT, Reason("schedule.last_instalment", 2 * level + balloon, found.last))
    return _step_down(terms, parts, balloon)


def _step_down(terms: Terms, parts: list[int], balloon: int) -> _Repayment:
    """Let as few first rows pay one unit more as leave a last row that is no higher than they are."""
    unit = terms.instalment_unit
    exact = compute_level_instalment(terms.principal, terms.rate_ppm, parts, 1, balloon)
    level = exact - exact % unit
    if not (level or balloon):
        _refuse_unit(terms, exact)
    low, high = 0, len(parts) - 1
    while low < high:
        middle = (low + high) // 2
        if _repay_level(terms, parts, level, middle).last > level + unit + balloon:
            low = middle + 1
        else:
            high = middle
    most = 2 * (level + unit) + balloon
    for higher in (low, low - 1):
        found = _repay_level(terms, parts, level, higher)
        if found.principals[-1] and found.last <= most:
            return found
    raise CallFailed(Code.LIMIT, Reason("schedule.last_instalment", most, found.last))


def _repay_level(terms: Terms, parts: list[int], level: int, higher: int = 0) -> _Repayment:
    """Repay by a level instalment, which is one unit more in so many first rows."""
    principals: list[int] = []
    shortfalls: list[int] = []
    outstanding, carried = terms.principal, 0

    def count_interest(weight: int) -> int:
        return round_interest(carried * ACCRUAL_UNIT + (outstanding + carried) * terms.rate_ppm * weight)

    for n, weight in enumerate(parts[:-1]):
        rest = level + (terms.instalment_unit if n < higher else 0) - count_interest(weight)
        carried = max(-rest, 0) if terms.is_exact else 0
        shortfalls.append(carried)
        principals.append(min(max(rest, 0), outstanding))
        outstanding -= principals[-1]
    return _Repayment([*principals, outstanding], [*shortfalls, 0], outstanding + count_interest(parts[-1]))


def _smooth(terms: Terms, parts: list[int], unit: int, level: int, balloon: int) -> tuple[int, _Repayment]:
    """Spread what the last instalment differs by over all of them, as long as the last two come closer.

    *Source*: Apache Fineract, `ProgressiveEMICalculator.checkAndAdjustEmiModelIfNeeded...`, `EmiAdjustment`.
    """
    found = _repay_level(terms, parts, level)
    for _ in range(SMOOTHINGS_MAX):
        apart = found.last - balloon - level
        if abs(apart) <= len(parts) // 2:
            break
        step = unit * mul_div(abs(apart), 1, len(parts) * unit, Rounding.HALF_EVEN)
        tried = level + step if apart > 0 else max(level - step, 0)
        new = _repay_level(terms, parts, tried)
        if abs(new.last - balloon - tried) >= abs(apart):
            break
        level, found = tried, new
    return level, found
