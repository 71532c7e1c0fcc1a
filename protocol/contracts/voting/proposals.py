"""The life of a proposal: made, signed for, put to the vote, decided, and run.

What comes due runs as a job of this contract; every step that a job takes anybody may take too, so nothing
waits for the chain's own clock. A program that fails leaves its reason and is tried again.
"""

from typing import Annotated, Final, TypeAlias

from protocol import codec, crypto
from protocol.codec import Value
from protocol.contracts import sched
from protocol.contracts.members.records import MemberId, MemberStatus, find_by_account, get_by_account
from protocol.contracts.members.roles import grant_role
from protocol.contracts.shares.records import CLASS
from protocol.contracts.stored import PROGRAM, delete_program, load_program, read_template, save_program
from protocol.contracts.voting import dormant_voters, rolls
from protocol.contracts.voting.counting import is_counting, make_result, make_successor
from protocol.contracts.voting.deadlines import call_later, find_end
from protocol.contracts.voting.deposits import settle_deposit, take_deposit
from protocol.contracts.voting.dissent import begin_leaving, carry_terms, freeze_terms, have_too_many_left
from protocol.contracts.voting.elections import CandidateId, ElectionTerms, open_election
from protocol.contracts.voting.errors import VotingError
from protocol.contracts.voting.hearings import check_hearing, keep_hearing
from protocol.contracts.voting.issued_tokens import ISSUED, Issued, have_clerks_failed
from protocol.contracts.voting.policies import may_call
from protocol.contracts.voting.priorities import OPTIONS_MAX, Credits, OptionName, open_priorities
from protocol.contracts.voting.records import (
    BY_PROPOSER,
    COUNTER,
    FROZEN,
    ID,
    OPEN_PER_MEMBER_MAX,
    PROGRAMS,
    PROPOSALS,
    SPONSORS,
    TRIES_MAX,
    AllowedMethod,
    Counter,
    Policy,
    Proposal,
    ProposalId,
    ProposalKind,
    ProposalState,
    ProposalType,
    Sponsor,
    State,
    TextHash,
    Title,
    Weight,
    get_counter,
    get_frozen,
    get_policy,
    get_proposal,
    get_tally,
    get_threshold,
    put_proposal,
)
from protocol.contracts.voting.repeat_proposals import (
    check_cooldown,
    drop_calls,
    keep_calls,
    list_calls,
    move_calls,
)
from protocol.contracts.voting.rules import VotingRules
from protocol.contracts.voting.secret_records import (
    POLLS,
    Poll,
    SecretError,
    find_poll,
    find_secrecy,
    make_secret,
)
from protocol.contracts.voting.tallies import closing_time
from protocol.contracts.voting.vetoes import object_to
from protocol.contracts.voting.weights import compute_electorate
from protocol.elections.decision import Outcome as Decision
from protocol.elections.decision import decide
from protocol.errors import Code
from protocol.params import PAUSE_EXIT_SECONDS_MAX
from protocol.types import Address
from protocol.vm.context import Context, Environment, fail
from protocol.vm.contract import GOV, Owner, Signed
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.execute import Outcome, run_stored
from protocol.vm.kinds import Data
from protocol.vm.program import Call
from protocol.vm.records import AtMost, Inline, replace
from protocol.vm.values import Hash, Time, Uint8, Uint32
from protocol.vm.view import View

RETRY_SECONDS: Final = 3_600
AFTERWARDS_GAS: Final = 20_000
"""Kept back from a program that a job runs: how it ended is written, and the next try is scheduled."""
NO_PROGRAM: Final = bytes(32)

ProposedProgram: TypeAlias = Annotated[
    bytes, Data("program or nothing", 0, PROGRAM.high), "canonical bytes; empty: none"
]


_DECISIONS: Final = {
    Decision.PASSED: ProposalState.PASSED,
    Decision.REJECTED: ProposalState.REJECTED,
    Decision.NO_QUORUM: ProposalState.NO_QUORUM,
}


