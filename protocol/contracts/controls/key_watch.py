"""What the methods of other contracts mean for confirmed keys: changes, appointments, elections, recoveries.

Each function of `_WATCHERS` is given the context, a function that runs the method, and the arguments.
"""

from collections.abc import Callable
from dataclasses import replace
from functools import partial
from typing import Final, TypeAlias

from protocol.codec import Value
from protocol.contracts import auth, recovery
from protocol.contracts.assets.records import CUSTODIANS
from protocol.contracts.controls import keys
from protocol.contracts.controls.key_records import (
    BY_RECOVERY,
    NAMED_KEYS,
    KeysConfirmed,
    KeysUnconfirmed,
    NamedKeys,
    OfficerKeyError,
)
from protocol.contracts.controls.officers import Officers
from protocol.contracts.members.records import OFFICES, get_member
from protocol.contracts.multisig.records import PENDINGS
from protocol.contracts.policies import AccountLeaf, KeyLeaf, address_of_key
from protocol.contracts.restrictions import (
    CONFIRMED_KEYS,
    STOPS,
    ConfirmedKeys,
    KeysRestored,
    has_unconfirmed_keys,
)
from protocol.contracts.stored_policies import peek_policy
from protocol.contracts.tills import is_cashier
from protocol.contracts.voting.records import get_counter
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import Method
from protocol.vm.view import View

_Run: TypeAlias = Callable[[], Value]


def watch_keys(name: str, method: Method) -> Method:
    """Return a method as it runs while offices belong to confirmed keys."""
    watcher = _WATCHERS.get(name)
    if watcher is None:
        return method

    def run(ctx: Context, *arguments: Value) -> Value:
        if ctx.environment.height == 0:  # The founding confirms whatever keys it leaves.
            return method.run(ctx, *arguments)
        return watcher(ctx, partial(method.run, ctx, *arguments), *arguments)

    return replace(method, run=run)


def _is_bound(view: View, account: Address) -> bool:
    """Return whether an account holds an office, or would again if its stop were lifted."""
    return STOPS.get(view, STOPS.key(account)) is not None or account in keys.list_key_holders(view)


# --- changes of keys


def _change(ctx: Context, run: _Run, account: Address, *_: Value) -> Value:
    view, key = ctx.view, CONFIRMED_KEYS.key(account)
    before, was_unconfirmed = peek_policy(view, account), has_unconfirmed_keys(view, account)
    if _is_bound(view, account):
        CONFIRMED_KEYS.put(view, key, keys.get_confirmed(view, account))
    else:
        CONFIRMED_KEYS.delete(view, key)
    result = run()
    if peek_policy(view, account) != before:
        keys.note_change(ctx, account)
        if has_unconfirmed_keys(view, account):
            ctx.emit(KeysUnconfirmed(account))
        elif was_unconfirmed and view.get(key) is not None:
            ctx.emit(KeysRestored(account))
    return result


def _open_estate(ctx: Context, run: _Run, member: int, *_: Value) -> Value:
    return _change(ctx, run, get_member(ctx.view, member).account)


def _attest_recovery(ctx: Context, run: _Run, account: Address, policy: Value, *_: Value) -> Value:
    """Remember the keys of a recovery that took a resolution, as that of an officer does."""
    result = run()
    if Officers(ctx.view).is_officer(account) and account in keys.list_key_holders(ctx.view):
        _name_keys(ctx, account, BY_RECOVERY, policy)
    return result


def _finish_recovery(ctx: Context, run: _Run, account: Address) -> Value:
    view, key = ctx.view, NAMED_KEYS.key(account, BY_RECOVERY)
    pending, named = (
        recovery.RECOVERIES.get(view, recovery.RECOVERIES.key(account)),
        NAMED_KEYS.get(view, key),
    )
    NAMED_KEYS.delete(view, key)
    if (
        pending is None
        or named is None
        or named.keys
        != keys.describe_keys(account, pending.policy, pending.ready_at - recovery.DELAY_SECONDS)
        or keys.find_obstacle(view, account, keys.drop_letter(pending.policy))
    ):
        return _change(ctx, run, account)
    if is_recovered := run():
        keys.note_change(ctx, account)
        keys.confirm(ctx, account, keys.drop_letter(pending.policy))
        ctx.emit(KeysConfirmed(account))
    return is_recovered


# --- taking office


def _name_keys(ctx: Context, account: Address, proposal: int, policy: Value) -> None:
    named = NamedKeys(keys.describe_keys(account, policy, ctx.environment.time))
    NAMED_KEYS.put(ctx.view, NAMED_KEYS.key(account, proposal), named)


def _stand(ctx: Context, run: _Run, account: Address, proposal: int) -> Value:
    result, policy = run(), keys.drop_letter(peek_policy(ctx.view, account))
    if obstacle := keys.find_obstacle(ctx.view, account, policy):
        raise obstacle
    _name_keys(ctx, account, proposal, policy)
    return result


