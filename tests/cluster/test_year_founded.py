"""The first year of a co-op that three operators and a board of two have founded, all by the commands.

It is no chain for trials: nobody can move its clock, gas is counted, and members see their own rows alone.
Everybody has a wallet of their own. Time passes while the nodes are stopped.
"""

import json
import shlex
from contextlib import ExitStack
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path

import pytest

from node.common.failure import Exit
from tests.cluster.real_cluster import wait_until
from tests.cluster.several_founders import BOARD, CASHIER, REGISTRAR, Several, founded_by_several
from tests.cluster.year_cluster import check_shown
from tests.node.backoffice.importer.imported_coop import shifted_clock
from tests.node.cli.member.member_shell import type_command

pytestmark = [pytest.mark.cluster, pytest.mark.slow]

SHARES = {"ada": 6, "bo": 12, "cy": 24}
"""Of 500.00 each, held for the last of twelve months."""
PLAN = """year = 2026
line = [
  { name = "Dividend", points = "shares 1, month end", rate = "4 %", tax = "5 %" },
  { name = "Refund", points = "paid to CASHIER", pool = "600.00", kept = "25 %" },
]
"""
GETS = {"ada": ("84.50", "25.00"), "bo": ("169.00", "50.00"), "cy": ("263.00", "75.00")}
"""Paid and kept: a dividend of 10.00, 20.00, 40.00 less tax, and a refund of 100.00, 200.00, 300.00."""


@dataclass
class Founded:
    """The members ask the second node, and the board types at the first."""

    several: Several
    clocks: ExitStack

    def coop(self, who: str, line: str, code: int = 0) -> str:
        words = ["--home", str(self.several.root / who), "--yes", *shlex.split(line)]
        return check_shown(line, code, *type_command(words))

    def coopd(self, line: str, code: int = 0, node: int = 0) -> str:
        done = self.several.nodes[node].coopd(*shlex.split(line), check=False)
        return check_shown(line, code, done.returncode, done.stdout, done.stderr)

    def json(self, who: str, line: str):
        return json.loads(self.coop(who, f"--json {line}"))

    def ask(self, query: str, **params):
        return self.several.nodes[1].chain.call(query, **params)["value"]

    def settle(self) -> None:
        chains = [node.chain for node in self.several.nodes]
        height = max(chain.call("chain_getHeader")["height"] for chain in chains)
        wait_until(
            lambda: all(one.call("chain_getHeader")["height"] >= height for one in chains), "all nodes"
        )

    def by_two_keys(self, line: str, number: int, first: str, second: str) -> str:
        self.settle()
        said = self.coopd(f"{line} --wallet {self.several.root / first}", Exit.MORE_SIGNATURES)
        assert f"coop approvals approve {number}" in said, said
        self.settle()
        self.coop(second, f"approvals approve {number}")
        self.settle()
        return said

    def go_to(self, day: str) -> None:
        self.settle()
        for node in self.several.nodes:
            node.stop()
        self.clocks.enter_context(shifted_clock(moment := datetime.fromisoformat(f"{day}T12:00+03:00")))
        for node in self.several.nodes:
            node.start(waits=False)
        for node in self.several.nodes:
            wait_until(node.is_ready, "a quorum", 0.2)
            wait_until(lambda one=node: one.chain.read_clock() >= moment.timestamp(), "a block of that day")
        wait_until(lambda: all(int(job["due"]) > moment.timestamp() for job in self.ask("sched_due")), "jobs")
        self.settle()


