"""An office belongs to confirmed keys: which policies can be confirmed, and the methods that confirm them.

An officer without a record has had the same keys since the founding, or since the adoption of this rule, and
those count as confirmed. `key_watch.py` records them before they first change.
"""

from typing import Annotated

from protocol.codec import Value
from protocol.contracts import auth
from protocol.contracts.acts import Act, Control, DutyKind
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.controls.events import Waived
from protocol.contracts.controls.gate import Attempt
from protocol.contracts.controls.key_records import KEY_CHANGES, KeyChange, KeysConfirmed, OfficerKeyError
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.persons import find_person
from protocol.contracts.controls.records import COUNTER, ID
from protocol.contracts.controls.roles import list_unsigning
from protocol.contracts.members.records import BOARD, OFFICES
from protocol.contracts.members.roles import grant_role
from protocol.contracts.policies import (
    KeyLeaf,
    Leaf,
    Policy,
    RoleLeaf,
    address_of_key,
    compute_address,
    list_keys,
    read_policy,
)
from protocol.contracts.restrictions import CONFIRMED_KEYS, ConfirmedKeys
from protocol.contracts.stored_policies import PolicyValue, peek_policy
from protocol.contracts.voting.records import get_counter
from protocol.errors import CallFailed, Code, Reason
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import GOV, Role, Signed
from protocol.vm.declare import method
from protocol.vm.values import Uint32
from protocol.vm.view import View


def list_key_holders(view: View) -> list[Address]:
    """List the people whose keys must be confirmed, with those whose office has yet to begin.

    A machine's keys are its operator's business, and only a resolution changes those of a founding account.
    """
    officers = Officers(view)
    waiting = [OFFICES.parts(key) for key, office in OFFICES.scan(view) if not office.in_effect]
    appointed = [holder for holder, role in waiting if role not in list_unsigning(officers.rules)]
    people = dict.fromkeys([*officers.list_persons(), *appointed, *filter(None, [officers.find_sole()])])
    return [one for one in people if not officers.is_founding(one)]


def describe_keys(account: Address, policy: Value, time: int) -> ConfirmedKeys:
    """Return the record that would confirm a policy; None stands for the account's first key."""
    return ConfirmedKeys(account if policy is None else compute_address(policy), policy, time)


def get_confirmed(view: View, officer: Address) -> ConfirmedKeys:
    """Return an officer's confirmed keys, whether or not they have been recorded."""
    row = CONFIRMED_KEYS.get(view, CONFIRMED_KEYS.key(officer))
    return row or describe_keys(officer, peek_policy(view, officer), 0)


def list_leaves(leaf: Leaf) -> list[Leaf]:
    """List the keys, accounts and roles at all levels of a policy."""
    if not isinstance(leaf, Policy):
        return [leaf]
    return [one for branch in leaf.leaves for one in list_leaves(branch)]


def drop_letter(policy: Value) -> Value:
    """Return a policy without the branches that need a role, unless nobody could then sign."""
    match policy:
        case (int(threshold), tuple(encoded)):
            branches = zip(encoded, read_policy(policy).leaves, strict=True)
            kept = [
                (value, leaf.weight)
                for value, leaf in branches
                if not any(isinstance(one, RoleLeaf) for one in list_leaves(leaf))
            ]
            if sum([weight for _, weight in kept]) >= threshold:
                return (threshold, tuple([value for value, _ in kept]))
    return policy


def list_key_accounts(keys: ConfirmedKeys) -> list[Address]:
    """List keys by their own addresses, since the chain knows a first key only in that form."""
    if keys.policy is None:
        return [] if keys.digest is None else [keys.digest]
    return [address_of_key(key) for key in list_keys(read_policy(keys.policy))]


def find_obstacle(view: View, officer: Address, policy: Value) -> CallFailed | None:
    """Return why a well-formed policy cannot be confirmed for an officer, or None."""
    if policy is not None and not all(isinstance(one, KeyLeaf) for one in list_leaves(read_policy(policy))):
        return CallFailed(OfficerKeyError.NOT_KEYS, Reason("controls.only_keys", None, officer))
    own, person = list_key_accounts(describe_keys(officer, policy, 0)), find_person(view, officer)
    for other in list_key_holders(view):
        is_shared = any(key in own for key in list_key_accounts(get_confirmed(view, other)))
        if is_shared and find_person(view, other) != person:
            return CallFailed(OfficerKeyError.SHARED, Reason("controls.shared_key", other, officer))
    return None


