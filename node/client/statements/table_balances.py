"""Put the lines of a table in the order of booking, and check them against its balances and totals."""

from collections.abc import Iterator
from decimal import Decimal
from itertools import islice
from typing import NamedTuple

from node.client.statements.cells import read_time
from node.client.statements.checks import compare_balance
from node.client.statements.headings import Layout, name_row
from node.client.statements.model import Problem, format_decimal
from node.client.statements.table_rows import Contents, Line, Stated
from node.common.i18n.message import _
from node.common.spreadsheets.sheets import Sheet, get_cell
from node.common.spreadsheets.totals import Sums


class Balances(NamedTuple):
    """The lines in the order of booking, the balances around them, and the first figure that disagrees."""

    lines: list[Line]
    opening: Decimal | None
    closing: Decimal | None
    mismatch: Problem | None


def settle_balances(sheet: Sheet, layout: Layout, contents: Contents) -> Balances:
    """Return the balances that follow from the running balance, or else those that the table states."""
    lines = _drop_pending(_put_in_order(sheet, layout, contents.lines), contents.stated)
    opening, closing = _derive_opening(lines), _derive_closing(lines)
    problems = [
        compare_balance(name_row(sheet, at), stated, computed)
        for at, stated, computed in islice(_breaks(lines), 1)
    ]
    running = {line.balance for line in lines} - {None}
    for one in contents.stated:
        is_between = 0 < one.position < len(contents.lines)
        where = name_row(sheet, one.at)
        if one.label not in ("opening", "closing") or (is_between and (one.value in running or not running)):
            continue
        if one.label == "opening":
            opening = one.value if opening is None else opening
            problems.append(compare_balance(where, one.value, opening))
        else:
            closing = one.value if closing is None else closing
            problems.append(compare_balance(where, one.value, closing))
    if not lines:
        opening, closing = closing if opening is None else opening, opening if closing is None else closing
    problems += _check_totals(sheet, contents)
    return Balances(lines, opening, closing, next(filter(None, problems), None))


def _drop_pending(lines: list[Line], stated: list[Stated]) -> list[Line]:
    """Leave out the rows after the last running balance, unless a closing balance includes them.

    Some banks list entries that they have not booked among the others, only without a balance.
    """
    end = max((at for at, line in enumerate(lines, 1) if line.balance is not None), default=len(lines))
    closing = _derive_closing(lines)
    is_covered = any(one.label == "closing" and one.value == closing for one in stated)
    return lines if is_covered else lines[:end]


def _put_in_order(sheet: Sheet, layout: Layout, lines: list[Line]) -> list[Line]:
    """Return the first order in which the running balance holds.

    Some banks list the days in one direction, and the entries of each day in the other.
    """
    if len(lines) < 2:
        return lines
    likely = lines[::-1] if _is_newest_first(sheet, layout, lines) else lines
    orders = [likely, *(sorted(one, key=lambda line: line.day) for one in (likely, likely[::-1]))]
    return next((order for order in orders if next(_breaks(order), None) is None), likely)


def _is_newest_first(sheet: Sheet, layout: Layout, lines: list[Line]) -> bool:
    if lines[0].day != lines[-1].day:
        return lines[0].day > lines[-1].day
    columns = [layout.columns[name] for name in ("day", "time") if name in layout.columns]
    first, last = (
        read_time(get_cell(sheet.rows[line.at], column) for column in columns)
        for line in (lines[0], lines[-1])
    )
    if first is not None and last is not None and first != last:
        return first > last
    forwards, backwards = (sum(1 for __ in _breaks(order)) for order in (lines, lines[::-1]))
    return layout.format == "mpesa" if forwards == backwards else backwards < forwards


def _breaks(lines: list[Line]) -> Iterator[tuple[int, Decimal, Decimal]]:
    """Yield each row whose balance does not follow from the one before, with both figures."""
    balance = None
    for line in lines:
        if balance is not None:
            balance += line.amount
        if line.balance is not None:
            if balance is not None and balance != line.balance:
                yield line.at, line.balance, balance
            balance = line.balance


def _derive_opening(lines: list[Line]) -> Decimal | None:
    moved = Decimal(0)
    for line in lines:
        moved += line.amount
        if line.balance is not None:
            return line.balance - moved
    return None


def _derive_closing(lines: list[Line]) -> Decimal | None:
    moved = Decimal(0)
    for line in reversed(lines):
        if line.balance is not None:
            return line.balance + moved
        moved += line.amount
    return None


def _check_totals(sheet: Sheet, contents: Contents) -> Iterator[Problem]:
    """Yield the totals that are neither of the whole table, nor of the rows above, nor of their page."""
    for label in ("net", "credits", "debits"):
        totals = [one for one in contents.stated if one.label == label]
        if not totals:
            continue
        sums, previous = Sums(Decimal(0), (_count_towards(label, line) for line in contents.lines)), 0
        for one in totals:
            value = one.value if label == "net" else abs(one.value)
            if value != sums.whole and not (one.position and sums.is_total(value, previous, one.position)):
                yield _describe_total(sheet, one, sums.whole)
                break
            previous = one.position


def _count_towards(label: str, line: Line) -> Decimal:
    """Return what a line adds to a total. A correction in the column of debits lowers the total of debits."""
    if label == "net":
        return line.amount
    is_debit = line.column == "debit" or (line.column == "amount" and line.amount < 0)
    if label == "debits":
        return -line.amount if is_debit else Decimal(0)
    return Decimal(0) if is_debit else line.amount


def _describe_total(sheet: Sheet, stated: Stated, computed: Decimal) -> Problem:
    """Return the problem of a total that disagrees with the entries."""
    text = _(
        "The total is {stated}, but the entries add up to {computed}. An entry is missing or was changed; "
        "download the statement again, without a filter.",
        stated=format_decimal(stated.value),
        computed=format_decimal(computed),
    )
    return Problem("unbalanced", name_row(sheet, stated.at), text)
