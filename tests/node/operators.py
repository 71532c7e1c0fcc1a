"""Operators with fresh keys."""

import secrets

from node.devtools.localnet.demo_genesis import Operator
from protocol.crypto import SecretKey


def make_operators(count: int) -> tuple[Operator, ...]:
    """Draw the keys of so many operators, n1 .. nX."""
    return tuple(
        Operator(f"n{number}", SecretKey(secrets.token_bytes(32)), SecretKey(secrets.token_bytes(32)))
        for number in range(1, count + 1)
    )
