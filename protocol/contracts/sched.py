"""sched: jobs, programs that the chain runs by itself when their time has come.

A job has an owner, a program with parameters, a due time, perhaps a calendar period, and its own gas limit.
Due jobs run as a block starts, in the order of due time and number. A run that fails leaves no trace but its
receipt; it is tried again after 1, 2, 4, 8 seconds, 1, 6 and 24 hours, and after the eighth failure the job
is quarantined until its owner or the role `scheduler` retries it. So a job cannot stop a block. Version 2, in
`job_recovery.py`, adds waiting for pauses and other ways to retry.

A member's job never has its owner's full power: each of its calls uses a grant. It is pinned to the versions
that its owner knew. A contract's job acts as the contract, with authority `sched:<name>`, and follows it to
whichever version is in force when it runs (docs/internals/decisions.md#contract-jobs). What a run did is a
receipt like any other; the record `history` carries a rolling hash of all of them and the root of those of
the newest block that had any, so a state proof proves them (docs/internals/decisions.md#job-receipts). This
file keeps jobs; `transition.py` runs them and knows who pays.

Retries wait for seconds, not blocks, so the due index alone says what runs next.

*Source*: docs/developers/transactions.md#jobs.
"""

from collections.abc import Sequence
from itertools import islice
from typing import Annotated, Final, TypeAlias

from protocol import codec, crypto
from protocol.codec import Value
from protocol.contracts.periods import Every, Period, PeriodUnit, Unit
from protocol.contracts.stored import (
    ProgramBytes,
    delete_program,
    load_program,
    program_table,
    read_template,
    save_program,
)
from protocol.crypto import Domain
from protocol.errors import Code, Rejected
from protocol.merkle.proof import list_root
from protocol.money import SECONDS_PER_DAY
from protocol.params import (
    JOB_AHEAD_SECONDS_MAX,
    JOB_GAS_MAX,
    JOB_GAS_MIN,
    JOB_PARAMETERS_BYTES_MAX,
    JOB_RETRY_SECONDS,
    JOBS_PER_BLOCK_MAX,
    QUERY_ITEMS_MAX,
)
from protocol.types import Address, ContractId, Hash32, Height, Seconds
from protocol.vm.context import Context, Environment, QueryContext, fail
from protocol.vm.contract import Contract, Owner, Role
from protocol.vm.declare import method, query
from protocol.vm.errors import ContractError, Retry
from protocol.vm.events import EventRecord, event, event_types
from protocol.vm.keys import data_key, uint_key
from protocol.vm.kinds import Choice, Data, Integer
from protocol.vm.program import NO_ACTOR, Call
from protocol.vm.records import Inline, Record, replace
from protocol.vm.tables import Index, Table
from protocol.vm.values import After, BlockHeight, Hash, Page, Time, Uint8, Uint16, Uint32, Uint48
from protocol.vm.view import View

ID: Final = ContractId(3)
SCHEDULER: Final = "scheduler"


class SchedError(ContractError):
    """Why a call of sched fails."""

    # fmt: off
    NO_JOB = (301, Retry.CHANGE,
        ("The owner has no such job.", "List the owner's jobs and choose one of them."),
        ("这位所有者没有这项任务。", "请列出其任务后再指定。"))
    FULL_POWER = (302, Retry.CHANGE,
        ("A call in this job would act with the owner's full authority.",
         "Create a grant first, and use it for every call in the job."),
        ("这项任务中有调用会使用所有者的全部权限。", "请先建立授权，并让任务的每个调用使用它。"))
    DUE_TIME = (303, Retry.CHANGE,
        ("A job cannot be scheduled for that time.",
         "Choose a time within the next ten years, and an end time after it."),
        ("任务不能定在这个时间。", "请选择现在之后、十年以内的时间，结束时间须更晚。"))
    ONE_A_RUN = (304, Retry.CHANGE,
        ("A job tried to schedule a second job in a single run.", "Schedule only one job in each run."),
        ("一次任务运行试图安排第二个任务。", "每次运行只安排一个任务。"))
    NOT_QUARANTINED = (305, Retry.NEVER,
        ("The job is not in quarantine, so there is nothing to retry.",
         "No action is needed: it runs automatically when it is due."),
        ("这项定时任务没有因出错停用，不用重试。", "无需操作：到期会自动运行。"))
    # fmt: on


