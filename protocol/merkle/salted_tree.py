"""The state tree as a node uses it: it takes the rows of the state, and salts them on their way in.

The salting is itself a row, so the root still depends on the rows alone. A block that changes the salting
writes every row whose form changes with it, even if its value stays (`contracts/privacy.py`). So the writes
of a block are all that the tree needs, and what they replaced is all that it needs to go back.
"""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace

from protocol.merkle.proof import StateProof
from protocol.merkle.salts import SALTING_KEY, UNSALTED, Salting, attach_salt, decode_salting
from protocol.merkle.tree import StateTree, TreeDelta
from protocol.types import Hash32


@dataclass(frozen=True, slots=True, eq=False, repr=False)
class SaltedDelta:
    """The outcome of a batch of changes that is not applied yet, with the salting after them."""

    entries: TreeDelta
    salting: Salting

    @property
    def root(self) -> Hash32:
        """Root after the changes."""
        return self.entries.root

    def rebase(self, root: Hash32) -> "SaltedDelta":
        """Return this delta for a tree that has committed the delta above which it was computed."""
        return SaltedDelta(replace(self.entries, base=root), self.salting)


class SaltedTree:
    """Commit to the rows of a state, as `StateTree` does to plain keys and values.

    Args:
        rows: all rows of the state, in any order.
        salting: what the row at `SALTING_KEY` says.

    Cost: one hash a key more than `StateTree`; see tests/bench/bench_salts.py.
    """

    __slots__ = ("_tree", "salting")

    def __init__(
        self, bits: int, rows: Iterable[tuple[bytes, bytes]] = (), salting: Salting = UNSALTED
    ) -> None:
        self.salting = salting
        entries = rows if salting == UNSALTED else (salting.to_entry(key, value) for key, value in rows)
        self._tree = StateTree.build(bits, entries)

    @property
    def root(self) -> Hash32:
        """Root of the present contents."""
        return self._tree.root

    @property
    def size(self) -> int:
        """Number of rows."""
        return self._tree.size

    @property
    def capacity(self) -> int:
        """Number of rows that fill the average bucket."""
        return self._tree.capacity

    def preview(self, changes: Mapping[bytes, bytes | None], above: SaltedDelta | None = None) -> SaltedDelta:
        """Compute the tree after changes without changing it; a value of None deletes.

        Args:
            above: what was computed before and is not in place yet; the outcome holds it too.
        """
        before, below = (self.salting, None) if above is None else (above.salting, above.entries)
        after = decode_salting(changes[SALTING_KEY]) if SALTING_KEY in changes else before
        if before == after == UNSALTED:
            return SaltedDelta(self._tree.preview(changes, below), after)
        edits: dict[bytes, bytes | None] = {}
        if after != before:
            edits = {before.place(key)[0]: None for key in changes}
        for key, value in changes.items():
            tree_key, head = after.place(key)
            edits[tree_key] = None if value is None else head + value
        return SaltedDelta(self._tree.preview(edits, below), after)

    def commit(self, delta: SaltedDelta) -> None:
        """Put a delta in place, which must have been made on the present contents."""
        self._tree.commit(delta.entries)
        self.salting = delta.salting

    def holds(self, key: bytes, value: bytes) -> bool:
        """Return whether a key has this value at the present root."""
        return self._tree.holds(*self.salting.to_entry(key, value))

    def prove(self, key: bytes, value: bytes | None, above: SaltedDelta | None = None) -> StateProof:
        """Prove that a key holds a value, or nothing; `salts.verify_row` checks it.

        Args:
            value: what the state holds at the key.
            above: prove at the root of what is computed and not in place yet.
        """
        salting, below = (self.salting, None) if above is None else (above.salting, above.entries)
        salt = b"" if value is None else salting.compute_salt(key)
        if not salt:
            return self._tree.prove(key, below)
        return attach_salt(self._tree.prove(salting.place(key)[0], below), salt)
