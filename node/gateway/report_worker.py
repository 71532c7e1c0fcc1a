"""The gateway's threads for oversight: walks of loans and of the journal stay out of the loop that serves."""

import asyncio
from collections.abc import Callable, Hashable
from concurrent.futures import CancelledError, Future, ThreadPoolExecutor
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any, Final, TypeVar

from node.backoffice.annual_report.build import make_basis, state_year_ends
from node.backoffice.annual_report.figures import Figures, Stated, read_figures
from node.backoffice.risk.budget import BudgetFile, load_budget, read_planned_income
from node.backoffice.risk.day_balances import Books
from node.backoffice.risk.limits import Watch, Watcher, is_young
from node.common.errors import OperationError
from node.common.log import get_logger
from node.common.rpc_errors import RpcFailure
from node.store.store import Store
from protocol.contracts.assets.records import ASSETS
from protocol.contracts.treasury.years import LATE

SCRAPE_WAIT_SECONDS: Final = 2
"""For which /metrics waits; then it has the indicators of the look before."""

REPORTS_KEPT_MAX: Final = 4
"""Long reports that are being made or are kept for their further pages, and as many short ones."""
REPORT_KEPT_SECONDS: Final = 600

T = TypeVar("T")


@dataclass(frozen=True, slots=True)
class IndicatorSnapshot:
    """The indicators at a height, by the number and the symbol of each currency."""

    height: int
    utc_offset_seconds: int
    watches: dict[tuple[int, str], Watch]
    is_young: bool


class _ReportQueue:
    """Reports that one thread makes in turn, and that are kept for their further pages."""

    def __init__(self, name: str) -> None:
        self.thread = ThreadPoolExecutor(1, name)
        self._reports: dict[Hashable, Future[Any]] = {}

    async def make(self, key: Hashable, work: Callable[[], T], wait_seconds: float) -> T | None:
        if key not in self._reports:
            self._make_room()
            self._reports[key] = self.thread.submit(work)
            asyncio.get_running_loop().call_later(REPORT_KEPT_SECONDS, self._forget, key)
        coming = asyncio.wrap_future(self._reports[key])
        # Whoever waits may leave first, and asyncio would log a failure that nobody has taken.
        coming.add_done_callback(lambda done: done.cancelled() or done.exception())
        await asyncio.wait([coming], timeout=wait_seconds)
        if coming.done() and coming.exception() is not None:
            self._reports.pop(key, None)
        return coming.result() if coming.done() else None

    def _forget(self, key: Hashable) -> None:
        """Forget a report after a while, since it may hold names. One that is still being made stays."""
        if key in self._reports and not self._reports[key].done():
            asyncio.get_running_loop().call_later(REPORT_KEPT_SECONDS, self._forget, key)
        else:
            self._reports.pop(key, None)

    def _make_room(self) -> None:
        if len(self._reports) >= REPORTS_KEPT_MAX:
            oldest = next((key for key, one in self._reports.items() if one.done()), None)
            if oldest is None:
                raise RpcFailure("report.busy")
            del self._reports[oldest]


