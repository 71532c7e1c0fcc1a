"""`coopd indicators`: the prudential indicators, from the database of a stopped or running node."""

import datetime
import time
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from itertools import pairwise
from typing import Any, TypeAlias

import msgspec

from node.backoffice.disclosure import FEWER, compute_year_numbers, is_few, load_year_secret
from node.backoffice.risk.day_balances import Books
from node.backoffice.risk.descriptions import MEANINGS, describe_breach, format_limit, format_value
from node.backoffice.risk.exposures import AGES, Total, compare_terms, list_ageing, list_due
from node.backoffice.risk.history import list_insiders
from node.backoffice.risk.indicators import (
    CASH,
    DEFAULT_LIMITS,
    Limit,
    Ratio,
    compute_capital,
    list_large,
    sum_classes,
)
from node.backoffice.risk.limits import Watch, Watcher
from node.backoffice.risk.portfolio import PastLoans, Portfolio, list_products
from node.cli.session import session, tr
from node.common.amounts import format_amount
from node.common.config import Config, load
from node.common.i18n.columns import line_up
from node.common.i18n.message import _
from node.common.i18n.percent import write_percent
from node.common.i18n.vocabulary import choose_vocabulary
from node.common.journal.postings import format_day
from node.common.parsing import BadInput, parse_date
from node.gateway.methods.oversight import list_alarms, list_indicators
from node.store.store import Store
from protocol.contracts.assets.records import ASSETS
from protocol.contracts.members import records as members
from protocol.money import date_from_days, days_from_date

Part: TypeAlias = tuple[dict[str, Any], str]
"""For programs, and for people."""


def watch(*, day: str = "", private: bool = False) -> None:
    """Show the prudential indicators and their limits, overdue loans, maturities and large borrowers.

    Args:
        day: Show the position at the end of a past day, such as 2026-07-31.
        private: For the board only: include figures that cover fewer than 5 members, and real member numbers.
    """

    config = load(session.home)
    choose_vocabulary(config.chinese_words)
    show_watch(config, day, is_private=private)


def show_watch(config: Config, typed_day: str, *, is_private: bool) -> None:
    """Print the tables of each currency.

    Raises:
        OperationError: a day that cannot be read or is yet to come; books.no_journal; those of the store.
    """
    store = Store.open(config.store_path, readonly=True)
    try:
        with store.view() as state:
            books = Books(store, state)
            day, parts = _parse_day(books, typed_day), []
            for key, row in ASSETS.scan(books.view):
                watcher = Watcher(ASSETS.parts(key)[0])
                watch, today = watcher.look(books, day), watcher.loans.catch_up(books)
                tables = _Tables(config, books, watcher.asset, row.symbol, row.decimals, watch, is_private)
                parts.append(tables.make(today))
    finally:
        store.close()
    session.terminal.show([one for one, _ in parts], "\n\n".join(text for _, text in parts))


def _parse_day(books: Books, text: str) -> int:
    if not text:
        return books.last_day
    today = max(books.last_day, books.day_of(int(time.time())))
    date = parse_date(text, datetime.date(*date_from_days(today)))
    day = days_from_date(date.year, date.month, date.day)
    founded = books.find_day(0)
    if not founded <= day <= today:
        raise BadInput(
            "cli.bad_date",
            _("There are no records for {date}.", date=date),
            _("the books run from {first} to {last}.", first=format_day(founded), last=format_day(today)),
            _("choose a date in that range, or omit --day"),
        )
    return day


