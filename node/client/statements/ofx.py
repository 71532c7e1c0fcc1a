"""Read OFX statements: version 1, which is SGML and leaves values unclosed, and version 2, which is XML."""

import html
import re
from collections.abc import Iterator
from datetime import date
from decimal import Decimal
from typing import Final

from node.client.statements import checks
from node.client.statements.checks import Findings, Refusal, name_line, refuse_field
from node.client.statements.model import Entry, Statement
from node.client.statements.references import find_references
from node.common.i18n.message import _

_MARKUP: Final = re.compile(
    r"<!--.*?(?:-->|\Z)|<!\[CDATA\[(?P<data>.*?)(?:\]\]>|\Z)|<(?P<tag>/?[A-Za-z][\w.]*)\s*(?P<empty>/?)>",
    re.DOTALL,
)
_ENTITY: Final = re.compile(r"&#?\w{1,8};")
_DAY: Final = re.compile(r"([0-9]{4})([0-9]{2})([0-9]{2})(?:[0-9]{4}.*| ?\[.*)?")
_STATEMENTS: Final = ("STMTRS", "CCSTMTRS")
_GROUPS: Final = (
    "BANKACCTFROM", "CCACCTFROM", "BANKACCTTO", "CCACCTTO", "LEDGERBAL", "AVAILBAL", "CURRENCY",
    "ORIGCURRENCY",
)  # fmt: skip
"""The aggregates that decide what a value inside them means."""

Values = dict[str, str]


def is_ofx(head: str) -> bool:
    """Return whether a text begins as an OFX file does."""
    return re.search(r"(?i)<OFX\s*>|OFXHEADER[:=]", head) is not None


def read_ofx(text: str, findings: Findings) -> None:
    """Add the statements of a file.

    Raises:
        Refusal: it is damaged or too large.
    """
    checks.check_count(sum(1 for __ in re.finditer("(?i)<STMTTRN>", text)))
    if re.search("(?i)<!DOCTYPE", text):
        raise checks.refuse_doctype()
    if not re.search(r"(?i)</OFX\s*>[\s\x00\x1a]*\Z", text):
        raise checks.refuse_cut_off()
    tokens = _split_tokens(text)
    for tag, __, line in tokens:
        if tag in _STATEMENTS:
            _read_statement(tokens, f"/{tag}", findings)
        elif tag == "INVSTMTRS":
            why = _("This is the statement of an investment account. Download that of a bank account.")
            raise Refusal("format", name_line(line), why)
        elif tag in ("STMTTRN", "TRNAMT", "/STMTRS"):
            raise refuse_field(name_line(line), "<STMTRS>", "")


def _split_tokens(text: str) -> Iterator[tuple[str, str, int]]:
    """Yield each tag with the text after it and its line. An empty element is left out."""
    tag, line, tag_line, position = "", 1, 1, 0
    pieces: list[str] = []
    for found in _MARKUP.finditer(text):
        between = text[position : found.start()]
        pieces.append(_ENTITY.sub(lambda entity: html.unescape(entity[0]), between))
        line += text.count("\n", position, found.end())
        position = found.end()
        if found["tag"]:
            if tag:
                yield tag, "".join(pieces).strip(), tag_line
            tag, tag_line, pieces = "" if found["empty"] else found["tag"].upper(), line, []
        elif found["data"]:
            pieces.append(found["data"])
    yield tag, "", tag_line


def _read_statement(tokens: Iterator[tuple[str, str, int]], end: str, findings: Findings) -> None:
    values: Values = {}
    entries, currencies, skipped, group, line = [], set(), 0, "", 0
    for tag, value, line in tokens:
        if tag == end:
            break
        if tag == "STMTTRN":
            transaction = _collect_transaction(tokens, "/STMTTRN", line)
            entries.append(_read_entry(transaction, line))
            currencies.add(transaction.get("CURRENCY/CURSYM"))
        elif tag == "STMTTRNP":
            _collect_transaction(tokens, "/STMTTRNP", line)
            skipped += 1
        elif tag in ("TRNAMT", "/STMTTRN", *_STATEMENTS):
            raise refuse_field(name_line(line), f"<{end}>" if tag in _STATEMENTS else "<STMTTRN>", "")
        else:
            group = _keep(values, group, tag, value)
    else:
        raise refuse_field(name_line(line), f"<{end}>", "")
    balance, last_day = values.get("LEDGERBAL/BALAMT"), _parse_day(values.get("DTEND", ""))
    balance_day = _parse_day(values.get("LEDGERBAL/DTASOF", ""))
    if last_day and balance_day and balance_day > last_day:
        balance = None  # It is the balance at the time of the download, with entries that the file lacks.
    statement = Statement(
        account=values.get("BANKACCTFROM/ACCTID") or values.get("CCACCTFROM/ACCTID"),
        closing=_read_amount("BALAMT", balance, line) if balance else None,
        entries=tuple(entries),
        skipped=skipped,
        closing_day=balance_day if balance else None,
        first_day=_parse_day(values.get("DTSTART", "")),
        last_day=last_day,
    )
    findings.add(statement, [values.get("CURDEF"), *currencies])


def _keep(values: Values, group: str, tag: str, value: str) -> str:
    """Store a value under its tag and group, and return the group that the next tag is in."""
    if tag.removeprefix("/") in _GROUPS:
        return "" if tag.startswith("/") else f"{tag}/"
    if value and not tag.startswith("/"):
        values[group + tag] = value
    return group


def _collect_transaction(tokens: Iterator[tuple[str, str, int]], end: str, line: int) -> Values:
    values: Values = {}
    group = ""
    for tag, value, __ in tokens:
        if tag == end:
            return values
        if tag == "STMTTRN" or (tag == "TRNAMT" and tag in values):
            break
        group = _keep(values, group, tag, value)
    raise refuse_field(name_line(line), f"<{end}>", "")


def _read_amount(tag: str, text: str, line: int) -> Decimal:
    """Read an amount. The standard allows a decimal comma, and no mark for thousands."""
    plain = text.replace(" ", "")
    if re.fullmatch(r"[-+]?[0-9]{1,3}(?:,[0-9]{3})+\.[0-9]+", plain):
        plain = plain.replace(",", "")
    amount = checks.parse_decimal(plain.replace(",", "."))
    if amount is None or re.fullmatch(r"[-+]?[1-9][0-9]{0,2},[0-9]{3}", plain):
        raise refuse_field(name_line(line), f"<{tag}>", text)
    return amount


def _parse_day(text: str) -> date | None:
    found = _DAY.fullmatch(text)
    return checks.make_day(int(found[1]), int(found[2]), int(found[3])) if found else None


def _read_entry(values: Values, line: int) -> Entry:
    if (day := _parse_day(values.get("DTPOSTED", ""))) is None:
        raise refuse_field(name_line(line), "<DTPOSTED>", values.get("DTPOSTED", ""))
    if "CORRECTFITID" in values:
        why = _("This entry corrects one of an earlier download. Download the statement in another format.")
        raise Refusal("format", name_line(line), why)
    name, memo = values.get("EXTDNAME") or values.get("NAME"), values.get("MEMO")
    return Entry(
        day,
        _read_amount("TRNAMT", values.get("TRNAMT", ""), line),
        find_references(name, memo, values.get("REFNUM"), values.get("CHECKNUM")),
        bank_ref=values.get("FITID"),
        party=name,
        party_account=values.get("BANKACCTTO/ACCTID"),
        text=" ".join((memo or name or "").split()),
    )
