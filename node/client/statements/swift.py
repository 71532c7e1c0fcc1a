"""Read SWIFT MT940 statements.

The grammar of entries and balances, and their signs, come from the library mt-940. The file is divided into
fields here, because the library's parser merges an entry that has no transaction type with the next one, logs
the lines that it cannot read, which hold names, and does not say where they are.
"""

import io
import re
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import date
from decimal import Decimal
from typing import Final

import mt940

from node.client.statements import checks
from node.client.statements.checks import Findings, Refusal, name_line, refuse_field
from node.client.statements.model import Entry, Statement
from node.client.statements.references import find_references
from node.common.i18n.message import _

_OPTIONS: Final = mt940.Options.all()
_ENTRY: Final = mt940.tags.StatementGLS().re
"""The variant that takes a customer's reference of any length, such as the IBAN that ASN Bank puts there."""
_ENTRY_CHARACTERS: Final = 1_000
"""So much of a line is matched. The standard allows 80, and the pattern needs memory for each character."""
_BALANCE: Final = mt940.tags.OpeningBalance().re
_RETURNED_ITEM: Final = "RTI"
_DIALECT: Final = re.compile(
    r"(?P<head>[0-9]{6}(?:[0-9 ]{4})?R?[CD][A-Z]? ?|[CD][0-9]{6}[A-Z]{3})"
    r"(?P<whole>[0-9]+)(?:,|\.(?![0-9]{3}(?![0-9])))(?P<fraction>[0-9]*)(?: +(?=[A-Z]))?"
)
"""An entry or a balance up to the end of its amount. A point before three digits may mark thousands."""

_FIELD: Final = re.compile(r"(?:\{[1-4]:.*?)?:(20)(?=:)|:([0-9]{2}[A-Z]?|NS)(?=:)")
_KNOWN_TAGS: Final = ("13", "20", "21", "25", "28", "34", "60", "61", "62", "64", "65", "86", "90", "NS")
_END_OF_MESSAGE: Final = re.compile(r"-(?:\}.*)?|\{[1-5S]:.*|\$")
_CONTROL: Final = re.compile(r"[\x00-\x08\x0b\x0c\x0e-\x1f\ufeff]")
_SUBFIELD: Final = re.compile(r"\?([0-9]{2})")
_NAME: Final = re.compile(r"/NAME/([^/]*)")
_COUNTERPARTY: Final = re.compile(r"/CNTP/([^/]*)/[^/]*/([^/]*)")
_IBAN: Final = re.compile(r"/IBAN/([^/]*)")


@dataclass(slots=True)
class _Field:
    tag: str
    line: int
    lines: list[str]

    def refuse(self) -> Refusal:
        return refuse_field(name_line(self.line), f":{self.tag}:", self.lines[0])


def is_mt940(head: str) -> bool:
    """Return whether a text begins as an MT940 statement does."""
    return all(re.search(rf"(?:^|[\r\n])[ \t]{{0,8}}:{tag}:", head) for tag in ("25", "(?:28C?|6[01][FM]?)"))


def read_mt940(text: str, findings: Findings) -> None:
    """Add the statements of a file.

    Raises:
        Refusal: it is damaged or too large.
    """
    checks.check_count(text.count(":61:"))
    fields: list[_Field] = []
    for one in _split_fields(text):
        if one.tag == "20" and fields:
            _read_statement(fields, findings)
            fields = []
        fields.append(one)
    if fields:
        _read_statement(fields, findings)


def _split_fields(text: str) -> Iterator[_Field]:
    """Yield each field once its last line has been read. Envelopes and empty lines are left out."""
    current: _Field | None = None
    for number, raw in enumerate(io.StringIO(_CONTROL.sub("", text), newline=None), 1):
        line = raw.rstrip("\n")
        plain = line.strip()
        if (found := _FIELD.match(plain)) and (tag := found[1] or found[2])[:2] in _KNOWN_TAGS:
            if current:
                yield current
            current = _Field(tag, number, [line.lstrip()[found.end() + 1 :]])
        elif current and plain and not _END_OF_MESSAGE.fullmatch(plain):
            current.lines.append(line)
    if current:
        yield current


