"""What connectors have posted on their own word since officers last reconciled each account.

It is kept by day, because a statement vouches only for the days that it covers.
"""

from typing import Annotated, Final

from protocol.contracts.bank.connector_records import CONNECTORS
from protocol.contracts.bank.records import ENTRIES, ID, Item, get_linked
from protocol.contracts.controls.amounts import get_amounts
from protocol.types import Address
from protocol.vm.keys import uint_key
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import Amount
from protocol.vm.view import View


class Unreconciled(Record):
    """What a connector has posted for a day that officers have not reconciled since."""

    credits: Annotated[Amount, "with the pay-outs that it has reported as failed"] = 0
    debits: Annotated[Amount, "without those of its own pay-outs"] = 0


UNRECONCILED: Final = Table(
    ID, 69, "unreconciled", (uint_key("account", 16), uint_key("day", 32)), Unreconciled
)


def compute_room(view: View, key: Address, asset: int, *, is_credit: bool) -> int:
    """Compute what a key may still post in one direction. All its accounts of a currency share one limit."""
    accounts = [CONNECTORS.parts(at)[0] for at, connector in CONNECTORS.scan(view) if connector.key == key]
    posted = [
        row.credits if is_credit else row.debits
        for account in accounts
        if get_linked(view, account).terms.asset == asset
        for _, row in UNRECONCILED.scan(view, account)
    ]
    return max(0, get_amounts(view, asset).review - sum(posted))


def use_room(view: View, key: Address, account: int, day: int, amount: int) -> bool:
    """Count a signed amount against a connector's limit, if it fits; returns whether it does."""
    if abs(amount) > compute_room(view, key, get_linked(view, account).terms.asset, is_credit=amount > 0):
        return False
    before = UNRECONCILED.get(view, UNRECONCILED.key(account, day)) or Unreconciled()
    after = Unreconciled(before.credits + max(amount, 0), before.debits - min(amount, 0))
    UNRECONCILED.put(view, UNRECONCILED.key(account, day), after)
    return True


def sum_credits(view: View, account: int, last_day: int) -> int:
    """Add up the connector's credits for which a statement would vouch."""
    return sum([row.credits for _, row in _list_until(view, account, last_day)])


def free_room(view: View, account: int, last_day: int) -> None:
    """Record that officers have vouched for an account up to a day."""
    for key, _ in _list_until(view, account, last_day):
        UNRECONCILED.delete(view, key)


def is_statement_line(view: View, item: Item) -> bool:
    """Return whether an item is of an entry for which officers have vouched."""
    entry = ENTRIES.get(view, ENTRIES.key(item.account, item.key)) if item.key else None
    if entry is None:
        return False
    return bool(entry.batch) or UNRECONCILED.get(view, UNRECONCILED.key(item.account, entry.day)) is None


def _list_until(view: View, account: int, last_day: int) -> list[tuple[bytes, Unreconciled]]:
    rows = UNRECONCILED.scan(view, account)
    return [(key, row) for key, row in rows if UNRECONCILED.parts(key)[1] <= last_day]
