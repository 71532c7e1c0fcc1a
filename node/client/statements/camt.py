"""Read the ISO 20022 messages camt.052, camt.053 and camt.054, one entry at a time."""

import re
from dataclasses import dataclass, field, replace
from datetime import date
from decimal import Decimal
from typing import Final
from xml.parsers import expat

from node.client.statements import checks
from node.client.statements.checks import Findings, Refusal, name_line, refuse_field
from node.client.statements.model import Entry, Part, Statement
from node.client.statements.references import find_references
from node.common.i18n.message import _

PATH_CHARACTERS_MAX: Final = 1_000
"""The longest path of element names. It bounds the depth of a document; real ones need a fifth of it."""

_FORMATS: Final = {
    "BkToCstmrAcctRpt": "camt.052",
    "BkToCstmrStmt": "camt.053",
    "BkToCstmrDbtCdtNtfctn": "camt.054",
}
_PREFIX: Final = r"<(?:[\w.-]{1,40}:)?"
_MESSAGE: Final = re.compile(rf"{_PREFIX}({'|'.join(_FORMATS)})[\s>]")
_ENTRY: Final = re.compile(rf"{_PREFIX}Ntry[\s>]")
_DAY: Final = re.compile(r"([0-9]{4})-([0-9]{2})-([0-9]{2})(?:[TZ+ -].*)?")
_CHUNK: Final = 1 << 20

_CHILDREN: Final = {
    "": ("Stmt", "Rpt", "Ntfctn"),
    **dict.fromkeys(("Stmt", "Rpt", "Ntfctn"), ("Bal", "Ntry")),
    "Ntry": ("TxDtls",),
}
"""The elements that are read as records, by the record that they are in."""
_NOT_BOOKED: Final = ("PDNG", "INFO", "FUTR")
_TEXTS: Final = (
    "/RmtInf/Strd/CdtrRefInf/Ref", "/RmtInf/Ustrd", "/RmtInf/Strd/AddtlRmtInf", "/AddtlTxInf",
    "/RtrInf/AddtlInf",
)  # fmt: skip
_DETAIL_IDS: Final = ("/Refs/EndToEndId", "/Refs/InstrId", "/Refs/PmtInfId", "/Refs/MsgId")
_ENTRY_IDS: Final = ("/NtryRef", "/NtryDtls/Btch/PmtInfId", "/NtryDtls/Btch/MsgId")
_DETAIL_AMOUNTS: Final = ("/Amt", "/AmtDtls/TxAmt/Amt", "/AmtDtls/InstdAmt/Amt")
_PARTY_PATHS: Final = ("/Nm", "/Pty/Nm", "Acct/Id/IBAN", "Acct/Id/Othr/Id")
_PAGES: Final = ("/StmtPgntn/PgNb", "/RptPgntn/PgNb")
_MESSAGE_PAGE: Final = "/Document/BkToCstmrStmt/GrpHdr/MsgPgntn/PgNb"
_KEPT: Final = frozenset((
    *_TEXTS, *_DETAIL_IDS, *_ENTRY_IDS, *_DETAIL_AMOUNTS,
    *(f"/RltdPties/{role}{path}" for role in ("Dbtr", "Cdtr") for path in _PARTY_PATHS),
    "/Acct/Id/IBAN", "/Acct/Id/Othr/Id", "/Acct/Ccy", "/Tp/CdOrPrtry/Cd", "/Dt/Dt", "/Dt/DtTm", "/CdtDbtInd",
    "/Sts", "/Sts/Cd", "/Sts/Prtry", "/BookgDt/Dt", "/BookgDt/DtTm", "/ValDt/Dt", "/ValDt/DtTm", "/RvslInd",
    "/RtrInf", "/AcctSvcrRef", "/AddtlNtryInf", "/FrToDt/FrDtTm", "/FrToDt/ToDtTm", "/ElctrncSeqNb",
    "/LglSeqNb", *_PAGES, _MESSAGE_PAGE,
))  # fmt: skip
"""The paths that are read. Nothing else is kept, so unknown elements cost no memory."""


@dataclass(slots=True)
class _Record:
    """An element with the texts that are read from it, by their paths."""

    name: str
    line: int
    texts: dict[str, list[str]] = field(default_factory=dict)
    details: list["_Record"] = field(default_factory=list)

    def get(self, *paths: str) -> str:
        """Return the first text at any of some paths."""
        for path in paths:
            if (found := self.texts.get(path)) and found[0]:
                return found[0]
        return ""

    def collect(self, paths: tuple[str, ...]) -> list[str]:
        """Return all texts at some paths."""
        return [text for path in paths for text in self.texts.get(path, ()) if text]

    def refuse(self, name: str, text: str) -> Refusal:
        """Return the refusal of one of its elements."""
        return refuse_field(name_line(self.line), f"{self.name}/{name}", text)


