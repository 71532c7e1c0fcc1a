"""Campaigns: the worked examples to the last unit, and what the stories leave out."""

import pytest

from node.devtools.testkit.kit import CNY, Coop
from node.devtools.testkit.scenarios.campaigns import WELL, make_terms, open_the_well, pledge
from protocol import codec
from protocol.contracts.treasury import funds
from protocol.contracts.treasury.errors import TreasuryError
from protocol.errors import Code
from protocol.modules.campaigns import first as campaigns
from protocol.modules.campaigns.first import (
    BACKERS_MAX,
    CAMPAIGNS,
    PAGE,
    PARTS_MAX,
    Part,
    PartPaid,
    State,
    Terms,
)
from protocol.modules.campaigns.words import Error, Why
from protocol.params import JOB_GAS_MAX
from protocol.plugin.v2 import replace
from protocol.plugin.v2.failing import find_asset
from tests.protocol.modules.all_modules import tell_stories
from tests.protocol.modules.examples import check_all, examples_of


@pytest.fixture
def coop():
    made = Coop(campaigns.MODULE)
    yield made
    check_all(made, campaigns.MODULE)


def run_example(coop, given):
    owner, fund = coop.member("owner"), coop.fund(given["match"])
    parts = tuple(Part(share, 30 * at) for at, share in enumerate(given["parts_bp"], 1))
    coop.call(owner, campaigns.open_, owner, Terms("x", CNY, given["goal"], 10**12, coop.in_days(10), parts))
    if given["match"]:
        coop.vote(campaigns.match, WELL, fund, given["match"], given["match_each"])
    for name, amount in given["pledges"]:
        raised = pledge(coop, name, amount)
    backers = dict(zip(dict(given["pledges"]), coop.members(*dict(given["pledges"])), strict=True))
    if "stopped_before_part" in given:
        coop.wait(days=10 + 30 * given["stopped_before_part"] - 1)
        for who in list(backers.values())[: len(backers) // 2 + 1]:
            assert coop.record(CAMPAIGNS, WELL).state == State.PAYING, "half of them is not enough"
            coop.call(who, campaigns.object_, who, WELL)
    coop.wait(days=200)
    gave = {name: sum(amount for one, amount in given["pledges"] if one == name) for name in backers}
    back = {name: gave[name] + coop.gained(who) for name, who in backers.items()}
    return {
        "state": State.words()[coop.record(CAMPAIGNS, WELL).state],
        "matched": raised - sum(gave.values()),
        "match_back": coop.fund_balance(fund),
        "parts": [paid.amount for receipt in coop.jobs for paid in PartPaid.find_all(receipt.events)],
        "owner": coop.gained(owner),
        "back": {name: amount for name, amount in back.items() if amount},
    }


@examples_of("campaigns")
def test_worked_example(coop, given, expected):
    paid = expected["parts"][: given.get("stopped_before_part", PARTS_MAX + 1) - 1]
    assert run_example(coop, given) == {**expected, "parts": paid}


def test_the_fund_has_its_part_of_a_stopped_campaign_back(coop):
    given = {
        "goal": 300,
        "match": 130,
        "match_each": 50,
        "parts_bp": [5_000, 5_000],
        "stopped_before_part": 2,
    }
    found = run_example(coop, {**given, "pledges": [["a", 101], ["b", 101]]})
    assert (found["owner"], found["back"], found["match_back"]) == (151, {"a": 51, "b": 50}, 30 + 50)


def test_a_campaign_that_is_stopped_before_its_first_part_gives_all_back(coop):
    given = {"goal": 9, "match": 7, "match_each": 2, "parts_bp": [10_000], "stopped_before_part": 1}
    found = run_example(coop, {**given, "pledges": [["a", 1], ["b", 3], ["a", 4]]})
    assert (found["owner"], found["back"], found["match_back"]) == (0, {"a": 5, "b": 3}, 7)


@pytest.mark.slow
def test_a_thousand_backers_are_matched_and_stop_a_campaign_within_the_gas_of_a_job(coop):
    open_the_well(coop)
    backers, fund = coop.members(*[f"backer {n}" for n in range(BACKERS_MAX)]), coop.fund(10_000)
    coop.block(*[coop.sign(who, campaigns.pledge.instruction(who, WELL, 600)) for who in backers])
    coop.vote(campaigns.match, WELL, fund, 10_000, 10)
    coop.wait(days=10)
    coop.block(*[coop.sign(who, campaigns.object_.instruction(who, WELL)) for who in backers[:501]])
    coop.wait(days=1)
    assert ({coop.gained(who) for who in backers}, coop.fund_balance(fund)) == ({-300}, 5_000)
    assert max(one.gas for one in coop.jobs) < JOB_GAS_MAX * 3 // 4


def test_a_failed_campaign_gives_the_whole_match_back(coop):
    given = {"goal": 301, "match": 100, "match_each": 500, "parts_bp": [10_000], "pledges": [["a", 200]]}
    found = run_example(coop, given)
    assert (found["state"], found["back"], found["match_back"]) == ("failed", {"a": 200}, 100)


def test_a_frozen_owner_is_paid_when_he_can_take_money_again(coop):
    open_the_well(coop)
    pledge(coop, "bo", 500_000)
    coop.freeze(coop.member("ana"))
    coop.wait(days=45)
    coop.freeze(coop.member("ana"), on=False)
    assert coop.call(coop.member("bo"), campaigns.part, WELL) == 500_000
    jobs = len(coop.jobs)
    coop.wait(days=2)
    assert len(coop.jobs) == jobs, "its job is taken back"


def test_a_match_takes_nothing_that_is_restricted_or_in_a_budget(coop):
    open_the_well(coop)
    with coop.refuses(TreasuryError.RESTRICTED):
        coop.vote(campaigns.match, WELL, coop.fund(100, restricted=True), 1, 1)
    fund = coop.fund(100)
    coop.vote(funds.allot, fund, "line", 60, 2026, False, "", False)
    with coop.refuses(TreasuryError.ALLOTMENT):
        coop.vote(campaigns.match, WELL, fund, 41, 1)
    with coop.refuses(Code.ROLE):
        coop.call(coop.officer, campaigns.match, WELL, fund, 40, 1)
    coop.vote(campaigns.match, WELL, fund, 40, 1)


def test_limits_of_parts_and_backers(coop):
    ana = coop.member("ana")
    coop.call(ana, campaigns.open_, ana, replace(make_terms(coop), parts=(Part(2_000, 0),) * PARTS_MAX))
    with coop.refuses(Code.TYPE):
        more = (Part(1_000, 0),) * PARTS_MAX + (Part(5_000, 0),)
        coop.call(ana, campaigns.open_, ana, replace(make_terms(coop), parts=more))
    (full,) = [told for told in tell_stories("campaigns") if told.refusals[Error.BACKERS]]
    assert full.record(CAMPAIGNS, WELL).backers == BACKERS_MAX


def test_lists_begin_with_the_newest_and_go_on_after_a_page(coop):
    ana, bo = coop.members("ana", "bo")
    numbers = [coop.call(ana, campaigns.open_, ana, make_terms(coop)) for _ in range(PAGE + 2)][::-1]
    coop.run(bo, *[campaigns.pledge.instruction(bo, number, 1) for number in numbers])
    for query, given in ((campaigns.query_campaigns, ()), (campaigns.query_pledges, (bo,))):
        first = coop.ask(query, *given, None)
        rest = coop.ask(query, *given, first[-1].campaign)
        assert (len(first), [one.campaign for one in (*first, *rest)]) == (PAGE, numbers)


def test_a_refusal_names_its_currency_and_a_movement_its_word(coop):
    open_the_well(coop)
    pledge(coop, "bo", 1)
    (receipt,) = coop.block(
        coop.sign(coop.member("bo"), campaigns.pledge.instruction(coop.member("bo"), WELL, 10**6))
    )
    assert (find_asset(receipt.reason.rule), receipt.reason.limit) == (CNY, 599_999)
    *_, code, ref, _ = codec.decode_own(coop.journal[-1].raw)
    assert (code, campaigns.MODULE.find_movement(ref)) == (campaigns.ID, (Why.PLEDGE, WELL))
