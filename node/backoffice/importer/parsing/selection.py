"""Find the tables of a folder that count: those of the cut-over day, and one of each kind."""

from collections.abc import Iterator, Sequence
from datetime import date
from itertools import islice
from pathlib import Path
from typing import Final

from node.backoffice.importer.parsing.column_fields import (
    AMOUNTS,
    CONTACTS,
    IGNORE,
    OPEN,
    Column,
    Kind,
    assign_columns,
)
from node.backoffice.importer.parsing.findings import Choice, Finding
from node.backoffice.importer.parsing.input_files import load_sheets
from node.backoffice.importer.parsing.layout import Layout, find_layouts
from node.backoffice.importer.parsing.member_list import read_names
from node.backoffice.importer.parsing.product_names import name_in_title
from node.backoffice.importer.parsing.questions import Findings
from node.backoffice.importer.parsing.table_rows import SortedRows, sort_rows
from node.backoffice.importer.parsing.typed_table import Table
from node.common.i18n.message import _
from node.common.spreadsheets.cell_refs import CellRef
from node.common.spreadsheets.headings import fold
from node.common.spreadsheets.numbers import fits_currency, is_number
from node.common.spreadsheets.sheets import Sheet, get_cell, show

_ALL: Final = "all"
_OWNED: Final = ("shares.count", "shares.value", "savings.balance", "entry.amount", "member.balance")
_DIFFERENCES_SHOWN: Final = 5


def select_tables(folder: Path, inquiry: Findings, wanted: Sequence[Kind]) -> dict[Table, SortedRows]:
    """Return the tables that count, with their rows sorted."""
    found: dict[Table, SortedRows] = {}
    for sheet in load_sheets(folder, inquiry):
        layouts = list(find_layouts(sheet, inquiry.vocabulary))
        if not layouts:
            _leave_out(sheet, inquiry)
        if layouts and sheet.is_hidden:
            inquiry.note(
                "sheet.hidden",
                sheet.place(),
                _("this sheet is hidden, but was read"),
            )
        for layout in layouts:
            if _is_of_the_day(layout, inquiry) and (one := _make_table(layout, inquiry, wanted)):
                found[one[0]] = one[1]
    for rivals in _group_rivals(list(found)):
        chosen = _choose(rivals, inquiry)
        for table in rivals:
            if table not in chosen and not _use_as_register(table, chosen[0]):
                del found[table]
    for table in found:
        _check_currency(table)
    return found


def _leave_out(sheet: Sheet, inquiry: Findings) -> None:
    if sum(any(map(is_number, show(row[0]).split()[-1:])) for row in sheet.rows[:100]) > 3:
        text = _(
            "it contains numbers, but no columns were found; save it with commas or tabs between the columns"
        )
        inquiry.refuse("file.kind", sheet.place(), text)
        inquiry.has_gaps = True
    else:
        inquiry.skip("no table", sheet.place(), _("no table was found here"))


def _is_of_the_day(layout: Layout, inquiry: Findings) -> bool:
    cut_over = inquiry.given.cut_over
    days = layout.list_days(cut_over.year)
    if days and cut_over not in days:
        day: date = min(days, key=lambda one: abs(one - cut_over))
        text = _("skipped: it is dated {day}, but the cut-over day is {cut_over}", day=day, cut_over=cut_over)
        inquiry.note("day.other", layout.sheet.place(), text, day=day.isoformat())
    return not days or cut_over in days


def _make_table(layout: Layout, inquiry: Findings, wanted: Sequence[Kind]) -> tuple[Table, SortedRows] | None:
    sheet = layout.sheet
    kind, columns = assign_columns(layout, inquiry, wanted)
    if kind is not None and kind not in wanted:
        inquiry.skip(
            "another kind",
            sheet.place(),
            _("this kind of table was not requested"),
        )
        return None
    table = Table(layout, kind or Kind.MEMBERS, columns, inquiry)
    is_open = bool(table.list_columns(OPEN))
    if kind is None and not is_open:
        if any(column.field in AMOUNTS and layout.body for column in columns):
            text = _(
                "it contains amounts, but no column shows whose they are; add headings such as Member No"
            )
            inquiry.refuse("table.kind", sheet.place(rows=(sheet.numbers[layout.heading],)), text)
            inquiry.has_gaps = True
        else:
            inquiry.skip("no table", sheet.place(), _("no table was found here"))
        return None
    if above := sheet.numbers[layout.top : layout.heading]:
        inquiry.skip("title", sheet.place(rows=tuple(above)), _("above the headings"))
    rows = sort_rows(table)
    if is_open:
        table.doubt()
        inquiry.has_gaps |= kind is None
    return (table, rows) if kind is not None and table.rows else None


def _list_topics(table: Table) -> set[object]:
    """Return what a table tells, so that two that tell the same are found."""
    if table.kind in (Kind.ACCOUNTS, Kind.INSTALMENTS, Kind.FUNDS, Kind.BUDGET):
        return {table.kind}
    fields = {column.field for column in table.columns} - {IGNORE, OPEN, "serial", *CONTACTS}
    if table.kind is Kind.SECURITY:
        return {(table.kind, field) for field in fields & {"guarantor", "guarantor.amount", "collateral"}}
    topics: set[object] = {Kind.LOANS} if table.kind in (Kind.LOANS, Kind.MEMBERS_AND_LOANS) else set()
    topics.update(topic for column in table.columns for topic in _list_owned(table, column))
    return topics or ({frozenset(fields)} if "member.number" in fields else set())