JobId: TypeAlias = Annotated[int, Integer("job", 1, (1 << 48) - 1)]
JobGas: TypeAlias = Annotated[int, Integer("job gas", JOB_GAS_MIN, JOB_GAS_MAX)]
Parameters: TypeAlias = Annotated[bytes, Data("parameters", 1, JOB_PARAMETERS_BYTES_MAX)]


class JobState(Choice):
    """Whether a job runs when it is due."""

    WAITING: Final = 0
    QUARANTINED: Final = 1


class Job(Record):
    """Programs that wait for a time."""

    owner: Address
    contract: Annotated[Uint16, "whose job it is; 0: a member's"]
    parameters: Annotated[Parameters, "canonical bytes of an array"]
    due: Time
    period: Period
    second: Annotated[
        int, Integer("second", 0, SECONDS_PER_DAY - 1), "of the co-op's day, at which it is due"
    ]
    occurrence: Annotated[Uint32, "number of the period it is due in"]
    ends: Annotated[Time, "last due time; 0: never"]
    catches_up: Annotated[bool, "true: a run for each period that was missed; false: one for all of them"]
    gas: Annotated[JobGas, "most that one run may use"]
    state: Annotated[Uint8, JobState] = JobState.WAITING
    tries: Annotated[Uint8, "failures in a row"] = 0
    runs: Annotated[Uint48, "so far, failed ones included"] = 0

    @property
    def is_waiting(self) -> bool:
        """Return whether it is not quarantined."""
        return self.state == JobState.WAITING


class Counter(Record):
    """Number of the newest job."""

    jobs: Uint48


class History(Record):
    """What proves the receipts of jobs."""

    receipts: Annotated[Uint48, "of all runs so far"] = 0
    hash: Annotated[Hash, "rolling hash of them"] = bytes(32)
    height: Annotated[BlockHeight, "newest block in which jobs ran"] = 0
    root: Annotated[Hash, "of the receipts of that block's jobs"] = bytes(32)


DUE: Final = Index(1, "due", (uint_key("due", 48),), lambda _, job: (job.due,) if job.is_waiting else None)
BY_OWNER: Final = Index(4, "by_owner", (data_key("owner", 20),), lambda _, job: (job.owner,))
JOBS: Final = Table(ID, 2, "job", (uint_key("job", 48),), Job, (DUE, BY_OWNER))
PROGRAMS: Final = program_table(ID, 3)
COUNTER: Final = Table(ID, 5, "counter", (), Counter)
HISTORY: Final = Table(ID, 6, "history", (), History)


@event(ID, 1, zh="已安排{job}号定时任务，{due}办理")
class Scheduled(EventRecord):
    """A job waits."""

    job: JobId
    owner: Address
    due: Time


@event(ID, 2, zh="已取消{job}号定时任务")
class Cancelled(EventRecord):
    """A job was taken back."""

    job: JobId
    owner: Address


@event(ID, 3, zh="已办理{job}号定时任务。下一次：{next_due}")
class Ran(EventRecord):
    """A job ran."""

    job: JobId
    owner: Address
    next_due: Annotated[Time, "0: it was the last run"]


@event(ID, 4, zh="{job}号定时任务已有{tries}次没办成，{next_due}再试")
class Failed(EventRecord):
    """A job failed and will be tried again."""

    job: JobId
    owner: Address
    tries: Uint8
    next_due: Time


@event(ID, 5, zh="{job}号定时任务{tries}次没办成，已因出错停用")
class Quarantined(EventRecord):
    """A job failed too often and waits for help."""

    job: JobId
    owner: Address
    tries: Uint8


@event(ID, 6, zh="已重新启用{job}号定时任务")
class Retried(EventRecord):
    """A quarantined job waits again."""

    job: JobId
    owner: Address


# --- methods


