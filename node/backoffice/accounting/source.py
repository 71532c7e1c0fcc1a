"""What every report reads: the books of a node at one block, one currency, some days, and names."""

import datetime
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from functools import cached_property
from itertools import dropwhile, takewhile
from pathlib import Path

from node.backoffice.account_names import list_sub_accounts
from node.backoffice.directory.vault import DirectoryVault
from node.backoffice.risk.day_balances import Books
from node.client.exports.report_table import Figure
from node.common.errors import OperationError
from node.common.i18n.message import Message, Translator, _
from node.common.journal.model import Asset, Days, ExportContext
from node.common.journal.postings import Posting, format_day, read_record
from node.store.environment import Peek
from node.store.store import Store
from protocol.addresses import choose_hrp
from protocol.contracts.assets.records import ASSETS
from protocol.contracts.ledger.accounts import ACCOUNT, AccountName
from protocol.contracts.members.records import MEMBERS, Member
from protocol.contracts.treasury.general import general_key
from protocol.contracts.treasury.years import get_calendar
from protocol.types import Address


def refuse(slug: str, why: Message, do: Message) -> OperationError:
    """Return the error of an export that cannot be made."""
    return OperationError(slug, _("Nothing was exported."), why, do)


@dataclass(frozen=True)
class Options:
    """What a report is asked with.

    Args:
        home: of the node, where the secrets of the years' numbers are.
        find_name: returns the name of a member; None: lists have no names.
        plan: 0: the newest.
        year: a business year, in place of the days; 0: none.
        post_closing: the trial balance includes the closing entries of that year.
        moves_max: the most movements that a report may hold in memory; None: any number.
        pulse: is called often in a long walk, and may raise to end it.
        headings: a financial statement has headings and named totals, as people read it.
        vault: of the member directory, which has the descriptions of entries; None: they are left out.
    """

    home: Path = Path()
    currency: str = ""
    find_name: Callable[[Member], str] | None = None
    account: str = ""
    plan: int = 0
    budget: Path | None = None
    settings: Path | None = None
    year: int = 0
    post_closing: bool = False
    moves_max: int | None = None
    pulse: Callable[[], None] = lambda: None
    headings: bool = False
    vault: DirectoryVault | None = None


@dataclass(frozen=True)
class Source:
    """The books, and what is asked of them; valid as long as the store is open."""

    books: Books
    peek: Peek
    place: ExportContext
    days: Days
    options: Options

    @cached_property
    def asset(self) -> int:
        """Return the number of the currency.

        Raises:
            OperationError: export.currency.
        """
        wanted = self.options.currency.strip().upper()
        for number, asset in self.place.assets.items():
            if wanted in ("", asset.symbol):
                return number
        symbols = ", ".join(asset.symbol for asset in self.place.assets.values())
        raise refuse(
            "export.currency",
            _("there is no currency {text!r}.", text=wanted[:20]),
            _("use {names}", names=symbols),
        )

    @property
    def last_day(self) -> int:
        """Return the last day of the report; the books know none after that of their newest block."""
        return self.books.last_day if self.days.last is None else min(self.days.last, self.books.last_day)

    @property
    def first_day(self) -> int:
        """Return the first day of the report: that of the founding unless another was asked for."""
        founded = self.books.day_of(self.books.genesis.time_ms // 1_000)
        return min(founded, self.last_day) if self.days.first is None else self.days.first

    @cached_property
    def members(self) -> Mapping[int, Member]:
        """Return all who ever belonged or applied, by number."""
        return {MEMBERS.parts(key)[0]: row for key, row in MEMBERS.scan(self.books.view)}

    @cached_property
    def member_of(self) -> Mapping[Address, int]:
        """Return the newest membership of each account."""
        return {row.account: number for number, row in self.members.items()}

    @cached_property
    def account_names(self) -> Mapping[bytes, str]:
        """Return the name of each general account that has one of its own."""
        names = list_sub_accounts(self.books.view, self.asset, self.place.tr)
        return {general_key(class_, self.asset, sub): name for (class_, sub), name in names.items()}

    def figure(self, minor: int) -> Figure:
        """Return an amount of the currency."""
        return Figure(minor, self.place.asset(self.asset).decimals)

    def walk_accounts(self, *classes: int) -> Iterator[AccountName]:
        """Walk the ledger accounts of some classes in the currency. Cost: all accounts."""
        for key, __ in self.books.state.scan(ACCOUNT.prefix):
            name = AccountName.from_key(key.removeprefix(ACCOUNT.prefix))
            if name.asset == self.asset and name.class_ in classes:
                yield name

    def walk_days(self, account: bytes, first_day: int, last_day: int) -> Iterator[Posting]:
        """Walk the postings of an account in some days, newest first.

        Raises:
            OperationError: books.no_journal.
        """
        self.books.check_journal(first_day - 1)
        begin, end = self.books.find_midnight(first_day), self.books.find_midnight(last_day + 1)
        earlier = dropwhile(lambda posting: posting.time >= end, self.books.walk_back(account))
        return takewhile(lambda posting: posting.time >= begin, earlier)

    def find_balance(self, account: bytes, day: int) -> int:
        """Return the balance of an account at the end of a day, with the cut-off of the last year's end.

        Raises:
            OperationError: books.no_journal.
        """
        return self.find_posted_balance(account, day) + self.books.sum_cut_off(self.asset, day)[account]

    def find_posted_balance(self, account: bytes, day: int) -> int:
        """Return the balance that the journal of an account shows at the end of a day.

        Raises:
            OperationError: books.no_journal.
        """
        balance = read_record(account, self.books.state.get(ACCOUNT.prefix + account)).balance
        later = self.walk_days(account, day + 1, self.books.last_day) if day < self.books.last_day else ()
        return balance - sum(posting.signed for posting in later)


@contextmanager
def open_source(
    store: Store, tr: Translator, read_days: Callable[[str], Days], options: Options
) -> Iterator[Source]:
    """Open the books at the newest block.

    Args:
        read_days: is given the day of that block.
    """
    with store.journal_walk() as (peek, state):
        books = Books(store, state, options.pulse)
        genesis, rows = books.genesis, ASSETS.scan(books.view)
        place = ExportContext(
            genesis.name,
            choose_hrp(genesis.is_dev),
            genesis.utc_offset_seconds,
            {ASSETS.parts(key)[0]: Asset(row.symbol, row.decimals) for key, row in rows},
            state.head.height,
            state.head.time_ms // 1_000,
            genesis.compute_hash(),
            tr,
        )
        days = _find_year(books, options.year) if options.year else read_days(place.day(place.time))
        yield Source(books, peek, place, days, options)


def _find_year(books: Books, year: int) -> Days:
    calendar = get_calendar(books.view)
    first, last = (calendar.compute_year(day) for day in (books.find_day(0), books.last_day))
    if not first <= year <= last:
        raise refuse(
            "export.period",
            _("the books have no business year {year}.", year=year),
            _("specify a year from {first} to {last}", first=first, last=last),
        )
    return Days(calendar.compute_first_day(year), calendar.compute_last_day(year))


def date_of(day: int) -> datetime.date:
    """Return a day of the co-op's calendar as a date."""
    return datetime.date.fromisoformat(format_day(day))
