"""Linking an account, the way through class 1030, and attestations with and without a link."""

import pytest

from protocol.contracts.assets.errors import AssetsError, CustodyError
from protocol.contracts.bank.errors import BankError
from protocol.contracts.bank.records import AccountKind, Rule, Target, TargetKind
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.controls.officers import Officers
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.savings.exits import compute_budget
from protocol.contracts.treasury.errors import TreasuryError
from protocol.vm.records import to_value
from protocol.vm.view import View
from tests.protocol.contracts.bank.banked import (
    assign,
    assign_call,
    banked,
    books,
    by_two,
    draw_cash,
    import_call,
    import_rows,
    link,
    make_statement,
    open_items,
    row,
    terms_of,
    to_member,
    total,
)
from tests.protocol.contracts.teller.test_adoption import adopt
from tests.protocol.founded import DAY, DOC, Founded, c, staffed


@pytest.fixture
def coop():
    return banked()


def bank_cash(coop, amount):
    coop.do(coop.till, c("assets.cash_in", coop.till, coop.members[20], 1, amount, coop.ref()))
    coop.do(coop.bank, c("assets.settle", coop.bank, coop.till, 1, amount, coop.ref()))


def book(coop, debit, credit, amount):
    entry = coop.do(coop.treasurers[0], c("treasury.book", 1, debit, credit, amount, DOC, 0))
    coop.do(coop.treasurers[1], c("treasury.approve_booking", entry))


def book_fee(coop, amount):
    book(coop, (Chart.EXPENSES, 0, None), (Chart.BANK, 0, coop.bank.address), amount)


def clearing(item):
    return Target(TargetKind.TRANSIT, item)


def appoint_auditor(coop):
    coop.elect("auditor", [coop.members[27]])
    return coop.members[27]


def try_cash_in(coop):
    return coop.send(coop.till, c("assets.cash_in", coop.till, coop.members[21], 1, 1, coop.ref())).code


# --- linking


def test_terms_that_do_not_fit_are_refused(coop):
    other = {"name": "second", "custodian": None, "numbers": ()}
    for changes, code in (
        ({"name": "main"}, BankError.TAKEN),
        ({"custodian": coop.bank.address}, BankError.TAKEN),
        ({"numbers": terms_of(coop).numbers}, BankError.TAKEN),
        ({"custodian": coop.till.address}, AssetsError.NO_CUSTODIAN),
        ({"name": " "}, BankError.TERMS),
        ({"start_day": coop.today}, BankError.TERMS),
        ({"rules": (Rule("FEE", False, 1, Chart.RESERVES),)}, BankError.TERMS),
        ({"rules": (Rule("", False, 1, Chart.EXPENSES),)}, BankError.TERMS),
        ({"kind": AccountKind.TOKEN}, BankError.TOKEN),
    ):
        call = c("bank.link_account", *to_value(terms_of(coop, **other | changes)))
        assert coop.request(coop.directors[0], call).code == code, changes
    assert coop.request(coop.directors[0], c("bank.change_account", 1, *to_value(terms_of(coop)))).code == (
        BankError.FIXED
    )


def test_linking_moves_to_transit_what_the_bank_has_yet_to_report():
    coop = staffed()
    start, opening = coop.today, total(coop, Chart.BANK)
    bank_cash(coop, 30_00)
    coop.wait(2 * DAY)
    bank_cash(coop, 200_00)
    link(coop, start_day=start, opening=opening)
    assert (books(coop), sorted(open_items(coop).values())) == (opening, [(1030, -200_00), (1030, -30_00)])
    corrected = terms_of(coop, start_day=start, opening=opening + 30_00)
    assert coop.resolve(c("bank.change_account", 1, *to_value(corrected)))[1] == 0
    assert (books(coop), total(coop, Chart.IN_TRANSIT)) == (opening + 30_00, 200_00)


def test_the_custodian_of_a_new_account_is_no_officer(coop):
    before = Officers(View(coop.state)).list_persons()
    assert link(coop, name="paybill", kind=AccountKind.MPESA) == 2
    assert Officers(View(coop.state)).list_persons() == before
    assert len(coop.ask("assets", "custodians", 1)) == 2


def test_nothing_is_linked_without_internal_control():
    coop = staffed(form=1)
    adopt(coop, "assets", "lending", "teller", "bank")
    call = c("bank.link_account", *to_value(terms_of(coop)))
    assert coop.by_founders(call) == BankError.OLD_RULES


def test_a_single_founder_imports_alone_only_while_nobody_could_check():
    offices = {name: ["d0"] for name in ("cashier", "custodian", "registrar", "bookkeeper")}
    coop = Founded("village", 6, 1, offices)
    coop.wait(2 * DAY)
    assert coop.by_founders(c("bank.link_account", *to_value(terms_of(coop)))) == 0
    call = import_call(make_statement(coop, [])[0])
    assert coop.send(coop.directors[0], call).code == 0
    assert coop.by_founders(c("members.grant_role", coop.members[3], "treasurer", 90 * DAY)) == 0
    coop.wait(3 * DAY)
    assert coop.send(coop.directors[0], call).code == ControlsError.SIGNATURES


# --- class 1030


def test_cash_and_journal_entries_wait_in_transit_until_the_bank_reports_them(coop):
    before = books(coop)
    bank_cash(coop, 2_000_00)
    liquid = compute_budget(View(coop.state), 1, 0)
    draw_cash(coop, 300_00)
    assert compute_budget(View(coop.state), 1, 0) == liquid > 0
    book_fee(coop, 12_50)
    items = open_items(coop)
    assert (books(coop), list(items.values())) == (before, [(1030, -2_000_00), (1030, 300_00), (1030, 12_50)])
    assert coop.ask("assets", "asset", 1).issued == before + 2_000_00 - 12_50
    import_rows(coop, [row(coop, -amount, clearing(item)) for item, (_, amount) in items.items()])
    assert (books(coop), total(coop, Chart.IN_TRANSIT), open_items(coop)) == (before + 1_687_50, 0, {})
    assert coop.ask("assets", "asset", 1).issued == before + 2_000_00 - 12_50


