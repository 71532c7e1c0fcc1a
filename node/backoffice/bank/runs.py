"""The days that statements cover, and which statement each day is taken from."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import date
from typing import NamedTuple

from node.backoffice.bank.pieces import Piece, convert_amount, convert_day, make_piece, refuse_statement
from node.client.statements.model import Statement
from node.common.i18n.message import _
from node.common.journal.postings import format_day
from node.common.rpc_errors import RpcFailure


class Hole(NamedTuple):
    """Days that no statement covers. `is_stated` if the files say so, and do not merely lack entries."""

    first: int
    last: int
    is_stated: bool


@dataclass(slots=True)
class Run:
    """A statement, or several that continue each other. A balance that they lack is None.

    Args:
        file: the place of its last statement's file among the files.
        stated_start: the first day of its period, or else the day of its opening balance.
        start: the number and the page of its first statement; `end` has those of its last.
    """

    file: int
    entries: list[Piece]
    opening: int | None
    closing: int | None
    first_day: int
    last_day: int
    stated_start: int | None
    start: tuple[int | None, int]
    end: tuple[int | None, int]

    def list_balances(self) -> list[tuple[int, int]]:
        """List the bank's balance at the end of each day with entries, and of the day before the first."""
        if self.closing is None:
            return []
        balance, found = self.closing, {self.last_day: self.closing}
        for entry in reversed(self.entries):
            found.setdefault(entry.day, balance)
            balance -= entry.amount
        found[(self.entries[0].day if self.entries else self.first_day) - 1] = balance
        return sorted({self.first_day - 1: balance, **found}.items())


def make_run(file: int, statement: Statement, decimals: int) -> Run | None:
    """Convert a statement, unless it has no date at all."""
    pieces = [make_piece(entry, decimals) for entry in statement.entries if entry.amount]
    entries = sorted(pieces, key=lambda piece: piece.day)
    first, opened = _convert(statement.first_day), _convert(statement.opening_day)
    ends = [*[one.day for one in entries[-1:]], _convert(statement.closing_day or statement.last_day)]
    if (last_day := max(filter(None, ends), default=None)) is None:
        return None
    # An opening balance may be that of the end of its day, so only an entry shows that this day is included.
    starts = [*[one.day for one in entries[:1]], first or (opened and opened + 1), last_day]
    opening, closing = (
        None if one is None else convert_amount(one, decimals)
        for one in (statement.opening, statement.closing)
    )
    place = (statement.number, statement.page or 1)
    first_day = min(filter(None, starts))
    return Run(file, entries, opening, closing, first_day, last_day, first or opened, place, place)


def _convert(day: date | None) -> int | None:
    return None if day is None else convert_day(day)


def chain_runs(statements: Iterable[Run]) -> list[Run]:
    """Join each statement to the one that it continues, and return the runs in the order of their days."""
    distinct: dict[object, Run] = {}
    for one in statements:
        said = (one.opening, one.closing, one.first_day, one.last_day, one.start, tuple(one.entries))
        distinct.setdefault(said, one)
    runs, by_closing = list[Run](), defaultdict[int | None, list[Run]](list)
    for one in sorted(distinct.values(), key=lambda one: (one.last_day, one.start[0] or 0, one.start[1])):
        ending = [] if one.opening is None else by_closing[one.opening]
        # Only the newest runs can end where this one begins, however many end with the same balance.
        if before := next((run for run in reversed(ending[-8:]) if _continues(run, one)), None):
            ending[:] = [run for run in ending if run is not before]
            before.entries = _merge(before.entries, one.entries)
            before.file, before.closing, before.end = one.file, one.closing, one.end
            before.first_day, before.last_day = min(before.first_day, one.first_day), one.last_day
        else:
            runs.append(one)
        by_closing[one.closing].append(before or one)
    return sorted(runs, key=lambda run: (run.first_day, run.last_day))


def _merge(earlier: list[Piece], later: list[Piece]) -> list[Piece]:
    is_in_order = not (earlier and later) or earlier[-1].day <= later[0].day
    earlier += later
    return earlier if is_in_order else sorted(earlier, key=lambda piece: piece.day)


