"""Read a recorder's table of members' points, as people and spreadsheets save it.

The table has a column of member numbers and a column of points. Headings name them; a table of two columns
needs none. Titles may stand above it, and a total below it, which must be the sum.
"""

import re
from collections.abc import Iterator
from functools import partial
from pathlib import Path
from typing import Final, NamedTuple

from node.backoffice.importer.numbering import parse_digits
from node.backoffice.terms.notation import Unreadable
from node.backoffice.terms.surplus_files import name_measure
from node.common.failure import Exit, Failure
from node.common.i18n.message import Message, _, join_messages
from node.common.i18n.shared_messages import NOTHING_SIGNED, SENTENCE_ABOUT
from node.common.i18n.translation import as_message
from node.common.parsing import fold_name, read_file
from node.common.spreadsheets import numbers, sheets, text_files, workbook_files
from node.common.spreadsheets.cell_refs import list_some
from node.common.spreadsheets.sheets import Cell, Row, Sheet, get_cell, show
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


def read_points(path: Path, measure: str, decimals: int) -> Patronage:
    """Read the points of each member, in units of so many decimals.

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
    mark = _find_mark([cell for _, _, _, cell in rows], sheet.separator)
    width = len(sheet.rows[first - 1]) if first else len(columns)
    found: dict[int, int] = {}
    problems: list[str] = []
    for number, row, who, cell in rows:
        try:
            if len(row) > width:
                raise Unreadable(_("it has more cells than the table has columns"))
            _add_row(found, row, who, 0 if cell is None else _read_units(cell, mark, decimals))
        except Unreadable as bad:
            where = _("{file}, row {n}", file=path.name, n=number)
            problems.append(SENTENCE_ABOUT(subject=where, text=as_message(bad)))
    if problems or not found:
        raise _refused(problems or [_("{file} has no rows.", file=path.name)])
    members = [
        (number, _spell_member(who), cell) for number, row, who, cell in rows if not _is_total(row, who)
    ]
    return Patronage(found, list(_list_notes(members)))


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
    return numbers.unwrap(fold_name(show(who))).removesuffix(".0")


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


def _read_units(cell: Cell, mark: str, decimals: int) -> int:
    """Read points; `mark` is the decimal mark of the column, empty when nothing tells."""
    text, units = show(cell)[:40], None
    if isinstance(cell, float):
        units = numbers.convert_float(cell, decimals)
    elif cell is not None and (written := numbers.split_number(show(cell))) is not None:
        if (written.is_open and not mark) or written.mark not in ("", mark or written.mark):
            raise Unreadable(_("{text} is ambiguous; leave out the thousands separators", text=text))
        units = numbers.compute_units(written, written.mark or mark, decimals)
    if units is None or not 0 <= units <= AMOUNT_MAX:
        raise Unreadable(
            _(
                '"{text}" is not a non-negative number with at most {decimals} decimals (--decimals)',
                text=text,
                decimals=decimals,
            )
        )
    return units


def _find_mark(cells: list[Cell], separator: str) -> str:
    """Return the decimal mark that numbers prove; in a file of commas, 1,234 is what `coop` always reads."""
    written = [one for cell in cells if isinstance(cell, str) and (one := numbers.split_number(cell))]
    proven = next((one.mark for one in written if one.mark), "")
    return proven or ("." if separator == "," and not any("." in one.digits for one in written) else "")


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


def _is_heading(measure: str, text: str) -> bool:
    return bool(_MEMBER.fullmatch(_fold(text))) or _fold(text) in (*_POINTS, _fold(measure))


def _load(path: Path, measure: str) -> Sheet:
    data = read_file(path)
    try:
        if workbook_files.is_workbook(data):
            filled = [sheet for sheet in workbook_files.open_workbook(path.name, data) if not sheet.is_hidden]
            if len(filled) != 1:
                raise sheets.Unreadable(
                    "file.kind",
                    _("it must have exactly one sheet with data"),
                )
            return filled[0]
        # Numbers are the same in all encodings that are as likely.
        encoding = next(iter(text_files.list_encodings(data)), "utf-8")
        return text_files.read_text(path.name, data, encoding, partial(_is_heading, measure), None)
    except sheets.Unreadable as bad:
        raise _refused([SENTENCE_ABOUT(subject=path.name, text=bad.text)]) from None


def _refused(problems: list[str]) -> Failure:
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
