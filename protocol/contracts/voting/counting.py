"""The count of an election, over as many runs as it takes, and the offices that follow from it.

A run receives papers, then moves them from pile to pile, until it has used its gas; what it has not finished
stays in the state, and the next run goes on from there, a block later. So no number of papers stops a block,
and where a run ends changes nothing: the lot comes from all papers, and a stage looks at no order of them.
A count that one run finishes leaves no page behind.

How papers move is `protocol/elections/stv.py`; who runs this when is `proposals.py`.

*Source*: docs/internals/ledger.md#voting, #d18.
"""

from itertools import islice
from typing import Annotated, Final, TypeAlias

from protocol import codec, crypto
from protocol.contracts.auth import holds_role
from protocol.contracts.members.records import ID as MEMBERS_ID
from protocol.contracts.members.records import get_member
from protocol.contracts.members.roles import grant_role
from protocol.contracts.voting.elections import (
    BUNDLES,
    CANDIDATES,
    ELECTIONS,
    PREFERENCES_MAX,
    Candidate,
    CandidateId,
    CountMethod,
    Elected,
    Ranking,
    Seats,
    get_election,
)
from protocol.contracts.voting.errors import VotingError
from protocol.contracts.voting.records import ID
from protocol.elections.approval import elect_by_approval
from protocol.elections.stv import (
    CANDIDATES_MAX,
    UNIT,
    Action,
    Ballots,
    Counting,
    Paper,
    Piles,
    Progress,
    Stage,
    begin_count,
)
from protocol.vm.context import Context, fail
from protocol.vm.keys import uint_key
from protocol.vm.kinds import Choice, Data, Integer
from protocol.vm.program import NO_ACTOR, acted_by
from protocol.vm.records import AtMost, Record, replace
from protocol.vm.tables import Table
from protocol.vm.values import Hash, Uint8, Uint32, Uint63
from protocol.vm.view import View

RUN_GAS: Final = 600_000
"""After this a run stops; the rest of a job's gas saves the count, or gives all seats their office."""
PAGE_PAPERS: Final = 64
"""Different papers on a page of a pile; a step receives or moves so many."""
RECEIVE_GAS: Final = 40
"""For each different paper: it goes into the lot, and to its first preference."""
NAME_GAS: Final = 2
"""For each name on it, when it is received: a count looks at it once at most."""
MOVE_GAS: Final = 20
"""For each different paper, each time it moves."""
STEP_GAS: Final = 300
"""For a step of the count: who is next, by all stages so far."""

Votes: TypeAlias = Annotated[tuple[Uint63, ...], AtMost(CANDIDATES_MAX)]


class Phase(Choice):
    """What a count does next."""

    RECEIVES_PAPERS: Final = 1
    MOVES_THEM: Final = 2
    CLEARS_ITS_PAGES: Final = 3
    COUNTED: Final = 4


class StageAction(Choice):
    """What a stage did: `stv.Action` as plain numbers."""

    FIRST_PREFERENCES: Final = int(Action.FIRST_PREFERENCES)
    SURPLUS: Final = int(Action.SURPLUS)
    EXCLUSION: Final = int(Action.EXCLUSION)


class Transfer(Record):
    """The pile that moves, and the fraction of their value that its papers keep."""

    candidate: CandidateId
    multiplied: Uint63
    divided: Uint63


class CountState(Record):
    """Where the count of an election stands."""

    leaver: Annotated[CandidateId | None, "whose seat is filled; nil: all seats"]
    phase: Annotated[Uint8, Phase]
    last: Annotated[bytes, Data("key", 0, 64), "of the bundle received last"]
    papers: Annotated[Hash, "of all received, from which the lot comes"]
    pages: Annotated[Uint32, "written so far"] = 0
    continuing: Annotated[tuple[bool, ...], AtMost(CANDIDATES_MAX)] = ()
    votes: Annotated[Votes, "of each candidate, in 100,000ths; by approval: papers"] = ()
    non_transferable: Uint63 = 0
    elected: Annotated[Seats, "so far, in order"] = ()
    pending: Annotated[Seats, "of them, whose surplus has not moved"] = ()
    moving: Annotated[Transfer | None, "whose papers move now, and how their values change"] = None


