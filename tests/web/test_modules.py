"""A module on the page: switched on by a real vote, drawn from its schema, used in both languages."""

import pytest

from node.localnet.demo_coop import NAMES
from tests.cluster.real_cluster import wait_until
from tests.web.looking import look_at, need_axe
from tests.web.village import Village, at

pytestmark = [pytest.mark.cluster, pytest.mark.slow]

SIGHTS = ((1280, "dark"), (390, "light"))


@pytest.fixture(scope="module")
def village(browser, tmp_path_factory):
    running = Village(tmp_path_factory.mktemp("web") / "ln", nodes=1)
    yield running
    running.net.stop()


def list_fetched(device):
    return [one["request"]["url"] for one in device.heard("Network.requestWillBeSent")]


def choose_time(device, label, text):
    device.click(label, selector="label.field")
    script = f"field.value = {text!r}, field.oninput({{ target: field }})"
    device.run(f"((field) => ({script}))(document.activeElement)")


def test_campaigns_on_the_page(village, phone):
    need_axe()
    village.coop("ada", "propose", "module", "on", "campaigns")
    ada = village.let_in(phone(), "ada")
    ada.go("decide/1")
    ada.see("Campaigns: run version 1 of the module", 'A vote of the type "budget" may')
    village.advance("25h")
    for who in NAMES[:8]:
        village.do(who, "voting.vote", ..., 1, 1)
    village.advance("9d")
    wait_until(lambda: village.ask("page_getSetup")["modules"], "the node has said that it has it")

    ada.go("home")
    ada.see("More in your co-op")
    assert not [url for url in list_fetched(ada) if "later.js" in url]
    ada.click("Campaigns")
    ada.see("Nothing yet.")
    ada.click("Open the campaign …")
    for label, text in (("Title", "<b>well</b>"), ("Goal (CNY)", "5,000"), ("Most (CNY)", "4000")):
        ada.fill(label, text)
    choose_time(ada, "Ends", "2060-03-01T18:00")
    ada.click("Parts: Add one")
    ada.fill("Parts 1: share (%)", "100")
    ada.fill("Parts 1: days", "ten")
    ada.click("Continue")
    ada.see("Write a whole number from 0 to 3660.")
    look_at(ada, "module-form", ["en"], SIGHTS)
    ada.fill("Parts 1: days", "10")
    ada.click("Continue")
    ada.see("The goal, 5,000.00 CNY, is above the most, 4,000.00 CNY.")
    ada.click("Back")
    ada.fill("Most (CNY)", "6000")
    ada.click("Continue")
    ada.sign("Open the campaign “<b>well</b>”: 5,000.00 CNY by", "18:00", "Most 6,000.00 CNY", "days 10")
    ada.see("open · goal 5,000.00 CNY")
    look_at(ada, "module-list", ["en"], SIGHTS)
    ada.click("<b>well</b>")
    ada.see("Nothing at the moment.")  # Nobody pledges to his own campaign.

    bo = village.let_in(phone(), "bo")
    bo.go("settings")
    bo.click("中文")
    bo.go("module/campaigns")
    bo.see("筹款中")
    look_at(bo, "module-list", ["zh"], SIGHTS)
    bo.click("<b>well</b>")
    bo.see("2060年3月1日 18:00 截止。不足 5,000.00 元则全部退还。")
    assert "撤回" not in bo.text()
    before = village.balance("bo")
    bo.click("向 1 号众筹项目“<b>well</b>”出资…")
    bo.fill("金额 (元)", "120.50")
    bo.click("下一步")
    bo.see("将向 1 号众筹项目“<b>well</b>”出资 120.50 元。")
    look_at(bo, "module-slip", ["zh"], SIGHTS)
    bo.click("确认签名", "好的")
    bo.see("您的部分", "撤回对 1 号众筹项目")
    look_at(bo, "module-object", ["zh"], SIGHTS)
    assert village.balance("bo") == before - 12_050
    assert village.ask("campaigns_pledge", campaign=1, member=at("bo"))["amount"] == "12050"
    bo.go("home")
    bo.see("众筹项目 1：出资")

    ada.see("120.50 CNY")
    look_at(ada, "module-object", ["en"], SIGHTS)
    ada.go("module/circles")
    ada.see("This is not switched on in your co-op.")
