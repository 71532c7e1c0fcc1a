"""The exceptions report follows the gate and the journal, and three officers sign off one list."""

import json
import time

import pytest

from node.gateway.methods import control_reviews
from protocol.contracts.bank.keys import digest_number, key_by_receipt
from protocol.contracts.bank.records import AccountKind, Row, Target, TargetKind
from protocol.money import date_from_days
from protocol.vm.records import to_value
from tests.node.cli.member.founded_shell import Town, found, open_town
from tests.protocol.contracts.bank import banked
from tests.protocol.contracts.controls.letters import give_letter, serve
from tests.protocol.contracts.controls.office import current_account, enter, sign
from tests.protocol.founded import DAY, DOC, TERM, c
from tests.protocol.ledger_world import person

TREASURER, SECOND, MEMBER, OTHER = map(person, ("m1", "m2", "m5", "m6"))


@pytest.fixture
def former_town(tmp_path, monkeypatch):
    """A co-op of the second founding form, which has neither imprest limits nor a review."""
    yield from open_town(found(tmp_path / "former", is_staffed=True, form=2), tmp_path, monkeypatch)


def wait_for_day(coop, day_of_month):
    coop.wait(DAY)
    while date_from_days(coop.today)[2] != day_of_month:
        coop.wait(DAY)


def exceptions_command(town):
    return "controls exceptions " + time.strftime("%Y-%m", time.gmtime(town.coop.today * DAY))


def list_postings(town, name):
    items = town.json("m0", exceptions_command(town))["items"]
    return [
        int(one["amount"])
        for item in items
        for one in item["postings"]
        if one["officer"] == town.address(name)
    ]


def pay(coop, shillings):
    """Have two treasurers credit a member; returns whether that was enough."""
    return sign(coop, enter(coop, TREASURER, current_account(MEMBER), shillings), SECOND) == [True]


def list_counted(review):
    return [(act["duty"], int(act["amount"])) for item in review["items"] for act in item["counted"]]


# --- the exceptions report


@pytest.mark.parametrize("fixture", ["town", "former_town"])
def test_statements_connectors_and_an_officers_own_credit_are_reported(fixture, request):
    town = request.getfixturevalue(fixture)
    coop, connector = town.coop, person("connector")
    coop.bookkeeper, coop.treasurers = SECOND, [TREASURER]
    wait_for_day(coop, 2)
    banked.link(coop)
    limits = {"entry_maximum": 70_000_00, "daily_maximum": 500_000_00}
    paybill = banked.link(
        coop, name="paybill", kind=AccountKind.MPESA, numbers=(digest_number("6"),), **limits
    )
    coop.checked(coop.directors[0], c("bank.appoint_connector", paybill, connector))
    banked.import_rows(coop, [banked.row(coop, 20_000_00, banked.to_member(coop, TREASURER))])
    row = Row(key_by_receipt("XCA1", 59_990_00), coop.today, 59_990_00, banked.to_member(coop, MEMBER))
    coop.do(connector, c("bank.post_confirmed", paybill, to_value(row)))
    assert list_postings(town, "m1") == [20_000_00] and list_postings(town, "m5") == []
    text = town.ok("m0", exceptions_command(town))
    for method in ("link_account", "appoint_connector", "import_statement", "post_confirmed"):
        assert f"bank.{method}" in text
    assert "20,000.00 KES credited to member 7" in text


def test_a_request_of_the_month_before_is_reported_with_its_calls_and_those_who_still_approved(town: Town):
    coop, directors = town.coop, town.coop.directors
    wait_for_day(coop, 27)
    number, _ = coop.file(
        directors[0], directors[1:2], c("treasury.create_fund", "roof", "A new roof", 1, False)
    )
    coop.do(directors[1], c("controls.withdraw", number))
    coop.approve(directors[2], number)
    wait_for_day(coop, 2)
    coop.approve(directors[3], number)
    (item,) = town.json("m0", exceptions_command(town))["items"]
    assert item["approvers"] + item["signers"] == [town.address(name) for name in ("d0", "d2", "d3")]
    assert item["heading"] == "acts" and b"roof".hex() in item["program"]


