"""Single transferable vote by the Scottish rules: weighted inclusive Gregory, five decimals.

A vote is `UNIT` = 100,000 parts, so every figure is an integer. A surplus moves all papers of its candidate
at the value `surplus * value / total`, rounded down; an exclusion moves them at the value they have. Ties go
to the candidate who led at the most recent earlier stage with a difference, then to the lot.

Unlike the Order, a lot drawn ahead of the count breaks a tie between surpluses or between candidates to be
excluded, so that a count has one result.

*Source*: The Scottish Local Government Elections Order 2007 (SSI 2007/42), rules 45 to 52.

A count is a machine that moves some papers a step. Between two steps it is a `Progress` and its piles, so it
may stop after any step and go on elsewhere. The caller keeps the piles.
"""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from enum import IntEnum
from typing import Final, Protocol, TypeAlias

UNIT: Final = 100_000
"""Parts of one vote: the rules' five decimals."""

CANDIDATES_MAX: Final = 64
"""Most candidates of one count; a stage is a row of so many figures."""


class Action(IntEnum):
    """What a stage did."""

    FIRST_PREFERENCES = 1
    SURPLUS = 2
    EXCLUSION = 3


Paper: TypeAlias = tuple[int, int, tuple[int, ...], int]
"""(how many that say the same, value of each in parts, their ranking, place of their holder in it)"""


@dataclass(frozen=True, slots=True)
class Stage:
    """Show the count after one action.

    Args:
        candidate: whose papers moved; None for the first preferences.
        votes: of each candidate, in parts.
        non_transferable: parts on papers that name nobody any more.
        lost: parts that the rounding of values has lost so far.
    """

    action: Action
    candidate: int | None
    votes: tuple[int, ...]
    non_transferable: int
    lost: int


@dataclass(frozen=True, slots=True)
class Count:
    """Hold a whole count: who is elected, in order, and how it came to that."""

    quota: int
    elected: tuple[int, ...]
    stages: tuple[Stage, ...]


@dataclass(frozen=True, slots=True)
class Ballots:
    """Hold papers that say the same: how many, and the candidates in order of preference."""

    count: int
    ranking: tuple[int, ...]


@dataclass(frozen=True, slots=True)
class Progress:
    """Hold where a count stands: all that the rest of it depends on, beside the piles.

    Args:
        continuing: of each candidate, whether papers may come to him.
        votes: of each candidate, in parts.
        elected: so far, in order.
        pending: of them, whose surplus has not moved.
        moving: whose papers move now, and by what their values are multiplied and divided.
    """

    continuing: tuple[bool, ...]
    votes: tuple[int, ...]
    non_transferable: int = 0
    elected: tuple[int, ...] = ()
    pending: tuple[int, ...] = ()
    moving: tuple[int, int, int] | None = None
    stages: tuple[Stage, ...] = ()


class Piles(Protocol):
    """Keep the papers of each candidate, in any order."""

    def add(self, candidate: int, paper: Paper) -> None: ...

    def take(self, candidate: int) -> Sequence[Paper]:
        """Take some papers off a pile; none when nothing is left of it."""
        ...


class MemoryPiles:
    """Keep papers in lists; a pile is taken as a whole."""

    __slots__ = ("_piles",)

    def __init__(self, candidates: int) -> None:
        self._piles: list[list[Paper]] = [[] for _ in range(candidates)]

    def add(self, candidate: int, paper: Paper) -> None:
        """Put a paper on a pile."""
        self._piles[candidate].append(paper)

    def take(self, candidate: int) -> list[Paper]:
        """Take a whole pile."""
        pile, self._piles[candidate] = self._piles[candidate], []
        return pile


def compute_quota(valid: int, seats: int) -> int:
    """Compute the least number of whole votes that no more than `seats` candidates can reach."""
    return valid // (seats + 1) + 1


def begin_count(candidates: int, withdrawn: frozenset[int] = frozenset()) -> Progress:
    """Return a count before its first paper.

    Args:
        withdrawn: who is passed over on every paper and cannot be elected.
    """
    assert 0 < candidates <= CANDIDATES_MAX
    return Progress(tuple([c not in withdrawn for c in range(candidates)]), (0,) * candidates)


def count_votes(
    ballots: Iterable[Ballots],
    candidates: int,
    seats: int,
    lot: Sequence[int],
    withdrawn: frozenset[int] = frozenset(),
) -> Count:
    """Count an election in one go.

    Args:
        ballots: rankings name each candidate at most once; one without any candidate left is not valid.
        candidates: how many there are; they are named 0 .. candidates - 1.

    Cost: papers looked at once for each time they move; 10,000 different ballots about 20 ms.
    """
    counting = Counting(begin_count(candidates, withdrawn), MemoryPiles(candidates), seats, lot)
    for bundle in ballots:
        counting.receive(bundle)
    while counting.step():
        pass
    return counting.result()


