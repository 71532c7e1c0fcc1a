"""pain.001: the customer credit transfer initiation of ISO 20022, in versions 09 and 03.

The batch's reference is `MsgId` and `PmtInfId`, so a bank that has seen the file refuses it a second time and
names the batch on its statement. Each pay-out's reference is its `EndToEndId` and its remittance text, and
comes back with a return.

*Source*: ISO 20022 message definition report, Payments Initiation, pain.001.001.09 and pain.001.001.03.
"""

import xml.etree.ElementTree as ET
from typing import Final, Literal, TypeAlias

from node.backoffice.payouts.orders import TOWN_CHARS_MAX, Order, Transfer, refuse_file
from node.backoffice.payouts.schemes import is_in_eea, is_sepa, spell_for_sepa
from node.client.account_numbers import is_bic, is_iban
from node.client.destinations import HOLDER_CHARS_MAX
from node.client.exports.bank_xml import ISO_DECIMALS, add, clean_text
from node.client.exports.camt053 import DIGITS_MAX
from node.common.i18n.message import Message, _
from node.common.journal.model import Asset, format_amount

Version: TypeAlias = Literal["09", "03"]

_NAMESPACE: Final = "urn:iso:std:iso:20022:tech:xsd:pain.001.001."


def write_pain001(order: Order, version: Version) -> bytes:
    """Write an order as pain.001.

    Raises:
        BadInput: the order lacks the co-op's account number, or has what the format cannot express.
    """
    _check_order(order)
    sepa = [transfer for transfer in order.transfers if _is_sepa(order, transfer)]
    is_all_sepa = len(sepa) == len(order.transfers)
    # A co-op's name in another script stays as it is, since its own bank knows it by that name.
    spelled = spell_for_sepa(order.payer.name) if sepa else None
    name = clean_text(spelled or order.payer.name, HOLDER_CHARS_MAX).rstrip()
    document = ET.Element("Document", xmlns=_NAMESPACE + version)
    root = add(document, "CstmrCdtTrfInitn")
    header = add(root, "GrpHdr")
    add(header, "MsgId", order.reference)
    add(header, "CreDtTm", order.sent.isoformat(timespec="seconds"))
    _add_sums(header, order)
    add(header, "InitgPty/Nm", name)
    payment = add(root, "PmtInf")
    add(payment, "PmtInfId", order.reference)
    add(payment, "PmtMtd", "TRF")
    add(payment, "BtchBookg", "true")
    _add_sums(payment, order)
    if is_all_sepa:
        add(payment, "PmtTpInf/SvcLvl/Cd", "SEPA")
    add(payment, "ReqdExctnDt/Dt" if version == "09" else "ReqdExctnDt", order.sent.date().isoformat())
    _add_debtor(payment, name, order, sepa)
    _add_account(payment, "DbtrAcct", order.payer.number)
    _add_bank(payment, "DbtrAgt", order.payer.bank, version)
    if is_all_sepa:
        add(payment, "ChrgBr", "SLEV")
    for transfer in order.transfers:
        _add_transfer(payment, transfer, order, version, is_all_sepa=is_all_sepa)
    ET.indent(document)
    return f'<?xml version="1.0" encoding="UTF-8"?>\n{ET.tostring(document, encoding="unicode")}\n'.encode()


def _check_order(order: Order) -> None:
    use_csv = _("write the batch as CSV")
    if any(transfer.destination.kind != "bank" for transfer in order.transfers):
        raise refuse_file(_("pain.001 is for bank accounts, and this batch pays to wallets."), use_csv)
    if order.asset.symbol not in ISO_DECIMALS:
        why = _("pain.001 needs a currency of ISO 4217, which {symbol} is not.", symbol=order.asset.symbol)
        raise refuse_file(why, use_csv)
    if not order.payer.number:
        raise refuse_file(
            _("pain.001 names the co-op's own account number, of which the ledger has only a digest."),
            _("give that number too"),
        )