def test_postings_on_a_tellers_membership_are_reported_and_routine_work_is_not(town: Town):
    coop = town.coop
    coop.resolve(c("controls.link_membership", person("till2"), coop.number[OTHER]))
    wait_for_day(coop, 2)
    coop.bring_cash(coop.till, MEMBER, 300_00)
    assert town.json("m0", exceptions_command(town))["items"] == []
    coop.bring_cash(coop.till, OTHER, 700_00)
    coop.do(OTHER, c("treasury.contribute", OTHER, 1, 50_00))
    assert list_postings(town, "m6") == [700_00, -50_00] and list_postings(town, "till") == []


def test_what_a_teller_and_a_witness_do_with_a_letter_is_reported(town: Town):
    coop, letter = town.coop, give_letter(town.coop, MEMBER)
    wait_for_day(coop, 2)
    assert serve(coop, letter, c("assets.transfer", MEMBER, OTHER, 1, 10_00, None)).code == 0
    assert serve(coop, letter, c("treasury.contribute", MEMBER, 1, 70_00), witnesses=[TREASURER]).code == 0
    text = town.ok("m0", exceptions_command(town))
    assert "Witnessed at the counter: 1" in text and "70.00 KES" in text and "10.00 KES" not in text


# --- the monthly review


def test_three_officers_read_one_list_and_clear_only_that(town: Town):
    coop = town.coop
    coop.review()
    assert pay(coop, 40_000)
    for shillings in (50_000, 50_001):
        assert sign(coop, enter(coop, TREASURER, (2110, 0, None), shillings), SECOND) == [True]
    listed = town.json("m1", "controls review")
    assert list_counted(listed) == [("payment", 40_000_00), ("record", 50_001_00)]
    assert [item["heading"] for item in listed["items"]].count("journal_entries") == 3
    assert pay(coop, 7_777)
    request = town.file("m1", f"controls review --sign --through {listed['through']}")
    coop.checked(coop.directors[0], c("members.grant_role", MEMBER, "valuer", 0))  # This voids nothing.
    assert "payment: 40,000.00 KES" in town.ok("m0", f"approvals show {request}")
    for signer in ("m2", "m0"):
        text = town.ok(signer, f"-y approvals approve {request}")
        assert "payment: 40,000.00 KES" in text and "payment: 7,777.00" not in text
    assert "0x" + coop.ask("controls", "last_review").document.hex() == listed["digest"]
    assert list_counted(town.json("d0", "controls review")) == [("payment", 7_777_00)]
    assert pay(coop, 42_223) and not pay(coop, 1)


def test_a_payment_that_runs_after_its_waiting_period_is_listed_with_its_directors(town: Town):
    coop = town.coop
    coop.review()
    sign(coop, enter(coop, coop.directors[0], current_account(TREASURER), 600_000), *coop.directors[1:3])
    coop.wait(3 * DAY)
    review = town.json("m0", "controls review")
    *_, approval, payment, posting = review["items"]
    assert approval["counted"] and approval["program"] == payment["program"] is not None
    assert (
        list_counted(review) == [("payment", 600_000_00)] and posting["postings"][0]["amount"] == "60000000"
    )
    assert (payment["signers"], payment["approvers"]) == ([], [town.address(f"d{n}") for n in range(3)])


def test_nobody_approves_a_review_of_another_list(town: Town, monkeypatch):
    coop = town.coop
    coop.review()
    assert pay(coop, 40_000)
    forged, _ = coop.file(TREASURER, (), c("controls.review", coop.height, DOC))
    assert (
        "not the one for which the review was filed" in town.run("d0", f"-y approvals approve {forged}").text
    )
    request, honest = town.file("m1", "controls review --sign"), town._carry

    def hide_payment(client, verb, path, body):
        status, content = honest(client, verb, path, body)
        if b"controls_getReview" in (body or b"") and "result" in (answer := json.loads(content)):
            answer["result"]["items"].pop()
            content = json.dumps(answer).encode()
        return status, content

    monkeypatch.setattr(town, "_carry", hide_payment)
    assert (
        "not the one for which the review was filed" in town.run("d0", f"-y approvals approve {request}").text
    )
    assert [coop.ask("controls", "request", number).approvals for number in (forged, request)] == [(), ()]


