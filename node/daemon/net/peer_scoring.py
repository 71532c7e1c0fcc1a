"""Peer scoring: rate limits for frames, penalties for invalid ones, and temporary bans.

Pure: time is handed in, and what a kind means is the caller's affair. Peers are those of the roster, so what
is kept is bounded by it.

Rules:
    1. Of each peer and kind so many frames a second are read, and a burst above that; the rest is dropped
       unread and counts `OVER_RATE_POINTS` each. Rates are far above what a correct node sends.
    2. A wrong frame counts `WRONG_POINTS`, its size and the CPU time that it cost. Points are forgiven with
       time, `FORGIVEN_A_SECOND`. What is right counts nothing, however costly: its sender rests
       (`peer_scheduler.py`). 3. A peer with `POINTS_MAX` or more is to be cut off, and is not heard for
       `BAN_SECONDS`: short, because every validator counts. Each further ban lasts twice as long, until it
       has behaved for `BAN_SECONDS_MAX`. 4. The proposal of a peer with `SUSPECT_POINTS` is not waited for. A
       ban leaves `PARDONED_POINTS`.

*Source*: docs/internals/network-and-storage.md#peers.
"""

import math
from collections import OrderedDict, defaultdict
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Final

from node.daemon.net.transport import PeerId

OVER_RATE_POINTS: Final = 1
WRONG_POINTS: Final = 100
POINTS_A_CPU_SECOND: Final = 4_000
WRONG_BYTES_A_POINT: Final = 4 * 1024
LATE_BYTES_A_POINT: Final = 32 * 1024
"""An unexpected answer may only be late, and counts its size alone."""
SUSPECT_POINTS: Final = 200
PARDONED_POINTS: Final = 800
POINTS_MAX: Final = 1_000
FORGIVEN_A_SECOND: Final = 20
BAN_SECONDS: Final = 10.0
BAN_SECONDS_MAX: Final = 320.0

FRAMES_KEPT: Final = 256
"""Frames of one peer that are known when they come again."""


@dataclass(frozen=True, slots=True)
class Rate:
    """Bound the frames of one kind from one peer."""

    frames_a_second: int
    burst_frames: int


class _Bucket:
    """What a peer may still send of a kind at once."""

    __slots__ = ("at", "left")

    def __init__(self, left: float, at: float) -> None:
        self.left = left
        self.at = at


class PeerScores:
    """Keep score of every peer.

    Args:
        rates: of each kind of frame; a kind without one is not limited.
    """

    __slots__ = ("_bans", "_buckets", "_points", "_rates")

    def __init__(self, rates: Mapping[int, Rate]) -> None:
        self._rates = rates
        self._buckets: dict[tuple[PeerId, int], _Bucket] = {}
        self._points: dict[PeerId, tuple[float, float]] = {}
        self._bans: dict[PeerId, tuple[float, float]] = {}

    def is_banned(self, peer: PeerId, now: float) -> bool:
        """Return whether a peer is not heard now."""
        return peer in self._bans and now < self._bans[peer][0]

    def get_ban_seconds(self, peer: PeerId) -> float:
        """Return the length of a peer's last ban."""
        return self._bans[peer][1]

    def allows(self, peer: PeerId, kind: int, now: float) -> bool:
        """Take one frame out of a peer's share; False when there is nothing left of it."""
        rate = self._rates.get(kind)
        if rate is None:
            return True
        bucket = self._buckets.get((peer, kind))
        if bucket is None:
            bucket = self._buckets[peer, kind] = _Bucket(rate.burst_frames, now)
        bucket.left = min(bucket.left + (now - bucket.at) * rate.frames_a_second, rate.burst_frames)
        bucket.at = now
        if bucket.left < 1:
            return False
        bucket.left -= 1
        return True

    def note(self, peer: PeerId, points: int, now: float) -> bool:
        """Count an offence; True when the peer is to be cut off now."""
        if self.is_banned(peer, now):
            return False
        score = self._compute_score(peer, now) + points
        self._points[peer] = score, now
        if score < POINTS_MAX:
            return False
        ended, seconds = self._bans.get(peer, (-math.inf, 0.0))
        seconds = min(2 * seconds, BAN_SECONDS_MAX) if now < ended + BAN_SECONDS_MAX else BAN_SECONDS
        self._bans[peer] = now + seconds, seconds
        self._points[peer] = PARDONED_POINTS, now + seconds
        return True

    def list_suspects(self, now: float) -> set[PeerId]:
        """List the suspects of rule 4."""
        return {peer for peer in self._points if self._compute_score(peer, now) >= SUSPECT_POINTS}

    def _compute_score(self, peer: PeerId, now: float) -> float:
        points, at = self._points.get(peer, (0.0, now))
        return max(points - (now - at) * FORGIVEN_A_SECOND, 0.0)


class Repeats:
    """Know the newest frames of each peer again, by a hash whose key no peer has."""

    __slots__ = ("_read_at",)

    def __init__(self) -> None:
        self._read_at: defaultdict[PeerId, OrderedDict[int, float]] = defaultdict(OrderedDict)

    def find(self, peer: PeerId, data: bytes) -> float | None:
        """Return when the same frame was last taken."""
        return self._read_at[peer].get(hash(data))

    def note(self, peer: PeerId, data: bytes, now: float) -> None:
        """Remember a frame that is taken."""
        known = self._read_at[peer]
        known[hash(data)] = now
        if len(known) > FRAMES_KEPT:
            known.popitem(last=False)