def test_a_transfer_between_own_accounts_clears_itself(coop):
    paybill = link(coop, name="paybill", kind=AccountKind.MPESA, opening=0)
    import_rows(coop, [row(coop, -1_000_00, Target(TargetKind.TRANSIT))])
    (item,) = open_items(coop)
    assert coop.ask("bank", "reconciliation", 1).in_transit.amount == 1_000_00
    import_rows(coop, [row(coop, 1_000_00, clearing(item))], paybill)
    assert (books(coop, paybill), open_items(coop)) == (1_000_00, {})


def test_a_journal_entry_between_two_linked_accounts_waits_for_both_banks(coop):
    link(coop, name="paybill", kind=AccountKind.MPESA)
    before, paybill = books(coop), coop.ask("bank", "accounts")[1].holder
    book(coop, (Chart.BANK, 0, paybill), (Chart.BANK, 0, coop.bank.address), 500_00)
    assert list(open_items(coop).values()) == [(1030, -500_00), (1030, 500_00)]
    assert (books(coop), books(coop, 2), total(coop, Chart.IN_TRANSIT)) == (before, 0, 0)


def test_an_item_in_transit_is_cleared_in_pieces_and_its_rest_is_written_off(coop):
    bank_cash(coop, 2_000_00)
    import_rows(coop, [row(coop, 1_900_00), row(coop, -7)])
    cash, credit, debit = open_items(coop)
    assert by_two(coop, assign_call(debit, clearing(cash), 7)) == BankError.SIDE
    assert by_two(coop, assign_call(credit, clearing(debit), 7)) == BankError.NOT_OPEN
    assign(coop, credit, clearing(cash), 1_900_00)
    assign(coop, cash, Target(TargetKind.GENERAL, Chart.EXPENSES), 100_00)
    assert (list(open_items(coop)), total(coop, Chart.IN_TRANSIT)) == ([debit], 0)
    assert by_two(coop, c("bank.reopen", credit)) == 0
    assert (open_items(coop)[cash], open_items(coop)[credit]) == ((1030, -1_900_00), (2180, 1_900_00))


@pytest.mark.parametrize("account_class", [1030, 1620, 1630, 2180])
def test_no_journal_entry_names_a_class_of_open_items(coop, account_class):
    call = c("treasury.book", 1, (Chart.EXPENSES, 0, None), (account_class, 0, None), 1, DOC, 0)
    assert coop.send(coop.treasurers[0], call).code == TreasuryError.CLASS


def test_an_account_may_be_overdrawn(coop):
    import_rows(coop, [row(coop, -books(coop) - 500_00)])
    assert (books(coop), coop.ask("assets", "asset", 1).issued, try_cash_in(coop)) == (-500_00, 0, 0)


# --- attestations


def test_a_shortfall_stops_cash_deposits_but_no_statement_until_an_auditor_confirms(coop):
    auditor = appoint_auditor(coop)
    assert (
        coop.send(coop.bank, c("assets.attest", coop.bank, 1, 0, DOC, coop.time)).code == CustodyError.LINKED
    )

    def confirm():
        statement = coop.ask("assets", "custodians", 1)[0].statement
        return coop.do(auditor, c("assets.confirm_attestation", auditor, coop.bank, 1, statement))

    import_rows(coop, [], closing=books(coop) - 90_00, difference=-90_00)
    assert (confirm(), try_cash_in(coop)) == (False, AssetsError.MINTING_PAUSED)
    import_rows(coop, [row(coop, -90_00), row(coop, 5, to_member(coop, coop.members[20]))])
    assert try_cash_in(coop) == AssetsError.MINTING_PAUSED
    assert (confirm(), try_cash_in(coop)) == (True, 0)


@pytest.mark.parametrize(("form", "is_sufficient"), [(1, False), (2, True)])
def test_a_correct_statement_is_sufficient_although_cash_was_banked_since(form, is_sufficient):
    coop = staffed(form=form)
    attest = c("assets.attest", coop.bank, 1, total(coop, Chart.BANK), DOC, coop.time)
    coop.wait(3 * DAY)
    bank_cash(coop, 2_000_00)
    assert coop.do(coop.bank, attest) is is_sufficient


@pytest.mark.parametrize(("missing", "is_sufficient"), [(0, True), (1, False)])
def test_later_drawings_hide_no_shortfall_and_a_fee_may_be_booked_after_its_statement(missing, is_sufficient):
    coop = staffed()
    attest = c("assets.attest", coop.bank, 1, total(coop, Chart.BANK) - 12_50 - missing, DOC, coop.time)
    coop.wait(3 * DAY)
    book_fee(coop, 12_50)
    draw_cash(coop, 2_000_00)
    assert coop.do(coop.bank, attest) is is_sufficient


def test_an_auditor_confirms_a_statement_although_cash_was_banked_later_on_its_day():
    coop = staffed()
    auditor = appoint_auditor(coop)
    coop.do(coop.bank, c("assets.attest", coop.bank, 1, total(coop, Chart.BANK), DOC, coop.time))
    bank_cash(coop, 2_000_00)
    coop.do(auditor, c("assets.confirm_attestation", auditor, coop.bank, 1, DOC))
    assert not coop.ask("assets", "custodians", 1)[0].is_short