class ReportWorker:
    """Read the books for one caller after the other."""

    def __init__(self, store: Store, home: Path) -> None:
        self._store, self._home, self._is_closed = store, home, False
        self._thread = ThreadPoolExecutor(1, "lookout")
        self._long_reports, self._short_reports = _ReportQueue("reports"), _ReportQueue("short-reports")
        self._watchers: dict[int, Watcher] = {}
        self._year_ends: dict[tuple[int, int], tuple[object, tuple[Stated, Stated]]] = {}
        self._reading: dict[tuple[int, int], Future[tuple[Figures, int]]] = {}
        self._newest: IndicatorSnapshot | None = None
        self._scraping: Future[IndicatorSnapshot] | None = None

    async def look(self, day: int | None = None) -> IndicatorSnapshot:
        """Return the indicators of a day; without one, of the newest block.

        Raises:
            NoJournal: the day lies before what this node has.
        """
        return await asyncio.wrap_future(self._thread.submit(self._open, partial(self._look, day=day)))

    async def latest(self, wait_seconds: float = SCRAPE_WAIT_SECONDS) -> IndicatorSnapshot | None:
        """Return the newest indicators that can be had without a long wait; the look goes on."""
        if self._scraping is None or self._scraping.done():
            self._scraping = self._thread.submit(self._open, self._look)
        done, _ = await asyncio.wait([asyncio.wrap_future(self._scraping)], timeout=wait_seconds)
        return done.pop().result() if done else self._newest

    async def read_year(self, asset: int, year: int) -> tuple[Figures, int]:
        """Return the figures of a year that has ended, and their height. All who wait share one reading."""
        coming = self._reading.get((asset, year))
        if coming is None or coming.done():
            work = partial(self._read_year, asset=asset, year=year)
            coming = self._reading[asset, year] = self._thread.submit(self._open, work)
        return await asyncio.shield(asyncio.wrap_future(coming))

    async def make_report(
        self, key: Hashable, work: Callable[[], T], wait_seconds: float, *, is_short: bool = False
    ) -> T | None:
        """Return a report, or None while it is being made; it is made once for all who ask by its key.

        The indicators never wait for a report, nor does a short report for a long one. A failure is raised,
        and not kept.

        Args:
            is_short: it reads totals or single accounts, and not every member, loan or entry.

        Raises:
            RpcFailure: report.busy.
        """
        return await (self._short_reports if is_short else self._long_reports).make(key, work, wait_seconds)

    def close(self) -> None:
        """End what runs; then the store may be closed."""
        self._is_closed = True
        for thread in (self._thread, self._long_reports.thread, self._short_reports.thread):
            thread.shutdown(cancel_futures=True)

    def _open(self, work: Callable[[Books], T]) -> T:
        with self._store.view() as state:
            return work(Books(self._store, state, self.pulse))

    def _find_watcher(self, asset: int) -> Watcher:
        return self._watchers.setdefault(asset, Watcher(asset))

    def pulse(self) -> None:
        """End a long walk if the gateway is closing."""
        if self._is_closed:
            raise CancelledError

    def _read_year(self, books: Books, asset: int, year: int) -> tuple[Figures, int]:
        late = list(LATE.scan(books.view, asset, year))  # Only a late entry changes a year that has ended.
        kept = self._year_ends.get((asset, year))
        if kept is None or kept[0] != late:
            today = self._find_watcher(asset).loans.catch_up(books)
            kept = self._year_ends[asset, year] = late, state_year_ends(books, asset, year, today)
        basis = make_basis(books, asset, year, kept[1], self._load_budget(books, asset, year))
        return read_figures(books.state.get, basis, books.genesis, books.time), books.state.height

    def _load_budget(self, books: Books, asset: int, year: int) -> BudgetFile | None:
        """A file that cannot be used keeps no member from the rest of the report."""
        try:
            if budget := load_budget(books.view, self._home, asset, year, None):
                read_planned_income(books.view, budget, asset, year, books.genesis.utc_offset_seconds)
        except OperationError as failure:
            get_logger("gateway").warning("report.budget_unused", why=str(failure.why))
            return None
        return budget

    def _look(self, books: Books, day: int | None = None) -> IndicatorSnapshot:
        if day is None and self._newest is not None and self._newest.height == books.state.height:
            return self._newest
        assets = [(ASSETS.parts(key)[0], row.symbol) for key, row in ASSETS.scan(books.view)]
        asked = books.last_day if day is None else day
        watches = {one: self._find_watcher(one[0]).look(books, asked) for one in assets}
        look = IndicatorSnapshot(
            books.state.height, books.genesis.utc_offset_seconds, watches, is_young(books)
        )
        if day is None:
            self._newest = look
        return look
