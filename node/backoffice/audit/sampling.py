"""Random samples for audits, seeded by a secret of the auditor and a block that he did not know.

*Source*: docs/board/audit.md.
"""

import heapq
import re
from collections.abc import Iterable, Mapping
from typing import Final, Literal, NamedTuple, Self, TypeAlias, cast, get_args

from protocol.contracts.documents import BY_COMMITMENT, DOCUMENTS
from protocol.crypto import sha256
from protocol.vm.view import View

SECRET_BYTES: Final = 32
SAMPLE_ROWS_MAX: Final = 9_999

Population: TypeAlias = Literal["loans", "savings", "shares", "balances"]
"""Loans and savings accounts by their numbers; share capital and free balances by those of their members."""
_KIND: Final = re.compile(
    rf"s([1-9]\d*) ({'|'.join(get_args(Population))}) ([1-9]\d{{0,3}})([an]) (\d{{4}}-\d\d-\d\d)", re.ASCII
)


class Draw(NamedTuple):
    """What will be drawn. It goes on record with the secret, so nothing is chosen once the seed is known."""

    engagement: int
    of: Population
    size: int
    by_amount: bool
    day: str

    def write(self) -> str:
        """Write it as the kind of a document: `s1 loans 25a 2026-12-31`."""
        return f"s{self.engagement} {self.of} {self.size}{'a' if self.by_amount else 'n'} {self.day}"

    @classmethod
    def read(cls, kind: str) -> Self | None:
        """Read the kind of a document; None when it is of something else."""
        found = _KIND.fullmatch(kind)
        return found and cls(
            int(found[1]), cast(Population, found[2]), int(found[3]), found[4] == "a", found[5]
        )


class ByAmount(NamedTuple):
    """A sample by amount: of each row in it, how many of start, start + step, ... lie there."""

    step: int
    start: int
    hits: dict[int, int]


def compute_commitment(secret: bytes) -> bytes:
    """Compute what the auditor puts on record."""
    return sha256(b"coopd audit secret" + secret)


def find_recorded(view: View, secret: bytes) -> tuple[int, Draw] | None:
    """Return the first document that has the commitment of a secret, and what is drawn by it."""
    for (number,), row in DOCUMENTS.page(view, BY_COMMITMENT, compute_commitment(secret)):
        if draw := Draw.read(row.kind):
            return number, draw
    return None


def compute_seed(secret: bytes, next_block: bytes) -> bytes:
    """Compute the seed, from the id of the block after the one that has the commitment."""
    return sha256(b"coopd audit sample" + secret + next_block)


def draw_rows(seed: bytes, amounts: Mapping[int, int], draw: Draw) -> tuple[dict[int, int], ByAmount | None]:
    """Draw a sample as it was recorded. Returns the hits of each row, and the steps of one by amount."""
    if draw.by_amount:
        by_amount = sample_by_amount(seed, amounts, draw.size)
        return by_amount.hits, by_amount
    return dict.fromkeys(sample_by_number(seed, amounts, draw.size), 1), None


def sample_by_number(seed: bytes, rows: Iterable[int], size: int) -> list[int]:
    """Draw so many rows, each as likely as any other; ascending."""
    return sorted(heapq.nsmallest(size, rows, key=lambda row: sha256(seed + row.to_bytes(4, "big"))))


def sample_by_amount(seed: bytes, amounts: Mapping[int, int], size: int) -> ByAmount:
    """Draw so many units of money, so that a row of a step or more is always in the sample."""
    total = sum(amounts.values())
    step = max(total // size, 1)
    start = int.from_bytes(seed, "big") % step

    def count_below(unit: int) -> int:
        return min(size, -((start - unit) // step))

    hits, low = {}, 0
    for row, amount in sorted(amounts.items()):
        if found := count_below(low + amount) - count_below(low):
            hits[row] = found
        low += amount
    return ByAmount(step, start, hits)
