"""Sort the rows of a table into entries, balances, totals and notes, and refuse any other row."""

import re
from collections import Counter
from dataclasses import dataclass, field
from datetime import date
from decimal import Decimal
from typing import Final, NamedTuple

from node.client.statements.cells import Amounts, Days
from node.client.statements.checks import Refusal, parse_decimal, quote, refuse_cut_off
from node.client.statements.headings import (
    MONEY,
    Layout,
    is_head,
    load_words,
    name_label,
    name_row,
    read_cell_day,
)
from node.common.i18n.message import Message, _
from node.common.spreadsheets.headings import fold_label
from node.common.spreadsheets.numbers import is_damaged, is_number
from node.common.spreadsheets.sheets import Cell, Row, Sheet, get_cell, read_cell

_MOVEMENTS: Final = ("amount", "debit", "credit")
_BALANCES: Final = ("opening", "closing")
_COUNT_AND_SUM: Final = re.compile(r"[0-9]+ ?笔.{0,3}?共")
_WITH_DECIMALS: Final = re.compile(r"-?[0-9][0-9.,]{0,20}[.,][0-9]{2}")
_BROKEN_DATE: Final = re.compile("[0-9].*[0-9].*[0-9]")
_LABELLED: Final = re.compile(r"([^:：]{1,40})[:：](.*)")


@dataclass(slots=True)
class Line:
    """A row with a day: an entry, or only a balance if its amount is zero.

    Args:
        at: its index among the rows of the sheet.
        more: the text that continues in the rows below it.
    """

    at: int
    day: date
    amount: Decimal
    balance: Decimal | None
    column: str = ""
    more: tuple[int, ...] = ()


class Stated(NamedTuple):
    """A balance or a sum that a labelled row states, and how many lines stand above it."""

    label: str
    value: Decimal
    at: int
    position: int


@dataclass(slots=True)
class Contents:
    """What the rows of a table hold.

    Args:
        facts: the texts after labels such as Currency.
        footers: the rows below all entries that have amounts, but no date and no known label.
    """

    lines: list[Line] = field(default_factory=list)
    stated: list[Stated] = field(default_factory=list)
    facts: dict[str, list[str]] = field(default_factory=dict)
    footers: list[int] = field(default_factory=list)
    skipped: int = 0


