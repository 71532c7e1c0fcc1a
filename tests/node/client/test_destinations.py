"""Destinations are checked as people type them, and their digest binds every detail."""

import msgspec
import pytest

from node.client.account_numbers import ACCOUNT_CHARS_MAX, ACCOUNT_CHARS_MIN, IBAN_CHARS_MIN, is_iban
from node.client.destinations import HOLDER_CHARS_MAX, Destination, read_destinations, write_destinations
from node.common.parsing import BadInput
from protocol.types import Address

IBAN = "DE12000000000000001014"
OWNER = Address(bytes(range(20)))


@pytest.mark.parametrize(
    ("kind", "typed", "bank", "number"),
    [
        ("bank", "de12 0000 0000 0000 0010 14", "", IBAN),
        ("bank", "IBAN: DE12\u00a00000-0000.0000 0010 １４", "", IBAN),
        ("bank", "NO93 8601 1117 947", "", "NO9386011117947"),
        ("bank", "0110-2345-678", "68", "01102345678"),
        ("bank", "1" * ACCOUNT_CHARS_MIN, "KCBLKENX", "1" * ACCOUNT_CHARS_MIN),
        ("bank", "1" * ACCOUNT_CHARS_MAX, "01 100", "1" * ACCOUNT_CHARS_MAX),
        ("mpesa", "0712 345 678", "", "254712345678"),
        ("mpesa", "254712345678", "", "254712345678"),
        ("mpesa", "(+254) 110-345678", "", "254110345678"),
        ("mpesa", "+255 754 123 456", "", "255754123456"),
        ("alipay", "138 0013 8000", "", "8613800138000"),
        ("alipay", " Wang@Example.org ", "", "wang@example.org"),
        ("wechat", "wxid_Ab12cd", "", "wxid_Ab12cd"),
    ],
)
def test_a_number_is_stored_in_one_form(kind: str, typed: str, bank: str, number: str) -> None:
    made = Destination.make(kind, typed, " Amina   Otieno ", bank)
    assert (made.number, made.holder) == (number, "Amina Otieno")
    assert read_destinations(write_destinations([made])) == [made]


@pytest.mark.parametrize(
    ("kind", "typed", "bank", "cause"),
    [
        ("bank", "DE12000000000000001041", "", "check digits"),
        ("bank", "DE1200000000000001014", "", "has 22 characters, and this one has 21"),
        ("bank", "DE12 0000", "37040044", "has 22 characters"),
        ("bank", "01102345678", "", "needs the bank's code"),
        ("bank", "01102345678", "Equity Bank of Kenya", "not by its name"),
        ("bank", "1" * (ACCOUNT_CHARS_MIN - 1), "68", "4 to 34"),
        ("bank", "1" * (ACCOUNT_CHARS_MAX + 1), "68", "4 to 34"),
        ("bank", "1.10235E+10", "68", "4 to 34"),
        ("mpesa", "0712 345 67", "", "mobile number"),
        ("mpesa", "020 2222222", "", "mobile number"),
        ("mpesa", "2547*****031", "", "mobile number"),
        ("mpesa", "0712 FLOWER", "", "mobile number"),
        ("mpesa", "+999 1234567", "", "mobile number"),
        ("alipay", "=cmd@example.org", "", "email address"),
        ("wechat", "12345678", "", "WeChat ID"),
        ("cheque", "12345678", "", "one of bank, mpesa"),
    ],
)
def test_a_wrong_number_is_refused_without_being_repeated(
    kind: str, typed: str, bank: str, cause: str
) -> None:
    with pytest.raises(BadInput, match=cause) as refusal:
        Destination.make(kind, typed, "Amina", bank)
    assert typed not in str(refusal.value)


def test_a_short_number_of_an_unknown_country_is_no_iban() -> None:
    assert is_iban("QQ12".ljust(IBAN_CHARS_MIN, "0"))
    assert not is_iban("QQ12".ljust(IBAN_CHARS_MIN - 1, "0"))


def test_a_name_is_one_line_of_limited_length() -> None:
    assert Destination.make("bank", IBAN, "王" * HOLDER_CHARS_MAX).is_valid()
    for holder in ("王" * (HOLDER_CHARS_MAX + 1), " ", "A\x1b[2J", "A\u202eB", "\ud800"):
        with pytest.raises(BadInput, match="holder's name"):
            Destination.make("bank", IBAN, holder)


def test_the_digest_binds_every_detail_and_the_owner() -> None:
    made = Destination.make("bank", IBAN, "Amina")
    others = {"kind": "mpesa", "number": "1234", "holder": "Eve", "bank": "68", "salt": "0x" + "00" * 32}
    digests = {
        msgspec.structs.replace(made, **{name: value}).compute_digest(OWNER) for name, value in others.items()
    }
    assert len(digests | {made.compute_digest(OWNER), made.compute_digest(Address(bytes(20)))}) == 7


def test_what_another_program_has_stored_is_not_paid_to() -> None:
    good = Destination.make("bank", IBAN, "Amina")
    bad = msgspec.structs.replace(good, number="DE12000000000000001041")
    assert read_destinations(write_destinations([bad, good])) == [good]
    for content in (None, "", "{", '{"kind": 1}', b"\xff", "[" * 5000, '[{"kind": "bank"}]'):
        assert read_destinations(content) == []