@event(ID, 4, zh="{proposer}已提出{proposal}")
class Proposed(EventRecord):
    """A member proposes something."""

    proposal: ProposalId
    proposer: MemberId
    program_hash: Hash


@event(ID, 5, zh="{proposal}：{state}（{time}）")
class Changed(EventRecord):
    """A proposal is in another state."""

    proposal: ProposalId
    state: State
    time: Annotated[Time, "of what comes next; 0: nothing"]


@event(ID, 6, zh="{proposal}已有{tries}次没能执行：{code}")
class RunFailed(EventRecord):
    """The program of a proposal that passed has failed."""

    proposal: ProposalId
    code: Uint32
    tries: Uint8


# --- before the vote


@method(ID, 2, Owner("account"), gas=100, zh="提出提案{title}（{type}）。通过后办理：{program}")
def propose(
    ctx: Context,
    account: Address,
    type_: ProposalType,
    title: Title,
    document: TextHash,
    program: ProposedProgram,
) -> ProposalId:
    """Submit a proposal; returns its number.

    Rules: 1. by an active member with few open proposals. 2. the program calls only what the type may, for
        the co-op and nobody else; holders of a class of shares decide on that class. 3. what was refused
        waits for its cooldown. 4. electorate and weights are those after the block before this one.
    """
    return _propose(ctx, account, type_, title, document, program)


@method(
    ID, 23, Owner("account"), gas=100, zh="提出提案{title}（{type}），{hearing}申辩。通过后办理：{program}"
)
def call_hearing(
    ctx: Context,
    account: Address,
    type_: ProposalType,
    title: Title,
    document: TextHash,
    program: ProposedProgram,
    hearing: Annotated[Time, "inside the discussion, with the notice of the type"],
) -> ProposalId:
    """Submit a proposal about a person who is first given a hearing; returns its number.

    Rules: 1. those of `propose`. 2. the type asks for a hearing, and gets a document and a time inside the
        discussion, with the notice that it gives.
    """
    return _propose(ctx, account, type_, title, document, program, hearing=hearing)


@method(
    ID,
    13,
    Owner("account"),
    gas=100,
    zh="提出选举{title}（{type}）：选{seats}位{role}，任期{term}，按{method}计票",
)
def call_election(
    ctx: Context,
    account: Address,
    type_: ProposalType,
    title: Title,
    document: TextHash,
    terms: Inline[ElectionTerms],
) -> ProposalId:
    """Propose an election in which members fill a role; returns the proposal number.

    Rules: 1. those of `propose`. 2. the type may give offices, a member has one vote, nothing is sealed, and
        one reading decides.
    """
    policy = get_policy(ctx.view, type_)
    if AllowedMethod(grant_role.contract, grant_role.id) not in policy.methods:
        fail(VotingError.NOT_ALLOWED, "voting.election", grant_role.contract, grant_role.id)
    is_plain = not (policy.sealed or policy.early or policy.two_readings)
    if policy.weight != Weight.A_MEMBER_ONE_VOTE or not is_plain or not policy.discussion:
        fail(VotingError.NOT_ALLOWED, "voting.election_policy", Weight.A_MEMBER_ONE_VOTE, policy.weight)
    number = _propose(ctx, account, type_, title, document, b"", ProposalKind.ELECTION)
    open_election(ctx.view, number, terms)
    return number


