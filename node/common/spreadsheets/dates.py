"""Days as people and spreadsheets write them."""

import re
import unicodedata
from calendar import monthrange
from collections.abc import Iterator
from datetime import date
from typing import Final

from node.common.parsing import normalise
from node.common.spreadsheets.sheets import SERIAL_END, Cell, from_serial, unwrap

DAY_FIRST: Final = "dmy"
MONTH_FIRST: Final = "mdy"
CERTAIN: Final = ""

_YEARS_BACK: Final = 80
_YEARS: Final = range(1900, 2200)
_SERIALS: Final = range(7_000, SERIAL_END)
"""Plain numbers that are days, from 1919 on; a lower one is rather a year or a count."""
_MONTHS: Final = (
    "january janvier januar enero", "february fevrier februar febrero", "march mars marz mrz marzo",
    "april avril abril", "may mai mayo", "june juin juni junio", "july juillet juli julio",
    "august aout agosto", "september septembre septiembre", "october octobre oktober octubre",
    "november novembre noviembre", "december decembre dezember diciembre",
)  # fmt: skip
_TIME: Final = re.compile(r"(?:,? |t|(?<=日))\d{1,2}:\d\d.*")
_WEEKDAY: Final = re.compile(r"(?:mon|tue|wed|thu|fri|sat|sun)[a-z]*\.?,? ")
_NAME, _DAY, _YEAR = (
    r"(?P<month>[^\W\d]{3,10})",
    r"(?P<day>\d{1,2})(?:st|nd|rd|th|er)?",
    r"(?P<year>\d{4}|\d\d)",
)
_FORMS: Final = (
    r"(?P<year>\d{4}) ?[-/.年] ?(?P<month>\d{1,2}) ?[-/.月] ?(?P<day>\d{1,2}) ?[日号]?",
    r"(?P<year>\d\d)年(?P<month>\d{1,2})月(?P<day>\d{1,2})[日号]?",
    r"(?P<year>(?:19|2[01])\d\d) ?(?P<month>[01]\d) ?(?P<day>\d\d)",
    rf"(?P<one>\d{{1,2}})(?: ?[-/.] ?| )(?P<two>\d{{1,2}})(?: ?[-/.] ?| ){_YEAR}",
    rf"{_DAY}(?: of |\.? |[-/.]|){_NAME}[.,]?[-/ ]?'?{_YEAR}",
    rf"{_NAME}\.?[-/ ]{_DAY}(?:, ?|[-/ ]){_YEAR}",
    rf"(?P<year>\d{{4}})[-/ ]{_NAME}[-/ ]{_DAY}",
)
_WHOLE: Final = tuple(re.compile(rf"{form}\.?") for form in _FORMS)
_INSIDE: Final = tuple(re.compile(rf"(?<![0-9a-z/.-]){form}(?![0-9]|[/.-]\d)") for form in _FORMS)


def read_day(cell: Cell, this_year: int, is_1904: bool = False) -> dict[str, date]:
    """Return the days that a cell can mean, by the order of day and month; none if it is no day.

    Args:
        this_year: two digits of a year lie 80 years before it to 19 after.
    """
    if isinstance(cell, date):
        return {CERTAIN: cell}
    text = _TIME.sub("", unwrap(normalise(str(cell)[:60])).lower())
    if re.fullmatch(r"\d{4,5}(?:[.,]\d+)?", text):
        serial = int(re.split("[.,]", text)[0])
        day = from_serial(serial, is_1904) if serial in _SERIALS else None
        return {CERTAIN: day} if day else {}
    if weekday := _WEEKDAY.match(text):
        text = text[weekday.end() :]
    found = next(filter(None, (form.fullmatch(text) for form in _WHOLE)), None)
    return _list_days(found, this_year) if found else {}


def find_days(text: str, this_year: int) -> Iterator[tuple[str, dict[str, date]]]:
    """Yield each date in a sentence: the words before it, and its days as `read_day` returns them."""
    plain = re.sub(r"(?<=\d{4})-(?=\d{1,2}[/.])", " - ", normalise(text).lower())
    found = sorted(
        (one for form in _INSIDE for one in form.finditer(plain)), key=lambda one: (one.start(), -one.end())
    )
    end = 0
    for one in found:
        if one.start() >= end and (days := _list_days(one, this_year)):
            yield plain[end : one.start()], days
            end = one.end()


def add_months(day: date, months: int) -> date:
    """Return the same day of a later month, or that month's last."""
    year, month = divmod(day.year * 12 + day.month - 1 + months, 12)
    return date(year, month + 1, day.day if day.day <= 28 else min(day.day, monthrange(year, month + 1)[1]))


def move_to_day(day: date, of_month: int) -> date:
    """Return another day of the same month, or the month's last if it is shorter."""
    return day.replace(day=min(of_month, monthrange(day.year, day.month)[1]))


def _list_days(found: re.Match[str], this_year: int) -> dict[str, date]:
    year, parts = int(found["year"]), found.groupdict()
    if len(found["year"]) == 2:
        year = this_year - _YEARS_BACK + (year - this_year + _YEARS_BACK) % 100
    if "one" in parts:
        one, two = int(parts["one"]), int(parts["two"])
        readings = {DAY_FIRST: (two, one), MONTH_FIRST: (one, two)}
    else:
        readings = {CERTAIN: (_number_month(parts["month"]), int(parts["day"]))}
    return {
        order: date(year, month, day)
        for order, (month, day) in readings.items()
        if year in _YEARS and 1 <= month <= 12 and 1 <= day <= monthrange(year, month)[1]
    }


def _number_month(text: str) -> int:
    if text.isdecimal():
        return int(text)
    plain = re.sub(r"[\W_]", "", unicodedata.normalize("NFKD", text).casefold())
    fitting = [number for number, names in enumerate(_MONTHS, 1) if f" {plain}" in f" {names}"]
    return fitting[0] if len(fitting) == 1 else 0
