"""Who ratifies a restart: the council's account, or under internal control whoever passes a resolution.

A stopped chain can hold no election, and no stop ends on it. No teller can witness a letter either. So if its
directors could not pass a resolution, caretakers ratify in their place: more than half of the supervisors,
or of all officers if fewer than two supervisors sit.
"""

from collections.abc import Sequence, Set

from protocol.chain.restart import Restart
from protocol.codec import Value
from protocol.contracts import auth
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.roles import SUPERVISORS
from protocol.contracts.policies import (
    KeyLeaf,
    LeafTag,
    address_of_key,
    compute_address,
    list_keys,
    read_policy,
    single_key_policy,
)
from protocol.contracts.registry.records import COUNCIL
from protocol.contracts.registry.upgrades import get_versions
from protocol.contracts.restrictions import CONTROLS_ID, is_stopped
from protocol.crypto import has_scheme
from protocol.errors import Rejected
from protocol.params import POLICY_LEAVES_MAX
from protocol.types import Address, PublicKey
from protocol.vm.view import View


def choose_policy(state: View, first_policy: Value) -> Value:
    """Return a policy that tells the signers of a restart file who is asked; None if nobody could ratify.

    Whoever meets it also satisfies `is_ratified` on the same state.

    Args:
        first_policy: of the founding account, if the operator has it. It also prefers the founders to
            directors who have not taken over yet.
    """
    officers, leaves = _find_officers(state), _Leaves(state)
    if officers is None or (
        not officers.state.is_handed_over and (first_policy is not None or not _can_resolve(state, officers))
    ):
        return _choose_council_policy(state, first_policy)
    if caretakers := _list_caretakers(state, officers):
        return _make_policy(_count_majority(caretakers), leaves.make(caretakers))
    if len(officers.directors) > 1:
        return _make_policy(_count_majority(officers.directors), leaves.make(officers.directors))
    director = leaves.make(officers.directors)
    others = leaves.make([one for one in officers.list_persons() if one not in officers.directors])
    return _make_policy(2, (*director, (LeafTag.TREE, 1, others, 1))) if others else None


def is_ratified(state: View, restart: Restart) -> bool:
    """Return whether the keys that signed a restart speak for the board of a state."""
    keys, officers = {key for key, _ in restart.signatures}, _find_officers(state)
    if compute_address(restart.policy) != restart.council:
        return False
    first_policies = {address_of_key(key): single_key_policy(key) for key in keys}
    first_policies[restart.council] = restart.policy
    accounts = [*_list_councils(state), *(() if officers is None else officers.list_persons())]
    signers = [
        account
        for account in accounts
        if _has_signed(state, account, first_policies.get(account), keys) and not is_stopped(state, account)
    ]
    if officers is None:
        return bool(signers)
    if caretakers := _list_caretakers(state, officers):
        return len([one for one in caretakers if one in signers]) >= _count_majority(caretakers)
    return not officers.count_missing_votes(signers, ())


def _find_officers(state: View) -> Officers | None:
    return Officers(state) if CONTROLS_ID in dict(get_versions(state)) else None


def _list_councils(state: View) -> list[Address]:
    held = [auth.ROLES.parts(key) for key, _ in auth.ROLES.scan(state)]
    return [account for account, role in held if role == COUNCIL]


def _count_majority(people: Sequence[Address]) -> int:
    return max(2, len(people) // 2 + 1)


def _can_resolve(state: View, officers: Officers) -> bool:
    """Return whether the directors who can sign by their own keys could pass a resolution by themselves."""
    people = officers.directors if len(officers.directors) != 1 else officers.list_persons()
    on_duty = [one for one in people if _Leaves(state).make([one])]
    return not officers.count_missing_directors(on_duty, ())


def _list_caretakers(state: View, officers: Officers) -> list[Address]:
    """List who ratifies in place of the board; nobody while founders or directors can."""
    if not officers.state.is_handed_over or _can_resolve(state, officers):
        return []
    supervisors = officers.list_holders(SUPERVISORS)
    return supervisors if len(supervisors) > 1 else officers.list_persons()


def _choose_council_policy(state: View, first_policy: Value) -> Value:
    councils = _list_councils(state)
    if first_policy is not None and (address := compute_address(first_policy)) in councils:
        if auth.find_policy(state, address) is None:
            return first_policy
        councils = [address]
    match _Leaves(state).make(councils[:1]):
        case ((LeafTag.TREE, threshold, keys, _),):
            return (threshold, keys)
        case leaves:
            return _make_policy(1, leaves)


def _make_policy(threshold: int, leaves: tuple[Value, ...]) -> Value:
    return (threshold, leaves) if threshold <= len(leaves) else None


class _Leaves:
    """Makes one leaf for each signer, within the limits of a policy. Whoever does not fit is not asked."""

    def __init__(self, state: View) -> None:
        self._state = state
        self._used: list[bytes] = []

    def make(self, accounts: Sequence[Address]) -> tuple[Value, ...]:
        return tuple(filter(None, [self._make(one) for one in accounts if not is_stopped(self._state, one)]))

    def _make(self, account: Address) -> Value:
        """Name an account by its keys, or by its address while it has the one key that the address gives."""
        policy, room = auth.find_policy(self._state, account), POLICY_LEAVES_MAX - len(self._used)
        if policy is None:
            self._used += [account][:room]
            return (LeafTag.ACCOUNT, account, 1) if room else None
        keys = [
            leaf
            for leaf in policy.leaves
            if isinstance(leaf, KeyLeaf) and has_scheme(leaf.key) and leaf.key not in self._used
        ][:room]
        if sum([leaf.weight for leaf in keys]) < policy.threshold:
            return None
        self._used += [leaf.key for leaf in keys]
        return (
            LeafTag.TREE,
            policy.threshold,
            tuple([(LeafTag.KEY, one.key, one.weight) for one in keys]),
            1,
        )


def _has_signed(state: View, account: Address, first_policy: Value, signed: Set[PublicKey]) -> bool:
    policy = auth.find_policy(state, account)
    if policy is None and first_policy is None:
        return False
    own = tuple((0, key) for key in list_keys(policy or read_policy(first_policy)) if key in signed)
    try:
        auth.check_actors(state, (account,), own, () if policy else ((0, first_policy),))
    except Rejected:
        return False
    return True
