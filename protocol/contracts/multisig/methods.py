"""Methods of multisig: proposing, approving, cancelling and running a pending program."""

from typing import Annotated

from protocol import codec, crypto
from protocol.contracts import activity, auth, policies
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.letters import drop_desk
from protocol.contracts.members.roles import guards_delayed
from protocol.contracts.multisig.errors import MultisigError
from protocol.contracts.multisig.records import (
    COUNTER,
    ID,
    PENDINGS,
    PROGRAMS,
    RULES,
    SETTINGS,
    UNDER_RULE,
    Delay,
    Most,
    Pending,
    PendingId,
    PendingState,
    Rule,
    Settings,
    State,
    Tier,
    get_settings,
)
from protocol.contracts.multisig.rule_limits import add_use, check_room, sum_amounts
from protocol.contracts.multisig.rules import MultisigRules
from protocol.contracts.multisig.signers import check_signer, find_rule, get_policy, is_met, match_rule
from protocol.contracts.policies import Policy
from protocol.contracts.stored import ProgramBytes, delete_program, load_program, read_template, save_program
from protocol.errors import CallFailed, Code, Rejected
from protocol.params import PENDING_APPROVALS_MAX, PENDING_SECONDS_MAX, PROGRAM_NESTING_MAX
from protocol.types import Address, Hash32
from protocol.vm.context import Context, Environment, fail
from protocol.vm.contract import Owner, Signed
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.execute import Outcome as RunOutcome
from protocol.vm.execute import run_stored
from protocol.vm.records import Inline, Record, replace
from protocol.vm.values import Hash, Time, Uint16, Uint32


class Outcome(Record):
    """What became of a pending program in a call."""

    state: State
    code: Annotated[Uint32, "why the run failed; 0: it did not"] = 0


class NewPending(Record):
    """The number of a new pending program, and what became of it."""

    pending: PendingId
    outcome: Inline[Outcome]


@event(ID, 1, zh="{proposer}已为{account}提出{pending}号待签事项")
class Proposed(EventRecord):
    """A program waits for signers."""

    pending: PendingId
    account: Address
    proposer: Address
    hash: Hash


@event(ID, 2, zh="{signer}已同意{pending}号待签事项")
class Approved(EventRecord):
    """A signer approved a program."""

    pending: PendingId
    account: Address
    signer: Address


@event(ID, 3, zh="{signer}已撤回对{pending}号待签事项的同意")
class Revoked(EventRecord):
    """A signer took an approval back."""

    pending: PendingId
    account: Address
    signer: Address


@event(ID, 4, zh="{pending}号待签事项{state}")
class Closed(EventRecord):
    """A program was executed or cancelled, has expired or is void."""

    pending: PendingId
    account: Address
    state: State


@event(ID, 5, zh="{pending}号待签事项没有办成，可以再试：{code}")
class RunFailed(EventRecord):
    """An approved program failed and stays open."""

    pending: PendingId
    account: Address
    code: Uint32
    failed_instruction: Uint16 | None


@event(ID, 6, zh="{pending}号待签事项已签齐，{ready_at}起可以执行")
class Met(EventRecord):
    """The policy is met and the delay runs."""

    pending: PendingId
    account: Address
    ready_at: Time


# --- methods


