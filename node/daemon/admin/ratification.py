"""Who ratifies a restart: the council's account, or under internal control whoever passes a resolution."""

from collections.abc import Set

from protocol.chain.restart import Restart
from protocol.codec import Value
from protocol.contracts import auth
from protocol.contracts.controls.officers import Officers
from protocol.contracts.policies import LeafTag, address_of_key, list_keys, read_policy, single_key_policy
from protocol.contracts.registry.records import COUNCIL
from protocol.contracts.registry.upgrades import get_versions
from protocol.contracts.restrictions import CONTROLS_ID, is_stopped
from protocol.errors import Rejected
from protocol.types import Address, PublicKey
from protocol.vm.view import View


def find_officers(state: View) -> Officers | None:
    """Return the officers of a state, or None if it does not run internal control."""
    return Officers(state) if CONTROLS_ID in dict(get_versions(state)) else None


def make_directors_policy(state: View, officers: Officers) -> Value:
    """Return a policy that tells the signers of a restart file who is asked. Only the state decides who
    counts.

    A director is named by their key if the state holds just one, and otherwise by their account.
    """
    directors = officers.directors
    people = directors if len(directors) > 1 else officers.list_voters(())
    leaves: dict[bytes, Value] = {}
    for person in people:
        policy = auth.find_policy(state, person)
        keys = () if policy is None else list_keys(policy)
        tag, name = (LeafTag.KEY, keys[0]) if len(keys) == 1 else (LeafTag.ACCOUNT, person)
        leaves[name] = (tag, name, 1)
    return (max(2, len(directors) // 2 + 1), tuple(leaves.values()))


def is_ratified(state: View, restart: Restart) -> bool:
    """Return whether the keys that signed a restart speak for the board of a state.

    Raises:
        Rejected: without internal control, the keys do not meet the policy of the council.
    """
    keys, officers = [key for key, _ in restart.signatures], find_officers(state)
    if officers is None:
        # What the state holds goes before: it counts as of the last block, changed keys included.
        auth.check_actors(state, (restart.council,), tuple((0, key) for key in keys), ((0, restart.policy),))
        return auth.holds_role(state, restart.council, COUNCIL)
    first_policies = {address_of_key(key): single_key_policy(key) for key in keys}
    first_policies[restart.council] = restart.policy
    signers = [
        account
        for account in (*officers.list_persons(), *[one.address for one in officers.founding])
        if _has_signed(state, account, first_policies.get(account), set(keys))
        and not is_stopped(state, account)
    ]
    return not officers.count_missing_votes(signers, ())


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
