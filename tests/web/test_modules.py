"""A module on the page: switched on by a real vote, drawn from its schema, used in both languages."""

import hashlib

import pytest

from node.client.module_versions import list_newest
from node.devtools.localnet.demo_coop import NAMES
from node.devtools.localnet.demo_genesis import demo_address
from protocol import codec
from protocol.plugin.v2.values import compute_seal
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


def write_pledge(*arguments):
    module = list_newest()["campaigns"]
    method = next(one for one in module.methods if one.name == "pledge")
    assert all(holds(value) for holds, value in zip(method.holds, arguments, strict=True))
    return "0x" + codec.encode(((), ((module.id, method.id, 0, arguments),))).hex()


def pass_vote(village, proposal, *modules):
    village.advance("25h")
    for who in NAMES[:8]:
        village.do(who, "voting.vote", ..., proposal, 1)
    village.advance("9d")
    wait_until(
        lambda: {one["name"] for one in village.ask("page_getSetup")["modules"]} >= {*modules},
        "the node has said that it has them",
    )


def test_campaigns_on_the_page(village, phone):
    need_axe()
    (proposal,) = village.coop("ada", "propose", "module", "on", "campaigns")["results"]
    ada = phone().open(village.page)
    ada.see("Welcome to your co-op")
    assert not [url for url in list_fetched(ada) if "later.js" in url]
    village.let_in(ada, "ada")
    ada.go(f"decide/{proposal}")
    ada.see("Campaigns: run version 1 of the module", 'A vote of the type "budget" may')
    pass_vote(village, proposal, "campaigns")

    ada.go("home")
    ada.see("More services")
    ada.click("Campaigns")
    ada.see("Nothing yet.")
    ada.click("Open the campaign …")
    for label, text in (("Title", "<b>well</b>"), ("Goal (CNY)", "5,000"), ("Most (CNY)", "4000")):
        ada.fill(label, text)
    choose_time(ada, "Ends", "2060-03-01T18:00")
    ada.click("Parts: Add")
    ada.fill("Parts 1: share (%)", "100")
    ada.fill("Parts 1: days", "ten")
    ada.click("Continue")
    ada.see("Enter a whole number from 0 to 3660.")
    look_at(ada, "module-form", ["en"], SIGHTS)
    ada.fill("Parts 1: days", "10")
    ada.click("Continue")
    ada.see("The goal, 5,000.00 CNY, is above the maximum, 4,000.00 CNY.")
    ada.click("Back")
    ada.fill("Most (CNY)", "6000")
    ada.click("Continue")
    ada.sign("Open the campaign “<b>well</b>”: 5,000.00 CNY by", "18:00", "Most 6,000.00 CNY", "days 10")
    ada.see("open · goal 5,000.00 CNY")
    look_at(ada, "module-list", ["en"], SIGHTS)
    ada.click("<b>well</b>")
    ada.see("No actions are available.")  # Members cannot pledge to their own campaign.

    pledge_in_chinese(village, village.let_in(phone(), "bo"))
    ada.see("120.50 CNY")
    look_at(ada, "module-object", ["en"], SIGHTS)
    pledge = write_pledge(demo_address("bo"), 1, 500)
    said = ada.call("methods/describe", "async (m, bytes) => (await m.describeProgram(bytes)).say()", pledge)
    assert said.startswith("Pledge 5.00\xa0CNY to campaign 1."), "a request can hold a module's call"
    ada.go("module/nothing")
    ada.see("This service is not enabled in your co-op.")


def pledge_in_chinese(village, bo):
    bo.go("settings")
    bo.click("中文")
    bo.go("module/campaigns")
    bo.see("筹款中")
    look_at(bo, "module-list", ["zh"], SIGHTS)
    bo.click("<b>well</b>")
    bo.see("2060年3月1日 18:00 截止。不足 5,000.00 元则全部退还。")
    assert "撤回申请" not in bo.text()
    before = village.balance("bo")
    bo.click("向 1 号众筹项目“<b>well</b>”出资…")
    bo.fill("金额 (元)", "120.50")
    bo.click("下一步")
    bo.see("将向 1 号众筹项目“<b>well</b>”出资 120.50 元。")
    look_at(bo, "module-slip", ["zh"], SIGHTS)
    bo.click("确认", "好的")
    bo.see("您的部分", "撤回对 1 号众筹项目")
    look_at(bo, "module-object", ["zh"], SIGHTS)
    assert village.balance("bo") == before - 12_050
    assert village.ask("campaigns_pledge", campaign=1, member=at("bo"))["amount"] == "12050"
    bo.go("home")
    bo.see("众筹项目 1：出资")