@method(ID, 1, Owner("proposer"), gas=800, zh="为{account}提出并同意待签事项：{program}")
def propose(
    ctx: Context,
    proposer: Address,
    account: Address,
    program: Annotated[ProgramBytes, "canonical bytes; actor 0 is the account"],
    expires: Annotated[Time, "last second"],
) -> NewPending:
    """Propose and approve a program on behalf of an account; returns its number and outcome."""
    view, time = ctx.view, int(ctx.environment.time)
    policy, version = get_policy(view, account)
    template = read_template(ctx, program, 1)
    matched = match_rule(ctx, account, template)
    if matched is not None:
        under, rule = matched
        policy = policies.read_policy(rule.policy)
    check_signer(ctx, policy, proposer)
    if template.parameters:
        fail(MultisigError.TERMS, "multisig.no_parameters")
    if not time < expires <= time + PENDING_SECONDS_MAX:
        fail(MultisigError.TERMS, "multisig.expires", PENDING_SECONDS_MAX, expires - time)
    number = COUNTER.count_up(view, "pendings")
    if matched is not None:
        UNDER_RULE.put(view, UNDER_RULE.key(number), under)
    digest = Hash32(crypto.sha256(program))
    save_program(view, PROGRAMS, number, program)
    ctx.emit(Proposed(number, account, proposer, hash=digest))
    row = Pending(
        account,
        hash=digest,
        policy_version=version,
        proposer=proposer,
        approvals=(proposer,),
        created=time,
        expires=expires,
    )
    return NewPending(number, _proceed(ctx, number, row, policy))


@method(ID, 2, Owner("signer"), gas=800, zh="同意{pending}号待签事项")
def approve(
    ctx: Context, signer: Address, pending: PendingId, hash_: Annotated[Hash, "of the program that was read"]
) -> Outcome:
    """Approve a program; it runs as soon as the approvals satisfy the policy."""
    row, policy = _find_open(ctx, pending)
    if policy is None:
        return _close(ctx, pending, row)
    check_signer(ctx, policy, signer)
    if hash_ != row.hash:
        fail(MultisigError.OTHER_PROGRAM, "multisig.hash", row.hash, hash_)
    if signer in row.approvals:
        fail(MultisigError.APPROVED_ALREADY, "multisig.approved", None, signer)
    if len(row.approvals) >= PENDING_APPROVALS_MAX:
        fail(Code.LIMIT, "multisig.approvals", PENDING_APPROVALS_MAX, len(row.approvals) + 1)
    ctx.emit(Approved(pending, row.account, signer))
    return _proceed(ctx, pending, replace(row, approvals=(*row.approvals, signer)), policy)


@method(ID, 3, Owner("signer"), gas=800, pause_seconds_max=0, zh="撤回对{pending}号待签事项的同意")
def revoke(ctx: Context, signer: Address, pending: PendingId) -> Outcome:
    """Revoke an approval."""
    row, policy = _find_open(ctx, pending)
    if policy is None:
        return _close(ctx, pending, row)
    if ctx.grant or signer not in row.approvals:
        fail(MultisigError.NOT_APPROVED, "multisig.approved", None, signer)
    row = replace(row, approvals=tuple([a for a in row.approvals if a != signer]))
    if not _is_enough(ctx, row, policy):
        row = replace(row, ready_at=0)
    PENDINGS.put(ctx.view, PENDINGS.key(pending), row)
    ctx.emit(Revoked(pending, row.account, signer))
    return Outcome(PendingState.OPEN)


@method(ID, 4, Owner("signer"), gas=800, pause_seconds_max=0, zh="取消{pending}号待签事项")
def cancel(ctx: Context, signer: Address, pending: PendingId) -> Outcome:
    """Cancel a program, as its proposer, the account itself, the guardian of a role that it is waiting for,
    or any signer if the account allows a veto.
    """
    row, policy = _find_open(ctx, pending)
    if policy is None:
        return _close(ctx, pending, row)
    is_guardian = not ctx.grant and guards_delayed(ctx.view, signer, row.account)
    if not is_guardian and (ctx.grant or signer not in (row.proposer, row.account)):
        settings = get_settings(ctx.view, row.account)
        if not settings.veto:
            fail(MultisigError.NOT_SIGNER, "multisig.veto", None, signer)
        check_signer(ctx, policy, signer)
    return _close(ctx, pending, replace(row, state=PendingState.CANCELLED))


