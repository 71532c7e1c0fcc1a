"""The trial balance of any days: the journal added up, and held against the totals of the state."""

from collections import Counter
from typing import Final, NamedTuple

from node.backoffice.accounting.adjusting_entries import list_adjusting_entries, sum_unreversed
from node.backoffice.accounting.source import Source, refuse
from node.backoffice.risk.day_balances import Sums
from node.client.exports.beancount import name_asset, name_class_account, quote
from node.client.exports.class_names import name_class
from node.client.exports.report_table import Cell, Table, make_columns
from node.common.i18n.message import _
from node.common.journal.postings import class_of, format_day

_COLUMNS: Final = make_columns(
    class_=_("class", "column of a trial balance"),
    name=_("name", "column of a trial balance"),
    opening=_("opening", "column of a trial balance"),
    debits=_("debits", "column of a trial balance"),
    credits=_("credits", "column of a trial balance"),
    closing=_("closing", "column of a trial balance"),
)


class ClassRow(NamedTuple):
    """A class in some days; balances are debits less credits."""

    class_: int
    opening: int
    debits: int
    credits: int

    @property
    def closing(self) -> int:
        """Return its balance at the end."""
        return self.opening + self.debits - self.credits


def sum_journal(source: Source) -> list[ClassRow]:
    """Add up each class that has a balance or has moved, by the day of posting.

    Raises:
        OperationError: export.differs when the journal is not what the state says; books.no_journal.
    """
    books, asset, last = source.books, source.asset, source.last_day
    first = min(source.first_day, last + 1)
    before, moved = books.sum_until(asset, first - 1), books.sum_days(asset, first, last)
    rows = []
    for class_, closing in books.sum_until(asset, last).items():
        old, new = before[class_], moved.get(class_, Sums())
        if (old.debits + new.debits, old.credits + new.credits) != closing:
            raise refuse(
                "export.differs",
                _(
                    "the journal of general ledger account {class_} does not add up to the ledger's total "
                    "for {day}.",
                    class_=class_,
                    day=format_day(last),
                ),
                _("check this node: coopd db check --books"),
            )
        rows.append(ClassRow(class_, old.debits - old.credits, *new))
    return [row for row in rows if row.opening or row.debits or row.credits]


def sum_adjusted(source: Source) -> list[ClassRow]:
    """Add up the journal as `sum_journal` does, together with the adjusting entries of the cut-off."""
    opening, debits, credits = Counter[int](), Counter[int](), Counter[int]()
    for row in sum_journal(source):
        opening[row.class_], debits[row.class_], credits[row.class_] = row[1:]
    if source.days.first:
        eve = min(source.first_day - 1, source.last_day)
        for (__, account, __), debit in sum_unreversed(source.books, source.asset, eve).items():
            opening[class_of(account)] += debit
    for entry in list_adjusting_entries(source, source.asset):
        (credits if entry.is_credit else debits)[class_of(entry.account)] += entry.amount
    return [
        ClassRow(one, opening[one], debits[one], credits[one])
        for one in sorted({*opening, *debits, *credits})
    ]


def tabulate_trial_balance(source: Source, classes: list[ClassRow]) -> Table:
    """Return the trial balance with its sums, which are 0 for both balances."""
    tr, rows = source.place.tr, list[tuple[Cell, ...]]()
    totals = [0] * 4
    for row in classes:
        amounts = (row.opening, row.debits, row.credits, row.closing)
        totals = [total + amount for total, amount in zip(totals, amounts, strict=True)]
        rows.append((row.class_, name_class(row.class_, tr), *map(source.figure, amounts)))
    rows.append((None, tr("total"), *map(source.figure, totals)))
    return Table(tr("Trial balance"), _COLUMNS, rows, is_by_posting_day=True)


def format_beancount(source: Source, rows: list[ClassRow]) -> str:
    """Write the trial balance as two transactions, and a `balance` of each class that the reader checks."""
    place = source.place
    first, last = format_day(min(source.first_day, source.last_day)), format_day(source.last_day)
    symbol, end = name_asset(source.asset, place), format_day(source.last_day + 1)
    names = {row.class_: name_class_account(row.class_) for row in rows}
    lines = [
        f'option "title" {quote(f"{place.name}, height {place.height}")}',
        "",
        f"{first} commodity {symbol}",
    ]
    for class_, name in names.items():
        lines += [f"{first} open {name}", f"  name: {quote(name_class(class_, place.tr))}"]
    for day, words, legs in (
        (first, place.tr("opening balance"), [(row.class_, row.opening) for row in rows]),
        (
            last,
            place.tr("debits and credits"),
            [(row.class_, amount) for row in rows for amount in (row.debits, -row.credits)],
        ),
    ):
        posted = [f"  {names[class_]}  {source.figure(amount)} {symbol}" for class_, amount in legs if amount]
        lines += ["", f"{day} * {quote(words)}", *posted] if posted else []
    lines += [
        "",
        *[f"{end} balance {names[r.class_]}  {source.figure(r.closing)} ~ 0 {symbol}" for r in rows],
    ]
    return "\n".join(lines) + "\n"
