"""Replaying a loan's events in the order of their value dates (version 4). Nothing is written here.

A replay starts from the newest state that it can: the stored one, a checkpoint, or the loan's origin.

*Source*: docs/internals/loan-history.md#replay.
"""

from collections.abc import Callable, Iterator
from functools import partial
from typing import Final, NamedTuple

from protocol.contracts.lending.book import Book
from protocol.contracts.lending.checkpoints import (
    BARRIER,
    Checkpoint,
    Position,
    as_agreed,
    list_checkpoints,
    load_row,
)
from protocol.contracts.lending.due_days import find_due_day
from protocol.contracts.lending.early_payments import get_excess
from protocol.contracts.lending.outages import get_held_penalties
from protocol.contracts.lending.pay_days import apply_loan_pay_day
from protocol.contracts.lending.payments import Payment, get_entry, get_payment, locate, pay_and_split
from protocol.contracts.lending.posting import BOOK_GAS, inform_book
from protocol.contracts.lending.product_records import get_terms
from protocol.contracts.lending.records import (
    DAY_NEVER,
    REPLAY_EVENTS_MAX,
    Entry,
    EntryKind,
    Instalment,
    LoanStatus,
    get_instalment,
    get_loan,
    get_origin,
    get_sequel,
    get_state,
)
from protocol.contracts.lending.rules import LendingRules
from protocol.vm.records import replace
from protocol.vm.view import View

EVENT_GAS: Final = 120
ROW_GAS: Final = 60
"""The price of each replayed event, and of each instalment that falls due or is recalculated on the way."""


class Start(NamedTuple):
    """A state from which a replay can start. The events from `position` on follow it."""

    position: Position
    checkpoint: Checkpoint
    load: Callable[[int], Instalment]
    is_origin: bool = False
    is_stored: bool = False

    @property
    def first_day(self) -> int:
        """Return the first day whose events can be changed from here."""
        return self.position.day + (self.position.event != BARRIER)


class Step(NamedTuple):
    """An event that a replay repeats."""

    position: Position
    entry: Entry
    payment: Payment | None


def end_of(day: int) -> Position:
    """Return the position after all events of a day."""
    return Position(day, True, DAY_NEVER)


class History:
    """A loan as it is stored, and the states from which it can be replayed."""

    def __init__(self, view: View, number: int) -> None:
        self.view, self.number = view, number
        self.loan, self.stored = get_loan(view, number), get_state(view, number)
        self.product = apply_loan_pay_day(view, number, get_terms(view, self.loan))
        self.sequel = get_sequel(view, number, self.stored)

    def find_start(self, day: int) -> Start:
        """Return the newest start from which a payment can be added to a day, or else the oldest of all."""
        view, number, stored = self.view, self.number, self.stored
        start = None if stored.as_of <= day else self.find_earlier_start(day)
        if start is not None and start.first_day <= stored.as_of:
            return start
        checkpoint = Checkpoint(
            stored.events + 1, False, self.sequel.diverted, get_held_penalties(view, number), stored
        )
        return Start(
            Position(stored.as_of, False, BARRIER),
            checkpoint,
            partial(get_instalment, view, number),
            is_stored=True,
        )

    def find_earlier_start(self, day: int) -> Start | None:
        """Do the same without the stored state, which is of no use for changing an event that it includes."""
        found, stored = None, self.stored
        for start in self._walk_starts():
            is_too_long = stored.events - start.checkpoint.first_event >= REPLAY_EVENTS_MAX
            if is_too_long or start.checkpoint.state.sealed != stored.sealed:
                break
            found = start
            if start.first_day <= day:
                break
        return found

    def _walk_starts(self) -> Iterator[Start]:
        view, number = self.view, self.number
        for position, checkpoint in reversed(list_checkpoints(view, number)):
            yield Start(
                position,
                checkpoint,
                partial(load_row, view, number, position.event, replace(checkpoint.state)),
            )
            if position.event == BARRIER:
                return
        origin = get_origin(view, number)
        rows = [as_agreed(get_instalment(view, number, n)) for n in range(self.loan.rows)]
        # A call-in under an earlier version left no barrier.
        moved = (row.due_day != find_due_day(self.product, origin.as_of, n + 1) for n, row in enumerate(rows))
        if not (self.sequel.is_called_in if self.sequel.taken_from else any(moved)):
            checkpoint = Checkpoint(origin.sealed + 1, False, 0, 0, origin)
            yield Start(Position(origin.as_of, False, BARRIER), checkpoint, rows.__getitem__, is_origin=True)


