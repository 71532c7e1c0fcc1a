"""The checks of what a registrar types, and the size and history of a record."""

from datetime import date

import pytest
from msgspec.structs import replace

from node.backoffice.directory.details import (
    ACCOUNT_CHARS_MAX,
    ACCOUNT_CHARS_MIN,
    ACCOUNTS_MAX,
    BORN_YEAR_MIN,
    FIELD_CHARS_MAX,
    LONG_FIELD_CHARS_MAX,
    PHONE_DIGITS_MAX,
    PHONE_DIGITS_MIN,
    PHONES_MAX,
    Contacts,
    Details,
    clean_contacts,
    clean_details,
    is_same_identity,
    is_same_phone,
    shorten_name,
)
from node.backoffice.directory.drafts import draft_record
from node.backoffice.directory.items import CHANGES_MAX, RECORD_BYTES_MAX
from node.common.rpc_errors import RpcFailure
from tests.node.backoffice.directory.shelf import AUTHOR, NOW, Shelf, account_of, name_items

TODAY, ADA = date(2026, 7, 15), Details("Ada Obi", "national", "A-1")


def test_what_is_typed_is_stored_on_one_line_in_composed_form():
    typed = Details(" Jose\u0301\n Obi ", address="x" * LONG_FIELD_CHARS_MAX, born="2026-07-15")
    assert clean_details(typed, TODAY) == replace(typed, name="José Obi")
    assert clean_contacts(Contacts((" ０700 000010", "", "0700 000010"))) == Contacts(("0700 000010",))


@pytest.mark.parametrize(
    ("field", "value"),
    [
        *[("name", text) for text in (" ", "x" * (FIELD_CHARS_MAX + 1), "a\x1b[2J", "a\u202eb", "\ud800")],
        ("address", "x" * (LONG_FIELD_CHARS_MAX + 1)),
        ("id_number", "--"),
        *[
            ("born", text)
            for text in ("14/03/1984", "19840314", "1984-02-30", "2026-07-16", f"{BORN_YEAR_MIN - 1}-12-31")
        ],
        ("photo", "photo.png"),
        *[
            ("phones", (text,))
            for text in (
                "1" * (PHONE_DIGITS_MIN - 1),
                "1" * (PHONE_DIGITS_MAX + 1),
                "0700 OOOO10",
                "=1234567",
            )
        ],
        ("phones", tuple(f"070000001{n}" for n in range(PHONES_MAX + 1))),
        *[
            ("accounts", (text,))
            for text in (
                "1" * (ACCOUNT_CHARS_MIN - 1),
                "1" * (ACCOUNT_CHARS_MAX + 1),
                "DE12****1014",
                "6222XXXX1014",
                "savings",
            )
        ],
        ("accounts", tuple(f"11002200{n}" for n in range(ACCOUNTS_MAX + 1))),
        *[("email", text) for text in ("ada", "ada@example", "a@example.org, b@example.org")],
    ],
    ids=lambda value: ascii(value)[:20],
)
def test_a_bad_field_is_named_and_its_value_is_not_repeated(field, value):
    with pytest.raises(RpcFailure) as refusal:
        if field in Contacts.__struct_fields__:
            clean_contacts(Contacts(**{field: value}))
        else:
            clean_details(replace(ADA, **{field: value}), TODAY)
    assert refusal.value.entry.slug == "directory.bad_field"
    assert refusal.value.params["field"].lower() == field.replace("_", "")
    assert sorted(refusal.value.params) == ["detail", "field"]


def test_values_at_the_limits_are_accepted():
    details = Details("x" * FIELD_CHARS_MAX, born=f"{BORN_YEAR_MIN}-01-01")
    contacts = Contacts(("1" * PHONE_DIGITS_MIN, "2" * PHONE_DIGITS_MAX, "0700000010"))
    assert (clean_details(details, TODAY), clean_contacts(contacts)) == (details, contacts)


def test_phones_are_the_same_only_if_they_differ_in_their_prefix():
    assert is_same_phone("+254 700 000010", "0700000010")
    assert not is_same_phone("+254 700 000010", "+255 700 000010")
    assert not is_same_phone("13800138000", "15800138000")


def test_only_another_name_or_id_is_another_identity():
    assert is_same_identity(ADA, Details("ADA OBI", "national", "a1", address="Kisumu"))
    for change in ({"name": "Ada Eze"}, {"id_number": "A-2"}, {"id_type": "passport"}):
        assert not is_same_identity(ADA, replace(ADA, **change))


@pytest.mark.parametrize(
    ("name", "short"),
    [("Tumaini Akinyi Wambiro", "Tumaini W."), ("Sukarno", "Sukarno"), ("王 小明", "*小明")],
)
def test_a_payer_sees_only_a_part_of_the_name(name, short):
    assert shorten_name(name) == short


@pytest.mark.parametrize(
    ("address", "is_cut"),
    [("Kisumu", False), ("𠀀" * (LONG_FIELD_CHARS_MAX - 2), True)],
    ids=["short", "longest"],
)
def test_a_record_keeps_its_last_changes_as_far_as_they_fit(tmp_path, address, is_cut):
    shelf, account = Shelf(tmp_path), account_of(1)
    shelf.add(1, ADA)
    for number in range(CHANGES_MAX + 1):
        edited = replace(ADA, address=f"{address}{number}")
        (item,) = draft_record(account, shelf.files.read_record(account), edited).items
        shelf.vault.add_uploads([item], NOW)
        name_items(shelf.view, account, [item])
        assert len(item.raw) <= RECORD_BYTES_MAX
    changes = shelf.files.read_record(account).changes
    assert 0 < len(changes) < CHANGES_MAX if is_cut else len(changes) == CHANGES_MAX
    assert (changes[0].old, changes[0].new) == (f"{address}{CHANGES_MAX - 1}", edited.address)
    assert {(change.author, change.time) for change in changes} == {(AUTHOR, NOW)}


def test_bank_accounts_are_taken_up_to_their_limits():
    numbers = ("1" * ACCOUNT_CHARS_MIN, "1" * ACCOUNT_CHARS_MAX, "DE12000000000000001014")
    assert len(numbers) == ACCOUNTS_MAX and clean_contacts(Contacts(accounts=numbers)).accounts == numbers
