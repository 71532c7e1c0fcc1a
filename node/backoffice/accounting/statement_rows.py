"""The layout of a financial statement: each amount beside last year and the budget, under its heading.

Programs find the totals of the plain form by their names, so headings are a form of its own.
"""

from collections.abc import Sequence
from typing import Final, NamedTuple

from node.backoffice.accounting.source import Source
from node.client.exports.report_table import Cell, Column, Figure, Style, Table, make_columns
from node.common.i18n.message import Message, _
from protocol.money import Rounding, mul_div

BESIDE_LAST_YEAR: Final = make_columns(
    class_=_("class", "column of a financial statement"),
    name=_("name", "column of a financial statement"),
    amount=_("amount", "column of a financial statement"),
    last_year=_("last year", "column of a financial statement"),
    difference=_("difference", "column of a financial statement"),
    per_cent=_("per cent", "column of a financial statement"),
)
BESIDE_BUDGET: Final = make_columns(
    budget=_("budget", "column of a financial statement"),
    budget_difference=_("budget difference", "column of a financial statement"),
    budget_per_cent=_("budget per cent", "column of a financial statement"),
)


class Amounts(NamedTuple):
    """An amount, and those with which it is compared; None where there is none."""

    amount: int
    last_year: int | None = None
    budget: int | None = None


class Section(NamedTuple):
    """The accounts with one leading digit: their heading, and their total with and without headings."""

    digit: int
    heading: Message
    total: Message
    plain_total: Message


class StatementRows:
    """Collects the rows of a statement."""

    def __init__(self, source: Source, columns: Sequence[Column]) -> None:
        self._source, self._columns, self.has_headings = source, columns, source.options.headings
        self._rows: list[Sequence[Cell]] = []
        self._styles: list[Style] = []

    def add_heading(self, heading: Message) -> None:
        """Add a heading, unless the form is plain."""
        if self.has_headings:
            self._rows.append((None, self._source.place.tr(heading), *[None] * (len(self._columns) - 2)))
            self._styles.append("heading")

    def add_total(self, words: Message, plain: Message, amounts: Amounts) -> None:
        """Add a total under the name that the form gives it."""
        self.add("total", None, self._source.place.tr(words if self.has_headings else plain), amounts)

    def add_part(self, name: str, amounts: Amounts) -> None:
        """Add a named account or a budget line below its general ledger account."""
        self.add("part", None, self._source.place.tr("of it: {name}", name=name), amounts)

    def add(self, style: Style, class_: int | None, words: str, amounts: Amounts) -> None:
        """Add a row with amounts."""
        compared = [cell for other in amounts[1:] for cell in self._compare(amounts.amount, other)]
        self._rows.append(
            (class_, words, self._source.figure(amounts.amount), *compared)[: len(self._columns)]
        )
        self._styles.append(style)

    def tabulate(self, title: str) -> Table:
        """Return the statement."""
        styles = self._styles if self.has_headings else ()
        return Table(title, self._columns, self._rows, styles, is_by_posting_day=True)

    def _compare(self, amount: int, other: int | None) -> tuple[Cell, ...]:
        if other is None:
            return None, None, None
        more, figure = amount - other, self._source.figure
        bp = mul_div(abs(more), 10_000, abs(other), Rounding.HALF_EVEN) if other else None
        return figure(other), figure(more), None if bp is None else Figure(bp if more > 0 else -bp, 2)
