"""Charges on the page: their list, what is owed, and those of a withdrawal and a loan."""

import pytest

from protocol.contracts.charging.records import Occasion, Price
from tests.protocol.contracts.charges.charging import PAY_OUT_PRICE, decide, set_balance, wait_until_due
from tests.protocol.contracts.controls.jobs import apply_for_loan, deposit, give_reason
from tests.protocol.founded import c
from tests.protocol.ledger_world import person
from tests.web.looking import look_at, need_axe
from tests.web.test_oversight import let_in, town

pytestmark = [pytest.mark.cluster, pytest.mark.slow]
__all__ = ["town"]


def test_a_member_sees_every_charge_before_signing(town, laptop):
    need_axe()
    coop, member, committee = town.coop, person("m4"), [person("m5"), person("m6")]
    coop.checked(coop.directors[-1], *[c("members.grant_role", one, "credit", 0) for one in committee])
    set_balance(coop, member, 20_00)
    wait_until_due(coop, decide(coop, name="Account Fee"))
    decide(coop, Occasion.CASH_OUT, PAY_OUT_PRICE, name="Counter Fee")
    decide(coop, Occasion.DISBURSEMENT, Price(amount=50_00), name="Insurance")
    page = let_in(town, laptop(), "m4")
    page.click("You owe 30.00 KES in charges, which will be taken from money that comes in")
    page.see("What you owe", "Every month", "of the amount, at least 30.00", "It is next due on")
    look_at(page, "charges", ["zh", "en"])

    for teller in (coop.till, person("till2")):
        coop.do(teller, deposit(coop, member, 20, teller))
    page.go("pay")
    page.click("Withdraw cash")
    page.fill("Amount", "4250")
    page.click("Continue")
    page.sign("pay charges of 48.88", "Tax on Counter Fee", "4,298.88", title="Pending")
    assert coop.ask("assets", "balance", member.address, 1).outgoing == 4_298_88

    loan = apply_for_loan(coop, member)
    give_reason(coop, committee[0], loan)
    for approver in committee:
        coop.do(approver, c("lending.approve", loan))
    page.go("loan")
    page.click("View loan offer")
    page.sign("The fee includes these charges.", "Insurance", "75.00")
