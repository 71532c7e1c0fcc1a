"""Version 2 of sched: jobs outlast pauses, and quarantined jobs can be brought back.

Rules: 1. a run that meets a paused method uses up no try, and the job is due again when the pause ends or is
lifted. 2. the council or a vote retries any quarantined job. 3. a new version of any contract retries the
quarantined jobs of all contracts, since the cause may lie in a contract that the job only calls. 4. such a
retry is a single run: a job that fails again returns to quarantine at once, where operators see it.

This file stands above `sched` because it reads the pauses and versions of `registry`.

*Source*: docs/developers/transactions.md#jobs.
"""

from collections.abc import Iterator
from dataclasses import replace as replace_contract
from itertools import islice
from typing import Annotated, Final

from protocol.contracts import sched
from protocol.contracts.registry.pauses import resume
from protocol.contracts.registry.records import DECIDERS, PAUSES
from protocol.contracts.registry.upgrades import get_versions
from protocol.contracts.sched import BY_OWNER, ID, JOBS, Job, JobId, JobState, Retried, SchedError
from protocol.contracts.sched_rules import SchedRules
from protocol.errors import Code
from protocol.params import JOB_RETRY_SECONDS, JOBS_PER_BLOCK_MAX
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import RETIRED, Registry, Versions
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.execute import Outcome
from protocol.vm.keys import uint_key
from protocol.vm.records import Record, replace
from protocol.vm.tables import Table
from protocol.vm.values import Time, Uint48
from protocol.vm.view import View


class Wait(Record):
    """Jobs that wait for the pause of a method to end."""

    runs: Annotated[Uint48, "of the job when it began to wait; once it has run again, the row is void"]


WAITS: Final = Table(
    ID, 7, "wait", (uint_key("contract", 16), uint_key("method", 16), uint_key("job", 48)), Wait
)


@event(ID, 7, zh="{job}号定时任务遇到业务暂停，最迟{next_due}再办")
class Postponed(EventRecord):
    """A job met a paused method, and waits for the pause to end."""

    job: JobId
    owner: Address
    next_due: Time


@method(ID, 4, *DECIDERS, gas=20, voted_like=resume, zh="重新启用{job}号定时任务")
def retry_any(ctx: Context, job: JobId) -> bool:
    """Retry a quarantined job, whoever owns it."""
    row = JOBS.need(ctx.view, JOBS.key(job), SchedError.NO_JOB, "sched.job", job)
    if row.is_waiting:
        fail(SchedError.NOT_QUARANTINED, "sched.quarantined", JobState.QUARANTINED, row.state)
    _run_once_more(ctx.view, job, row, ctx.environment.time)
    ctx.emit(Retried(job, row.owner))
    return True


def _run_once_more(view: View, number: int, row: Job, time: int) -> None:
    last_try = replace(row, due=time, state=JobState.WAITING, tries=len(JOB_RETRY_SECONDS))
    JOBS.put(view, JOBS.key(number), last_try)


def list_quarantined(view: View, owner: Address) -> Iterator[tuple[int, Job]]:
    """List the jobs of an account that run no more until somebody retries them."""
    for _, number in JOBS.scan_index(view, BY_OWNER, owner):
        if (job := sched.get_job(view, number)) and not job.is_waiting:
            yield number, job


# --- kernel


def postpone_if_paused(view: View, registry: Registry, number: int, outcome: Outcome) -> Postponed | None:
    """Let a job whose run met a paused method wait; returns the event for its receipt, or else None."""
    reason = outcome.reason
    if outcome.code != Code.PAUSED or reason is None or not SchedRules.of(registry).waits_for_pauses:
        return None
    row = sched.get_job(view, number)
    assert row is not None, "a run that failed has cancelled nothing"
    postponed = None
    # A refusal names the method and the end of its pause, but not its contract. If two pauses fit, the job
    # waits for both, and the end of the wrong one costs it only another run.
    for key, pause in list(PAUSES.scan(view)):
        contract, method_id = PAUSES.parts(key)
        _, paused = registry.methods.get((contract, method_id), (None, None))
        if paused is not None and (pause.until, paused.name) == (reason.limit, reason.actual):
            WAITS.put(view, WAITS.key(contract, method_id, number), Wait(row.runs + 1))
            JOBS.put(view, JOBS.key(number), replace(row, due=pause.until, runs=row.runs + 1))
            postponed = Postponed(number, row.owner, next_due=pause.until)
    return postponed


def release_jobs(view: View, registry: Registry, versions: Versions, time: int) -> None:
    """At the end of a block, make the jobs due whose pause has ended, or which a new version may have fixed.

    Args:
        versions: those under which the block ran.
    """
    following = get_versions(view)
    if not SchedRules.among(following).releases_jobs:
        return
    _end_waits(view, time)
    if following != versions:
        for contract in registry.contracts:
            if (contract.id, RETIRED) not in following:
                for number, row in list(list_quarantined(view, contract.address)):
                    _run_once_more(view, number, row, time)


def _end_waits(view: View, time: int) -> None:
    """Release, for each pause that is over, as many jobs as one block can run."""
    for pause_key, pause in list(PAUSES.scan(view)):
        if pause.until > time:
            continue
        for key, wait in list(islice(WAITS.scan(view, *PAUSES.parts(pause_key)), JOBS_PER_BLOCK_MAX)):
            WAITS.delete(view, key)
            *_, number = WAITS.parts(key)
            row = sched.get_job(view, number)
            if row is not None and row.runs == wait.runs and row.due > time:
                JOBS.put(view, JOBS.key(number), replace(row, due=time))


VERSION_2: Final = replace_contract(
    sched.CONTRACT,
    version=2,
    oldest_pin=1,
    tables=(*sched.CONTRACT.tables, WAITS),
    methods=(*sched.CONTRACT.methods, retry_any),
    events=(*sched.CONTRACT.events, Postponed.TYPE),
)
