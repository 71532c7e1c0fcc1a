"""Activation letters in key policies. The key of a letter counts only together with a teller."""

from typing import Final

from protocol.codec import Value
from protocol.contracts.policies import KeyLeaf, LeafTag, Policy, RoleLeaf
from protocol.types import PublicKey

DESK: Final = "desk"
"""The role of the tellers beside whom an activation letter signs."""


def letter_policy(letter_key: PublicKey) -> tuple[int, Value]:
    """Return the policy "letter and desk", from which the account has its address."""
    return (2, ((LeafTag.KEY, letter_key, 1), (LeafTag.ROLE, DESK, 1)))


def list_letter_keys(policy: Policy) -> list[PublicKey]:
    """List the keys of a policy that need the desk beside them."""
    needs_desk = any(isinstance(leaf, RoleLeaf) and leaf.name == DESK for leaf in policy.leaves)
    keys = []
    for leaf in policy.leaves:
        if isinstance(leaf, Policy):
            keys += list_letter_keys(leaf)
        elif needs_desk and isinstance(leaf, KeyLeaf) and leaf.weight < policy.threshold:
            keys.append(leaf.key)
    return keys


def drop_desk(policy: Policy) -> Policy:
    """Return a policy for which no teller signs. Its other roles stay."""
    kept = [leaf for leaf in policy.leaves if not (isinstance(leaf, RoleLeaf) and leaf.name == DESK)]
    leaves = tuple([drop_desk(leaf) if isinstance(leaf, Policy) else leaf for leaf in kept])
    return Policy(policy.threshold, leaves, policy.weight)
