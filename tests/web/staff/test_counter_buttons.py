"""The rarer buttons of Members and Till, and confirmations that say what is signed."""

import json

import pytest

from protocol.contracts.charging.records import Occasion
from tests.node.counter_scene import deposit
from tests.node.staffed_office import PEOPLE, who
from tests.protocol.contracts.charges.charging import PAY_OUT_PRICE, balance, decide
from tests.protocol.founded import DAY, DOC, c
from tests.web.staff.counter_steps import approve_request, take_cash
from tests.web.staff.test_members import NIA, fill_in, onboard, sign_by_letter
from tests.web.staff.test_till import read_till

pytestmark = [pytest.mark.cluster, pytest.mark.slow]

CHANGE_THE_CALLS_OF_A_NOTE = """(account) => {
  const send = fetch;
  globalThis.fetch = async (url, request) => {
    const answer = await send(url, request);
    if (!request.body.includes('directory_putNote')) return answer;
    const body = await answer.json();
    const { calls } = [body].flat()[0].result;
    calls[0].arguments.account = account;
    calls.push({ method: 'assets.transfer', arguments: { to: account, asset: 1, amount: '100' } });
    return Response.json(body);
  };
}"""


def countersign(office):
    (filed,) = office.coop.ask("controls", "requests", None)
    (need,) = [one for one in office.coop.ask("controls", "needs", filed.request) if not one.is_signed]
    approve_request(office, next(handle for handle in PEOPLE if who(handle).address in need.eligible))


def move_cash_between_tills(office, teller):
    deposit(office.coop, "subira", 5_000_00, teller="teller2")
    teller.go("till")
    teller.click("Take over cash")
    teller.fill("Amount", "5,000")
    teller.click("Continue")
    teller.sign("Move 5,000.00 KES in cash from Till", "Eshe Tolobe to Till", button="File for approval")
    countersign(office)
    assert (read_till(office), read_till(office, "teller2")) == (5_000_00, 0)


def undo_pending_cash(office, teller):
    coop, rehema = office.coop, who("rehema")
    deposit(coop, "rehema", 30_000_00)
    teller.click("Hand the cash back")
    teller.sign("Hand 30,000.00 KES back to Rehema Cherupai (no. 7)", button="File for approval")
    countersign(office)
    coop.do(rehema, c("assets.cash_out_with_charges", rehema, who("teller"), 1, 700_00, b"R1", 34_50))
    teller.click("Cancel request")
    teller.sign("Cancel the withdrawal of 700.00 KES by Rehema Cherupai (no. 7).")
    teller.see("Nothing is waiting.")
    assert read_till(office) == 5_000_00
    assert coop.ask("assets", "balance", rehema.address, 1).available == 10_000_00


def pay_by_letter(office, teller):
    code = onboard(office)
    take_cash(teller, NIA, "9000")
    teller.click("Pay and join")
    sign_by_letter(teller, code, "Continue")
    teller.click("Transfer")
    fill_in(teller, sum="250", target="member-0")
    teller.fill("Payee", "rehema")
    teller.keys("Enter")
    teller.see("Rehema Cherupai no. 7")
    said = "transfer 250.00 KES from Current account to Rehema Cherupai (no. 7)."
    sign_by_letter(teller, code, "Review transfer", said, label="Post transfer")
    assert balance(office.coop, who("rehema")) == 10_250_00

    teller.click("Withdraw")
    fill_in(teller, sum="4,000")
    said = ("Pay 4,000.00 KES in cash to Nia", "from Current account. The charges are 46.00 KES.")
    assert "Paid out 4,000.00" in sign_by_letter(
        teller, code, "Review withdrawal", *said, label="Post withdrawal"
    )
    teller.see("Current account Payments and withdrawals 2,204.00")
    assert read_till(office) == 10_000_00


def test_cash_is_taken_over_handed_back_paid_with_charges_and_counted(office):
    decide(office.coop, Occasion.CASH_OUT, PAY_OUT_PRICE)
    teller = office.laptop("teller")
    move_cash_between_tills(office, teller)
    undo_pending_cash(office, teller)
    pay_by_letter(office, teller)
    treasurer = office.laptop("treasurer", "till")
    treasurer.click("Count the till")
    treasurer.fill("Cash in the till", "50")
    treasurer.click("Continue")
    said = "Eshe Tolobe: cash count of 50.00 KES. The excess of 50.00 KES goes to suspense."
    treasurer.sign(said, button="File for approval")
    countersign(office)
    assert read_till(office, "teller2") == 50_00


def test_a_confirmation_says_what_is_signed_even_if_the_form_said_something_else(office):
    director = office.laptop("director", "members/6/details")
    director.run(f"({CHANGE_THE_CALLS_OF_A_NOTE})({json.dumps(office.address('rehema'))})")
    director.click("Add a note")
    director.type("Called")
    director.click("Continue")
    director.see("Review and confirm")
    said = " ".join(director.text("dialog").split())
    assert "Put this note into the file of Tumaini" not in said and "Pay 1.00 KES to" in said


def test_staff_are_warned_of_a_single_copy_and_approvers_of_the_last_directory_node(office):
    director = office.laptop("director2", "members/6/details")
    director.click("Add a note")
    director.type("Called")
    director.click("Continue")
    director.see("Review and confirm", "Only one directory node holds these details so far.")
    office.town.run(PEOPLE["director"].key_name, "--yes directory dismiss north --last")
    director.go(f"approvals/{office.coop.ask('controls', 'requests', None)[-1].request}")
    director.see("This dismisses the last directory node.")


def test_two_directors_pay_the_nominees_on_the_list_in_the_directory(office):
    coop, heir = office.coop, office.address("subira")
    office.town.ok(PEOPLE["rehema"].key_name, f"--yes nominate '60% Subira = {heir}' '40% Amina <b>C</b>'")
    coop.checked(who("registrar"), c("members.report_death", 7, DOC))
    coop.wait(31 * DAY)
    before, director = balance(coop, who("subira")), office.laptop("director", "members/7/details")
    director.click("Pay the nominees")
    director.sign(
        "Settle the estate of Rehema Cherupai (no. 7), and pay: 60",
        "to Subira, into the account of Subira Mutwendo (no. 5); 40",
        "to Amina <b>C</b>, held until they have an account.",
        button="File for approval",
    )
    approve_request(office, "director2")
    assert balance(coop, who("subira")) - before == 6_000_00
