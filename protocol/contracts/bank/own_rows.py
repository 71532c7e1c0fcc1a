"""Who gains by a row of a list, and which rows wait because their owner has signed that list.

The signers of a list are no parties to it, or an officer's monthly saving would disqualify them. Their own
rows are limited instead.
"""

from collections.abc import Iterable, Sequence
from typing import Final, NamedTuple

from protocol.contracts.bank.batches import list_signers
from protocol.contracts.bank.payout_entries import list_named
from protocol.contracts.bank.reconciliation import clamp
from protocol.contracts.bank.records import ID, Target, TargetKind, list_entry_items
from protocol.contracts.bank.targets import HANDLERS
from protocol.contracts.controls.amounts import get_amounts
from protocol.contracts.controls.persons import find_person
from protocol.contracts.members.records import get_member
from protocol.types import Address
from protocol.vm.context import Context
from protocol.vm.keys import data_key, uint_key
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import Amount
from protocol.vm.view import View


class OwnRows(Record):
    """What the rows of a batch name for each of its signers, as far as they have been posted."""

    total: Amount


OWN_ROWS: Final = Table(ID, 68, "own_rows", (uint_key("batch", 32), data_key("signer", 20)), OwnRows)


class Share(NamedTuple):
    """A person, and the most that a posting gives to or takes from them."""

    person: Address
    amount: int


def list_shares(view: View, account: int, target: Target, amount: int) -> list[Share]:
    """List whose money it is if a positive amount is posted against a target."""
    if target.kind == TargetKind.REVERSAL:
        return [
            share
            for _, item in list_entry_items(view, account, target.original)
            if item.target.kind != TargetKind.REVERSAL
            and (not target.sub or (item.target.kind, item.target.number) == (target.sub, target.number))
            for share in list_shares(view, account, item.target, min(amount, abs(item.amount)))
        ]
    if target.kind in (TargetKind.PAYOUT, TargetKind.PAYOUT_BATCH):
        return [Share(find_person(view, row.owner), row.amount) for _, row in list_named(view, target)]
    member = HANDLERS[target.kind].find_member(view, target) if target.kind in HANDLERS else 0
    return [Share(get_member(view, member).account, amount)] if member else []


def sum_own(view: View, signers: Sequence[Address], shares: Iterable[Share]) -> dict[Address, int]:
    """Add up the shares of each signer who has any."""
    persons, totals = [find_person(view, signer) for signer in signers], dict[Address, int]()
    for person, amount in shares:
        if person in persons:
            totals[person] = totals.get(person, 0) + amount
    return totals


def list_signers_above_limit(ctx: Context, asset: int, shares: Iterable[Share]) -> tuple[Address, ...]:
    """List the signers of the running call whose shares exceed the counter limit."""
    totals, limit = sum_own(ctx.view, list_signers(ctx), shares), get_amounts(ctx.view, asset).counter
    return tuple([person for person, total in totals.items() if total > limit])


def add_own_rows(view: View, batch: int, totals: dict[Address, int]) -> None:
    """Add amounts to what a batch has named for its signers."""
    for person, amount in totals.items():
        total = clamp(_get_total(view, batch, person) + amount)
        OWN_ROWS.put(view, OWN_ROWS.key(batch, person), OwnRows(total))


def must_wait(view: View, batch: int, asset: int, person: Address, ahead: int = 0) -> bool:
    """Return whether somebody has signed a batch whose rows give them more than the counter limit.

    Args:
        ahead: the sum of their rows that are known but have not been added yet.
    """
    total = _get_total(view, batch, person)
    return total > 0 and total + ahead > get_amounts(view, asset).counter


def _get_total(view: View, batch: int, person: Address) -> int:
    row = OWN_ROWS.get(view, OWN_ROWS.key(batch, person))
    return 0 if row is None else row.total
