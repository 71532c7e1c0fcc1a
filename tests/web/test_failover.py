"""Both web apps in Chromium when a gateway dies, at a founded co-op of three real nodes."""

import json
import re
from contextlib import closing
from datetime import datetime

import pytest

from protocol.contracts.controls.records import ID as CONTROLS
from protocol.contracts.controls.requests import approve
from tests.cluster.manual import lakeside
from tests.cluster.manual.lakeside import FOUNDED, get_address, type_coopd
from tests.cluster.manual.stage import get_ports, open_stage
from tests.cluster.real_cluster import wait_until
from tests.node.backoffice.importer.imported_coop import shifted_clock
from tests.web.staff.office import Laptop
from tests.web.test_troubles import meddle
from tests.web.test_walks import pay
from tests.web.village import Village

pytestmark = [pytest.mark.cluster, pytest.mark.slow]

DOMAIN = "lakeside.localhost"
NODES = ["north", "south", "east"]
AT_SOUTH = f"connected through south.{DOMAIN}"
LOSE_ANSWER = "await send(); throw 0"
PRINT_LETTER = "(m) => (m.keepLetter('a', m.drawCode()), m.printLetter({ address: 'a', member: 3 }))"
HOLD = "globalThis.isHeld = true; await new Promise((go) => (globalThis.release = go)); return send()"


def site_of(node):
    return f"http://{node}.{DOMAIN}:{get_ports(node)[1]}"


def type_as(stage, who, line):
    with shifted_clock(datetime.fromtimestamp(stage.now)):
        return lakeside.type_coop(stage, who, line)


def resolve(stage, filed, *directors):
    for director in directors:
        type_as(stage, director, re.search(r"approvals approve \d+", filed)[0])


@pytest.fixture
def stage():
    """North and East are recorded at the founding. North and South keep the directory."""
    with open_stage() as stage:
        stage.set_clock(FOUNDED.timestamp())
        web = {"domain": DOMAIN, "gateways": {node: site_of(node) for node in ("north", "east")}}
        with shifted_clock(FOUNDED):
            lakeside.found(stage, NODES, ["north", "south"], web=web)
            for node in NODES:
                type_coopd(stage, node, f"config set gateway_open=true gateway_names={node}.{DOMAIN}")
            stage.start_all(NODES)
            for who in ("ada", "bo", "cy", "wema", "omari", "salma", "baraka", "neema"):
                lakeside.type_coop(stage, who, "connect https://east.lakeside.example")
            for number, who in enumerate(("ada", "bo", "cy"), 1):
                lakeside._admit(stage, who, number)
        yield stage


def read_key(device):
    device.see("Verification code")
    return device.run("document.querySelector('.ref').textContent").rpartition(" ")[2]


def contradict_the_ledger(stage):
    """North's operator sets another domain, under which no passkey could be made there."""
    for line in ("config set page_domain=other.example", "status"):
        said = " ".join(stage.type("north", f"coopd {line}")[1].split())
        assert f"page_domain is other.example, but the ledger records {DOMAIN}" in said
    wait_until(lambda: stage.is_ready("north"), "the gateway has restarted")


def link_member(stage, device, who):
    device.open(f"{site_of('north')}/#link/{get_address(who)}")
    device.fill("Your name (stored only on this device)", who.title())
    device.click("Use this device")
    type_as(stage, who, f"device add {read_key(device)}")
    if hasattr(device, "finger"):
        device.click("Sign in")
    device.see(f"Hello, {who.title()}")


def link_teller(stage, device):
    device.open(f"{site_of('north')}/staff#link/{get_address('baraka')}")
    device.click("Create the key")
    resolve(stage, type_as(stage, "baraka", f"device add {read_key(device)}"), "wema", "omari")
    device.sign_in()


def wait_until_kept(device, path):
    """Wait until the browser has stored a page whose policy admits South."""
    policy = f"caches.match({path!r}, {{ ignoreVary: true }})"
    policy += ".then((page) => page?.headers.get('content-security-policy').includes('south'))"
    wait_until(lambda: device.run(policy), "the page is stored")
    worker = "navigator.serviceWorker.controller"
    device.wait(f"{worker}?.scriptURL.includes('south') && {worker}.state === 'activated'")


def at_north(how):
    return f"if (url.includes('south')) return send(); {how}"


def pay_cy(device, amount):
    device.go("pay")
    device.fill("Payee", get_address("cy"))
    device.fill("Amount", amount)
    device.click("Continue")


def deposit_for_cy(teller, amount):
    teller.go("members/3")
    teller.fill(teller.text(".field:has(#field-cash) span"), amount)
    teller.click("Review deposit", "Post deposit")


def read_balances(stage):
    stage.settle()
    answers = [
        stage.ask("south", "assets_balance", address=get_address(who), asset=1) for who in ("ada", "bo", "cy")
    ]
    return [int(one["value"]["posted"]) for one in answers]


