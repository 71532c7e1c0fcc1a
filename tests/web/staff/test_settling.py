"""The browser helpers act and read only when a screen has settled, however late its answers come."""

import pytest

from tests.cluster.real_cluster import wait_until
from tests.node.staffed_office import who
from tests.protocol.contracts.bank.banked import link
from tests.protocol.contracts.bank.paying_out import states
from tests.protocol.founded import DAY, c

pytestmark = pytest.mark.cluster

HOLD_BACK = """{
  const [realFetch, realTimeout, realClear, realParse] = [fetch, setTimeout, clearTimeout, JSON.parse];
  const held = new Map();
  let looks = 0;
  fetch = async (url, options) => {
    if (options.body.includes('%s')) await new Promise((resolve) => held.set(resolve, resolve));
    return realFetch(url, options);
  };
  setTimeout = (task, ms) => {
    const timer = realTimeout(() => held.set(timer, task), ms);
    return timer;
  };
  clearTimeout = (timer) => (held.delete(timer), realClear(timer));
  JSON.parse = (text) => ((globalThis.wasTold ||= text?.includes('"cursor"')), realParse(text));
  globalThis.countLook = () => {
    if (!held.size || document.querySelector('[data-busy]') || ++looks %% 25) return;
    for (const [key, task] of [...held]) if (held.delete(key)) task();
  };
}"""


def hold_back(device, method):
    """Delay timers and the answers of a method until the test has looked at the page 25 times.

    No clock is involved, so a helper that does not wait always meets the old screen.
    """
    run = device.run
    run(HOLD_BACK % method)
    device.run = lambda script: run(f"countLook(); {script}")


def test_a_click_waits_for_the_list_that_follows_a_transaction(office, phone):
    link(office.coop)
    member = office.member_page("rehema", phone())
    member.go("payouts")
    member.click("Add a destination")
    member.fill("IBAN or account number", "DE12 0000 0000 0000 0010 14")
    member.fill("Name of the account holder", "Amina Otieno")
    member.click("Continue")
    member.sign()
    office.coop.wait(2 * DAY)
    member.reload()
    member.click("Sign in", selector="button")

    def request(amount):
        member.fill("Amount", amount)
        member.click("Continue")
        member.sign()

    request("400")
    member.see("RF87P0000001")
    hold_back(member, "payout_list")
    request("25.50")
    member.click("Cancel")  # of the first row, which is the newest
    member.sign()
    assert states(office.coop, 1, 2) == ["requested", "cancelled"]


def test_reading_waits_for_announced_blocks_and_for_a_search_that_is_scheduled(office):
    coop, payer, payee = office.coop, who("tumaini"), who("rehema")
    teller = office.laptop("teller", f"members/{office.number('rehema')}")
    hold_back(teller, "staff_getSession")
    for amount in (1_37, 2_59):
        teller.run("globalThis.wasTold = false")
        coop.do(payer, c("assets.transfer", payer, payee, 1, amount, None))
        wait_until(lambda: teller.run("wasTold"), "the page is told of the block")
        assert f"{amount / 100:.2f}" in teller.text()
    teller.keys("/")
    teller.type("Tumaini")
    assert "Tumaini Wambiro" in teller.text(".finder")
