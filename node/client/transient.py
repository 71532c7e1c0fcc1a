"""The state of a client without a profile directory: it is kept in memory, and ends with the process."""

import os
from collections.abc import Sequence
from pathlib import Path
from typing import TYPE_CHECKING

from node.client.outbox import Outbox, Unanswered
from node.client.profile import Chain, Profile
from protocol.chain.genesis import Genesis
from protocol.types import TxId

if TYPE_CHECKING:
    from node.client.verify.epochs import EpochChain, Seen
    from node.client.verify.receipts import Bundle
    from protocol.chain.evidence import Evidence


class TransientProfile(Profile):
    """A profile that pins a chain and remembers its epochs. It has no keys, contacts or receipts."""

    is_persistent = False

    def __init__(self, genesis: Genesis) -> None:
        super().__init__(Path(os.devnull))  # No file exists below it, and none can be created.
        self._chain = Chain(genesis)
        self._seen: Seen | None = None

    def is_connected(self) -> bool:
        """Return True, since the chain is given."""
        return True

    def chain(self) -> Chain:
        """Return the chain that is pinned."""
        return self._chain

    def epochs(self) -> "EpochChain":
        """Return the epochs that were verified before."""
        from node.client.verify.epochs import EpochChain, Seen

        return EpochChain.restore(self._chain.genesis, self._seen or Seen([]))

    def save_epochs(self, epochs: "EpochChain") -> None:
        """Remember the epochs that are verified."""
        self._seen = epochs.remember()

    def save_evidence(self, evidence: "Sequence[Evidence]") -> None:
        """Save nothing: the caller gets the evidence with the exception `Fork`."""

    def save_receipt(self, tx_id: TxId, bundle: "Bundle") -> None:
        """Save nothing, since a program that runs for months would fill its memory."""


class TransientOutbox(Outbox):
    """An outbox in memory."""

    def __init__(self, profile: Profile) -> None:
        super().__init__(profile)
        self._entries: dict[TxId, Unanswered] = {}

    def find(self, tx_id: TxId) -> Unanswered | None:
        """Return a transaction, or None if it is not in the outbox."""
        return self._entries.get(tx_id)

    def save(self, one: Unanswered) -> None:
        """Keep a transaction."""
        self._entries[one.signed.id] = one

    def remove(self, tx_id: TxId) -> None:
        """Forget a transaction that has its answer."""
        self._entries.pop(tx_id, None)

    def _list(self) -> list[Unanswered]:
        return list(self._entries.values())