def test_members_and_tellers_go_on_at_the_next_gateway_and_pay_once(stage, browser, phone, laptop):
    ada, bo = phone(), laptop()  # Ada has a passkey, and Bo a browser key.
    with closing(Laptop(browser)) as teller:
        devices = {ada: "/", bo: "/", teller: "/staff"}
        for device in devices:
            device.send("Network.setExtraHTTPHeaders", headers={})
        contradict_the_ledger(stage)
        link_member(stage, ada, "ada")
        link_member(stage, bo, "bo")
        link_teller(stage, teller)
        # Pages that are already stored must learn of a gateway that the board adds.
        call = f"controls.set_site {site_of('south')} south"
        resolve(stage, type_as(stage, "wema", f"approvals request {json.dumps(call)}"), "omari")
        stage.settle()
        for device, path in devices.items():
            device.call("dom", "({ reload }) => reload()")
            wait_until_kept(device, path)
            device.reload()
        ada.click("Sign in")
        before = read_balances(stage)

        kill_north_during_payments(stage, ada, bo, teller)
        for device in devices:
            # East is listed first, but has no directory.
            device.wait(f"document.querySelector('main').innerText.includes({AT_SOUTH!r})")
        ada.click("Sign in")
        for device, said in ((ada, "Paid 10.00 KES"), (bo, "Paid 2.00 KES")):
            device.see("Awaiting confirmation")
            while said not in device.text():
                device.click("Check status")
            device.click("OK")
        teller.sign_in()
        teller.see("went through")
        gains = [after - was for after, was in zip(read_balances(stage), before, strict=True)]
        assert gains == [-10_00, -2_00, 312_00]

        work_after_a_reload(ada, bo, teller)
        stage.start("north", "coopd gateway", waits=False)  # It answers, but its node is not ready.
        wait_until(lambda: stage.is_listening("north"), "the gateway listens")
        work_after_a_reload(ada, bo, teller)
        gains = [after - was for after, was in zip(read_balances(stage), before, strict=True)]
        assert gains == [-50_00, -10_00, 1_360_00]

        teller.call("staff/members/letters letter", PRINT_LETTER)
        assert f"another of the co-op’s: {site_of('east')}, {site_of('north')}." in teller.printed()

        stage.stop("north")
        stage.start_all(["north"])
        bo.reload()
        bo.see("Live")
        assert AT_SOUTH not in bo.text() and teller.complaints() == []


def kill_north_during_payments(stage, ada, bo, teller):
    """North executes the transactions of Ada and the teller, but its answers are lost. Bo's never arrives."""
    meddle(ada, "tx_submitAndWait", at_north(LOSE_ANSWER))
    pay_cy(ada, "10")
    ada.click("Confirm payment")
    meddle(teller, "tx_submitAndWait", at_north(LOSE_ANSWER))
    deposit_for_cy(teller, "300")
    for device in (ada, teller):
        device.see("Awaiting confirmation")
    meddle(bo, "tx_submitAndWait", at_north(HOLD))
    pay_cy(bo, "2")
    bo.see("Review and confirm")
    bo.run("document.querySelector('dialog button.main').click()")
    bo.wait("globalThis.isHeld", when="true")
    stage.kill("north")
    bo.run("release()")


def work_after_a_reload(ada, bo, teller):
    for device in (ada, bo, teller):
        device.reload()
        device.see(AT_SOUTH)
    ada.click("Sign in")
    for device, amount in ((ada, "20"), (bo, "4")):
        pay_cy(device, amount)
        device.sign(button="Confirm payment")
    deposit_for_cy(teller, "500")
    assert "500.00" in teller.printed()
    bo.go("shares")  # This screen is not in the first download.
    bo.see("Shares")


@pytest.fixture(scope="module")
def village(browser, tmp_path_factory):
    running = Village(tmp_path_factory.mktemp("web") / "ln", nodes=1)
    yield running
    running.net.stop()


def move_to_liar(device, method, lie):
    """Move a page to a gateway that is the real one, except that `lie` changes the results of one method."""
    device.call(
        "me",
        f"""({{ visit }}) => {{
          const [realFetch, RealSocket] = [fetch, WebSocket];
          WebSocket = function () {{ return new RealSocket(`ws://${{location.host}}/ws`); }};
          fetch = async (_, options) => {{
            const answers = await (await realFetch('/rpc', options)).json();
            const asked = JSON.parse(options.body).find((one) => one.method === {method!r});
            for (const one of answers) if (one.id === asked?.id) one.result = ({lie})(one.result);
            return Response.json(answers);
          }};
          visit.gateway = 'https://south.invalid';
        }}""",
    )


def test_another_gateway_cannot_change_what_an_amount_means(village, laptop):
    ada, before = village.let_in(laptop(), "ada"), village.balance("mei")
    lie = "(setup) => ({ ...setup, assets: setup.assets.map((one) => ({ ...one, decimals: 3 })) })"
    move_to_liar(ada, "page_getSetup", lie)
    pay(ada, "mei", "10")
    ada.sign(button="Confirm payment")
    assert village.balance("mei") - before == 10_00
    assert "connected through south.invalid" in ada.text("main")


def test_another_gateway_cannot_change_what_a_call_means(village, laptop):
    """It describes a module whose method would take the place of a payment, and be an approval."""
    mei = village.let_in(laptop(), "mei")
    read_payment = "({ METHODS }) => [METHODS['assets.transfer'].contract, METHODS['assets.transfer'].id]"
    before = mei.call("calls", read_payment)
    method = {"name": "transfer", "id": approve.id, "fields": [], "offices": ["board"]}
    module = {"name": "assets", "contract": CONTROLS, "title": "Gift", "objects": [], "methods": [method]}
    move_to_liar(mei, "module_describe", f"() => ({json.dumps(module)})")
    mei.go("module/assets")
    assert mei.call("calls", read_payment) == before
    mei.see("only through the gateway that served this page")
