"""A member without a phone borrows, names a nominee and votes at the counter."""

from datetime import UTC, datetime

import pytest

from node.wallet.activation import derive_letter_key, format_code, letter_policy
from protocol.chain.transaction import decode_signed
from protocol.contracts.controls.counter_records import CounterError
from tests.node.staffed_office import who
from tests.protocol.contracts.controls.letters import serve
from tests.protocol.contracts.controls.office import read_shillings
from tests.protocol.founded import DAY, DOC, TERM, c
from tests.protocol.ledger_world import Person
from tests.web.staff.counter_steps import CODE, set_value, witness
from tests.web.staff.inspection import inspect

pytestmark = [pytest.mark.cluster, pytest.mark.slow]


def leave_only_a_letter(coop):
    """Give Tumaini, member 6, a letter in place of her key; returns its code and its signer."""
    member, code = who("tumaini"), "23456789ABCDEFGHJKLM"
    key = derive_letter_key(coop.genesis.name, code).public_key
    coop.do(member, c("auth.set_policy", member, letter_policy(key)))
    return format_code(coop.genesis.name, code), Person(key, member.address)


def test_a_loan_has_a_printed_application_and_a_witnessed_agreement(office):
    coop, (code, member) = office.coop, leave_only_a_letter(office.coop)
    assert serve(coop, member, c("savings.open", member, 3, 5_000_00)).code == 0
    manager, teller = office.laptop("manager"), office.laptop("teller", "members/6")
    teller.click("Loans and guarantees")
    teller.fill(CODE, code)
    teller.click("Continue")
    teller.see("You are serving Tumaini Wambiro")
    inspect(teller, "counter-loan", ("en",))
    teller.click("Apply")
    for name, value in {"principal": "5000", "income": "600000", "purpose": "a cow"}.items():
        set_value(teller, name, value)
    teller.click("Continue")
    teller.sign("Apply for 5,000.00")
    application = teller.printed()
    assert all(text in application for text in ("Loan application", "Tumaini Wambiro", "a cow"))
    teller.click("Automatic, until I cancel it", "View loan offer")
    witness(teller, manager, "Accept the terms of loan 1", "Tumaini Wambiro")
    teller.sign()
    agreement = teller.printed()
    assert all(
        text in agreement for text in ("Loan agreement", "5,000.00", "Instalment", "Witness: Neema Mutwendo")
    )
    assert read_shillings(coop, member) == 9_950

    assert "automatically from the current account" in agreement and "hold your balances" in agreement
    teller.click("Cancel automatic repayment")
    teller.sign("Cancel the automatic repayment of loan 1")
    assert "Witness" not in teller.printed()
    teller.see("Start automatic repayment")

    teller.click("Ask to reschedule")
    teller.fill("New number of instalments", 10)
    teller.click("Continue")
    teller.sign("10 instalments")
    assert "Witness" not in teller.printed()
    teller.click("Nominees", "Add a nominee")
    set_value(teller, "name", "Asha Wambiro")
    set_value(teller, "share", "100")
    teller.click("Continue", "Sign the list")
    witness(teller, manager)
    teller.sign()
    assert "Asha Wambiro" in teller.printed() and coop.ask("settlement", "nomination", 6)
    for screen in ("savings", "shares", "payroll", "charges", "decide", "other"):
        teller.go(f"counter/member/{screen}")
        teller.see("You are serving")
    teller.click("End the visit", "Stop lost letter")
    teller.sign("Stop the activation letter of Tumaini Wambiro")
    teller.see("The activation letter was stopped")
    teller.go("counter/member/loan")
    teller.see("No member is being served")
    assert "Wambiro" not in teller.stored()


def test_a_guarantor_signs_a_printed_guarantee(office):
    coop, (code, member), borrower = office.coop, leave_only_a_letter(office.coop), who("rehema")
    assert serve(coop, member, c("savings.open", member, 3, 5_000_00)).code == 0
    loan = coop.do(borrower, c("lending.apply", borrower, 2, 20_000_00, 12, 600_000_00, "a cow"))
    coop.do(borrower, c("security.request_guarantee", borrower, loan, 6, 1_500_00))
    teller = office.laptop("teller", "members/6")
    teller.click("Loans and guarantees")
    teller.fill(CODE, code)
    teller.click("Continue", "Accept", "Continue")
    witness(teller, office.laptop("teller2"), "Guarantee loan 1 with 1,500.00")
    teller.click("Print for the member to read")
    assert "Draft" in teller.printed()
    teller.sign("Rehema Cherupai")
    assert "Guarantee loan 1 with 1,500.00" in teller.printed()


