"""sched 2: jobs outlast a pause, and the board, a vote or a new version brings a quarantined job back."""

from functools import cache

import pytest

from protocol.codec import encode
from protocol.contracts import job_recovery
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.job_recovery import WAITS, Postponed
from protocol.contracts.periods import Unit
from protocol.contracts.sched import JobState, SchedError
from protocol.contracts.treasury import contract as treasury
from protocol.errors import Code
from protocol.params import JOB_RETRY_SECONDS, PAUSE_SECONDS_MAX, UPGRADE_DELAY_BLOCKS
from protocol.transition import next_due_time
from protocol.vm.view import View
from tests.bench.gas_cases import gov, keep_gas_case
from tests.protocol.calls import assets, sched
from tests.protocol.calls import lending as loans
from tests.protocol.contracts.controls.jobs import lend, quarantine_journal_entry
from tests.protocol.founded import DAY, Founded, c, staffed
from tests.protocol.ledger_world import person

RUN_DAY, TRANSFER = loans.run_day.key, assets.transfer.key
ALL_TRIES = sum(JOB_RETRY_SECONDS) + 60


def order(coop, payer, shares=1, unit=Unit.WEEKS):
    """Place a standing order that first falls due in an hour; returns its job."""
    amount, payee = shares * coop.share, coop.members[0]
    terms = ((TRANSFER,), ((1, amount, amount),), (), None, 0, (Unit.DAYS, 1, 0), 0)
    grant = coop.do(payer, c("grants.create", payer, payer, *terms))
    program = coop.stored(assets.transfer(payer, payee, 1, amount, None, actor=(0, grant)))
    return coop.do(
        payer, c("sched.create", payer, program, encode(()), coop.time + 3_600, unit, 1, 0, True, 20_000)
    )


def by_board(coop, *instructions):
    if "controls" in coop.running.by_name:
        assert coop.resolve(*instructions)[1] == 0
    else:
        assert coop.by_founders(*instructions) == 0


def pause(coop, *methods):
    by_board(coop, *[c("registry.pause", *method, PAUSE_SECONDS_MAX) for method in methods])


def job(coop, number):
    return coop.ask("sched", "job", number)


def adopt(coop, later):
    """Let the board decide a version, and make blocks until it is in force."""
    fingerprint, node = later.compute_fingerprint(), person("node")
    by_board(coop, c("registry.upgrade", later.id, later.version, fingerprint, "", 0))
    coop.do(node, c("registry.installed", node, node.key, later.id, later.version, fingerprint))
    for _ in range(UPGRADE_DELAY_BLOCKS):
        if coop.running.by_id[later.id].version == later.version:
            return
        coop.run()
    raise AssertionError("the version did not come into force")


@cache
def _lend(form):
    coop = staffed(form=form)
    borrower = coop.members[20]
    coop.do(borrower, c("savings.open", borrower, 1, 5 * coop.share))
    coop.wait(190 * DAY)
    lend(coop, borrower)
    (coop.daily_run,) = coop.ask("sched", "by_owner", coop.running.by_name["lending"].address, None)
    return coop


def lending(form=2):
    """Return a co-op with one loan, whose product has the job `daily_run`."""
    return _lend(form).fork()


@pytest.mark.parametrize("form", [1, 2])
def test_after_a_pause_of_seven_days_the_daily_run_and_standing_orders_resume(form):
    coop = lending(form)
    payer = coop.members[21]
    standing, before, runs = order(coop, payer), coop.free(payer), job(coop, coop.daily_run).runs
    pause(coop, RUN_DAY, TRANSFER)
    coop.wait(PAUSE_SECONDS_MAX - 60)
    jobs = (coop.daily_run, standing)
    if form == 1:
        assert {job(coop, number).state for number in jobs} == {JobState.QUARANTINED}
        return
    assert {(job(coop, number).state, job(coop, number).tries) for number in jobs} == {(JobState.WAITING, 0)}
    assert (coop.free(payer), job(coop, coop.daily_run).runs) == (before, runs + 1)
    coop.wait(120)
    daily = job(coop, coop.daily_run)
    assert (coop.free(payer), daily.runs, daily.tries) == (before - 1, runs + 2, 0)
    assert coop.time < daily.due <= coop.time + DAY and not list(WAITS.scan(View(coop.state)))
    coop.wait(3 * DAY)
    assert (coop.free(payer), job(coop, standing).tries) == (before - 2, 0), "each week is paid once"


def test_lifting_a_pause_releases_its_jobs_in_the_next_block_and_no_others():
    coop = lending()
    payer = coop.members[21]
    standing, cancelled, before = order(coop, payer), order(coop, payer), coop.free(payer)
    pause(coop, RUN_DAY, TRANSFER)
    until = coop.ask("registry", "paused", None)[0].until
    receipts = coop.run(seconds=DAY).job_receipts
    told = [event for receipt in receipts for event in Postponed.find_all(receipt.events)]
    assert {(one.job, one.next_due) for one in told} == {
        (n, until) for n in (standing, cancelled, coop.daily_run)
    }
    coop.do(payer, c("sched.cancel", payer, cancelled))
    by_board(coop, c("registry.resume", *TRANSFER))
    assert next_due_time(coop.state) == coop.time_ms // 1_000
    (receipt,) = coop.run().job_receipts
    assert receipt.is_ok and coop.free(payer) == before - 1 and job(coop, coop.daily_run).due == until