def _is_sepa(order: Order, transfer: Transfer) -> bool:
    return is_sepa(order.asset.symbol, order.payer.number, transfer.destination.number)


def _write_text(text: str, length_max: int, what: Message, *, for_sepa: bool) -> str:
    """Write a name. For SEPA it is spelled in basic Latin, since a bank may refuse anything else."""
    spelled = spell_for_sepa(text) if for_sepa else text
    if spelled is None:
        why = _("a SEPA transfer needs {what} in Latin letters.", what=what)
        raise refuse_file(why, _("correct it, declare that pay-out failed, or write the batch as CSV"))
    return clean_text(spelled, length_max).rstrip()


def _add_debtor(parent: ET.Element, name: str, order: Order, sepa: list[Transfer]) -> None:
    payer, debtor = order.payer, add(parent, "Dbtr")
    add(debtor, "Nm", name)
    if payer.town:
        address = add(debtor, "PstlAdr")
        add(address, "TwnNm", _write_text(payer.town, TOWN_CHARS_MAX, _("the town"), for_sepa=bool(sepa)))
        add(address, "Ctry", payer.country)
    elif not all(is_in_eea(payer.number) and is_in_eea(one.destination.number) for one in sepa):
        raise refuse_file(
            _("a SEPA transfer to or from a country outside the EEA needs the co-op's address."),
            _("give its town and country too"),
        )


def _add_sums(parent: ET.Element, order: Order) -> None:
    add(parent, "NbOfTxs", str(len(order.transfers)))
    add(parent, "CtrlSum", _write_amount(order.total, order.asset))


def _add_transfer(
    parent: ET.Element, transfer: Transfer, order: Order, version: Version, *, is_all_sepa: bool
) -> None:
    """Add a transfer. One of SEPA is marked as such, unless the whole batch has been."""
    entry, destination = add(parent, "CdtTrfTxInf"), transfer.destination
    asset, for_sepa = order.asset, _is_sepa(order, transfer)
    add(entry, "PmtId/EndToEndId", transfer.reference)
    if for_sepa and not is_all_sepa:
        add(entry, "PmtTpInf/SvcLvl/Cd", "SEPA")
    add(entry, "Amt/InstdAmt", _write_amount(transfer.amount, asset)).set("Ccy", asset.symbol)
    if for_sepa and not is_all_sepa:
        add(entry, "ChrgBr", "SLEV")
    if destination.bank:
        _add_bank(entry, "CdtrAgt", destination.bank, version)
    holder = _("the account holder of {reference}", reference=transfer.reference)
    add(entry, "Cdtr/Nm", _write_text(destination.holder, HOLDER_CHARS_MAX, holder, for_sepa=for_sepa))
    _add_account(entry, "CdtrAcct", destination.number)
    add(entry, "RmtInf/Ustrd", transfer.reference)


def _add_account(parent: ET.Element, tag: str, number: str) -> None:
    add(parent, f"{tag}/Id/IBAN" if is_iban(number) else f"{tag}/Id/Othr/Id", number)


def _add_bank(parent: ET.Element, tag: str, code: str, version: Version) -> None:
    bank = add(parent, f"{tag}/FinInstnId")
    if is_bic(code):
        add(bank, "BICFI" if version == "09" else "BIC", code)
    elif code:
        add(bank, "ClrSysMmbId/MmbId", code)
    else:
        add(bank, "Othr/Id", "NOTPROVIDED")


def _write_amount(minor: int, asset: Asset) -> str:
    """Write an amount with at most the decimals of its currency. It is never rounded."""
    decimals = min(asset.decimals, ISO_DECIMALS[asset.symbol])
    units, rest = divmod(minor, 10 ** (asset.decimals - decimals))
    if rest or units >= 10**DIGITS_MAX:
        shown = f"{format_amount(minor, asset.decimals)} {asset.symbol}"
        why = _("pain.001 cannot express {shown} without rounding it.", shown=shown)
        raise refuse_file(why, _("write the batch as CSV"))
    return format_amount(units, decimals)