def live_december(coop: Founded) -> str:
    """Members join and buy at the till, and treasurers book an income; returns the address of the till."""
    for who in SHARES:
        coop.coop(who, f"key new {who} --plain")
    for who in (*BOARD, REGISTRAR, CASHIER, *SHARES):
        coop.coop(who, f"connect {coop.several.nodes[1].url}")
    addresses = {who: coop.json(who, "key ls")[0]["address"] for who in (CASHIER, *SHARES)}
    for number, (who, count) in enumerate(SHARES.items(), 1):
        coop.coop(REGISTRAR, f"call auth open {addresses[who]}")
        coop.coop(who, "apply")
        words = ["--home", str(coop.several.root / REGISTRAR), "--yes", "attest", str(number)]
        check_shown("attest", 0, *type_command(words, b"ID %d\n" % number))
        coop.coop(CASHIER, f"cash in {addresses[who]} 20000 R-{number}")
        coop.coop(who, f"join {count}")
        coop.coop(who, f"pay {addresses[CASHIER]} {50 * number}")
    offices = "; ".join(f"members.grant_role {addresses[who]} treasurer 365d" for who in ("ada", "bo"))
    coop.coop(BOARD[0], f"approvals request '{offices}'", Exit.MORE_SIGNATURES)
    coop.coop(BOARD[1], "approvals approve 1")
    coop.go_to("2026-12-04")  # An appointment waits for two days.
    coop.coop("ada", "treasury journal 1610 4090 1000")
    coop.coop("bo", "treasury journal approve 1")
    return addresses[CASHIER]


def test_the_first_year_is_closed_planned_voted_and_paid(tmp_path: Path) -> None:
    with founded_by_several(tmp_path, 3) as several, ExitStack() as clocks:
        coop, plan = Founded(several, clocks), tmp_path / "plan.toml"
        plan.write_text(PLAN.replace("CASHIER", live_december(coop)))
        coop.go_to("2027-01-11")
        assert "has ended but is not closed. Net result: 1,000.00 KES" in coop.coopd("year")
        assert "尚无年末或此后对账单证明的银行账户：1 个" in coop.coopd("year --lang zh", node=2)
        coop.by_two_keys("year close 2026", 3, *BOARD)
        assert "Dividend 70.00, Refund 600.00; 330.00 is carried forward." in coop.coopd(
            f"year preview {plan}", node=2
        )
        assert "未分配 330.00" in coop.by_two_keys(f"year plan {plan} --lang zh", 4, *reversed(BOARD))
        wait_until(lambda: len(coop.ask("surplus_confirmations", plan=1)) == 3, "three lists")
        coop.settle()
        assert "coop surplus propose 1" in coop.coopd("year")
        coop.coop("cy", "surplus propose 1 --kept-days 365")

        coop.go_to("2027-01-13")
        for who, (paid, kept) in GETS.items():
            said = coop.coop(who, "year")
            assert (
                f"{paid} KES will be paid into your current account, and {kept} KES will be retained" in said
            ), said
            assert (
                "The same allocation was computed by n1, n2, n3; checked here" in said
                and "except for" not in said
            )
            assert f"{paid} KES 将转入您的可用余额，另有 {kept} KES" in coop.coop(who, "--lang zh year")
            coop.coop(who, "vote 1 yes")
        coop.go_to("2027-01-19")
        assert "passed; it will be paid from" in coop.coop("ada", "year")
        coop.go_to("2027-01-22")
        wait_until(lambda: coop.ask("surplus_paidParts", plan=1), "the payment")
        coop.settle()

        for number, (who, (paid, kept)) in enumerate(GETS.items(), 1):
            assert f"{kept} KES retained as shares, is {paid} KES." in coop.coop(who, "year")
            assert f"转为股金 {kept} KES，实付 {paid} KES。" in coop.coop(who, "--lang zh year")
            free = 20_000 - 500 * SHARES[who] - 50 * number + float(paid)
            assert f"{free:,.2f} KES" in coop.coop(who, "me")
        classes = {
            row["class"]: int(row["balance"]) for row in coop.ask("treasury_report", asset=1)["classes"]
        }
        capital = 50_000 * sum(SHARES.values()) + 15_000
        assert [classes[one] for one in (2050, 2090, 3010, 3050)] == [0, 350, capital, 33_000]
        assert "1 号方案已发放完毕" in coop.coopd("year --lang zh", node=2)