@method(
    ID, 18, Owner("account"), gas=100, zh="请社员为{title}排序（{type}），每人{credits}点。选项：{options}"
)
def call_priorities(
    ctx: Context,
    account: Address,
    type_: ProposalType,
    title: Title,
    document: TextHash,
    options: Annotated[tuple[OptionName, ...], AtMost(OPTIONS_MAX, 2)],
    credits_: Annotated[Credits, "of each member"],
) -> ProposalId:
    """Ask members to rank options; returns the number of the proposal.

    Rules: 1. those of `propose`. 2. a member has one vote, nothing is sealed, nothing ends early, and one
        reading decides.
    """
    policy = get_policy(ctx.view, type_)
    if policy.weight != Weight.A_MEMBER_ONE_VOTE or policy.sealed or policy.early or policy.two_readings:
        fail(VotingError.NOT_ALLOWED, "voting.priorities_policy", Weight.A_MEMBER_ONE_VOTE, policy.weight)
    if find_secrecy(ctx.view, type_) is not None:
        fail(SecretError.NOT_FOR_SECRET, "voting.priorities_policy")
    number = _propose(ctx, account, type_, title, document, b"", ProposalKind.PRIORITIES)
    open_priorities(ctx.view, number, options, credits_)
    return number


@method(ID, 17, Signed(), gas=200, zh="按{proposal}的选票，递补{candidate}空出的名额")
def countback(ctx: Context, proposal: ProposalId, candidate: CandidateId) -> CandidateId | None:
    """Fill the seat of an elected candidate who has left the role; returns the successor, or nil while the
    count is in progress. Open to all.

    Returns: None while it is counted; the chain goes on with it. What it goes on with and cannot end, as the
        seat is taken again or nobody is left for it, it does not try again.
    """
    if ctx.environment.job is None:
        return _fill_seat(ctx, proposal, candidate)
    found: list[int | None] = []
    failure = ctx.attempt(ctx.view.gas_limit, lambda: found.append(_fill_seat(ctx, proposal, candidate)))
    if failure is not None:
        ctx.emit(RunFailed(proposal, code=int(failure.code), tries=0))
        return None
    return found.pop()


def _fill_seat(ctx: Context, number: int, leaver: int) -> int | None:
    is_begun = is_counting(ctx.view, number)
    found = make_successor(ctx, number, leaver)
    if found is None:
        _count_later(ctx, countback.instruction(number, leaver), is_begun=is_begun)
        return None
    raw, successor = found
    outcome = _run_as_coop(ctx, number, raw)
    if outcome.code != Code.OK:
        fail(outcome.code, "voting.countback", None, successor)
    return successor


def _propose(
    ctx: Context,
    account: Address,
    proposal_type: int,
    title: str,
    document: bytes,
    program: bytes,
    kind: int = ProposalKind.PROGRAM,
    hearing: int = 0,
) -> int:
    view, environment = ctx.view, ctx.environment
    policy = get_policy(view, proposal_type)
    check_hearing(ctx, policy, document, hearing)
    member, record = get_by_account(view, account)
    if record.status != MemberStatus.ACTIVE:
        fail(VotingError.NOT_ELIGIBLE, "voting.proposer", MemberStatus.ACTIVE, record.status)
    count = sum([1 for _ in PROPOSALS.scan_index(view, BY_PROPOSER, member)])
    if count >= OPEN_PER_MEMBER_MAX:
        fail(VotingError.OPEN_PROPOSALS, "voting.open_proposals", OPEN_PER_MEMBER_MAX, count + 1)
    calls = _check_program(ctx, proposal_type, policy, program)
    check_cooldown(ctx, calls, policy.cooldown)
    snapshot = int(environment.height) - 1
    proposal = Proposal(
        proposal_type,
        title,
        document,
        program_hash=crypto.sha256(program) if program else NO_PROGRAM,
        calls=len(calls),
        proposer=member,
        snapshot=snapshot,
        electorate=compute_electorate(view, policy, snapshot),
        created_day=environment.day,
        ends=int(environment.time) + policy.window,
        kind=kind,
    )
    secrecy = find_secrecy(view, proposal_type)
    if secrecy is not None:
        policy = make_secret(policy)
    number = _add(ctx, proposal, policy, program)
    if secrecy is not None:
        POLLS.put(view, POLLS.key(number), Poll(secrecy.clerks))
        if VotingRules.of(ctx).counts_issued_tokens:
            ISSUED.put(view, ISSUED.key(number), Issued())
    freeze_terms(view, number, proposal_type)
    keep_calls(view, number, calls)
    if policy.deposit:
        take_deposit(ctx, number, account, policy)
    ctx.emit(Proposed(number, proposer=member, program_hash=proposal.program_hash))
    if hearing:
        keep_hearing(ctx, number, document, hearing)
    if policy.sponsors:
        call_later(ctx, close.instruction(number), proposal.ends)
    else:
        _open(ctx, number, proposal, policy)
    return number