def confirm(ctx: Context, officer: Address, policy: Value) -> None:
    """Confirm the policy that an account has, or the same without its letter, which is then removed."""
    view = ctx.view
    if policy != peek_policy(view, officer):
        ctx.emit(auth.PolicySet(officer, auth.replace_policy(view, officer, policy)))
    keys = describe_keys(officer, policy, ctx.environment.time)
    CONFIRMED_KEYS.put(view, CONFIRMED_KEYS.key(officer), keys)


def note_change(ctx: Context, account: Address) -> None:
    """Record that an account's keys have changed after all requests and proposals so far."""
    view = ctx.view
    change = KeyChange(ctx.environment.time, COUNTER.get_count(view, "requests"), get_counter(view).proposals)
    KEY_CHANGES.put(view, KEY_CHANGES.key(account), change)


def has_changed_since_filing(ctx: Context, account: Address) -> bool:
    """Return whether an account's keys are newer than the request or proposal that is running."""
    change, attempt = KEY_CHANGES.get(ctx.view, KEY_CHANGES.key(account)), ctx.environment.attempt
    if change is None:
        return False
    if isinstance(attempt, Attempt):
        return 0 < attempt.number <= change.request
    return 0 < get_counter(ctx.view).running <= change.proposal


def _describe_change(ctx: Context, *_: Value) -> Act:
    return Act(DutyKind.ROUTINE if ctx.actor == Officers(ctx.view).find_sole() else DutyKind.KEY_CHANGE)


@method(
    ID,
    40,
    Signed(),
    gas=1_200,
    pause_seconds_max=0,
    control=Control(DutyKind.KEY_CHANGE, _describe_change),
    zh="更换并确认{officer}的密钥：{policy}",
)
def change_keys(ctx: Context, officer: Annotated[Address, "the caller"], policy: PolicyValue) -> Uint32:
    """Install and confirm one's own new keys, as an officer; returns the policy's version.

    *Rule*: two other officers approve it, and the old keys work until then. A single founder needs nobody.
    """
    if officer != ctx.actor or officer not in list_key_holders(ctx.view):
        fail(Code.ROLE, "controls.own_keys", officer, ctx.actor)
    if has_changed_since_filing(ctx, officer):
        fail(OfficerKeyError.CHANGED, "controls.keys_changed", None, officer)
    version = auth.set_policy(ctx, officer, policy)
    note_change(ctx, officer)
    _confirm_or_fail(ctx, officer, policy)
    if officer == Officers(ctx.view).find_sole():
        ctx.emit(Waived(officer, DutyKind.KEY_CHANGE))
    return version


@method(
    ID,
    41,
    Role(BOARD),
    GOV,
    gas=1_200,
    pause_seconds_max=0,
    voted_like=grant_role,
    zh="确认{officer}现有的密钥：{policy}",
)
def confirm_keys(
    ctx: Context, officer: Address, policy: Annotated[PolicyValue, "that the account has now"]
) -> bool:
    """Confirm keys that an officer's account was given in another way, and remove its letter."""
    if officer not in list_key_holders(ctx.view):
        fail(ControlsError.TERMS, "controls.not_an_officer", None, officer)
    present = peek_policy(ctx.view, officer)
    if compute_address(policy) != describe_keys(officer, present, 0).digest:
        fail(OfficerKeyError.CHANGED, "controls.keys_changed", None, officer)
    _confirm_or_fail(ctx, officer, drop_letter(present))
    return True


def _confirm_or_fail(ctx: Context, officer: Address, policy: Value) -> None:
    if obstacle := find_obstacle(ctx.view, officer, policy):
        raise obstacle
    confirm(ctx, officer, policy)
    ctx.emit(KeysConfirmed(officer))
