"""All disks are lost five weeks after the last backup, and the co-op types "All nodes are lost" as it stands.

North has replaced its consensus key, and the directors keep only their passkeys. After the backup, Nia has
joined and Ada has been paid out, so the bank knows numbers that the restored ledger does not.
"""

import re
import signal
from contextlib import closing

import pytest

from node.common.failure import Exit
from protocol.contracts.bank.references import format_reference
from tests.cluster.manual import lakeside
from tests.cluster.manual.page import read_page
from tests.cluster.manual.stage import get_ports, open_stage
from tests.cluster.manual.test_operators_guide import DAY, People, find
from tests.cluster.real_cluster import wait_until
from tests.cluster.transcript import ROOT
from tests.patience import PATIENCE_SECONDS
from tests.web.browser import Chromium
from tests.web.staff.office import Laptop

pytestmark = [pytest.mark.cluster, pytest.mark.nightly]

NODES = ["north", "south"]
ACCOUNT = '[[accounts]]\nname = "main"\nnumbers = ["DE02000000000000001000"]\nstart_day = "2026-12-15"\n'
IBANS = {"ada": "DE12000000000000001014", "bo": "DE89370400440532013000"}
NAMES = ("Ada Wanjiru", "Bo Kimani", "Cy Odhiambo")
NIA, ADAS_PAYOUT = format_reference("M", 7), format_reference("P", 1)


class Drill(People):
    """Only the recovery itself must come from the manual, so the story may use any command."""

    def __init__(self, stage, browser):
        super().__init__(stage)
        self.browser, self.laptops, self.accounts = browser, {}, {}
        self.statement = "Date,Description,Amount,Balance\n"
        self.page = f"http://localhost:{get_ports('north')[1]}/staff"

    def try_to(self, who, line, typed=""):
        code, output = self.stage.type(who, line, typed and f"{typed}\n")
        print(f"{who}$ {line}\n{output}[exit {code}]")
        return code, output

    def import_statement(self, *rows):
        """Post new rows of the bank's; returns where the preview says that they go."""
        self.statement += "".join(f"{row}\n" for row in rows)
        for who in ("achieng", "kamau"):
            (self.stage.get_home(who) / "bank.csv").write_text(self.statement)
        preview = self.try_to("achieng", "coop --yes bank import main bank.csv")[1]
        self.type("kamau", f"coop --yes {find(r'coop (bank approve [0-9]+) FILE', preview)} bank.csv")
        return preview

    def enrol(self, name):
        line = f"coop --yes teller enrol '{name}' '{name}.html' --id-document '{name}'"
        shown = self.type("salma", line)
        (self.stage.get_home("salma") / f"{name}.html").unlink()
        self.accounts[name] = find(r"^Member \d+, account (\w+)", shown)
        return int(find(r"^Member (\d+), account", shown))

    def pay_out(self, who):
        """Send 400.00 to a member's bank; returns the reference of that pay-out."""
        self.type(who, f"coop --yes withdraw 400 --to {IBANS[who][-4:]}")
        batch = find(r"(RF\d\dB\d{7})", self.try_to("achieng", "coop --yes bank payout make main")[1])
        self.type("kamau", f"coop --yes bank payout approve {batch}")
        options = "--from DE02000000000000001000 --format csv"
        self.type("achieng", f"coop --yes bank payout write {batch} {options} --out {batch}.csv")
        return find(r"(RF\d\dP\d{7})", (self.stage.get_home("achieng") / f"{batch}.csv").read_text())

    def read_balance(self, who):
        return find(r"([\d,]+\.\d\d) KES", self.type(who, "coop me"))


def prepare_the_coop(drill):
    stage = drill.stage
    lakeside.set_up(stage, 2, has_members=True, directory_nodes=["north"])
    lakeside.hold_elections(stage, 2)
    stage.set_clock(lakeside.ELECTED_PAGES_BEGIN.timestamp())
    stage.start_all(NODES)
    (stage.get_home("wema") / "account.toml").write_text(ACCOUNT)
    drill.decide("wema", "coop --yes approvals request --file account.toml", "omari")
    drill.import_statement(f"2026-12-16,{format_reference('M', 1)},1500.00,1500.00")
    for number, name in enumerate(NAMES, 1):
        drill.type("salma", f"coop --yes directory edit {number} --name '{name}'")
    for who, iban in IBANS.items():
        drill.type(who, f"coop --yes bank destination add {iban} --name {who}")

    drill.type("north", "coopd validator rotate")
    drill.type("south", "coopd validator ready")
    drill.decide("wema", "coop --yes network change --new-key north", "omari")
    wait_until(lambda: all(drill.watch(who).get("epoch") == 1 for who in NODES), "the new key", 0.2)
    for who in lakeside.DIRECTORS[:2]:
        link_passkey(drill, who)


def link_passkey(drill, who):
    laptop = drill.laptops[who] = Laptop(drill.browser)
    laptop.send("Network.setExtraHTTPHeaders", headers={})  # The stage has no proxy.
    laptop.open(f"{drill.page}#link/{lakeside.get_address(who)}").click("Create the key")
    laptop.see("Verification code")
    key = laptop.run("document.querySelector('.ref').textContent").split()[-1]
    laptop.send("Page.navigate", url="about:blank")
    request = drill.ask(who, f"coop --yes device add {key}", exits=Exit.MORE_SIGNATURES)["request"]
    for other in lakeside.DIRECTORS:
        if other != who:
            drill.try_to(other, f"coop --yes approvals approve {request}")