def find_format(head: str) -> str | None:
    """Return which of the three messages a text begins as."""
    found = _MESSAGE.search(head)
    return _FORMATS[found[1]] if found else None


def read_camt(text: str, findings: Findings) -> None:
    """Add the statements of a document.

    Raises:
        Refusal: it is damaged or too large.
    """
    checks.check_count(sum(1 for __ in _ENTRY.finditer(text)))
    _Document(findings).parse(text.lstrip())


class _Document:
    """Follows the elements of a document, and keeps only the records that are still open."""

    def __init__(self, findings: Findings) -> None:
        self._findings = findings
        self._parser = expat.ParserCreate("utf-8")
        self._records = [_Record("", 0)]
        self._paths = [""]
        self._text: list[str] = []
        self._begin_statement()

    def parse(self, text: str) -> None:
        parser = self._parser
        parser.buffer_text = True
        parser.StartDoctypeDeclHandler = self._refuse_doctype
        parser.StartElementHandler, parser.EndElementHandler = self._start, self._end
        parser.CharacterDataHandler = self._text.append
        try:
            for at in range(0, len(text), _CHUNK):
                parser.Parse(text[at : at + _CHUNK].encode(errors="replace"), False)
        except expat.ExpatError as error:
            why = _("The XML is not well formed. Download the file again, and do not edit it.")
            raise Refusal("damaged", name_line(error.lineno), why) from None
        try:
            parser.Parse(b"", True)
        except expat.ExpatError as error:
            raise checks.refuse_cut_off(name_line(error.lineno)) from None

    def _refuse_doctype(self, *__: object) -> None:
        raise checks.refuse_doctype()

    def _begin_statement(self) -> None:
        self._entries: list[Entry] = []
        self._balances: dict[str, list[_Record]] = {}
        self._currencies: set[str] = set()
        self._skipped = 0

    def _start(self, name: str, attributes: dict[str, str]) -> None:
        self._text.clear()
        if ":" in name:
            name = name.rpartition(":")[2]
        record = self._records[-1]
        if name in _CHILDREN.get(record.name, ()):
            self._records.append(_Record(name, self._parser.CurrentLineNumber))
            self._paths.append("")
            return
        path = f"{self._paths[-1]}/{name}"
        if len(path) > PATH_CHARACTERS_MAX or name == "Ntry":
            raise refuse_field(name_line(self._parser.CurrentLineNumber), "XML", path)
        self._paths.append(path)
        if "Ccy" in attributes and path in _KEPT:
            record.texts[f"{path}@Ccy"] = [attributes["Ccy"].strip()]

    def _end(self, __: str) -> None:
        if path := self._paths.pop():
            if path in _KEPT:
                self._records[-1].texts.setdefault(path, []).append("".join(self._text).strip())
            self._text.clear()
            return
        record = self._records.pop()
        if record.name == "TxDtls":
            self._records[-1].details.append(record)
            checks.check_count(len(self._records[-1].details))
        elif record.name == "Ntry":
            self._end_entry(record)
        elif record.name == "Bal":
            self._balances.setdefault(record.get("/Tp/CdOrPrtry/Cd"), []).append(record)
        else:
            self._end_statement(record)

    def _end_entry(self, record: _Record) -> None:
        status = record.get("/Sts/Cd", "/Sts", "/Sts/Prtry")
        if status in _NOT_BOOKED:
            self._skipped += 1
        elif status == "BOOK":
            self._entries.append(_read_entry(record))
            self._currencies.add(record.get("/Amt@Ccy"))
        else:
            raise record.refuse("Sts", status)

    def _end_statement(self, record: _Record) -> None:
        first = (self._balances.get("OPBD") or self._balances.get("PRCD") or [])[:1]
        last = self._balances.get("CLBD", [])[-1:]
        statement = Statement(
            account=record.get("/Acct/Id/IBAN", "/Acct/Id/Othr/Id") or None,
            opening=_read_amount(first[0]) if first else None,
            closing=_read_amount(last[0]) if last else None,
            entries=tuple(self._entries),
            skipped=self._skipped,
            closing_day=_parse_day(last[0].get("/Dt/Dt", "/Dt/DtTm")) if last else None,
            opening_day=_parse_day(first[0].get("/Dt/Dt", "/Dt/DtTm")) if first else None,
            first_day=_parse_first_day(record.get("/FrToDt/FrDtTm")),
            last_day=_parse_day(record.get("/FrToDt/ToDtTm")),
            number=checks.parse_number(record.get("/ElctrncSeqNb", "/LglSeqNb")),
            page=checks.parse_number(record.get(*_PAGES) or self._records[0].get(_MESSAGE_PAGE)),
        )
        stated = [record.get("/Acct/Ccy"), *(balance.get("/Amt@Ccy") for balance in first + last)]
        self._findings.add(statement, [*stated, *self._currencies])
        self._begin_statement()


