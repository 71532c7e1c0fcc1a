"""The page when the node is away, closed, another one, or lies; and when the answer to a payment is lost."""

import os
import shutil
import subprocess
import sys
from contextlib import contextmanager
from datetime import UTC, datetime

import pytest

from node.devtools.localnet.processes import stop_all
from node.gateway.page_files import FOLDER, load_page
from tests.cluster.real_cluster import coop, wait_served, wait_until
from tests.patience import PATIENCE_SECONDS
from tests.web.browser import INSECURE_HOST
from tests.web.test_walks import pay

pytestmark = pytest.mark.cluster


@contextmanager
def gateway_stopped(village):
    net = village.net
    stop_all([net.node("n1").gateway])
    try:
        yield net.node("n1")
    finally:
        net.restart(net.node("n1"))
        wait_served(village.net.node("n1"))


@contextmanager
def other_gateway(village, folder=FOLDER, **environ):
    """Let a gateway with other files or settings stand at the same address."""
    start = (
        "import node.gateway.page_files as p; "
        f"p.load_page.__wrapped__.__defaults__ = (p.Path({str(folder)!r}),)"
    )
    with gateway_stopped(village) as node:
        command = [
            sys.executable,
            "-c",
            f"{start}; from node.__main__ import main; main()",
            "gateway",
            "--home",
            node.home,
        ]
        with subprocess.Popen(command, env=os.environ | environ) as process:
            try:
                wait_served(village.net.node("n1"))
                yield
            finally:
                process.terminate()


def meddle(device, method, how):
    """Stand between page and node for one method; `send()` is the real request."""
    device.run(f"""globalThis.realFetch ??= fetch;
      fetch = async (url, options) => {{
        const send = () => realFetch(url, options);
        if (!options.body.includes('"{method}"')) return send();
        {how};
      }}""")


def test_without_a_connection_home_stays_and_then_catches_up(village, phone):
    mei = village.let_in(phone(), "mei")
    mei.wait("!!navigator.serviceWorker.controller")
    mei.click("Pay")
    mei.fill("Amount", "12")
    with gateway_stopped(village):
        mei.see("No connection. Showing the last known figures.", "2,000.00")
        assert mei.run("document.querySelector('form > button').disabled")
        village.coop("ada", "--rpc", village.net.node("n2").url, "pay", "mei", 5)
    mei.see("Live", "2,005.00")
    assert mei.run("document.activeElement.value") == "12"
    mei.click("Home")
    mei.see("2,005.00")
    with gateway_stopped(village):
        mei.reload()
        mei.see("No connection", "As of", "Hello, Mei", "2,005.00")
    mei.click("Sign in")
    mei.see("Live", "2,005.00")


def test_p16_without_a_quorum_the_page_says_so_and_nothing_is_signed(village, laptop):
    vera, net = village.let_in(laptop(), "vera"), village.net
    pay(vera, "bo", "10")
    vera.see("Review and confirm")
    stop_all([net.node(name).daemon for name in ("n2", "n3")])
    try:
        vera.see("Transactions are unavailable at the moment")
        assert vera.run("document.querySelector('dialog button.main').disabled")
        vera.click("Close")
        vera.see("View only", "Too few of the co-op’s servers are online", "2,000.00")
        assert "Live" not in vera.text()
        vera.click("Continue")
        vera.see("Nothing was signed.")
    finally:
        for name in ("n2", "n3"):
            net.restart(net.node(name))
    vera.click("Close")
    vera.see("Live")
    vera.click("Continue")
    vera.sign(button="Confirm payment")
    assert village.balance("vera") == 199_000


@pytest.mark.parametrize(
    ("who", "how", "later", "said", "left"),
    [
        ("lin", "await send(); throw 0", "", "went through", 199_000),
        ("nils", "throw 0", "", "went through", 199_000),
        ("oya", "await send(); throw 0", "1h", "went through", 199_000),
        ("pia", "throw 0", "1h", "no money moved", 200_000),
    ],
)
def test_a_lost_answer_never_pays_twice(village, laptop, who, how, later, said, left):
    device = village.let_in(laptop(), who)
    meddle(device, "tx_submitAndWait", how)
    pay(device, "bo", "10")
    device.click("Confirm payment")
    device.see("Awaiting confirmation")
    if later:
        village.advance(later)
    device.reload()
    device.see("Awaiting confirmation: Pay 10.00 CNY")
    pay(device, "bo", "10")
    device.see(said, "What you have just entered has not been sent.")
    assert village.balance(who) == left


def test_an_ended_sign_in_is_not_taken_for_a_missing_receipt(village, phone):
    tao = village.let_in(phone(), "tao")
    meddle(tao, "tx_submitAndWait", "await send(); throw 0")
    pay(tao, "bo", "10")
    tao.click("Confirm payment")
    tao.go("settings")
    village.advance("1h")
    meddle(tao, "tx_submitAndWait", "return send()")
    tao.call("act me", "(m) => (m.visit.proof = null, m.askAgain())")
    tao.see("went through", "Paid 10.00 CNY")


