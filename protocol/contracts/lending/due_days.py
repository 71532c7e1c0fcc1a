"""The days on which a loan's instalments fall due, and how far each lies from the disbursement.

Without a fixed due day they follow the disbursement by whole periods. With one, the first instalment is the
first such day that is at least `first_after_days` away; a period of several months adds its other months.
"""

from typing import Final

from protocol.contracts.lending.product_options import PAYOUT_DAY
from protocol.contracts.lending.product_records import Product, options_of
from protocol.finance.schedule import PeriodUnit, add_periods
from protocol.money import add_months, date_from_days, days_from_date, days_in_month

_MONTHS_A_YEAR: Final = 12
_DAYS_A_YEAR: Final = 365
_PERIODS_A_YEAR: Final = {
    PeriodUnit.DAYS: _DAYS_A_YEAR,
    PeriodUnit.WEEKS: 52,
    PeriodUnit.MONTHS: _MONTHS_A_YEAR,
}


def has_due_day(product: Product) -> bool:
    """Return whether a product's instalments fall due on a fixed day of the month."""
    return options_of(product).due_day != PAYOUT_DAY


def find_due_day(product: Product, start_day: int, row: int) -> int:
    """Return the day on which a row, counted from 1, of a schedule that begins on a day falls due."""
    if row < 1 or not has_due_day(product):
        return add_periods(start_day, PeriodUnit(product.period_unit), row * product.every)
    options = options_of(product)
    earliest = start_day + options.first_after_days
    is_over = _find_in_month(earliest, 0, options.due_day) < earliest
    return _find_in_month(earliest, is_over + row * product.every - 1, options.due_day)


def _find_in_month(day: int, months_later: int, of_month: int) -> int:
    """Return a day of a later month, or its last day if it is shorter."""
    year, month, _ = date_from_days(add_months(day, months_later))
    return days_from_date(year, month, min(of_month, days_in_month(year, month)))


def list_terms_in_years(product: Product, start_day: int, rows: int) -> list[tuple[int, int]]:
    """List the time from the disbursement to each row in years, as numerator and denominator.

    *Rule*: a broken first period is its whole months, counted back from its end, and the days that are left.

    *Source*: Directive 2008/48/EC Annex I, remark (c).
    """
    if not has_due_day(product):
        a_year = _PERIODS_A_YEAR[PeriodUnit(product.period_unit)]
        return [((n + 1) * product.every, a_year) for n in range(rows)]
    first, of_month, months = find_due_day(product, start_day, 1), options_of(product).due_day, 0
    while _find_in_month(first, -months - 1, of_month) >= start_day:
        months += 1
    days = _find_in_month(first, -months, of_month) - start_day
    return [
        ((months + n * product.every) * _DAYS_A_YEAR + days * _MONTHS_A_YEAR, _MONTHS_A_YEAR * _DAYS_A_YEAR)
        for n in range(rows)
    ]
