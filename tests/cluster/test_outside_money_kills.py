"""Statements and the M-Pesa connector while real processes of a founded co-op are killed."""

import json
import random
import shlex
from collections import Counter
from contextlib import contextmanager
from datetime import date, datetime

import pytest

from node.client import bank
from node.common.journal.model import format_amount
from protocol.contracts.bank.lists import PART_ROWS
from protocol.contracts.bank.references import format_reference
from tests.cluster.manual import lakeside
from tests.cluster.manual.lakeside import MEMBERS, PAGES_BEGIN, get_address, type_coop, type_coopd
from tests.cluster.manual.stage import DATA, DOMAIN, get_ports, open_stage
from tests.cluster.real_cluster import wait_until
from tests.node.backoffice.connectors.daraja import B2C, PULL, serve_daraja
from tests.node.backoffice.connectors.machine import write_mpesa_account
from tests.node.backoffice.importer.imported_coop import shifted_clock
from tests.patience import PATIENCE_SECONDS

pytestmark = [pytest.mark.cluster, pytest.mark.slow]

DAY = 86_400
NODES = ["north", "south", "east"]
ENTRIES_A_DAY = 4 * PART_ROWS


@contextmanager
def open_coop(nodes, account):
    """Found Lakeside, go to 11 December, and link an account. Kamau and Zawadi use the second node."""
    with open_stage() as stage:
        lakeside.set_up(stage, len(nodes), has_members=True, directory_nodes=nodes[:2])
        stage.set_clock(PAGES_BEGIN.timestamp() + 10 * DAY)
        stage.start_all(nodes)
        with shifted_clock(datetime.fromtimestamp(stage.now)):
            for who in ("kamau", "zawadi"):
                type_coop(stage, who, f"connect https://{nodes[:2][-1]}.{DOMAIN}")
            (path := stage.root / "account.toml").write_text(
                f'[[accounts]]\nstart_day = "2026-12-01"\n{account}'
            )
            resolve(stage, f"approvals request --file {path}")
        yield stage


def resolve(stage, line):
    type_coop(stage, "wema", line)
    (waiting,) = ask(stage, "omari", "approvals list --mine")
    type_coop(stage, "omari", f"approvals approve {waiting['item']}")
    stage.settle()


def ask(stage, who, line):
    return json.loads(type_coop(stage, who, f"--json {line}"))


def read_balances(stage):
    """Return each member's current account, with what is on hold, by member number."""
    found = [stage.ask("north", "assets_balance", address=get_address(who), asset=1) for who in MEMBERS]
    return Counter({number: int(one["value"]["posted"]) for number, one in enumerate(found, 1)})


# --- statements


def draw_entries():
    """Draw day, member and amount. Few amounts occur, so every day has many equal entries."""
    draw = random.Random(20)
    return [
        (date(2026, 12, day), draw.randint(1, len(MEMBERS)), 100 * draw.randint(1, 40))
        for day in range(2, 11)
        for _ in range(ENTRIES_A_DAY)
    ]


def write_statement(path, entries, first, last):
    """Write some days of December as CSV or as MT940, by the ending of the path."""
    opening = sum(amount for day, _, amount in entries if day.day < first)
    balance, table, lines = opening, ["Date,Description,Amount,Balance"], []
    for day, member, amount in (one for one in entries if first <= one[0].day <= last):
        balance += amount
        reference, figure = format_reference("M", member), format_amount(amount, 2)
        table.append(f"{day},{reference},{figure},{balance // 100}")
        lines += [f":61:{day:%y%m%d%m%d}C{amount // 100},NTRFNONREF", f":86:From a member {reference}"]
    head = [":20:1", ":25:1000", f":60F:C2612{first - 1:02}KES{opening // 100},"]
    mt940 = [*head, *lines, f":62F:C2612{last:02}KES{balance // 100},", "-"]
    path.write_text("\n".join(table if path.suffix == ".csv" else mt940))
    return shlex.quote(str(path))


def import_and_kill(stage, monkeypatch, node, maker, checker, files):
    """Have a statement approved, and kill the officers' node between two parts; returns the batch."""
    filed, post_parts = ask(stage, maker, f"bank import main {' '.join(files)}"), bank.post_parts

    def kill(done, rows):
        if done >= 2 * PART_ROWS and node in stage.nodes:
            stage.kill(node)

    with monkeypatch.context() as patch:
        patch.setattr(bank, "post_parts", lambda officer, account, note: post_parts(officer, account, kill))
        with pytest.raises(AssertionError, match="coop bank approve"):
            type_coop(stage, checker, f"bank approve {filed['batch']} {' '.join(reversed(files))}")
    assert node not in stage.nodes
    return filed


