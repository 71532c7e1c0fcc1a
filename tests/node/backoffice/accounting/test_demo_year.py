"""The demo's year 2046 under the released rules, with a late loan and one that is charged off."""

import csv
import io
from datetime import datetime

import pytest

from node.backoffice.accounting.source import Options
from node.backoffice.founding.programs import call
from node.backoffice.founding.sections import VERSIONS_BY_FORM
from node.cli.operator.export import write_books
from node.devtools.localnet.demo_genesis import demo_key
from protocol.chain.receipt import decode_receipt
from protocol.transition import next_due_time
from tests.node.cli.member.member_shell import Village
from tests.node.gateway.conftest import open_gateway
from tests.node.small_chain import SmallChain

HISTORY = {
    ("2046-08-01T12:00", 1): (
        "--as bo savings open 1 6000",
        "--as lin savings open 1 2000",
        "--as lin loan apply 2 6000 12 96000 roof",
        "--as bo loan guarantee 1 1 6000",
        "--as lin loan decide 1",
        "--as lin loan accept 1",
        "--as cy savings open 1 2000",
        "--as cy shares buy 30",
        "--as cy loan apply 1 6000 12 96000 van",
        "--as cy loan accept 2",
        "--as cy savings close 3",
    ),
    ("2046-11-30T12:00", 4): ("--as lin savings close 2",),
    ("2046-12-08T12:00", 4): (),
    ("2047-01-10T12:00", 4): ("--as cy shares redeem 30",),
    ("2047-01-12T12:00", 2): (),
}
"""What is typed after the clock has advanced to a time in so many steps."""


def parse_time(text):
    return int(datetime.fromisoformat(f"{text}+08:00").timestamp())


def get_time(chain):
    return chain.executor.head.time_ms // 1_000


def is_job_due(chain):
    with chain.store.view() as state:
        return 0 < (next_due_time(state) or 0) <= get_time(chain) + 1


def advance(village, target, steps):
    for left in range(steps, 0, -1):
        village.advance((target - get_time(village.chain)) // left)
        while is_job_due(village.chain):
            village.advance(1)


@pytest.fixture
def village(tmp_path, monkeypatch):
    founded_ms = parse_time("2046-01-08T08:00") * 1_000
    chain = SmallChain(tmp_path / "store", founded_ms, is_village=True, versions=VERSIONS_BY_FORM[1])
    chain.commit()
    for gateway in open_gateway(chain):
        made = Village(gateway, tmp_path / "home", monkeypatch)
        made.home.keyring.save("lin", demo_key("lin"), None)
        for (time, steps), lines in HISTORY.items():
            advance(made, parse_time(time), steps)
            for line in lines:
                made.ok(f"--yes {line}")
        yield made


def test_the_trial_balance_has_the_interest_of_the_income_statement_and_income_restarts_at_zero(village):
    chain = village.chain

    def table(report, first="", last="", **options):
        text = write_books(chain.store, "csv", first, last, report, Options(**options)).content
        return {row["class"]: row for row in csv.DictReader(io.StringIO(text))}

    assert table("results", year=2046)["4010"]["amount"] == "369.98"
    assert table("trial-balance", year=2046)["4010"]["closing"] == "-369.98"
    closing = chain.commit(chain.act("dan", call("treasury.close_year", 1, 2046, actor=0)))
    assert decode_receipt(chain.store.receipts(closing.height)[0]).is_ok
    assert table("trial-balance", year=2046)["4010"]["closing"] == "-369.98"
    by_posting_day = table("trial-balance", "", "2046-12-31")
    assert (by_posting_day["4010"]["closing"], by_posting_day["4020"]["closing"]) == ("-363.20", "-1120.00")
    following = table("trial-balance", "2047-01-01")
    assert {row["opening"] for class_, row in following.items() if "4" <= class_ < "6"} == {"0.00"}
    assert "4020" not in following
