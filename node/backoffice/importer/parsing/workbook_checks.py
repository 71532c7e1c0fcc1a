"""What concerns a workbook as a whole: whether its formulas were calculated, and its look-up sheets."""

from typing import Final

from node.backoffice.importer.parsing.findings import Choice, Finding
from node.backoffice.importer.parsing.questions import Findings
from node.common.i18n.message import _
from node.common.spreadsheets.cell_refs import CellRef
from node.common.spreadsheets.headings import HEAD_ROWS_MAX
from node.common.spreadsheets.sheets import Sheet, show

BLANK_FORMULAS_MIN: Final = 2
"""So many formulas, none of which has a result other than 0, are asked about; a single one may be a check."""

RECALCULATE: Final = _(
    "open the workbook, set calculation to automatic, recalculate everything (Ctrl+Alt+F9 in Excel, "
    "Ctrl+Shift+F9 in LibreOffice) and save it"
)


def check_formulas(file: str, sheets: list[Sheet], inquiry: Findings) -> None:
    """Explain formulas without a result, and ask about results that may only be placeholders.

    Programs that write workbooks do not calculate, and many store 0 as the result of every formula.
    """
    place = CellRef(file)
    if count := sum(sheet.formulas.uncalculated for sheet in sheets):
        text = _(
            "formulas that have not been calculated: {count:,}; if their values are needed, {advice}",
            count=count,
            advice=RECALCULATE,
        )
        inquiry.note("formula.uncalculated", place, text)
    count = sum(sheet.formulas.blank for sheet in sheets)
    if count < BLANK_FORMULAS_MIN or any(sheet.formulas.filled for sheet in sheets):
        return
    text = _(
        "none of its {count:,} formulas appears to have been calculated; are the stored results correct?",
        count=count,
    )
    choices = [
        Choice("right", _("yes, they stay the same after a full recalculation")),
        Choice("wrong", RECALCULATE),
    ]
    if inquiry.ask(Finding("formula.results", place, text), choices, (file, count)) == "wrong":
        inquiry.refuse("formula.results", place, RECALCULATE)


def drop_lookup_sheets(file: str, sheets: list[Sheet], inquiry: Findings) -> list[Sheet]:
    """Leave out the sheets that only fill the drop-down lists of a Mifos or Fineract template."""
    vocabulary = inquiry.vocabulary
    others = [
        sheet
        for sheet in sheets
        if not any(vocabulary.is_fineract([*map(show, row)]) for row in sheet.rows[:HEAD_ROWS_MAX])
    ]
    names = [sheet.name for sheet in others if vocabulary.find_word("sheet", sheet.name) == "lookup"]
    if len(others) == len(sheets) or not names:
        return sheets
    text = _("these look-up sheets of a Mifos or Fineract template are skipped")
    inquiry.note("sheet.lookup", CellRef(file), text, ", ".join(names), sheets=names)
    return [sheet for sheet in sheets if sheet.name not in names]
