"""Decide which lines of a table are money out: by their sign, by a word, or by the running balance."""

import re
from collections.abc import Iterator
from itertools import pairwise

from node.client.statements.checks import Refusal
from node.client.statements.headings import Layout, name_row, name_side
from node.client.statements.table_rows import Line
from node.common.i18n.message import _
from node.common.spreadsheets.cell_refs import quote
from node.common.spreadsheets.headings import fold
from node.common.spreadsheets.numbers import split_cell
from node.common.spreadsheets.sheets import Sheet, get_cell, read_cell


class Sides:
    """Gives the lines of a table their signs."""

    def __init__(self, sheet: Sheet, layout: Layout, lines: list[Line]) -> None:
        self._sheet, self._layout, self._lines = sheet, layout, lines
        self._moved = [line for line in lines if line.amount]

    def sign(self) -> None:
        """Make the amounts of money out negative.

        Raises:
            Refusal: the side of a line is not clear.
        """
        column = self._layout.columns.get("side")
        if "amount" not in self._layout.columns:
            self._sign_debits()
        elif column is not None or not any(line.amount < 0 for line in self._moved):
            if (column := self._find_column() if column is None else column) is None:
                self._check_marks()
            else:
                self._apply_column(column)

    def _read_word(self, line: Line, column: int) -> str:
        return read_cell(get_cell(self._sheet.rows[line.at], column)).casefold()

    def _refuse(self, line: Line, word: str = "") -> Refusal:
        if "balance" in self._layout.columns:
            text = _(
                "The running balance does not show whether {word} means money in or money out. Download a "
                "longer period without a filter, or another format.",
                word=quote(word),
            )
        else:
            text = _(
                "It is not clear whether this row is money in or money out. Download the statement with its "
                "running balance, or in another format."
            )
        return Refusal("damaged", name_row(self._sheet, line.at), text)

    def _sign_debits(self) -> None:
        """Make debits negative. Banks write them with or without a minus, and a correction the other way."""
        debits = [line for line in self._moved if line.column == "debit"]
        negative = [line for line in debits if line.amount < 0]
        if 0 < len(negative) < len(debits) and "balance" not in self._layout.columns:
            raise self._refuse(negative[0])
        if 2 * len(negative) <= len(debits):
            for line in debits:
                line.amount = -line.amount

    def _check_marks(self) -> None:
        """Refuse unsigned amounts among some that are marked CR, unless a running balance checks them."""
        if "balance" in self._layout.columns:
            return
        column = self._layout.columns["amount"]
        numbers = (split_cell(get_cell(self._sheet.rows[line.at], column)) for line in self._moved)
        unmarked = [
            line for line, one in zip(self._moved, numbers, strict=True) if not (one and one.has_side)
        ]
        if 0 < len(unmarked) < len(self._moved):
            raise self._refuse(unmarked[0])

    def _find_column(self) -> int | None:
        """Return the column, whatever its heading, that calls some of the unsigned amounts debits."""
        rows, layout = self._sheet.rows, self._layout
        others = [
            at
            for at in range(max((len(rows[one.at]) for one in self._moved), default=0))
            if at not in layout.texts
        ]
        for line in self._moved:
            for column in others:
                if isinstance(cell := get_cell(rows[line.at], column), str) and name_side(cell) == "debit":
                    return column
        for column in others if "balance" in layout.columns else ():
            if column not in layout.columns.values():
                words = {self._read_word(line, column) for line in self._moved}
                if len(words) == 2 and len(set(self._decide_words(column, words).values())) == 2:
                    return column
        return None

    def _apply_column(self, column: int) -> None:
        sides = self._decide_words(column, {self._read_word(line, column) for line in self._moved})
        for line in self._moved:
            if (word := self._read_word(line, column)) not in sides:
                raise self._refuse(line, read_cell(get_cell(self._sheet.rows[line.at], column)))
            line.column = sides[word]
        self._sign_debits()

    def _decide_words(self, column: int, words: set[str]) -> dict[str, str]:
        """Return the side of each word of a column, as far as it is known or the running balance shows it."""
        sides = {word: side for word in words if (side := name_side(word))}
        if len(sides) == len(words) or "balance" not in self._layout.columns:
            return sides
        first, *others = list(self._follow_balance(column, sides)) or [sides]
        sides = {word: side for word, side in first.items() if all(one.get(word) == side for one in others)}
        # No balance precedes the first row. A heading such as D/K says that its two words are opposites.
        heading = re.split(r"[/\\|]", read_cell(get_cell(self._layout.head, column)))
        are_opposites = column == self._layout.columns.get("side") or {*map(fold, heading)} == {
            *map(fold, words)
        }
        if are_opposites and len(words) == 2 and len(sides) == 1 and "" not in words:
            return dict.fromkeys(words, "credit" if "debit" in sides.values() else "debit") | sides
        return sides

    def _follow_balance(self, column: int, known: dict[str, str]) -> Iterator[dict[str, str]]:
        """Yield the sides for each order of booking in which they explain every change of the balance."""
        for order in (self._lines, self._lines[::-1]):
            sides = dict(known)
            for before, line in pairwise(sorted(order, key=lambda one: one.day)):
                if before.balance is None or line.balance is None or not line.amount:
                    continue
                side = {line.amount: "credit", -line.amount: "debit"}.get(line.balance - before.balance)
                if side is None or sides.setdefault(self._read_word(line, column), side) != side:
                    break
            else:
                yield sides
