"""The time zone and currency of this machine, offered as default answers."""

import locale
import os
from datetime import datetime, timedelta
from pathlib import Path
from typing import Final
from zoneinfo import ZoneInfo, ZoneInfoNotFoundError

LOCAL_TIME: Final = Path("/etc/localtime")
NO_DIGITS: Final = [
    "BIF",
    "CLP",
    "DJF",
    "GNF",
    "ISK",
    "JPY",
    "KMF",
    "KRW",
    "PYG",
    "RWF",
    "UGX",
    "VND",
    "VUV",
    "XAF",
    "XOF",
    "XPF",
]
THREE_DIGITS: Final = ["BHD", "IQD", "JOD", "KWD", "LYD", "OMR", "TND"]
"""Currencies of ISO 4217 that have other than two digits after the point."""


def guess_zone() -> str:
    """Return the time zone of this machine, as in `Africa/Nairobi`; `UTC` when nothing says it."""
    named = os.environ.get("TZ", "").lstrip(":") or str(LOCAL_TIME.resolve()).partition("zoneinfo/")[2]
    return named if find_zone(named) is not None else "UTC"


def find_zone(name: str) -> ZoneInfo | None:
    """Return a time zone by its name."""
    try:
        return ZoneInfo(name) if name else None
    except (ZoneInfoNotFoundError, ValueError, OSError):
        return None


def list_offsets(zone: ZoneInfo, year: int) -> tuple[timedelta, ...]:
    """Return how far a zone is ahead of UTC in a year, ascending: more than one where clocks change."""
    found = {datetime(year, month, 1, tzinfo=zone).utcoffset() or timedelta() for month in range(1, 13)}
    return tuple(sorted(found))


def guess_currency() -> str:
    """Return the currency of the user's language settings; empty when they name none."""
    before = locale.setlocale(locale.LC_MONETARY)
    try:
        locale.setlocale(locale.LC_MONETARY, "")
        return str(locale.localeconv()["int_curr_symbol"]).strip()
    except locale.Error:
        return ""
    finally:
        locale.setlocale(locale.LC_MONETARY, before)


def usual_decimals(symbol: str) -> int:
    """Return how many digits a currency has after the point."""
    return 0 if symbol in NO_DIGITS else 3 if symbol in THREE_DIGITS else 2
