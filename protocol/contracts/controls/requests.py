"""The approvals queue. It judges nothing itself: it attempts to run a request, and the gate decides."""

from typing import Annotated, Final

from protocol import codec, crypto
from protocol.contracts import sched
from protocol.contracts.acts import DutyKind, Step
from protocol.contracts.controls.duties import get_duty
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.controls.events import (
    Approved,
    Executed,
    Expired,
    Pending,
    Rejected,
    Requested,
    Waived,
)
from protocol.contracts.controls.gate import Attempt
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.records import (
    APPROVALS_MAX,
    BY_MAKER,
    COUNTER,
    ID,
    ITEM_REQUESTS,
    NEEDS,
    PROGRAMS,
    REQUESTS,
    VOTES_AGAINST,
    ItemRequest,
    Need,
    Request,
    RequestId,
)
from protocol.contracts.controls.reversal_holds import free_holds, place_holds
from protocol.contracts.controls.roles import SUPERVISORS
from protocol.contracts.controls.shortages import record_shortages
from protocol.contracts.controls.sites import moves_officers
from protocol.contracts.controls.stops import check_on_duty
from protocol.contracts.controls.treasury_items import TreasuryItem, find_item
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.stored import ProgramBytes, delete_program, load_program, read_template, save_program
from protocol.errors import CallFailed, Code
from protocol.money import SECONDS_PER_DAY
from protocol.params import (
    JOB_GAS_MAX,
    PENDING_DELAY_SECONDS_MAX,
    PROGRAM_INSTRUCTIONS_MAX,
    PROGRAM_NESTING_MAX,
)
from protocol.types import Address, Hash32
from protocol.vm.context import Context, fail
from protocol.vm.contract import Signed, System
from protocol.vm.declare import method
from protocol.vm.execute import Outcome, run_stored
from protocol.vm.kinds import SECONDS
from protocol.vm.program import Call, FromEnvironment, ListOf, ResultOf, Template
from protocol.vm.records import replace
from protocol.vm.values import Hash, Uint32
from protocol.vm.view import View

OPEN_SECONDS: Final = 14 * SECONDS_PER_DAY
"""A request expires so long after it was filed, or after its waiting period has ended."""
OPEN_REQUESTS_MAX: Final = 32
"""Of one maker, without those of payments and journal entries."""
REQUEST_GAS_MAX: Final = JOB_GAS_MAX // 2
"""Of the calls of one request, so that the job that runs it has gas to spare."""

_HELD_BACK: Final = (ControlsError.SIGNATURES, ControlsError.WAIT)


@method(ID, 1, Signed(), gas=800, pause_seconds_max=0, zh="提交审批：{program}")
def request(
    ctx: Context,
    program: Annotated[ProgramBytes, "canonical bytes; actor 0 is the maker"],
    as_founding_board: Annotated[bool, "for a founder before the hand-over: run it as the founding account"],
) -> RequestId:
    """File calls for approval, as an officer; they run as soon as they have what they need.

    Rules: 1. a request that could not succeed with any approvals is refused. 2. filing is the first approval.
    """
    view, officers = ctx.view, Officers(ctx.view)
    maker = account = get_signer(ctx, officers)
    if as_founding_board and maker == officers.find_sole():
        account = officers.founding[0].address
        ctx.emit(Waived(maker, DutyKind.RESOLUTION))
    elif as_founding_board:
        accounts = [
            one.address for one in officers.founding if maker in one.weights and maker in officers.founders
        ]
        if not accounts:
            fail(Code.ROLE, "controls.founder", None, maker)
        account = accounts[0]
    template = read_template(ctx, program, 1)
    calls = _count_plain_calls(template)
    own = [number for _, number in REQUESTS.scan_index(view, BY_MAKER, maker)]
    open_requests = len(
        [number for number in own if ITEM_REQUESTS.peek(view, ITEM_REQUESTS.key(number)) is None]
    )
    if open_requests >= OPEN_REQUESTS_MAX:
        fail(ControlsError.TOO_MANY, "controls.open_requests", OPEN_REQUESTS_MAX, open_requests + 1)
    number = file(ctx, program, maker, account, board_calls=calls if as_founding_board else None)
    if ControlsRules.of(ctx).reported_shortages:
        record_shortages(ctx, number, template)
    return number


