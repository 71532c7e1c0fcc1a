"""The sums of each class of accounts at the end of any day.

The state has them for the end of each month (`ledger.closing`). Another day is its month's end less the
journal rows after it, so it costs at most the rows of one month, and today costs none.
"""

from bisect import bisect_left
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator
from typing import Final, NamedTuple, TypeAlias

from node.common.errors import OperationError
from node.common.i18n.message import Message, _
from node.common.journal.postings import Posting, asset_of, decode_posting, format_day, read_record
from node.store.state import StateView
from node.store.store import Store
from protocol import codec
from protocol.contracts.ledger.accounts import ACCOUNT, TOTAL, Side, compute_balance
from protocol.contracts.ledger.months import find_closing
from protocol.contracts.lending.records import DAY_NEVER
from protocol.contracts.treasury.cut_off import CUT_OFF
from protocol.contracts.treasury.years import LATE_DAYS, get_calendar
from protocol.money import compute_day, compute_midnight, date_from_days, days_from_date, days_in_month
from protocol.vm.view import View

Balances: TypeAlias = dict[int, int]
"""By class: debits less credits for 1xxx, 5xxx and 9xxx, else the reverse. So 1190 is below 0."""

_PAGE_ROWS: Final = 1_000


class NoJournal(OperationError):
    """This node lacks the rows that tell of a day."""

    def __init__(self, day: int, why: Message, first_day: int) -> None:
        super().__init__(
            "books.no_journal",
            _("This node has no records for {day}.", day=format_day(day)),
            why,
            _("specify {day} or a later day", day=format_day(first_day)),
        )


class Sums(NamedTuple):
    """What was debited and credited to a class."""

    debits: int = 0
    credits: int = 0

    def compute_balance(self, account_class: int) -> int:
        """Compute debits less credits for 1xxx, 5xxx and 9xxx, else the reverse."""
        return (
            self.debits - self.credits if account_class // 1_000 in (1, 5, 9) else self.credits - self.debits
        )


class CutOff(NamedTuple):
    """What was posted to an account on a day, and belongs to a year that had ended. A credit is negative."""

    account: bytes
    loan: int
    posted: int
    debit: int


