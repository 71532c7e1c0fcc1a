"""The dashboard asks for the monthly review, and three officers sign one list in their browsers."""

import pytest

from tests.protocol.contracts.controls.office import current_account, enter, sign
from tests.protocol.founded import c
from tests.web.staff.inspection import inspect
from tests.web.staff.test_audit import override_a_rule

pytestmark = [pytest.mark.cluster, pytest.mark.slow]


def test_three_signatures_clear_what_was_listed(office):
    coop, who = office.coop, office.who

    def pay(shillings):
        entry = enter(coop, who("treasurer"), current_account(who("tumaini")), shillings)
        assert sign(coop, entry, who("treasurer2")) == [True]

    coop.checked(who("director"), c("members.grant_role", who("subira"), "bookkeeper", 0))
    coop.review()
    override_a_rule(office)
    pay(40_000)
    manager = office.laptop("manager", "dashboard")
    manager.see("Hold the monthly review")
    bookkeeper = office.laptop("subira", "accounting/review")
    bookkeeper.see(
        "Loan outside its product", "Acts in the sums", "Tumaini Wambiro", "Wema Zubasha", "40,000.00"
    )
    inspect(bookkeeper, "accounting-review")
    bookkeeper.click("Sign the review")
    bookkeeper.sign("Sign off everything", button="File for approval")
    pay(1_234)
    for signer in (manager, office.laptop("supervisor")):
        signer.go("approvals/mine")
        signer.click("Read the list and sign")
        signer.see("Signed by Subira Mutwendo", "Tumaini Wambiro", "40,000.00")
        assert (
            signer.run("document.querySelector('main').innerText.split('Manual journal entry').length") == 2
        )
        signer.click("Sign the review")
        signer.sign("Sign off everything")
    signer.see(f"Review {coop.ask('controls', 'last_review').number} was completed on")
    assert max(row.used[-1] for row in coop.ask("controls", "sums", 1)) == 1_234_00
    signer.go("audit/exceptions")
    signer.see("Monthly review", "Manual journal entry")
