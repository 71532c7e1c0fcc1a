"""The folder of a day's export: which day it is of, and the answers by which it is read."""

from datetime import date
from pathlib import Path
from typing import Final

from node.backoffice.importer.parsing.answers_file import ANSWERS_FILE
from node.backoffice.importer.parsing.reader import list_named_days
from node.backoffice.importer.parsing.synonyms import ACCOUNTS_FILE, HEADINGS_FILE
from node.backoffice.importer.reconcile.day_end import NOT_COMPARED
from node.common.errors import disk_errors
from node.common.files import write_new
from node.common.i18n.message import _
from node.common.parsing import BadInput, parse_date
from node.common.spreadsheets.cell_refs import list_some

ANSWER_FILES: Final = (ANSWERS_FILE, HEADINGS_FILE, ACCOUNTS_FILE)
"""What people have said of their files."""


def find_export_day(export: Path, typed: str, today: date) -> date:
    """Return the day that was typed, else the one that the files name, else today.

    Raises:
        BadInput: the typed day or the folder cannot be read, or the files name several days.
    """
    named = list_named_days(export, today)
    if typed:
        return parse_date(typed, today)
    days = set.intersection(*named) if named else {today}
    if len(days) != 1:
        raise BadInput(
            "cli.usage",
            NOT_COMPARED,
            _("the files give these dates: {days}.", days=list_some(sorted(set().union(*named)))),
            _("specify the date of the export: --day {today}", today=today),
        )
    return min(days)


def copy_answers(folder: Path, export: Path) -> None:
    """Give an export the answers of the loaded books, unless it has its own; `import resolve` adds more.

    Raises:
        OperationError: compare.disk.
    """
    with disk_errors("compare.disk", _("copy the answers")):
        for name in ANSWER_FILES:
            if (folder / name).exists() and not (export / name).exists():
                write_new(export / name, (folder / name).read_bytes())