@method(ID, 1, Owner("owner"), gas=200, zh="安排定时任务，{due}首次办理：{program}")
def create(
    ctx: Context,
    owner: Address,
    program: Annotated[ProgramBytes, "canonical bytes; actor 0 is the owner, always with a grant"],
    parameters: Annotated[Parameters, "canonical bytes of an array"],
    due: Annotated[Time, "of the first run"],
    unit: PeriodUnit,
    every: Every,
    ends: Annotated[Time, "last due time; 0: never"],
    catches_up: Annotated[bool, "whether a period that was missed has its own run"],
    gas: Annotated[JobGas, "most that one run may use, from the owner's free gas"],
) -> JobId:
    """Schedule a program to run once or on a recurring calendar schedule; returns the job."""
    return _add(ctx, owner, 0, program, parameters, due, (unit, every), ends, catches_up, gas)


def schedule(
    ctx: Context,
    program: Value,
    parameters: tuple[Value, ...],
    due: int,
    recurrence: tuple[int, int] = (Unit.ONCE, 1),
    catches_up: bool = True,
    gas: int = JOB_GAS_MAX,
) -> int:
    """Schedule a job of the contract whose code runs; it acts as that contract. Returns the job.

    Rules: 1. those of the method `create`, but for the pins. 2. within a run of a job, once.

    Args:
        program: `((), calls)`. Without pins it is typed again at each run, by the versions that are then
            in force, so a job outlives the upgrade of its contract; with pins it fails once another one runs.

    Raises:
        CallFailed: ONE_A_RUN, DUE_TIME, or why the program is refused.
    """
    return _add_own(ctx, program, parameters, due, recurrence, catches_up, gas)


def schedule_continuation(
    ctx: Context, program: Value, gas: int = JOB_GAS_MAX, *, at_once: bool = True
) -> int:
    """Schedule the rest of a long task for the next block, which need not wait a second; returns the job.

    A block lists its due jobs as it begins, so the job never runs in the block that schedules it. The rules
    are otherwise those of `schedule`.

    Args:
        at_once: false for a version of the calling contract that was released with a wait of one second.
    """
    due = ctx.environment.time + (0 if at_once else 1)
    return _add_own(ctx, program, (), due, (Unit.ONCE, 1), True, gas, may_be_due=True)


def _add_own(
    ctx: Context,
    program: Value,
    parameters: tuple[Value, ...],
    due: int,
    recurrence: tuple[int, int],
    catches_up: bool,
    gas: int,
    may_be_due: bool = False,
) -> int:
    run = ctx.environment.job
    if run is not None:
        if run.has_scheduled:
            fail(SchedError.ONE_A_RUN, "sched.one_a_run", 1, 2)
        run.has_scheduled = True
    contract = ctx.contract
    raw, filled = codec.encode(program), codec.encode(parameters)
    return _add(
        ctx, contract.address, contract.id, raw, filled, due, recurrence, 0, catches_up, gas, may_be_due
    )


def _add(
    ctx: Context,
    owner: Address,
    contract: int,
    program: bytes,
    parameters: bytes,
    due: int,
    recurrence: tuple[int, int],
    ends: int,
    catches_up: bool,
    gas: int,
    may_be_due: bool = False,
) -> int:
    view, environment = ctx.view, ctx.environment
    template = read_template(ctx, program, 1, must_pin=not contract)
    try:
        values = codec.decode(parameters, JOB_PARAMETERS_BYTES_MAX)
        if type(values) is not tuple:
            raise Rejected(Code.MALFORMED, "parameters: not an array")
        template.check_parameters(values)
    except Rejected as rejected:
        fail(rejected.code, "sched.parameters")
    if not contract and any(
        isinstance(s, Call) and s.actor != NO_ACTOR and not s.grant for s in template.program
    ):
        fail(SchedError.FULL_POWER, "sched.calls_use_grants")
    earliest = environment.time if may_be_due else environment.time + 1
    if not earliest <= due <= environment.time + JOB_AHEAD_SECONDS_MAX:
        fail(SchedError.DUE_TIME, "sched.due", JOB_AHEAD_SECONDS_MAX, due - environment.time)
    if ends and ends < due:
        fail(SchedError.DUE_TIME, "sched.ends", due, ends)
    number = COUNTER.count_up(view, "jobs")
    day, second = divmod(due + environment.utc_offset_seconds, SECONDS_PER_DAY)
    period = Period(*recurrence, anchor_day=day)
    row = Job(
        owner,
        contract,
        parameters,
        due,
        period,
        second,
        occurrence=0,
        ends=ends,
        catches_up=catches_up,
        gas=gas,
    )
    JOBS.put(view, JOBS.key(number), row)
    save_program(view, PROGRAMS, number, program)
    ctx.emit(Scheduled(number, owner, due))
    return number