def _continues(before: Run, after: Run) -> bool:
    """Return whether the format says that a statement follows one that closes with its opening balance.

    Balances alone prove nothing, since an account that is swept has the same balance every night.
    """
    (number, page), (next_number, next_page) = before.end, after.start
    if number == next_number and next_page == page + 1:
        return True
    is_next = number is not None and (next_number, next_page) == (number + 1, 1)
    if after.first_day > before.last_day:
        return is_next
    if not is_next and not (before.file == after.file and number == next_number):
        return False
    # Some banks number their downloads, or give all the same number, whatever days they repeat.
    earlier, later = (
        Counter((one.day, one.amount) for one in run.entries if after.first_day <= one.day <= before.last_day)
        for run in (before, after)
    )
    is_repeated = bool(earlier) and earlier <= later and not sum(one for __, one in earlier.elements())
    return not is_repeated


def list_holes(runs: Sequence[Run]) -> list[Hole]:
    """List the days between some runs that none of them covers."""
    holes, before = [], runs[0]
    for run in runs[1:]:
        if run.first_day > before.last_day + 1:
            is_skipped = None not in (before.end[0], run.start[0]) and before.end[0] != run.start[0]
            is_stated = is_skipped or (run.stated_start or 0) > before.last_day + 1
            holes.append(Hole(before.last_day + 1, run.first_day - 1, is_stated))
        before = max(before, run, key=lambda one: one.last_day)
    return holes


def choose_days(runs: Sequence[Run]) -> list[Piece]:
    """Take each day from the run that says the most about it.

    Raises:
        RpcFailure: statement.refused, if two runs contradict each other.
    """
    if len(runs) == 1:
        return runs[0].entries
    days = defaultdict[int, defaultdict[int, list[Piece]]](lambda: defaultdict(list))
    for at, run in enumerate(runs):
        for entry in run.entries:
            days[entry.day][at].append(entry)
    chosen, balances = [], [dict(run.list_balances()) for run in runs]
    begun, covering = 0, list[int]()
    for day, lists in sorted(days.items()):
        while begun < len(runs) and runs[begun].first_day <= day:
            covering.append(begun)
            begun += 1
        covering = [at for at in covering if runs[at].last_day >= day]
        best = max(covering, key=lambda at: _rank(lists[at]))
        for at in covering:
            own, full = balances[at].get(day), balances[best].get(day)
            ends_alike = own == full or None in (own, full)
            is_whole = len(lists[at]) == len(lists[best]) and ends_alike
            # A download may end within its last day, and a statement may begin within its first.
            is_part = len(lists[at]) < len(lists[best]) and (
                day == runs[at].last_day or (day == runs[at].first_day and own is not None and own == full)
            )
            if not (is_whole or is_part) or not _is_among(lists[at], lists[best]):
                raise refuse_contradiction(runs[at], runs[best], day)
        chosen += lists[best]
    return chosen


def _rank(entries: list[Piece]) -> tuple[int, int, int]:
    references = sum(len(one.references) + len(one.parts) for one in entries)
    return len(entries), references, sum(bool(one.party_account) for one in entries)


def _is_among(some: list[Piece], entries: list[Piece]) -> bool:
    """Return whether each entry has its own equal among others. A format may leave a reference out."""
    if not Counter(one.amount for one in some) <= Counter(one.amount for one in entries):
        return False
    said, full = (
        Counter((one.amount, frozenset(one.references)) for one in side) for side in (some, entries)
    )
    unnamed = Counter(amount for amount, named in full.elements() if not named)
    return Counter(amount for amount, named in (said - full).elements() if named) <= unnamed


def refuse_contradiction(one: Run, other: Run, day: int) -> RpcFailure:
    """Return the refusal of two statements that list a day differently."""
    first, second = sorted((one.file, other.file))
    detail = _(
        "Two statements, in the files {first} and {second}, list different entries for {day}. The bank may "
        "have changed that day, so download all the days again",
        first=first,
        second=second,
        day=format_day(day),
    )
    return refuse_statement("overlap", detail)
