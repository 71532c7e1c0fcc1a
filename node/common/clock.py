"""The node's wall clock and monotonic clock.

The wall clock may decide when to try something, but nothing irreversible rests on it alone. Block times come
from `node/daemon/consensus/agreed_clock.py`, and what is deleted for its age is judged by the newest block.
Durations are measured by the monotonic clock. Tasks that sleep do so by trio's own clock, which tests replace
separately.
"""

import ctypes
import time
from datetime import datetime, timedelta, timezone
from typing import Final, Protocol

UNCONFIRMED_GAP_MS_MAX: Final = 45 * 86_400_000
"""A clock for which nothing vouches may date a block at most so long after the one before."""

CONFIRMATION_MS_MAX: Final = 300_000
"""By how much the time that an operator confirms may differ from the clock."""

LEDGER_AHEAD_MS_MAX: Final = 60_000
"""If the newest block is further ahead than this, either the ledger or the clock has a wrong date."""

_TIME_ERROR: Final = 5
"""What adjtimex(2) returns while nothing keeps the clock right."""

_LIBC: Final = ctypes.CDLL(None)


class Clock(Protocol):
    """Tell the time."""

    def wall_ms(self) -> int:
        """Unix time in milliseconds, as people set it: may jump."""

    def monotonic_ms(self) -> int:
        """Milliseconds since some moment; never goes back."""

    def is_synchronised(self) -> bool:
        """Whether a time service keeps the wall clock right."""


class SystemClock:
    """The clock of this machine.

    Attributes:
        offset_ms: added to the wall clock; only for chains of `is_dev`, to try what happens in a month.
    """

    __slots__ = ("offset_ms",)

    def __init__(self, offset_ms: int = 0) -> None:
        self.offset_ms = offset_ms

    def wall_ms(self) -> int:
        """Unix time in milliseconds, shifted by the offset."""
        return time.time_ns() // 1_000_000 + self.offset_ms

    def monotonic_ms(self) -> int:
        """Milliseconds since the machine started."""
        return time.monotonic_ns() // 1_000_000

    def is_synchronised(self) -> bool:
        """Whether the kernel says so. A sandbox that refuses the question gives -1."""
        return bool(0 <= _LIBC.adjtimex(ctypes.create_string_buffer(256)) < _TIME_ERROR)


def format_moment(time_ms: int, utc_offset_seconds: int) -> str:
    """Write a time in a co-op's zone, such as 2027-03-01 09:30:00+03:00."""
    zone = timezone(timedelta(seconds=utc_offset_seconds))
    return datetime.fromtimestamp(time_ms // 1_000, zone).isoformat(" ")
