"""A month's bills in a SACCO with two treasurers, a bookkeeper and a manager: two signatures each."""

import pytest

from protocol.contracts.treasury.records import PaymentState
from tests.node.cli.member.founded_shell import open_town
from tests.node.gateway.test_one_queue import BOOKKEEPER, MANAGER, TREASURER, TREASURER2, store_sacco
from tests.protocol.contracts.bank.banked import import_rows
from tests.protocol.contracts.controls.office import enter, list_requests, read_shillings, sign
from tests.protocol.founded import DAY
from tests.web.staff.books import select
from tests.web.staff.inspection import inspect
from tests.web.staff.office import open_office

pytestmark = pytest.mark.cluster


@pytest.fixture(scope="module")
def sacco(tmp_path_factory):
    return store_sacco(tmp_path_factory.mktemp("sacco") / "store")


@pytest.fixture
def office(sacco, browser, tmp_path, monkeypatch):
    for town in open_town(sacco, tmp_path, monkeypatch):
        with open_office(town, browser) as opened:
            yield opened


def request_expense(office, maker, amount, source, payee=""):
    device = office.laptop(maker, "accounting/expenses")
    select(device, "source", source)
    device.fill("Amount", amount)
    if payee:
        device.fill("Payee", payee)
        device.keys("Enter")
    device.click("Request payment")
    device.sign(f"{amount}.00 KES", "Nothing is posted until it has been approved.")


def request_entry_for_member(office, maker, amount, member):
    device = office.laptop(maker, "accounting/journal")
    select(device, "credit", "2010")
    device.fill("Amount", amount)
    device.fill("Member", member)
    device.keys("Enter")
    device.click("Request entry")
    device.sign(
        f"{amount}.00 KES: debit 5020", "credit 2010", "Nothing is posted until it has been approved."
    )


def approve(office, name, item):
    device = office.laptop(name, f"approvals/{item}")
    device.see("Waiting for me 1", "Signatures: 2 needed", "It takes effect at once.")
    device.click("Approve and sign")
    device.sign()
    assert list_requests(office.coop) == []


def test_bills_an_accrual_an_allowance_a_cash_payment_and_a_count_take_two_signatures_each(office):
    coop, till = office.coop, f"Till of Member service {office.address('till')[-4:].upper()}"
    coop.bring_cash(coop.till, coop.members[-1], 9_000_00)
    entries = [
        (TREASURER, amount, "Bank account", TREASURER2) for amount in ("800", "600", "3,400", "35,000")
    ]
    entries += [(BOOKKEEPER, "180,000", "Not paid yet", MANAGER), (MANAGER, "2,500", till, TREASURER)]
    for number, (maker, amount, source, checker) in enumerate(entries, 1):
        request_expense(office, maker, amount, source)
        approve(office, checker, f"journal-{number}")
        assert coop.ask("treasury", "booking", number).state == PaymentState.PAID
    before = read_shillings(coop, coop.directors[1])
    request_expense(office, BOOKKEEPER, "1,500", "Budget line office", payee="2")
    approve(office, MANAGER, "payment-1")
    assert read_shillings(coop, coop.directors[1]) == before + 1_500
    request_entry_for_member(office, BOOKKEEPER, "1,500", member="2")
    approve(office, MANAGER, f"journal-{len(entries) + 1}")
    assert read_shillings(coop, coop.directors[1]) == before + 3_000

    teller = office.laptop("till", "till")
    teller.click("Close till")
    teller.fill("Cash in the till", "6,500")
    teller.click("Continue")
    teller.sign("6,500.00", button="File for approval")
    approve(office, MANAGER, *list_requests(coop))


