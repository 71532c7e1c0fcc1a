"""What the directory knows of a person, and the checks of what a registrar types."""

import re
import unicodedata
from datetime import date
from typing import Final

from msgspec import Struct
from msgspec.structs import asdict, replace

from node.client.json_values import camel
from node.common.i18n.message import Message, _
from node.common.rpc_errors import RpcFailure
from node.wallet.kyc_vault import plain_number

FIELD_CHARS_MAX: Final = 100
LONG_FIELD_CHARS_MAX: Final = 250
"""Of an address, an email address and the next of kin."""
PHONES_MAX: Final = 3
PHONE_DIGITS_MIN: Final = 7
PHONE_DIGITS_MAX: Final = 15
PHONE_KEY_DIGITS: Final = 9
"""Phone numbers are found by so many last digits, which leaves out the prefix of the country or the trunk."""
ACCOUNTS_MAX: Final = 3
ACCOUNT_CHARS_MIN: Final = 6
ACCOUNT_CHARS_MAX: Final = 34
"""Of a bank account number, which is at most as long as an IBAN."""
BORN_YEAR_MIN: Final = 1850

_PHONE: Final = re.compile(r"\(?\+?[0-9][0-9 ().-]*")
_ACCOUNT: Final = re.compile(r"[A-Z0-9][A-Z0-9 ./-]*")
_MASK: Final = re.compile("X{3}")
_EMAIL: Final = re.compile(r"[^@\s,;<>]+@[^@\s,;<>]+\.[^@\s,;<>]+")
_DIGEST: Final = re.compile(r"0x[0-9a-f]{64}")
_CONTROL: Final = re.compile("[\x00-\x08\x0e-\x1f\x7f-\x9f\u202a-\u202e\u2066-\u2069\ud800-\udfff]")
"""Characters that a terminal obeys, or that reverse the text around them."""
_CHINESE: Final = re.compile("[\u3400-\u9fff\uf900-\ufaff\U00020000-\U0003134f]")


class Details(Struct, frozen=True, forbid_unknown_fields=True, rename="camel"):
    """A person's record. What is unknown is empty.

    `born` is a date such as 1984-03-14. `photo` and `signature` are the commitments of attachments.
    """

    name: str
    id_type: str = ""
    id_number: str = ""
    born: str = ""
    address: str = ""
    next_of_kin: str = ""
    old_number: str = ""
    branch: str = ""
    photo: str = ""
    signature: str = ""


class Contacts(Struct, frozen=True, forbid_unknown_fields=True, rename="camel"):
    """Where payments and warnings reach a person; the main phone number comes first.

    `accounts` are the numbers of the person's bank accounts. A transfer from one of them is credited to the
    person even without a payment reference.
    """

    phones: tuple[str, ...] = ()
    email: str = ""
    accounts: tuple[str, ...] = ()


def refuse_field(field: str, problem: Message) -> RpcFailure:
    """Return the refusal of what was typed into a field. It never repeats the value."""
    return RpcFailure("directory.bad_field", field=camel(field), detail=problem)


def clean_text(field: str, text: str, chars_max: int, *, keeps_lines: bool = False) -> str:
    """Return a text in composed form, without spaces at its ends and, unless it keeps lines, on one line.

    Raises:
        RpcFailure: directory.bad_field.
    """
    if _CONTROL.search(text):
        raise refuse_field(field, _("it contains a control character"))
    text = unicodedata.normalize("NFC", text.strip() if keeps_lines else " ".join(text.split()))
    if len(text) > chars_max:
        raise refuse_field(field, _("it has more than {most:,} characters", most=chars_max))
    return text


def check_filled(field: str, text: str) -> None:
    """Refuse an empty text: directory.bad_field."""
    if not text:
        raise refuse_field(field, _("it must not be empty"))


def clean_details(details: Details, today: date) -> Details:
    """Return details as they are stored.

    Raises:
        RpcFailure: directory.bad_field.
    """
    limits = {"address": LONG_FIELD_CHARS_MAX, "next_of_kin": LONG_FIELD_CHARS_MAX}
    texts = {
        field: clean_text(field, text, limits.get(field, FIELD_CHARS_MAX))
        for field, text in asdict(details).items()
    }
    details = replace(details, **texts)
    check_filled("name", details.name)
    if details.id_number and not plain_number(details.id_number):
        raise refuse_field("id_number", _("it has neither digits nor letters"))
    if details.born and not _is_birthday(details.born, today):
        raise refuse_field("born", _("it must be a past date such as 1984-03-14"))
    for field in ("photo", "signature"):
        if texts[field] and not _DIGEST.fullmatch(texts[field]):
            raise refuse_field(field, _("it must be the digest of an attachment"))
    return details


