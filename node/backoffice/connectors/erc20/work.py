"""What the gateway tells the connector of a token account, as `bank_getTokenWork` writes it."""

from typing import Final

import msgspec

ASKED_SENDERS_MAX: Final = 200
"""Addresses whose claims one call asks for."""


class _Form(msgspec.Struct, rename="camel"):
    pass


class TokenAccount(_Form):
    """A token account as the members have decided it."""

    account: int
    name: str
    asset: int
    network: int
    token_contract: str
    token_decimals: int
    deposit_address: str
    first_block: int


class ClaimWork(_Form):
    """A member's claim to the address of a digest."""

    sender: str
    member: int
    proof: str


class TokenWork(_Form):
    """A token account as its connector sees it; `decimals` are those of the currency in the books.

    `reconciled_day` is the last day that officers have reconciled or the connector has checked, or else the
    start day.
    """

    token: TokenAccount
    decimals: int
    utc_offset: int
    today: int
    reconciled_day: int
    claims: list[ClaimWork]