def _add(ctx: Context, proposal: Proposal, policy: Policy, program: bytes) -> int:
    view = ctx.view
    number = COUNTER.count_up(view, "proposals")
    FROZEN.put(view, FROZEN.key(number), policy)
    put_proposal(view, number, proposal)
    if program:
        save_program(view, PROGRAMS, number, program)
    return number


def _check_program(ctx: Context, proposal_type: int, policy: Policy, program: bytes) -> tuple[bytes, ...]:
    """Check what a program may call; returns a digest of each of its calls."""
    if not program:
        return ()
    template = read_template(ctx, program, 0)
    if template.parameters:
        fail(VotingError.NOT_ALLOWED, "voting.no_parameters", 0, len(template.parameters))
    for step in template.program:
        if not isinstance(step, Call):
            continue
        if not may_call(ctx.view, proposal_type, policy, step.contract.id, step.method):
            fail(VotingError.NOT_ALLOWED, "voting.method", step.contract.name, step.method.name)
        for field, value in zip(step.method.arguments, step.arguments, strict=True):
            if policy.weight == Weight.SHARES and field.kind is CLASS and value != policy.share_class:
                fail(VotingError.NOT_ALLOWED, "voting.share_class", policy.share_class)
    return list_calls(template)


@method(ID, 3, Owner("account"), gas=40, zh="联名提议表决{proposal}")
def sponsor(ctx: Context, account: Address, proposal: ProposalId) -> Uint32:
    """Sign the petition for a proposal; returns the number of signatures.

    A petition is this: a text and signatures, and with enough of them a proposal that is discussed by itself.
    Who is a member on that day decides on it, as signing may take long.
    """
    view = ctx.view
    row, policy = get_proposal(view, proposal), get_frozen(view, proposal)
    if row.state != ProposalState.DRAFT or ctx.environment.time >= row.ends:
        fail(VotingError.STATE, "voting.draft", ProposalState.DRAFT, row.state)
    member, record = get_by_account(view, account)
    if record.status != MemberStatus.ACTIVE:
        fail(VotingError.NOT_ELIGIBLE, "voting.sponsor", MemberStatus.ACTIVE, record.status)
    key = SPONSORS.key(proposal, member)
    if SPONSORS.get(view, key) is not None:
        fail(VotingError.SPONSORED, "voting.sponsor_once", None, member)
    SPONSORS.put(view, key, Sponsor())
    row = replace(row, sponsors=row.sponsors + 1)
    put_proposal(view, proposal, row)
    if row.sponsors >= policy.sponsors:
        _open(ctx, proposal, _renew(ctx, row, policy), policy)
    return row.sponsors


def _renew(ctx: Context, proposal: Proposal, policy: Policy) -> Proposal:
    """Return a proposal with those who are members now for its electorate."""
    snapshot = int(ctx.environment.height) - 1
    electorate = compute_electorate(ctx.view, policy, snapshot)
    return replace(proposal, snapshot=snapshot, electorate=electorate, created_day=ctx.environment.day)


def _open(ctx: Context, number: int, proposal: Proposal, policy: Policy) -> None:
    starts = int(ctx.environment.time) + policy.discussion
    ends = find_end(ctx, starts + policy.voting)
    opened = replace(proposal, state=ProposalState.OPEN, starts=starts, ends=ends, first_end=ends)
    if VotingRules.of(ctx).exact_quorum:
        opened = rolls.begin_roll(ctx.view, policy, opened)
    put_proposal(ctx.view, number, opened)
    dormant_voters.begin_list(ctx, number)
    if _is_preparing(ctx.view, number, policy, opened):
        _count_later(ctx, close.instruction(number), is_begun=False)
    else:
        call_later(ctx, close.instruction(number), closing_time(opened, policy))
    ctx.emit(Changed(number, ProposalState.OPEN, time=starts))


