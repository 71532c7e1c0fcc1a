"""Whether a proposal has passed: quorum, majority and least yes, by integers multiplied crosswise.

Votes come as weights; a weight is one for a member, or as many as the proposal's rules gave.

*Source*: docs/internals/ledger.md#voting.
"""

from dataclasses import dataclass
from enum import IntEnum
from typing import Final, TypeAlias

WHOLE_BP: Final = 10_000
"""Basis points of a whole."""
DENOMINATOR_MAX: Final = 10
"""Of the fractions that basis points can stand for."""

Part: TypeAlias = tuple[int, int]
"""(numerator, denominator)"""

# The smallest denominator comes last, so that the fraction in lowest terms stays.
_FRACTIONS: Final = tuple([(n, d) for d in range(DENOMINATOR_MAX, 1, -1) for n in range(1, d)])
PARTS: Final = {n * WHOLE_BP // d: (n, d) for n, d in _FRACTIONS}
"""What a quorum or another part stands for: 3,333 is a third."""
AT_LEAST: Final = {(n * WHOLE_BP - 1) // d: (n, d) for n, d in _FRACTIONS}
"""Majorities just below a fraction: more than 6,666 is at least two thirds, 7,499 at least three quarters."""
MORE_THAN: Final = {-(-n * WHOLE_BP // d): (n, d) for n, d in _FRACTIONS}
"""Majorities at a fraction or just above: more than 6,667 is more than two thirds."""


def read_part(bp: int, *, is_exact: bool) -> Part:
    """Return basis points as a fraction, exact if asked (docs/internals/decisions.md#fractions)."""
    return PARTS[bp] if is_exact and bp in PARTS else (bp, WHOLE_BP)


def count_least(part: Part, whole: int) -> int:
    """Count the fewest that are at least a part of a whole."""
    numerator, denominator = part
    return -(-numerator * whole // denominator)


@dataclass(frozen=True, slots=True)
class Threshold:
    """Say what passing takes.

    Args:
        quorum_bp: least part of the electorate that takes part; an abstention takes part.
        approval_bp: yes is *more* than this part of yes and no.
        least_yes_bp: least part of the electorate that says yes.
        is_exact: version 2 of voting: basis points next to a fraction are that fraction, and abstentions
            stand in for no yes.
        left_out: weight of the electorate that counts for neither the quorum nor the least yes unless it
            takes part.
    """

    quorum_bp: int
    approval_bp: int
    least_yes_bp: int = 0
    is_exact: bool = False
    left_out: int = 0

    def count_quorum(self, electorate: int, cast: int = 0) -> int:
        """Count the least weight that has to take part.

        Args:
            cast: weight that is assumed to take part, and so counts even if some of it is left out now.
        """
        return self._count_part(self.quorum_bp, electorate, cast)

    def count_least_yes(self, electorate: int, cast: int = 0) -> int:
        """Count the least weight that has to say yes; the arguments are those of `count_quorum`."""
        return self._count_part(self.least_yes_bp, electorate, cast)

    def _count_part(self, bp: int, electorate: int, cast: int) -> int:
        return count_least(read_part(bp, is_exact=self.is_exact), max(electorate - self.left_out, cast))


@dataclass(frozen=True, slots=True)
class Tally:
    """Sum the weights that were cast."""

    yes: int = 0
    no: int = 0
    abstain: int = 0

    @property
    def cast(self) -> int:
        """Return all that took part."""
        return self.yes + self.no + self.abstain


class Outcome(IntEnum):
    """What came of a vote."""

    PASSED = 1
    REJECTED = 2
    NO_QUORUM = 3


def decide(tally: Tally, electorate: int, threshold: Threshold) -> Outcome:
    """Decide a vote that has ended.

    Rules: 1. without the quorum nothing is decided. 2. yes is strictly more than its part of yes and no, so
        abstentions alone, and a tie at a simple majority, pass nothing. 3. enough of the electorate says yes.
        4. by an exact threshold, yes may equal a part of `AT_LEAST`, and is at least its part of the quorum.
    """
    assert tally.cast <= electorate, "nobody votes twice"
    if not _has_quorum(tally, electorate, threshold):
        return Outcome.NO_QUORUM
    return Outcome.PASSED if _is_approved(tally, electorate, threshold) else Outcome.REJECTED


def foresee(tally: Tally, electorate: int, threshold: Threshold, undecided: int) -> Outcome | None:
    """Decide a vote before its end, if nothing that may still come can change whether it passes.

    Args:
        undecided: weight that is not cast, or was cast for somebody by a delegate and can be taken back; the
            tally is without it.
    """
    assert tally.cast + undecided <= electorate, "nobody votes twice"
    worst = Tally(tally.yes, tally.no + undecided, tally.abstain)
    if _has_quorum(tally, electorate, threshold) and _is_approved(worst, electorate, threshold):
        return Outcome.PASSED
    best = Tally(tally.yes + undecided, tally.no, tally.abstain)
    if decide(best, electorate, threshold) is not Outcome.PASSED:
        return Outcome.REJECTED
    return None


def count_missing_yes(tally: Tally, electorate: int, threshold: Threshold) -> int | None:
    """Count how many more yes it takes now to pass; None when even all that are left do not suffice."""
    left = electorate - tally.cast
    if decide(Tally(tally.yes + left, tally.no, tally.abstain), electorate, threshold) is not Outcome.PASSED:
        return None
    low, high = 0, left
    while low < high:
        middle = (low + high) // 2
        more = Tally(tally.yes + middle, tally.no, tally.abstain)
        if decide(more, electorate, threshold) is Outcome.PASSED:
            high = middle
        else:
            low = middle + 1
    return low


def _has_quorum(tally: Tally, electorate: int, threshold: Threshold) -> bool:
    return tally.cast >= threshold.count_quorum(electorate, tally.cast) and tally.cast > 0


def _is_approved(tally: Tally, electorate: int, threshold: Threshold) -> bool:
    bp, yes, decided = threshold.approval_bp, tally.yes, tally.yes + tally.no
    if not yes or yes < threshold.count_least_yes(electorate, tally.cast):
        return False
    if not threshold.is_exact:
        return yes * WHOLE_BP > bp * decided
    part = AT_LEAST.get(bp) or MORE_THAN.get(bp) or (bp, WHOLE_BP)
    numerator, denominator = part
    lead = yes * denominator - numerator * decided
    is_majority = lead >= 0 if bp in AT_LEAST else lead > 0
    return is_majority and yes >= count_least(part, threshold.count_quorum(electorate, tally.cast))