class StoredStage(Record):
    """The stages of a count, as far as it has come."""

    action: Annotated[Uint8, StageAction]
    candidate: CandidateId | None
    votes: Annotated[Votes, "of each candidate, in 100,000ths"]
    non_transferable: Uint63
    lost: Annotated[Uint63, "by rounding"]

    def to_stage(self) -> Stage:
        """Return it as `stv` takes it."""
        return Stage(Action(self.action), self.candidate, self.votes, self.non_transferable, self.lost)


class PiledPaper(Record):
    """Equal papers on a pile; `stv` has them as a `Paper`."""

    count: Uint63
    value: Annotated[int, Integer("parts", 0, UNIT)]
    ranking: Ranking
    place: Annotated[int, Integer("place", 0, PREFERENCES_MAX - 1), "of their holder in it"]


class PilePage(Record):
    """Papers by their holder, while a count waits for its next run."""

    papers: Annotated[tuple[PiledPaper, ...], AtMost(PAGE_PAPERS)]


COUNTS: Final = Table(ID, 30, "count", (uint_key("proposal", 32),), CountState)
STAGES: Final = Table(ID, 31, "stage", (uint_key("proposal", 32), uint_key("stage", 8)), StoredStage)
PAGES: Final = Table(
    ID, 32, "page", (uint_key("proposal", 32), uint_key("candidate", 8), uint_key("page", 32)), PilePage
)


class _Pages:
    """The piles of a count on pages: those that are being filled in memory, those that are full in the table.

    A pile that moves gets nothing any more, so its pages are taken in the order in which they were written.
    """

    __slots__ = ("_number", "_open", "_taken", "_view", "written")

    def __init__(self, view: View, number: int, candidates: int, written: int) -> None:
        self._view = view
        self._number = number
        self._open: list[list[Paper]] = [[] for _ in range(candidates)]
        self._taken = [0] * candidates
        self.written = written

    def add(self, candidate: int, paper: Paper) -> None:
        """Put a paper on a pile."""
        page = self._open[candidate]
        page.append(paper)
        if len(page) == PAGE_PAPERS:
            self._write(candidate)

    def take(self, candidate: int) -> tuple[Paper, ...]:
        """Take a page of a pile."""
        view = self._view
        page, self._open[candidate] = tuple(self._open[candidate]), []
        if not page:
            start = PAGES.key(self._number, candidate, self._taken[candidate])
            found = next(PAGES.scan(view, self._number, candidate, start=start), None)
            if found is not None:
                key, stored = found
                page = tuple([(one.count, one.value, one.ranking, one.place) for one in stored.papers])
                PAGES.delete(view, key)
                _, _, at = PAGES.parts(key)
                self._taken[candidate] = at + 1
        view.charge(MOVE_GAS * len(page))
        return page

    def save(self) -> None:
        """Write the pages that are not full."""
        for candidate, page in enumerate(self._open):
            if page:
                self._write(candidate)

    def _write(self, candidate: int) -> None:
        page, self._open[candidate] = tuple([PiledPaper(*paper) for paper in self._open[candidate]]), []
        PAGES.put(self._view, PAGES.key(self._number, candidate, self.written), PilePage(page))
        self.written += 1


