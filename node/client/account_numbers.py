"""Checking the numbers of accounts outside the co-op: IBANs, other bank accounts and mobile wallets.

Each function returns the one form in which a number is stored, signed and compared. Its refusal never repeats
the number, because errors can reach a log.

*Source*: ISO 13616 (IBAN), ISO 9362 (BIC) and ITU-T E.164 (phone numbers).
"""

import re
import unicodedata
from typing import Final

from node.common.i18n.message import Message, _
from node.common.parsing import BadInput
from node.wallet.ethereum import format_address, read_address

MPESA_REGION: Final = "KE"
"""The country of an M-Pesa number that is typed without its country code."""
ALIPAY_REGION: Final = "CN"
IBAN_CHARS_MIN: Final = 15
ACCOUNT_CHARS_MIN: Final = 4
ACCOUNT_CHARS_MAX: Final = 34

_IBAN_COUNTRIES: Final = {
    15: "NO",
    16: "BE",
    18: "DK FI FO GL NL",
    19: "MK SI",
    20: "AT BA EE KZ LT LU XK",
    21: "CH HR LI LV",
    22: "BG BH CR DE GB GE IE ME RS VA",
    23: "AE GI IL IQ TL",
    24: "AD CZ ES MD PK RO SA SE SK TN VG",
    25: "PT ST",
    26: "IS TR",
    27: "FR GR IT MC MR SM",
    28: "AL AZ BY CY DO GT HU LB PL SV",
    29: "BR EG PS QA UA",
    30: "JO KW MU",
    31: "MT SC",
    32: "LC",
}
_IBAN_LENGTHS: Final = {code: length for length, codes in _IBAN_COUNTRIES.items() for code in codes.split()}
_IBAN_START: Final = re.compile("[A-Z]{2}[0-9]{2}")
_BIC: Final = re.compile("[A-Z]{6}[A-Z2-9][A-NP-Z0-9]([A-Z0-9]{3})?")
_ALPHANUMERIC: Final = re.compile("[A-Z0-9]+")
_SEPARATORS: Final = re.compile(r"[\s./\u200b-\u200f\u2010-\u2015\ufeff-]")
_PHONE: Final = re.compile(r"\+?[0-9]{7,17}")
_EMAIL: Final = re.compile(r"[a-z0-9][a-z0-9._+-]{0,39}@[a-z0-9.-]{1,40}\.[a-z]{2,10}")
_WECHAT_ID: Final = re.compile("[A-Za-z][A-Za-z0-9_-]{5,31}")


def compact_number(text: str) -> str:
    """Return an account number in capitals, without the spaces and signs by which people group it."""
    return _SEPARATORS.sub("", unicodedata.normalize("NFKC", text)).upper()


def is_iban(number: str) -> bool:
    """Return whether a compact account number has the form of an IBAN, whatever its check digits."""
    is_long_enough = len(number) >= IBAN_CHARS_MIN or number[:2] in _IBAN_LENGTHS
    return is_long_enough and _IBAN_START.match(number) is not None


def is_bic(code: str) -> bool:
    """Return whether a compact bank code is a BIC."""
    return _BIC.fullmatch(code) is not None


def check_bank_number(text: str) -> str:
    """Return an IBAN or another bank account number in compact form.

    Raises:
        BadInput: it is neither, or it is an IBAN whose length or check digits are wrong.
    """
    number = compact_number(text).removeprefix("IBAN").removeprefix(":")
    has_length = ACCOUNT_CHARS_MIN <= len(number) <= ACCOUNT_CHARS_MAX
    if not has_length or not _ALPHANUMERIC.fullmatch(number) or number.isalpha():
        why = _(
            "a bank account number has {least} to {most} digits and letters.",
            least=ACCOUNT_CHARS_MIN,
            most=ACCOUNT_CHARS_MAX,
        )
        raise refuse_number(why)
    if not is_iban(number):
        return number
    length = _IBAN_LENGTHS.get(number[:2], len(number))
    if len(number) != length:
        why = _(
            "an IBAN that begins with {country} has {length} characters, and this one has {actual}.",
            country=number[:2],
            length=length,
            actual=len(number),
        )
        raise refuse_number(why)
    if int("".join([str(int(one, 36)) for one in number[4:] + number[:4]])) % 97 != 1:
        raise refuse_number(_("the check digits of the IBAN do not match, so it has a typing error."))
    return number


def check_bank_code(text: str) -> str:
    """Return a BIC or a national bank code in compact form.

    Raises:
        BadInput: it is neither.
    """
    code = compact_number(text)
    if not is_bic(code) and not (re.fullmatch("[A-Z0-9]{2,16}", code) and re.search("[0-9]", code)):
        raise refuse_number(_("the bank is given by its BIC or its national bank code, not by its name."))
    return code


def check_mobile_number(text: str, region: str) -> str:
    """Return the digits of a mobile number, beginning with its country code.

    Args:
        region: the country of a number that has no country code, as in ISO 3166.

    Raises:
        BadInput: no mobile network has such a number.
    """
    import phonenumbers  # it is slow to load, and few commands need it

    typed = re.sub("[()]", "", compact_number(text))
    mobile = (phonenumbers.PhoneNumberType.MOBILE, phonenumbers.PhoneNumberType.FIXED_LINE_OR_MOBILE)
    try:
        number = phonenumbers.parse(typed, region) if _PHONE.fullmatch(typed) else None
    except phonenumbers.NumberParseException:
        number = None
    if number is None or phonenumbers.number_type(number) not in mobile:
        raise refuse_number(
            _("it is not a valid mobile number. A foreign one begins with + and its country.")
        )
    return phonenumbers.format_number(number, phonenumbers.PhoneNumberFormat.E164).removeprefix("+")


def check_mpesa_number(text: str) -> str:
    """Return the number of an M-Pesa wallet."""
    return check_mobile_number(text, MPESA_REGION)


def check_alipay_account(text: str) -> str:
    """Return the mobile number or the email address of an Alipay account."""
    if "@" not in (plain := unicodedata.normalize("NFKC", text).strip().lower()):
        return check_mobile_number(text, ALIPAY_REGION)
    if not _EMAIL.fullmatch(plain):
        raise refuse_number(_("an Alipay account is a mobile number or an email address."))
    return plain


def check_wechat_account(text: str) -> str:
    """Return a WeChat ID or OpenID, in which capitals matter."""
    if not _WECHAT_ID.fullmatch(plain := unicodedata.normalize("NFKC", text).strip()):
        raise refuse_number(_("a WeChat ID has 6 to 32 letters and digits, and begins with a letter."))
    return plain


def check_token_address(text: str) -> str:
    """Return an address of an Ethereum network with its checksum. Tokens sent to zero would be lost."""
    address = read_address(text)
    if address is None or not any(address):
        raise refuse_number(
            _("an address is 0x and 40 hexadecimal digits, whose capitals must match its checksum.")
        )
    return format_address(address)


def refuse_number(why: Message) -> BadInput:
    """Return the error of account details that cannot be used."""
    what = _("These account details cannot be used.")
    return BadInput("payout.account_details", what, why, _("compare them with the card or statement"))