def _read_statement(fields: list[_Field], findings: Findings) -> None:
    tags = [one.tag[:2] for one in fields]
    if "60" not in tags and ("34" in tags or "90" in tags):
        text = _("This is an interim report (MT942), which has no balances. Download the MT940 statement.")
        raise Refusal("format", name_line(fields[0].line), text)
    if "62" not in tags:
        raise checks.refuse_cut_off(name_line(fields[-1].line))
    if "60" not in tags:
        raise refuse_field(name_line(fields[0].line), ":60F:", "")
    first, last = tags.index("60"), tags.index("62")
    entries = []
    for at, one in enumerate(fields):
        is_second_balance = tags[at] in ("60", "62") and at not in (first, last)
        if is_second_balance or (tags[at] == "61" and not first < at < last):
            raise one.refuse()
        if tags[at] == "61":
            end = next(after for after in range(at + 1, last + 1) if tags[after] not in ("86", "NS"))
            entries.append(_read_entry(one, fields[at + 1 : end]))
    opening, currency, opening_day = _read_balance(fields[first])
    closing, closing_currency, day = _read_balance(fields[last])
    account = fields[tags.index("25")].lines[0].strip() if "25" in tags else ""
    number, __, page = (fields[tags.index("28")].lines[0].strip() if "28" in tags else "").partition("/")
    statement = Statement(
        account or None,
        opening=opening,
        closing=closing,
        entries=tuple(entries),
        opening_day=opening_day,
        closing_day=day,
        number=checks.parse_number(number),
        page=checks.parse_number(page),
    )
    findings.add(statement, (currency, closing_currency))


def _standardise(line: str) -> str:
    """Rewrite an amount that has a decimal point, too many leading zeros, or spaces behind it."""
    if (found := _DIALECT.match(line)) is None:
        return line
    return f"{found['head']}{found['whole'].lstrip('0') or 0},{found['fraction']}{line[found.end() :]}"


def _read_amount(field: _Field, found: re.Match[str]) -> Decimal:
    if checks.parse_decimal(found["amount"].replace(",", ".")) is None:
        raise field.refuse()
    return mt940.models.Amount(found["amount"], found["status"], options=_OPTIONS).amount


def _read_year(found: re.Match[str]) -> int:
    return checks.FIRST_SHORT_YEAR + (int(found["year"]) - checks.FIRST_SHORT_YEAR) % 100


def _read_balance(field: _Field) -> tuple[Decimal, str, date | None]:
    found = _BALANCE.fullmatch(_standardise(field.lines[0].strip().removesuffix("-}").removesuffix("-")))
    if not found:
        raise field.refuse()
    day = checks.make_day(_read_year(found), int(found["month"]), int(found["day"]))
    return _read_amount(field, found), found["currency"], day


def _read_day(found: re.Match[str]) -> date | None:
    """Return the entry date in the year nearest to the value date, or else the value date."""
    year, month, day = _read_year(found), int(found["month"]), int(found["day"])
    value = checks.make_day(year, month, day)
    if value is None and month == 2 and day in (29, 30):  # Banks that count 30 days a month write these.
        value = checks.make_day(year, 2, 29) or date(year, 2, 28)
    written = f"{found['entry_month'] or ''}{found['entry_day'] or ''}".strip()
    if value is None or not written:
        return value
    if len(written) != 4:
        return None
    days = (checks.make_day(year + shift, int(written[:2]), int(written[2:])) for shift in (0, -1, 1))
    return min(filter(None, days), key=lambda one: abs(one - value), default=None)


def _read_entry(field: _Field, notes: list[_Field]) -> Entry:
    first_line = _standardise(field.lines[0].strip())
    found = _ENTRY.match(first_line[:_ENTRY_CHARACTERS])
    day = _read_day(found) if found else None
    # Without a transaction type, the rest of a damaged amount would pass for the customer's reference.
    if not found or not day or not (found["id"] or re.match("[A-Z]|$", found["customer_reference"])):
        raise field.refuse()
    lines = [line for note in notes for line in note.lines]
    text, party, account = _read_information(lines)
    after_amount = first_line[found.end("amount") :]
    return Entry(
        day,
        _read_amount(field, found),
        find_references(after_amount, *field.lines[1:], *lines),
        reversal=found["status"].upper().startswith("R") or (found["id"] or "")[1:].upper() == _RETURNED_ITEM,
        bank_ref=(found["bank_reference"] or "").strip() or None,
        party=party.strip() or None,
        party_account=account.strip() or None,
        text=" ".join((text or " ".join(field.lines[1:])).split()),
    )


def _read_information(lines: list[str]) -> tuple[str, str, str]:
    """Return the text, the other party and their account from field 86, in its German or Dutch structure."""
    joined = "".join(lines)
    if re.match(r" *[0-9]{3}\?[0-9]{2}", joined):
        pieces = _SUBFIELD.split(joined)
        subfields = list(zip(pieces[1::2], pieces[2::2], strict=True))

        def join(*prefixes: str) -> str:
            return "".join(text for number, text in subfields if number.startswith(prefixes))

        return f"{join('00')} {join('2', '6')}", join("32", "33"), join("38") or join("31")
    if not joined.startswith("/"):
        return " ".join(lines), "", ""
    if party := _COUNTERPARTY.search(joined):
        return joined, party[2], party[1]
    name, account = _NAME.search(joined), _IBAN.search(joined)
    return joined, name[1] if name else "", account[1] if account else ""