class Books:
    """The books of a node at one block; valid as long as the state is open.

    Args:
        pulse: is called often in a long walk, and may raise to end it.

    Attributes:
        time, last_day: of that block.
        first_day: of the founding, or of the snapshot with which this node began.
    """

    def __init__(self, store: Store, state: StateView, pulse: Callable[[], None] = lambda: None) -> None:
        self.store, self.state, self.view, self.pulse = store, state, View(state), pulse
        self.genesis, self._base = store.genesis(), store.base()
        self._days: dict[int, int] = {}
        self._cut_offs: dict[tuple[int, int, int], Counter[bytes]] = {}
        self.time = state.head.time_ms // 1_000
        self.first_day, self.last_day = self.find_day(self._base), self.find_day(state.height)

    def find_day(self, height: int) -> int:
        """Return the day of a block."""
        if height not in self._days:  # bisections for neighbouring days ask for the same blocks
            header = self.store.header(height) if height else None
            self._days[height] = self.day_of((header or self.genesis).time_ms // 1_000)
        return self._days[height]

    def day_of(self, time: int) -> int:
        """Return the day of a time."""
        return compute_day(time, self.genesis.utc_offset_seconds)

    def find_height(self, day: int) -> int:
        """Return the first height of a day or after it; above the newest when there is none."""
        heights = range(self._base, self.state.height + 1)
        return self._base + bisect_left(heights, day, key=self.find_day)

    def find_midnight(self, day: int) -> int:
        """Return the first second of a day."""
        return compute_midnight(day, self.genesis.utc_offset_seconds)

    def sum_until(self, asset: int, day: int) -> dict[int, Sums]:
        """Return all that was debited and credited to each class up to the end of a day.

        Raises:
            NoJournal: the day lies before what this node has.
        """
        year, month, __ = date_from_days(day)
        later = self.sum_days(asset, day + 1, find_month_end(day))
        found = {}
        for key, _total in TOTAL.scan(self.view, asset):
            __, account_class = TOTAL.parts(key)
            closing = find_closing(self.view, asset, account_class, year * 100 + month)
            debits, credits = later.get(account_class, Sums())
            found[account_class] = Sums(closing.debits - debits, closing.credits - credits)
        return found

    def list_balances(self, asset: int, day: int) -> Balances:
        """Return the balance of each class at the end of a day, with the cut-off of the last year's end.

        Raises:
            NoJournal: the day lies before what this node has.
        """
        return self.add_late(asset, day, self.sum_until(asset, day))

    def add_late(self, asset: int, day: int, posted: dict[int, Sums]) -> Balances:
        """Return the same from the sums of what was posted up to that day."""
        found = Counter({one: sums.compute_balance(one) for one, sums in posted.items()})
        for account_class, debit in self.sum_late(asset, day).items():
            found[account_class] += Sums(debit).compute_balance(account_class)
        return dict(found)

    def find_ended_year(self, day: int) -> int:
        """Return the last business year that is over at the end of a day."""
        return get_calendar(self.view).compute_year(day + 1) - 1

    def is_year_end(self, day: int) -> bool:
        """Return whether a day is the last of a business year."""
        return get_calendar(self.view).compute_last_day(self.find_ended_year(day)) == day

    def sum_late(self, asset: int, day: int) -> Counter[int]:
        """Return by class the debits less credits that were posted after a day for a year that had ended."""
        sums = Counter[int]()
        for key, late in LATE_DAYS.scan(self.view, asset, self.find_ended_year(day)):
            __, __, posted, account_class = LATE_DAYS.parts(key)
            if posted > day:
                sums[account_class] += late.balance
        return sums

    def list_cut_off(self, asset: int, day: int, posted_before: int = DAY_NEVER) -> list[CutOff]:
        """List the same by account and loan. Versions of `treasury` before 4 have noted only the classes."""
        found = []
        for key, late in CUT_OFF.scan(self.view, self.find_ended_year(day)) if day < self.last_day else ():
            __, account, loan, posted = CUT_OFF.parts(key)
            if late.balance and day < posted < posted_before and asset_of(account) == asset:
                found.append(CutOff(account, loan, posted, late.balance))
        return found

    def sum_cut_off(self, asset: int, day: int, posted_before: int = DAY_NEVER) -> Counter[bytes]:
        """Return what the cut-off adds to the balance of each account at the end of a day."""
        key = (asset, day, posted_before)
        if key not in self._cut_offs:
            sums = self._cut_offs[key] = Counter[bytes]()
            for row in self.list_cut_off(*key):
                sums[row.account] += compute_balance(row.account, row.debit, 0)
        return self._cut_offs[key]

    def sum_days(self, asset: int, first_day: int, last_day: int) -> dict[int, Sums]:
        """Add up the journal rows of some days by class; it does not look at the totals of the state.

        Raises:
            NoJournal: the day lies before what this node has.

        Cost: about 3 us a row.
        """
        if first_day > min(last_day, self.last_day):
            return {}
        self.check_journal(first_day - 1)
        sums: dict[int, list[int]] = defaultdict(lambda: [0, 0])
        for account_class, side, amount in self._walk_rows(asset, first_day, last_day):
            sums[account_class][side] += amount
        return {account_class: Sums(*sides) for account_class, sides in sums.items()}

    def walk_back(self, account: bytes) -> Iterator[Posting]:
        """Walk the postings of an account that this node has, newest first.

        Most callers want only the newest, so it begins with one row and reads ever larger pages.
        """
        before, size = read_record(account, self.state.get(ACCOUNT.prefix + account)).sequence + 1, 1
        while before > 1 and (rows := self.store.journal(account, before, size)):
            self.pulse()
            yield from (decode_posting(account, row.sequence, row.row) for row in rows)
            before, size = rows[-1].sequence, min(4 * size, _PAGE_ROWS)

    def check_journal(self, day: int) -> None:
        """Check that this node has all journal rows after a day.

        Raises:
            NoJournal: the day lies before what this node has.
        """
        if self._base and day < self.first_day:
            first = format_day(self.first_day)
            why = _("it started from a snapshot on {day}.", day=first)
            raise NoJournal(day, why, self.first_day)

    def _walk_rows(self, asset: int, first_day: int, last_day: int) -> Iterator[tuple[int, int, int]]:
        """Yield class, side and amount. The rows of a block name only the other account, so each stands for
        the other side of its leg."""
        wanted = asset.to_bytes(4, "big")
        for height in range(self.find_height(first_day), self.find_height(last_day + 1)):
            self.pulse()
            for raw in self.store.journal_rows(height):
                row: tuple[int, int, int, bytes, int, int] = codec.decode_own(raw)[:6]  # type: ignore[assignment,index]
                _, _, _, contra, side, amount = row
                if contra[22:26] == wanted:
                    yield int.from_bytes(contra[20:22], "big"), Side.CREDIT - side, amount


def find_month_end(day: int) -> int:
    """Return the last day of the month of a day."""
    year, month, _ = date_from_days(day)
    return days_from_date(year, month, days_in_month(year, month))
