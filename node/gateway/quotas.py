"""Quotas on resources that callers share: connections, requests, bytes of memory.

One caller may use all of it. When it runs out, the caller who holds most gives way: with his largest holding,
of equal ones the oldest. So no quota has to be guessed, and many members behind one address are not refused
while there is room.
"""

from itertools import islice
from typing import Protocol


class Holder(Protocol):
    """A connection or a request."""

    @property
    def caller(self) -> str:
        """Return whose it is."""

    @property
    def is_spared(self) -> bool:
        """Return whether others of its caller should go first."""

    def give_way(self) -> None:
        """End: what it held is counted as free already."""


class Places:
    """Count who holds how much of one thing."""

    def __init__(self) -> None:
        self.used = 0
        self._by_caller: dict[str, int] = {}
        self._held: dict[str, dict[Holder, int]] = {}

    def hold(self, holder: Holder, amount: int, limit: int) -> None:
        """Set what somebody holds; then holders give way, maybe this one, until all fits the limit."""
        held = self._held.setdefault(holder.caller, {})
        more, held[holder] = amount - held.get(holder, 0), amount
        self._by_caller[holder.caller] = self._by_caller.get(holder.caller, 0) + more
        self.used += more
        while self.used > limit:
            chosen = self._choose()
            self.release(chosen)
            chosen.give_way()

    def release(self, holder: Holder) -> None:
        """Free what somebody holds, if anything."""
        caller = holder.caller
        held = self._held.get(caller, {})
        if holder in held:
            amount = held.pop(holder)
            self._by_caller[caller] -= amount
            self.used -= amount
            if not held:
                del self._held[caller], self._by_caller[caller]

    def is_owed_one(self, caller: str, limit: int) -> bool:
        """Return whether a place is free, or can be taken from a caller who then still has as many."""
        most = max(self._by_caller.values(), default=0)
        return self.used < limit or self._by_caller.get(caller, 0) + 1 < most

    def _choose(self) -> Holder:
        held = self._held[max(self._by_caller, key=self._by_caller.__getitem__)]
        most = max(held.values())
        largest = [holder for holder, amount in held.items() if amount == most]
        # The newer ones have had no time yet to show that they should be spared.
        older = islice(largest, (len(largest) + 1) // 2)
        return next((holder for holder in older if not holder.is_spared), largest[0])