def _is_preparing(view: View, number: int, policy: Policy, proposal: Proposal) -> bool:
    """Return whether the roll of a vote, or its list of dormant members, needs another run."""
    return rolls.is_roll_unfinished(view, policy, proposal) or dormant_voters.is_list_unfinished(view, number)


@method(ID, 4, Owner("account"), gas=40, pause_seconds_max=0, zh="撤回{proposal}")
def withdraw(ctx: Context, account: Address, proposal: ProposalId) -> bool:
    """Withdraw a proposal before voting starts."""
    view, now = ctx.view, ctx.environment.time
    row = get_proposal(view, proposal)
    if find_by_account(view, account) != row.proposer:
        fail(VotingError.NOT_ELIGIBLE, "voting.proposer", row.proposer, account)
    if not row.is_undecided or (row.state == ProposalState.OPEN and now >= row.starts):
        fail(VotingError.STATE, "voting.withdraw", ProposalState.DRAFT, row.state)
    _end(ctx, proposal, row, ProposalState.WITHDRAWN)
    return True


# --- the decision


@method(ID, 7, Signed(), gas=60, pause_seconds_max=0, zh="结束{proposal}的表决并计票")
def close(ctx: Context, proposal: ProposalId) -> State:
    """Determine the outcome of a vote that has ended; returns the state. Open to all.

    Rules: 1. a roll and a list of dormant members are finished first, a run at a time. 2. a draft whose time
    is over lapses.
    """
    view, now = ctx.view, int(ctx.environment.time)
    row, policy = get_proposal(view, proposal), get_frozen(view, proposal)
    if row.state == ProposalState.OPEN:
        if dormant_voters.is_list_unfinished(view, proposal):
            dormant_voters.continue_list(view, proposal, policy, row)
            members = 0  # one run does one of the two
        else:
            members = rolls.RUN_MEMBERS
        counted = rolls.count_roll(view, policy, row, members)
        if _is_preparing(view, proposal, policy, row):
            _count_later(ctx, close.instruction(proposal), is_begun=True)
            return ProposalState.OPEN
        if counted != row:
            row = counted
            put_proposal(view, proposal, row)
    due = closing_time(row, policy) if row.state == ProposalState.OPEN else row.ends
    if not row.is_undecided or now < due:
        return _wait(ctx, row, close.instruction(proposal), due)
    if row.state == ProposalState.DRAFT:
        return _end(ctx, proposal, row, ProposalState.LAPSED)
    tally = get_tally(view, proposal).total
    state = _DECISIONS[decide(tally, row.electorate, get_threshold(view, proposal, policy, row))]
    if (poll := find_poll(view, proposal)) and have_clerks_failed(view, proposal, poll):
        state = ProposalState.REJECTED
    if state != ProposalState.PASSED:
        return _end(ctx, proposal, row, state)
    ready = now + policy.timelock
    passed = replace(row, state=ProposalState.PASSED, ready=ready, expires=ready + policy.window)
    put_proposal(view, proposal, passed)
    settle_deposit(ctx, proposal, is_lost=False)
    ctx.emit(Changed(proposal, ProposalState.PASSED, time=ready))
    if policy.timelock:
        call_later(ctx, execute.instruction(proposal), ready)
        return ProposalState.PASSED
    return _run(ctx, proposal, passed, policy)


def _wait(ctx: Context, proposal: Proposal, instruction: Value, due: int) -> int:
    """Refuse a call that is not due; a job that came early, as the vote was extended, is scheduled again."""
    goes_on = proposal.is_undecided or proposal.state == ProposalState.PASSED
    if ctx.environment.job is None:
        if goes_on:
            fail(VotingError.TOO_EARLY, "voting.due", due, ctx.environment.time)
        fail(VotingError.STATE, "voting.close", ProposalState.OPEN, proposal.state)
    if goes_on and due > ctx.environment.time:
        call_later(ctx, instruction, due)
    return proposal.state


