"""recovery: a new key policy for an account whose keys are lost, after a public waiting period.

An owner names a guardian: another account, so "three of my five friends" is the key policy of that account.
Unless the owner has ruled it out, two members of the board can attest instead. Either way
the new key policy waits for seven days, which everybody can see and any key of the old policy can stop; then
the chain puts it in force. A key policy that changes meanwhile ends the recovery, as the owner still has
keys.

Several guardians form one account with a k-of-n policy, so `multisig` collects their approvals.

*Source*: docs/developers/transactions.md#key-policies.
"""

import dataclasses
from typing import Annotated, Final, TypeAlias

from protocol.codec import Value
from protocol.contracts import auth, policies, sched
from protocol.contracts.letters import list_letter_keys
from protocol.contracts.members.records import BOARD
from protocol.contracts.recovery_rules import RecoveryRules
from protocol.contracts.restrictions import find_account_of_key
from protocol.errors import Code, Rejected
from protocol.types import Address, ContractId
from protocol.vm.context import Context, QueryContext, fail
from protocol.vm.contract import GOV, Contract, Owner, Role, Signed, System
from protocol.vm.declare import method, query
from protocol.vm.errors import ContractError, Retry
from protocol.vm.events import EventRecord, event, event_types
from protocol.vm.keys import data_key
from protocol.vm.records import Inline, Record, replace
from protocol.vm.tables import Table
from protocol.vm.values import Hash, Time, Uint32, Uint48
from protocol.vm.view import View

ID: Final = ContractId(25)


class RecoveryError(ContractError):
    """Why a call of recovery fails."""

    # fmt: off
    NOT_GUARDIAN = (2501, Retry.CHANGE,
        ("This account may not recover that one.",
         "Ask its guardian to do it, or the board if the owner allows that."),
        ("这个账户不能替对方找回账户。", "请由恢复联系人办理；本人允许的，也可由理事会办理。"))
    PENDING = (2502, Retry.LATER,
        ("A recovery of this account is already pending.", "Wait for it, or stop it with an old key."),
        ("这个账户正在找回，还在等待期内。", "请等待，或用旧密钥取消。"))
    NO_RECOVERY = (2503, Retry.NEVER,
        ("No recovery of this account is pending.", "No action is needed: its keys stay as they are."),
        ("没有人在找回这个账户。", "无需操作：密钥不变。"))
    NOT_OLD_KEY = (2504, Retry.CHANGE,
        ("Only a key from the old policy can stop a recovery.", "Sign with any single key of the account."),
        ("只有旧规则中的密钥可以叫停找回账户。", "请用这个账户的任一密钥签名。"))
    TOO_EARLY = (2505, Retry.LATER,
        ("The waiting period for the recovery is not over.", "Wait until the time shown in the rule."),
        ("找回账户的等待期还没过。", "请等到规则所定的时间。"))
    SECOND_PERSON = (2506, Retry.CHANGE,
        ("A second member of the board must confirm.",
         "Ask another board member, who is not affected by it, to confirm."),
        ("须由另一位理事确认。", "请由另一位理事确认，当事人回避。"))
    ITSELF = (2507, Retry.CHANGE,
        ("An account cannot be its own guardian.", "Specify another account."),
        ("账户不能做自己的恢复联系人。", "请指定其他账户。"))
    # fmt: on


DELAY_SECONDS: Final = 7 * 86_400
"""From the beginning of a recovery to the new policy; so long any old key can stop it."""
FINISH_GAS: Final = 100_000


Evidence: TypeAlias = Annotated[Hash, "what it rests on"]


class Guardians(Record):
    """Who may recover an account. No record: the board."""

    guardian: Annotated[Address | None, "account that may recover this one; nil: none"] = None
    board: Annotated[bool, "two members of the board may, too"] = True


class Recovery(Record):
    """Key policies that wait."""

    policy: Annotated[auth.PolicyValue, "that will be in force"]
    policy_version: Annotated[Uint32, "that it replaces"]
    begun_by: Address
    confirmed: Annotated[bool, "by the guardian, or by a second member of the board"]
    ready_at: Time
    job: Annotated[Uint48, "that finishes it"]


GUARDIANS: Final = Table(ID, 1, "guardian", (data_key("account", 20),), Guardians)
RECOVERIES: Final = Table(ID, 2, "recovery", (data_key("account", 20),), Recovery)


