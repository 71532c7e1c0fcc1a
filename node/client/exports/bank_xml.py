"""Parts that camt.053 and OFX share: currencies of ISO 4217, identifiers, and XML.

Rules:
    1. What XML 1.0 cannot hold becomes U+FFFD; texts are cut to the length of their type.
    2. An asset that is no currency of ISO 4217 is written as `NO_CURRENCY`.

*Source*: ISO 4217, list one of 2026-01-01.
"""

import base64
import hashlib
import re
import xml.etree.ElementTree as ET
from typing import Final

from node.common.journal.model import Asset

NO_CURRENCY: Final = 3 * "X"
"""The code of ISO 4217 for what is no currency."""
_CURRENCIES: Final = {
    0: "BIF CLP DJF GNF ISK JPY KMF KRW PYG RWF UGX UYI VND VUV XAF XOF XPF",
    2: """AED AFN ALL AMD AOA ARS AUD AWG AZN BAM BBD BDT BMD BND BOB BOV BRL BSD BTN BWP BYN BZD CAD CDF
        CHE CHF CHW CNY COP COU CRC CUP CVE CZK DKK DOP DZD EGP ERN ETB EUR FJD FKP GBP GEL GHS GIP GMD
        GTQ GYD HKD HNL HTG HUF IDR ILS INR IRR JMD KES KGS KHR KPW KYD KZT LAK LBP LKR LRD LSL MAD MDL
        MGA MKD MMK MNT MOP MRU MUR MVR MWK MXN MXV MYR MZN NAD NGN NIO NOK NPR NZD PAB PEN PGK PHP PKR
        PLN QAR RON RSD RUB SAR SBD SCR SDG SEK SGD SHP SLE SOS SRD SSP STN SVC SYP SZL THB TJS TMT TOP
        TRY TTD TWD TZS UAH USD USN UYU UZS VED VES WST XAD XCD XCG YER ZAR ZMW ZWG""",
    3: "BHD IQD JOD KWD LYD OMR TND",
    4: "CLF UYW",
}
ISO_DECIMALS: Final = {code: decimals for decimals, codes in _CURRENCIES.items() for code in codes.split()}
_NOT_XML: Final = re.compile("[\x00-\x08\x0b\x0c\x0e-\x1f\ud800-\udfff\ufffe\uffff]")


def name_currency(asset: Asset) -> str:
    """Return the code of an asset (rule 2)."""
    return asset.symbol if asset.symbol in ISO_DECIMALS else NO_CURRENCY


def compute_identity(data: bytes, length: int) -> str:
    """Compute so many letters and digits that stand for what is too long for its field."""
    return base64.b32encode(hashlib.sha256(data).digest()).decode()[:length]


def clean_text(text: str, length_max: int) -> str:
    """Return a text that XML 1.0 can hold, not longer than its type allows."""
    return _NOT_XML.sub("\N{REPLACEMENT CHARACTER}", text)[:length_max]


def add(parent: ET.Element, path: str, text: str | None = None) -> ET.Element:
    """Add elements inside each other, as in `Sts/Cd`; returns the innermost, which holds the text."""
    for tag in path.split("/"):
        parent = ET.SubElement(parent, tag)
    parent.text = text
    return parent
