"""A teller's day: deposits, receipts, the second count, a reversal, the bank and the closing count.

With PAGE_PICTURES=FOLDER, member-en.png and member-zh.png are the pictures of the README.
"""

import re

import pytest

from node.common.amounts import format_amount
from tests.node.counter_scene import DAYS_LATE, deposit, fall_behind
from tests.node.staffed_office import who
from tests.protocol.founded import DAY
from tests.web.looking import prefer
from tests.web.staff.counter_steps import ACTIVE, approve_request, ask, post, set_value, take_cash
from tests.web.staff.inspection import inspect, take_printout

pytestmark = [pytest.mark.cluster, pytest.mark.essential]

CASH = "Cash received (KES)"
READ_AMOUNTS = "(m, texts) => texts.map((text) => String(m.parseAmount(text)))"
LOSE_THE_ANSWER = """{
  const send = fetch;
  globalThis.fetch = async (url, request) => {
    const answer = await send(url, request);
    return request.body.includes('tx_submitAndWait') ? Promise.reject() : answer;
  };
}"""


def money(minor):
    return format_amount(int(minor), 2, "").strip()


def read_till(office, handle="teller"):
    return office.coop.ask("assets", "cashier", who(handle).address, 1).float


def find_three_ways(teller):
    for typed in ("wambiro tum", "+254 700 000010", "M-0006"):
        teller.go("members")
        teller.find_member(typed, 6)
    teller.see("Tumaini Wambiro", "Loan in arrears")


def check_bad_amounts(teller):
    good, bad = (
        ["KSh 1,500", "1500/=", "1 500.00", "kes1500", "Ksh. 1,500/-"],
        ["-5", "1.234", "$1500", "1500 USD"],
    )
    assert teller.call("money", READ_AMOUNTS, good + bad) == ["150000"] * len(good) + ["null"] * len(bad)
    for typed, said in (
        ("0", "Enter an amount above zero"),
        ("-5", "Enter an amount above zero"),
        ("1.234", "Enter an amount above zero"),
        ("499,800.01", "You can take 499,800.00 more today (limit 500,000.00)."),
    ):
        teller.fill(CASH, typed)
        teller.keys("Enter")
        assert said in teller.text(".field:has(#field-cash) .wrong") and teller.run(ACTIVE) == "field-cash"
    teller.fill(CASH, "100")
    set_value(teller, "part-shares-1", "100.01")
    teller.fill("Paper slip number (optional)", "RCT/2026/12/000123")
    teller.keys("Enter")
    teller.see("The parts come to 0.01 more than the cash.", "Use at most 16 letters and digits.")
    assert not teller.run("document.querySelector('dialog').open")


def test_a_teller_finds_a_member_takes_her_arrears_by_keyboard_and_prints_the_receipt_and_a_copy(office):
    """Steps 1, 10 and 11; P4, P10, P17, P18 and P20."""
    coop, (book, loan) = office.coop, fall_behind(office.coop)
    deposit(coop, "tumaini", 200_00)
    teller, code = office.laptop("teller"), office.address("teller")[-4:].upper()
    due = money(ask(teller, "loan_get", loan=loan)["loan"]["due"])
    find_three_ways(teller)
    teller.see("Savings Book", "Notice Savings", "Shares 5 shares of 500.00")
    teller.see(f"{due} overdue, {DAYS_LATE} days", "499,800.00 left today")
    check_bad_amounts(teller)

    teller.go("members")
    teller.go("members/6")
    teller.type("30,000.00")
    set_value(teller, f"part-savings-{book}", "20,000.00")
    teller.see("Clears the arrears", "A second teller must count the cash.")
    inspect(teller, "member")

    teller.go("members")
    inspect(teller, "members")
    teller.find_member("tumaini", 6)  # two keys
    teller.wait(f"{ACTIVE} === 'field-cash'")
    teller.type(due)
    teller.keys("Enter")
    teller.see(f"Deposit {due} KES in cash for Tumaini Wambiro (no. 6).", f"Emergency Loan {loan} {due}")
    teller.keys("Tab", "Tab", "Enter")
    take_printout(teller, "receipt-roll")
    receipt, now = teller.printed(), ask(teller, "loan_get", loan=loan)["loan"]
    assert (now["daysLate"], now["due"], teller.run(ACTIVE)) == (0, "0", "member-search")
    (number,) = re.findall(rf"Receipt number ({code}-\d{{6}})", receipt)
    for text in (
        "Name Tumaini Wambiro Member number 6",
        f"Deposited {due} KES To Emergency Loan {loan} {due}",
        f"New balances Emergency Loan {loan}, payoff amount {money(now['payoff'])} Current account 0.00",
        "Teller Gatoni Tolobe",
    ):
        assert text in receipt
    teller.see("Up to date", f"Receipt {number}")
    prefer(teller, receiptPaper="a5")
    teller.click("Reprint")
    take_printout(teller, "receipt-a5")
    assert teller.run("printouts[0].className") == "paper a5"
    copy = teller.printed()
    assert "Copy" not in receipt and "Cash deposit Copy" in copy
    assert copy.split(" Printed")[0].replace(" Copy", "") == receipt.split(" Printed")[0]

    teller.click("Print statement", "This year")
    set_value(teller, "toDay", "2020-01-01")
    teller.click("Show")
    teller.see("Enter a date on or after the first day.")
    teller.click("Last 3 months")
    inspect(teller, "statement")
    teller.click("Print statement")
    take_printout(teller, "statement")
    statement = teller.printed()
    assert "Statement of account Tumaini Wambiro Member 6" in statement and number in statement
    assert "Transfer to member 7 · Roof" in statement and f"Repayment {due}" in statement
    assert "Tumaini" not in teller.stored()


