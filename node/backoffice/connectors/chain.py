"""A connector's side of the chain: it signs in with its own key, and needs no token of the node."""

from collections.abc import Sequence
from decimal import Decimal

import msgspec

from node.backoffice.connectors.work import ASKED_ENTRIES_MAX, BookedEntry, ConnectorWork, EntryQuestion
from node.client.account import Account
from node.client.client import Client
from node.common.failure import Failure, slug_of
from node.common.i18n.message import _
from node.common.i18n.shared_messages import SENTENCE
from protocol.codec import Value
from protocol.crypto import SecretKey


class Chain:
    """Reads a connector's work, and signs its calls.

    Attributes:
        address: that of the connector's key, as people write it.
    """

    def __init__(self, client: Client, key: SecretKey) -> None:
        self.account: Account = client.account(key)
        self.hash = client.genesis.compute_hash()
        self.address = client.context.profile.format_address(self.account.address)

    def fetch_work(self, name: str, **news: object) -> ConnectorWork:
        """Return the work of a linked account. A running connector passes the other parameters of the method.

        Raises:
            Failure: connector.not_appointed, or the gateway does not answer or is of an earlier release.
        """
        answer = self.account.call("bank_getConnectorWork", address=self.address, name=name, **news)
        try:
            return msgspec.convert(answer, ConnectorWork)
        except msgspec.ValidationError as misfit:
            what, do = _("The connector cannot read the gateway's answer."), _("upgrade the gateway first")
            raise Failure(what, SENTENCE(text=str(misfit)), do, "connector.gateway") from None

    def find_entries(self, name: str, asked: Sequence[EntryQuestion]) -> list[BookedEntry]:
        """Return what the ledger has made of any number of entries. It fails as `fetch_work` does."""
        found = []
        for first in range(0, len(asked), ASKED_ENTRIES_MAX):
            part = msgspec.to_builtins(asked[first : first + ASKED_ENTRIES_MAX])
            found += self.account.call(
                "bank_findConnectorEntries", address=self.address, name=name, entries=part
            )
        return msgspec.convert(found, list[BookedEntry])

    def run(self, *calls: Value) -> None:
        """Try calls, and only then send them, so that a refusal costs no gas.

        The contract refuses to do anything twice, so calls whose outcome is unknown are simply made again.

        Raises:
            Refused: they have had no effect.
            Failure: the gateway does not answer, or their outcome is unknown.
        """
        self.account.prepare(*calls).submit(allow_duplicate=True)


def describe_refusal(refusal: Failure) -> str:
    """Return a refusal in one line."""
    return f"{refusal.what} ({slug_of(refusal)})"


def to_decimal(minor: str, work: ConnectorWork) -> Decimal:
    """Return minor units as an amount of the account's currency."""
    return Decimal(minor).scaleb(-work.decimals)