class _Run:
    """A count while it runs: what its rows keep, and the machine that goes on from it."""

    __slots__ = (
        "_approvals",
        "_counting",
        "_election",
        "_last",
        "_leaver",
        "_number",
        "_papers",
        "_piles",
        "_stages_kept",
        "_view",
        "elected",
        "phase",
    )

    def __init__(
        self, view: View, number: int, row: CountState, stages: tuple[Stage, ...], piles: Piles
    ) -> None:
        self._view = view
        self._number = number
        self._election = get_election(view, number)
        self._piles = piles
        self._leaver, self.phase, self._last, self._papers = row.leaver, row.phase, row.last, row.papers
        self.elected = row.elected
        self._stages_kept = len(stages)
        self._approvals = list(row.votes) if self._election.terms.method == CountMethod.APPROVAL else None
        pile = row.moving
        moving = None if pile is None else (pile.candidate, pile.multiplied, pile.divided)
        self._counting = self._resume(
            Progress(
                row.continuing, row.votes, row.non_transferable, row.elected, row.pending, moving, stages
            )
        )

    def step(self) -> None:
        """Receive some papers, move some, or clear some pages."""
        if self.phase == Phase.RECEIVES_PAPERS:
            self._receive()
        elif self.phase == Phase.MOVES_THEM:
            self._view.charge(STEP_GAS)
            if not self._counting.step():
                self.elected, self.phase = self._counting.result().elected, Phase.CLEARS_ITS_PAGES
        else:
            self._clear()

    def save(self, piles: _Pages) -> None:
        """Write where the count stands."""
        view, number, progress = self._view, self._number, self._counting.progress()
        if self.phase < Phase.CLEARS_ITS_PAGES:
            piles.save()
        for at in range(self._stages_kept, len(progress.stages)):
            stage = progress.stages[at]
            stored = StoredStage(
                int(stage.action), stage.candidate, stage.votes, stage.non_transferable, stage.lost
            )
            STAGES.put(view, STAGES.key(number, at), stored)
        row = CountState(
            self._leaver,
            self.phase,
            self._last,
            self._papers,
            pages=piles.written,
            continuing=progress.continuing,
            votes=progress.votes if self._approvals is None else tuple(self._approvals),
            non_transferable=progress.non_transferable,
            elected=self.elected if self.phase >= Phase.CLEARS_ITS_PAGES else progress.elected,
            pending=progress.pending,
            moving=None if progress.moving is None else Transfer(*progress.moving),
        )
        COUNTS.put(view, COUNTS.key(number), row)

    def _receive(self) -> None:
        view = self._view
        start = self._last + b"\x00" if self._last else None
        found = list(islice(BUNDLES.scan(view, self._number, start=start), PAGE_PAPERS))
        names = sum([len(bundle.ranking) for _, bundle in found])
        view.charge(RECEIVE_GAS * len(found) + NAME_GAS * names)
        for key, bundle in found:
            self._last = key
            self._papers = crypto.sha256(self._papers + key + bundle.count.to_bytes(8, "big"))
            if self._approvals is None:
                self._counting.receive(Ballots(bundle.count, bundle.ranking))
            else:
                for candidate in bundle.ranking:
                    self._approvals[candidate] += bundle.count
        if len(found) < PAGE_PAPERS:
            self._end_receiving()

    def _end_receiving(self) -> None:
        progress = self._counting.progress()
        if self._approvals is None:
            self._counting, self.phase = self._resume(progress), Phase.MOVES_THEM
            return
        named = [
            votes if stands else 0 for votes, stands in zip(self._approvals, progress.continuing, strict=True)
        ]
        self.elected = elect_by_approval(named, self._election.terms.seats, self._draw_lot())
        self.phase = Phase.COUNTED

    def _clear(self) -> None:
        """Delete pages that did not move to the end."""
        found = list(islice(PAGES.scan(self._view, self._number), PAGE_PAPERS))
        for key, _ in found:
            PAGES.delete(self._view, key)
        if len(found) < PAGE_PAPERS:
            self.phase = Phase.COUNTED

    def _resume(self, progress: Progress) -> Counting:
        return Counting(progress, self._piles, self._election.terms.seats, self._draw_lot())

    def _draw_lot(self) -> list[int]:
        """Draw the lot from the papers received so far; nothing asks for it before all are."""
        drawn = [crypto.sha256(self._papers + c.to_bytes(1, "big")) for c in range(self._election.candidates)]
        return sorted(range(self._election.candidates), key=drawn.__getitem__)


def _begin(view: View, number: int, leaver: int | None) -> CountState:
    """Return a count before its first paper; without anybody to elect it is over."""
    gone = frozenset(n for n, (_, row) in enumerate(CANDIDATES.scan(view, number)) if row.has_left)
    candidates = get_election(view, number).candidates
    papers = crypto.sha256(codec.encode(("lot", number)))
    if len(gone) == candidates:
        return CountState(leaver, Phase.COUNTED, last=b"", papers=papers)
    begun = begin_count(candidates, gone)
    return CountState(
        leaver, Phase.RECEIVES_PAPERS, last=b"", papers=papers, continuing=begun.continuing, votes=begun.votes
    )


def get_stages(view: View, number: int) -> tuple[StoredStage, ...]:
    """Return the stages of a count, as far as it has come; by approval there are none."""
    return tuple([row for _, row in STAGES.scan(view, number)])


