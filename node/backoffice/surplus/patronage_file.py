"""Read a recorder's table of members' points, as people and spreadsheets save it.

The table has a column of member numbers and a column of points. Headings name them; a table of two columns
needs none. Titles may stand above it, and a total below it, which must be the sum.
"""

import re
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Final, NamedTuple

from node.backoffice.importer.numbering import parse_digits
from node.backoffice.terms.notation import Unreadable
from node.backoffice.terms.surplus_files import name_measure
from node.client.lists.lines import CheckNames
from node.common.failure import Exit, Failure
from node.common.i18n.message import Message, _, join_messages
from node.common.i18n.shared_messages import NOTHING_SIGNED, SENTENCE_ABOUT
from node.common.i18n.translation import as_message
from node.common.parsing import fold_name, read_file
from node.common.spreadsheets import lists, numbers, sheets
from node.common.spreadsheets.amounts import Amounts
from node.common.spreadsheets.cell_refs import list_some
from node.common.spreadsheets.headings import fold
from node.common.spreadsheets.sheets import Cell, Row, Sheet, get_cell, show, unwrap
from protocol.params import AMOUNT_MAX, UINT32_MAX

PROBLEMS_SHOWN: Final = 20
_MEMBER: Final = re.compile(r"member(ship)?( ?(no|nr|number|id))?|no|nr|number|(社员|成员)(号|编号)?|编号")
_POINTS: Final = ("points", "数量", "点数")
_TOTAL: Final = re.compile(r"(grand )?totals?|sum|合计|总计")
_NUMBER: Final = re.compile(r"(?:[^\W\d_]+[ ./_-]*)?\d+(?:[/-]\d+)?")
"""A member number, also as the previous system wrote it: 14, M-0014 or 2019/014."""


class Patronage(NamedTuple):
    """The points of each member, and what was assumed in reading them."""

    points: dict[int, int]
    notes: list[Message]


def parse_measure(text: str) -> str:
    """Return the name of a measure as it is noted.

    Raises:
        Failure: it is none.
    """
    try:
        return name_measure(text)
    except Unreadable as bad:
        raise _refused([SENTENCE_ABOUT(subject=text[:40], text=as_message(bad))]) from None


def read_points(path: Path, measure: str, decimals: int, check_names: CheckNames | None = None) -> Patronage:
    """Read the points of each member, in units of so many decimals.

    Args:
        check_names: compares the names that stand beside the member numbers.

    Raises:
        Failure: with all rows that cannot be read.
        BadInput: the file cannot be opened.
    """
    sheet = _load(path, measure)
    first, columns = _find_columns(sheet, measure)
    rows = [
        (n, row, get_cell(row, columns[0]), get_cell(row, columns[1]))
        for n, row in zip(sheet.numbers[first:], sheet.rows[first:], strict=True)
    ]
    amounts = Amounts([cell for *__, cell in rows], is_comma_grouping=sheet.separator == ",")
    width = len(sheet.rows[first - 1]) if first else len(columns)
    found: dict[int, int] = {}
    problems: list[str] = []
    for number, row, who, cell in rows:
        try:
            if number in sheet.hidden:
                raise Unreadable(lists.HIDDEN_ROW)
            if len(row) > width:
                raise Unreadable(_("it has more cells than the table has columns"))
            _add_row(found, row, who, 0 if cell is None else _read_units(cell, amounts, decimals))
        except Unreadable as bad:
            problems.append(_say_row(sheet, number, as_message(bad)))
    if problems or not found:
        raise _refused(problems or [_("{file} has no rows.", file=path.name)])
    notes = _compare_names(sheet, first, columns[0], check_names) if check_names and first else []
    members = [
        (number, _spell_member(who), cell) for number, row, who, cell in rows if not _is_total(row, who)
    ]
    return Patronage(found, [*_list_notes(members), *notes])


def _say_row(sheet: Sheet, number: int, why: Message) -> Message:
    return SENTENCE_ABOUT(subject=_("{file}, row {n}", file=sheet.file, n=number), text=why)


def _compare_names(sheet: Sheet, first: int, column: int, check_names: CheckNames) -> list[Message]:
    """Refuse names that are not those of their member numbers; returns a note if some cannot be checked."""
    names = lists.find_name_columns(sheet.rows[first - 1], column)
    rows = {
        number: (member, name)
        for number, row in zip(sheet.numbers[first:], sheet.rows[first:], strict=True)
        if (member := _parse_member(get_cell(row, column))) and (name := lists.read_name(row, names))
    }
    verdicts = dict(zip(rows, check_names(list(rows.values())), strict=True))
    if wrong := [
        _say_row(sheet, number, why) for number, why in verdicts.items() if isinstance(why, Message)
    ]:
        raise _refused(wrong)
    unchecked = [number for number, verdict in verdicts.items() if verdict is None]
    note = _("The name could not be compared with the member directory in row {rows}.")
    return [note(rows=list_some(unchecked))] if unchecked else []


