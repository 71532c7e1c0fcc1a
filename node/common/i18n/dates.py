"""Days and times of a co-op's calendar, as they stand in a sentence."""

from datetime import date
from typing import Final

from node.common.i18n.message import Message, _
from protocol.money import SECONDS_PER_DAY, date_from_days

_MONTHS: Final = (
    _("January", "month in a date"),
    _("February", "month in a date"),
    _("March", "month in a date"),
    _("April", "month in a date"),
    _("May", "month in a date"),
    _("June", "month in a date"),
    _("July", "month in a date"),
    _("August", "month in a date"),
    _("September", "month in a date"),
    _("October", "month in a date"),
    _("November", "month in a date"),
    _("December", "month in a date"),
)


def say_long_date(day: date) -> Message:
    """Write a date with the name of its month, so that day and month cannot be confused."""
    return _("{day} {month} {year}", day=day.day, month=_MONTHS[day.month - 1], year=day.year)


def say_day(day: int) -> Message:
    """Write a day since 1970."""
    year, month, of_month = date_from_days(day)
    return _("{y}-{m:02}-{d:02}", y=year, m=month, d=of_month)


def say_time(seconds: int, utc_offset_seconds: int) -> Message:
    """Write Unix seconds, to the minute."""
    day, second = divmod(seconds + utc_offset_seconds, SECONDS_PER_DAY)
    return say_day(day) + f" {second // 3_600:02}:{second // 60 % 60:02}"
