"""Open the files of a folder as sheets, and refuse those that cannot be read here."""

import re
from collections.abc import Iterator
from pathlib import Path
from typing import Final

from node.backoffice.importer.parsing.findings import Choice, Finding
from node.backoffice.importer.parsing.questions import Findings
from node.backoffice.importer.parsing.workbook_checks import check_formulas, drop_lookup_sheets
from node.common.i18n.message import _
from node.common.i18n.shared_messages import SENTENCE_ABOUT
from node.common.i18n.translation import as_message
from node.common.parsing import BadInput
from node.common.spreadsheets.cell_refs import CellRef, printable
from node.common.spreadsheets.sheets import Sheet, Unreadable
from node.common.spreadsheets.text_files import list_encodings, read_text
from node.common.spreadsheets.workbook_files import is_workbook, open_workbook

FILE_BYTES_MAX: Final = 64_000_000

_TEXTS: Final = (".csv", ".tsv", ".txt")
_NOT_INPUT: Final = re.compile(
    r"(?i)\..*|~\$.*|thumbs\.db|desktop\.ini|parallel(?:\.csv)?|opening\.(?:codes|decision)|letters\.printed|"
    r".*\.(?:toml|json|book|sealed)",
    re.DOTALL,
)
"""What we write into the folder ourselves, and what systems and office programs leave there."""
_START_BYTES: Final = 4_096


def is_input(name: str) -> bool:
    """Return whether a file of this name is taken for a part of the old books."""
    return not _NOT_INPUT.fullmatch(name)


def list_input(folder: Path) -> list[Path]:
    """Return what people put into a folder, in order of name.

    Raises:
        BadInput: `books.folder`: it cannot be listed.
    """
    try:
        return sorted(path for path in folder.iterdir() if is_input(path.name))
    except OSError as failure:
        raise BadInput(
            "books.folder",
            _("The folder cannot be read."),
            SENTENCE_ABOUT(subject=printable(str(folder)), text=as_message(failure.strerror)),
            _("put the files into one folder, and specify that folder"),
        ) from None


def load_sheets(folder: Path, inquiry: Findings, head: int | None = None) -> Iterator[Sheet]:
    """Yield the sheets of all files.

    Args:
        head: so many rows of each are enough.
    """
    for path in list_input(folder):
        name = path.name.encode(errors="replace").decode()
        if path.is_dir():
            inquiry.skip(
                "folder",
                CellRef(name),
                _("this is a folder; the files in it are not read"),
            )
            continue
        try:
            yield from _load(path, name, inquiry, head)
        except Unreadable as refusal:
            inquiry.refuse(refusal.code, CellRef(name), refusal.text)
            inquiry.has_gaps = True


def _load(path: Path, name: str, inquiry: Findings, head: int | None) -> list[Sheet]:
    suffix = path.suffix.lower()
    if suffix not in (*_TEXTS, ".xlsx", ".xls") or not path.is_file():
        raise _other_kind()
    data = _read_bytes(path)
    if suffix == ".xlsx" or is_workbook(data):
        sheets = open_workbook(name, data, head)
        check_formulas(name, sheets, inquiry)
        return drop_lookup_sheets(name, sheets, inquiry)
    # Many systems export a web page, or text with tabs, under the name of a workbook.
    is_tabbed = b"\t" in data[:_START_BYTES] and not re.match(rb"[^\w<]*<", data[:_START_BYTES])
    if data.startswith(b"%PDF") or (suffix == ".xls" and not is_tabbed):
        raise _other_kind()
    encoding = _choose_encoding(name, data, inquiry)
    if encoding is None:
        inquiry.has_gaps = True
        return []
    return [read_text(name, data, encoding, inquiry.vocabulary.is_heading, head)]


def _read_bytes(path: Path) -> bytes:
    try:
        with path.open("rb") as file:
            data = file.read(FILE_BYTES_MAX + 1)
    except OSError as failure:
        reason = as_message(failure.strerror)
        raise Unreadable("file.kind", _("it cannot be opened: {reason}", reason=reason)) from None
    if len(data) > FILE_BYTES_MAX:
        raise Unreadable(
            "file.size",
            _("it is larger than {most:,} bytes; split it", most=FILE_BYTES_MAX),
        )
    return data


def _choose_encoding(name: str, data: bytes, inquiry: Findings) -> str | None:
    readings = list_encodings(data)
    if len(readings) == 1:
        return next(iter(readings))
    text = _("which encoding shows the text correctly?")
    choices = [Choice(encoding, shown=words) for encoding, words in readings.items()]
    answer = inquiry.ask(Finding("text.encoding", CellRef(name), text), choices, data[:200].splitlines()[0])
    return None if answer is None else str(answer)


def _other_kind() -> Unreadable:
    return Unreadable(
        "file.kind",
        _(
            "only Excel workbooks (.xlsx, .xls) and text (.csv, .tsv, .txt) can be read; open it and save it "
            "as "
            ".xlsx or .csv, or remove it from the folder"
        ),
    )