@method(ID, 2, Owner("owner"), gas=20, zh="取消{job}号定时任务")
def cancel(ctx: Context, owner: Address, job: JobId) -> bool:
    """Cancel a job."""
    row = _find(ctx.view, owner, job)
    _delete(ctx.view, job)
    ctx.emit(Cancelled(job, row.owner))
    return True


def unschedule(ctx: Context, number: int) -> None:
    """Take back a job of the contract whose code runs.

    Raises:
        CallFailed: NO_JOB.
    """
    cancel(ctx, ctx.contract.address, number)


@method(ID, 3, Owner("owner"), Role(SCHEDULER), gas=20, zh="重新启用{job}号定时任务")
def retry(ctx: Context, owner: Address, job: JobId) -> bool:
    """Retry a quarantined job."""
    view, time = ctx.view, ctx.environment.time
    row = _find(view, owner, job)
    if row.state != JobState.QUARANTINED:
        fail(SchedError.NOT_QUARANTINED, "sched.quarantined", JobState.QUARANTINED, row.state)
    JOBS.put(view, JOBS.key(job), replace(row, due=time, state=JobState.WAITING, tries=0))
    ctx.emit(Retried(job, row.owner))
    return True


def _find(view: View, owner: Address, number: int) -> Job:
    row = JOBS.get(view, JOBS.key(number))
    if row is None or row.owner != owner:
        fail(SchedError.NO_JOB, "sched.job", None, number)
    return row


def _delete(view: View, number: int) -> None:
    JOBS.delete(view, JOBS.key(number))
    delete_program(view, PROGRAMS, number)


# --- kernel: running


def list_due(view: View, time: Seconds) -> list[int]:
    """List the jobs whose time has come, in order; at most 1,000."""
    found: list[int] = []
    for due, number in JOBS.scan_index(view, DUE):
        if due > time or len(found) == JOBS_PER_BLOCK_MAX:
            break
        found.append(number)
    return found


def next_due(view: View) -> Seconds | None:
    """Return the earliest time at which a job is due, or None."""
    for due, _ in JOBS.scan_index(view, DUE):
        return Seconds(due)
    return None


def get_job(view: View, number: int) -> Job | None:
    """Return a job, or None: an earlier one of the block may have taken it back."""
    return JOBS.peek(view, JOBS.key(number))


def read_parameters(row: Job) -> tuple[Value, ...]:
    """Return the values of a job's parameters."""
    values = codec.decode_own(row.parameters)
    assert type(values) is tuple
    return values


def compute_run_id(number: int, row: Job) -> Hash32:
    """Compute the id of a job's next run, which stands where the id of a transaction does."""
    return Hash32(crypto.sha256(codec.encode(("job", number, row.runs))))


def get_program(view: View, number: int) -> bytes:
    """Return the program of a job, as canonical bytes."""
    return load_program(view, PROGRAMS, number)


def finish_run(view: View, environment: Environment, number: int, has_succeeded: bool) -> EventRecord | None:
    """Set when a job that has run is due again, if ever; returns the event for its receipt.

    Returns: None when the run itself has taken the job back.
    """
    key = JOBS.key(number)
    row = JOBS.peek(view, key)
    if row is None:
        return None
    owner, runs, time = row.owner, row.runs + 1, environment.time
    if not has_succeeded:
        tries = row.tries + 1
        if tries > len(JOB_RETRY_SECONDS):
            return quarantine(view, number, row)
        due = time + JOB_RETRY_SECONDS[tries - 1]
        JOBS.put(view, key, replace(row, due=due, tries=tries, runs=runs))
        return Failed(number, owner, tries, next_due=due)
    occurrence, due = _find_next(row, environment)
    if due == 0 or (row.ends and due > row.ends):
        _delete(view, number)
        return Ran(number, owner, next_due=0)
    JOBS.put(view, key, replace(row, due=due, occurrence=occurrence, tries=0, runs=runs))
    return Ran(number, owner, next_due=due)


