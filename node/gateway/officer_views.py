"""What each officer has read lately: it limits member views, and keeps repeated calls out of the log."""

from collections import defaultdict
from collections.abc import Hashable, Iterable
from typing import Final, TypeVar

from node.common.rpc_errors import RpcFailure
from protocol.types import Address

MEMBER_VIEWS_MAX: Final = 600
"""Members whose files one officer may open within an hour."""
VIEW_WINDOW_SECONDS: Final = 3_600
REPEAT_SECONDS: Final = 300
"""For so long, the same call of the same officer is not logged again."""
UNLOGGED_NAMES_MAX: Final = 50
"""The rows of one screen. Once an officer has been given the names of more members, all are logged."""

K = TypeVar("K", bound=Hashable)


def _drop_until(times: dict[K, int], time: int) -> None:
    """Drop what happened at a time or before; the entries are in the order of their times."""
    while times and times[oldest := next(iter(times))] <= time:
        del times[oldest]


class OfficerViews:
    """The memory of one gateway; it begins empty when the gateway starts."""

    def __init__(self) -> None:
        self._opened: defaultdict[Address, dict[int, int]] = defaultdict(dict)
        self._logged: dict[Hashable, int] = {}
        self._named: defaultdict[Address, set[int]] = defaultdict(set)

    def count(self, officer: Address, members: tuple[int, ...], now: int) -> None:
        """Count the members whose files an officer opens, each once an hour.

        Raises:
            RpcFailure: staff.too_many_views.
        """
        opened = self._opened[officer]
        _drop_until(opened, now - VIEW_WINDOW_SECONDS)
        new = [member for member in members if member not in opened]
        if len(opened) + len(new) > MEMBER_VIEWS_MAX:
            raise RpcFailure("staff.too_many_views", limit=MEMBER_VIEWS_MAX)
        opened.update(dict.fromkeys(new, now))

    def count_names(self, officer: Address, members: Iterable[int]) -> set[int]:
        """Count the members whose names an officer gets; returns those that must be logged first, if any."""
        named = self._named[officer].union(members)
        if len(named) > UNLOGGED_NAMES_MAX:
            return named
        self._named[officer] = named
        return set()

    def note_names_logged(self, officer: Address, members: set[int]) -> None:
        """Stop counting names that are in the log."""
        self._named[officer] -= members

    def is_repeat(self, reading: Hashable, now: int) -> bool:
        """Return whether a reading was logged a moment ago."""
        _drop_until(self._logged, now - REPEAT_SECONDS)
        return reading in self._logged

    def note_logged(self, reading: Hashable, now: int) -> None:
        """Remember that a reading is in the log."""
        self._logged.setdefault(reading, now)
