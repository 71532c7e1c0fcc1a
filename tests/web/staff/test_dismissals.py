"""The board links a teller's membership, and later ends all her roles in one action."""

import pytest

from tests.node.staffed_office import who
from tests.web.staff.counter_steps import approve_request
from tests.web.staff.inspection import inspect
from tests.web.staff.test_products import CLICK_IN_ROW

pytestmark = [pytest.mark.cluster, pytest.mark.slow]


def test_a_dismissed_teller_keeps_no_role_and_her_till_is_listed_until_it_is_taken_over(office):
    coop = office.coop
    coop.bring_cash(coop.till, who("tumaini"), 24_350_00)
    director = office.laptop("director", "products/officers")
    inspect(director, "products-officers", ["en"])
    director.run(CLICK_IN_ROW % ("Gatoni Tolobe", "Link membership"))
    director.fill("Member", "subira")
    director.keys("Enter")
    director.click("Review")
    director.sign("Subira Mutwendo", button="Send to the board")
    approve_request(office, "director2")
    director.see("Subira Mutwendo no. 5")

    director.run(CLICK_IN_ROW % ("Subira Mutwendo", "End all roles"))
    director.see("The till holds 24,350.00 KES.", "Who takes over the cash?")
    director.click("Review")
    director.sign("Member service", "24,350.00 KES", "Eshe Tolobe", button="Send to the board")
    dismissal, hand_over = (one.request for one in coop.ask("controls", "requests", None))
    coop.approve(who("director2"), dismissal)
    assert coop.offices(coop.till) == ()
    director.go("products/tills")
    director.see("Closed, with cash left")
    coop.approve(who("teller2"), hand_over)
    director.see("Eshe Tolobe 24,350.00")
    assert "Closed, with cash left" not in director.text()