def _read_amount(record: _Record) -> Decimal:
    text, side = " ".join(record.collect(("/Amt",))), " ".join(record.collect(("/CdtDbtInd",)))
    amount = checks.parse_decimal(text)
    if amount is None or amount < 0:
        raise record.refuse("Amt", text)
    if side not in ("CRDT", "DBIT"):
        raise record.refuse("CdtDbtInd", side)
    return amount if side == "CRDT" else -amount


def _parse_day(text: str) -> date | None:
    found = _DAY.fullmatch(text)
    return checks.make_day(int(found[1]), int(found[2]), int(found[3])) if found else None


def _parse_first_day(text: str) -> date | None:
    """A period that begins at the bank's cut-off time does not say which is its first whole day."""
    return _parse_day(text) if text[10:16] in ("", "T00:00") else None


def _read_entry(record: _Record) -> Entry:
    amount = _read_amount(record)
    written = record.get("/BookgDt/Dt", "/BookgDt/DtTm", "/ValDt/Dt", "/ValDt/DtTm")
    if (day := _parse_day(written)) is None:
        raise record.refuse("BookgDt", written)
    is_returned = any("/RtrInf" in detail.texts for detail in record.details)
    reversal = is_returned or record.get("/RvslInd") in ("true", "1")
    # A return names debtor and creditor as the original payment did.
    roles = ("Dbtr", "Cdtr") if amount > 0 else ("Cdtr", "Dbtr")
    details = [_read_detail(detail, roles if reversal else roles[:1]) for detail in record.details]
    parts = _select_parts(record, details, amount)
    references = [one for detail in details for one in detail.references]
    only = details[0] if len(details) == 1 else Part(amount)
    if len(details) > 1 and not parts:
        # The entry is posted whole, so it must not follow what only one of its payers says.
        references = [
            one for one in details[0].references if all(one in other.references for other in details)
        ]
        only = Part(amount, text="; ".join(filter(None, map(_describe_detail, record.details, details))))
    note = record.get("/AddtlNtryInf")
    own = find_references(note, *record.collect(_ENTRY_IDS))
    return Entry(
        day,
        amount,
        tuple(dict.fromkeys([*references, *own])),
        reversal,
        parts,
        record.get("/AcctSvcrRef") or None,
        only.party,
        only.party_account,
        " ".join(f"{only.text} {note}".split()),
    )


def _describe_detail(record: _Record, detail: Part) -> str:
    return " ".join(filter(None, (record.get(*_DETAIL_AMOUNTS), detail.party, detail.text)))


def _read_detail(detail: _Record, roles: tuple[str, ...]) -> Part:
    """Read the details of one payment, without its amount."""
    texts = detail.collect(_TEXTS)
    references = find_references(*texts, *detail.collect(_DETAIL_IDS))
    text = " ".join(" ".join(texts).split())
    for role in reversed(roles):
        path = f"/RltdPties/{role}"
        name = detail.get(f"{path}/Nm", f"{path}/Pty/Nm")
        account = detail.get(f"{path}Acct/Id/IBAN", f"{path}Acct/Id/Othr/Id")
        if name or account:
            return Part(Decimal(0), references, name or None, account or None, text)
    return Part(Decimal(0), references, text=text)


def _select_parts(record: _Record, details: list[Part], total: Decimal) -> tuple[Part, ...]:
    """Return the details with their amounts, if there are several and they add up to the entry."""
    if len(details) < 2:
        return ()
    parts, currency = [], record.get("/Amt@Ccy")
    for detail, part in zip(record.details, details, strict=True):
        paths = [path for path in _DETAIL_AMOUNTS if detail.get(f"{path}@Ccy") in ("", currency)]
        amount = checks.parse_decimal(detail.get(*paths))
        if amount is None or amount < 0:
            return ()
        side = detail.get("/CdtDbtInd") or record.get("/CdtDbtInd")
        parts.append(replace(part, amount=-amount if side == "DBIT" else amount))
    return tuple(parts) if sum(part.amount for part in parts) == total else ()
