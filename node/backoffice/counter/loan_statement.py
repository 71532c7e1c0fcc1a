"""A loan's part of a member's statement: its entries by value date, their split, and the running principal.

The principal is counted back from today's. A payment that waits for its instalment lowers it at once.
"""

from collections.abc import Iterator
from typing import Final, NamedTuple

from node.backoffice.loan_standing import open_loan
from protocol.contracts.lending.book import Book
from protocol.contracts.lending.cancellation import is_cancelled
from protocol.contracts.lending.payments import count_interest_ahead, get_payment, locate
from protocol.contracts.lending.records import EVENTS, Entry, EntryKind, LoanStatus, get_instalment, get_loan
from protocol.contracts.lending.replay import History, Replay, end_of
from protocol.contracts.lending.rules import LendingRules
from protocol.vm.view import View

_WAIVERS: Final = (EntryKind.PENALTIES_WAIVED, EntryKind.INTEREST_FORGIVEN)


class Split(NamedTuple):
    """What an entry has paid. The parts of a refund are negative."""

    principal: int = 0
    interest: int = 0
    penalty: int = 0


class LoanLine(NamedTuple):
    """An entry, and the principal after it. None stands for what the ledger can no longer work out."""

    entry: Entry
    split: Split | None
    balance: int | None


class LoanPeriod(NamedTuple):
    """A loan in some days. It opens with its whole principal if it was paid out in them."""

    opening: int | None
    lines: list[LoanLine]
    closing: int | None
    is_cancelled: bool


def read_loan_period(view: View, number: int, days: range, today: int) -> LoanPeriod:
    """Read a loan's entries of some days. Cost: all its entries, and at most one replay."""
    entries = {
        EVENTS.parts(key)[1]: entry for key, entry in EVENTS.scan(view, number) if entry.day >= days.start
    }
    payments = {event: get_payment(view, number, event) for event in entries}
    splits = {
        event: Split() for event, entry in entries.items() if entry.is_reversed or entry.kind in _WAIVERS
    }
    for event, paid in payments.items():
        if paid is not None and event not in splits:
            splits[event] = Split(
                entries[event].amount - paid.interest - paid.penalty, paid.interest, paid.penalty
            )
    if len(splits) < len(entries):
        splits |= _replay_splits(view, number, days.start, today)
    balance: int | None = _find_principal(view, number, today)
    lines = []
    for event in sorted(entries, key=lambda one: locate(one, entries[one].day, payments[one]), reverse=True):
        split = splits.get(event)
        if entries[event].day in days:
            lines.append(LoanLine(entries[event], split, balance))
        balance = None if balance is None or split is None else balance + split.principal
    return LoanPeriod(
        balance, lines[::-1], lines[0].balance if lines else balance, is_cancelled(view, number)
    )


def _find_principal(view: View, number: int, today: int) -> int:
    """Return today's principal, or that with which the loan was written off."""
    loan = get_loan(view, number)
    if loan.status in (LoanStatus.ACTIVE, LoanStatus.CLOSED):
        return -_sum_paid(open_loan(view, number, today)).principal
    return sum([get_instalment(view, number, n).principal_owed for n in range(loan.rows)])


def _sum_paid(book: Book) -> Split:
    """Return three figures, each of which a payment raises by its part."""
    state, ahead = book.state, count_interest_ahead(book)
    return Split(state.advance - ahead - state.principal_out, state.interest_paid + ahead, state.penalty_paid)


def _replay_splits(view: View, number: int, first_day: int, today: int) -> Iterator[tuple[int, Split]]:
    """Work out the splits that the ledger does not store, as far back as the loan can be replayed."""
    history = History(view, number)
    is_kept = history.loan.status in (LoanStatus.ACTIVE, LoanStatus.CLOSED)
    if is_kept and (start := history.find_earlier_start(first_day)):
        replay = Replay(history, start, LendingRules.after(view), today)
        for step in replay.walk(end_of(today)):
            before = _sum_paid(replay.book)
            replay.repeat(step, replay.count_possible(step.entry))
            if step.entry.kind not in _WAIVERS:
                parts = zip(_sum_paid(replay.book), before, strict=True)
                yield step.position.event, Split(*[new - old for new, old in parts])