def test_a_large_deposit_waits_for_its_count_and_a_deposit_to_the_wrong_member_is_reversed(office):
    """Steps 12 and 14; P1 and P2."""
    coop, teller = office.coop, office.laptop("teller")
    receipt = take_cash(teller, 6, "30000/=", "once a second officer has counted the cash", slip="R10")
    assert "Cash deposit Pending" in receipt and "Deposited" not in receipt and "R10" in receipt
    coop.wait(3 * DAY)
    teller.reload()
    second, manager = office.laptop("teller2", "till"), office.laptop("manager", "members/6")
    teller.go("till")
    for device in (teller, second, manager):
        device.see("Deposit of 30,000.00 KES Pending")
    assert (coop.free(who("tumaini")), read_till(office)) == (20, 30_000_00)
    assert "Confirm the count" not in teller.text() + manager.text()
    second.click("Confirm the count")
    post(second, "Confirm the count of the deposit of 30,000.00 KES by Tumaini Wambiro (no. 6).")
    assert "Current account 40,000.00" in second.printed()

    take_cash(teller, 7, "KSh 1,200", "for Rehema Cherupai (no. 7)")
    teller.click("Reverse")
    teller.fill("Reason", "<i>wrong</i> member")
    teller.click("Continue")
    teller.see("Current account 11,200.00 → 10,000.00")
    teller.sign("filed for approval", "1,200.00 KES for Rehema Cherupai", button="File for approval")
    (filed,) = coop.ask("controls", "requests", None)
    assert coop.approve(who("teller"), filed.request).code != 0 and coop.free(who("rehema")) == 22.4
    approve_request(office, "treasurer")
    teller.see(": <i>wrong</i> member", "−1,200.00", "Cash deposit to Current account Reversed")
    teller.click("Reprint")
    assert re.search("Copy · Reversed .* This receipt was reversed: <i>wrong</i> member", teller.printed())
    take_cash(teller, 8, "1,200")
    assert read_till(office) == 31_200_00
    for member, totals in ((7, "1,200.00 1,200.00 10,000.00"), (8, "0.00 1,200.00 11,200.00")):
        teller.go(f"members/{member}/statement")
        teller.see(f"Closing balance {totals}")


def lose_an_answer_which_the_next_sign_in_settles(teller):
    teller.fill(CASH, "300")
    teller.run(LOSE_THE_ANSWER)
    teller.click("Review deposit", "Post deposit")
    teller.see("Awaiting confirmation")
    assert "Tumaini" not in teller.stored()
    teller.reload()
    teller.see("Your earlier transaction went through", "300.00", "Tumaini Wambiro")
    assert "Deposited 300.00" in teller.printed()
    teller.click("OK")


def test_cash_goes_to_and_from_the_bank_is_posted_once_and_the_till_closes_short(office):
    """Step 15, and the double click and the reload of section 6."""
    coop, teller = office.coop, office.laptop("teller", "till")
    teller.click("Cash from the bank")
    teller.fill("Amount", "50,000")
    teller.fill("Number of the bank slip", "B-1")
    teller.click("Continue")
    teller.sign("received 50,000.00 KES in cash from the bank, slip B-1")

    teller.go("members/6")
    teller.type("700")
    teller.keys("Enter")
    teller.see("Review and confirm")
    teller.run("{ const one = document.querySelector('dialog .main'); one.click(); one.click(); }")
    assert "Deposited 700.00" in teller.printed()
    lose_an_answer_which_the_next_sign_in_settles(teller)
    assert (read_till(office), coop.free(who("tumaini"))) == (51_000_00, 22)

    teller.go("till")
    teller.click("Hand over cash")
    teller.fill("Amount", "51,000.01")
    teller.click("Continue")
    teller.see("The till holds only 51,000.00 KES.")
    teller.fill("Amount", "1,000")
    teller.click("Continue")
    teller.sign("Eshe Tolobe", button="File for approval")
    approve_request(office, "teller2")
    custodian = office.laptop("custodian", "till")
    inspect(custodian, "till-custodian")
    custodian.click("Cash to the bank")
    custodian.fill("Amount", "400")
    custodian.fill("Number of the bank slip", "B-2")
    custodian.click("Continue")
    custodian.sign("received 400.00 KES for the bank")
    assert read_till(office) + read_till(office, "teller2") == 50_600_00

    deposit(coop, "xiuying", 26_000_00)
    books = read_till(office)
    teller.see("Deposit of 26,000.00 KES", "王秀英")
    teller.click("Close till")
    teller.fill("Cash in the till", money(books - 200_00))
    teller.click("Continue")
    teller.see("The teller owes the shortage of 200.00 KES.")
    teller.click("File for approval")
    teller.click("OK")
    approve_request(office, "treasurer")
    teller.see("Difference −200.00", "Owed by the teller for shortages 200.00")
    inspect(teller, "till")
    teller.click("Print report")
    take_printout(teller, "day-report")
    assert f"Counted {money(books - 200_00)} Difference −200.00" in teller.printed()
    totals = coop.ask("ledger", "totals", 1, None)
    assert read_till(office) == books - 200_00
    assert sum(one.debits_posted for one in totals) == sum(one.credits_posted for one in totals)
