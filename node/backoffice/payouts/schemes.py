"""The rules of the schemes that carry pay-outs: SEPA credit transfers, and M-Pesa in Kenya.

They are other people's rules and change without a vote, so no contract knows them. They are checked when a
destination is added, when a member asks for a pay-out, and when a batch is made.

*Source*: EPC409-09 (the countries of SEPA), EPC217-08 (its character set), and Daraja's page on B2C payments.
"""

import re
import unicodedata
from typing import Final

from node.client.account_numbers import is_iban
from node.client.destinations import Destination
from node.common.i18n.message import Message, _
from node.common.journal.model import Asset

_EEA: Final = "AT BE BG CY CZ DE DK EE ES FI FR GR HR HU IE IS IT LI LT LU LV MT NL NO PL PT RO SE SI SK"
_OUTSIDE_EEA: Final = "AD AL CH GB GI MC MD ME MK RS SM VA"
"""The other countries of SEPA, as their IBANs begin."""
_BASIC_LATIN: Final = re.compile(r"[A-Za-z0-9/?:().,'+ -]*")
_SPELLINGS: Final = {
    **dict(zip("ŁłØøĐđÐðĦħı&_–—’‘`´", "LlOoDdDdHhi+---''''", strict=True)),
    "ß": "ss",
    "Æ": "AE",
    "æ": "ae",
    "Œ": "OE",
    "œ": "oe",
    "Þ": "Th",
    "þ": "th",
}
"""The letters and signs that have a usual spelling in basic Latin, which dropping an accent does not give."""

_KENYA: Final = "254"
_MPESA_SHILLINGS: Final = (10, 250_000)
"""The smallest and the largest payment that M-Pesa makes to a customer."""


def is_sepa(symbol: str, *numbers: str) -> bool:
    """Return whether a payment in a currency is a SEPA credit transfer, as far as its known accounts tell.

    The ledger has only a digest of the co-op's own number, so that is unknown until a file is written.
    """
    return symbol == "EUR" and all(is_iban(one) and one[:2] in f"{_EEA} {_OUTSIDE_EEA}" for one in numbers)


def is_in_eea(iban: str) -> bool:
    """Return whether an account is in the European Economic Area, where a transfer needs no address."""
    return iban[:2] in _EEA


def spell_for_sepa(name: str) -> str | None:
    """Return a name in the basic Latin that every bank accepts, or None if it has other letters."""
    spelled = ""
    for one in unicodedata.normalize("NFKD", "".join([_SPELLINGS.get(one, one) for one in name])):
        if _BASIC_LATIN.fullmatch(one):
            spelled += one
        elif not unicodedata.combining(one):
            if one.isalnum():
                return None
            spelled += " "
    return " ".join(spelled.split()) or None


def find_obstacle(destination: Destination, symbol: str) -> Message | None:
    """Return why no pay-out in a currency can reach a destination, or None if one can."""
    is_transfer = destination.kind == "bank" and is_sepa(symbol, destination.number)
    if is_transfer and spell_for_sepa(destination.holder) is None:
        return _("a SEPA transfer needs the account holder's name in Latin letters.")
    if destination.kind == "mpesa" and symbol == "KES" and not destination.number.startswith(_KENYA):
        return _("M-Pesa pays Kenyan shillings only to Kenyan numbers.")
    return None


def get_amount_limits(kind: str, asset: Asset) -> tuple[int, int] | None:
    """Return the smallest and the largest pay-out to a kind of destination, if its scheme limits them."""
    if (kind, asset.symbol) != ("mpesa", "KES"):
        return None
    least, most = _MPESA_SHILLINGS
    return least * 10**asset.decimals, most * 10**asset.decimals


def find_payout_obstacle(destination: Destination, asset: Asset, amount: int) -> Message | None:
    """Return why an amount cannot be paid to a destination, or None if it can."""
    limits = get_amount_limits(destination.kind, asset)
    if limits is not None and not limits[0] <= amount <= limits[1]:
        least, most = [f"{one:,} {asset.symbol}" for one in _MPESA_SHILLINGS]
        return _("M-Pesa pays from {least} to {most} at a time.", least=least, most=most)
    return find_obstacle(destination, asset.symbol)