@dataclass(frozen=True, slots=True)
class _Tables:
    config: Config
    books: Books
    asset: int
    currency: str
    decimals: int
    watch: Watch
    is_private: bool

    def make(self, today: Portfolio) -> Part:
        past = PastLoans(self.books, self.asset, today)
        portfolio = past.go_back(self.watch.day)
        parts = [self._indicators(), self._large(portfolio), self._insiders(portfolio)]
        if self.watch.day >= self.books.last_day:  # the state forgets terms and notices that have ended
            parts.append(self._due(today))
        parts.append(self._ageing(past))  # last: it takes the portfolio further back
        value = {name: one for part, _ in parts for name, one in part.items()}
        return value, "\n\n".join(text for _, text in parts if text)

    def _indicators(self) -> Part:
        watch, language, words = self.watch, session.terminal.language, session.terminal.translate
        rows = [
            (
                name,
                words(meaning),
                words(format_value(watch, name, is_private=self.is_private)),
                words(format_limit(watch.limits.get(name, Limit()))),
                words(describe_breach(watch, name)) if name in watch.alarms else "",
            )
            for name, meaning in MEANINGS.items()
        ]
        head = tr(
            "{day}, {currency}. Limits breached: {count}",
            day=format_day(watch.day),
            currency=self.currency,
            count=len(watch.alarms),
        )
        indicators = list_indicators(self.asset, self.currency, watch, language, is_private=self.is_private)
        value = {
            "day": format_day(watch.day),
            "currency": self.currency,
            "indicators": msgspec.to_builtins(indicators),
            "alarms": msgspec.to_builtins(list_alarms(self.asset, self.currency, watch, language)),
        }
        return value, _format_table(head, (), rows, right=(2,))

    def _large(self, portfolio: Portfolio) -> Part:
        capital = compute_capital(self.watch.reading.facts.balances)
        limit_bp = self.watch.limits["TOP"].high_bp
        limit_bp = DEFAULT_LIMITS["TOP"].high_bp or 0 if limit_bp is None else limit_bp
        large = list_large(portfolio.owed, capital, limit_bp)
        name = self._name_members() if large else str
        listed = [(name(member), debt, Ratio(debt, capital).bp) for member, debt in large]
        rows = [(who, self._write(debt), _format_ratio(bp)) for who, debt, bp in listed]
        title = tr("Members who owe more than {limit} of capital", limit=write_percent(limit_bp))
        who = tr("member") if self.is_private else tr("annual pseudonym")
        head = (who, tr("outstanding"), tr("of capital"))
        value = [{"member": who, "owes": str(debt), "bp": bp} for who, debt, bp in listed]
        return {"large": value}, _format_table(title, head, rows, right=(1, 2))

    def _name_members(self) -> Callable[[int], str]:
        if self.is_private:
            return str
        secret = load_year_secret(self.config.home, date_from_days(self.watch.day)[0])
        count = members.COUNTER.get_count(self.books.view, "members")
        return compute_year_numbers(secret, range(1, count + 1)).__getitem__

    def _insiders(self, portfolio: Portfolio) -> Part:
        day = self.watch.day
        insiders = [member for member, since in list_insiders(self.books).items() if since <= day]
        inside, others = compare_terms(self.books, portfolio, insiders)
        title = tr("Loans to officers, compared with other members")
        if not inside.members:
            return {"insiders": []}, ""
        if not self.is_private and (is_few(inside.members) or is_few(others.members)):
            return {"insiders": None}, title + tr(": {few}", few=FEWER)
        groups = {tr("officers"): inside, tr("others", "indicators"): others}
        head = [
            "",
            tr("members", "indicators"),
            tr("outstanding"),
            tr("average rate"),
            tr("instalments"),
        ]
        rows = [
            [
                name,
                f"{one.members:,}",
                self._write(one.principal),
                _format_ratio(Ratio(one.rate_ppm, 10**6).bp),
                str(one.rows),
            ]
            for name, one in groups.items()
        ]
        value = [
            {"members": one.members, "owe": str(one.principal), "ratePpm": one.rate_ppm, "rows": one.rows}
            for one in (inside, others)
        ]
        return {"insiders": value}, _format_table(title, head, rows, right=range(1, 5))

    def _due(self, today: Portfolio) -> Part:
        cash, due = (
            sum_classes(self.watch.reading.facts.balances, *CASH),
            list_due(self.books, self.asset, today),
        )
        title = tr("Amounts falling due, against cash of {cash}", cash=self._write(cash))
        head = ("", tr("withdrawable"), tr("repayments due"))
        rows = [
            (
                tr("in {n} days", n=one.days),
                self._tell(one.deposits),
                self._tell(one.instalments),
            )
            for one in due
        ]
        value = [
            {
                "days": one.days,
                "deposits": self._give(one.deposits),
                "instalments": self._give(one.instalments),
            }
            for one in due
        ]
        return {"cash": str(cash), "due": value}, _format_table(title, head, rows, right=(1, 2))

    def _ageing(self, past: PastLoans) -> Part:
        ageing, products = list_ageing(past, self.watch.day), list_products(self.books.view, self.asset)
        ends = [f"{first}-{after - 1}" for first, after in pairwise(AGES[1:])]
        head = ("", "", tr("not overdue"), *ends, f">{AGES[-1] - 1}")
        rows = [
            (format_day(one.day), products[one.product].name, *map(self._tell, one.totals)) for one in ageing
        ]
        value = [
            {
                "day": format_day(one.day),
                "product": one.product,
                "principal": list(map(self._give, one.totals)),
            }
            for one in ageing
        ]
        title = tr("Loans by days overdue")
        return {"ages": AGES, "late": value}, _format_table(title, head, rows, right=range(2, len(head)))

    def _write(self, amount: int) -> str:
        return format_amount(amount, self.decimals)

    def _tell(self, total: Total) -> str:
        return session.terminal.translate(FEWER) if self._give(total) is None else self._write(total.amount)

    def _give(self, total: Total) -> str | None:
        return None if total.is_of_few and not self.is_private else str(total.amount)


def _format_ratio(bp: int | None) -> str:
    return "" if bp is None else session.terminal.translate(write_percent(bp))


def _format_table(
    title: str, head: Sequence[str], rows: Sequence[Sequence[str]], right: Iterable[int]
) -> str:
    lines = line_up([*([head] if head else []), *rows], tuple(right)).splitlines()
    return "\n  ".join([title, *lines]) if rows else ""
