"""Days and times of a co-op's calendar, as they stand in a sentence."""

from node.common.i18n.message import Message, _
from protocol.money import SECONDS_PER_DAY, date_from_days


def say_day(day: int) -> Message:
    """Write a day since 1970."""
    year, month, of_month = date_from_days(day)
    return _("{y}-{m:02}-{d:02}", y=year, m=month, d=of_month)


def say_time(seconds: int, utc_offset_seconds: int) -> Message:
    """Write Unix seconds, to the minute."""
    day, second = divmod(seconds + utc_offset_seconds, SECONDS_PER_DAY)
    return say_day(day) + f" {second // 3_600:02}:{second // 60 % 60:02}"