def _list_notes(rows: list[tuple[int, str, Cell]]) -> Iterator[Message]:
    if empty := [number for number, _member, cell in rows if cell is None]:
        yield _("An empty cell counts as 0, in row {rows}.", rows=list_some(empty))
    if old := next((member for _number, member, _cell in rows if not member.isdecimal()), None):
        yield _(
            "Member numbers are read by their digits, such as {old} as {new}. For a member who got another "
            "number in the import, use the new one.",
            old=old.upper(),
            new=parse_digits(old),
        )


def _spell_member(who: Cell) -> str:
    return unwrap(fold_name(show(who))).removesuffix(".0")


def _parse_member(who: Cell) -> int:
    """Return the number that the import gives a member by default; 0 if a cell is no member number."""
    text = _spell_member(who)
    return parse_digits(text) if _NUMBER.fullmatch(text) and not _TOTAL.match(text) else 0


def _is_total(row: Row, who: Cell) -> bool:
    return not _parse_member(who) and any(_TOTAL.fullmatch(_fold(cell)) for cell in row)


def _add_row(found: dict[int, int], row: Row, who: Cell, points: int) -> None:
    member = _parse_member(who)
    if _is_total(row, who):
        if points != sum(found.values()):
            raise Unreadable(_("the total is not the sum of the rows above"))
    elif not 0 < member <= UINT32_MAX:
        raise Unreadable(_('"{text}" is not a member number', text=_spell_member(who)[:40]))
    elif member in found:
        raise Unreadable(_("member {n} also appears in an earlier row", n=member))
    else:
        found[member] = points


def _read_units(cell: Cell, amounts: Amounts, decimals: int) -> int:
    if isinstance(number := amounts.read(cell), Message):
        raise Unreadable(number)
    text, units = show(cell)[:40], numbers.compute_units(number, number.mark, decimals)
    if units is None or not 0 <= units <= AMOUNT_MAX:
        raise Unreadable(
            _(
                '"{text}" is not a non-negative number with at most {decimals} decimals (--decimals)',
                text=text,
                decimals=decimals,
            )
        )
    return units


def _fold(cell: Cell) -> str:
    return " ".join(re.sub(r"[_.:#-]", " ", fold_name(show(cell))).split())


def _find_columns(sheet: Sheet, measure: str) -> tuple[int, tuple[int, int]]:
    """Return the place of the first row of points, and the columns of member and points."""
    for place, row in enumerate(sheet.rows):
        if len(found := list(_list_headings(row, measure))) == 1:
            return place + 1, found[0]
    if all(len(row) == 2 for row in sheet.rows) and all(
        map(numbers.is_number, sheet.rows[0] if sheet.rows else ())
    ):
        return 0, (0, 1)
    why = _(
        '{file} has no row with one heading "member" and one heading "points" or "{measure}".',
        file=sheet.file,
        measure=measure,
    )
    raise _refused([why])


def _list_headings(row: Row, measure: str) -> Iterator[tuple[int, int]]:
    """List the pairs of columns that a row can head; "member" goes ahead of a running "No."."""
    names = {at: _fold(cell) for at, cell in enumerate(row) if cell is not None}
    members = [at for at, name in names.items() if _MEMBER.fullmatch(name)]
    members = [at for at in members if re.match("member|社员|成员", names[at])] or members
    points = [at for at, name in names.items() if name in (*_POINTS, _fold(measure))]
    return ((one, other) for one in members for other in points)


def _load(path: Path, measure: str) -> Sheet:
    try:
        filled = lists.load_sheets(
            path.name, read_file(path), (("member", "memberno", *_POINTS, fold(measure)),)
        )
        if len(filled) != 1:
            raise sheets.Unreadable("file.kind", _("it must have exactly one sheet with data"))
    except sheets.Unreadable as bad:
        raise _refused([SENTENCE_ABOUT(subject=path.name, text=bad.text)]) from None
    return filled[0]


def _refused(problems: Sequence[str]) -> Failure:
    more = len(problems) - PROBLEMS_SHOWN
    rest = [_("and {more:,} more.", more=more)] if more > 0 else []
    why = join_messages([*problems[:PROBLEMS_SHOWN], *rest], "\n")
    return Failure(
        NOTHING_SIGNED,
        why,
        _("correct it, then run the command again"),
        "year.points",
        Exit.USAGE,
    )
