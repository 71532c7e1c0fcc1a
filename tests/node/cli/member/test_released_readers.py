"""Programs of release 5fc1b821 still find what they read in the reports of internal control."""

import json

import pytest

from node.backoffice.annual_report.publish import write_annual_report
from node.common.config import Config
from tests.node.cli.member.founded_shell import found, open_town
from tests.node.cli.member.test_reviews import exceptions_command, wait_for_day
from tests.protocol.founded import DAY, DOC, c
from tests.protocol.ledger_world import person


@pytest.fixture(scope="module")
def stored(tmp_path_factory):
    return found(tmp_path_factory.mktemp("released") / "store", is_staffed=True, form=2)


@pytest.fixture
def town(stored, tmp_path, monkeypatch):
    yield from open_town(stored, tmp_path, monkeypatch)


def test_an_annual_report_has_no_new_field_until_the_new_rules_are_adopted(stored, tmp_path):
    """That release refuses proofs with a field that it does not know."""
    coop = stored.copy_to(tmp_path / "store")
    coop.wait(365 * DAY)
    coop.chain.store.close()
    written = write_annual_report(
        Config(tmp_path), 2026, tmp_path / "report.html", "", language="en", is_private=True
    )
    controls = json.loads(written.proofs_file.read_text())["basis"]["controls"]
    assert set(controls) == {"offices", "waivers"}
    assert {key for office in controls["offices"] for key in office} == {"role", "holders", "powers"}
    powers = [power for office in controls["offices"] for power in office["powers"]]
    assert {key for power in powers for key in power} == {"method", "limit", "period_days"}


def test_each_event_on_an_officers_account_has_its_own_item(town):
    coop, treasurer, member = town.coop, person("m1"), person("m5")
    wait_for_day(coop, 1)
    payments = ((treasurer, 1_00), (person("m6"), 2_00), (treasurer, 900_00))
    coop.do(member, *[c("assets.transfer", member, payee, 1, amount, None) for payee, amount in payments])
    coop.do(member, c("treasury.request", 1, treasurer, 6_000_00, DOC))
    items = town.json("m0", exceptions_command(town))["items"]
    own = [one for one in items if one["heading"] == "own_accounts" and one["signers"]]
    assert [int(one["event"]["fields"]["amount"]) for one in own] == [1_00, 900_00, 6_000_00]
    assert [int(posting["amount"]) for one in own for posting in one["postings"]] == [1_00, 900_00]
