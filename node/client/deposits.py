"""The calls of a teller: a cash deposit that is split between a member's accounts, and its reversal."""

from collections.abc import Iterator, Mapping
from typing import Any

from node.client.reader import Reader
from protocol.codec import Value
from protocol.contracts.allocation import Part, Target
from protocol.contracts.teller.deposits import deposit
from protocol.contracts.teller.paper import enter_paper_deposit
from protocol.types import Address


def make_deposit(
    teller: Address,
    member: Address,
    asset: int,
    amount: int,
    slip: bytes,
    *,
    loans: Mapping[int, int],
    savings: Mapping[int, int],
    shares: Mapping[int, int],
    current: int,
    day: int | None = None,
) -> Value:
    """Return the call of a deposit. Its parts are served in the order of these arguments.

    Args:
        day: of a paper receipt that is entered later.
    """
    named = ((Target.LOAN, loans), (Target.SAVINGS, savings), (Target.SHARES, shares))
    parts = [Part(target, number, part) for target, given in named for number, part in given.items()]
    if current:
        parts.append(Part(Target.CURRENT_ACCOUNT, 0, current))
    if day is not None:
        return enter_paper_deposit.instruction(teller, member, asset, amount, slip, tuple(parts), day)
    return deposit.instruction(teller, member, asset, amount, slip, tuple(parts))


def list_pages(reader: Reader, method: str, **params: Any) -> Iterator[dict[str, Any]]:
    """Walk the items of `teller_listReceipts` or `teller_listClaims`."""
    while True:
        page = reader.call(method, **params)
        yield from page["items"]
        if page["next"] is None:
            return
        params["after"] = page["next"]
