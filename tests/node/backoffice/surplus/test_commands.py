"""What the board, a recorder and members type at the end of the village's year."""

from collections.abc import Iterator
from functools import partial
from pathlib import Path

import pytest

from node.backoffice.accounting.dormant import list_dormant
from node.backoffice.surplus import preview
from node.backoffice.surplus.allocation_file import ListFile
from node.cli.session import session
from node.cli.terminal import Terminal, render_failure
from node.common.config import Config
from node.common.failure import Failure
from node.common.i18n.message import Translator
from node.devtools.localnet.demo_genesis import UTC_OFFSET_SECONDS
from node.gateway.methods import surplus_part
from node.store.store import Store
from protocol.contracts.savings.records import ACCOUNTS, CLOSED
from protocol.contracts.shares.records import HELD_AT, HOLDINGS
from protocol.contracts.surplus import plans
from protocol.contracts.surplus.records import NOTES, PLANS
from protocol.contracts.surplus.rows import compute_payout
from protocol.vm.view import View
from tests.node.backoffice.surplus import year_chain
from tests.node.backoffice.surplus.year_chain import day_of, pay
from tests.node.cli.member.member_shell import Village, open_village

DAY = 86_400
PLAN = """year = 2040
[[line]]
name = "Bonus on savings"
points = "savings, lowest of month"
rate = "1 %"
tax = "10 %"
[[line]]
name = "Dividend"
points = "shares 1, month end"
rate = "0.5 %"
[[line]]
name = "Purchases"
points = "paid to {shop}"
pool = "90.00"
kept = "50 %"
[funds]
Education = "20"
"""


@pytest.fixture
def village(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Village]:
    """The village in February 2041, after a year in which it earned 1,000.00 of entry fees."""
    monkeypatch.setattr(session, "terminal", Terminal())
    for typed in open_village(tmp_path, monkeypatch, is_private=True):
        typed.gateway.service.lists = tmp_path / "lists"
        typed.advance(14 * DAY)
        for line in ("ada savings open 1 1200", "ada pay cy 20", "bo pay cy 10", "bo savings open 1 600"):
            typed.ok(f"-y --as {line}")
        typed.advance(70 * DAY)
        typed.ok("-y --as bo savings close 2")
        typed.ok("-y --as bo shares buy 2")
        typed.advance(320 * DAY)
        typed.ok("-y --as dan call treasury close_year CNY 2040")
        yield typed


@pytest.fixture
def try_plan(village: Village, tmp_path: Path, monkeypatch: pytest.MonkeyPatch):
    """Try a plan on the village's store, which a process can open only once."""

    def run(text: str = PLAN) -> preview.Trial:
        (tmp_path / "plan.toml").write_text(text.format(shop=village.address("cy")))
        with monkeypatch.context() as patch:
            patch.setattr(Store, "open", lambda *_, **__: village.chain.store)
            patch.setattr(Store, "close", lambda _: None)
            return preview.run_trial(Config(tmp_path), tmp_path / "plan.toml", session.terminal.language)

    return run


def make_plan(village: Village, trial: preview.Trial) -> ListFile:
    village.daemon.commit(village.chain.act("dan", plans.plan.instruction(trial.terms)))
    return year_chain.confirm(village.chain, village.gateway.service.lists, 1)


def refusal_of(run, text: str, language: str = "en") -> str:
    session.terminal.language = language
    with pytest.raises(Failure) as raised:
        run(text)
    return render_failure(raised.value, language)


@pytest.mark.slow
def test_a_trial_shows_totals_and_examples(try_plan) -> None:
    shown = " ".join(preview.describe_trial(try_plan(), Translator("en")).split())
    assert "Dividend 50 250.83 0.00 0.00 250.83" in shown
    assert "member 1 Purchases 20.00 / 30.00 x 90.00 60.00 as shares 30.00 30.00" in shown
    assert "member 2 Bonus on savings 600.00 over 12 monthly lows / 12 x 1 % 0.50 tax 0.05 0.45" in shown


@pytest.mark.slow
def test_a_refusal_names_the_rule_and_the_line_of_the_file(try_plan) -> None:
    above_cap = PLAN.replace('"0.5 %"', '"5.0001 %"')
    english, chinese = (refusal_of(try_plan, above_cap, language) for language in ("en", "zh"))
    assert all(word in english for word in ("plan.toml, line 10", "5 %", "5.0001 %", "E2401")), english
    assert "plan.toml 第 10 行" in chinese and "limit" not in chinese
    assert "E2405" in refusal_of(try_plan, PLAN.replace('"90.00"', '"900"'))
    assert "plan.toml, line 1:" in refusal_of(try_plan, PLAN.replace("2040", "2041"))
    assert "line 13" in refusal_of(try_plan, PLAN.replace("{shop}", "cy"))


