"""Read a statement file of any format. The content decides the format, never the name of the file."""

import re
from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from typing import Final

from node.client.statements import archives, camt, headings, ofx, swift, tables
from node.client.statements.checks import (
    Findings,
    Refusal,
    check_count,
    name_line,
    refuse_cut_off,
    refuse_doctype,
)
from node.client.statements.model import Options, Problem, Reading
from node.common.i18n.message import Message, _
from node.common.spreadsheets import text_files, workbook_files
from node.common.spreadsheets.cell_refs import printable
from node.common.spreadsheets.sheets import Budget, Unreadable

FILE_BYTES_MAX: Final = 64_000_000
DOWNLOAD_BYTES_MAX: Final = 64_000_000
"""Of all files that are read together, with each archive as it is unpacked."""
DOWNLOAD_FILES_MAX: Final = 1_000
"""Of the files that an officer gives at once: more than two years of daily files."""

_HEAD_CHARACTERS: Final = 20_000
_DECLARED_ENCODING: Final = re.compile(rb"""<\?xml[^>]{0,60}encoding=["']([\w-]{1,20})["']""")
_SINGLE_BYTE: Final = re.compile(r"(?i)iso-8859-[0-9]{1,2}|windows-125[0-8]")
_NO_OPTIONS: Final = Options()
_CODES: Final = {"file.size": "too_large", "file.columns": "columns"}
_WHAT_WORKS: Final = _("Download the statement as camt.053, MT940, OFX, CSV or Excel.")


def read_statement_file(path: Path, options: Options = _NO_OPTIONS) -> Reading:
    """Read a file as `read_statements` does. A file that is too large is refused without being read.

    Raises:
        OSError: it cannot be opened.
    """
    if path.stat().st_size > FILE_BYTES_MAX:
        return _refuse_large()
    with path.open("rb") as file:
        return read_statements(file.read(FILE_BYTES_MAX + 1), options)


def read_statements(data: bytes, options: Options = _NO_OPTIONS) -> Reading:
    """Return the statements in a file or a zip archive, and its problems. No content raises an exception."""
    if len(data) > FILE_BYTES_MAX:
        return _refuse_large()
    readings = read_download([data], options)
    formats = dict.fromkeys(one.format for one in readings if one.format)
    problems = tuple(problem for one in readings for problem in one.problems)
    return Reading(
        ", ".join(formats) or None, problems, tuple(one for some in readings for one in some.statements)
    )


def read_download(files: Iterable[bytes], options: Options, currency: str | None = None) -> list[Reading]:
    """Read files and the files in archives, within limits for all of them together.

    Args:
        currency: counts where neither a file nor the options name one.
    """
    readings: list[Reading] = []
    budget, count = Budget(), 0
    try:
        for name, data in _walk_files(files):
            before, reading = replace(budget), _read_file(data, options, budget)
            if currency and not options.currency and any(one.code == "currency" for one in reading.problems):
                del reading
                reading = _read_file(data, replace(options, currency=currency), budget := before)
            check_count(count := count + sum(max(1, len(one.entries)) for one in reading.statements))
            problems = tuple(_place(one, name) for one in reading.problems)
            readings.append(replace(reading, problems=problems, is_from_archive=bool(name)))
    except (Refusal, Unreadable) as bad:
        readings.append(Reading(None, (describe_refusal(bad),)))
    return readings


def _walk_files(files: Iterable[bytes]) -> Iterator[tuple[str, bytes]]:
    room = DOWNLOAD_BYTES_MAX
    for file in files:
        for name, data in archives.unpack(file, room):
            if (room := room - len(data)) < 0:
                text = _("The files have more than {size:,} bytes in all. Import a shorter period.")
                raise Refusal("too_large", "", text(size=DOWNLOAD_BYTES_MAX))
            yield name, data


def _place(problem: Problem, name: str) -> Problem:
    """Return a problem with the name of its file in an archive."""
    if not name:
        return problem
    file = printable(name[-100:])
    return replace(
        problem, where=_("{file}, {where}", file=file, where=problem.where) if problem.where else file
    )