def test_a_long_period_is_read_in_several_calls_and_loses_nothing(town: Town, monkeypatch):
    assert all(pay(town.coop, shillings) for shillings in range(2_000, 2_005))
    whole = town.json("m1", "controls review")
    town.gateway.service.reviews.clear()
    monkeypatch.setattr(control_reviews, "EXCEPTIONS_MAX", 4)
    monkeypatch.setattr(control_reviews, "STEPS_PER_CALL", 25)
    assert town.sign_in("m1").call("controls_getReview")["digest"] is None
    assert len(whole["items"]) > 4 and town.json("m1", "controls review") == whole


def test_a_node_without_the_blocks_warns_and_still_lists_the_sums(town: Town, monkeypatch):
    town.coop.review()
    assert pay(town.coop, 40_000)
    monkeypatch.setattr(type(town.chain.store), "base", lambda _, height=town.coop.height: height)
    assert list_counted(town.json("m1", "controls review")) == [("payment", 40_000_00)]
    assert "exceptions may be missing" in town.ok("m1", "controls review")


def test_only_those_who_can_sign_read_the_review(town: Town):
    grants = [c("members.grant_role", *pair, TERM) for pair in ((MEMBER, "manager"), (OTHER, "bookkeeper"))]
    town.coop.checked(town.coop.directors[0], *grants)
    assert len({town.json(name, "controls review")["digest"] for name in ("m0", "m1", "m5", "m6", "d0")}) == 1
    for name in ("till", "bank", "reg", "m4", "stranger"):
        assert "rpc.not_yours" in town.run(name, "controls review").text


def test_the_dashboard_asks_for_a_review_at_three_quarters_of_a_limit(town: Town):
    def read():
        dashboard = town.sign_in("m1").call("staff_getDashboard", asset=1)
        return dashboard["isReviewDue"], dashboard["monthEnd"]["checks"][-1]

    town.coop.review()
    wait_for_day(town.coop, 2)
    assert pay(town.coop, 37_499) and read() == (False, {"kind": "review", "left": "1"})
    assert pay(town.coop, 1) and read()[0]
    town.coop.review()
    assert read() == (False, {"kind": "review", "left": "0"})


def test_the_first_review_after_an_adoption_begins_in_that_month(former_town: Town):
    town, coop = former_town, former_town.coop
    assert "have no monthly review yet" in town.run("m1", "controls review").text
    wait_for_day(coop, 2)
    began = coop.time
    coop.adopt_newest()
    assert pay(coop, 40_000)
    review = town.json("m1", "controls review")
    assert list_counted(review) == [("payment", 40_000_00)] and review["isComplete"]
    assert min(item["time"] for item in review["items"]) >= began


def test_an_investment_that_is_written_off_through_the_bank_account_stays_in_sight(town: Town):
    coop = town.coop
    coop.bookkeeper, coop.treasurers = SECOND, [TREASURER]
    banked.link(coop)
    bank, investments = (1010, 0, coop.bank.address), (1410, 0, None)
    banked.import_rows(coop, [banked.row(coop, -90_000_00, Target(TargetKind.GENERAL, 1410))])
    coop.review()
    for debit, credit in ((bank, investments), ((5020, 0, None), bank)):
        assert sign(coop, enter(coop, TREASURER, credit, 90_000, debit), SECOND) == [True]
    assert list_counted(town.json("m0", "controls review")) == [("record", 90_000_00)] * 2
    for days, is_late in ((35, False), (1, True)):
        coop.wait(days * DAY)
        banked.import_rows(coop, [])
        assert ("in transit for more than 35 days" in town.ok("m0", "bank status")) == is_late
