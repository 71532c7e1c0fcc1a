"""The entries that the books have: by day, by key, and what a correction has made of them."""

from collections.abc import Iterator
from itertools import takewhile
from typing import NamedTuple

from protocol.contracts.bank.corrections import is_standing
from protocol.contracts.bank.keys import key_of_withdrawal
from protocol.contracts.bank.records import ENTRIES, ENTRIES_BY_DAY, ITEMS, Entry, Item, list_entry_items
from protocol.vm.view import View


class Posted(NamedTuple):
    """An entry of the books with its key."""

    key: bytes
    entry: Entry


def find_entry(view: View, account: int, key: bytes) -> Entry | None:
    """Return the entry of a key, even if it was withdrawn."""
    return ENTRIES.get(view, ENTRIES.key(account, key))


def walk_day(view: View, account: int, day: int) -> Iterator[Posted]:
    """Yield the entries of a day that a statement should list."""
    for *__, key in ENTRIES.scan_index(view, ENTRIES_BY_DAY, account, day):
        if is_standing(view, account, key) and (entry := find_entry(view, account, key)):
            yield Posted(key, entry)


def list_standing(view: View, account: int, keys: Iterator[bytes]) -> list[bytes]:
    """List the keys of a sequence that the chain has, without those that were withdrawn."""
    taken = takewhile(lambda key: find_entry(view, account, key) is not None, keys)
    return [key for key in taken if is_standing(view, account, key)]


def find_moved_item(view: View, account: int, key: bytes) -> Item | None:
    """Return an item that an entry had before it was moved, which posts it right behind its withdrawal."""
    items = list_entry_items(view, account, key)
    withdrawal = ITEMS.get(view, ITEMS.key(items[0][0] - 1)) if items else None
    if withdrawal is None or withdrawal.key != key_of_withdrawal(withdrawal.target.original):
        return None
    old, new = (find_entry(view, account, one) for one in (withdrawal.target.original, key))
    if old is None or new is None or (old.amount, old.batch) != (new.amount, new.batch):
        return None
    return list_entry_items(view, account, withdrawal.target.original)[0][1]