def _read_file(data: bytes, options: Options, budget: Budget) -> Reading:
    findings = Findings(options)
    try:
        _read(data, findings, budget)
    except (Refusal, Unreadable) as bad:
        return Reading(findings.format, (describe_refusal(bad),))
    return findings.finish()


def describe_refusal(bad: Refusal | Unreadable) -> Problem:
    """Return the problem after which a file was not read any further."""
    if isinstance(bad, Refusal):
        return bad.problem
    return Problem(
        _CODES.get(bad.code, "damaged"), "", _("The file cannot be read: {reason}.", reason=bad.text)
    )


def _refuse_large() -> Reading:
    text = _("The file has more than {size:,} bytes. Download a shorter period.", size=FILE_BYTES_MAX)
    return Reading(None, (Problem("too_large", "", text),))


def _refuse_format(what: Message) -> Refusal:
    return Refusal("format", "", _("{what} {why}", what=what, why=_WHAT_WORKS))


def _read(data: bytes, findings: Findings, budget: Budget) -> None:
    if b"%PDF-" in data[:1024]:
        raise _refuse_format(_("A PDF file cannot be read."))
    if _is_archive(data):
        raise Refusal("format", "", _("This is an archive. Unpack it, and give the statement inside."))
    if workbook_files.is_workbook(data):
        sheets = workbook_files.open_workbook("", data, None, budget)
        return tables.read_tables([sheet for sheet in sheets if not sheet.is_hidden], findings)
    encodings = _list_encodings(data)
    text = data.decode(encodings[0], errors="replace").lstrip("\ufeff")
    head = text[:_HEAD_CHARACTERS].lstrip()
    if head.startswith("<") and (message := camt.find_format(head)):
        findings.format = message
        return camt.read_camt(text, findings)
    if ofx.is_ofx(head):
        findings.format = "ofx"
        return ofx.read_ofx(text, findings)
    if swift.is_mt940(head):
        findings.format = "mt940"
        return swift.read_mt940(text, findings)
    _check_is_table(head)
    is_ended = text.endswith(("\n", "\r", "\x1a"))
    del text
    encoding = text_files.choose_encoding(data, encodings, headings.is_heading)
    sheet = text_files.read_text("", data, encoding, headings.is_heading, None, budget)
    return tables.read_tables([sheet], findings, is_ended=is_ended)


def _is_archive(data: bytes) -> bool:
    if data.startswith(b"PK\x03\x04"):
        return b"xl/" not in data and b"[Content_Types].xml" not in data and b"mimetype" not in data[:60]
    return data.startswith((b"\x1f\x8b", b"Rar!\x1a", b"7z\xbc\xaf"))


def _list_encodings(data: bytes) -> list[str]:
    """Return the likely encodings. A text that is valid UTF-8 is UTF-8, whatever it declares."""
    likely = list(text_files.list_encodings(data)) or ["latin-1"]
    declared = _DECLARED_ENCODING.match(data)
    if declared and likely != ["utf-8"] and _SINGLE_BYTE.fullmatch(name := declared[1].decode()):
        with suppress(LookupError):
            b"<".decode(name)
            return [name]
    return likely


def _check_is_table(head: str) -> None:
    """Refuse a text that is none of the other formats and cannot be a table either."""
    if re.search(r"(?i)<html|<table|urn:schemas-microsoft-com:office:spreadsheet", head):
        text = _("This is a web page or an XML spreadsheet. Open it in a spreadsheet, and save it as .xlsx.")
        raise Refusal("format", "", text)
    if head.startswith("<") and "<!DOCTYPE" in head:
        raise refuse_doctype()
    if head.startswith((":20:", "{1:")) or (head.startswith("<") and re.search(r"camt\.05[234]", head)):
        raise refuse_cut_off()
    if not head or head.startswith(("<", "{")) or len(re.findall("[\x00-\x08]", head)) > len(head) // 50:
        raise _refuse_format(_("This file is not a statement."))
    if "\0" in head:
        text = _("The file contains a NUL character, which does not belong in a text. Download it again.")
        raise Refusal("damaged", name_line(head.count("\n", 0, head.index("\0")) + 1), text)
