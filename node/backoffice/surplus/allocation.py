"""Compute the list of a plan from a node's store: the points of each line, then `rows.compute_payout`."""

from collections.abc import Container, Iterable
from dataclasses import dataclass
from pathlib import Path

from node.backoffice.surplus.balances import Year
from node.backoffice.surplus.fetched_rows import is_whole_journal, rows_path, walk_joined
from node.backoffice.surplus.measures import ALL_ACCOUNTS, Journal, Measures, list_prefixes
from node.backoffice.surplus.stored_journal import JoinedJournal, OwnJournal, find_height_before
from node.store.environment import Peek
from node.store.store import Store
from protocol.contracts.ledger.accounts import account_key, get_account
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.members.records import MemberStatus
from protocol.contracts.members.status import find_standing
from protocol.contracts.surplus.records import Terms
from protocol.contracts.surplus.rows import Payout, compute_payout
from protocol.vm.view import StateReader, View

_GONE = (MemberStatus.EXITED, MemberStatus.EXPELLED, MemberStatus.DECLINED)


class RowsMissing(Exception):
    """Fetched rows under a prefix are not there, or are not those that the state has hashed."""

    def __init__(self, prefix: bytes) -> None:
        super().__init__(prefix.hex())
        self.prefix = prefix


@dataclass(frozen=True, slots=True)
class Fetched:
    """What peers have sent.

    Args:
        height: up to which the files in the folder take the place of the store's rows.
        last_height: of the year's last block, where the store does not have it.
    """

    folder: Path
    height: int
    last_height: int | None = None


def list_needed(terms: Terms, state: StateReader) -> list[bytes]:
    """List the prefixes of the accounts whose rows a plan reads."""
    prefixes = {prefix for line in terms.lines for prefix in list_prefixes(line.points, terms.asset)}
    for payer in filter(None, [line.points.account for line in terms.lines]):
        if get_account(View(state), account_key(payer, Chart.CLEARING, terms.asset)) is not None:
            prefixes.add(ALL_ACCOUNTS)
    return sorted(prefixes)


def compute_list(store: Store, terms: Terms, year: Year, fetched: Fetched | None = None) -> Payout:
    """Compute the list of a plan for a year that has ended.

    Args:
        fetched: needed by a store whose snapshot is younger than the start of the year.

    Raises:
        RowsMissing: fetch them, from another peer.
        CallFailed: as `compute_payout`.
    """
    before, last = (find_height_before(store, time) for time in (year.times.start, year.times.stop))
    with store.journal_walk() as (peek, state):
        journal: Journal
        if fetched is None:
            assert before is not None and last is not None, "a store with all blocks of the year"
            journal = OwnJournal(peek, state, before, state.height if year.is_dated else last)
        else:
            _check_fetched(peek, state, fetched, list_needed(terms, state))
            journal = JoinedJournal(peek, fetched.folder, fetched.height)
            last = fetched.last_height if last is None else last
        measures = Measures(journal, state, year, terms.asset)
        by_measure = measures.count(line.points for line in terms.lines)
        own_tax = {line.tax_by: measures.read_noted(line.tax_by) for line in terms.lines if line.tax_by}
        staying = {member for line in terms.lines if line.stay for member in by_measure[line.points]}
        left = _find_left(View(state), staying, last)
    return compute_payout(
        terms.lines, year.days, [by_measure[one.points] for one in terms.lines], own_tax, left
    )


def _check_fetched(peek: Peek, state: StateReader, fetched: Fetched, prefixes: Iterable[bytes]) -> None:
    for prefix in prefixes:
        is_there = rows_path(fetched.folder, prefix, fetched.height).exists()
        if not is_there or not is_whole_journal(
            walk_joined(peek, fetched.folder, prefix, fetched.height), state, prefix
        ):
            raise RowsMissing(prefix)


def _find_left(view: View, members: Iterable[int], height: int | None) -> Container[int]:
    """Return whose membership had ended with the year's last block."""
    left = set()
    for member in members:
        assert height is not None, "it is fetched for a plan that asks who stayed"
        if find_standing(view, member, height) in _GONE:
            left.add(member)
    return left
