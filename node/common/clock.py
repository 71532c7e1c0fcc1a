"""The node's wall clock and monotonic clock.

The wall clock gives block times and is trusted for nothing else; durations are measured by the monotonic one.
Tasks that sleep do so by trio's own clock, which tests replace separately.
"""

import time
from typing import Protocol


class Clock(Protocol):
    """Tell the time."""

    def wall_ms(self) -> int:
        """Unix time in milliseconds, as people set it: may jump."""

    def monotonic_ms(self) -> int:
        """Milliseconds since some moment; never goes back."""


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
