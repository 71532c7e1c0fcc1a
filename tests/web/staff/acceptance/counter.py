"""Steps 10 to 15: a teller's work."""

import re

from tests.web.staff.acceptance.directory import TUMAINI
from tests.web.staff.counter_steps import ACTIVE, ask, post, take_cash
from tests.web.staff.test_members import fill_in, sign_by_letter
from tests.web.staff.test_till import money

LOAN = 3
SUBIRA, SIMWARO, PENDO, YUSRA = 5, 7, 11, 15
KEYS_MAX = 8


def read_till(teller):
    """Return the balance of the till, in cents, as the screen Till shows it."""
    teller.go("till")
    return int(re.sub("[,.]", "", re.search(r"Till balance ([\d,.]+)", teller.text())[1]))


def step_10_a_teller_takes_arrears_by_keyboard(people):
    teller = people.laptop("teller", f"members/{TUMAINI}")
    due = re.search(r"([\d,.]+) overdue, 49 days", teller.text())[1]
    teller.go("till")
    teller.keys_pressed = 0
    teller.find_member("wambiro tum", TUMAINI)
    teller.wait(f"{ACTIVE} === 'field-cash'")
    teller.type(due)
    teller.keys("Enter")
    teller.see(f"Deposit {due} KES in cash for Tumaini Wambiro (no. 6).", f"Normal Loan {LOAN} {due}")
    teller.keys("Tab", "Tab", "Enter")
    people.receipt = (due, teller.printed())
    assert teller.keys_pressed <= KEYS_MAX
    teller.see("Up to date")
    assert "Loan in arrears" not in teller.text()


def step_11_the_receipt_and_its_copy(people):
    (due, receipt), teller = people.receipt, people.laptop("teller", f"members/{TUMAINI}")
    payoff = money(ask(teller, "loan_get", loan=LOAN)["loan"]["payoff"])
    assert re.search(r"Receipt number \w{4}-000001", receipt) and "Copy" not in receipt
    for text in (
        "Name Tumaini Wambiro Member number 6",
        f"Deposited {due} KES To Normal Loan {LOAN} {due}",
        f"New balances Normal Loan {LOAN}, payoff amount {payoff} Current account 0.00",
        "Teller Gatoni Tolobe",
    ):
        assert text in receipt, receipt
    teller.click("Reprint")
    copy = teller.printed()
    assert "Cash deposit Copy" in copy
    assert copy.split(" Printed")[0].replace(" Copy", "") == receipt.split(" Printed")[0]


def step_12_a_large_deposit_still_waits_after_three_days(people):
    receipt = take_cash(
        people.laptop("teller"), SUBIRA, "30000/=", "once a second officer has counted the cash"
    )
    assert "Cash deposit Pending" in receipt and "Deposited" not in receipt
    people.pass_days(3)
    for who, route in (("teller", "till"), ("manager", f"members/{SUBIRA}"), ("teller2", "till")):
        people.laptop(who, route).see("Deposit of 30,000.00 KES Pending")
    second = people.laptop("teller2")
    second.click("Confirm the count")
    post(second, "Confirm the count of the deposit of 30,000.00 KES by Subira Mutwendo (no. 5).")
    assert "Current account 30,000.00" in second.printed()


def step_13_members_withdraw_with_a_letter_and_with_a_phone(people):
    teller = people.laptop("teller")
    before = read_till(teller)
    teller.go(f"members/{SIMWARO}")
    teller.click("Withdraw")
    accounts = ask(teller, "staff_getMember", member=SIMWARO, asset=1)["accounts"]
    (book,) = [one["number"] for one in accounts if one["kind"] == "savings"]
    fill_in(teller, source=f"savings-{book}", sum="3,000")
    receipt = sign_by_letter(
        teller, people.letters[SIMWARO], "Review withdrawal", "from Regular Savings", label="Post withdrawal"
    )
    assert (
        "Paid out 3,000.00 KES From Regular Savings 3,000.00 New balances Regular Savings 17,400.00"
        in receipt
    )

    member = people.phone(YUSRA, "savings")
    member.click("Withdraw")
    member.fill("Amount", "800")
    member.click("Continue")
    member.sign("800.00 KES")
    member.go("pay")
    member.click("Withdraw cash", "Gatoni T.")
    member.fill("Amount", "800")
    member.click("Continue")
    member.sign("Withdraw 800.00 KES in cash from Gatoni T.", title="Pending")
    teller.go(f"members/{YUSRA}")
    teller.click("Pay out")
    post(teller, "Pay 800.00 KES in cash to Yusra Pashiru (no. 15).")
    assert "Paid out 800.00 KES" in teller.printed()
    teller.see("16,600.00")
    assert read_till(teller) == before - 3_800_00


def step_14_a_deposit_to_the_wrong_member_is_reversed(people):
    teller = people.laptop("teller")
    before = read_till(teller)
    take_cash(teller, PENDO, "KSh 1,200", "for Pendo Kisheto (no. 11)")
    teller.click("Reverse")
    teller.fill("Reason", "wrong member")
    teller.click("Continue")
    teller.sign("1,200.00 KES for Pendo Kisheto", button="File for approval")
    (filed,) = ask(teller, "approvals_list", address=people.address("teller"))["items"]
    teller.go(f"approvals/{filed['item']}")
    teller.see("You have signed. It is waiting for others.")
    assert teller.text(".decide button") == "Withdraw the request" and "Approve and sign" not in teller.text()
    people.approve("treasurer", "Teller reversal", "Pendo Kisheto (no. 11)", "wrong member")
    take_cash(teller, 16, "1,200", "for Pendo Mutwendo (no. 16)")
    assert read_till(teller) == before + 1_200_00
    for member, totals in ((PENDO, "1,200.00 1,200.00 0.00"), (16, "0.00 1,200.00 1,200.00")):
        teller.go(f"members/{member}/statement")
        teller.see(f"Closing balance {totals}")


def step_15_a_till_closes_short(people):
    teller = people.laptop("teller")
    books = read_till(teller)
    teller.click("Close till")
    teller.fill("Cash in the till", money(books - 200_00))
    teller.click("Continue")
    teller.sign("The teller owes the shortage of 200.00 KES.", button="File for approval")
    manager = people.laptop("manager", "dashboard")
    manager.see("The till of Gatoni Tolobe was counted 200.00 short, and awaits a second count")
    people.approve("treasurer", "Gatoni Tolobe", f"Record a count of {money(books - 200_00)} KES")
    manager.see("The till of Gatoni Tolobe closed 200.00 short")
    assert "Trial balance agrees" in manager.text(".checks .passed")
    teller.see("Difference −200.00", "Owed by the teller for shortages 200.00")
    assert read_till(teller) == books - 200_00
