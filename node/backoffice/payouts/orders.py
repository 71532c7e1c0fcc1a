"""A payment order: all that the file of a pay-out batch is written from.

It holds no clock and no random value, so the same batch always gives the same bytes.
"""

from dataclasses import dataclass
from datetime import datetime
from typing import Final

from node.client.destinations import Destination
from node.common.i18n.message import Message, _
from node.common.journal.model import Asset
from node.common.parsing import BadInput

TOWN_CHARS_MAX: Final = 35
"""The longest name of a town that a credit transfer carries."""


@dataclass(frozen=True, slots=True)
class Transfer:
    """One pay-out, with a destination that was checked against the digest that the member signed."""

    reference: str
    amount: int
    destination: Destination


@dataclass(frozen=True, slots=True)
class Payer:
    """The co-op's own account. The chain has only a digest of its number, so an officer types it.

    Attributes:
        number: empty if it was not given.
        bank: a BIC or a national bank code; empty if it was not given.
        town, country: the co-op's address, which a SEPA transfer needs outside the EEA; or empty.
    """

    name: str
    number: str = ""
    bank: str = ""
    town: str = ""
    country: str = ""


@dataclass(frozen=True, slots=True)
class Order:
    """A batch of transfers from one account.

    Attributes:
        sent: when the chain recorded the batch as sent, in the co-op's time zone.
    """

    reference: str
    sent: datetime
    asset: Asset
    payer: Payer
    transfers: tuple[Transfer, ...]

    @property
    def total(self) -> int:
        """Return the sum of the transfers."""
        return sum([transfer.amount for transfer in self.transfers])


def refuse_file(why: Message, do: Message) -> BadInput:
    """Return the error of a file that cannot be written."""
    return BadInput("payout.file", _("The file for the bank was not written."), why, do)