class Rows:
    """Reads the rows of one sheet."""

    def __init__(self, sheet: Sheet, layout: Layout, days: Days, amounts: Amounts) -> None:
        self._sheet, self._layout, self._days, self._amounts = sheet, layout, days, amounts
        self._columns = layout.columns
        self._movements = [(name, layout.columns[name]) for name in _MOVEMENTS if name in layout.columns]
        others = [column for name, column in layout.columns.items() if name in ("reference", "party")]
        self._described = (*layout.texts, *others)
        self._continued: list[int] | None = None
        self._continuations: list[tuple[Line, list[int]]] = []
        self._contents = Contents()

    def read(self, end: int, *, is_ended: bool) -> Contents:
        """Read the rows before an index.

        Args:
            is_ended: whether the last row of a text file has its line end.

        Raises:
            Refusal: a row is damaged.
        """
        sheet, layout = self._sheet, self._layout
        for at in range(layout.top):
            self._read_title(at, sheet.rows[at])
        if sheet.fields:
            self._check_fields(end, is_ended)
        last = next((at for at in reversed(range(layout.first, end)) if self._days.get(at)), end)
        for at in range(layout.first, end):
            if day := self._days.get(at):
                self._read_dated(at, sheet.rows[at], day)
            else:
                self._read_undated(at, sheet.rows[at], is_footer=at > last)
        for line, more in self._continuations:
            line.more = tuple(more)
        return self._contents

    def check_footers(self, opening: Decimal | None, closing: Decimal | None) -> None:
        """Refuse the footers that are no total and no balance of the lines, which have their signs by now.

        One could also be an entry that lacks its date and happens to equal the sum. So it must have a label
        in place of the date, several figures, or no text, or a running balance must leave it out.
        """
        lines = self._contents.lines
        money_in = sum(
            line.amount
            for line in lines
            if line.column == "credit" or (line.column == "amount" and line.amount > 0)
        )
        net = sum(line.amount for line in lines)
        sums: dict[str, list[Decimal | int]] = {
            "credit": [money_in],
            "debit": [money_in - net],
            "amount": [net, money_in, money_in - net],
        }
        balances = [one for one in (opening, closing) if one is not None]
        for at in self._contents.footers:
            row = self._sheet.rows[at]
            cells = [(name, get_cell(row, column)) for name, column in self._movements]
            figures = [(name, value) for name, cell in cells if (value := self._amounts.read(cell, at))]
            balance = self._get(row, "balance")
            is_bare = all(cell is None or is_number(cell) for cell in row) and len(lines) > 1
            is_left_out = any(line.balance is not None for line in lines[-1:])
            is_apart = is_bare or is_left_out or len(figures) > 1 or self._get(row, "day") is not None
            fits = all(
                abs(value) in [abs(one) for one in (*sums[name], *balances)] for name, value in figures
            )
            is_same = not is_number(balance) or self._amounts.read(balance, at) in (0, *balances)
            if not (is_apart and fits and is_same):
                text = _(
                    "This row has an amount but no date, and is neither a total nor a balance of the "
                    "entries. Download the statement again, without a filter."
                )
                raise self._refuse(at, text)

    def _get(self, row: Row, name: str) -> Cell:
        return get_cell(row, self._columns[name]) if name in self._columns else None

    def _refuse(self, at: int, text: Message) -> Refusal:
        return Refusal("damaged", name_row(self._sheet, at), text)

    def _has_amount(self, row: Row) -> bool:
        cells = (get_cell(row, column) for __, column in self._movements)
        return any(is_number(cell) and re.search("[1-9]", read_cell(cell)) for cell in cells)

    def _read_title(self, at: int, row: Row) -> None:
        if read_cell_day(self._sheet, self._get(row, "day")) and self._has_amount(row):
            raise self._refuse(at, _("This entry is above the headings. Move it below them."))
        self._read_labels(at, row)

    def _check_fields(self, end: int, is_ended: bool) -> None:
        """Refuse a row of a text file whose cells have slipped into other columns, or that is cut off."""
        sheet, first = self._sheet, self._layout.first
        dated = [at for at in range(first, end) if self._days.get(at)]
        counts = Counter(sheet.fields[at] for at in dated)
        headed = max(sheet.fields[self._layout.top : first], default=0)
        usual = max(counts, key=lambda count: (counts[count], -count), default=headed)
        last = len(sheet.rows) - 1
        if not is_ended and first <= last < end and (last in dated[-1:] or self._begins_as_entry(last)):
            fewest = min((sheet.fields[at] for at in dated if at != last), default=headed)
            if sheet.fields[last] < fewest or self._lacks_decimals(dated, last):
                raise refuse_cut_off(name_row(sheet, last))
        needed = max(self._columns[name] for name in MONEY if name in self._columns) + 1
        is_narrow = max(counts, default=needed) < needed
        for at in dated:
            row = sheet.rows[at]
            is_long = sheet.fields[at] > max(usual, headed) or len(row) > (headed or len(row))
            is_short = sheet.fields[at] < usual and not any(self._get(row, name) for name in MONEY)
            if is_long or is_short or is_narrow:
                text = _(
                    "This row has {count} fields, unlike the others or the headings. A text or an amount "
                    "that contains the separator must be in quotation marks.",
                    count=sheet.fields[at],
                )
                raise self._refuse(at, text)

    def _begins_as_entry(self, at: int) -> bool:
        row = self._sheet.rows[at]
        if self._layout.format == "mpesa":
            return re.fullmatch("[A-Z0-9]+", read_cell(row[0])) is not None
        return re.fullmatch(r"[0-9][\w/.: -]{0,18}", read_cell(row[0])) is not None

    def _lacks_decimals(self, dated: list[int], last: int) -> bool:
        """Return whether a file ends with an amount that lacks the decimals of all others in its column."""
        rows, column = self._sheet.rows, self._sheet.fields[last] - 1
        if column not in (self._columns.get(name) for name in MONEY):
            return False
        cells = {at: text for at in dated if (text := read_cell(get_cell(rows[at], column)))}
        short = [at for at, text in cells.items() if not re.search("[.,][0-9]{2}(?![0-9])", text)]
        is_empty = last not in cells and not self._has_amount(rows[last])
        return is_empty or (len(cells) > 1 and short == [last])

    def _is_skipped(self, at: int, row: Row) -> bool:
        status = read_cell(self._get(row, "status"))
        meaning = load_words("statuses").get(fold_label(status)) if status else "booked"
        if meaning is None and self._layout.format == "mpesa" and self._get(row, "balance") is None:
            return True
        if meaning is None:
            text = _(
                "It is not known whether an entry with the status {status} is booked. If all entries are, "
                "leave that column out with --columns.",
                status=quote(status),
            )
            raise Refusal("columns", name_row(self._sheet, at), text)
        return meaning == "skipped"

    def _read_dated(self, at: int, row: Row, day: date) -> None:
        self._continued = None
        if self._is_skipped(at, row):
            self._contents.skipped += 1
            return
        balance = self._amounts.read(self._get(row, "balance"), at)
        moved = [
            (name, amount)
            for name, column in self._movements
            if (amount := self._amounts.read(get_cell(row, column), at))
        ]
        if self._is_balance_row(at, row, balance, [amount for __, amount in moved]):
            return
        if len(moved) > 1:
            raise self._refuse(
                at, _("This row has both a debit and a credit. Use the file as the bank gave it.")
            )
        if not moved and any(get_cell(row, one) is not None for one in self._described):
            self._contents.skipped += 1  # It may be an entry whose amount was lost.
        if moved or balance is not None:
            column, amount = moved[0] if moved else ("", Decimal(0))
            self._contents.lines.append(Line(at, day, amount, balance, column))
            self._continued = [] if moved else None

    def _is_balance_row(self, at: int, row: Row, balance: Decimal | None, moved: list[Decimal]) -> bool:
        """Record a dated row such as Balance b/f. With an amount beside another balance it is an entry."""
        if self._layout.format != "table" or (balance is not None and len(moved) == 1 and moved != [balance]):
            return False
        labels = (name_label(get_cell(row, one)) for one in self._layout.texts)
        label = next((label for label in labels if label in _BALANCES), None)
        return label is not None and self._state_balance(label, at, row)

    def _state(self, label: str, value: Decimal | None, at: int) -> None:
        if value is not None:
            self._contents.stated.append(Stated(label, value, at, len(self._contents.lines)))

    def _state_balance(self, label: str, at: int, row: Row) -> bool:
        """Record the balance that a labelled row has among the amounts, and return whether it has one."""
        for name in ("balance", "amount", "credit", "debit"):
            cell = self._get(row, name)
            if is_number(cell) and (value := self._amounts.read(cell, at)) is not None:
                self._state(label, -abs(value) if name == "debit" else value, at)
                return True
        return False

    def _read_undated(self, at: int, row: Row, *, is_footer: bool) -> None:
        if row in self._sheet.rows[self._layout.top : self._layout.first]:
            return
        if self._read_labels(at, row):
            self._continued = None
            return
        if is_head(row):
            text = _("A second table with other headings begins here. Save each table in a file of its own.")
            raise Refusal("columns", name_row(self._sheet, at), text)
        written = read_cell(self._get(row, "day"))
        status = load_words("statuses").get(fold_label(self._get(row, "status")))
        if self._has_amount(row) and status == "skipped":
            self._contents.skipped += 1
        elif self._has_amount(row) and is_footer and not self._is_broken_entry(row, written):
            self._contents.footers.append(at)
            self._continued = None
        elif self._looks_like_entry(row, written):
            raise self._refuse_day(at, written)
        elif self._has_slipped(row):
            text = _(
                "This row looks like an entry, but its date is not in the column of dates. Use the file as "
                "the bank gave it."
            )
            raise self._refuse(at, text)
        elif written:
            self._continued = None
        elif self._continued is not None:
            if not self._continued:
                self._continuations.append((self._contents.lines[-1], self._continued))
            self._continued.append(at)

    def _refuse_day(self, at: int, written: str) -> Refusal:
        if not written:
            return self._refuse(
                at, _("This row has an amount but no date. Use the file as the bank gave it.")
            )
        return self._refuse(
            at, _("{text} is not a date. Use the file as the bank gave it.", text=quote(written))
        )

    def _is_broken_entry(self, row: Row, written: str) -> bool:
        """Return whether a row has the remains of a date, or an amount outside the columns of amounts."""
        money = {self._columns.get(name) for name in MONEY}
        others = (read_cell(cell) for column, cell in enumerate(row) if column not in money)
        return bool(_BROKEN_DATE.search(written)) or any(map(_WITH_DECIMALS.fullmatch, others))

    def _looks_like_entry(self, row: Row, written: str) -> bool:
        cells = [get_cell(row, column) for __, column in self._movements]
        if self._has_amount(row) or any(map(is_damaged, cells)):
            return True
        return bool(re.search("[0-9]", written)) and any(re.search("[0-9]", read_cell(one)) for one in cells)

    def _has_slipped(self, row: Row) -> bool:
        """Return whether a row is an entry in other columns, broken in two, or separated differently."""
        filled = [cell for cell in row if cell is not None]
        if len(filled) > 3 and any(_WITH_DECIMALS.fullmatch(read_cell(cell)) for cell in filled):
            return True
        pieces = [piece for cell in row for piece in re.split("[;\t|]|,(?! )", str(cell or "")[:1000])]
        dated = [bool(read_cell_day(self._sheet, piece)) and not piece.isdigit() for piece in pieces[:3]]
        return any(dated) and len(pieces) > 2 and any(map(is_number, pieces[dated.index(True) + 1 :]))

    def _state_totals(self, at: int, row: Row) -> None:
        for name, column in self._movements:
            if is_number(cell := get_cell(row, column)):
                label = {"amount": "net", "debit": "debits", "credit": "credits"}[name]
                self._state(label, self._amounts.read(cell, at), at)

    def _read_labels(self, at: int, row: Row) -> bool:
        """Record what the labels of a row state, and return whether it has any."""
        is_below, has_label = at >= self._layout.first, False
        filled = [(column, cell) for column, cell in enumerate(row) if cell is not None]
        for index, (column, cell) in enumerate(filled):
            inline = _LABELLED.fullmatch(text := read_cell(cell))
            label = name_label(inline[1] if inline else text)
            if label is None:
                continue
            value: Cell = inline[2].strip(" []") if inline else None
            value = value or (filled[index + 1][1] if index + 1 < len(filled) else None)
            if label in ("account", "currency"):
                if is_below and (column in self._layout.texts or self._has_amount(row)):
                    continue
                self._contents.facts.setdefault(label, []).append(read_cell(value))
            elif label == "total":
                if is_below:
                    self._state_totals(at, row)
            elif label != "other":
                self._state_labelled(label, at, row, value, is_alone=is_below and not has_label)
            has_label = True
        return has_label

    def _state_labelled(self, label: str, at: int, row: Row, value: Cell, *, is_alone: bool) -> None:
        if label in _BALANCES and is_alone and is_number(self._get(row, "balance")):
            self._state_balance(label, at, row)
            return
        if isinstance(value, str) and _COUNT_AND_SUM.match(value):
            # A sentence keeps its decimal point when a spreadsheet changes that of the amounts.
            self._state(label, parse_decimal(value.partition("共")[2].strip(" 元")), at)
        elif is_number(value):
            self._state(label, self._amounts.read(value, at), at)
