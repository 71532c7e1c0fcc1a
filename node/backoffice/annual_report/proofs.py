"""The file of proofs beside an annual report, and the check of a report against it.

The check reads the figures from the proven records and writes the report again. So it covers the numbers as
people see them, and also the words, styles and scripts that could show others in their place.
"""

import re
from html import unescape
from itertools import zip_longest
from pathlib import Path
from typing import Annotated, Final, Literal, NamedTuple

from msgspec import Meta, Struct

from node.backoffice.annual_report.figures import Basis, read_figures
from node.backoffice.annual_report.render import Sheet, make_sheet, render_html
from node.common.i18n.catalogue import list_languages
from node.common.i18n.message import Message, _
from node.common.i18n.vocabulary import choose_vocabulary
from node.common.parsing import BadInput
from protocol.chain.block import Header
from protocol.chain.genesis import Genesis
from protocol.errors import Code, Rejected
from protocol.merkle.proof import StateProof
from protocol.merkle.salts import is_private, verify_row

FILE_BYTES_MAX: Final = 64 * 1024 * 1024
"""Of a report, and of its proofs: some 10,000 records."""
_QUOTED_SIGNS: Final = 60


class ProvenRecord(Struct, frozen=True, array_like=True):
    """A key of the state with its value, or with none, and the proof of that."""

    key: bytes
    value: bytes | None
    page: bytes
    siblings: tuple[bytes, ...]


class Proofs(Struct, frozen=True, forbid_unknown_fields=True):
    """The file: JSON, with the records in base64 and what is signed as 0x-hex.

    Args:
        program: the version that wrote the report.
        name: of the co-op, as its maker calls it.
        seals: header, certificate and next record of each epoch that has ended.
    """

    format: Literal["coop-report/1"]
    program: Annotated[str, Meta(pattern="^[!-~]{1,32}$")]
    name: str
    language: str
    chinese_words: Literal["licensed", "mutual"]
    basis: Basis
    header: str
    certificate: str
    seals: list[tuple[str, str, str]]
    records: list[ProvenRecord]


class WrongNumber(NamedTuple):
    """A number that the page shows otherwise than the books have it; `shown` is None when it is missing."""

    mark: str
    label: str
    head: str
    shown: str | None
    proven: str


class WrongLine(NamedTuple):
    """A line of the file that differs otherwise, and both texts from a little before the difference."""

    line: int
    shown: str
    proven: str


def find_proofs_file(report: Path) -> Path:
    """Return the file that belongs beside a report."""
    return report.with_suffix(".proofs")


def render_report(proofs: Proofs, genesis: Genesis, header: Header) -> tuple[Sheet, str]:
    """Check the records against a header that is known to be final, and write the report that they give.

    From then on the process speaks the Chinese words of the report.

    Raises:
        Rejected: BAD_PROOF.
        OperationError: as `read_figures`; the language of the report has no catalogue on this machine.
    """
    if proofs.language not in list_languages():
        raise BadInput(
            "cli.bad_file",
            _("The report cannot be checked on this machine."),
            _("there is no catalogue for its language, {language!r}.", language=proofs.language[:20]),
            _("ask the co-op for its catalogue, and set COOPD_LOCALE to the directory that holds it"),
        )
    for one in proofs.records:
        if not verify_row(header.state_root, one.key, one.value, StateProof(one.page, one.siblings)):
            raise _unproven(_("a record does not match the ledger"))
    values = {one.key: one.value for one in proofs.records}

    def get(key: bytes) -> bytes | None:
        # No proof can show that a private row is absent, so the figures never rely on that.
        if key not in values or (values[key] is None and is_private(key)):
            raise _unproven(_("a record that the figures need is missing"))
        return values[key]

    choose_vocabulary(proofs.chinese_words)
    figures = read_figures(get, proofs.basis, genesis, header.time_ms // 1_000)
    sheet = make_sheet(figures, header.height, proofs.language)
    return sheet, render_html(sheet, proofs.name, header.genesis_hash, proofs.language)


def find_difference(shown: str, sheet: Sheet, proven: str) -> WrongNumber | WrongLine | None:
    """Return the first number of a page that is not that of a sheet; else any other difference."""
    cells = dict(reversed(re.findall(r' id="([A-Z]\d+-\d)"[^<>]*>([^<]*)<', shown)))
    for section in sheet.sections:
        for row in section.rows:
            for column, (head, cell) in enumerate(zip(section.heads, row.cells, strict=True)):
                found = cells.get(f"{row.mark}-{column}")
                if found is None or unescape(found) != cell:
                    return WrongNumber(row.mark, row.label, head, found and _quote(unescape(found)), cell)
    pairs = zip_longest(shown.rstrip("\n").split("\n"), proven.rstrip("\n").split("\n"), fillvalue="")
    for number, (one, other) in enumerate(pairs, 1):
        if one != other:
            at = next(at for at, (a, b) in enumerate(zip_longest(one, other)) if a != b)
            start = max(at - _QUOTED_SIGNS // 2, 0)
            return WrongLine(number, _quote(one[start:]), _quote(other[start:]))
    return None


def _quote(text: str) -> str:
    return "".join(sign if sign.isprintable() else "?" for sign in text[:_QUOTED_SIGNS])


def _unproven(detail: Message) -> Rejected:
    return Rejected(Code.BAD_PROOF, detail)
