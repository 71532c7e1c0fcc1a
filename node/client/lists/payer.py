"""What paying a list asks of an `Account` and its `Prepared` transactions, which import this package."""

from typing import Any, Protocol

from node.client.context import Context
from node.client.gas import GasTerms
from node.client.receipt import Receipt
from protocol.chain.transaction import SignedTransaction
from protocol.codec import Value
from protocol.types import Address


class Part(Protocol):
    """A transaction that is ready to be signed."""

    simulation: dict[str, Any] | None

    def sign(self) -> SignedTransaction: ...

    def submit(self, *, allow_duplicate: bool) -> Receipt: ...


class Payer(Protocol):
    """An account with its keys."""

    context: Context
    address: Address

    def query(self, method: str, /, **params: Any) -> Any: ...

    def fetch_gas_terms(self, sponsor: Address | None) -> GasTerms: ...

    def simulate(self, *calls: Value, sponsor: Address | None) -> dict[str, Any]: ...

    def prepare(self, *calls: Value, sponsor: Address | None) -> Part: ...