def go_on(view: View, number: int, leaver: int | None = None) -> tuple[int, ...] | None:
    """Count an election for one run; returns the elected when it is over, or None.

    Args:
        leaver: whose seat is filled; None for all seats.

    Cost: at least one step, and none more after `RUN_GAS`; beside it what it takes to come back to the count
        and to save it.
    """
    row = COUNTS.get(view, COUNTS.key(number))
    if row is None or row.leaver != leaver:
        for key, _ in list(STAGES.scan(view, number)):
            STAGES.delete(view, key)
        row = _begin(view, number, leaver)
    if row.phase == Phase.COUNTED:
        return row.elected
    stages = tuple([stored.to_stage() for stored in get_stages(view, number)])
    piles = _Pages(view, number, len(row.continuing), row.pages)
    run = _Run(view, number, row, stages, piles)
    begun = view.gas_used
    while run.phase != Phase.COUNTED and view.gas_used - begun < RUN_GAS:
        run.step()
    run.save(piles)
    return run.elected if run.phase == Phase.COUNTED else None


def is_counting(view: View, number: int) -> bool:
    """Return whether a count has begun and is not over."""
    row = COUNTS.get(view, COUNTS.key(number))
    return row is not None and row.phase != Phase.COUNTED


# --- what follows from it


def make_result(ctx: Context, number: int) -> bytes | None:
    """Count an election, and keep who is elected; returns the program that gives them the office.

    Returns: None while the count goes on; empty when nobody stood.
    """
    view = ctx.view
    elected = go_on(view, number)
    if elected is None:
        return None
    election = get_election(view, number)
    term_end = int(ctx.environment.time) + election.terms.term
    ELECTIONS.put(view, ELECTIONS.key(number), replace(election, elected=elected, term_end=term_end))
    ctx.emit(Elected(number, members=tuple(_member_of(view, number, candidate) for candidate in elected)))
    return _make_program(ctx, number, elected, election.terms.role, election.terms.term)


def make_successor(ctx: Context, number: int, leaver: int) -> tuple[bytes, int] | None:
    """Fill the seat of an elected candidate who has left the office, by counting the same papers again.

    Returns: the program that gives the office for the rest of the term, and the successor; None while the
        count goes on.

    Raises:
        CallFailed: NO_ELECTION, IN_OFFICE (still there, or was never elected), CANDIDACY (nobody is left),
            STATE (another seat is counted now).
    """
    view, now = ctx.view, int(ctx.environment.time)
    election = get_election(view, number)
    counted = COUNTS.get(view, COUNTS.key(number))
    if counted is not None and counted.phase != Phase.COUNTED:
        if counted.leaver != leaver:
            fail(VotingError.STATE, "voting.counting", counted.leaver, leaver)
        go_on(view, number, leaver)  # and no more: whatever is said below, a count comes to its end
        return None
    if leaver not in election.elected or now >= election.term_end:
        fail(VotingError.IN_OFFICE, "voting.elected", None, leaver)
    member = _member_of(view, number, leaver)
    if holds_role(view, get_member(view, member).account, election.terms.role):
        fail(VotingError.IN_OFFICE, "voting.in_office", None, leaver)
    CANDIDATES.put(view, CANDIDATES.key(number, leaver), Candidate(member, has_left=True))
    elected = go_on(view, number, leaver)
    if elected is None:
        return None
    successor = next((candidate for candidate in elected if candidate not in election.elected), None)
    if successor is None:
        fail(VotingError.CANDIDACY, "voting.countback", 1, 0)
    seated = tuple(successor if candidate == leaver else candidate for candidate in election.elected)
    ELECTIONS.put(view, ELECTIONS.key(number), replace(election, elected=seated))
    ctx.emit(Elected(number, members=(_member_of(view, number, successor),)))
    return _make_program(ctx, number, (successor,), election.terms.role, election.term_end - now), successor


def _make_program(ctx: Context, number: int, elected: tuple[int, ...], role: str, term: int) -> bytes:
    if not elected:
        return b""
    view, version = ctx.view, ctx.registry.by_id[MEMBERS_ID].version
    accounts = [get_member(view, _member_of(view, number, candidate)).account for candidate in elected]
    calls = tuple(acted_by(NO_ACTOR, grant_role.instruction(account, role, term)) for account in accounts)
    return codec.encode((((MEMBERS_ID, version),), calls))


def _member_of(view: View, number: int, candidate: int) -> int:
    row = CANDIDATES.get(view, CANDIDATES.key(number, candidate))
    assert row is not None, "papers name candidates"
    return row.member