def file(
    ctx: Context,
    program: bytes,
    maker: Address,
    account: Address,
    approvals: tuple[Address, ...] = (),
    board_calls: int | None = None,
) -> int:
    """Store a request and attempt it; returns its number.

    Args:
        board_calls: how many calls it has, if it runs as the founding account.
    """
    view, now = ctx.view, int(ctx.environment.time)
    number = COUNTER.count_up(view, "requests")
    save_program(view, PROGRAMS, number, program)
    ctx.emit(Requested(number, maker))
    for signer in approvals:
        ctx.emit(Approved(number, signer, approves=True))
    waited = min(ctx.environment.waited, PENDING_DELAY_SECONDS_MAX)
    row = Request(maker, account, Hash32(crypto.sha256(program)), now, now + OPEN_SECONDS, waited, approvals)
    gas_before = view.gas_used
    outcome, attempt = run_attempt(ctx, number, row)
    raise_if_failed(outcome)
    if board_calls not in (None, len(attempt.needs)):
        # The founders lend the board's roles, but not the account's own money or keys.
        fail(ControlsError.NOT_REQUESTABLE, "controls.board_calls", board_calls, len(attempt.needs))
    if view.gas_used - gas_before > REQUEST_GAS_MAX:
        fail(Code.LIMIT, "controls.request_gas", REQUEST_GAS_MAX, view.gas_used - gas_before)
    _settle(ctx, number, row, outcome, attempt)
    return number


def raise_if_failed(outcome: Outcome) -> None:
    """Fail as an attempt did, unless it has run or lacks only approvals or time."""
    if outcome.code not in (Code.OK, *_HELD_BACK):
        assert outcome.reason is not None, "a failure has its reason"
        raise CallFailed(outcome.code, outcome.reason)


@method(ID, 2, Signed(), gas=800, pause_seconds_max=0, zh="批准{request}号审批事项")
def approve(
    ctx: Context, request: RequestId, hash_: Annotated[Hash, "of the program that was read"]
) -> Uint32:
    """Approve a request; returns 0 if it has run, or else the code of what it still waits for."""
    officers, row = Officers(ctx.view), get_open(ctx, request)
    signer = get_signer(ctx, officers)
    if hash_ != row.hash:
        fail(ControlsError.OTHER_PROGRAM, "controls.hash", row.hash, hash_)
    if signer in (row.maker, *row.approvals):
        fail(ControlsError.NOT_APPROVER, "controls.approved_already", None, signer)
    if not any(could_count(officers, need, signer) for need in list_needs(ctx.view, request)):
        fail(ControlsError.NOT_APPROVER, "controls.approver", None, signer)
    return add_approvals(ctx, request, row, [signer]).code


def add_approvals(ctx: Context, number: int, row: Request, signers: list[Address]) -> Outcome:
    """Attempt a request with further approvals. An approval replaces the same officer's vote against."""
    if len(row.approvals) + len(signers) > APPROVALS_MAX:
        fail(Code.LIMIT, "controls.approvals", APPROVALS_MAX, APPROVALS_MAX + 1)
    for signer in signers:
        ctx.emit(Approved(number, signer, approves=True))
        if VOTES_AGAINST.peek(ctx.view, VOTES_AGAINST.key(number, signer)):
            VOTES_AGAINST.delete(ctx.view, VOTES_AGAINST.key(number, signer))
    return _proceed(ctx, number, replace(row, approvals=(*row.approvals, *signers)))


def has_approved(ctx: Context, number: int, row: Request, signer: Address) -> bool:
    """Return whether somebody has approved a request, or its payment or journal entry before it was filed."""
    if signer in row.approvals:
        return True
    item = _find_item(ctx, number, row)
    return item is not None and signer != row.maker and signer in item.read(ctx.view).approvals


@method(ID, 3, Signed(), gas=800, pause_seconds_max=0, zh="撤回对{request}号审批事项的批准")
def withdraw(ctx: Context, request: RequestId) -> Uint32:
    """Withdraw one's approval of a request; if too few are left, its waiting period begins again later."""
    row, signer = get_open(ctx, request), ctx.actor
    if signer is None or not has_approved(ctx, request, row, signer):
        fail(ControlsError.NOT_APPROVER, "controls.not_approved", None, signer)
    ctx.emit(Approved(request, signer, approves=False))
    if item := _find_item(ctx, request, row):
        item.note_approvals(ctx.view, (), withdrawn=signer)
    left = tuple([one for one in row.approvals if one != signer])
    return _proceed(ctx, request, replace(row, approvals=left)).code


