"""Governance: a budget and an election are put to the members, whose ballot says what would change."""

import pytest

from tests.web.looking import look_at
from tests.web.staff.inspection import inspect

pytestmark = [pytest.mark.cluster, pytest.mark.slow]


def test_step_24_the_board_puts_a_budget_to_the_vote_and_calls_an_election(office):
    director = office.laptop("director", "governance/budgets")
    inspect(director, "governance-budgets")
    director.click("New budget")
    director.run("document.querySelector('dialog select').onchange({ target: { value: 0 } })")
    director.click("Line: Add")
    for label, text in (
        ("1: Name", "Rent"),
        ("1: Amount (KES)", "6,000"),
        ("2: Name", "Training"),
        ("2: Amount (KES)", "900,000"),
    ):
        director.fill(f"Line {label}", text)
    inspect(director, "governance-budget-form")
    director.click("Review")
    director.see("That did not work", "The limit is ", "and here it is ")  # The fund has less.
    inspect(director, "governance-refused", ["en"])
    director.click("Back")
    director.fill("Line 2: Amount (KES)", "1,500")
    director.click("Review", "Put to the members instead")
    director.fill("Title (public; name nobody)", "Budget for the office")
    director.fill("Reason (optional and public)", "The lease was renewed.")
    inspect(director, "governance-proposal")
    director.click("Review")
    director.sign(
        "for “Rent”",
        "1,500.00 KES",
        "The lease was renewed.",
        "The test run succeeded.",
        button="Put to the members",
    )

    director.go("governance/votes")
    director.see("Budget for the office", "The lease was renewed.", "for “Training”")
    inspect(director, "governance-votes")
    director.click("Call an election")
    inspect(director, "governance-election")
    director.click("Review")
    director.sign("“Election of the board” for the role “Board”. Seats: 3. Term: 730 days.", button="Sign")
    director.see("There are no candidates yet.")
    director.click("Withdraw the proposal")
    director.sign("Withdraw the proposal “Election of the board”.", button="Sign")
    director.click("Advisory vote")
    director.fill("Title (public; name nobody)", "Open on Saturdays")
    director.click("Review")
    director.sign("This vote is advisory.", button="Put to the members")
    director.see("Withdrawn", "Open on Saturdays")


def test_p19_a_ballot_shows_product_names_and_old_and_new_values(office, phone):
    def propose(options):
        return office.town.json("d0", f"-y propose {options}")["results"][0]

    loan = propose('--change "loan Normal Loan" --rate "14 %"')
    savings = propose('--change "savings 1" --rate "7 %"')
    guest = phone().open(f"{office.page}#decide/{loan}")
    guest.see(
        "Change the loan product “Normal Loan”.",
        "Interest rate 12 % 14 %",
        "Existing loans keep their terms.",
    )
    assert "new applications" not in guest.text()
    guest.click(guest.text("details summary"))
    guest.see("Repayment method equal", "Share capital needed 2,500.00 KES")
    look_at(guest, "ballot-change")
    guest.go(f"decide/{savings}")
    guest.see("Change the interest rate of “", "to 7 % a year.", "What changes Now After approval")
