"""OFX 2.2: the statement of one account, as programs for personal finance import it.

An entry's `FITID` is its sequence in the account, so statements that overlap book nothing twice.
"""

import datetime
import xml.etree.ElementTree as ET
from typing import Final

from node.client.exports.bank_xml import add, clean_text, compute_identity, name_currency
from node.client.exports.descriptions import SAVINGS_CLASSES, describe_purpose, name_other_party
from node.common.journal.model import AccountExport, ExportContext, format_amount
from node.common.journal.postings import asset_of, class_of

_HEAD: Final = (
    '<?xml version="1.0" encoding="UTF-8" standalone="no"?>\n'
    '<?OFX OFXHEADER="200" VERSION="220" SECURITY="NONE" OLDFILEUID="NONE" NEWFILEUID="NONE"?>\n'
)
_HOUR_SECONDS: Final = 3_600


def format_account(export: AccountExport, place: ExportContext) -> str:
    """Write the statement of one account."""
    asset = place.asset(asset_of(export.account))
    begin, end = place.find_period(export.days, export.postings)
    document = ET.Element("OFX")
    sign_on = add(document, "SIGNONMSGSRSV1/SONRS")
    _add_success(sign_on)
    add(sign_on, "DTSERVER", _format_time(place.time, place))
    add(sign_on, "LANGUAGE", place.tr("ENG"))
    response = add(document, "BANKMSGSRSV1/STMTTRNRS")
    add(response, "TRNUID", "0")
    _add_success(response)
    statement = add(response, "STMTRS")
    add(statement, "CURDEF", name_currency(asset))
    account = add(statement, "BANKACCTFROM")
    add(account, "BANKID", compute_identity(place.genesis_hash, 9))
    add(account, "ACCTID", compute_identity(place.genesis_hash + export.account, 22))
    add(account, "ACCTTYPE", "SAVINGS" if class_of(export.account) in SAVINGS_CLASSES else "CHECKING")
    entries = add(statement, "BANKTRANLIST")
    add(entries, "DTSTART", _format_time(begin, place))
    add(entries, "DTEND", _format_time(end + 1, place))  # Where the next statement begins.
    for posting in export.postings:
        entry = add(entries, "STMTTRN")
        add(entry, "TRNTYPE", "CREDIT" if posting.signed >= 0 else "DEBIT")
        add(entry, "DTPOSTED", _format_time(posting.time, place))
        if posting.value_day:
            add(entry, "DTAVAIL", _format_time(place.begin_of(posting.value_day), place))
        add(entry, "TRNAMT", format_amount(posting.signed, asset.decimals))
        add(entry, "FITID", str(posting.sequence))
        add(entry, "NAME", clean_text(name_other_party(posting, place), 32))
        add(entry, "MEMO", clean_text(describe_purpose(posting, place), 255))
    balance = add(statement, "LEDGERBAL")
    add(balance, "BALAMT", format_amount(export.closing, asset.decimals))
    add(balance, "DTASOF", _format_time(end, place))
    ET.indent(document)
    return _HEAD + ET.tostring(document, encoding="unicode") + "\n"


def _add_success(parent: ET.Element) -> None:
    status = add(parent, "STATUS")
    add(status, "CODE", "0")
    add(status, "SEVERITY", "INFO")


def _format_time(time: int, place: ExportContext) -> str:
    """Write a moment in a zone of whole hours in which it is the same day: readers differ on +5.30."""
    hours = place.utc_offset_seconds // _HOUR_SECONDS
    clock = datetime.datetime.fromtimestamp(time + hours * _HOUR_SECONDS, datetime.UTC)
    if clock.date().isoformat() != place.day(time):
        hours, clock = hours + 1, clock + datetime.timedelta(hours=1)
    return f"{clock:%Y%m%d%H%M%S}.000[{hours:+d}:LOC]"