def test_the_manager_declines_an_entry_and_suspends_its_maker(office):
    request_expense(office, BOOKKEEPER, "12,000", "Bank account")
    manager = office.laptop(MANAGER, "approvals/journal-1")
    manager.click("Decline")
    manager.see("stays on the ledger")
    manager.fill("Reason", "Paid in May")
    manager.click("Continue")
    manager.sign("Paid in May")
    assert office.coop.ask("treasury", "booking", 1).state == PaymentState.REJECTED
    bookkeeper = office.laptop(BOOKKEEPER, "approvals/history")
    bookkeeper.see("Declined by", "Paid in May")
    inspect(bookkeeper, "approvals-declined")

    for tab in ("batch", "ledger", "bank", "closing", "surplus", "journal"):
        bookkeeper.go(f"accounting/{tab}")
        assert not bookkeeper.run("!!document.querySelector('.refusal')"), bookkeeper.text()
    select(bookkeeper, "debit", "3050")
    bookkeeper.fill("Amount", "900")
    bookkeeper.click("Request entry")
    bookkeeper.see("Review and confirm", "Only a vote of the members can pass this.")

    manager.go("actions/controls.stop")
    manager.fill("Officer", str(office.number(BOOKKEEPER)))
    manager.keys("Enter")
    manager.click("Review")
    manager.sign(button="Sign")
    assert office.coop.ask("controls", "stop", office.coop.bookkeeper.address) is not None


def test_the_board_lowers_a_limit_against_one_vote_and_a_rise_goes_to_the_members(office):
    coop, director = office.coop, office.laptop("d0", "products/limits")
    inspect(director, "products-amounts")
    director.click("Set the limits")
    director.fill("Payment limit (KES)", "30,000")
    director.click("Review")
    director.sign("50,000.00 KES 30,000.00 KES", button="Send to the board")
    (request,) = list_requests(coop)
    opponent = office.laptop("d1", f"approvals/{request}")
    opponent.click("Vote against")
    opponent.fill("Reason", "Too low")
    opponent.click("Continue")
    opponent.sign("Too low")
    opponent.see("voted against: “Too low”", "Nothing is waiting for you.")
    for one in coop.directors[2:4]:
        coop.approve(one, request)
    director.see("30,000.00 KES")
    director.click("Set the limits")
    director.fill("Payment limit (KES)", "80,000")
    director.click("Review", "Review")
    director.sign("30,000.00 KES 80,000.00 KES", "Budget", button="Put to the members")
    assert coop.ask("controls", "amounts", 1).payment == 30_000_00


def test_a_resolution_to_adopt_the_limits_shows_their_amounts(browser, tmp_path, monkeypatch):
    for town in open_town(store_sacco(tmp_path / "old", form=2), tmp_path, monkeypatch):
        request = town.file("d0", "network upgrade controls")
        with open_office(town, browser) as office:
            director = office.laptop("d1", f"approvals/{request}")
            director.see("Review limit", "500,000.00 KES", "The manager can then prepare payments")
            assert "Request payment" not in office.laptop(MANAGER, "accounting").text()


@pytest.mark.parametrize(("form", "may_prepare"), [(2, False), (3, True)])
def test_the_manager_is_offered_bank_work_only_after_the_adoption(
    form, may_prepare, browser, tmp_path, monkeypatch
):
    for town in open_town(store_sacco(tmp_path / "sacco", form=form), tmp_path, monkeypatch):
        with open_office(town, browser) as office:
            office.laptop(BOOKKEEPER, "bank/statements").see("Drop the statement files")
            manager = office.laptop(MANAGER, "bank/statements")
            manager.see("main")
            assert ("Drop the statement files" in manager.text()) == may_prepare


def test_the_reconciliation_warns_of_old_items_in_transit_that_cancel_out(office):
    coop = office.coop
    bank = (1010, 0, coop.bank.address)
    for debit, credit in ((bank, (4090, 0, None)), ((5020, 0, None), bank)):
        sign(coop, enter(coop, coop.bookkeeper, credit, 90_000, debit), coop.manager)
    coop.wait(36 * DAY)
    import_rows(coop, [])
    office.laptop("d1", "bank/reconciliation").see("in transit for more than 35 days")