@event(ID, 1, zh="{begun_by}已开始替{account}找回账户，{ready_at}起换用新密钥")
class Begun(EventRecord):
    """Somebody recovers an account; any of its old keys can stop it until then."""

    account: Address
    begun_by: Address
    ready_at: Time
    document: Evidence


@event(ID, 2, zh="{signer}已叫停为{account}更换密钥")
class Cancelled(EventRecord):
    """A recovery was stopped by an old key."""

    account: Address
    signer: Address


@event(ID, 3, zh="{account}的找回手续已结束。换用了新密钥：{recovered}")
class Finished(EventRecord):
    """A recovery is over."""

    account: Address
    recovered: Annotated[bool, "false: nobody confirmed it, or the policy has changed"]


# --- methods


@method(ID, 1, Owner("account"), gas=40, zh="设定恢复联系人：{guardian}")
def set_guardian(ctx: Context, account: Address, guardians: Inline[Guardians]) -> bool:
    """Set who may recover this account."""
    if ctx.grant:
        fail(Code.POLICY_UNMET, "recovery.signs_itself", None, account)
    guardian = guardians.guardian
    if guardian == account:
        fail(RecoveryError.ITSELF, "recovery.guardian", None, account)
    if guardian is not None and not auth.is_open(ctx.view, guardian):
        fail(Code.NO_ACCOUNT, "recovery.guardian", None, guardian)
    GUARDIANS.put(ctx.view, GUARDIANS.key(account), guardians)
    return True


@method(ID, 2, Owner("guardian"), gas=200, zh="替{account}找回账户，新的签名规则：{policy}")
def start(
    ctx: Context,
    guardian: Address,
    account: Address,
    policy: auth.PolicyValue,
    document: Evidence,
) -> Time:
    """Recover an account, as its guardian; returns the time at which the new policy takes effect."""
    if ctx.grant or _get_guardians(ctx.view, account).guardian != guardian:
        fail(RecoveryError.NOT_GUARDIAN, "recovery.guardian", None, guardian)
    return _begin(ctx, account, policy, guardian, document, confirmed=True)


@method(ID, 3, Role(BOARD), gas=200, zh="以理事身份替{account}找回账户，新的签名规则：{policy}")
def attest(ctx: Context, account: Address, policy: auth.PolicyValue, document: Evidence) -> Time:
    """Recover an account, as a board member; a second confirms. Returns when the new policy starts."""
    if not _get_guardians(ctx.view, account).board:
        fail(RecoveryError.NOT_GUARDIAN, "recovery.board", None, account)
    assert ctx.actor is not None, "who holds a role is somebody"
    return _begin(ctx, account, policy, ctx.actor, document, confirmed=False)


def _begin(
    ctx: Context, account: Address, policy: Value, by: Address, document: bytes, *, confirmed: bool
) -> int:
    view, key = ctx.view, RECOVERIES.key(account)
    row = auth.ACCOUNT.get(view, auth.ACCOUNT.key(account))
    if row is None:
        fail(Code.NO_ACCOUNT, "recovery.account", None, account)
    waiting = RECOVERIES.get(view, key)
    if waiting is not None:
        fail(RecoveryError.PENDING, "recovery.one_at_a_time", None, waiting.ready_at)
    try:
        policies.read_policy(policy)
    except Rejected as rejected:
        fail(rejected.code, "recovery.policy", None, rejected.detail)
    ready_at = int(ctx.environment.time) + DELAY_SECONDS
    program = ((), (finish.instruction(account),))
    job = sched.schedule(ctx, program, (), ready_at, gas=FINISH_GAS)
    RECOVERIES.put(
        view,
        key,
        Recovery(
            policy,
            policy_version=row.policy_version,
            begun_by=by,
            confirmed=confirmed,
            ready_at=ready_at,
            job=job,
        ),
    )
    ctx.emit(Begun(account, begun_by=by, ready_at=ready_at, document=document))
    return ready_at


@method(ID, 4, Role(BOARD), gas=40, zh="确认为{account}更换密钥")
def confirm(ctx: Context, account: Address) -> Time:
    """Confirm a recovery attested by another board member; returns when the new policy starts."""
    row = _get_recovery(ctx.view, account)
    if row.confirmed or ctx.actor in (row.begun_by, account):
        fail(RecoveryError.SECOND_PERSON, "recovery.second_person", None, ctx.actor)
    RECOVERIES.put(ctx.view, RECOVERIES.key(account), replace(row, confirmed=True))
    return row.ready_at


