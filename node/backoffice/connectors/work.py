"""What the gateway tells a connector, as `bank_getConnectorWork` writes it."""

from typing import Final, Literal

import msgspec

PAYOUTS_MAX: Final = 100
"""New pay-outs in one answer. Those that the connector has already sent are always listed."""


class _Form(msgspec.Struct, rename="camel"):
    pass


class ConnectorPayout(_Form):
    """A pay-out that the connector may send, or has sent.

    `claim` is empty until a connector marks it as sent. `phone` is empty once it must not be sent any more,
    or if this node's directory lacks the destination that the member has signed.
    """

    payout: int
    amount: str
    state: Literal["ready", "sent", "unknown"]
    claim: str
    changed: int
    phone: str


class PromptWork(_Form):
    """A member's request to be asked for a payment on their phone."""

    phone: str
    amount: str
    reference: str


class ConnectorWork(_Form):
    """A linked account as its connector sees it; amounts are minor units.

    `held` counts the entries that wait for a treasurer, and `members` is the highest member number.
    """

    account: int
    decimals: int
    symbol: str
    start_day: int
    members: int
    held: int
    payouts: list[ConnectorPayout]
    prompts: list[PromptWork]
