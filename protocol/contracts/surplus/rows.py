"""The list of a plan: from each member's points to rows, sums, parts, root and proofs. Reads no state.

A pool is shared by floor, not by largest remainder, so that a member checks a row with three numbers.

Each row is hashed with a salt, so that nobody finds a neighbour's row by trying amounts against a proof. The
salts follow from the hash of all rows: every node gets the same ones, and a member learns only the own.
"""

from collections.abc import Container, Mapping, Sequence
from dataclasses import dataclass
from typing import Final, NamedTuple

from protocol import codec, crypto
from protocol.contracts.shares.records import COUNT_MAX
from protocol.contracts.surplus.errors import SurplusError
from protocol.contracts.surplus.records import PART_ROWS_MAX, Line, Row, Sample, Summary, Sums
from protocol.elections.decision import WHOLE_BP
from protocol.merkle.proof import ListProof, list_root, prove_items, verify_item
from protocol.money import Rounding, check_amount, mul_div
from protocol.vm.context import fail
from protocol.vm.records import to_value

WHOLE_PPM: Final = 1_000_000
MONTHS: Final = 12
KEPT_MAX: Final = COUNT_MAX
"""Minor units that a plan keeps of one member: each becomes a share."""


class Part(NamedTuple):
    """What `surplus.pay` takes; row n of a list lies in part `n // PART_ROWS_MAX`.

    Args:
        proof: the salt of the part, then the path from its leaf to the root.
    """

    number: int
    rows: tuple[Row, ...]
    proof: tuple[bytes, ...]


@dataclass(frozen=True, slots=True)
class Payout:
    """The list of a plan.

    Args:
        rows: ascending by member, then by line.
    """

    rows: tuple[Row, ...]
    parts: tuple[Part, ...]
    summary: Summary


def compute_payout(
    lines: Sequence[Line],
    days: int,
    points: Sequence[Mapping[int, int]],
    own_tax: Mapping[str, Mapping[int, int]],
    left: Container[int],
) -> Payout:
    """Compute the list of a plan.

    Args:
        days: of the business year.
        points: by member, for each line; what is below 0 counts as 0.
        own_tax: basis points by member, for each measure that a line names in `tax_by`.
        left: members who had left by the last day of the year.

    Raises:
        CallFailed: RULES for a tax above the whole, OVERFLOW for a sum that is no amount, CASH for a
            member of whom more than KEPT_MAX would be kept.
    """
    rows: list[Row] = []
    sums: list[Sums] = []
    for number, (line, of_line) in enumerate(zip(lines, points, strict=True), 1):
        counted = [(m, p) for m, p in sorted(of_line.items()) if p > 0 and not (line.stay and m in left)]
        whole = check_amount(sum([p for _, p in counted]))
        taxes = own_tax[line.tax_by] if line.tax_by else {}
        every = [compute_row(m, number, line, days, p, whole, taxes.get(m)) for m, p in counted]
        paid = [row for row in every if row.gross]
        gross = check_amount(sum([row.gross for row in paid]))
        sums.append(Sums(whole, gross, sum([r.tax for r in paid]), sum([r.kept for r in paid]), len(paid)))
        rows += paid
    rows.sort(key=lambda row: row.member)
    _check_kept(rows)
    return make_payout(tuple(rows), tuple(sums))


def _check_kept(rows: Sequence[Row]) -> None:
    """Shares would refuse more, and it would be paid in money, unlike the list."""
    kept: dict[int, int] = {}
    for row in rows:
        kept[row.member] = kept.get(row.member, 0) + row.kept
    most = max([kept[row.member] for row in rows], default=0)
    if most > KEPT_MAX:
        fail(SurplusError.CASH, "surplus.kept_of_one_member", KEPT_MAX, most)


def make_payout(rows: tuple[Row, ...], sums: tuple[Sums, ...]) -> Payout:
    """Cut rows into parts under one root."""
    cut = [rows[at : at + PART_ROWS_MAX] for at in range(0, len(rows), PART_ROWS_MAX)]
    secret = crypto.sha256(b"".join([codec.encode(tuple(map(to_value, some))) for some in cut]))
    salts = [derive_salt(secret, number) for number in range(len(cut))]
    leaves = [list_root(encode_rows(some, salt)) for some, salt in zip(cut, salts, strict=True)]
    proofs = prove_items(leaves) if leaves else []
    parts = [Part(at, cut[at], (salts[at], *proof.path)) for at, proof in enumerate(proofs)]
    return Payout(rows, tuple(parts), Summary(list_root(leaves), sums))


def compute_row(
    member: int, number: int, line: Line, days: int, points: int, whole: int, own_tax_bp: int | None = None
) -> Row:
    """Compute what a member gets in the line of that number, where all members have `whole` points."""
    tax_bp = line.tax_bp if own_tax_bp is None else own_tax_bp
    if tax_bp > WHOLE_BP:
        fail(SurplusError.RULES, "surplus.tax_bp", WHOLE_BP, tax_bp)
    if line.pool:
        gross = mul_div(points, line.pool, whole, Rounding.FLOOR)
    else:
        gross = mul_div(points, line.rate_ppm, count_samples(line, days) * WHOLE_PPM, Rounding.HALF_EVEN)
    tax = mul_div(gross, tax_bp, WHOLE_BP, Rounding.HALF_EVEN)
    kept = mul_div(gross - tax, line.kept_bp, WHOLE_BP, Rounding.FLOOR)
    return Row(member, number, points, gross, tax, kept, paid=gross - tax - kept)


def count_samples(line: Line, days: int) -> int:
    """Return of how many balances the points of a line are the sum, in a year of so many days."""
    sample = line.points.sample
    return 1 if sample == Sample.ONCE else days if sample == Sample.DAILY else MONTHS


def derive_salt(secret: bytes, index: int) -> bytes:
    """Return the salt of a part from the hash of all rows, or that of a row from its part's."""
    return crypto.sha256(secret + index.to_bytes(4, "big"))


def encode_row(row: Row, salt: bytes) -> bytes:
    """Return the bytes by which a row stands in its part."""
    return salt + codec.encode(to_value(row))


def encode_rows(rows: Sequence[Row], salt: bytes) -> list[bytes]:
    """Encode the rows of a part. Their root is its leaf, so that one is proven without the others."""
    return [encode_row(row, derive_salt(salt, index)) for index, row in enumerate(rows)]


def verify_part(summary: Summary, part: Part) -> bool:
    """Return whether a part is one of a list."""
    if not part.proof:
        return False
    leaf = list_root(encode_rows(part.rows, part.proof[0]))
    return verify_item(summary.root, summary.parts, part.number, leaf, ListProof(part.proof[1:]))