def quarantine(view: View, number: int, row: Job) -> Quarantined:
    """Quarantine a job after its last failure, or at once after a fault; returns the event."""
    tries = row.tries + 1
    JOBS.put(view, JOBS.key(number), replace(row, state=JobState.QUARANTINED, tries=tries, runs=row.runs + 1))
    return Quarantined(number, row.owner, tries)


def _find_next(row: Job, environment: Environment) -> tuple[int, int]:
    """Return the next occurrence of a job and its due time; 0 when there is none."""
    period, second, occurrence = row.period, row.second, row.occurrence + 1
    if period.unit == Unit.ONCE:
        return 0, 0
    offset = environment.utc_offset_seconds
    if not row.catches_up:
        today = (environment.time + offset) // SECONDS_PER_DAY
        occurrence = max(occurrence, period.index_of(today))
        if period.first_day(occurrence) * SECONDS_PER_DAY + second - offset <= environment.time:
            occurrence += 1
    return occurrence, period.first_day(occurrence) * SECONDS_PER_DAY + second - offset


def keep_history(view: View, height: Height, receipts: Sequence[bytes]) -> None:
    """Add the receipts of a block's jobs to what a state proof proves."""
    old = HISTORY.peek(view, HISTORY.prefix) or History()
    rolled = old.hash
    for raw in receipts:
        rolled = crypto.digest(Domain.JOURNAL, rolled, raw)
    new = History(receipts=old.receipts + len(receipts), hash=rolled, height=height, root=list_root(receipts))
    HISTORY.put(view, HISTORY.prefix, new)


# --- queries


class JobAnswer(Record):
    """A job with its number."""

    job: JobId
    record: Inline[Job]


class DueJob(Record):
    """A job in the order of due times."""

    due: Time
    job: JobId


@query(ID)
def query_job(ctx: QueryContext, job: JobId) -> JobAnswer | None:
    """Return a job."""
    row = JOBS.get(ctx.view, JOBS.key(job))
    return None if row is None else JobAnswer(job, row)


@query(ID)
def query_program(ctx: QueryContext, job: JobId) -> ProgramBytes | None:
    """Return the program of a job."""
    return load_program(ctx.view, PROGRAMS, job) or None


@query(ID)
def query_by_owner(ctx: QueryContext, owner: Address, after: After[JobId]) -> Page[JobId]:
    """List the jobs of an owner."""
    page = JOBS.page_keys(ctx.view, BY_OWNER, owner, after=() if after is None else (after,))
    return tuple([number for (number,) in page])


@query(ID)
def query_due(ctx: QueryContext, after: After[DueJob]) -> Page[DueJob]:
    """List the jobs that are due next, in order."""
    walk = JOBS.scan_index(ctx.view, DUE, after=(after.due, after.job) if after else ())
    return tuple([DueJob(due, job) for due, job in islice(walk, QUERY_ITEMS_MAX)])


@query(ID)
def query_history(ctx: QueryContext) -> History | None:
    """Return the data needed to prove job receipts."""
    return HISTORY.get(ctx.view, HISTORY.prefix)


CONTRACT: Final = Contract(
    ID,
    "sched",
    layer=0,
    version=1,
    doc="Jobs: programs that the chain runs by itself when their time has come.",
    tables=(JOBS, PROGRAMS, COUNTER, HISTORY),
    methods=(create, cancel, retry),
    queries=(query_job, query_program, query_by_owner, query_due, query_history),
    events=event_types(Scheduled, Cancelled, Ran, Failed, Quarantined, Retried),
    errors=SchedError.types(),
)
