"""An office with 50 tellers and a long history: no answer is cut short, and no call reads what is routine."""

from datetime import UTC, datetime

import pytest

from node.backoffice.controls import queue, worklist
from node.gateway.methods.staff import approvals
from node.gateway.request_resources import Work
from protocol.chain import receipt
from protocol.contracts.controls.records import APPROVALS_MAX
from protocol.contracts.lending.records import LOANS
from tests.node.cli.member.founded_shell import StoredCoop, open_town
from tests.node.loan_book import INCOME, NORMAL_LOAN
from tests.protocol.founded import DAY, c
from tests.protocol.ledger_world import person

TELLERS = ["till", *[f"till{n}" for n in range(2, 51)]]
OFFICES = {"cashier": TELLERS, "custodian": ["bank"], "registrar": ["reg"]}


def found_busy(path, **founding):
    coop = StoredCoop(path, members=6, board=3, offices=OFFICES, **founding)
    coop.elect("supervisors", [person("m0")])
    coop.wait(100 * DAY)
    coop.chain.store.close()
    return coop


@pytest.fixture(scope="module")
def busy(tmp_path_factory):
    return found_busy(tmp_path_factory.mktemp("busy") / "store")


@pytest.fixture
def town(busy, tmp_path, monkeypatch):
    yield from open_town(busy, tmp_path, monkeypatch)


def ask(town, name, method, **params):
    return town.sign_in(name).call(method, officer=town.address(name), **params)


def list_history(town, name, **params):
    return ask(town, name, "staff_listApprovals", tab="history", **params)


def file_count(coop, name):
    """File the count of an empty till."""
    return coop.file(person(name), (), c("assets.count_cash", person(name), 1, 0, 0))[0]


def take_deposits(coop, name, count):
    teller, member = person(name), person("m1")
    call = c("teller.deposit", teller, member, 1, 1, b"", ())
    for first in range(0, count, 100):
        signed = [
            coop.tx(call, actors=(teller,), gas=20_000, payer=0) for _ in range(min(100, count - first))
        ]
        assert {one.code for one in coop.run(*signed).receipts} == {0}


def count_calls(monkeypatch, owner, name):
    calls, original = [], getattr(owner, name)
    monkeypatch.setattr(owner, name, lambda *given, **named: calls.append(1) or original(*given, **named))
    return calls


def assert_every_teller_is_asked(town):
    request = file_count(town.coop, "till2")
    others = [name for name in TELLERS if name != "till2"]
    assert len(town.coop.ask("controls", "needs", request)[0].eligible) == APPROVALS_MAX < len(others)
    assert [name for name in TELLERS if ask(town, name, "staff_countApprovals")["count"]] == others
    recorded = town.coop.ask("controls", "needs", request)[0].eligible
    left_out = next(name for name in others if person(name).address not in recorded)
    assert ask(town, left_out, "staff_listApprovals")["items"][0]["actions"][0] == "approve"
    assert town.coop.approve(person(left_out), request).results == (0,)


def test_p5_every_teller_is_asked_for_a_second_signature(town):
    assert_every_teller_is_asked(town)


def test_p5_also_under_the_first_version_of_controls(tmp_path, monkeypatch):
    for town in open_town(found_busy(tmp_path / "first", form=2), tmp_path, monkeypatch):
        assert town.coop.running.by_name["controls"].version == 1
        assert_every_teller_is_asked(town)


def test_p2_a_decision_stays_listed_after_a_thousand_deposits_which_are_not_read(town, monkeypatch):
    request = file_count(town.coop, "till2")
    town.coop.approve(person("till3"), request)
    for name in ("till2", "till3"):
        take_deposits(town.coop, name, 1_001)
    decoded = count_calls(monkeypatch, receipt, "Receipt")
    for name in ("m0", "till2", "till3"):
        newest = list_history(town, name)["items"][0]
        assert (newest["item"], newest["decision"]["by"]) == (str(request), town.address("till3"))
    assert list_history(town, "till4")["total"] == 0
    assert len(decoded) < 100