@method(ID, 4, Signed(), gas=200, pause_seconds_max=0, zh="否决{request}号审批事项")
def reject(ctx: Context, request: RequestId) -> bool:
    """Reject a request: as its maker, as a supervisor who is no party, or as a member who may object."""
    row, signer = get_open(ctx, request), ctx.actor
    assert signer is not None, "the capability asks for an actor"
    needs = list_needs(ctx.view, request)
    may_object = any(need.may_object and need.parties[0] == signer for need in needs)
    is_party = any(signer in need.parties for need in needs)
    may_veto = not is_party and signer in Officers(ctx.view).list_holders(SUPERVISORS)
    may_veto |= moves_officers(ctx.view, request) and Officers(ctx.view).is_elected(signer)
    if signer not in (row.maker, row.account) and not may_object and not may_veto:
        fail(Code.ROLE, "controls.veto", SUPERVISORS, signer)
    end(ctx, request, row, signer)
    return True


def end(ctx: Context, number: int, row: Request, by: Address) -> None:
    """Reject a request, and the payment or journal entry for which it collects the approvals."""
    if item := _find_item(ctx, number, row):
        item.reject(ctx)
    delete(ctx, number, row)
    ctx.emit(Rejected(number, by))


def _find_item(ctx: Context, number: int, row: Request) -> TreasuryItem | None:
    return find_item(ctx.view, number, row) if ControlsRules.of(ctx).one_queue else None


@method(ID, 5, Signed(), System("sched:controls"), gas=800, pause_seconds_max=0, zh="办理{request}号审批事项")
def execute(ctx: Context, request: RequestId) -> Uint32:
    """Attempt a request again, as the chain does when its waiting period ends, or delete an expired one.

    Returns 0 if it has run, or else the code of what it still waits for. Open to all.
    """
    row = REQUESTS.need(
        ctx.view, REQUESTS.key(request), ControlsError.NO_REQUEST, "controls.request", request
    )
    if ctx.environment.time < row.expires:
        return _proceed(ctx, request, row).code
    delete(ctx, request, row)
    ctx.emit(Expired(request))
    return int(ControlsError.NO_REQUEST)


def list_needs(view: View, number: int) -> list[Need]:
    """List what the calls of a request needed at its last attempt."""
    return [need for _, need in NEEDS.scan(view, number)]


def summarise_needs(needs: list[Need]) -> tuple[int, int, tuple[Address, ...]]:
    """Return the most approvals that a call lacks, the longest wait in days, and who can supply them."""
    most = max(needs, key=lambda need: need.missing, default=None)
    if most is None:
        return 0, 0, ()
    return most.missing, max([need.wait_days for need in needs]), most.eligible


def get_signer(ctx: Context, officers: Officers) -> Address:
    """Return the caller, who must be an officer on duty."""
    signer = ctx.actor
    if signer is None or not (
        signer in (*officers.list_persons(), officers.find_sole()) or officers.is_founding(signer)
    ):
        fail(Code.ROLE, "controls.officer", None, signer)
    check_on_duty(ctx.view, signer)
    return signer


def get_open(ctx: Context, number: int) -> Request:
    """Return a request that has not expired."""
    row = REQUESTS.get(ctx.view, REQUESTS.key(number))
    if row is None or row.expires <= ctx.environment.time:
        fail(ControlsError.NO_REQUEST, "controls.request", None, number)
    return row


def could_count(officers: Officers, need: Need, signer: Address) -> bool:
    """Return whether an officer's approval could help a call to pass."""
    if signer in need.parties:
        return False
    if officers.needs_two_operators and signer in need.eligible:
        return True  # The gate may have asked for any officer of another operator.
    duty = get_duty(officers.rules, need.duty)
    roles = need.checkers
    if officers.rules.imprest_limits:  # The need may be older than these rules.
        elected = (SUPERVISORS,) if need.step == Step.THREE and duty.needs_elected else ()
        roles = (*duty.list_roles(roles), *elected)
    helpers = (*officers.list_checkers(roles), *officers.list_voters(need.parties))
    return signer in helpers or officers.is_founding(signer)


def _count_plain_calls(template: Template) -> int:
    """Count the calls of a program that approvers can read in full.

    An argument may be the number of something that an earlier call creates, such as a new member. No amount
    and no time may be left open.
    """
    steps = template.program
    if len(steps) > PROGRAM_INSTRUCTIONS_MAX:
        fail(Code.LIMIT, "controls.calls", PROGRAM_INSTRUCTIONS_MAX, len(steps))
    for step in steps:
        if template.parameters or not isinstance(step, Call) or step.grant:
            fail(ControlsError.NOT_REQUESTABLE, "controls.plain_calls")
        for declared, argument in zip(step.method.arguments, step.arguments, strict=True):
            is_figure = "amount" in declared.kind.name or declared.kind.name == SECONDS.name
            if isinstance(argument, FromEnvironment | ListOf) or (
                is_figure and isinstance(argument, ResultOf)
            ):
                fail(ControlsError.NOT_REQUESTABLE, "controls.fixed_argument", None, declared.name)
    return len(steps)


