"""Read statements from the sheets of a workbook or from a CSV file."""

import re
from collections.abc import Iterator
from typing import Final

from node.client.statements import providers
from node.client.statements.cells import Amounts, Days
from node.client.statements.checks import Findings, Refusal, check_count, quote
from node.client.statements.headings import (
    MONEY,
    Layout,
    find_layout,
    name_currency,
    name_row,
    read_cell_day,
    refuse_columns,
)
from node.client.statements.model import Entry, Problem, Statement
from node.client.statements.periods import find_period
from node.client.statements.references import find_references
from node.client.statements.sides import Sides
from node.client.statements.table_balances import settle_balances
from node.client.statements.table_rows import Contents, Line, Rows
from node.common.i18n.message import _
from node.common.spreadsheets.headings import HEAD_ROWS_MAX
from node.common.spreadsheets.numbers import fits_currency, is_number
from node.common.spreadsheets.sheets import Sheet, get_cell, read_cell

_FILLER: Final = re.compile(r"[-/ ]*")
"""What banks write into a cell that has nothing."""


def read_tables(sheets: list[Sheet], findings: Findings, *, is_ended: bool = True) -> None:
    """Add a statement for each sheet that has one.

    Args:
        is_ended: whether a text file ends with a line end.

    Raises:
        Refusal: no sheet is a statement, or one is damaged.
    """
    check_count(sum(len(sheet.rows) for sheet in sheets))
    for sheet in sheets:
        if layout := find_layout(sheet, findings.options):
            findings.format = layout.format
            _Table(sheet, layout, findings).read(is_ended)
        elif (at := _find_entry(sheet)) is not None:
            findings.format = findings.format or "table"
            raise refuse_columns(name_row(sheet, at))
    if findings.format is None and any(
        len(row) > 1 for sheet in sheets for row in sheet.rows[:HEAD_ROWS_MAX]
    ):
        raise refuse_columns("")


def _find_entry(sheet: Sheet) -> int | None:
    """Return a row that looks like an entry, in a sheet without known headings."""
    for at, row in enumerate(sheet.rows[: 2 * HEAD_ROWS_MAX]):
        if any(map(is_number, row)) and any(
            not is_number(cell) and read_cell_day(sheet, cell) for cell in row
        ):
            return at
    return None


class _Table:
    """Reads the statement on one sheet."""

    def __init__(self, sheet: Sheet, layout: Layout, findings: Findings) -> None:
        self._sheet, self._layout, self._findings = sheet, layout, findings
        self._amounts = Amounts(sheet, layout)
        self._figures = {layout.columns.get(name) for name in ("day", "time", "account", *MONEY)}

    def read(self, is_ended: bool) -> None:
        sheet, layout = self._sheet, self._layout
        end = providers.find_end(sheet, layout)
        days = Days(sheet, layout, self._findings.options.dates)
        rows = Rows(sheet, layout, days, self._amounts)
        contents = rows.read(end, is_ended=is_ended)
        if layout.format != "table":
            providers.complete_contents(sheet, layout, contents, self._amounts, end)
        first_day, last_day = find_period(sheet, layout, contents.lines, days.order)
        Sides(sheet, layout, contents.lines).sign()
        lines, opening, closing, mismatch = settle_balances(sheet, layout, contents)
        rows.check_footers(opening, closing)
        account = self._find_account(contents)
        if layout.format == "mpesa":
            account = account and providers.name_mpesa_account(sheet, layout, account)
            mismatch = mismatch and providers.explain_mpesa_mismatch(sheet, layout, lines, mismatch)
        entries = tuple(self._make_entry(line) for line in lines if line.amount)
        skipped = contents.skipped + sum(bool(line.amount) for line in contents.lines) - len(entries)
        statement = Statement(
            account, None, opening, closing, entries, skipped, first_day=first_day, last_day=last_day
        )
        self._findings.add(statement, self._find_currencies(contents), mismatch)

    def _get(self, line: Line, name: str) -> str:
        column = self._layout.columns.get(name)
        text = "" if column is None else read_cell(get_cell(self._sheet.rows[line.at], column))
        return "" if _FILLER.fullmatch(text) else text

    def _make_entry(self, line: Line) -> Entry:
        sheet, layout = self._sheet, self._layout
        row = sheet.rows[line.at]
        more = [read_cell(cell) for at in line.more for cell in sheet.rows[at] if isinstance(cell, str)]
        cells = ["" if column in self._figures else read_cell(cell) for column, cell in enumerate(row)]
        texts = [cells[column] for column in layout.texts if column < len(cells)]
        others = [cell for column, cell in enumerate(cells) if column not in layout.texts]
        entry = Entry(
            line.day,
            line.amount,
            find_references(*texts, *more, *others),
            bank_ref=self._get(line, "reference") or None,
            party=self._get(line, "party") or None,
            party_account=self._get(line, "party_account") or None,
            text=" ".join(text for text in dict.fromkeys([*texts, *more]) if not _FILLER.fullmatch(text)),
            balance=line.balance,
        )
        return entry if layout.format == "table" else providers.complete_entry(entry, sheet, layout, line.at)

    def _list_stated(self, contents: Contents, name: str) -> Iterator[str]:
        """Yield what the title rows and a column of the table give as the account or the currency."""
        yield from filter(None, contents.facts.get(name, ()))
        if name in self._layout.columns:
            yield from filter(None, dict.fromkeys(self._get(line, name) for line in contents.lines))

    def _find_account(self, contents: Contents) -> str | None:
        in_column = {self._get(line, "account") for line in contents.lines} - {""}
        if len(in_column) > 1:
            text = _("The table has entries of several accounts. Download each account separately.")
            raise Refusal("format", "", text)
        return next(self._list_stated(contents, "account"), None)

    def _find_currencies(self, contents: Contents) -> set[str]:
        stated = {name_currency(text.upper()) or text for text in self._list_stated(contents, "currency")}
        signs = self._amounts.signs
        codes = stated | set(self._layout.units) | set(filter(None, map(name_currency, signs)))
        given = self._findings.options.currency
        if not codes and self._layout.format in providers.CURRENCIES:
            codes = {
                given
                if given and self._layout.format == "mpesa"
                else providers.CURRENCIES[self._layout.format]
            }
        code = min(codes, default=given or "").upper()
        for sign in sorted(signs):
            if code and not name_currency(sign) and not fits_currency(sign, code):
                text = _("The statement is in {code}, not in {given}.", code=quote(sign), given=code)
                self._findings.report(Problem("currency", "", text))
        return codes
