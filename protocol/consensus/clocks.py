"""What time it is, judged from a node's own clock and the clocks of the validators.

The result decides which time a node puts into its blocks and accepts in those of others. It never decides
whether a block is valid.

*Source*: docs/internals/consensus.md#clocks, #c2, #c3, #c4.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from enum import Enum
from typing import Final

from protocol.chain.validators import EngineKind, EpochRecord

CLOCK_TOLERANCE_MS: Final = 3_000
"""Two clocks agree if they differ by no more than this."""


@dataclass(frozen=True, slots=True)
class Reading:
    """The clock of another validator.

    Args:
        ahead_ms: by how much it is ahead of ours; negative if it is behind.
        is_trusted: its node says that a time service or the operator vouches for it.
    """

    ahead_ms: int
    is_trusted: bool = False


class Standing(Enum):
    """How our clock stands among those of the validators."""

    AGREED = "agreed"
    """A majority of the clocks, or else of the trusted ones, agrees with it."""
    OUTVOTED = "outvoted"
    """Such a majority agrees on another time, which we use."""
    UNOPPOSED = "unopposed"
    """There is no majority, and too few clocks are behind ours to show that it is fast."""
    DISPUTED = "disputed"
    """There is no majority, and ours may be fast. We build no block."""
    UNHEARD = "unheard"
    """Too few validators have been heard to tell. We build no block."""


@dataclass(frozen=True, slots=True)
class Judgement:
    """The standing of our clock, and what must be added to it to get the time that we use."""

    standing: Standing
    correction_ms: int = 0

    @property
    def may_build(self) -> bool:
        """Return whether the time is certain enough to stand in a block."""
        return self.standing not in (Standing.DISPUTED, Standing.UNHEARD)

    @property
    def is_suspect(self) -> bool:
        """Return whether another validator had better lead."""
        return self.standing in (Standing.OUTVOTED, Standing.DISPUTED)


def judge_validator_clock(
    record: EpochRecord, others: Sequence[Reading], *, is_trusted: bool, clockless: int = 0
) -> Judgement:
    """Judge the clock of a validator (C2 to C4).

    Args:
        others: one reading for each other validator that is connected and has told its time.
        is_trusted: of our own clock.
        clockless: connected validators whose release tells no time.
    """
    count, clocks = len(record.validators), [Reading(0, is_trusted), *others]
    if len(clocks) + clockless < record.quorum:
        return Judgement(Standing.UNHEARD)
    # So many include an honest validator. Raft assumes that all are honest.
    witnesses = 1 if record.engine is EngineKind.RAFT else count - record.quorum + 1
    trusted = [one for one in clocks if one.is_trusted]
    for voters, needed in (
        (clocks, max(count // 2 + 1, 2)),
        (trusted, max(len(trusted) // 2 + 1, witnesses)),
    ):
        if (found := _find_majority(voters, needed)) is not None:
            return found
    behind = sum(one.ahead_ms < -CLOCK_TOLERANCE_MS for one in others)
    return Judgement(Standing.DISPUTED if behind >= witnesses else Standing.UNOPPOSED)


def judge_observer_clock(record: EpochRecord, validators: Sequence[Reading]) -> Judgement:
    """Judge the clock of a node that is no validator, and so has no say."""
    return _find_majority(validators, len(record.validators) // 2 + 1) or Judgement(Standing.UNHEARD)


def _find_majority(clocks: Sequence[Reading], needed: int) -> Judgement | None:
    """Find a time on which so many clocks agree: ours, unless that many are all ahead of it or behind it."""
    if len(clocks) < needed:
        return None
    ordered = sorted(one.ahead_ms for one in clocks)
    reached_ms, not_passed_ms = ordered[-needed], ordered[needed - 1]
    correction_ms = 0
    if reached_ms > CLOCK_TOLERANCE_MS:
        correction_ms = reached_ms
    elif not_passed_ms < -CLOCK_TOLERANCE_MS:
        correction_ms = not_passed_ms
    if sum(abs(ahead_ms - correction_ms) <= CLOCK_TOLERANCE_MS for ahead_ms in ordered) < needed:
        return None
    return Judgement(Standing.OUTVOTED if correction_ms else Standing.AGREED, correction_ms)
