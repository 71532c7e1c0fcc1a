"""The tables of prudential indicators, large borrowers, maturities and overdue loans for one day."""

import datetime
import time
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from itertools import pairwise
from pathlib import Path
from typing import Any, NamedTuple

import msgspec

from node.backoffice.bank.status import list_statuses
from node.backoffice.disclosure import FEWER, compute_year_numbers, is_few, load_year_secret
from node.backoffice.risk.day_balances import Books
from node.backoffice.risk.descriptions import MEANINGS, describe_breach, format_limit, format_value
from node.backoffice.risk.exposures import AGES, Total, compare_terms, list_ageing, list_due
from node.backoffice.risk.forms import list_alarms, list_indicators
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
from node.common.amounts import format_amount
from node.common.i18n.columns import line_up
from node.common.i18n.message import Translator, _
from node.common.i18n.percent import write_percent
from node.common.journal.memo_text import format_line
from node.common.journal.postings import format_day
from node.common.parsing import BadInput, parse_date
from node.store.store import Store
from protocol.contracts.assets.records import ASSETS
from protocol.contracts.bank.records import RECONCILIATION_DAYS_MAX
from protocol.contracts.members import records as members
from protocol.money import date_from_days, days_from_date


class Tables(NamedTuple):
    """One or more tables, as JSON for programs and as text for people."""

    value: dict[str, Any]
    text: str


