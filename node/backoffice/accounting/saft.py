"""SAF-T Financial, in the Norwegian schema 1.30: an account for each class, a transaction for each movement.

Memoranda (9xxx) are no part of it, and no member is named in it.
"""

import re
import xml.etree.ElementTree as ET
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import groupby
from pathlib import Path
from typing import Final, TypeAlias

from node.backoffice.accounting.class_sums import ClassRow
from node.backoffice.accounting.source import Source, refuse
from node.client.exports.adjustments import is_adjustment
from node.client.exports.bank_xml import add, clean_text, name_currency
from node.client.exports.class_names import name_class
from node.client.exports.descriptions import describe
from node.common.config import VERSION
from node.common.errors import OperationError
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import CORRECT_THE_LINE
from node.common.journal.postings import Posting, asset_of, class_of, format_day
from node.common.toml_file import TomlFile, read_toml_file

USUAL: Final = Path(__file__).with_name("saft.toml")
DIGITS_MAX: Final = 18
DECIMALS_MAX: Final = 2

_HEAD: Final = (
    '<?xml version="1.0" encoding="UTF-8"?>\n'
    '<AuditFile xmlns="urn:StandardAuditFile-Taxation-Financial:NO">\n'
)
_COMPANY: Final = {
    "name": r".{0,256}",
    "registration_number": r".{0,35}",
    "contact": r".{0,70}",
    "country": "[A-Z]{2}",
}
_CLASS: Final = re.compile(r"[1-59](?:[0-9]{3}|xxx)")

_Transaction: TypeAlias = tuple[Posting, list[tuple[str, int, int]]]
"""The movement that names it, and the side, class and amount of each line."""


@dataclass(frozen=True, slots=True)
class Settings:
    """What saft.toml says: the company, and category and code of each class or of `1xxx`."""

    company: Mapping[str, str]
    accounts: Mapping[str, Sequence[str]]


def load_settings(own: Path | None) -> Settings:
    """Read the usual table, and over it that of the co-op; one for another country replaces it.

    Raises:
        OperationError: export.settings; those of the file.
    """
    company, accounts = dict[str, str](), dict[str, Sequence[str]]()
    for file in map(read_toml_file, filter(None, (USUAL, own))):
        for section, table in file.table.items():
            if section not in ("company", "accounts") or not isinstance(table, dict):
                raise _wrong(file, _("[company] or [accounts]"), section)
            for key, value in table.items():
                _check_setting(file, section, key, value)
        said = file.table.get("company", {})
        if said.get("country", company.get("country")) != company.get("country"):
            accounts = {}
        company, accounts = company | said, accounts | file.table.get("accounts", {})
    return Settings(company, accounts)


def _check_setting(file: TomlFile, section: str, key: str, value: object) -> None:
    if section == "company":
        if not (key in _COMPANY and isinstance(value, str) and re.fullmatch(_COMPANY[key], value)):
            wanted = _(
                "name, registration_number, contact or country, as text within the length limits of SAF-T"
            )
            raise _wrong(file, wanted, section, key)
        return
    match value:
        case [str(category), str(code)] if _CLASS.fullmatch(key) and len(category) <= 256 and len(code) <= 35:
            return
    raise _wrong(file, _('1010 = ["category", "code"]'), section, key)


def _wrong(file: TomlFile, wanted: Message, *path: str) -> OperationError:
    why = _("{where}: expected {wanted}.", where=file.locate(*path), wanted=wanted)
    return refuse("export.settings", why, CORRECT_THE_LINE)


def format_saft(source: Source, classes: list[ClassRow], moves: Sequence[Posting] = ()) -> tuple[str, int]:
    """Write a trial balance and these movements; returns the file and its transactions.

    Raises:
        OperationError: export.form for amounts that SAF-T cannot hold; export.settings.
    """
    settings = load_settings(source.options.settings)
    kept = [
        m
        for m in moves
        if asset_of(m.account) == source.asset and min(map(class_of, (m.debit, m.credit))) < 9_000
    ]
    transactions = list(_walk_transactions(kept))
    accounts = ET.Element("MasterFiles")
    ledger = add(accounts, "GeneralLedgerAccounts")
    for row in classes:
        if row.class_ < 9_000:
            _add_account(source, ledger, row, settings)
    parts = [_HEAD, _write(_make_header(source, settings)), _write(accounts) if len(ledger) else ""]
    return "".join([*parts, *_walk_entries(source, transactions), "</AuditFile>\n"]), len(transactions)


