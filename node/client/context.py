"""Everything that a client works with: its gateway, its profile, its outbox and its settings."""

from typing import TYPE_CHECKING, NamedTuple

from node.client.describe.formatter import ValueFormatter
from node.client.known_contracts import KnownContracts
from node.client.lookups import try_asking
from node.client.outbox import Outbox
from node.client.profile import Profile
from node.client.rpc import RpcClient
from node.client.transactions import read_time
from node.common.i18n.catalogue import ENGLISH
from protocol.types import Address

if TYPE_CHECKING:
    from protocol.chain.genesis import Genesis


class Observer:
    """Receives the progress of a transaction. This class ignores it; a subclass may show it."""

    def on_sending(self, ref: str) -> None:
        """Handle a transaction that is in the outbox and is about to be sent."""

    def on_unverified(self, ref: str, height: int) -> None:
        """Handle a transaction that the gateway reports as committed, but whose proof is not accepted."""


class Context(NamedTuple):
    """The connection and the state of one client, or of one of its accounts.

    Args:
        verifies: Receipts are verified against the pinned chain. Otherwise the gateway is trusted.
        command: The hash of the command line that sends the transactions, if there is one.
        formatter: Writes the values of a refusal. By default one is made when it is needed.
    """

    rpc: RpcClient
    profile: Profile
    outbox: Outbox
    contracts: KnownContracts
    language: str
    verifies: bool = True
    command: str = ""
    observer: Observer = Observer()
    formatter: ValueFormatter | None = None

    @property
    def genesis(self) -> "Genesis":
        """Return the genesis file of the pinned chain."""
        return self.profile.chain().genesis

    def open_formatter(self, language: str, reader: Address) -> ValueFormatter:
        """Return a formatter of amounts, names and times for the holder of an account."""
        if self.formatter is not None and self.formatter.language == language:
            return self.formatter
        if language != ENGLISH and "@" not in language:  # The co-op chooses its words for savings and loans.
            vocabulary = try_asking(self.rpc, "page_getSetup").get("chineseWords")
            language += f"@{vocabulary}" if vocabulary else ""
        genesis = self.genesis
        return ValueFormatter(
            self.rpc,
            self.profile,
            read_time(self.rpc, genesis),
            genesis.utc_offset_seconds,
            language=language,
            contracts=self.contracts,
            find_account=lambda: reader,
        )
