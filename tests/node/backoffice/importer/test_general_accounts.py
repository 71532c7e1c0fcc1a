"""Which sub-account and which name an account of the old books gets."""

from types import SimpleNamespace

from node.backoffice.importer.general_accounts import NAME_BYTES_MAX, place_accounts
from node.backoffice.importer.source_data import OldAccount


def place(named, *accounts):
    old = [OldAccount(code, name, 5020, balance) for code, name, balance in accounts]
    books = SimpleNamespace(accounts=old, members=[SimpleNamespace(name=one) for one in ("Ada Obi", "Sal")])
    return [one[1:] for one in place_accounts(books, 5020, named)]


def test_names_are_kept_without_a_balance_but_never_a_members_name():
    accounts = (("118", "Salaries", 5), ("119", "x" * 65, 0), ("120", "Honorarium ADA OBI", 5))
    assert place({}, *accounts) == [(118, "Salaries"), (119, "x" * NAME_BYTES_MAX), (120, "")]
    assert place(None, *accounts) == [(118, ""), (120, "")]


def test_a_second_import_joins_accounts_by_name_and_not_by_code():
    assert place({"Salaries": 118}, ("118", "Rent", 5), ("7", "Salaries", 5)) == [(119, "Rent"), (118, "")]
