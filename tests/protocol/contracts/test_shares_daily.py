"""The daily run of the redemption queue continues until the queue is paid or a limit stops it."""

from protocol.contracts.shares import queue
from tests.bench.gas_cases import Case, keep_gas_case
from tests.protocol.calls import shares
from tests.protocol.contracts.coop_world import DAY
from tests.protocol.contracts.test_deferrals import break_invariant, pass_night, plant
from tests.protocol.contracts.test_shares import PAR
from tests.protocol.contracts.test_shares_rounding import make_holders
from tests.protocol.ledger_world import ALICE, BOB, NONE


def as_job(call):
    return Case((call,), (), "sched:shares")


def test_one_request_more_than_a_run_takes_is_paid_on_the_same_day():
    coop = make_holders(1, 2 * queue.DAILY_ITEMS)
    coop.do(BOB, *[shares.request(BOB, class_=1, shares=1)] * queue.DAILY_ITEMS)
    assert [run.results for run in pass_night(coop)] == [(queue.DAILY_ITEMS,), (1,)]
    assert (coop.free(ALICE), coop.free(BOB)) == (PAR, queue.DAILY_ITEMS * PAR)
    assert pass_night(coop) == []


def test_a_whole_run_of_deferred_requests_holds_up_nobody(monkeypatch):
    monkeypatch.setattr(queue, "DAILY_ITEMS", 1)
    plant(monkeypatch, queue, "_pay", 1, break_invariant)
    coop = make_holders(3, 6)
    coop.do(BOB, shares.request(BOB, class_=1, shares=2))
    keep_gas_case(coop, as_job(shares.redeem_rest(class_=1, after=1, actor=NONE)))
    pass_night(coop)
    assert (coop.free(ALICE), coop.free(BOB)) == (0, 2 * PAR)
    monkeypatch.undo()
    assert len(coop.run(seconds=DAY).job_receipts) == 1 and coop.free(ALICE) == 3 * PAR


def test_the_yearly_cap_ends_the_days_work(monkeypatch):
    monkeypatch.setattr(queue, "DAILY_ITEMS", 1)
    coop = make_holders(1, 9, cap=2_000)
    coop.do(BOB, shares.request(BOB, class_=1, shares=2), shares.request(BOB, class_=1, shares=1))
    assert [run.results for run in pass_night(coop)] == [(1,), (1,)]
    assert (coop.free(ALICE), coop.free(BOB)) == (PAR, PAR)