@method(ID, 5, Owner("signer"), gas=100, pause_seconds_max=0, zh="叫停为{account}更换密钥")
def cancel(
    ctx: Context,
    signer: Annotated[Address, "account of any single key of the old policy, or the account itself"],
    account: Address,
) -> bool:
    """Cancel a recovery."""
    row = _get_recovery(ctx.view, account)
    if ctx.grant or signer not in _list_old_keys(ctx, account):
        fail(RecoveryError.NOT_OLD_KEY, "recovery.old_key", None, signer)
    RECOVERIES.delete(ctx.view, RECOVERIES.key(account))
    sched.unschedule(ctx, row.job)
    ctx.emit(Cancelled(account, signer))
    return True


@method(ID, 6, Signed(), GOV, System("sched:recovery"), gas=100, zh="启用{account}的新密钥")
def finish(ctx: Context, account: Address) -> bool:
    """Apply the new policy after the delay; returns false if it was not confirmed. Open to all."""
    view, now = ctx.view, int(ctx.environment.time)
    row = _get_recovery(view, account)
    if now < row.ready_at:
        fail(RecoveryError.TOO_EARLY, "recovery.delay", row.ready_at, now)
    kept = auth.ACCOUNT.get(view, auth.ACCOUNT.key(account))
    is_recovered = row.confirmed and kept is not None and _has_same_keys(ctx, account, kept, row)
    RECOVERIES.delete(view, RECOVERIES.key(account))
    if is_recovered:
        version = auth.replace_policy(view, account, row.policy)
        ctx.emit(auth.PolicySet(account, version))
    ctx.emit(Finished(account, is_recovered))
    return is_recovered


def _has_same_keys(ctx: Context, account: Address, kept: auth.Account, recovery: Recovery) -> bool:
    """Return whether the policy is the one that a recovery replaces. Revealing it raises its version too."""
    if RecoveryRules.of(ctx).outlasts_lost_letters and (recovery.policy_version, kept.policy_version) == (
        0,
        1,
    ):
        stored = auth.POLICIES.get(ctx.view, auth.POLICIES.key(account))
        return stored is not None and policies.compute_address(stored.policy) == account
    return kept.policy_version == recovery.policy_version


def _get_recovery(view: View, account: Address) -> Recovery:
    return RECOVERIES.need(
        view, RECOVERIES.key(account), RecoveryError.NO_RECOVERY, "recovery.recovery", account
    )


def _get_guardians(view: View, account: Address) -> Guardians:
    return GUARDIANS.get(view, GUARDIANS.key(account)) or Guardians()


def _list_old_keys(ctx: Context, account: Address) -> tuple[Address, ...]:
    """List the accounts of the single keys of a policy, each enough to stop a recovery; and itself."""
    view = ctx.view
    kept = auth.POLICIES.get(view, auth.POLICIES.key(account))
    keys = () if kept is None else policies.list_keys(policies.read_policy(kept.policy))
    if kept is not None and RecoveryRules.of(ctx).outlasts_lost_letters:
        letters = list_letter_keys(policies.read_policy(kept.policy))
        keys = tuple([key for key in keys if key not in letters])
    return (account, *filter(None, [find_account_of_key(view, key) for key in keys]))


# --- queries


@query(ID)
def query_guardian(ctx: QueryContext, account: Address) -> Guardians:
    """Return who may recover an account."""
    return _get_guardians(ctx.view, account)


@query(ID)
def query_recovery(ctx: QueryContext, account: Address) -> Recovery | None:
    """Return the pending recovery of an account."""
    return RECOVERIES.get(ctx.view, RECOVERIES.key(account))


CONTRACT: Final = Contract(
    ID,
    "recovery",
    layer=2,
    version=1,
    doc="How an account whose keys are lost comes back to its owner.",
    tables=(GUARDIANS, RECOVERIES),
    methods=(set_guardian, start, attest, confirm, cancel, finish),
    queries=(query_guardian, query_recovery),
    events=event_types(Begun, Cancelled, Finished),
    errors=RecoveryError.types(),
)

VERSION_2: Final = dataclasses.replace(CONTRACT, version=2, oldest_pin=1)
