"""Lists that the gateway pages: every row can be reached, sorted and printed."""

import pytest

from node.backoffice.loans import applications
from node.gateway.methods.officers import TASKS_MAX
from tests.node.counter_scene import EMERGENCY_LOAN, deposit, fall_behind
from tests.node.staffed_office import who
from tests.protocol.founded import DAY, c

pytestmark = pytest.mark.cluster

PAGE_ROWS = 50


def test_a_tills_day_is_paged_and_is_sorted_and_printed_whole(office):
    office.coop.wait(DAY)
    for amount in range(101, 102 + PAGE_ROWS):
        deposit(office.coop, "tumaini", amount * 100 + 7)
    teller = office.laptop("teller", "till")
    teller.see("of 51", "151.07")
    assert "101.07" not in teller.text()
    teller.click("Print", selector=".list-foot button")
    printout = teller.printed()
    assert "101.07" in printout and "151.07" in printout
    teller.click("Next")
    teller.see("101.07")
    teller.click("Amount")
    teller.see("101.07", "150.07")
    assert "151.07" not in teller.text()


def test_earlier_applicants_and_decided_applications_are_on_further_pages(office, monkeypatch):
    coop = office.coop
    for n in range(1, TASKS_MAX + 2):
        coop.do(who("registrar"), c("members.apply", 1, bytes([n]) * 20, bytes(32), None))
    registrar = office.laptop("registrar", "members")
    registrar.see("50 of 51")
    registrar.click("Next")
    registrar.see("51 of 51")

    fall_behind(coop)
    monkeypatch.setattr(applications, "DECIDED_LOANS_MAX", 1)
    coop.do(who("faraji"), c("lending.apply", who("faraji"), EMERGENCY_LOAN, 1_000_00, 6, 600_000_00, "seed"))
    committee = office.laptop("committee", "loans")
    committee.click("Decided")
    committee.click("Earlier applications")
    committee.see("Newest applications")
    assert "Tumaini Wambiro" in committee.text("table[aria-label='Applications: Decided']")