def test_a_block_releases_no_more_jobs_than_the_next_can_run(monkeypatch):
    monkeypatch.setattr(job_recovery, "JOBS_PER_BLOCK_MAX", 2)
    coop = staffed()
    for payer in coop.members[20:23]:
        order(coop, payer)
    pause(coop, TRANSFER)
    coop.wait(3_700)
    by_board(coop, c("registry.resume", *TRANSFER))
    assert [len(coop.run().job_receipts) for _ in range(3)] == [2, 1, 0]


def quarantine_order(coop, payer):
    """Return a standing order that has stopped because its payer lacks one share price."""
    number = order(coop, payer, int(coop.free(payer)) + 1)
    coop.wait(3_600 + ALL_TRIES)
    assert job(coop, number).state == JobState.QUARANTINED
    return number


def top_up(coop, payer):
    coop.do(coop.members[1], c("assets.transfer", coop.members[1], payer, 1, coop.share, None))


def test_a_retry_takes_a_majority_of_the_board_and_is_a_single_run():
    coop = staffed()
    payer, (first, second, third, *_) = coop.members[20], coop.directors
    number = quarantine_order(coop, payer)
    keep_gas_case(coop, gov(sched.retry_any(number)))
    retry = c("sched.retry_any", number)
    assert coop.send(first, retry).code == ControlsError.SIGNATURES
    assert coop.send(first, c("sched.retry", payer, number)).code == Code.POLICY_UNMET
    assert {coop.send(one, retry).code for one in (payer, coop.supervisor, coop.treasurers[0])} == {Code.ROLE}
    request, code = coop.file(first, [second], retry)
    assert (code, job(coop, number).state) == (ControlsError.SIGNATURES, JobState.QUARANTINED)
    assert coop.approve(third, request).is_ok and job(coop, number).state == JobState.WAITING
    assert [receipt.code for receipt in coop.run().job_receipts] == [Code.FUNDS]
    assert job(coop, number).state == JobState.QUARANTINED
    top_up(coop, payer)
    by_board(coop, retry)
    assert coop.run().job_receipts[0].is_ok and job(coop, number).tries == 0
    assert coop.request(first, retry).code == SchedError.NOT_QUARANTINED
    assert coop.request(first, c("sched.retry_any", 9_999)).code == SchedError.NO_JOB


def test_the_owner_still_retries_alone():
    coop = staffed()
    director = coop.directors[0]
    number = quarantine_order(coop, director)
    coop.do(director, c("sched.retry", director, number))
    assert (job(coop, number).state, job(coop, number).tries) == (JobState.WAITING, 0)


def test_before_the_hand_over_the_founders_retry_together():
    coop = Founded(members=6)
    payer, (first, *others) = coop.members[5], coop.directors
    number = quarantine_order(coop, payer)
    retry = c("sched.retry_any", number)
    assert coop.send(first, retry).code == Code.ROLE
    assert coop.file(first, others[:1], retry, as_founding_board=True)[1] == ControlsError.SIGNATURES
    assert coop.file(first, others[:2], retry, as_founding_board=True)[1] == 0
    assert job(coop, number).state == JobState.WAITING


def test_an_ordinary_vote_retries_a_job_without_a_bylaw():
    coop = staffed(form=1)
    payer = coop.members[20]
    number = quarantine_order(coop, payer)
    adopt(coop, job_recovery.VERSION_2)
    top_up(coop, payer)
    coop.wait(60)
    assert job(coop, number).state == JobState.QUARANTINED, "a new version leaves members' jobs alone"
    coop.decide("ordinary", c("sched.retry_any", number), days=8)
    assert coop.free(payer) < 1 and job(coop, number).state == JobState.WAITING


def test_adopting_this_version_brings_back_a_daily_run_that_a_pause_had_stopped():
    coop = lending(form=1)
    pause(coop, RUN_DAY)
    coop.wait(PAUSE_SECONDS_MAX + DAY)
    adopt(coop, treasury.VERSION_3)
    assert job(coop, coop.daily_run).state == JobState.QUARANTINED, "version 1 retries nothing"
    adopt(coop, job_recovery.VERSION_2)
    assert coop.run().job_receipts[0].is_ok
    assert (job(coop, coop.daily_run).state, job(coop, coop.daily_run).tries) == (JobState.WAITING, 0)


def test_each_new_version_gives_a_contracts_quarantined_job_one_run():
    coop = staffed(form=1)
    adopt(coop, job_recovery.VERSION_2)
    number = quarantine_journal_entry(coop, coop.members[20], coop.treasurers)
    coop.wait(DAY)
    runs = job(coop, number).runs
    adopt(coop, treasury.VERSION_3)
    assert [receipt.code for receipt in coop.run().job_receipts] == [Code.FUNDS]
    coop.wait(DAY)
    assert (job(coop, number).state, job(coop, number).runs) == (JobState.QUARANTINED, runs + 1)
