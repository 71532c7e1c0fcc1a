"""Read a statement file of any format. The content decides the format, never the name of the file."""

import re
from contextlib import suppress
from pathlib import Path
from typing import Final

from node.client.statements import camt, headings, ofx, swift, tables
from node.client.statements.checks import Findings, Refusal, name_line, refuse_cut_off, refuse_doctype
from node.client.statements.model import Options, Problem, Reading
from node.common.i18n.message import Message, _
from node.common.spreadsheets import text_files, workbook_files
from node.common.spreadsheets.sheets import Unreadable

FILE_BYTES_MAX: Final = 64_000_000

_HEAD_CHARACTERS: Final = 20_000
_DECLARED_ENCODING: Final = re.compile(rb"""<\?xml[^>]{0,60}encoding=["']([\w-]{1,20})["']""")
_SINGLE_BYTE: Final = re.compile(r"(?i)iso-8859-[0-9]{1,2}|windows-125[0-8]")
_NO_OPTIONS: Final = Options()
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
    """Return the statements in the bytes of a file, and its problems. No content raises an exception."""
    if len(data) > FILE_BYTES_MAX:
        return _refuse_large()
    findings = Findings(options)
    try:
        _read(data, findings)
    except Refusal as refusal:
        return Reading(findings.format, (refusal.problem,))
    except Unreadable as bad:
        code = "too_large" if bad.code == "file.size" else "damaged"
        text = _("The file cannot be read: {reason}.", reason=bad.text)
        return Reading(findings.format, (Problem(code, "", text),))
    return findings.finish()


def _refuse_large() -> Reading:
    text = _("The file has more than {size:,} bytes. Download a shorter period.", size=FILE_BYTES_MAX)
    return Reading(None, (Problem("too_large", "", text),))


def _refuse_format(what: Message) -> Refusal:
    return Refusal("format", "", _("{what} {why}", what=what, why=_WHAT_WORKS))


def _read(data: bytes, findings: Findings) -> None:
    if b"%PDF-" in data[:1024]:
        raise _refuse_format(_("A PDF file cannot be read."))
    if _is_archive(data):
        raise Refusal("format", "", _("This is an archive. Unpack it, and give the statement inside."))
    if workbook_files.is_workbook(data):
        sheets = workbook_files.open_workbook("", data)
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
    encoding = max(encodings, key=lambda one: _count_headings(data, one)) if encodings[1:] else encodings[0]
    sheet = text_files.read_text("", data, encoding, headings.is_heading, None)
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


def _count_headings(data: bytes, encoding: str) -> int:
    head = data[:_HEAD_CHARACTERS].decode(encoding, errors="replace")
    return sum(map(headings.is_heading, re.split(r'[,;\t|"\r\n]+', head)))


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
