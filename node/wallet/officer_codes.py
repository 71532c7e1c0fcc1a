"""An officer's spare code, and the verification code of a whole key policy.

A spare code has the form of an activation code, but its key signs without a teller.
`node/gateway/web/officer/` is the twin of both.
"""

from typing import Final

from node.wallet.activation import (
    compute_check_number,
    derive_letter_key,
    format_code,
    generate_code,
    parse_code,
)
from protocol import codec
from protocol.codec import Value
from protocol.crypto import SecretKey

_SPARE: Final = "spare key"
"""Stands for the chain's name, since a founder writes the code down before the chain has one."""


def generate_spare_code() -> str:
    """Draw a spare code, as it is written down."""
    return format_code(_SPARE, generate_code())


def derive_spare_key(typed: str) -> SecretKey | None:
    """Derive the key of a spare code as people type it; None after a typing error."""
    code = parse_code(_SPARE, typed)
    return None if code is None else derive_letter_key(_SPARE, code)


def compute_policy_code(policy: Value) -> str:
    """Compute six digits by which two people see that they speak of the same keys."""
    return compute_check_number(codec.encode(policy))
