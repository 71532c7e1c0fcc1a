"""Find damage in data that no header covers: indexes, journals and undo records.

All of it follows from the blocks, but only executing them again would tell everything. So runs and journal
rows carry a digest of their own, which tells a flipped bit where it stands; undoing block after block must
lead from the root of the head back to the roots of the headers below.

It repairs nothing: a node with such damage fetches the chain from peers again. Blocks, receipts and the state
themselves are `integrity.py`; whether a journal rolls up to the hash that its account names is `journal.py`.
"""

from collections.abc import Iterator
from struct import error as StructError
from typing import Final

from node.store import blocks
from node.store.environment import Txn
from node.store.history import is_journal_sound
from node.store.indexing import is_current
from node.store.lookups import compute_rows
from node.store.packing import pack_changes
from node.store.run_filters import is_filter_sound
from node.store.runs import is_run_sound
from node.store.state import StateView
from node.store.tables import FILTERS, JOURNAL, LOOKUPS, SCHEMA, UNDO
from protocol.errors import Rejected
from protocol.merkle.salted_tree import SaltedTree

CHECKED: Final = (*FILTERS, *FILTERS.values(), JOURNAL)
"""Tables whose rows carry a digest."""


def find_table_faults(txn: Txn) -> Iterator[str]:
    """Yield each table that has not as many rows as the database has counted."""
    for table in filter(txn.has, (*SCHEMA.tables, *SCHEMA.optional)):
        if sum(1 for _ in txn.descend_keys(table)) != txn.count(table):
            yield f"{table}: rows are missing"


def find_row_faults(txn: Txn) -> Iterator[str]:
    """Yield each row of `CHECKED` that its digest does not cover."""
    for table in filter(txn.has, CHECKED):
        for key, row in txn.ascend(table):
            if not _is_sound(table, key, row):
                yield _tell(table, key)


def find_lookup_fault(txn: Txn) -> str | None:
    """Compare the lookups with the state, which is known to be sound."""
    if is_current(txn) and list(txn.ascend(LOOKUPS)) != [(row, b"") for row in compute_rows(txn)]:
        return f"{LOOKUPS}: they differ from the state"
    return None


def find_next_fault(txn: Txn, table: str, after: bytes) -> tuple[bytes | None, str | None]:
    """Look at the first row with a greater key: return its key, None at the end, and its fault."""
    found = next(txn.ascend(table, after + b"\0" if after else b""), None)
    if found is None:
        return None, None
    return found[0], None if _is_sound(table, *found) else _tell(table, found[0])


def _is_sound(table: str, key: bytes, row: bytes) -> bool:
    if table == JOURNAL:
        return is_journal_sound(key, row)
    return is_run_sound(key, row) if table in FILTERS else is_filter_sound(key, row)


def _tell(table: str, key: bytes) -> str:
    return f"{table}: what was written at height {int.from_bytes(key[:8], 'big'):,} is damaged"


def find_undo_fault(txn: Txn, view: StateView, tree: SaltedTree) -> str | None:
    """Undo all blocks that can be undone, in a tree of the state of the head, and compare the roots."""
    heights = [int.from_bytes(key, "big") for key in txn.descend_keys(UNDO)]
    if heights != list(range(view.height, view.height - len(heights), -1)):
        return "undo: other heights than the last ones"
    for height in heights:
        try:
            undo = view.undo(height)
        except (ValueError, IndexError, AssertionError, StructError):
            undo = None
        below = blocks.load_root(txn, height - 1)
        packed = txn.get(UNDO, blocks.height_key(height))
        if undo is None or below is None or pack_changes(list(undo.items())) != packed:
            return f"undo of height {height:,}: cannot be read"
        try:
            tree.commit(tree.preview(undo))
        except Rejected:
            return f"undo of height {height:,}: cannot be read"
        if tree.root != below:
            return f"undo of height {height:,}: leads to another state than the block below"
    return None
