"""The state machine of one loan in version 3: as `book_2.py`, but penalties wait during an outage.

A penalty for a day that an outage covers (`outages.py`) is held back, so nobody owes or pays it yet. When the
period ends, it is charged or, if the board has waived it, dropped. A loan that is paid off before then never
owes it. Interest, arrears and provisions go on as usual.

Money that all but pays the loan off still repays the principal at once. The little that is left falls due
only with the first instalment that this money would not have paid by waiting, so it causes no arrears.
"""

from collections.abc import Sequence

from protocol.contracts.lending.book_2 import Book2
from protocol.contracts.lending.early_payments import Excess
from protocol.contracts.lending.outages import Outage
from protocol.vm.records import replace


class Book3(Book2):
    """A loan as it stands on a day. `observe` must be called before it is settled."""

    __slots__ = ("_outages", "_pauses", "held_penalties")

    def observe(
        self, outages: Sequence[Outage], held_penalties: int = 0, pauses: Sequence[Outage] = ()
    ) -> None:
        """Learn of the outages from the day of the state on, and of the penalties held back so far.

        Args:
            pauses: periods in which the borrower's estate could not pay. They cost no penalties at all.
        """
        self._outages, self.held_penalties, self._pauses = outages, held_penalties, pauses

    def is_collection_waiting(self) -> bool:
        """Return whether an outage or a pause covers the day of the state."""
        return any(period.covers(self.state.as_of) for period in (*self._outages, *self._pauses))

    def _find_next(self) -> int:
        """Stop also where a period begins or ends, so the daily run comes back to a late loan at its end."""
        state, found = self.state, super()._find_next()
        if state.unpaid_n == state.due_n and not self.held_penalties:
            return found
        periods = (*self._outages, *self._pauses)
        edges = [day for period in periods for day in (period.first_day, period.last_day + 1)]
        return min([found, *[day for day in edges if day > state.as_of]])

    def _add_penalty(self, exact: int, for_day: int) -> None:
        if any(pause.covers(for_day) for pause in self._pauses):
            return
        if any(outage.covers(for_day) for outage in self._outages):
            self.held_penalties += exact
        else:
            super()._add_penalty(exact, for_day)

    def _happen(self, day: int) -> None:
        super()._happen(day)
        for outage in self._outages:
            if outage.last_day + 1 == day and self.held_penalties:
                held, self.held_penalties = self.held_penalties, 0
                if not outage.is_waived and not self.is_settled():
                    self._charge_held(held)

    def _charge_held(self, exact: int) -> None:
        state = self.state
        state.penalty_exact += exact
        self._charge()
        if state.advance:  # it would have paid the penalty first, had that been owed when it came
            amount, state.advance = state.advance, 0
            self.pay(amount, Excess.WAITS)

    def _use_advance(self) -> None:
        state = self.state
        principal, covered = state.principal_out, self._list_covered()
        super()._use_advance()
        if covered and state.principal_out < principal and state.due_n < self.loan.rows:
            self._postpone(covered)

    def _list_covered(self) -> range:
        """List the coming rows, short of the last, that the money in advance would pay in full."""
        state = self.state
        end, left = state.due_n, state.advance
        while left and end < self.loan.rows - 1 and self.row(end).owed <= left:
            end, left = end + 1, left - self.row(end).owed
        return range(state.due_n, end)

    def _postpone(self, numbers: range) -> None:
        """Let what some coming rows ask for fall due with the row after them."""
        principal = interest = 0
        for n in numbers:
            row = self.row(n)
            principal, interest = principal + row.principal, interest + row.interest
            self._set(n, replace(row, principal=0, interest=0, deferred=interest + row.deferred))
        row = self.row(numbers.stop)
        self._set(
            numbers.stop, replace(row, principal=row.principal + principal, interest=row.interest + interest)
        )
        self._set_slope()

    def _is_held(self, n: int) -> bool:
        """Hold back the interest of a postponed row too, since daily interest goes on arising in it."""
        row = self.row(n)
        is_postponed = (
            row.deferred and not (row.principal or row.interest) and row.base_principal + row.base_interest
        )
        return bool(is_postponed) or super()._is_held(n)