def test_a_member_sees_the_own_part_from_the_vote_to_the_slip(village: Village, try_plan) -> None:
    assert "No distribution plan" in village.ok("--as ada surplus")
    file = make_plan(village, try_plan())
    assert "--kept-days" in village("-y --as bo surplus propose 1").text
    village.ok("-y --as bo surplus propose 1 --kept-days 1826")
    village.ok("-y --as ada surplus payout-to shares 1")
    assert "class 1, or your current account if you have reached the holding limit" in village.ok(
        "--as ada surplus"
    )
    village.ok("-y --as ada surplus payout-to savings 1")
    village.advance(DAY + 1)
    for who in ("ada", "bo", "cy", "dan", "eve"):
        village.ok(f"-y --as {who} vote 1 yes")
        assert village.json(f"--as {who} surplus")["uncheckedLines"] == []
    shown = village.ok("--as ada surplus")
    assert (
        "coop vote 1 yes|no" in shown
        and "If the members approve, 44.9" in shown
        and "savings account 1" in shown
    )
    assert "如果表决通过" in village.ok("--lang zh --as bo surplus")
    expected, before = (
        sum(int(row["paid"]) for row in village.json("--as bo surplus")["rows"]),
        village.balance("bo"),
    )
    for days in (6, 3):
        village.advance(days * DAY)
    pay(village.chain, file, 1)
    assert village.balance("bo") - before == expected
    assert "Paid on 2041-02-" in village.ok("--as ada surplus --year 2040")
    assert "decided on this distribution plan" in village("-y --as bo surplus propose 1").text
    assert "surplus.nothing" in village("-y --as bo surplus claim").text


def test_a_list_that_is_not_what_the_own_statements_give_is_found(
    village: Village, try_plan, monkeypatch
) -> None:
    def cheat(lines, days, points, *rest):
        return compute_payout(lines, days, [{**one, 1: one[1] - 1, 2: 0} for one in points], *rest)

    trial = try_plan()
    monkeypatch.setattr("node.backoffice.surplus.allocation.compute_payout", cheat)
    make_plan(village, trial)
    for who in ("ada", "bo"):
        code, text = village(f"--as {who} surplus")
        assert code and "year.differs" in text and "line 1" in text
    assert village("--as dan surplus").code == 0


@pytest.mark.slow
def test_a_row_that_the_gateway_changed_is_found(village: Village, try_plan, monkeypatch) -> None:
    make_plan(village, try_plan())
    monkeypatch.setattr(surplus_part.OwnRow, "of", partial(surplus_part.OwnRow.of, tax=0))
    code, text = village("--as ada surplus")
    assert code and "not the allocation that the operators confirmed" in text


def test_a_member_reads_no_records_of_another(village: Village) -> None:
    ada = village.address("ada")
    call = partial(village.gateway.post, headers={"authorization": "Bearer token"})

    def ask(method: str, **params):
        answer = call({"jsonrpc": "2.0", "id": 1, "method": method, "params": {"address": ada, **params}})
        return "error" in answer and answer["error"]["data"]["slug"]

    own = (HELD_AT.key(1, 1, 0), ACCOUNTS.key(1), NOTES.key(2040, 1, 1), PLANS.key(1))
    others = (HELD_AT.key(2, 1, 0), CLOSED.key(2), NOTES.key(2040, 1, 2), HOLDINGS.key(1, 1), NOTES.prefix)
    assert [ask("surplus_getRecord", key="0x" + key.hex()) for key in own] == [False] * 4
    assert {ask("surplus_getRecord", key="0x" + key.hex()) for key in others} == {"rpc.not_yours"}
    accounts = ((3010, 1), (2020, 1), (3010, 2), (2020, 2), (2060, 1))
    refused = [bool(ask("surplus_getStatement", accountClass=one, sub=sub)) for one, sub in accounts]
    assert refused == [False, False, True, True, True]
    stranger = {"jsonrpc": "2.0", "id": 1, "method": "surplus_getPart", "params": {"address": ada}}
    assert village.gateway.post(stranger)["error"]["data"]["slug"] == "rpc.not_yours"


@pytest.mark.slow
def test_rules_are_proposed_from_a_file(village: Village) -> None:
    Path("rules.toml").write_text('by_use = "60 %"\n[[reserve]]\npart = "10 %"\nuntil = "30 %"\n')
    village.ok("-y --as ada surplus rules rules.toml")
    (call,) = village.gateway.call("gov_get", proposal=1)["calls"]
    assert call["arguments"]["reserves"] == [{"fund": 0, "bp": 1_000, "untilBp": 3_000}]
    assert call["arguments"]["byUseBp"] == 6_000
    Path("rules.toml").write_text('\nby_use = "160 %"\n')
    assert "rules.toml, line 2" in village("-y --as ada surplus rules rules.toml").text


@pytest.mark.slow
def test_the_silent_are_those_who_signed_nothing(village: Village) -> None:
    with village.chain.store.view() as state:
        silent = list_dormant(View(state), day_of("2040-01-14"), UTC_OFFSET_SECONDS)
        since_january = list_dormant(View(state), day_of("2040-01-15"), UTC_OFFSET_SECONDS)
    assert [one.member for one in silent] == [3, *range(5, 51)]
    assert (silent[0].free, since_january[0].member) == (5_003_000, 1)
