"""camt.053.001.08: the bank-to-customer statement of ISO 20022, for one account.

Rules, beside those of `bank_xml.py`:
    1. The symbol of an asset that is no currency is in the account's name.
    2. An amount has at most 18 digits, and at most the decimals of its currency, or else 5
       (`ActiveOrHistoricCurrencyAndAmount`). One that needs more is refused, never rounded.
    3. Importers drop what they take for a duplicate: no two accounts, statements or entries share a name.

*Source*: ISO 20022 message definition report, Bank-to-Customer Cash Management, camt.053.001.08.
"""

import base64
import xml.etree.ElementTree as ET
from typing import Final

from node.client.exports.bank_xml import ISO_DECIMALS, add, clean_text, compute_identity, name_currency
from node.client.exports.descriptions import describe, describe_purpose, name_other_party
from node.common.i18n.message import _
from node.common.journal.model import AccountExport, Asset, ExportContext, format_amount, format_ref
from node.common.journal.postings import Posting, asset_of, owner_of
from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart
from protocol.errors import Code, Rejected

NAMESPACE: Final = "urn:iso:std:iso:20022:tech:xsd:camt.053.001.08"
DECIMALS_MAX: Final = 5
DIGITS_MAX: Final = 18
_TEXT_CHARACTERS: Final = 140


def format_account(export: AccountExport, place: ExportContext) -> str:
    """Write the statement of one account.

    Raises:
        Rejected: LIMIT (rule 2).
    """
    asset = place.asset(asset_of(export.account))
    if asset.decimals > DECIMALS_MAX:
        raise Rejected(
            Code.LIMIT,
            _(
                "camt.053 allows {decimals_max} decimal places, but {symbol} has {decimals}",
                decimals_max=DECIMALS_MAX,
                symbol=asset.symbol,
                decimals=asset.decimals,
            ),
        )
    begin, end = place.find_period(export.days, export.postings)
    mark = compute_identity(
        place.genesis_hash + export.account + f"{place.height} {begin} {end}".encode(), 32
    )
    document = ET.Element("Document", xmlns=NAMESPACE)
    root = add(document, "BkToCstmrStmt")
    header = add(root, "GrpHdr")
    add(header, "MsgId", mark)
    add(header, "CreDtTm", place.timestamp(place.time))
    statement = add(root, "Stmt")
    add(statement, "Id", mark)
    add(statement, "CreDtTm", place.timestamp(place.time))
    period = add(statement, "FrToDt")
    add(period, "FrDtTm", place.timestamp(begin))
    add(period, "ToDtTm", place.timestamp(end))
    account = add(statement, "Acct")
    add(account, "Id/Othr/Id", _identify(export.account, place))
    add(account, "Ccy", name_currency(asset))
    symbol = "" if asset.symbol in ISO_DECIMALS else f"{asset.symbol} "
    add(account, "Nm", clean_text(symbol + place.account(export.account), 70))
    for kind, minor, time in (("OPBD", export.opening, begin), ("CLBD", export.closing, end)):
        balance = add(statement, "Bal")
        add(balance, "Tp/CdOrPrtry/Cd", kind)
        _add_amount(balance, minor, asset)
        add(balance, "Dt/Dt", place.day(time))
    for posting in export.postings:
        _add_entry(statement, posting, asset, place)
    return '<?xml version="1.0" encoding="UTF-8"?>\n' + ET.tostring(document, encoding="unicode") + "\n"


def _identify(account: bytes, place: ExportContext) -> str:
    """Name an account in at most 34 characters; importers know a member's first balance by its owner."""
    if account == account_key(owner_of(account), Chart.FREE_BALANCE, 1):
        return base64.b32encode(owner_of(account)).decode()
    return compute_identity(place.genesis_hash + account, 32)


def _add_entry(parent: ET.Element, posting: Posting, asset: Asset, place: ExportContext) -> None:
    entry = add(parent, "Ntry")
    add(entry, "NtryRef", str(posting.sequence))
    _add_amount(entry, posting.signed, asset)
    add(entry, "Sts/Cd", "BOOK")
    add(entry, "BookgDt/DtTm", place.timestamp(posting.time))
    valued = place.begin_of(posting.value_day) if posting.value_day else posting.time
    add(entry, "ValDt/DtTm", place.timestamp(valued))
    add(entry, "AcctSvcrRef", f"{posting.height}.{posting.index}.{posting.sequence}")
    add(entry, "BkTxCd/Prtry/Cd", str(posting.code))
    details = add(entry, "NtryDtls/TxDtls")
    if posting.ref:
        add(details, "Refs/EndToEndId", clean_text(format_ref(posting.ref), 35))
    parties, role = add(details, "RltdPties"), "Dbtr" if posting.signed >= 0 else "Cdtr"
    add(parties, f"{role}/Pty/Nm", clean_text(name_other_party(posting, place), _TEXT_CHARACTERS))
    other = add(parties, f"{role}Acct")
    add(other, "Id/Othr/Id", _identify(posting.contra, place))
    add(other, "Nm", clean_text(place.account(posting.contra), 70))
    remittance, purpose = add(details, "RmtInf"), describe_purpose(posting, place)
    for at in range(0, len(purpose), _TEXT_CHARACTERS):
        add(remittance, "Ustrd", clean_text(purpose[at:], _TEXT_CHARACTERS))
    add(entry, "AddtlNtryInf", describe(posting, place))


def _add_amount(parent: ET.Element, minor: int, asset: Asset) -> None:
    """Add an amount and its side: for the customer a credit is what makes the balance larger."""
    decimals = min(asset.decimals, ISO_DECIMALS.get(asset.symbol, DECIMALS_MAX))
    units, rest = divmod(abs(minor), 10 ** (asset.decimals - decimals))
    if rest or units >= 10**DIGITS_MAX:
        shown = f"{format_amount(abs(minor), asset.decimals)} {asset.symbol}"
        raise Rejected(
            Code.LIMIT,
            _(
                "camt.053 allows {digits_max} digits and {decimals} decimal places, so {shown} does not fit",
                digits_max=DIGITS_MAX,
                decimals=decimals,
                shown=shown,
            ),
        )
    add(parent, "Amt", format_amount(units, decimals)).set("Ccy", name_currency(asset))
    add(parent, "CdtDbtInd", "CRDT" if minor >= 0 else "DBIT")