class Counting:
    """A count that goes on from where it stands: first every paper is received, then it goes step by step.

    Args:
        seats: at least 1.
        lot: every candidate once; who stands earlier wins a tie that no stage decides. It may come from the
            papers: nothing looks at it before the first step.
    """

    __slots__ = (
        "_continuing",
        "_elected",
        "_lot",
        "_moving",
        "_non_transferable",
        "_pending",
        "_piles",
        "_quota",
        "_seats",
        "_stages",
        "_total",
        "_votes",
    )

    def __init__(self, progress: Progress, piles: Piles, seats: int, lot: Sequence[int]) -> None:
        assert seats > 0 and sorted(lot) == list(range(len(progress.votes)))
        self._piles = piles
        self._seats = seats
        self._lot = {candidate: place for place, candidate in enumerate(lot)}
        self._continuing = list(progress.continuing)
        self._votes = list(progress.votes)
        self._non_transferable = progress.non_transferable
        self._elected = list(progress.elected)
        self._pending = list(progress.pending)
        self._moving = progress.moving
        self._stages = list(progress.stages)
        self._total = sum(self._stages[0].votes) if self._stages else 0
        self._quota = compute_quota(self._total // UNIT, seats)

    def receive(self, bundle: Ballots) -> None:
        """Put papers where their first preference is; one that names nobody who stands is not valid."""
        assert not self._stages, "the first stage has every paper"
        self._hand_on(bundle.count, UNIT, bundle.ranking, 0)

    def step(self) -> bool:
        """Decide whose papers move, or move what one `take` gives of them; returns whether it did."""
        if not self._stages:
            self._non_transferable = 0
            self._total = sum(self._votes)
            self._quota = compute_quota(self._total // UNIT, self._seats)
            self._end_stage(Action.FIRST_PREFERENCES, None)
        elif self._moving is not None:
            self._move(*self._moving)
        elif self._is_over():
            return False
        elif self._pending:
            self._take_surplus()
        else:
            self._exclude()
        return True

    def progress(self) -> Progress:
        """Return where the count stands."""
        return Progress(
            tuple(self._continuing),
            tuple(self._votes),
            self._non_transferable,
            tuple(self._elected),
            tuple(self._pending),
            self._moving,
            tuple(self._stages),
        )

    def result(self) -> Count:
        """Return the count when it is over."""
        assert self._moving is None and self._is_over()
        return Count(self._quota, tuple(self._elected), tuple(self._stages))

    def _is_over(self) -> bool:
        """Fill the last seats when no count is needed for it (rule 51), and return whether all is done."""
        left = [c for c, is_in in enumerate(self._continuing) if is_in]
        vacancies = self._seats - len(self._elected)
        if 0 < len(left) <= vacancies:
            self._elect(left)
            return True
        return not vacancies or not left

    def _hand_on(self, count: int, value: int, ranking: tuple[int, ...], place: int) -> None:
        """Give papers to the next continuing candidate of their ranking, if there is one."""
        continuing = self._continuing
        for at in range(place, len(ranking)):
            candidate = ranking[at]
            if continuing[candidate]:
                self._piles.add(candidate, (count, value, ranking, at))
                self._votes[candidate] += count * value
                return
        self._non_transferable += count * value

    def _take_surplus(self) -> None:
        """Begin to move the largest surplus (rules 48 and 49)."""
        candidate = min(self._pending, key=self._rank)
        self._pending.remove(candidate)
        total, kept = self._votes[candidate], self._quota * UNIT
        if total > kept:
            self._votes[candidate] = kept
            self._moving = (candidate, total - kept, total)

    def _exclude(self) -> None:
        """Begin to move the papers of the candidate with the fewest votes (rule 50)."""
        candidate = max((c for c, is_in in enumerate(self._continuing) if is_in), key=self._rank)
        self._continuing[candidate] = False
        self._votes[candidate] = 0
        self._moving = (candidate, 1, 1)

    def _move(self, candidate: int, multiplied: int, divided: int) -> None:
        """Hand on some of the papers that move; without any the stage ends."""
        papers = self._piles.take(candidate)
        for count, value, ranking, place in papers:
            self._hand_on(count, multiplied * value // divided, ranking, place + 1)
        if not papers:
            self._moving = None
            self._end_stage(Action.SURPLUS if candidate in self._elected else Action.EXCLUSION, candidate)

    def _rank(self, candidate: int) -> tuple[int, ...]:
        """Return what sorts the better placed first: votes now, then at each earlier stage, then the lot."""
        earlier = [-stage.votes[candidate] for stage in reversed(self._stages)]
        return (-self._votes[candidate], *earlier, self._lot[candidate])

    def _end_stage(self, action: Action, moved: int | None) -> None:
        """Elect who has reached the quota, as far as there are seats, and note the stage."""
        reached = [
            c for c, is_in in enumerate(self._continuing) if is_in and self._votes[c] >= self._quota * UNIT
        ]
        self._pending += self._elect(reached)
        votes = tuple(self._votes)
        lost = self._total - sum(votes) - self._non_transferable
        self._stages.append(Stage(action, moved, votes, self._non_transferable, lost))

    def _elect(self, candidates: list[int]) -> list[int]:
        """Elect candidates in the order of their votes, as far as there are seats; returns who is."""
        elected = sorted(candidates, key=self._rank)[: self._seats - len(self._elected)]
        for candidate in elected:
            self._continuing[candidate] = False
        self._elected += elected
        return elected
