"""What a client and each of its accounts can read: queries, verified receipts and verified statements."""

from pathlib import Path
from typing import TYPE_CHECKING, Any

from node.client.context import Context
from node.client.json_values import from_hex, to_hex
from node.client.queries import query_all
from node.client.receipt import Receipt
from node.client.simulation import check_success
from protocol.chain.receipt import decode_receipt
from protocol.types import Address, TxId

if TYPE_CHECKING:
    from node.client.verify.statements import ProvenStatement

_ADDRESS_BYTES = 20


class Reader:
    """Reads a chain with the credentials of one caller."""

    def __init__(self, context: Context) -> None:
        self.context = context

    def call(self, method: str, /, **params: Any) -> Any:
        """Call any JSON-RPC method and return its result, which is not verified.

        A parameter of 20 bytes is sent as an address, and any other bytes as 0x-hex.
        """
        return self.context.rpc.call(method, **self._encode(params))

    def query(self, method: str, /, **params: Any) -> Any:
        """Return the value of a contract's query, such as `assets_balance`, or None if there is no record."""
        return self.call(method, **params)["value"]

    def query_all(self, method: str, key: str = "", /, **params: Any) -> list[Any]:
        """Return every row of a query that lists, fetching all pages at the height of the first.

        Args:
            key: The field of a row after which the next page begins. Leave it out for a list of numbers.
        """
        return query_all(self.context.rpc, method, key, **self._encode(params))

    def verify_receipt(self, receipt: TxId | Path, /) -> Receipt:
        """Verify a receipt against the pinned chain, trusting no gateway. Check `is_ok` of the result.

        Args:
            receipt: A receipt file, or the ID of a transaction. A receipt that the profile has saved is
                verified offline; any other is fetched and saved.

        Raises:
            Fork: the proof contradicts one that was verified before.
            Failure: the proof does not hold, or the gateway does not provide it.
        """
        from node.client.proofs import fetch_receipt, verify, verifying
        from node.client.verify.receipts import load_bundle

        profile = self.context.profile
        file = receipt if isinstance(receipt, Path) else profile.receipt_file(receipt)
        if not isinstance(receipt, Path) and not file.exists():
            transaction = self.call("tx_get", id=receipt)["transaction"]
            raw = "" if transaction is None else transaction["raw"]
            return fetch_receipt(self.context, receipt, raw, profile.epochs())
        with verifying(self.context):
            proven = verify(profile, load_bundle(file), profile.epochs())
        return Receipt(proven.receipt, proven, file)

    def verify_statement(self, owner: Address, asset: int) -> "ProvenStatement":
        """Fetch every entry of a member's current account, and verify them against a certified block.

        Raises:
            Fork: the proof contradicts one that was verified before.
            Failure: an entry is missing or altered, or the gateway does not provide the statement.
        """
        from node.client.proofs import verifying
        from node.client.verify.statements import fetch_statement
        from protocol.contracts.ledger.accounts import account_key
        from protocol.contracts.ledger.chart import Chart

        profile, account = self.context.profile, account_key(owner, Chart.FREE_BALANCE, asset)
        with verifying(self.context):
            epochs = profile.epochs()
            statement = fetch_statement(self.context.rpc, account, profile.chain().hrp, epochs)
        profile.save_epochs(epochs)
        return statement

    def _encode(self, params: dict[str, Any]) -> dict[str, Any]:
        def encode(value: Any) -> Any:
            if not isinstance(value, bytes):
                return value
            is_address = len(value) == _ADDRESS_BYTES
            return self.context.profile.format_address(Address(value)) if is_address else to_hex(value)

        return {name: encode(value) for name, value in params.items()}


def fetch_success(reader: Reader, tx_id: TxId) -> Receipt:
    """Return the receipt of a transaction that has left the outbox, or raise `Refused` if it has failed."""
    if reader.context.verifies:
        receipt = reader.verify_receipt(tx_id)
    else:
        answer = reader.call("tx_getReceipt", id=tx_id)["receipt"]
        receipt = Receipt(decode_receipt(from_hex(answer["raw"])), json=answer)
    check_success(reader.context, receipt.stored, Address(bytes(20)))
    return receipt