@method(ID, 5, Owner("signer"), gas=800, zh="执行{pending}号待签事项")
def execute(ctx: Context, signer: Address, pending: PendingId) -> Outcome:
    """Run an approved program whose delay is over, or whose last run failed."""
    row, policy = _find_open(ctx, pending)
    if policy is None:
        return _close(ctx, pending, row)
    check_signer(ctx, policy, signer)
    if not _is_enough(ctx, row, policy):
        fail(MultisigError.NOT_READY, "multisig.policy", None, pending)
    if ctx.environment.time < row.ready_at:
        fail(MultisigError.NOT_READY, "multisig.delay", row.ready_at, ctx.environment.time)
    return _proceed(ctx, pending, row, policy)


@method(ID, 6, Owner("account"), gas=20, zh="修改{account}的共同签名办法")
def configure(ctx: Context, account: Address, settings: Inline[Settings]) -> bool:
    """Set an account's approval settings, which apply in addition to its policy."""
    if ctx.grant:
        fail(MultisigError.NOT_SIGNER, "multisig.signs_itself", None, account)
    SETTINGS.put(ctx.view, SETTINGS.key(account), settings)
    return True


@method(ID, 8, Owner("account"), gas=400, zh="为{contract}.{method}设定第{tier}档签名规则，限{most}以内")
def set_rule(
    ctx: Context,
    account: Address,
    contract: Uint16,
    method: Uint16,
    tier: Tier,
    most: Most,
    delay: Delay,
    policy: Annotated[auth.PolicyValue | None, "nil: no such tier any more"],
) -> bool:
    """Set the approval rule for programs that call only one method; pending ones become void."""
    if ctx.grant:
        fail(MultisigError.NOT_SIGNER, "multisig.signs_itself", None, account)
    view, key = ctx.view, RULES.key(account, contract, method, tier)
    kept = auth.POLICIES.get(view, auth.POLICIES.key(account))
    if kept is None:
        fail(MultisigError.POLICY_UNKNOWN, "multisig.policy", None, account)
    if policy is None:
        RULES.delete(view, key)
    else:
        if (contract, method) not in ctx.registry.methods:
            fail(Code.UNKNOWN_METHOD, "multisig.method", None, method)
        try:
            policies.read_policy(policy)
        except Rejected as rejected:
            fail(rejected.code, "multisig.policy", None, rejected.detail)
        RULES.put(view, key, Rule(most, delay, policy))
    ctx.emit(auth.PolicySet(account, auth.replace_policy(view, account, kept.policy)))
    return True


@method(ID, 7, Signed(), gas=400, zh="公开{account}的签名规则：{policy}")
def reveal(ctx: Context, account: Address, policy: auth.PolicyValue) -> bool:
    """Reveal the policy from which an address was derived, so that its signers are known."""
    try:
        policies.read_policy(policy)
    except Rejected as rejected:
        fail(rejected.code, "multisig.policy", None, rejected.detail)
    if policies.compute_address(policy) != account:
        fail(Code.POLICY_UNMET, "multisig.policy_of_address", None, account)
    if auth.ACCOUNT.get(ctx.view, auth.ACCOUNT.key(account)) is None:
        fail(Code.NO_ACCOUNT, "multisig.account", None, account)
    auth.keep_reveals(ctx.view, (account,), ((0, policy),))
    return True


# --- what happens to a pending program


def _find_open(ctx: Context, number: int) -> tuple[Pending, Policy | None]:
    """Return a program that is open and its account's policy; None when it has expired or become void."""
    row = PENDINGS.need(ctx.view, PENDINGS.key(number), MultisigError.NO_PENDING, "multisig.pending", number)
    if row.state != PendingState.OPEN:
        fail(MultisigError.NOT_OPEN, "multisig.open", PendingState.OPEN, row.state)
    policy, version = get_policy(ctx.view, row.account)
    if version != row.policy_version:
        return replace(row, state=PendingState.VOID), None
    if ctx.environment.time > row.expires:
        return replace(row, state=PendingState.EXPIRED), None
    rule = find_rule(ctx.view, number, row.account)
    return row, policy if rule is None else policies.read_policy(rule.policy)