def test_every_module_has_its_list_and_its_forms(village, phone, tmp_path):
    need_axe()
    others = {name: one for name, one in list_newest().items() if name != "campaigns"}
    calls = [
        f"registry.adopt {one.id} {one.version} 0x{one.compute_fingerprint().hex()} 0"
        for one in others.values()
    ]
    proposed = village.coop("bo", "propose", "module", "All of them", "; ".join(calls))
    pass_vote(village, proposed["results"][0], *others)
    dan = village.let_in(phone(), "dan")  # of the board
    for who in ("ada", "bo", "cy"):
        dan.call("me", "({ name }, ...given) => name(...given)", at(who), who.title())
    for name, module in others.items():
        dan.go(f"module/{name}")
        dan.see(module.words.purpose[0])
        for offer in dan.run("[...document.querySelectorAll('main button')].map((one) => one.innerText)"):
            dan.click(offer)
            look_at(dan, f"module-{name}-form", ["en"], SIGHTS[1:])
            dan.click("Close")

    join_circles(village, dan)
    offer_an_invoice(village, dan, village.let_in(phone(), "cy"), tmp_path / "invoice.txt")


def join_circles(village, dan):
    dan.go("module/circles")
    dan.click("Open the circle …", "bid", "Members: Add", "Members: Add")
    typed = {"Title": "market", "Payment (CNY)": 20, "Seats": 2, "Days": 7, "Deposits": 1}
    for label, text in {**typed, "Members 1": "ada", "Members 2": at("dan")}.items():
        dan.fill(label, text)
    dan.click("Continue")
    dan.sign("2 seats pay 20.00 CNY every 7 days", "Order bid", "members Ada; Dan")
    dan.click("market", "Take a seat in circle 1 “market” and pay the deposit", "yes", "Continue")
    dan.sign("goes down by 20.00 CNY", "could lose 20.00 CNY", "20.00 CNY each time and 40.00 CNY in total")
    dan.see("Your participation", "40.00 CNY may still be collected")
    assert "Take a seat" not in dan.text()
    look_at(dan, "module-circle", ["en"], SIGHTS[1:])
    (grant,) = village.ask("grants_byGrantor", address=at("dan"), after=None)
    dan.click(f"Cancel mandate {grant}")
    dan.sign(f"Cancel mandate {grant}")
    assert village.ask("grants_byGrantor", address=at("dan"), after=None) == []

    village.coop("ada", "circles", "open", "lots", "20", "2", "7", "lot", "0")
    dan.go("module/circles/circle/2")
    dan.click("Take a seat in circle 2 “lots” and pay the deposit")
    dan.fill("Seal (optional)", "李子 plum")
    dan.click("Continue")
    dan.sign("Take a seat")
    seal = village.ask("circles_seat", circle=2, member=at("dan"))["seal"]
    assert seal == "0x" + compute_seal(demo_address("dan"), "李子 plum").hex()


def offer_an_invoice(village, dan, cy, paper):
    paper.write_text("Milk, March.")
    dan.go("module/invoices")
    dan.click("Register invoice … to …")
    for label, text in (("Buyer", "Bo"), ("Number", "7/60"), ("Amount (CNY)", "900")):
        dan.fill(label, text)
    choose_time(dan, "Due", "2060-04-30")
    field = dan.send("Runtime.evaluate", expression="document.querySelector('[type=file]')")["result"]
    dan.send("DOM.setFileInputFiles", files=[str(paper)], objectId=field["objectId"])
    dan.wait("document.querySelector('#field-document').value")
    dan.click("Continue")
    dan.sign("to Bo: 900.00 CNY, due on 30 Apr", hashlib.sha256(paper.read_bytes()).hexdigest())
    village.coop("bo", "invoices", "accept", "7/60")
    village.coop("dan", "invoices", "offer", "7/60", "80", "0")
    cy.go("module/invoices")
    cy.see("offered · amount 900.00 CNY")
    cy.click("7/60")
    cy.see("720.00 CNY", "paid late 0")
    look_at(cy, "module-offer", ["en"], SIGHTS[1:])
