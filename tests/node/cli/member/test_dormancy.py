"""Dormancy as people meet it: the notice, the counter, the bylaw and the report."""

import csv
import io

import pytest

from node.backoffice.accounting.dormant import report_dormant
from node.backoffice.accounting.source import Options
from node.cli.operator.export import write_books
from node.cli.session import session
from node.cli.terminal import Terminal
from node.common.errors import OperationError
from protocol.money import add_months
from tests.node.cli.member.founded_shell import found, open_town
from tests.protocol.contracts.dormancy_world import deposit, wait_until
from tests.protocol.founded import DAY, c
from tests.protocol.ledger_world import person


@pytest.fixture(scope="module")
def founded(tmp_path_factory):
    return found(tmp_path_factory.mktemp("founded") / "store", is_staffed=False)


@pytest.fixture
def town(founded, tmp_path, monkeypatch):
    yield from open_town(founded, tmp_path, monkeypatch)


@pytest.fixture
def old_town(tmp_path, monkeypatch):
    yield from open_town(found(tmp_path / "founded", is_staffed=False, form=1), tmp_path, monkeypatch)


def list_dormancy(town, name):
    return [one["status"] for one in town.json(name, "me")["waiting"] if one["kind"] == "dormancy"]


def test_a_member_sees_the_notice_and_then_the_status_and_ends_both_with_one_command(town):
    coop = town.coop
    for name in ("m4", "m5"):
        town.ok(name, "--yes stay-active")
    dormant_day = add_months(coop.today, 12)
    wait_until(coop, dormant_day - 31)
    assert list_dormancy(town, "m4") == []
    coop.wait(DAY)
    assert list_dormancy(town, "m4") == ["notice"]
    assert "Your account becomes dormant on 2027-01-06" in town.ok("m4", "me")
    assert "您的账户将会休眠" in town.ok("m4", "--lang zh due")
    town.ok("m5", "--yes stay-active")
    wait_until(coop, dormant_day)
    assert (list_dormancy(town, "m4"), list_dormancy(town, "m5")) == (["dormant"], [])
    assert "dormant since 2027-01-06" in town.ok("m4", "me")
    town.ok("m4", "--yes stay-active")
    assert list_dormancy(town, "m4") == []


def test_only_the_member_and_a_registrar_may_ask_whether_an_account_is_dormant(town):
    question = f"query members dormancy {town.address('m4')}"
    assert town.run("m4", question).code == town.run("reg", question).code == 0
    assert "rpc.not_yours" in town.run("m5", question).text


def test_at_the_counter_a_dormant_account_takes_a_second_officer(town):
    letter = town.json("reg", "--yes teller enrol Nia letter.html")
    code, coop = letter["code"].encode(), town.coop
    coop.review()
    town.ok("reg", f"--yes call members attest_kyc {letter['member']} 1 30000 0x{'11' * 32} 0x{'33' * 32}")
    town.ok("till", f"--yes cash in {letter['address']} 3000 R-1")
    town.ok("till", "--yes teller call 'shares.buy 1 5'", code)
    coop.wait(367 * DAY)
    town.ok("nia", f"activate --plain {letter['code']}")
    assert "The account is dormant" in town.ok("till", "teller activate")
    assert town.run("till", "--yes teller reactivate", code).code == 5
    (filed,) = coop.ask("controls", "requests", None)
    town.ok("reg", f"--yes approvals approve {filed.request}")
    town.ok("till", "--yes teller withdraw 100 R-2", code)
    assert "not dormant" in town.run("till", "--yes teller reactivate", code).text


def test_a_member_proposes_the_rule_by_name_and_it_goes_to_a_bylaw_vote(town):
    assert "12 months" in town.ok("m4", "product show dormancy")
    town.ok("m4", "--yes propose --change dormancy --dormant-after '2 years' --out-of-quorum yes")
    assert town.coop.ask("voting", "proposal", 1).type == town.coop.types["bylaw"]


def test_an_older_chain_refuses_the_rule_and_says_what_to_do(old_town):
    refused = old_town.run("m4", "--yes propose --new dormancy")
    assert refused.code and "coop upgrades" in refused.text, refused.text


# --- the report


def export(town, monkeypatch, to_day="", **options):
    monkeypatch.setattr(session, "terminal", Terminal())
    written = write_books(town.chain.store, "csv", "", to_day, "dormant", Options(town.folder, **options))
    return list(csv.DictReader(io.StringIO(written.content)))


def test_the_report_lists_balances_by_years_of_inactivity(town, monkeypatch):
    coop, (once, twice) = town.coop, (person("m4"), person("m5"))
    coop.wait(300 * DAY)
    deposit(coop, once)
    deposited = coop.today
    coop.wait(300 * DAY)
    deposit(coop, twice)  # while dormant
    for one in coop.members[:8]:
        coop.do(one, c("members.stay_active", one))
    coop.wait(200 * DAY)
    rows = export(town, monkeypatch, find_name=lambda member: "Ada")
    assert [(row["member"] or row["name"], row["years_inactive"], row["free_balance"]) for row in rows] == [
        ("9", "2", "10000.00"),
        ("11", "2", "10500.00"),
        ("12", "2", "10000.00"),
        ("subtotal", "2", "30500.00"),
        ("10", "1", "10500.00"),
        ("subtotal", "1", "10500.00"),
        ("total", "", "41000.00"),
    ]
    assert (rows[4]["last_activity"], rows[4]["dormant_since"]) == ("2026-11-02", "2027-11-02")
    assert {row["last_activity"] + row["dormant_since"] for row in export(town, monkeypatch)} == {""}
    assert [(one.member, one.since) for one in report_dormant(town.chain.store, 1).accounts][1] == (
        10,
        deposited,
    )
    with pytest.raises(OperationError) as refused:
        export(town, monkeypatch, "2027-12-31")
    assert refused.value.slug == "export.period"


def test_without_the_rule_the_report_finds_cash_deposits_in_the_journal(old_town, monkeypatch):
    coop = old_town.coop
    coop.wait(300 * DAY)
    deposit(coop, person("m4"))
    coop.wait(100 * DAY)
    *rows, _, _ = export(old_town, monkeypatch, find_name=lambda member: "Ada")
    assert [int(row["member"]) for row in rows] == [n for n in range(1, 13) if n != 10]
    assert {row["dormant_since"] for row in rows} == {""}
