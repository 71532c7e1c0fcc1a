"""A co-op's charges as a client reads them, and the call that accepts those of a withdrawal.

A chain that does not run the contract `charges` has none. The node is believed here: if it quotes anything
but the real total, the chain refuses the call.
"""

from typing import Any, Final

from node.client.known_contracts import KnownContracts
from node.client.rpc import RpcClient
from protocol.codec import Value
from protocol.contracts.assets.cash import cash_out, cash_out_with_charges
from protocol.contracts.charging.records import ID, Occasion
from protocol.types import Address

_FREE: Final[dict[str, Any]] = {"total": "0", "items": []}


def has_charges(client: RpcClient) -> bool:
    """Return whether the chain runs the contract."""
    return ID in KnownContracts(lambda: client).fetch_versions()


def list_charges(client: RpcClient) -> list[dict[str, Any]]:
    """List the charges in force, as `charges_inForce` writes them."""
    return list(client.call("charges_inForce")["value"]) if has_charges(client) else []


def list_owed(client: RpcClient, address: str) -> list[dict[str, Any]]:
    """List the periodic charges that a member owes, as `charges_owed` writes them."""
    return list(client.call("charges_owed", address=address)["value"]) if has_charges(client) else []


def quote_charges(
    client: RpcClient, on: int, asset: int, amount: int, product: str | None = None
) -> dict[str, Any]:
    """Return the charges on an action, as `charges_quote` writes them.

    Args:
        on: the `Occasion`.
        product: the name of the loan product, for a disbursement.
    """
    if not has_charges(client):
        return _FREE
    return dict(
        client.call("charges_quote", on=on, asset=asset, amount=str(amount), product=product)["value"]
    )


def make_withdrawal(
    client: RpcClient, member: Address, cashier: Address, asset: int, amount: int, ref: bytes
) -> tuple[tuple[Value, ...], dict[str, Any]]:
    """Return the call that requests a cash withdrawal at today's charges, and their quote."""
    quote = quote_charges(client, Occasion.CASH_OUT, asset, amount)
    if total := int(quote["total"]):
        return cash_out_with_charges.instruction(member, cashier, asset, amount, ref, total), quote
    return cash_out.instruction(member, cashier, asset, amount, ref), quote