def back_up_and_go_on(drill):
    drill.paper["key"] = drill.ask("wema", "coop recovery-key new recovery-key.pub")["recoveryKey"]
    drill.send("wema", "recovery-key.pub", "north")
    drill.type("north", "coopd backup key recovery-key.pub")
    (drill.stage.get_home("north") / "backup-passphrase").write_text("the passphrase in north's safe\n")
    drill.type("north", "coopd backup run backup --keys-passphrase backup-passphrase")
    assert "Today's board could restart" in drill.type("north", "coopd backup verify backup")
    backed_up = drill.stage.now

    drill.let_days_pass(3)
    assert drill.enrol("Nia Otieno") == 7 and drill.pay_out("ada") == ADAS_PAYOUT
    drill.type("ada", "coop verify chain")
    for who in (*NODES, *lakeside.DIRECTORS):
        drill.lose_disk(who)
    drill.stage.set_clock(backed_up + 35 * DAY)


def list_commands():
    page = (ROOT / "docs/operators/disaster-recovery.md").read_text(encoding="utf-8")
    return read_page(re.sub("<!-- not run.*-->", "", page.partition("\n## All nodes are lost\n")[2]))


def follow_the_manual(drill):
    """Type each command of the section, and do what its sentences say about passing files on."""
    stage = drill.stage
    drill.send("north", "backup", "south")
    for command in list_commands():
        who, line = command.who, command.text
        if "restart serve" in line:
            sign_with_passkeys(drill, line)
        elif "systemctl start" in line:
            stage.start(who, waits=False)
        else:
            if "backup run" in line:
                wait_until(lambda: all(map(stage.is_ready, NODES)), "the restarted nodes", 0.5)
            shown = drill.type(who, line, drill.paper["key"] if "unseal" in line else "")
            if "restart show" in line:
                assert "not to sign" not in shown
                stage.values["HASH"] = find(r"^hash +(\w+)", shown)
        if "restart card" in line:
            drill.send(who, f"{who}.operator.toml", *[other for other in NODES if other != who])
        if "restart propose" in line or "restart serve" in line:
            drill.send("north", "restart.bin", "south")


def sign_with_passkeys(drill, line):
    gateway = drill.stage.spawn("north", line)
    try:
        wait_until(lambda: drill.stage.is_listening("north"), "the gateway of the stopped node", 0.2)
        for laptop, then in zip(drill.laptops.values(), ("1 of 2", "enough signatures"), strict=True):
            laptop.open(f"{drill.page}#restart").see("south")
            assert drill.stage.values["HASH"][2:] in laptop.text().replace(" ", "")
            laptop.click("Sign with a passkey")
            laptop.see(then)
            laptop.send("Page.navigate", url="about:blank")
    finally:
        gateway.send_signal(signal.SIGINT)
        assert gateway.wait(PATIENCE_SECONDS) == 0


def check_the_books(drill):
    """Ada and Bo each brought 20,000.00 and paid 2,500.00 for shares; Ada also paid in 1,500.00."""
    assert "member.restart" in drill.try_to("ada", "coop verify chain")[1]
    accept = "coop verify chain --accept-restart HASH"
    assert "gave up the blocks of these receipts" in drill.type("ada", accept)
    for who in ("bo", "salma", "achieng", "kamau"):
        drill.type(who, accept)
    for name in NAMES:
        assert name in drill.type("salma", f"coop directory search {name.split()[1]}")

    lost = drill.import_statement(
        f"2026-12-21,{ADAS_PAYOUT},-400.00,1100.00", f"2027-01-05,{NIA},700.00,1800.00"
    )
    assert "2 unmatched" in lost
    assert drill.enrol("Zuri Oduvari") > 7 + 35 * 24 * 60
    bos_payout = drill.pay_out("bo")
    assert bos_payout != ADAS_PAYOUT
    drill.let_days_pass(2)
    late = drill.import_statement(
        f"2027-01-22,{bos_payout},-400.00,1400.00", f"2027-01-22,{NIA} again,300.00,1700.00"
    )
    assert "1 unmatched" in late
    reconciled = drill.type("ada", "coop bank status")
    assert re.search(r"\(2180\) +1,000.00", reconciled) and re.search(r"\(1620\) +400.00", reconciled)
    assert (drill.read_balance("ada"), drill.read_balance("bo")) == ("19,000.00", "17,100.00")


def catch_up(drill):
    """Nia is enrolled again and gets her 1,000.00, and Ada is debited for the 400.00 that she received."""
    nia = drill.enrol("Nia Otieno")
    waiting = drill.type("achieng", "coop bank open")
    assert "perhaps" not in waiting, "a lost number is no mistyped one"
    not_uploaded = drill.pay_out("ada")
    for amount, target in (("400.00", not_uploaded), ("700.00", f"M{nia}"), ("300.00", f"M{nia}")):
        item = find(rf"^ *(\d+) .* -?{amount}", waiting)
        filed = drill.type("achieng", f"coop --yes bank assign {item} {target}")
        drill.type("kamau", f"coop --yes approvals approve {find(r'Request ([0-9]+) is pending', filed)}")
    assert "No item is open." in drill.type("achieng", "coop bank open")
    assert (drill.read_balance("ada"), drill.read_balance("bo")) == ("18,600.00", "17,100.00")
    posted = {
        name: drill.stage.ask("north", "assets_balances", address=account)["value"]
        for name, account in drill.accounts.items()
    }
    totals = {name: sum(int(row["posted"]) for row in rows) for name, rows in posted.items()}
    assert totals == {"Nia Otieno": 1_000_00, "Zuri Oduvari": 0}


def test_the_coop_runs_again_after_all_disks_are_lost(tmp_path):
    with open_stage() as stage, closing(Chromium(tmp_path)) as browser:
        drill = Drill(stage, browser)
        prepare_the_coop(drill)
        back_up_and_go_on(drill)
        follow_the_manual(drill)
        check_the_books(drill)
        catch_up(drill)
