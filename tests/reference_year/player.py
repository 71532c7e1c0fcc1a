"""Plays a reference year day by day, and notes what the ledger refuses."""

import tempfile
from pathlib import Path

from node.common.errors import OperationError
from node.common.journal.postings import format_day
from node.common.rpc_errors import RpcFailure
from tests.reference_year.bank import Bank
from tests.reference_year.books import Books
from tests.reference_year.counter import Counter
from tests.reference_year.figures import read_figures, sum_penalties
from tests.reference_year.founding import open_office
from tests.reference_year.office import Refused

WAITING_DAYS_MAX = 60
"""After the last event, waiting periods and votes get so many days to end."""


def play(year) -> tuple[dict, list[str]]:
    """Return the figures of a year, and a line for each event that did not go as the folder says."""
    with tempfile.TemporaryDirectory() as home, open_office(year, Path(home)) as office:
        player = _Player(office, year)
        for event in year.events:
            player.enter(event)
        player.finish()
        penalties = player.books.penalties or sum_penalties(office)
        return read_figures(office, player.books.year, penalties), player.problems


def _name(event):
    return f"Event {event.id} ({event.kind}, entered {format_day(event.entered)})"


class _Player:
    def __init__(self, office, year):
        self.office, self.problems, self._waiting = office, [], []
        self.counter, self.bank, self.books = Counter(office, year), Bank(office, year), Books(office, year)

    def enter(self, event):
        while self.office.today < event.entered:
            self._end_day()
        desk = next(one for one in (self.counter, self.bank, self.books) if hasattr(one, event.kind))
        self._advance(_name(event), self._work(getattr(desk, event.kind), event))
        if event.kind == "statement":
            self._advance(f"The review after event {event.id}", self._work(self.books.review))

    def finish(self):
        last_day = self.office.today + WAITING_DAYS_MAX
        while self._waiting and self.office.today < last_day:
            self._end_day()
        self.problems += [f"{name}: It is still waiting." for name, _ in self._waiting]
        self.problems += [f"{_name(event)}: No statement has posted it." for event, _ in self.bank.lines]

    def _end_day(self):
        self._advance(f"The count of {format_day(self.office.today)}", self._work(self.counter.close_till))
        self.office.open_next_day()
        waiting, self._waiting = self._waiting, []
        for name, work in waiting:
            self._advance(name, work)

    def _work(self, begin, *arguments):
        """Do a task, and yield once for each day on which it or one of its requests waits."""
        earlier = set(self.office.filed)
        rest = begin(*arguments)
        for request in self.office.filed - earlier:
            while self.office.check_request(request):
                yield
        yield from rest or ()

    def _advance(self, name, work):
        try:
            next(work)
        except StopIteration:
            return
        except (Refused, RpcFailure, OperationError) as refusal:
            self.problems.append(f"{name}: {refusal}")
        else:
            self._waiting.append((name, work))
