"""An executor settles an estate without nominees and pays an heir."""

import pytest

from tests.node.staffed_office import who
from tests.protocol.founded import DAY, DOC, c
from tests.web.staff.counter_steps import CODE, witness
from tests.web.staff.test_counter import leave_only_a_letter

pytestmark = [pytest.mark.cluster, pytest.mark.slow]


def open_estate(coop, executor):
    """Rehema, member 7, leaves 10,000.00 besides her shares, of which 4,000.00 is in savings."""
    coop.do(who("rehema"), c("savings.open", who("rehema"), 1, 4_000_00))
    coop.checked(coop.registrar, c("members.report_death", 7, DOC))
    coop.wait(31 * DAY)
    coop.checked(coop.directors[0], c("members.open_estate", 7, executor, DOC))


def test_from_the_home_screen_of_the_executors_phone(office, phone):
    coop = office.coop
    open_estate(coop, who("subira"))
    before, device = coop.free(who("tumaini")), office.member_page("subira", phone())
    device.see("You are the executor of member 7")
    device.run("document.querySelector('[href=\"#leaving/estates\"]').click()")
    device.click("Pay an heir")
    device.fill("The heir’s member number", "6")
    device.fill("Amount", "10,000")
    device.click("Continue")
    device.see("Nothing was paid from the estate.")
    device.click("Close", "Settle the estate")
    device.sign("Settle the estate of member 7")
    device.click("Pay an heir")
    device.fill("The heir’s member number", "6")
    device.fill("Amount", "10,000")
    device.click("Continue")
    device.sign("Pay 10,000.00 KES from the estate to Tumaini W.")
    assert coop.free(who("tumaini")) == before + 20


def test_at_the_counter_with_the_executors_letter_and_a_witness(office):
    coop = office.coop
    code, executor = leave_only_a_letter(coop)
    open_estate(coop, executor)
    before = coop.free(who("subira"))
    manager, teller = office.laptop("manager"), office.laptop("teller", "members/7/details")
    teller.click("Settle the estate")
    teller.fill(CODE, code)
    teller.click("Continue")
    witness(teller, manager)
    teller.sign("Settle the estate of member 7")
    teller.click("Pay an heir")
    teller.fill("The heir’s member number", "5")
    teller.keys("Enter")
    teller.see("Subira Mutwendo no. 5")
    teller.fill("Amount", "10,000")
    teller.fill(CODE, code)
    teller.click("Continue")
    witness(teller, manager, "10,000.00")
    teller.sign("Pay 10,000.00 KES from the estate")
    assert coop.free(who("subira")) == before + 20