def _close(ctx: Context, number: int, row: Pending) -> Outcome:
    """Keep the last state of a program, and forget its bytes."""
    PENDINGS.put(ctx.view, PENDINGS.key(number), row)
    delete_program(ctx.view, PROGRAMS, number)
    ctx.emit(Closed(number, row.account, row.state))
    return Outcome(row.state)


def _is_enough(ctx: Context, row: Pending, policy: Policy) -> bool:
    settings = get_settings(ctx.view, row.account)
    if settings.needs_another and all(a == row.proposer for a in row.approvals):
        return False
    if activity.is_dormant(ctx.view, row.account, ctx.environment.time):
        policy = policies.drop_roles(policy)  # as in a transaction, where no teller signs for it either
    elif ControlsRules.of(ctx).counter_transactions:
        policy = drop_desk(policy)  # A teller signs for a member only under the rules of the counter.
    return is_met(ctx.registry, ctx.view, policy, row.approvals)


def _proceed(ctx: Context, number: int, row: Pending, policy: Policy) -> Outcome:
    """Keep a program, and run it when the policy is met and the delay is over."""
    view, time = ctx.view, ctx.environment.time
    is_enough = _is_enough(ctx, row, policy)
    if is_enough and row.ready_at == 0:
        settings = get_settings(view, row.account)
        rule = find_rule(view, number, row.account)
        delay = rule.delay if rule is not None else settings.delay
        ready_at = time + delay
        row = replace(row, ready_at=ready_at)
        ctx.emit(Met(number, row.account, ready_at))
    PENDINGS.put(view, PENDINGS.key(number), row)
    if not is_enough or time < row.ready_at:
        return Outcome(PendingState.OPEN)
    return _run(ctx, number, row)


def _run(ctx: Context, number: int, row: Pending) -> Outcome:
    """Run a program in the name of its account; it is marked as executed before, so it runs once."""
    view, outer, account = ctx.view, ctx.environment, row.account
    if outer.nesting >= PROGRAM_NESTING_MAX:
        fail(Code.LIMIT, "vm.nesting", PROGRAM_NESTING_MAX, outer.nesting + 1)
    raw = load_program(view, PROGRAMS, number)
    assert crypto.sha256(raw) == row.hash, "the program is the one that was approved"
    PENDINGS.put(view, PENDINGS.key(number), replace(row, state=PendingState.EXECUTED))
    activity.note_activity(view, outer, account)
    run_id = crypto.sha256(codec.encode(("pending", number)))
    inner = outer.enter(run_id, (account,), waited=int(outer.time) - row.created)
    outcome = _run_within_limit(ctx, number, account, inner, raw)
    if outcome.code == Code.OK:
        return _close(ctx, number, replace(row, state=PendingState.EXECUTED))
    PENDINGS.put(view, PENDINGS.key(number), row)
    ctx.emit(RunFailed(number, account, outcome.code, outcome.failed_instruction))
    return Outcome(PendingState.OPEN, outcome.code)


def _run_within_limit(
    ctx: Context, number: int, account: Address, inner: Environment, raw: bytes
) -> RunOutcome:
    """Run a program unless others have used up the limit of its rule since it was proposed."""
    view = ctx.view
    is_cumulative = MultisigRules.of(ctx).cumulative_limits
    under = UNDER_RULE.get(view, UNDER_RULE.key(number)) if is_cumulative else None
    if under is None:
        return run_stored(view, ctx.registry, inner, raw)
    try:
        amount = sum_amounts(read_template(ctx, raw, 1))
        assert amount is not None, "a program under a rule states every amount"
        check_room(ctx, account, under, amount)
    except CallFailed as failure:
        return RunOutcome(int(failure.code), (), None, failure.reason)
    outcome = run_stored(view, ctx.registry, inner, raw)
    if outcome.code == Code.OK:
        add_use(ctx, account, under, amount)
    return outcome
