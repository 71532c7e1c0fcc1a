"""A clock for tests."""


class FakeClock:
    """A clock that moves only when a test says so."""

    __slots__ = ("_monotonic_ms", "_wall_ms")

    def __init__(self, wall_ms: int = 1_700_000_000_000) -> None:
        self._wall_ms = wall_ms
        self._monotonic_ms = 0

    def wall_ms(self) -> int:
        """Unix time in milliseconds."""
        return self._wall_ms

    def monotonic_ms(self) -> int:
        """Milliseconds since the clock was made."""
        return self._monotonic_ms

    def is_synchronised(self) -> bool:
        """No time service knows this clock."""
        return False

    def advance(self, duration_ms: int) -> None:
        """Let time pass."""
        assert duration_ms >= 0
        self._wall_ms += duration_ms
        self._monotonic_ms += duration_ms

    def set_wall(self, wall_ms: int) -> None:
        """Set the wall clock, as a person or a time server does; the monotonic one does not notice."""
        self._wall_ms = wall_ms