def _make_header(source: Source, settings: Settings) -> ET.Element:
    place, company, header = source.place, settings.company, ET.Element("Header")
    add(header, "AuditFileVersion", "1.30")
    add(header, "AuditFileCountry", company["country"])
    add(header, "AuditFileDateCreated", place.day(place.time))
    add(header, "SoftwareCompanyName", "coopd")
    add(header, "SoftwareID", "coopd")
    add(header, "SoftwareVersion", VERSION)
    who = add(header, "Company")
    add(who, "RegistrationNumber", clean_text(company["registration_number"], 35))
    add(who, "Name", clean_text(company["name"] or place.name, 256))
    person = add(who, "Contact/ContactPerson")
    add(person, "FirstName", "NotUsed")  # as the schema asks of a name in one piece
    add(person, "LastName", clean_text(company["contact"], 70))
    add(header, "DefaultCurrencyCode", name_currency(place.asset(source.asset)))
    days = add(header, "SelectionCriteria")
    add(days, "SelectionStartDate", format_day(min(source.first_day, source.last_day)))
    add(days, "SelectionEndDate", format_day(source.last_day))
    add(header, "HeaderComment", f"{place.name}, height {place.height}")
    add(header, "TaxAccountingBasis", "A")
    return header


def _add_account(source: Source, ledger: ET.Element, row: ClassRow, settings: Settings) -> None:
    grouping = settings.accounts.get(str(row.class_)) or settings.accounts.get(f"{row.class_ // 1_000}xxx")
    if grouping is None:
        raise refuse(
            "export.settings",
            _("general ledger account {n} is not mapped to a standard account.", n=row.class_),
            _("add a line for it under [accounts]"),
        )
    account = add(ledger, "Account")
    add(account, "AccountID", str(row.class_))
    add(account, "AccountDescription", name_class(row.class_, source.place.tr))
    add(account, "GroupingCategory", clean_text(grouping[0], 256))
    add(account, "GroupingCode", clean_text(grouping[1], 35))
    add(account, "AccountType", "GL")
    for end, balance in (("Opening", row.opening), ("Closing", row.closing)):
        add(
            account,
            f"{end}{'Credit' if balance < 0 else 'Debit'}Balance",
            _format_amount(source, abs(balance)),
        )


def _walk_transactions(moves: Sequence[Posting]) -> Iterator[_Transaction]:
    """Join the adjusting entries of a day into one transaction, which needs no account for the cut-off."""
    for key, group in groupby(moves, key=lambda move: is_adjustment(move) and (move.time, move.code)):
        if key:
            entries = list(group)
            yield (
                entries[0],
                [
                    ("Credit" if one.is_credit else "Debit", class_of(one.account), one.amount)
                    for one in entries
                ],
            )
        else:
            for move in group:
                yield (
                    move,
                    [
                        ("Debit", class_of(move.debit), move.amount),
                        ("Credit", class_of(move.credit), move.amount),
                    ],
                )


def _walk_entries(source: Source, moves: Sequence[_Transaction]) -> Iterator[str]:
    """Write each transaction by itself: a tree of all would take ten times the memory of the file."""
    if not moves:
        return
    total = _format_amount(
        source, sum(amount for _move, lines in moves for side, __, amount in lines if side == "Debit")
    )
    yield f"<GeneralLedgerEntries>\n<NumberOfEntries>{len(moves)}</NumberOfEntries>\n"
    yield f"<TotalDebit>{total}</TotalDebit>\n<TotalCredit>{total}</TotalCredit>\n"
    yield "<Journal>\n<JournalID>GL</JournalID>\n<Description>Journal</Description>\n<Type>GL</Type>\n"
    place, last, count = source.place, (-1, -1), 0
    for move, lines in moves:
        last, count = (move.height, move.index), count + 1 if (move.height, move.index) == last else 1
        day, words, entry = place.day(move.time), describe(move, place), ET.Element("Transaction")
        add(entry, "TransactionID", f"{move.height}-{move.index}-{count}")
        add(entry, "Period", str(int(day[5:7])))
        add(entry, "PeriodYear", day[:4])
        add(entry, "TransactionDate", day)
        add(entry, "Description", words)
        add(entry, "SystemEntryDate", day)
        add(entry, "GLPostingDate", day)
        for number, (side, class_, amount) in enumerate(lines, 1):
            line = add(entry, "Line")
            add(line, "RecordID", str(number))
            add(line, "AccountID", str(class_))
            add(line, "Description", words)
            add(line, f"{side}Amount/Amount", _format_amount(source, amount))
        yield _write(entry)
    yield "</Journal>\n</GeneralLedgerEntries>\n"


def _format_amount(source: Source, minor: int) -> str:
    figure = source.figure(minor)
    if figure.decimals > DECIMALS_MAX or minor >= 10**DIGITS_MAX:
        raise refuse(
            "export.form",
            _(
                "SAF-T allows {digits} digits with {decimals} decimal places, and {amount} has more.",
                digits=DIGITS_MAX,
                decimals=DECIMALS_MAX,
                amount=str(figure),
            ),
            _("use csv"),
        )
    return str(figure)


def _write(element: ET.Element) -> str:
    ET.indent(element)
    return ET.tostring(element, encoding="unicode") + "\n"