def tabulate_indicators(
    store: Store, home: Path, typed_day: str, tr: Translator, *, is_private: bool
) -> list[Tables]:
    """Return the tables of each currency.

    Args:
        home: the data directory, which holds the secret behind the annual pseudonyms.
        is_private: include the figures of fewer than 5 members, and real member numbers.

    Raises:
        OperationError: a day that cannot be read or is yet to come; books.no_journal; those of the store.
    """
    with store.view() as state:
        books = Books(store, state)
        day, tables = _parse_day(books, typed_day), []
        for key, row in ASSETS.scan(books.view):
            watcher = Watcher(ASSETS.parts(key)[0])
            watch, today = watcher.look(books, day), watcher.loans.catch_up(books)
            builder = _Builder(home, books, watcher.asset, row.symbol, row.decimals, watch, is_private, tr)
            tables.append(builder.make(today))
    return tables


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
class _Builder:
    home: Path
    books: Books
    asset: int
    currency: str
    decimals: int
    watch: Watch
    is_private: bool
    tr: Translator

    def make(self, today: Portfolio) -> Tables:
        past = PastLoans(self.books, self.asset, today)
        portfolio = past.go_back(self.watch.day)
        parts = [self._indicators(), self._large(portfolio), self._insiders(portfolio)]
        if self.watch.day >= self.books.last_day and list_statuses(self.books.view, self.asset):
            parts.insert(1, self._reconciliations())
        if self.watch.day >= self.books.last_day:  # the state forgets terms and notices that have ended
            parts.append(self._due(today))
        parts.append(self._ageing(past))  # last: it takes the portfolio further back
        value = {name: one for part, _ in parts for name, one in part.items()}
        return Tables(value, "\n\n".join(text for _, text in parts if text))

    def _reconciliations(self) -> Tables:
        tr, rows, value = self.tr, [], []
        for status in list_statuses(self.books.view, self.asset):
            row, is_overdue = status.reconciliation, status.is_overdue(self.watch.day)
            amounts = (
                {} if row is None else {name: getattr(row, name) for name in ("bank", "books", "difference")}
            )
            day = None if row is None else format_day(row.day)
            cells = [format_amount(one, self.decimals) for one in amounts.values()] or ["", "", ""]
            warning = tr("over {days} days old", days=RECONCILIATION_DAYS_MAX) if is_overdue else ""
            rows.append((format_line(status.terms.name), day or tr("never", "reconciled"), *cells, warning))
            written = {name: str(one) for name, one in amounts.items()}
            value.append({"name": status.terms.name, "day": day, "isOverdue": is_overdue, **written})
        title = tr("Bank reconciliations. Officers vouch for the statements; the ledger cannot prove them.")
        head = (
            tr("account", "reconciliation"),
            tr("up to", "reconciliation"),
            tr("bank"),
            tr("books", "reconciliation"),
            tr("difference", "reconciliation"),
        )
        return Tables({"reconciliations": value}, _format_table(title, head, rows, right=(2, 3, 4)))

    def _indicators(self) -> Tables:
        watch, language = self.watch, self.tr.language
        rows = [
            (
                name,
                self.tr(meaning),
                self.tr(format_value(watch, name, is_private=self.is_private)),
                self.tr(format_limit(watch.limits.get(name, Limit()))),
                self.tr(describe_breach(watch, name)) if name in watch.alarms else "",
            )
            for name, meaning in MEANINGS.items()
        ]
        head = self.tr(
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
        return Tables(value, _format_table(head, (), rows, right=(2,)))

    def _large(self, portfolio: Portfolio) -> Tables:
        capital = compute_capital(self.watch.reading.facts.balances)
        limit_bp = self.watch.limits["TOP"].high_bp
        limit_bp = DEFAULT_LIMITS["TOP"].high_bp or 0 if limit_bp is None else limit_bp
        large = list_large(portfolio.owed, capital, limit_bp)
        name = self._name_members() if large else str
        listed = [(name(member), debt, Ratio(debt, capital).bp) for member, debt in large]
        rows = [(who, self._write(debt), self._format_ratio(bp)) for who, debt, bp in listed]
        title = self.tr("Members who owe more than {limit} of capital", limit=write_percent(limit_bp))
        who = self.tr("member") if self.is_private else self.tr("annual pseudonym")
        head = (who, self.tr("outstanding"), self.tr("of capital"))
        value = [{"member": who, "owes": str(debt), "bp": bp} for who, debt, bp in listed]
        return Tables({"large": value}, _format_table(title, head, rows, right=(1, 2)))

    def _name_members(self) -> Callable[[int], str]:
        if self.is_private:
            return str
        secret = load_year_secret(self.home, date_from_days(self.watch.day)[0])
        count = members.COUNTER.get_count(self.books.view, "members")
        return compute_year_numbers(secret, range(1, count + 1)).__getitem__

    def _insiders(self, portfolio: Portfolio) -> Tables:
        day = self.watch.day
        insiders = [member for member, since in list_insiders(self.books).items() if since <= day]
        inside, others = compare_terms(self.books, portfolio, insiders)
        title = self.tr("Loans to officers, compared with other members")
        if not inside.members:
            return Tables({"insiders": []}, "")
        if not self.is_private and (is_few(inside.members) or is_few(others.members)):
            return Tables({"insiders": None}, title + self.tr(": {few}", few=FEWER))
        groups = {self.tr("officers"): inside, self.tr("others", "indicators"): others}
        head = [
            "",
            self.tr("members", "indicators"),
            self.tr("outstanding"),
            self.tr("average rate"),
            self.tr("instalments"),
        ]
        rows = [
            [
                name,
                f"{one.members:,}",
                self._write(one.principal),
                self._format_ratio(Ratio(one.rate_ppm, 10**6).bp),
                str(one.rows),
            ]
            for name, one in groups.items()
        ]
        value = [
            {"members": one.members, "owe": str(one.principal), "ratePpm": one.rate_ppm, "rows": one.rows}
            for one in (inside, others)
        ]
        return Tables({"insiders": value}, _format_table(title, head, rows, right=range(1, 5)))

    def _due(self, today: Portfolio) -> Tables:
        cash, due = (
            sum_classes(self.watch.reading.facts.balances, *CASH),
            list_due(self.books, self.asset, today),
        )
        title = self.tr("Amounts falling due, against cash of {cash}", cash=self._write(cash))
        head = ("", self.tr("withdrawable"), self.tr("repayments due"))
        rows = [
            (
                self.tr("in {n} days", n=one.days),
                self._format_total(one.deposits),
                self._format_total(one.instalments),
            )
            for one in due
        ]
        value = [
            {
                "days": one.days,
                "deposits": self._disclose(one.deposits),
                "instalments": self._disclose(one.instalments),
            }
            for one in due
        ]
        return Tables({"cash": str(cash), "due": value}, _format_table(title, head, rows, right=(1, 2)))

    def _ageing(self, past: PastLoans) -> Tables:
        ageing, products = list_ageing(past, self.watch.day), list_products(self.books.view, self.asset)
        ends = [f"{first}-{after - 1}" for first, after in pairwise(AGES[1:])]
        head = ("", "", self.tr("not overdue"), *ends, f">{AGES[-1] - 1}")
        rows = [
            (format_day(one.day), products[one.product].name, *map(self._format_total, one.totals))
            for one in ageing
        ]
        value = [
            {
                "day": format_day(one.day),
                "product": one.product,
                "principal": list(map(self._disclose, one.totals)),
            }
            for one in ageing
        ]
        title = self.tr("Loans by days overdue")
        return Tables(
            {"ages": AGES, "late": value}, _format_table(title, head, rows, right=range(2, len(head)))
        )

    def _write(self, amount: int) -> str:
        return format_amount(amount, self.decimals)

    def _format_total(self, total: Total) -> str:
        return self.tr(FEWER) if self._disclose(total) is None else self._write(total.amount)

    def _disclose(self, total: Total) -> str | None:
        return None if total.is_of_few and not self.is_private else str(total.amount)

    def _format_ratio(self, bp: int | None) -> str:
        return "" if bp is None else self.tr(write_percent(bp))


def _format_table(
    title: str, head: Sequence[str], rows: Sequence[Sequence[str]], right: Iterable[int]
) -> str:
    lines = line_up([*([head] if head else []), *rows], tuple(right)).splitlines()
    return "\n  ".join([title, *lines]) if rows else ""
