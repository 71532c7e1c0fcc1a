"""A table with its rows of data, and its columns read as text, amounts, rates or days.

How numbers and days are written is decided for a whole column.
"""

import re
from collections.abc import Iterable, Sequence
from datetime import date
from typing import Final

from node.backoffice.importer.parsing.column_fields import Column, Kind
from node.backoffice.importer.parsing.findings import Choice, Finding
from node.backoffice.importer.parsing.instalments import Period
from node.backoffice.importer.parsing.layout import Layout, find_scale
from node.backoffice.importer.parsing.questions import Findings
from node.backoffice.importer.parsing.time_units import (
    MONTH,
    PERIODS,
    YEAR,
    ask_unit,
    combine_units,
    parse_heading,
    parse_unit,
)
from node.common.i18n.dates import say_long_date
from node.common.i18n.message import Message, _
from node.common.parsing import normalise
from node.common.spreadsheets.amounts import walk_marks
from node.common.spreadsheets.cell_refs import CellRef
from node.common.spreadsheets.dates import CERTAIN, DAY_FIRST, MONTH_FIRST, read_day
from node.common.spreadsheets.headings import fold
from node.common.spreadsheets.numbers import (
    Written,
    compute_units,
    fits_currency,
    is_damaged,
    split_cell,
    split_number,
)
from node.common.spreadsheets.sheets import Cell, Row, get_cell, name_cell, show, unwrap
from protocol.params import AMOUNT_MAX

_MIXED_MARKS: Final = _(
    "this column uses both a point and a comma as the decimal separator (see {other}); use one format "
    "throughout"
)
_MIXED_ORDERS: Final = _(
    "the day comes first in some rows and the month in others (see {other}); use one format throughout"
)
_RATE_DECIMALS: Final = 4
"""Of a percentage, as parts per million have them."""
LOW_RATE_MAX_PPM: Final = 50_000
"""If no loan rate without a unit is higher, the rates may be those of a month or a week."""
_RATE: Final = re.compile(r"(\d{1,3}(?:[.,]\d*)?|[.,]\d+) ?[%‰％]? ?([^\d.,]\D{0,30})?|-")
_SWAP_SIGNS: Final = 3
"""Days up to the 12th, beside texts with later ones, that make it likely that a spreadsheet changed them."""
_DAMAGED: Final = _(
    "this is an error value, a formula without a result, or a number that has lost digits; enter the value "
    "again"
)
_KEYS: Final = ("member.number", "loan.number", "account.code", "guarantor")
_CONTROLS: Final = ("shares", "savings", "loans")


