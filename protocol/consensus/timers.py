"""The timers of an engine: only the newest of each kind counts, so none needs to be cancelled.

The driver runs them; `timeouts.py` has their lengths.
"""

from protocol.consensus.effects import SetTimer
from protocol.consensus.timeouts import TimerKey, TimerKind
from protocol.types import EpochNumber, Height, View


class Timers:
    """Number the timers of one engine and tell the newest of its kind from late ones."""

    __slots__ = ("_epoch", "_newest", "count")

    def __init__(self, epoch: EpochNumber) -> None:
        self._epoch = epoch
        self._newest: dict[TimerKind, TimerKey] = {}
        self.count = 0

    def set(self, kind: TimerKind, height: Height, view: View, delay_ms: int) -> SetTimer:
        """Begin a timer in the place of an older one of its kind."""
        self.count += 1
        key = self._newest[kind] = TimerKey(kind, self._epoch, height, view, self.count)
        return SetTimer(key, delay_ms)

    def is_running(self, kind: TimerKind) -> bool:
        """Return whether a timer of a kind was set and has not ended."""
        return kind in self._newest

    def end(self, key: TimerKey) -> bool:
        """Return whether a timer that ran out is the newest of its kind; once."""
        if self._newest.get(key.kind) != key:
            return False
        del self._newest[key.kind]
        return True