def _proceed(ctx: Context, number: int, row: Request) -> Outcome:
    outcome, attempt = run_attempt(ctx, number, row)
    _settle(ctx, number, row, outcome, attempt)
    return outcome


def run_attempt(ctx: Context, number: int, row: Request) -> tuple[Outcome, Attempt]:
    """Run a request with the approvals that it has, and take the run back unless they suffice."""
    view, outer = ctx.view, ctx.environment
    if outer.nesting >= PROGRAM_NESTING_MAX:
        fail(Code.LIMIT, "vm.nesting", PROGRAM_NESTING_MAX, outer.nesting + 1)
    REQUESTS.delete(view, REQUESTS.key(number))  # so that its own calls cannot run it a second time
    waited = outer.time - row.signed_at if row.signed_at else 0
    attempt = Attempt(
        (row.maker, *row.approvals),
        waited,
        is_for_board=row.account != row.maker,
        filed=row.filed,
        number=number,
    )
    inner = outer.enter(crypto.sha256(codec.encode(("request", number))), (row.account,), waited=row.waited)
    inner.attempt, inner.job = attempt, None  # its calls may schedule jobs, as they could in a transaction
    mark, touched = view.mark(), dict(view.touched)
    free_holds(ctx, number)
    outcome = run_stored(view, ctx.registry, inner, load_program(view, PROGRAMS, number))
    if outcome.code == Code.OK and not all(need.is_signed for need in attempt.needs):
        outcome = Outcome(int(ControlsError.SIGNATURES), ())
    elif outcome.code == Code.OK and attempt.wait:
        outcome = Outcome(int(ControlsError.WAIT), ())
    if outcome.code != Code.OK:
        view.rewind(mark)
        view.touched = touched
    return outcome, attempt


def _settle(ctx: Context, number: int, row: Request, outcome: Outcome, attempt: Attempt) -> None:
    """Delete a request that has run, or put it back into the queue with what it now needs."""
    view, now = ctx.view, int(ctx.environment.time)
    if outcome.code == Code.OK:
        delete(ctx, number, row)
        ctx.emit(Executed(number))
        return
    if outcome.code in _HELD_BACK:
        _replace_needs(view, number, attempt.needs)
        place_holds(ctx, number, attempt.reclaims)
    if item := _find_item(ctx, number, row):
        ITEM_REQUESTS.put(view, ITEM_REQUESTS.key(number), ItemRequest(item.source, item.number))
        item.note_approvals(view, attempt.signers)
    was_due = _find_due(row)
    if outcome.code == ControlsError.WAIT:
        signed_at = row.signed_at or now
        ready_at = signed_at + attempt.wait
        row = replace(row, signed_at=signed_at, ready_at=ready_at, expires=ready_at + OPEN_SECONDS)
    elif outcome.code == ControlsError.SIGNATURES:
        row = replace(row, signed_at=0, ready_at=0)
    elif row.ready_at <= now:
        row = replace(row, ready_at=0)
    if not row.job or _find_due(row) != was_due:
        if row.job:
            sched.unschedule(ctx, row.job)
        row = replace(row, job=sched.schedule(ctx, ((), (execute.instruction(number),)), (), _find_due(row)))
    REQUESTS.put(view, REQUESTS.key(number), replace(row, code=outcome.code))
    ctx.emit(Pending(number, outcome.code, row.ready_at, *summarise_needs(attempt.needs)))


def _find_due(row: Request) -> int:
    return row.ready_at or row.expires


def _replace_needs(view: View, number: int, needs: list[Need]) -> None:
    for key, _ in list(NEEDS.scan(view, number))[len(needs) :]:
        NEEDS.delete(view, key)
    for position, need in enumerate(needs):
        NEEDS.put(view, NEEDS.key(number, position), need)


def delete(ctx: Context, number: int, row: Request) -> None:
    """Delete a request with everything that belongs to it."""
    REQUESTS.delete(ctx.view, REQUESTS.key(number))
    if ControlsRules.of(ctx).one_queue:
        ITEM_REQUESTS.delete(ctx.view, ITEM_REQUESTS.key(number))
        for key, _ in list(VOTES_AGAINST.scan(ctx.view, number)):
            VOTES_AGAINST.delete(ctx.view, key)
    free_holds(ctx, number)
    _replace_needs(ctx.view, number, [])
    delete_program(ctx.view, PROGRAMS, number)
    if row.job:
        sched.unschedule(ctx, row.job)