@method(ID, 10, Owner("account"), gas=100, pause_seconds_max=0, zh="要求叫停{proposal}")
def veto(ctx: Context, account: Address, proposal: ProposalId) -> bool:
    """Object to a passed proposal not yet run, as officer or member; returns whether it is vetoed."""
    row, policy = get_proposal(ctx.view, proposal), get_frozen(ctx.view, proposal)
    is_stopped = object_to(ctx, account, proposal, row, policy)
    if is_stopped:
        _end(ctx, proposal, row, ProposalState.VETOED)
    return is_stopped


@method(
    ID,
    21,
    Owner("account"),
    gas=200,
    pause_seconds_max=PAUSE_EXIT_SECONDS_MAX,
    zh="因反对{proposal}而退社，退回全部可用股金",
)
def leave(ctx: Context, account: Address, proposal: ProposalId) -> State:
    """Leave with all unpledged shares over a passed proposal one voted against; returns its state."""
    member, raw = begin_leaving(ctx, account, proposal)
    if raw:
        outcome = _run_as_coop(ctx, proposal, raw)
        if outcome.code != Code.OK:
            fail(outcome.code, "voting.leave", None, member)
    row = get_proposal(ctx.view, proposal)
    if have_too_many_left(ctx.view, proposal, row):
        return _end(ctx, proposal, row, ProposalState.REJECTED)
    return ProposalState.PASSED


def _end(ctx: Context, number: int, proposal: Proposal, state: int) -> int:
    """Write a state after which nothing comes, and settle the deposit."""
    ended = proposal
    if state != ProposalState.LAPSED and proposal.state == ProposalState.OPEN:
        ended = replace(proposal, ends=min(proposal.ends, int(ctx.environment.time)))
    put_proposal(ctx.view, number, replace(ended, state=state))
    drop_calls(
        ctx,
        number,
        is_refused=state in (ProposalState.REJECTED, ProposalState.NO_QUORUM, ProposalState.VETOED),
    )
    delete_program(ctx.view, PROGRAMS, number)
    settle_deposit(ctx, number, is_lost=state in (ProposalState.NO_QUORUM, ProposalState.LAPSED))
    ctx.emit(Changed(number, state, time=0))
    return state


# --- the run


@method(ID, 9, Signed(), gas=100, zh="执行{proposal}")
def execute(ctx: Context, proposal: ProposalId) -> State:
    """Execute a passed proposal once it is due; returns the state. Open to all."""
    row, policy = get_proposal(ctx.view, proposal), get_frozen(ctx.view, proposal)
    now = ctx.environment.time
    if row.state not in (ProposalState.PASSED, ProposalState.COUNTING) or now < row.ready:
        return _wait(ctx, row, execute.instruction(proposal), row.ready)
    if now > row.expires and row.state == ProposalState.PASSED:
        return _end(ctx, proposal, row, ProposalState.LAPSED)
    return _run(ctx, proposal, row, policy)


