"""The result of a transaction, as the client returns it."""

from pathlib import Path
from typing import TYPE_CHECKING, Any

from protocol.addresses import format_tx_id

if TYPE_CHECKING:
    from node.client.verify.receipts import Proven
    from protocol.chain.receipt import Receipt as StoredReceipt


class Receipt:
    """The result of a transaction that is in a block.

    Attributes:
        tx_id: The ID of the transaction.
        ref: The ID as people read it, `tx1...`.
        height: The height of the block.
        is_ok: Whether the calls took effect. Only `verify_receipt` returns the receipt of a failure.
        gas: The gas that was used.
        results: One value for each call. A record is a tuple, in the order of the contract reference.
        events: The events that the calls emitted.
        signers: The operators who certified the block. It is empty if the client does not verify.
        file: The saved receipt with its proof, or None without a profile directory.
        json: The receipt as the gateway wrote it, which is not verified. It is empty if none was asked.
    """

    def __init__(
        self,
        stored: "StoredReceipt",
        proof: "Proven | None" = None,
        file: Path | None = None,
        json: dict[str, Any] | None = None,
    ) -> None:
        self.tx_id = stored.tx_id
        self.ref = format_tx_id(stored.tx_id)
        self.height = stored.height
        self.is_ok = stored.is_ok
        self.gas = stored.gas
        self.results = stored.results
        self.events = stored.events
        self.signers = () if proof is None else proof.signers
        self.stored = stored
        self.proof = proof
        self.file = file
        self.json = json or {}

    def __repr__(self) -> str:
        return f"Receipt({self.ref}, height={self.height}, is_ok={self.is_ok})"
