"""What waits for approval shows in the member's file, at the till, and to its approver."""

import pytest

from protocol.contracts.assets.receipts import count_receipts
from protocol.vm.view import View
from tests.node.staffed_office import who
from tests.protocol.founded import DAY, c
from tests.web.staff.counter_steps import post, take_cash

pytestmark = [pytest.mark.cluster, pytest.mark.slow]


def test_a_waiting_reversal_and_count_show_and_the_shortage_outlasts_its_request(office):
    coop, teller = office.coop, office.laptop("teller")
    take_cash(teller, 6, "15,000")
    teller.click("Reverse")
    teller.type("It was 1,500")
    teller.click("Continue")
    teller.sign("It was 1,500", button="File for approval")
    held = "15,000.00 KES is held in the member's accounts"
    teller.see(held)
    assert "Reverse" not in teller.text()

    coop.file(coop.till, (), c("assets.count_cash", coop.till, 1, 14_800_00, 15_000_00))
    teller.go("till")
    teller.see("It is 200.00 KES short.", "Counted awaits a second officer")
    teller.go("members/6")
    teller.type("1,500")
    teller.click("Review deposit")
    teller.see("This voids the count of the till.")
    assert held in teller.text("dialog[open]")
    post(teller, button="Post deposit")
    teller.go("till")
    teller.see("is void, because cash has moved since", "A shortage of 200.00 KES was reported")

    coop.wait(15 * DAY)
    manager = office.laptop("manager", "dashboard")
    manager.see("was reported 200.00 short")
    coop.file(coop.till, [who("manager")], c("assets.count_cash", coop.till, 1, 16_300_00, 16_500_00))
    manager.see("closed 200.00 short")
    assert "was reported" not in manager.text()


def test_the_manager_gives_a_second_count_and_reads_what_a_reversal_holds(office):
    coop, member = office.coop, who("tumaini")
    before = coop.free(member)
    hold = coop.do(coop.till, c("teller.deposit", coop.till, member, 1, 40_000_00, b"", ()))
    manager = office.laptop("manager", f"approvals/count-{hold}")
    manager.click(manager.text(".decide button"))
    manager.sign("Tumaini Wambiro")
    assert coop.free(member) == before + 80
    coop.do(member, c("treasury.contribute", member, 1, int(before + 20) * coop.share))
    receipt = count_receipts(View(coop.state), coop.till.address, 1)
    number, _ = coop.file(coop.till, (), c("teller.reverse", coop.till, 1, receipt, "Wrong member"))
    manager.go(f"approvals/{number}")
    manager.see("Of that, 30,000.00 KES is held")
    coop.file(coop.till, (), c("assets.count_cash", coop.till, 1, 40_000_00, 40_000_00))
    manager.see("This voids the count of the till.")
    assert "This voids the count" in office.town.ok("m15", f"approvals approve {number} --dry-run")
