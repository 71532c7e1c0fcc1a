"""The list of a plan: from each member's points to rows, sums, parts, root and proofs. Reads no state.

A pool is shared by floor, not by largest remainder, so that a member checks a row with three numbers.
"""

from collections.abc import Container, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from protocol import codec
from protocol.contracts.surplus.errors import SurplusError
from protocol.contracts.surplus.records import PART_ROWS_MAX, Line, Row, Sample, Summary, Sums
from protocol.elections.decision import WHOLE_BP
from protocol.merkle.proof import ListProof, list_root, prove_items, verify_item
from protocol.money import Rounding, check_amount, mul_div
from protocol.vm.context import fail
from protocol.vm.records import to_value

WHOLE_PPM: Final = 1_000_000
MONTHS: Final = 12


@dataclass(frozen=True, slots=True)
class Payout:
    """The list of a plan.

    Args:
        rows: ascending by member, then by line.
        leaves: the root of each part's rows.
    """

    rows: tuple[Row, ...]
    leaves: tuple[bytes, ...]
    summary: Summary

    def get_part(self, part: int) -> tuple[Row, ...]:
        """Return the rows of a part, as `pay` takes them; row n lies in part `n // PART_ROWS_MAX`."""
        return self.rows[part * PART_ROWS_MAX : (part + 1) * PART_ROWS_MAX]

    def compute_proofs(self) -> list[tuple[bytes, ...]]:
        """Compute the proof of each part, as `pay` takes it."""
        return [proof.path for proof in prove_items(self.leaves)] if self.leaves else []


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
        CallFailed: RULES for a tax above the whole, OVERFLOW for a sum that is no amount.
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
    leaves = [encode_part(rows[at : at + PART_ROWS_MAX]) for at in range(0, len(rows), PART_ROWS_MAX)]
    return Payout(tuple(rows), tuple(leaves), Summary(list_root(leaves), tuple(sums)))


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


def encode_part(rows: Sequence[Row]) -> bytes:
    """Return the leaf of a part: the root of its rows, so that one of them is proven without the others."""
    return list_root([encode_row(row) for row in rows])


def encode_row(row: Row) -> bytes:
    """Return the canonical bytes of a row."""
    return codec.encode(to_value(row))


def verify_part(summary: Summary, part: int, rows: Sequence[Row], proof: tuple[bytes, ...]) -> bool:
    """Return whether rows are that part of a list."""
    return verify_item(summary.root, summary.parts, part, encode_part(rows), ListProof(proof))