def test_the_history_is_paged_by_date_and_reads_only_its_page(town, monkeypatch):
    coop, earlier, times = town.coop, list_history(town, "m0")["total"], {}
    for _ in range(approvals.PAGE_ITEMS + 2):
        request = file_count(coop, "till2")
        coop.approve(person("till3"), request)
        times[str(request)] = coop.time_ms // 1_000
    newest_first, now = list(times)[::-1], coop.time_ms // 1_000 + 1

    def list_names(name, **params):
        page = list_history(town, name, **params)
        return page["total"], [one["item"] for one in page["items"]]

    assert list_names("m0") == (earlier + 52, newest_first[:50])
    assert list_names("till2", skip=50) == list_names("till2", skip=50, before=now) == (52, newest_first[50:])
    for name in ("m0", "till2", "till3"):
        assert list_names(name, before=now) == (51, newest_first[:50])
        assert list_names(name, before=times[newest_first[49]])[1][:2] == newest_first[50:]
    monkeypatch.setattr(approvals, "PAGE_ITEMS", 2)
    decoded = count_calls(monkeypatch, receipt, "Receipt")
    assert list_names("m0", before=now) == (3, newest_first[:2]) and len(decoded) == 2 * 3
    assert list_history(town, "m0", before=0) == {**list_history(town, "till4"), "others": 0}


def test_p3_the_first_answer_has_the_applications_and_reads_no_earlier_loan(town, monkeypatch):
    coop, borrower = town.coop, person("m1")
    apply = c("lending.apply", borrower, NORMAL_LOAN, 1_000_00, 12, INCOME, "seed")
    for _ in range(30):
        coop.do(borrower, c("lending.withdraw", borrower, coop.do(borrower, apply)))
    loan, read = coop.do(borrower, apply), count_calls(monkeypatch, LOANS, "read")
    assert [one["item"] for one in ask(town, "m0", "staff_listApprovals", tab="others")["items"]] == [
        f"loan-{loan}"
    ]
    assert 0 < len(read) < 10


def test_p6_officers_share_the_worklist_of_a_height_and_take_turns_to_compute_it(town, monkeypatch):
    for name in TELLERS[1:11]:
        file_count(town.coop, name)
    read, turns = count_calls(monkeypatch, queue, "read_request"), count_calls(monkeypatch, Work, "turn")
    assert ask(town, "till", "staff_countApprovals")["count"] == 10 == len(read)
    assert len(turns) > 10 // worklist.ITEMS_A_STEP + 1
    assert ask(town, "till2", "staff_countApprovals")["count"] == 9
    assert ask(town, "till3", "staff_listApprovals")["total"] == 9 and len(read) == 10
    town.coop.approve(person("till"), int(ask(town, "till", "staff_listApprovals")["items"][0]["item"]))
    assert ask(town, "till", "staff_countApprovals")["count"] == 9


def test_a_worklist_stays_at_its_height_although_a_block_comes_between_its_steps(town, monkeypatch):
    requests, turn = [file_count(town.coop, name) for name in TELLERS[1:4]], Work.turn

    async def decide_meanwhile(work):
        if town.gateway.service.waiting.findings and requests:
            town.coop.approve(person("till9"), requests.pop())
        await turn(work)

    monkeypatch.setattr(Work, "turn", decide_meanwhile)
    assert len(ask(town, "till", "staff_listApprovals")["items"]) == 3 and not requests
    assert ask(town, "till", "staff_countApprovals")["count"] == 0


def test_p10_the_exceptions_report_reads_no_deposit_of_an_ordinary_member(town, monkeypatch):
    coop, day = town.coop, datetime.fromtimestamp(town.coop.time + 3 * 3_600, UTC)
    coop.do(person("till2"), c("teller.deposit", person("till2"), person("m0"), 1, 7_00, b"", ()))
    decoded = count_calls(monkeypatch, receipt, "Receipt")

    def read_report():
        decoded.clear()
        page = town.sign_in("m0").call("controls_listExceptions", year=day.year, month=day.month)
        return page["items"], len(decoded)

    items, count = read_report()
    assert [one["amount"] for one in items[-1]["postings"]] == ["700"]
    take_deposits(coop, "till2", 20)
    assert read_report() == (items, count)
