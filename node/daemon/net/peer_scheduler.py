"""Fair scheduling of peers: each has a share of this node's CPU time, and waits when it has used it.

Pure: the time of day and the cost of work are handed in. Cost is CPU time, so on a busy machine a share lasts
longer, never shorter. To rest is no offence (`peer_scoring.py`).
"""

import math
from collections import OrderedDict, defaultdict, deque
from typing import Final, Generic, TypeVar

SHARE_PARTS: Final = 4
"""One part in so many of the time is a sender's; a leader under full load takes about a tenth."""

BURST_SECONDS: Final = 0.25
"""Work that a sender may cause at once, after a pause."""

_Sender = TypeVar("_Sender")
_Item = TypeVar("_Item")


class Share:
    """Count the work that one sender causes.

    Attributes:
        rests_until: when more may be done for it.
    """

    __slots__ = ("rests_until",)

    def __init__(self) -> None:
        self.rests_until = -math.inf

    def charge(self, seconds: float, now: float) -> None:
        """Count work that was done."""
        self.rests_until = max(self.rests_until, now - SHARE_PARTS * BURST_SECONDS) + SHARE_PARTS * seconds


class Turns(Generic[_Sender, _Item]):
    """Hold what each sender sent, in its order; how much may wait is the caller's affair."""

    __slots__ = ("_queues", "shares")

    def __init__(self) -> None:
        self._queues: OrderedDict[_Sender, deque[_Item]] = OrderedDict()
        self.shares: defaultdict[_Sender, Share] = defaultdict(Share)

    @property
    def next_at(self) -> float:
        """Return from when on `take` finds something; infinity while nothing waits."""
        return min([self.shares[sender].rests_until for sender in self._queues], default=math.inf)

    def put(self, sender: _Sender, item: _Item) -> None:
        """Let an item wait."""
        self._queues.setdefault(sender, deque()).append(item)

    def take(self, now: float) -> _Item | None:
        """Take the next item of who waits longest for a turn and does not rest."""
        for sender, queue in self._queues.items():
            if self.shares[sender].rests_until <= now:
                if len(queue) > 1:
                    self._queues.move_to_end(sender)
                else:
                    del self._queues[sender]
                return queue.popleft()
        return None

    def take_all(self, sender: _Sender) -> deque[_Item]:
        """Take out everything of a sender."""
        return self._queues.pop(sender, deque())
