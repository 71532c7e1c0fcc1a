"""Named accounts and dated vouchers, on a SACCO with the default controls."""

import pytest

from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.ledger.accounts import TOTAL
from protocol.contracts.treasury.account_names import list_names
from protocol.contracts.treasury.errors import BookkeepingError, TreasuryError
from protocol.contracts.treasury.years import find_year_end
from protocol.money import days_from_date
from protocol.vm.view import View
from tests.bench.gas_cases import by, gov, keep_gas_case
from tests.protocol.calls import treasury
from tests.protocol.contracts.controls.office import EXPENSE, enter, open_office, sign
from tests.protocol.founded import DAY, DOC, c, staffed

PAYABLES = (2110, 0, None)
DECEMBER_18 = days_from_date(2026, 12, 18)


def name(sub, text, account_class=5020):
    return c("treasury.name_account", 1, account_class, sub, text)


def voucher(day, shillings=180_000, credit=PAYABLES):
    return c("treasury.book_dated", 1, EXPENSE, credit, shillings * 100, DOC, day)


def go_to(coop, day):
    coop.run(seconds=(day - coop.today) * DAY)
    coop.wait(60)


def at_year_end(coop, *classes):
    return [find_year_end(View(coop.state), 1, one, 2026) for one in classes]


def test_the_board_adds_and_renames_accounts():
    coop = open_office()
    sign(coop, enter(coop, coop.bookkeeper, PAYABLES, 900, debit=(5020, 1, None)), coop.manager)
    assert coop.send(coop.directors[0], name(0, "Salaries")).code == ControlsError.SIGNATURES
    keep_gas_case(coop, gov(treasury.name_account(1, 5020, 0, "Salaries")))
    assert coop.resolve(name(0, "Salaries"), name(0, "Rent"), name(3, "Office rent"))[1] == 0
    assert list_names(View(coop.state), 1) == {(5020, 2): "Salaries", (5020, 3): "Office rent"}
    assert [one.name for one in coop.ask("treasury", "account_names", 1, 5020, 2)] == ["Office rent"]
    assert coop.send(coop.directors[0], name(0, "Salaries")).code == BookkeepingError.NAME_TAKEN
    for wrong in (name(0, " "), name(0, "Advance to the chair", 1610), name(0, "Closed", 5990)):
        assert coop.send(coop.directors[0], wrong).code == BookkeepingError.ACCOUNT_NAME


def test_a_voucher_in_a_currency_that_does_not_exist_is_not_posted():
    coop = open_office()
    number = coop.do(
        coop.bookkeeper, c("treasury.book_dated", 7, EXPENSE, PAYABLES, 4_000_00, DOC, coop.today)
    )
    coop.send(coop.treasurers[0], c("treasury.approve_booking", number))
    assert TOTAL.get(View(coop.state), TOTAL.key(7, 5020)) is None


def test_decembers_voucher_counts_for_its_year_when_it_is_approved_in_january():
    coop = open_office()
    go_to(coop, DECEMBER_18 + 3)
    before = at_year_end(coop, 1010, 1030)
    number = coop.do(coop.bookkeeper, voucher(DECEMBER_18, credit=(1010, 0, coop.bank.address)))
    go_to(coop, DECEMBER_18 + 15)
    assert sign(coop, number, coop.treasurers[0]) == [True]
    assert at_year_end(coop, 5020, 1010, 1030) == [180_000_00, before[0], before[1] - 180_000_00]
    assert coop.ask("treasury", "voucher_day", number) == DECEMBER_18


def test_an_entry_for_last_year_leaves_a_linked_bank_account_to_its_statement():
    coop = open_office()
    go_to(coop, DECEMBER_18 + 15)
    before = at_year_end(coop, 1010)
    entry = c("treasury.book", 1, EXPENSE, (1010, 0, coop.bank.address), 35_000_00, DOC, 2026)
    sign(coop, coop.do(coop.bookkeeper, entry), coop.manager)
    assert at_year_end(coop, 5020, 1010) == [35_000_00, *before]


@pytest.mark.parametrize("day", [0, days_from_date(2024, 12, 31), DECEMBER_18, (1 << 32) - 1])
def test_a_voucher_is_neither_of_the_future_nor_older_than_last_year(day):
    coop = open_office()
    assert coop.send(coop.bookkeeper, voucher(day)).code == BookkeepingError.VOUCHER_DAY


def test_a_voucher_never_changes_a_closed_year():
    coop = staffed()
    go_to(coop, DECEMBER_18 + 20)
    first, second = coop.treasurers[:2]
    keep_gas_case(
        coop, by(first, treasury.book_dated(1, (0, *EXPENSE), (0, *PAYABLES), 900, DOC, DECEMBER_18))
    )
    waiting = coop.do(first, voucher(DECEMBER_18))
    coop.checked(coop.directors[0], c("treasury.close_year", 1, 2026))
    assert coop.send(first, voucher(DECEMBER_18)).code == TreasuryError.YEAR_CLOSED
    assert coop.send(second, c("treasury.approve_booking", waiting)).code == TreasuryError.YEAR_CLOSED
    assert at_year_end(coop, 5020) == [0]
