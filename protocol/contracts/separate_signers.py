"""Whether a key policy is met when each signer counts for at most one of its leaves.

A signer can qualify for several leaves: by a key, as an account, and through roles. The policy is met if the
signers can be assigned to leaves, one each, so that its thresholds are reached.
"""

from collections.abc import Callable, Iterator, Mapping
from typing import Final, TypeAlias

from protocol.contracts.policies import AccountLeaf, KeyLeaf, Policy, RoleLeaf
from protocol.types import Address

ASSIGNMENTS_TRIED_MAX: Final = 128
"""Steps after which the search gives up, and the policy counts as not met. Heavier leaves are assigned first,
so only a policy with nested trees whose signers qualify for many leaves can be refused for this reason."""

SignerLeaf: TypeAlias = KeyLeaf | AccountLeaf | RoleLeaf
_Candidates: TypeAlias = Mapping[SignerLeaf, tuple[Address, ...]]
_Assignment: TypeAlias = dict[Address, SignerLeaf]


def is_met_separately(policy: Policy, list_signers: Callable[[SignerLeaf], tuple[Address, ...]]) -> bool:
    """Return whether different signers meet enough leaves of a policy.

    Args:
        list_signers: returns those who have signed and qualify for a leaf.
    """
    candidates = {leaf: list_signers(leaf) for leaf in _walk(policy)}
    leaves = sorted([leaf for leaf in candidates if candidates[leaf]], key=lambda leaf: -leaf.weight)
    branches: list[tuple[int, _Assignment]] = [(0, {})]
    for _ in range(ASSIGNMENTS_TRIED_MAX):
        if not branches:
            break
        decided, assignment = branches.pop()
        if not _is_reached(policy, dict.fromkeys([*assignment.values(), *leaves[decided:]])):
            continue
        if decided == len(leaves):
            return True
        branches.append((decided + 1, assignment))
        extended = dict(assignment)
        if _assign(leaves[decided], candidates, extended, {}):
            branches.append((decided + 1, extended))
    return False


def _walk(policy: Policy) -> Iterator[SignerLeaf]:
    for leaf in policy.leaves:
        if isinstance(leaf, Policy):
            yield from _walk(leaf)
        else:
            yield leaf


def _is_reached(policy: Policy, met: Mapping[SignerLeaf, None]) -> bool:
    weight = 0
    for leaf in policy.leaves:
        if _is_reached(leaf, met) if isinstance(leaf, Policy) else leaf in met:
            weight += leaf.weight
    return weight >= policy.threshold


def _assign(
    leaf: SignerLeaf, candidates: _Candidates, assignment: _Assignment, tried: dict[Address, None]
) -> bool:
    """Give a leaf a signer, moving others to other leaves if necessary (an augmenting path)."""
    for signer in candidates[leaf]:
        if signer not in tried:
            tried[signer] = None
            if signer not in assignment or _assign(assignment[signer], candidates, assignment, tried):
                assignment[signer] = leaf
                return True
    return False