def _appoint(ctx: Context, run: _Run, holder: Address, *_: Value) -> Value:
    """Confirm the keys that the holder had when the appointment was filed, or when they stood.

    An office that cannot have them is given all the same, since a refusal would void a whole election or
    import. Only officers are refused, who can file their appointment again.
    """
    view, key = ctx.view, CONFIRMED_KEYS.key(holder)
    earlier = keys.get_confirmed(view, holder) if _is_bound(view, holder) else None
    result = run()
    if not _is_bound(view, holder):
        CONFIRMED_KEYS.delete(view, key)
        return result
    approved = _find_approved(ctx, holder, earlier)
    obstacle = None if approved is None else keys.find_obstacle(view, holder, approved.policy)
    if obstacle and ctx.environment.system is None:
        raise obstacle
    present = keys.drop_letter(peek_policy(view, holder))
    if approved is None or obstacle:
        CONFIRMED_KEYS.put(view, key, earlier or ConfirmedKeys(None, None, ctx.environment.time))
    elif approved.matches(holder, present):
        keys.confirm(ctx, holder, present)
    else:
        CONFIRMED_KEYS.put(view, key, approved)
    if has_unconfirmed_keys(view, holder):
        ctx.emit(KeysUnconfirmed(holder))
    return result


def _find_approved(ctx: Context, holder: Address, earlier: ConfirmedKeys | None) -> ConfirmedKeys | None:
    """Return the keys that an appointment confirms, or None if it has been overtaken."""
    view, proposal = ctx.view, get_counter(ctx.view).running
    named = NAMED_KEYS.get(view, NAMED_KEYS.key(holder, proposal)) if proposal else None
    if named is not None:
        is_overtaken = earlier is not None and earlier.digest and earlier.since >= named.keys.since
        return None if is_overtaken else named.keys
    if keys.has_changed_since_filing(ctx, holder):
        return None
    return keys.describe_keys(holder, keys.drop_letter(peek_policy(view, holder)), ctx.environment.time)


def _set_cashier(
    ctx: Context, run: _Run, cashier: Address, _asset: int, float_limit: int, *_: Value
) -> Value:
    """Tell an appointment from a dismissal or a change of limits, which confirm nothing."""
    return _appoint(ctx, run, cashier) if float_limit and not is_cashier(ctx.view, cashier) else run()


def _set_custodian(ctx: Context, run: _Run, custodian: Address, asset: int, *_: Value) -> Value:
    is_new = CUSTODIANS.get(ctx.view, CUSTODIANS.key(asset, custodian)) is None
    return _appoint(ctx, run, custodian) if is_new else run()


def _import_office(ctx: Context, run: _Run, holder: Address, role: str, *_: Value) -> Value:
    is_new = OFFICES.get(ctx.view, OFFICES.key(holder, role)) is None
    return _appoint(ctx, run, holder) if is_new else run()


# --- signing through `multisig`


def _propose(ctx: Context, run: _Run, signer: Address, account: Address, *_: Value) -> Value:
    if not _may_sign_for(ctx.view, signer, account):
        fail(OfficerKeyError.UNCONFIRMED, "controls.unconfirmed_keys", account, signer)
    return run()


def _approve(ctx: Context, run: _Run, signer: Address, pending: int, *_: Value) -> Value:
    row = PENDINGS.get(ctx.view, PENDINGS.key(pending))
    return run() if row is None else _propose(ctx, run, signer, row.account)


def _may_sign_for(view: View, signer: Address, account: Address) -> bool:
    """Return whether a signer brings no unconfirmed key into an office.

    In `multisig`, a key's own account speaks for that key, whatever keys it has by now, and an approval rule
    can name signers whom the policy does not.
    """
    if Officers(view).is_founding(account):
        return not has_unconfirmed_keys(view, signer)
    holders, policy = keys.list_key_holders(view), auth.find_policy(view, account)
    if account not in holders or policy is None:
        return True
    if not keys.get_confirmed(view, account).matches(account, peek_policy(view, account)):
        return True  # It cannot act in its office, and going back makes its pending programs void.
    leaves = keys.list_leaves(policy)
    named = [address_of_key(one.key) for one in leaves if isinstance(one, KeyLeaf)]
    named += [one.address for one in leaves if isinstance(one, AccountLeaf)]
    if signer in holders:
        return signer in named and not has_unconfirmed_keys(view, signer)
    return signer in named and peek_policy(view, signer) is None


_WATCHERS: Final[dict[str, Callable[..., Value]]] = {
    "auth.set_policy": _change,
    "auth.rotate": _change,
    "members.open_estate": _open_estate,
    "recovery.attest": _attest_recovery,
    "recovery.finish": _finish_recovery,
    "voting.stand": _stand,
    "auth.grant_role": _appoint,
    "members.grant_role": _appoint,
    "members.take_office": _import_office,
    "assets.set_cashier": _set_cashier,
    "assets.set_custodian": _set_custodian,
    "multisig.propose": _propose,
    "multisig.approve": _approve,
    "multisig.execute": _approve,
}