def test_one_transaction_carries_the_agenda_and_the_scrutineer_signs_at_the_desk(office):
    coop, (code, _), proposer = office.coop, leave_only_a_letter(office.coop), who("rehema")
    terms = (coop.types["election"], "A supervisor", DOC, "supervisors", 1, TERM, 1)
    election = coop.do(proposer, c("voting.call_election", proposer, *terms))
    coop.do(proposer, c("voting.stand", proposer, election))
    coop.wait(6 * DAY)
    motion = coop.do(proposer, c("voting.propose", proposer, coop.types["advisory"], "A new roof", DOC, b""))
    coop.wait(DAY + 60)
    desk = office.make_laptop()
    office.town.gateway.service.site = office.town.gateway.service.site._replace(staff_browser_keys=True)
    for handle in ("director", "teller"):
        desk.open(f"{office.page}staff?{handle}#link/{office.address(handle)}")
        desk.choose_browser_key(f"passphrase of the {handle}")
        desk.click("Create the key")
        office.add_key(handle, desk)
        desk.sign_in(f"passphrase of the {handle}")
    desk.go("counter/desk")
    desk.fill("Name or member number of the voter", "Tumaini")
    desk.keys("Enter")
    desk.fill(CODE, code)
    desk.click("Continue", "Rehema Cherupai (member\xa07)", "Yes")
    inspect(desk, "ballot-desk", ("en",))
    desk.click("Review ballots", "Eshe Tolobe", "Continue")
    desk.see("needs a scrutineer")
    desk.click("Back", "Eshe Tolobe", "Amani Cherupai (elected)", "Continue")
    desk.click("Sign here as Amani Cherupai (no. 1)")
    desk.fill("Passphrase", "passphrase of the director")
    desk.click("Unlock")
    desk.sign("Vote “Yes” on “A new roof”", "Vote in “A supervisor”")
    desk.see("Next voter")
    for proposal in (election, motion):
        assert [tuple(row) for row in coop.ask("controls", "ballot_desks", proposal, None)] == [
            (coop.till.address, 1)
        ]
    desk.go(f"governance/votes/{motion}")
    desk.see("Ballots taken at each desk Gatoni Tolobe 1")
    desk.go("counter/meeting")
    meeting, filing = (datetime.fromtimestamp(coop.time + days * DAY, UTC) for days in (30, 16))
    set_value(desk, "meeting", f"{meeting:%Y-%m-%d}T20:00")
    desk.see(f"Election {filing.day} {filing:%b}")


def test_the_second_officer_of_a_count_sees_the_slips(office):
    coop, (_, member) = office.coop, leave_only_a_letter(office.coop)
    assert serve(coop, member, c("assets.transfer", member, who("rehema"), 1, 700_00, None)).code == 0
    count, _ = coop.file(coop.till, (), c("assets.count_cash", coop.till, 1, 0, 0))
    office.laptop("teller2", f"approvals/{count}").see("Slips to check", "Tumaini Wambiro", "700.00")


def test_a_phone_does_not_say_activated_after_a_refused_activation(office, phone):
    coop, (code, member) = office.coop, leave_only_a_letter(office.coop)
    device = phone().open(f"{office.page}#claim/{code}/0x{coop.genesis.compute_hash().hex()}/6")
    device.fill("Your name (stored only on this device)", "Me")
    device.click("Use this device")
    device.see("Show this at the counter")
    offered = office.town.gateway.service.waiting.offers[member.address].by_officer[coop.till.address]
    tx = decode_signed(offered, coop.genesis.compute_hash()).tx
    unwitnessed = coop.sign(
        tx, *sorted((tx.actors.index(one.address), one.key) for one in (member, coop.till))
    )
    assert coop.run(unwitnessed).receipts[0].code == CounterError.WITNESS
    device.see("This device was not activated", "Start again")
    assert "Sign in" not in device.text()