class Table:
    """The rows of a table, and what its cells say.

    Attributes:
        rows: those with data; `numbers` has their numbers on the sheet.
        aside: totals and other rows that are no data, by their number; they are written like the data.
        units: a row below the headings that only names units.
        faulty: positions of rows with a cell that could not be read.
        is_provisional: the order of its dates is still asked for.
    """

    def __init__(self, layout: Layout, kind: Kind, columns: Sequence[Column], inquiry: Findings) -> None:
        self.layout, self.sheet, self.kind, self.columns, self.inquiry = (
            layout,
            layout.sheet,
            kind,
            columns,
            inquiry,
        )
        self.rows: list[Row] = []
        self.numbers: list[int] = []
        self.aside: dict[int, Row] = {}
        self.units: Row = []
        self.faulty: set[int] = set()
        self.is_provisional = False
        self._amounts: dict[int, list[int | None]] = {}
        self._texts: dict[int, list[str]] = {}
        self._unread: set[int] = set()

    def find(self, field: str) -> Column | None:
        """Return the first column of a field."""
        return next(iter(self.list_columns(field)), None)

    def list_columns(self, *fields: str) -> list[Column]:
        """Return the columns of some fields."""
        return [column for column in self.columns if column.field in fields]

    def place(self, column: Column | None, *positions: int) -> CellRef:
        """Return the place of cells of a column; without one, of whole rows."""
        numbers = tuple(self.numbers[at] for at in positions)
        if column is None:
            return self.sheet.place(rows=numbers)
        return self.sheet.place(cells=tuple(name_cell(column.index, number) for number in numbers))

    def place_heading(self, column: Column) -> CellRef:
        """Return the place of a column's heading."""
        return self.sheet.place(cells=(name_cell(column.index, self.sheet.numbers[self.layout.heading]),))

    def format_cell(self, column: Column, at: int) -> str:
        """Return what stands in a cell."""
        return show(get_cell(self.rows[at], column.index))

    def describe_column(self, column: Column) -> object:
        """Return what a column is known by in the next export."""
        return sorted(fold(one.heading) for one in self.columns), fold(column.heading) or column.index

    def is_read(self, column: Column) -> bool:
        """Return whether all numbers of a column could be read."""
        return column.index not in self._unread

    def texts(self, column: Column | None) -> list[str]:
        """Return a column as text; without one, empty texts."""
        if column is None:
            return [""] * len(self.rows)
        if column.index not in self._texts:
            texts = [unwrap(show(get_cell(row, column.index))) for row in self.rows]
            if column.field in _KEYS:  # Programs that take a column for numbers write 12 as 12.0.
                texts = [text[:-2] if text.endswith(".0") and text[:-2].isdigit() else text for text in texts]
            self._texts[column.index] = texts
        return list(self._texts[column.index])

    def keys(self, column: Column | None) -> list[str]:
        """Return a column of numbers of members or loans; refuse those that are damaged."""
        texts = self.texts(column)
        for at, text in enumerate(texts):
            if column and is_damaged(text):
                self.refuse_cell("cell.damaged", column, at, _DAMAGED)
                self.inquiry.has_gaps = True
        return texts

    def amounts(self, column: Column | None) -> list[int | None]:
        """Return a column in minor units, or as a count; None where a cell is empty or cannot be read."""
        return self._read_amounts(column)[: len(self.rows)] if column else [None] * len(self.rows)

    def amounts_aside(self, column: Column) -> dict[int, int | None]:
        """Return the amounts of a column in the rows that are no data."""
        return dict(zip(self.aside, self._read_amounts(column)[len(self.rows) :], strict=True))

    def read_lone_amount(self, number: int, index: int) -> int | None:
        """Return an amount that stands outside the data, by its row and column."""
        decimals = self._count_decimals(Column(index, "", ""))
        return self._convert(split_cell(self.aside[number][index]), "." if decimals > 2 else "", decimals)

    def rates(self, column: Column | None, units: Sequence[str] = ()) -> list[int | None]:
        """Return a column of percentages as parts per million a year.

        Args:
            units: for each row, what may name the period of its rate.
        """
        if column is None:
            return [None] * len(self.rows)
        texts = self.texts(column)
        known = {text: _parse_rate(normalise(text), column.heading) for text in set(texts) if text}
        fraction = self._ask_fraction(column, texts, known)
        words = {text: found[2] or "" for text in known if (found := _RATE.fullmatch(normalise(text)))}
        bare = {rate * (fraction or 1) for text, rate in known.items() if rate and not words[text]}
        periods: dict[str, Period] = {}
        rates: list[int | None] = []
        for at, text in enumerate(texts):
            rate = known.get(text)
            if text and rate is None:
                self._refuse_number(column, at)
            if rate and fraction:
                word = f"{words[text]} {units[at] if units else ''}".strip()
                if word not in periods:
                    periods[word] = self._decide_rate_period(column, at, word, bare)
                rate = periods[word].annualise(rate * fraction)
            rates.append(rate)
        return rates

    def days(self, column: Column | None) -> list[date | None]:
        """Return a column of days; None where a cell is empty or cannot be read."""
        if column is None:
            return [None] * len(self.rows)
        cells = [get_cell(row, column.index) for row in self.rows]
        year, is_1904 = self.inquiry.given.cut_over.year, self.sheet.is_1904
        known = {cell: read_day(cell, year, is_1904) for cell in dict.fromkeys(cells) if not _is_no_day(cell)}
        order = self._decide_order(column, cells, known)
        chosen = {cell: days.get(order) or next(iter(days.values()), None) for cell, days in known.items()}
        if self._ask_swapped(column, cells, known):
            chosen |= {
                day: day.replace(month=day.day, day=day.month) for day in known if isinstance(day, date)
            }
        for at in (at for at, cell in enumerate(cells) if cell in chosen and chosen[cell] is None):
            self.refuse_cell("cell.date", column, at, _("this is not a valid date"))
        return [chosen.get(cell) for cell in cells]

    def refuse_cell(self, code: str, column: Column, at: int, text: Message, **facts: object) -> None:
        """Record the problem of a cell; of a damaged one, that it is damaged."""
        shown = self.format_cell(column, at)
        if is_damaged(shown):
            code, text = "cell.damaged", _DAMAGED
        self.faulty.add(at)
        self.inquiry.refuse(code, self.place(column, at), text, shown, value=shown, **facts)

    def doubt(self, column: Column | None = None) -> None:
        """Keep back the totals that a column feeds; without one, all that this table may feed."""
        group = {"loan": "loans", "entry": "savings", "member": "savings"}
        start = column.field.partition(".")[0] if column else ""
        if column:
            self._unread.add(column.index)
        if self.kind is Kind.ACCOUNTS:
            self.inquiry.unsure.update(_CONTROLS, ["accounts"])
        elif column:
            self.inquiry.unsure.add(group.get(start, start))
        else:
            self.inquiry.unsure.update(["loans"] if self.kind is Kind.LOANS else _CONTROLS)

    # --- amounts

    def _read_amounts(self, column: Column) -> list[int | None]:
        if column.index in self._amounts:
            return self._amounts[column.index]
        index, decimals = column.index, self._count_decimals(column)
        cells = [get_cell(row, index) for row in (*self.rows, *self.aside.values())]
        written = {cell: split_cell(cell) for cell in dict.fromkeys(cells)}
        if column.holds_credits(self.kind):
            written |= {
                cell: one._replace(is_negative=not one.is_negative)
                for cell, one in written.items()
                if one and one.has_side
            }
        mark = self._decide_mark(column, cells, written, decimals)
        known = {cell: self._convert(number, mark, decimals) for cell, number in written.items()}
        amounts = self._amounts[index] = [known[cell] for cell in cells]
        for at in range(len(self.rows)):
            if amounts[at] is None and cells[at] is not None:
                self._refuse_number(column, at)
        return amounts

    def _count_decimals(self, column: Column) -> int:
        if column.field in ("shares.count", "loan.late", "loan.grace"):
            return 0
        scale = find_scale(f"{column.heading} ({show(get_cell(self.units, column.index))})")
        if scale is None:
            scale = find_scale(" ".join(self.layout.title))
        return self.inquiry.given.decimals + (scale or 0)

    def _convert(self, number: Written | None, mark: str, decimals: int) -> int | None:
        if number is None or not fits_currency(number.currency, self.inquiry.given.asset):
            return None
        units = compute_units(number, number.mark or ("." if number.scale else mark), decimals)
        return units if units is None or abs(units) <= AMOUNT_MAX else None

    def _refuse_number(self, column: Column, at: int) -> None:
        given, number = self.inquiry.given, split_number(self.format_cell(column, at))
        is_fraction = isinstance(get_cell(self.rows[at], column.index), float)
        code, text = "cell.number", _("this is not a number")
        if number and number.currency and not fits_currency(number.currency, given.asset):
            text = _("this currency is not {asset}", asset=given.asset)
        elif (
            number
            and abs(compute_units(number, number.mark, 40) or 0) * 10 ** self._count_decimals(column)
            > AMOUNT_MAX * 10**40
        ):
            text = _("this is more than the ledger can hold")
        elif number or is_fraction:
            code, text = (
                "number.decimals",
                _(
                    "it has too many decimal places, and values are not rounded automatically; round it in "
                    "the file"
                ),
            )
        self.refuse_cell(code, column, at, text)
        self.doubt(column)

    def _decide_mark(
        self, column: Column, cells: list[Cell], written: dict[Cell, Written | None], decimals: int
    ) -> str:
        """Return the decimal mark of a column; none where every mark is for thousands."""
        proofs: dict[str, Cell] = {}
        for mark, cell in walk_marks(written.items()):
            proofs.setdefault(mark, cell)
        if len(proofs) > 1:
            self._refuse_mixed("number.mixed", _MIXED_MARKS, column, cells, *proofs.values())
            self.doubt(column)
        sample = next((cell for cell, number in written.items() if number and number.is_open), None)
        if proofs or sample is None or decimals < 3:
            return next(iter(proofs), "")
        return self._ask_mark(column, self._locate(column, cells, sample), sample)

    def _ask_mark(self, column: Column, place: CellRef, sample: Cell) -> str:
        number = split_cell(sample)
        assert number is not None, "it was read before"
        decimals, money = self._count_decimals(column), self.inquiry.money
        choices = [Choice(mark, shown=money(compute_units(number, mark, decimals) or 0)) for mark in ".,"]
        text = _("which character is the decimal separator?")
        facts = {"column": name_cell(column.index), "value": show(sample)}
        answer = self.inquiry.ask(
            Finding("number.mark", place, text, show(sample), facts), choices, self.describe_column(column)
        )
        if answer is None:
            self.doubt(column)
            self.is_provisional = True
        return str(answer or ".")

    def _refuse_mixed(
        self, code: str, why: Message, column: Column, cells: list[Cell], first: Cell, second: Cell
    ) -> None:
        """Refuse a column in which two cells prove different ways of writing."""
        text, shown = why(other=self._locate(column, cells, first).cells[0]), show(second)
        place = self._locate(column, cells, second)
        self.inquiry.refuse(code, place, text, shown, value=shown, column=name_cell(column.index))

    def _locate(self, column: Column, cells: list[Cell], cell: Cell) -> CellRef:
        return self.sheet.place(
            cells=(name_cell(column.index, [*self.numbers, *self.aside][cells.index(cell)]),)
        )

    def _decide_rate_period(self, column: Column, at: int, word: str, bare: set[int]) -> Period:
        """Return the period of the rates that have some word after their number.

        Args:
            bare: the rates that have none. They are yearly, unless they are low or fit a product as monthly.
        """
        unit = combine_units(parse_heading(column.heading), parse_unit(word))
        usual = {terms.rate_ppm for terms in self.inquiry.given.loan_terms}
        is_low = max(bare, default=0) <= LOW_RATE_MAX_PPM or not usual.isdisjoint(map(MONTH.annualise, bare))
        if unit.is_clear and (unit.period or column.field != "loan.rate" or not is_low or bare <= usual):
            return unit.period or YEAR
        text = _("for how long is this rate charged?")
        shown = f"{column.heading}: {self.format_cell(column, at)}"
        finding = Finding("rate.period", self.place(column, at), text, shown)
        answer = ask_unit(self.inquiry, finding, (self.describe_column(column), fold(word)))
        self.is_provisional |= answer is None
        return PERIODS[answer][0] if answer else YEAR

    def _ask_fraction(self, column: Column, texts: list[str], known: dict[str, int | None]) -> int | None:
        """Return 100 if rates such as 0.12 are fractions, else 1; None while that is open."""
        rates = [rate for rate in known.values() if rate]
        if (
            column.field != "loan.rate"
            or not rates
            or max(rates) >= 10**_RATE_DECIMALS
            or re.search("[%‰％]", column.heading + "".join(known))
        ):
            return 1
        at = next(at for at, text in enumerate(texts) if known.get(text))
        text = _("is this rate a percentage or a fraction?")
        choices = [
            Choice("percent", _("0.12 is 0.12 %")),
            Choice("fraction", _("0.12 is 12 %")),
        ]
        answer = self.inquiry.ask(
            Finding("rate.unit", self.place(column, at), text, texts[at]),
            choices,
            self.describe_column(column),
        )
        self.is_provisional |= answer is None
        return None if answer is None else 100 if answer == "fraction" else 1

    # --- days

    def _decide_order(self, column: Column, cells: list[Cell], known: dict[Cell, dict[str, date]]) -> str:
        proofs: dict[str, Cell] = {}
        for cell, days in known.items():
            if len(days) == 1 and CERTAIN not in days:
                proofs.setdefault(next(iter(days)), cell)
        if len(proofs) > 1:
            self._refuse_mixed("date.mixed", _MIXED_ORDERS, column, cells, *proofs.values())
            self.is_provisional = True
        sample = next((cell for cell, days in known.items() if len(set(days.values())) > 1), None)
        if proofs or sample is None:
            return next(iter(proofs), DAY_FIRST)
        choices = [Choice(order, say_long_date(known[sample][order])) for order in (DAY_FIRST, MONTH_FIRST)]
        text = _("which date is this?")
        facts = {"column": name_cell(column.index), "value": show(sample)}
        finding = Finding("date.order", self._locate(column, cells, sample), text, show(sample), facts)
        answer = self.inquiry.ask(finding, choices, self.describe_column(column))
        self.is_provisional |= answer is None
        return str(answer or DAY_FIRST)

    def _ask_swapped(self, column: Column, cells: list[Cell], known: dict[Cell, dict[str, date]]) -> bool:
        """Return whether a spreadsheet took day for month wherever it could, and left the others as text."""
        days = [cell for cell in known if isinstance(cell, date)]
        doubtful = [day for day in days if day.day != day.month]
        texts = [readings for cell, readings in known.items() if readings and CERTAIN not in readings]
        if (
            len(doubtful) < _SWAP_SIGNS
            or not texts
            or _any_after_12th(days)
            or any(len(one) > 1 for one in texts)
        ):
            return False
        day = doubtful[0]
        choices = [
            Choice("right", say_long_date(day)),
            Choice("swapped", say_long_date(day.replace(month=day.day, day=day.month))),
        ]
        text = _(
            "only days up to the 12th were stored as dates in this column, so day and month may have been "
            "swapped; which date is this?"
        )
        finding = Finding("date.swapped", self._locate(column, cells, day), text, show(day))
        answer = self.inquiry.ask(finding, choices, self.describe_column(column))
        self.is_provisional |= answer is None
        return answer == "swapped"


def _any_after_12th(days: Iterable[date]) -> bool:
    return any(day.day > 12 for day in days)


def _is_no_day(cell: Cell) -> bool:
    return cell is None or (not isinstance(cell, date) and not str(cell).strip(" -–—0/."))


def _parse_rate(text: str, heading: str) -> int | None:
    """Return a percentage in parts per million; its one mark always stands for the decimals."""
    if (found := _RATE.fullmatch(text)) is None:
        return None
    whole, _mark, part = (found[1] or "").replace(",", ".").partition(".")
    decimals = _RATE_DECIMALS - ("‰" in text + heading)
    return compute_units(Written(f"{whole or 0}.{part}"), ".", decimals)