def test_a_job_is_proven_behind_a_change_of_validators_and_a_lie_is_not(village, laptop):
    village.coopd("validator", "ready")
    village.coopd("--yes", "validator", "rotate", "--node", "n3")
    wait_until(lambda: village.net.node("n1").status(PATIENCE_SECONDS).epoch == 1, "the next epoch")
    first = datetime.fromtimestamp(village.ask("page_getSetup")["time"] + 86_400, UTC)
    village.coop(
        "ada",
        "standing-order",
        "create",
        "qiu",
        7,
        f"{first:%Y-%m-%dT%H:%M}",
        "--every",
        "once",
        "--memo",
        "rent",
    )
    village.advance("2d")
    qiu = village.let_in(laptop(), "qiu")
    qiu.click("rent")
    qiu.see("paid Qiu 7.00 CNY", "Your device verified this")
    assert qiu.call("me", "({ me }) => me.epochs.length") == 2
    assert village.coop("bo", "verify", "receipt", qiu.download("Download proof", "receipt.json"))
    meddle(
        qiu,
        "tx_getReceipt",
        "return new Response((await (await send()).text()).replaceAll('cd02bc', 'cd02bd'))",
    )
    qiu.click("Home", "rent")
    qiu.see("This proof is invalid")
    assert "paid Qiu" not in qiu.text()


def test_an_open_connection_shows_and_proves_and_lets_nobody_sign(village, phone):
    visitor = phone().open(village.page.replace("localhost", INSECURE_HOST))
    visitor.see("This connection is not secure, so you cannot sign in.")
    assert "Sign in" not in visitor.text()
    visitor.click("Continue as a guest")
    visitor.see("The books balance")
    village.do("ada", "treasury.contribute", ..., 2, 123)
    visitor.see("2,001.23")
    visitor.click("Verify")
    visitor.fill("Receipt ID or block number", "1")
    visitor.click("Search")
    # The first block may hold a validator's contribution to the secret of private proofs.
    visitor.see("Block 1 ", "Your device verified this")
    # The browser says that it ignores one header here, and nothing else.
    assert all("Cross-Origin-Opener-Policy" in text for text in visitor.complaints())
    visitor.events.clear()


def test_another_chain_stops_the_page(village, phone):
    device = phone().open(f"{village.page}#claim/K7QF/0x{'00' * 32}")
    device.see("This is not your co-op’s ledger.")
    device.go("coop")
    device.call("me", "({ keep, me }) => keep({ coop: { ...me.coop, genesisHash: '0x' + '11'.repeat(32) } })")
    device.reload()
    device.see("This is not your co-op’s ledger.")
    assert "Assets" not in device.text()


def test_a_closed_gateway_names_its_setting(village, phone):
    with other_gateway(village, COOPD_GATEWAY_OPEN="false"):
        phone().open(village.page).see("This server is not open to the network.", "gateway_open")


def test_one_passkey_signs_at_all_operators_of_a_domain(village, phone):
    names = ("north.pay.localhost", "south.pay.localhost")
    north, south = (village.page.replace("localhost", name) for name in names)
    with other_gateway(village, COOPD_PAGE_DOMAIN="pay.localhost", COOPD_GATEWAY_NAMES=",".join(names)):
        device = village.let_in(phone(), "sol", north)
        device.open(south).click("Sign in")
        pay(device, "bo", "1")
        device.sign(button="Confirm payment")


def test_a_changed_page_runs_only_when_it_is_taken(village, phone, tmp_path):
    device = phone().open(village.page)
    device.wait("!!navigator.serviceWorker.controller")
    assert village.coop("ada", "verify", "page")["page"] == load_page().digest
    copy = shutil.copytree(FOLDER, tmp_path / "web")
    table = copy / "locales" / "en.js"
    table.write_text(
        table.read_text(encoding="utf-8").replace("Welcome to your co-op", "Welcome back"), encoding="utf-8"
    )
    with other_gateway(village, copy):
        assert "page.differs" in coop("verify", "page", home=village.net.member_home, check=False).stderr
        for _ in range(2):
            device.reload()
            device.see("Welcome to your co-op", f"is available: {load_page(copy).digest}")
        device.click("Update now")
        device.see("Welcome back")


def test_the_page_goes_dark_when_the_phone_does(village, phone):
    device = phone().open(village.page)
    for looks in ("dark", "light"):
        device.send("Emulation.setEmulatedMedia", features=[{"name": "prefers-color-scheme", "value": looks}])
        assert device.wait(f"getComputedStyle(document.documentElement).colorScheme === {looks!r}")