def _is_birthday(text: str, today: date) -> bool:
    try:
        born = date.fromisoformat(text)
    except ValueError:
        return False
    return born.isoformat() == text and born.year >= BORN_YEAR_MIN and born <= today


def clean_contacts(contacts: Contacts) -> Contacts:
    """Return contact details as they are stored. A phone number keeps the form in which it was typed.

    Raises:
        RpcFailure: directory.bad_field.
    """
    typed = [clean_text("phones", phone, FIELD_CHARS_MAX) for phone in contacts.phones]
    phones = tuple(dict.fromkeys([unicodedata.normalize("NFKC", phone) for phone in typed if phone]))
    if len(phones) > PHONES_MAX:
        raise refuse_field("phones", _("a person can have at most {most} numbers", most=PHONES_MAX))
    if not all(map(read_phone, phones)):
        problem = _(
            "a phone number has {least} to {most} digits and no letters",
            least=PHONE_DIGITS_MIN,
            most=PHONE_DIGITS_MAX,
        )
        raise refuse_field("phones", problem)
    email = clean_text("email", contacts.email, LONG_FIELD_CHARS_MAX)
    if email and not _EMAIL.fullmatch(email):
        raise refuse_field("email", _("it must be one address such as name@example.org"))
    return Contacts(phones, email, _clean_accounts(contacts.accounts))


def _clean_accounts(typed: tuple[str, ...]) -> tuple[str, ...]:
    numbers = tuple(dict.fromkeys([read_account_number(one) for one in typed if one.strip()]))
    if len(numbers) > ACCOUNTS_MAX:
        raise refuse_field("accounts", _("a person can have at most {most} numbers", most=ACCOUNTS_MAX))
    if not all(numbers):
        problem = _(
            "an account number has {least} to {most} digits and letters",
            least=ACCOUNT_CHARS_MIN,
            most=ACCOUNT_CHARS_MAX,
        )
        raise refuse_field("accounts", problem)
    return numbers


def read_account_number(text: str) -> str:
    """Return the digits and capital letters of an account number; nothing for other text or a masked one."""
    text = unicodedata.normalize("NFKC", text).strip().upper()
    number = re.sub("[^A-Z0-9]", "", text) if _ACCOUNT.fullmatch(text) and not _MASK.search(text) else ""
    is_number = ACCOUNT_CHARS_MIN <= len(number) <= ACCOUNT_CHARS_MAX and not number.isalpha()
    return number if is_number else ""


def read_phone(text: str) -> str:
    """Return the digits of a phone number, or nothing if the text is none."""
    text = unicodedata.normalize("NFKC", text).strip()
    digits = re.sub("[^0-9]", "", text) if _PHONE.fullmatch(text) else ""
    return digits if PHONE_DIGITS_MIN <= len(digits) <= PHONE_DIGITS_MAX else ""


def is_same_phone(first: str, second: str) -> bool:
    """Return whether two phone numbers differ at most in the prefix of the country or the trunk."""
    short, long = sorted([read_phone(first).lstrip("0"), read_phone(second).lstrip("0")], key=len)
    return bool(short) and long.endswith(short)


def is_same_identity(first: Details, second: Details) -> bool:
    """Return whether a verification of identity that was made for one record holds for the other."""
    same_id = (first.id_type, plain_number(first.id_number)) == (
        second.id_type,
        plain_number(second.id_number),
    )
    return same_id and first.name.casefold() == second.name.casefold()


def has_chinese(text: str) -> bool:
    """Return whether a text has a Chinese character."""
    return _CHINESE.search(text) is not None


def shorten_name(name: str) -> str:
    """Return as much of a name as a payer needs to confirm it: "Tumaini W.", or "*小明" for 王小明."""
    first, *others = name.split()
    if has_chinese(first):
        return "*" + "".join([first, *others])[1:]
    return f"{first} {others[-1][0]}." if others else first