def _list_owned(table: Table, column: Column) -> set[object]:
    """Return what members own according to a column: shares, a free balance, or savings of some products."""
    if column.field not in _OWNED:
        return set()
    if column.field.startswith(("shares", "member")):
        return {column.field.partition(".")[0]}
    names = table.inquiry.given.savings_products
    products = set(table.texts(table.find("savings.product"))) - {""}
    said = column.name or name_in_title(table, names) or (names[0] if len(names) == 1 else column.heading)
    return {("savings", fold(name)) for name in products or [said]}


def _group_rivals(tables: list[Table]) -> Iterator[list[Table]]:
    groups: list[tuple[set[object], list[Table]]] = []
    for table in tables:
        topics = _list_topics(table)
        group = next((one for one in groups if one[0] & topics and _are_alike(one[1][0], table)), None)
        if group:
            group[0].update(topics)
            group[1].append(table)
        else:
            groups.append((topics, [table]))
    return (rivals for _, rivals in groups if len(rivals) > 1)


def _are_alike(one: Table, other: Table) -> bool:
    return one.kind is other.kind or {one.kind, other.kind} <= {Kind.MEMBERS, Kind.SAVINGS, Kind.ENTRIES}


def _use_as_register(table: Table, chosen: Table) -> bool:
    """Keep a register whose amounts another table gives, without those columns; return whether it is one."""
    if table.kind is not Kind.MEMBERS or not table.find("member.joined") or chosen.find("member.joined"):
        return False
    told = _list_topics(chosen)
    table.columns = [
        one for one in table.columns if told.isdisjoint(_list_owned(table, one)) and one.field != "total"
    ]
    return True


def _choose(rivals: list[Table], inquiry: Findings) -> list[Table]:
    """Ask which of several tables of one kind counts; until that is answered, the first does."""
    first = rivals[0]
    is_one_file = all(table.sheet.file == first.sheet.file for table in rivals)
    labels: list[str] = []
    for table in rivals:
        sheet = table.sheet
        label = (
            sheet.name
            if is_one_file and sheet.name
            else f"{sheet.file}!{sheet.name}"
            if sheet.is_named
            else sheet.file
        )
        labels.append(f"{label}!{table.numbers[0]}" if label in labels else label)
    choices = [
        Choice(label, _("{count:,} rows", count=len(table.rows)))
        for label, table in zip(labels, rivals, strict=True)
    ]
    keys = [set(_list_keys(table)) for table in rivals]
    if sum(map(len, keys)) == len(set[str]().union(*keys)):
        choices.append(Choice(_ALL, _("all of them: no row appears in more than one")))
    text = _("there are several tables of the same kind for the same day: which should be used?")
    shown = "; ".join(islice(_list_differences(*rivals[:2]), _DIFFERENCES_SHOWN))
    finding = Finding(
        "sheet.which", CellRef(first.sheet.file), text, shown, {"sheets" if is_one_file else "files": labels}
    )
    answer = inquiry.ask(finding, choices, labels, key=",".join(labels))
    inquiry.is_undecided |= answer is None
    if answer == _ALL:
        return rivals
    chosen = rivals[labels.index(str(answer))] if answer else first
    for table in rivals if answer else ():
        if table is not chosen:
            inquiry.skip(
                "another table counts",
                table.sheet.place(),
                _("another table is used instead"),
            )
    return [chosen]


def _list_keys(table: Table) -> list[str]:
    fields = ("loan.number", "account.code", "account.name", "line.name", "member.number", "fund.name")
    column = next(filter(None, map(table.find, fields)), None)
    return table.texts(column) if column else read_names(table)


def _list_differences(one: Table, other: Table) -> Iterator[str]:
    """Yield the cells in which two tables differ, and the rows that only one has."""
    positions = {key: at for at, key in reversed(list(enumerate(_list_keys(other))))}
    pairs = [
        (mine, theirs)
        for mine in one.columns
        for theirs in other.columns
        if fold(mine.heading) == fold(theirs.heading)
    ]
    for at, key in enumerate(_list_keys(one)):
        twin = positions.pop(key, None)
        if twin is None:
            yield f"{key} / -"
        for mine, theirs in pairs if twin is not None else ():
            texts = one.format_cell(mine, at), show(get_cell(other.rows[twin or 0], theirs.index))
            if texts[0] != texts[1]:
                yield f"{one.place(mine, at).cells[0]} {texts[0]} / {texts[1]}"
    yield from (f"- / {key}" for key in positions)


def _check_currency(table: Table) -> None:
    """Refuse amounts whose heading or row names another currency than that of the books."""
    asset = table.inquiry.given.asset
    text = _("this currency is not {asset}", asset=asset)
    for column in table.list_columns("currency"):
        for at, code in enumerate(table.texts(column)):
            if not fits_currency(code, asset):
                table.refuse_cell("cell.currency", column, at, text)