def test_overlapping_files_of_two_bookkeepers_at_two_nodes_that_are_killed_credit_each_entry_once(
    tmp_path, monkeypatch
):
    entries = draw_entries()
    early = write_statement(tmp_path / "early.csv", entries, 2, 6)
    middle = write_statement(tmp_path / "middle.sta", entries, 2, 8)
    late = write_statement(tmp_path / "late.csv", entries, 5, 10)
    with open_coop(NODES, 'name = "main"') as stage:
        before = read_balances(stage)
        with shifted_clock(datetime.fromtimestamp(stage.now)):
            import_and_kill(stage, monkeypatch, "north", "achieng", "omari", [early])
            wait_until(lambda: stage.is_ready("south") and has_leader(stage, "south"), "a new leader", 0.2)
            # The list of the first batch is on the killed node alone, so its rest must come from these files.
            second = import_and_kill(stage, monkeypatch, "south", "kamau", "zawadi", [late, middle])
            assert 0 < second["known"] < 5 * ENTRIES_A_DAY
            stage.start_all(["north", "south"])
            wait_until(lambda: not is_posting(stage), "the restarted node posts the rest", 0.5)
            stage.settle()
            again = ask(stage, "achieng", f"bank import main {late} {early} {middle}")
            (status,) = ask(stage, "ada", "bank status")
        paid = Counter()
        for _, member, amount in entries:
            paid[member] += amount
        assert read_balances(stage) == before + paid
    assert (again["new"], again["known"]) == (0, len(entries))
    assert int(status["reconciliation"]["books"]) == int(status["reconciliation"]["bank"]) == paid.total()


def has_leader(stage, node):
    return stage.ask(node, "node_getStatus")["leader"] not in (None, "north")


def is_posting(stage):
    return stage.ask("south", "bank_listAccounts")[0]["posting"]


# --- the connector

PAYBILL = """name = "paybill"
kind = "mpesa"
entry_maximum = "50,000"
daily_maximum = "500,000"
automatic_up_to = "5,000"
"""


def run_and_kill(stage, daraja, path):
    """Start the connector, and kill it while Daraja is working on its next request to a path."""
    with stage.spawn("connector", "coopd bank run") as process:

        def kill(asked):
            if asked == path:
                process.kill()

        daraja.before = kill
        try:
            assert process.wait(PATIENCE_SECONDS) < 0, (stage.root / "connector.log").read_text()
        finally:
            process.kill()
    daraja.before = lambda asked: None


def test_a_connector_that_is_killed_and_outlives_its_node_pays_and_credits_once():
    with open_coop(NODES[:1], PAYBILL) as stage, serve_daraja() as daraja:
        with shifted_clock(datetime.fromtimestamp(stage.now)):
            type_coop(stage, "salma", "directory edit 1 --name 'Ada Wambiro'")
            type_coop(stage, "ada", "bank destination add 0711000001 --name Ada --kind mpesa")
        (home := stage.get_home("connector") / DATA).mkdir(parents=True)
        gateway = f'gateway = "http://127.0.0.1:{get_ports("north")[1]}"\n'
        (home / "bank.toml").write_text(gateway + write_mpesa_account(home, daraja))
        type_coopd(stage, "connector", "bank register")
        key = json.loads(stage.type("connector", "coopd --json bank status")[1])["key"]
        with shifted_clock(datetime.fromtimestamp(stage.now)):
            resolve(stage, f"bank connector appoint paybill {key}")
        stage.go_to(stage.now + 2 * DAY + 60)
        with shifted_clock(datetime.fromtimestamp(stage.now)):
            before = read_balances(stage)
            daraja.list_payment("XCA0000001", "700", format_reference("M", 2))
            run_and_kill(stage, daraja, PULL)
            type_coop(stage, "ada", "withdraw 300 --to mpesa")
            run_and_kill(stage, daraja, B2C)
            daraja.deliver()  # The result finds nobody, and is lost.

            polls = daraja.requests[PULL]
            with stage.spawn("connector", "coopd bank run") as process:
                try:
                    wait_until(lambda: daraja.requests[PULL] > polls, "the connector polls")
                    stage.kill("north")
                    log = stage.root / "connector.log"
                    wait_until(lambda: "connector_waits" in log.read_text(), "it misses the gateway", 0.2)
                    stage.start("north")
                    daraja.pay_in("XCA0000002", "50", format_reference("M", 3), callbacks=2)
                    daraja.pay_in("XCA0000003", "9000", format_reference("M", 3), is_real=False)
                    expected = before + Counter({2: 700_00, 3: 50_00}) - Counter({1: 300_00})

                    def is_done():
                        daraja.deliver()
                        return read_balances(stage) == expected

                    wait_until(is_done, "both payments and the pay-out are posted", 0.5)
                    assert process.poll() is None
                finally:
                    process.terminate()
            type_coopd(stage, "connector", "bank run --once")
            assert read_balances(stage) == expected
            (payout,) = ask(stage, "ada", "withdraw")
    assert (payout["state"], daraja.paid, daraja.requests[B2C]) == ("paid", [("254711000001", 300)], 1)