def _run(ctx: Context, number: int, proposal: Proposal, policy: Policy) -> int:
    """Run a program as the co-op. It is marked as executed before, so it runs once."""
    view, outer = ctx.view, ctx.environment
    if policy.two_readings and proposal.reading == 1:
        return _read_again(ctx, number, proposal, policy)
    if proposal.kind == ProposalKind.ELECTION:
        counted = make_result(ctx, number)
        if counted is None:
            return _count_on(ctx, number, proposal)
        raw = counted
    else:
        raw = load_program(view, PROGRAMS, number)
        assert not raw or crypto.sha256(raw) == proposal.program_hash, "it runs what was voted on"
    put_proposal(view, number, replace(proposal, state=ProposalState.EXECUTED))
    if not raw:
        ctx.emit(Changed(number, ProposalState.EXECUTED, time=0))
        return ProposalState.EXECUTED
    outcome = _run_as_coop(ctx, number, raw)
    if outcome.code == Code.OK:
        delete_program(view, PROGRAMS, number)
        drop_calls(ctx, number, is_refused=False)
        ctx.emit(Changed(number, ProposalState.EXECUTED, time=0))
        return ProposalState.EXECUTED
    is_paused = outcome.code == Code.PAUSED and VotingRules.of(ctx).waits_for_pauses
    tries = proposal.tries if is_paused else min(proposal.tries + 1, 255)
    put_proposal(view, number, replace(proposal, state=ProposalState.PASSED, tries=tries, code=outcome.code))
    ctx.emit(RunFailed(number, outcome.code, tries))
    again = int(outer.time) + RETRY_SECONDS
    may_schedule = outer.job is None or not outer.job.has_scheduled
    if tries < TRIES_MAX and again <= proposal.expires and may_schedule:
        call_later(ctx, execute.instruction(number), again)
    return ProposalState.PASSED


def _count_on(ctx: Context, number: int, proposal: Proposal) -> int:
    """Say that an election is counted, over several runs; what was begun in its window comes to its end."""
    is_begun = proposal.state == ProposalState.COUNTING
    if not is_begun:
        put_proposal(ctx.view, number, replace(proposal, state=ProposalState.COUNTING))
        ctx.emit(Changed(number, ProposalState.COUNTING, time=ctx.environment.time + 1))
    _count_later(ctx, execute.instruction(number), is_begun=is_begun)
    return ProposalState.COUNTING


def _count_later(ctx: Context, instruction: Value, *, is_begun: bool) -> None:
    """Schedule the next run of a count, unless a member calls and it has its job already."""
    if ctx.environment.job is not None or not is_begun:
        sched.schedule_continuation(ctx, ((), (instruction,)), at_once=VotingRules.of(ctx).continues_at_once)


def _run_as_coop(ctx: Context, number: int, raw: bytes) -> Outcome:
    """Run a program with the authority of the co-op, in the name of a proposal."""
    newest = _set_running(ctx, number)
    inner = ctx.environment.enter(crypto.sha256(codec.encode(("proposal", number))), (), GOV.name)
    outcome = _run_within(ctx, inner, raw)
    assert newest == _set_running(ctx, 0), "no program makes proposals"
    return outcome


def _run_within(ctx: Context, inner: Environment, raw: bytes) -> Outcome:
    """Run a program; one that uses up the gas of its job leaves enough to write down that it did."""
    view = ctx.view
    limit = view.gas_limit
    if ctx.environment.job is not None:
        view.gas_limit = max(view.gas_used, limit - AFTERWARDS_GAS)
    outcome = run_stored(view, ctx.registry, inner, raw)
    view.gas_limit = limit
    return outcome


def _set_running(ctx: Context, number: int) -> int:
    counter = get_counter(ctx.view)
    assert counter.proposals, "there is a proposal"
    COUNTER.put(ctx.view, COUNTER.key(), Counter(counter.proposals, running=number))
    return counter.proposals


def _read_again(ctx: Context, number: int, proposal: Proposal, policy: Policy) -> int:
    """Put what has passed its first reading to a second vote, of those who are members now."""
    view = ctx.view
    raw = load_program(view, PROGRAMS, number)
    second = replace(_renew(ctx, proposal, policy), reading=2)
    again = _add(ctx, second, policy, raw)
    carry_terms(view, again, number)
    move_calls(view, number, again)
    put_proposal(view, number, replace(proposal, state=ProposalState.EXECUTED))
    delete_program(view, PROGRAMS, number)
    ctx.emit(Changed(number, ProposalState.EXECUTED, time=0))
    ctx.emit(Proposed(proposal=again, proposer=proposal.proposer, program_hash=proposal.program_hash))
    _open(ctx, again, second, policy)
    return ProposalState.EXECUTED
