"""The list of a batch: rows of any one record type, cut into parts under one root. Reads no state."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Annotated, Final, Generic, TypeAlias, TypeVar

from protocol import codec
from protocol.contracts.bank.records import Listing
from protocol.merkle.proof import ListProof, list_root, prove_items, verify_item
from protocol.vm.records import AtMost, Record, to_value
from protocol.vm.values import Hash

R = TypeVar("R", bound=Record)

PART_ROWS: Final = 100
"""Rows of every part but the last, so that row n of a list lies in part `n // PART_ROWS`."""

Proof: TypeAlias = Annotated[tuple[Hash, ...], AtMost(32), "the path from the part to the root of its list"]


@dataclass(frozen=True, slots=True)
class Part(Generic[R]):
    """Some rows of a list, with the proof that they belong to it."""

    number: int
    rows: tuple[R, ...]
    proof: tuple[bytes, ...]


def make_list(rows: Sequence[R]) -> tuple[Listing, tuple[Part[R], ...]]:
    """Cut rows into parts; returns what officers approve, and the parts."""
    cut = [tuple(rows[at : at + PART_ROWS]) for at in range(0, len(rows), PART_ROWS)]
    leaves = [_encode(some) for some in cut]
    proofs = prove_items(leaves) if leaves else []
    parts = tuple([Part(at, cut[at], proof.path) for at, proof in enumerate(proofs)])
    return Listing(list_root(leaves), len(rows)), parts


def verify_part(listing: Listing, part: Part[R]) -> bool:
    """Return whether a part belongs to a list, and has as many rows as its place there demands."""
    parts, size = -(-listing.rows // PART_ROWS), min(PART_ROWS, listing.rows - part.number * PART_ROWS)
    return len(part.rows) == size and verify_item(
        listing.root, parts, part.number, _encode(part.rows), ListProof(part.proof)
    )


def _encode(rows: Sequence[Record]) -> bytes:
    return codec.encode(tuple([to_value(row) for row in rows]))
