"""What the gateway tells a connector, in `bank_getConnectorWork` and `bank_findConnectorEntries`."""

from typing import Annotated, Final, Literal

import msgspec

PAYOUTS_MAX: Final = 100
"""New pay-outs in one answer. Those that the connector has already sent are always listed."""
FAILED_PAYOUTS_MAX: Final = 3
"""After so many failures since the last statement, a member's requests wait for officers.

Each failure uses up limits of the connector, which all members share.
"""
ASKED_ENTRIES_MAX: Final = 200
"""Entries about which one call asks."""


class _Form(msgspec.Struct, rename="camel"):
    pass


class ConnectorPayout(_Form):
    """A pay-out that the connector may send, or has sent.

    `id` names it at the provider. `claim` is empty until a connector marks it as sent. `phone` is empty once
    it must not be sent any more, or if this node's directory lacks the destination that the member signed.
    """

    payout: int
    amount: str
    state: Literal["ready", "sent", "unknown"]
    claim: str
    changed: int
    phone: str
    id: str
    requested: int
    phone_ending: str


class PromptWork(_Form):
    """A member's request to be asked for a payment on their phone."""

    phone: str
    amount: str
    reference: str


class ConnectorWork(_Form):
    """A linked account as its connector sees it; amounts are minor units.

    `held` counts the entries that wait for a treasurer, and `members` is the highest member number.
    `startsEmpty`: the books began at zero, so an entry up to the start day is posted on the day after it.
    """

    account: int
    decimals: int
    symbol: str
    start_day: int
    members: int
    held: int
    payouts: list[ConnectorPayout]
    prompts: list[PromptWork]
    starts_empty: bool


class EntryQuestion(_Form):
    """The key of an entry, and the payment reference that it carries, if any."""

    key: Annotated[str, msgspec.Meta(pattern=r"^0x[0-9a-f]{32}$", max_length=34)]
    reference: Annotated[str, msgspec.Meta(max_length=40)] = ""


class BookedEntry(_Form):
    """What the ledger has made of an entry. Day and amount are 0 unless it is posted.

    `followsReference`: some of its money went where its reference says. `openItem` holds what still waits in
    suspense, or is 0. `payoutId` and `isPayoutPaid` describe the pay-out that its reference names.
    """

    state: Literal["absent", "held", "posted", "withdrawn"]
    day: int = 0
    amount: str = "0"
    follows_reference: bool = False
    open_item: int = 0
    payout_id: str = ""
    is_payout_paid: bool = False