class Replay:
    """A book that moves through a loan's events, as they are stored when the replay is made."""

    def __init__(
        self, history: History, start: Start, rules: LendingRules, today: int, added: int = 0
    ) -> None:
        """Prepare the replay. `added` counts the events that the stored state does not know yet."""
        view, number, first = history.view, history.number, start.checkpoint.first_event
        self._history, self._start, self._rules, self._today = history, start, rules, today
        view.charge(BOOK_GAS)
        state = replace(
            start.checkpoint.state, events=history.stored.events + added, notices=history.stored.notices
        )
        steps = []
        for event in range(first, state.events + 1):
            entry, payment = get_entry(view, number, event), get_payment(view, number, event)
            position = locate(event, entry.day, payment)
            if not entry.is_reversed and position >= start.position:
                steps.append(Step(position, entry, payment))
        self._steps = sorted(steps, key=lambda step: step.position, reverse=True)
        # Version 1 replays its own days.
        self.book = Book(LendingRules.at(1), history.product, history.loan, state, start.load)
        if not (start.is_origin and history.sequel.has_old_rows):
            self._hand_over()

    def _hand_over(self) -> None:
        history, old, checkpoint, sequel = (
            self._history,
            self.book,
            self._start.checkpoint,
            self._history.sequel,
        )
        self.book = Book(
            self._rules,
            history.product,
            history.loan,
            old.state,
            old.row,
            sequel.has_old_rows,
            checkpoint.diverted,
            sequel.taken_from,
        )
        inform_book(
            history.view,
            history.number,
            self.book,
            checkpoint.held_penalties,
            history.stored.as_of,
            self._today,
        )

    def _move_to(self, position: Position) -> None:
        sequel, state = self._history.sequel, self.book.state
        due_n = state.due_n
        if self.book.rules is not self._rules and (position.day, position.event) > (
            sequel.day,
            sequel.events,
        ):
            self.book.settle(sequel.day)
            self._hand_over()
        self.book.settle(position.day)
        self._history.view.charge(ROW_GAS * (state.due_n - due_n))

    def walk(self, end: Position) -> Iterator[Step]:
        """Move on to a position, and yield each event before it on its day. The caller repeats the event."""
        while self._steps and self._steps[-1].position < end:
            self._history.view.charge(EVENT_GAS + len(self.book.state.unpaid_rows) * ROW_GAS // 4)
            self._move_to(self._steps[-1].position)
            yield self._steps[-1]
            self._steps.pop()
        self._move_to(end)

    def run(self, end: Position) -> Book:
        """Repeat the events before a position; returns the book."""
        for step in self.walk(end):
            self.repeat(step, self.count_possible(step.entry))
        return self.book

    def find_first_event(self) -> int:
        """Return the lowest number among the event that `walk` has yielded and those after it."""
        return min([step.position.event for step in self._steps])

    def count_possible(self, entry: Entry) -> int:
        """Return how much of an event can be repeated: only what is there can be refunded or waived."""
        match entry.kind:
            case EntryKind.REFUNDED:
                return min(entry.amount, self.book.state.advance)
            case EntryKind.PENALTIES_WAIVED:
                return min(entry.amount, self.book.count_penalty())
            case EntryKind.INTEREST_FORGIVEN:
                return min(entry.amount, self.book.count_interest())
        return entry.amount

    def repeat(self, step: Step, amount: int) -> Payment | None:
        """Repeat so much of an event; returns its record as a payment, with the split that it has now."""
        book, view, payment = self.book, self._history.view, step.payment
        if not amount:
            return payment and replace(payment, interest=0, penalty=0)
        match step.entry.kind:
            case EntryKind.REFUNDED:
                book.state.advance -= amount
            case EntryKind.PENALTIES_WAIVED:
                book.waive(amount)
            case EntryKind.INTEREST_FORGIVEN:
                book.forgive(amount)
            case _:
                excess = get_excess(view, self._history.number, step.position.event)
                not_due, rows = (
                    book.state.principal_out - book.count_overdue(),
                    book.loan.rows - book.state.due_n,
                )
                if payment is None:
                    book.pay(amount, excess)
                else:
                    payment = pay_and_split(book, amount, excess, payment)
                view.charge(ROW_GAS * rows if book.state.principal_out < not_due else 0)
        return payment


def find_first_day(view: View, number: int, day: int) -> int:
    """Return the first day, from a given one on, from which a payment on a loan can count."""
    return max(day, History(view, number).find_start(day).first_day)


def recall(view: View, rules: LendingRules, number: int, day: int, today: int) -> Book | None:
    """Return a running or closed loan at the end of a day, or None if no replay reaches back so far."""
    history = History(view, number)
    if history.loan.status not in (LoanStatus.ACTIVE, LoanStatus.CLOSED):
        return None
    start = history.find_start(day)
    return Replay(history, start, rules, today).run(end_of(day)) if start.first_day <= day else None
