"""The state machine of one loan in version 2: where it differs from `book.py`.

Rules: 1. money in advance that all but pays the loan off repays principal at once, whatever the early rule.
2. daily interest follows the principal, also when money in advance repays it. 3. interest, due or not, and
penalties never pass the cap together. 4. a row costs no flat penalty when it is short only because its money
went to older debts. 5. interest is rounded when it falls due. 6. the shortfall of a level instalment
(`finance/schedule.py`) and its unit outlive an early payment. 7. grace and free rows are given once.

It takes up a state that version 1 has left, from the day of that state; what was due by then stays.
"""

from collections.abc import Callable, Iterable
from typing import Final

from protocol.contracts.lending.book import PENALTY_UNIT, Book, is_held_back
from protocol.contracts.lending.due_days import find_due_day
from protocol.contracts.lending.early_payments import Excess
from protocol.contracts.lending.product_records import Product
from protocol.contracts.lending.records import HELD_DAYS, Instalment, Loan, State
from protocol.contracts.lending.terms import shorten_grace
from protocol.finance.allocation import FutureRule
from protocol.finance.day_count import ACCRUAL_UNIT, YEAR_PARTS, count_parts
from protocol.finance.schedule import LEVEL_METHODS, Method, round_interest
from protocol.money import Rounding, mul_div
from protocol.params import AMOUNT_MAX
from protocol.vm.records import replace

NEAR_PART: Final = 4
"""What is paid in the last quarter of a period is meant for the row that ends it."""
PAYOFF_LATE_DAYS: Final = 7
"""A payoff may come after the due days of so many days, and is still known as one."""
_LONGEST_DAY_PARTS: Final = YEAR_PARTS // 360


class Book2(Book):
    """A loan as it stands on a day.

    Args:
        has_old_rows: version 1 made the schedule, which keeps the grace that it was agreed with.
        diverted: what was meant for the first row that is not late, and paid older debts.
        taken_from: day from which rows of an old system run; grace and free rows before it are used up.
    """

    __slots__ = ("diverted", "free_until", "is_taken_over")

    def __init__(
        self,
        product: Product,
        loan: Loan,
        state: State,
        load: Callable[[int], Instalment],
        has_old_rows: bool = False,
        diverted: int = 0,
        taken_from: int = 0,
    ) -> None:
        self.diverted, self.free_until, self.is_taken_over = diverted, 0, taken_from > 0
        if taken_from or (loan.reschedules and not has_old_rows):
            self.free_until = find_due_day(product, loan.start, product.interest_free)
            product = shorten_grace(product, loan.start, taken_from or loan.restructured - HELD_DAYS)
        super().__init__(product, loan, state, load)

    # --- time

    def settle(self, day: int) -> None:
        """Let everything happen up to the beginning of a day, to a state of either version."""
        self._hold_cap()
        if self.is_taken_over and self.state.advance:  # old books may hold it beside arrears
            self.state.advance -= self._allocate(self.state.advance)
            self._refresh()
        self._use_advance()
        super().settle(day)

    def _find_next(self) -> int:
        found = super()._find_next()
        is_free = self.state.as_of < self.free_until and self.state.principal_out
        return min(found, self.free_until) if is_free else found

    def _find_touch(self) -> int:
        """Look also when the cap is reached, since the sums of the product earn by the slope until then."""
        state, found = self.state, super()._find_touch()
        if state.principal_out and self.days_late() >= self.product.charge_off_days:
            return state.as_of + 1  # a loan of old books may come in later than that
        if not (self.product.cap_bp and state.slope):
            return found
        days = (self.count_room() * ACCRUAL_UNIT - state.undue) // (state.slope * _LONGEST_DAY_PARTS)
        return min(found, state.as_of + max(days, 0) + 1)

    def _grow(self, day: int) -> None:
        state = self.state
        # What came long before a row was meant for the arrears, unless most of it still waits for the row.
        if self.diverted >= max(state.advance, 1) and state.as_of < self._find_near(state.late_n) <= day:
            self.diverted = 0
        super()._grow(day)

    def _happen(self, day: int) -> None:
        super()._happen(day)
        if day == self.free_until:
            self._set_slope()
        self._use_advance()

    def _fall_due(self) -> None:
        state, n = self.state, self.state.due_n
        exact, row = state.undue, self.row(n)
        if row.interest + row.deferred > self.count_room():
            self._set(n, *cut_interest([row], self.count_room()))
        is_earning = not state.is_suspended
        super()._fall_due()
        if self.product.is_daily and self._is_held(n):
            state.accrued += (exact - state.undue) * is_earning
            state.undue = exact

    def _meet(self, n: int, row: Instalment) -> Instalment:
        arisen = self._round_undue()
        deferred = arisen if self._is_held(n) else min(row.deferred, max(arisen - row.interest, 0))
        self._set(n, replace(row, interest=arisen - deferred, deferred=deferred))
        return self.row(n)

    def _set_slope(self) -> None:
        state = self.state
        super()._set_slope()
        if state.as_of < self.free_until or state.undue >= self.count_room() * ACCRUAL_UNIT:
            state.slope = 0
        elif self.product.is_daily and state.slope:
            state.slope += self._get_shortfall() * self.loan_rate(state.due_n)

    def _get_shortfall(self) -> int:
        """Return the interest for which the last level instalment was too small."""
        n = self.state.due_n - 1
        return 0 if n < 0 or self._is_held(n) else self.row(n).deferred

    def _is_held(self, n: int) -> bool:
        return is_held_back(self.product, n, self.loan.rows)

    # --- the cap

    def count_room(self) -> int:
        """Return how much more interest the cap lets fall due."""
        if not self.product.cap_bp:
            return AMOUNT_MAX
        return max(self._cap() - self.state.interest_charged - self.state.penalty_charged, 0)

    def _charge(self) -> None:
        super()._charge()
        self._hold_cap()

    def _hold_cap(self) -> None:
        """Drop what has arisen beyond the cap, so that no payoff, call or other schedule finds it."""
        if not self.product.cap_bp:
            return
        state = self.state
        if state.penalty_charged >= self._cap() - max(self.loan.interest, state.interest_charged):
            state.penalty_exact = state.penalty_charged * PENALTY_UNIT
        beyond = state.undue - self.count_room() * ACCRUAL_UNIT
        if beyond >= 0:
            state.undue, state.slope = state.undue - beyond, 0
        if beyond > 0:
            earned = state.accrued if state.is_suspended else max(state.accrued - beyond, 0)
            state.accrued = min(earned, state.undue + self.count_interest() * ACCRUAL_UNIT)

    # --- the flat penalty

    def _find_near(self, n: int) -> int:
        """Return the day from which what is paid is meant for a row."""
        if not 0 < n < self.loan.rows:
            return 0
        due_day = self.row(n).due_day
        return due_day - (due_day - self.row(n - 1).due_day) // NEAR_PART

    def _count_arrears(self) -> int:
        late = range(self.state.unpaid_n, self.state.late_n)
        return self.count_penalty() + sum([self.row(n).owed for n in late])

    def _judge_late(self, n: int) -> bool:
        row = self.row(n)
        on_arrears = max(row.interest - row.base_interest, 0)
        spare = self.diverted - max(row.owed - on_arrears, 0)
        self.diverted = spare if spare > 0 and self._find_near(n + 1) < self.state.as_of else 0
        return spare < 0

    # --- payments

    def pay(self, amount: int, excess: Excess = Excess.BY_PRODUCT) -> None:
        """Take a payment of today, and note what of it went to older debts."""
        state, arrears = self.state, self._count_arrears()
        super().pay(amount, excess)
        if state.late_n < state.due_n == state.unpaid_n and not self.count_penalty():
            self.diverted = 0
        elif self.product.penalty_flat:
            self.diverted = min(self.diverted + arrears - self._count_arrears(), AMOUNT_MAX)
        self._use_advance()
        self._classify()

    def _use_advance(self) -> None:
        """Let money in advance repay the principal when it is a payoff; let daily interest follow."""
        state = self.state
        if state.due_n == self.loan.rows:
            return
        if state.advance >= state.principal_out + self._round_undue() and not self.count_due():
            state.advance -= self._pay_off()
        elif state.advance and state.principal_out and self._is_payoff():
            early = min(state.advance, state.principal_out)
            state.principal_out -= early
            state.advance -= early
            self._remake()
        if self.product.is_daily:
            self._set_slope()

    def _is_payoff(self) -> bool:
        """Return whether money in advance covers the principal, or would have before the last due days.

        *Rule*: what is no more than the coming row is meant for that row, unless the row ends the loan.
        """
        state, coming = self.state, self.row(self.state.due_n)
        lack = state.principal_out - state.advance
        if state.advance <= coming.principal + coming.interest and coming.principal < state.principal_out:
            return lack <= 0
        return lack <= state.penalty_charged + self._count_last_interest()

    def _count_last_interest(self) -> int:
        """Return the interest of the last row that fell due, and of those in the days just before it."""
        last, interest = self.state.due_n - 1, 0
        for n in range(last, -1, -1):
            if self.row(n).due_day <= self.row(last).due_day - PAYOFF_LATE_DAYS:
                break
            interest += self.row(n).interest
        return interest

    def _remake(self) -> None:
        state, numbers = self.state, range(self.state.due_n, self.loan.rows)
        left, before, exact, shortfall = state.principal_out, state.as_of, state.undue, self._get_shortfall()
        whole = sum([self.row(n).base_principal for n in numbers]) or 1
        seen, made = 0, []
        for n in numbers:
            row = self.row(n)
            parts = count_parts(min(max(before, self.free_until), row.due_day), row.due_day, self._convention)
            exact += (left + shortfall if left else 0) * self.loan_rate(n) * parts
            owed = round_interest(exact)
            due = 0 if self._is_held(n) else owed
            if self.product.early_rule == FutureRule.REDUCE_INSTALMENT:
                seen += row.base_principal
                shortfall = min(row.base_deferred * state.principal_out // whole, due)
                wanted = state.principal_out * seen // whole - (state.principal_out - left)
                principal = self._round_principal(wanted, due - shortfall, row)
            else:
                principal = row.principal + row.interest - due
                shortfall = min(max(-principal, 0), row.deferred) if left else 0
            principal = left if n == self.loan.rows - 1 else min(max(principal, 0), left)
            due -= shortfall
            if not self._is_held(n):
                exact = shortfall * ACCRUAL_UNIT
            made.append(replace(row, principal=principal, interest=due, deferred=owed - due))
            left, before = left - principal, row.due_day
        for n, row in zip(numbers, cut_interest(made, self.count_room()), strict=True):
            self._set(n, row)
        self._set_slope()

    def _round_principal(self, wanted: int, interest: int, row: Instalment) -> int:
        """Return the nearest principal with which a row stays in the instalment unit."""
        unit = self.product.instalment_unit
        beside, agreed = (interest, row.base_interest) if self.product.method in LEVEL_METHODS else (0, 0)
        agreed += row.base_principal
        if not agreed or agreed % unit or self.product.method == Method.CUSTOM:
            return wanted if row.base_principal else 0
        nearest = unit * mul_div(max(wanted, 0) + beside, 1, unit, Rounding.HALF_EVEN) - beside
        return nearest if nearest >= 0 else nearest + unit


def cut_interest(rows: Iterable[Instalment], room: int) -> list[Instalment]:
    """Return rows that ask for interest until so much has fallen due, and for none after that."""
    found = []
    for row in rows:
        interest = min(row.interest, room)
        room -= interest
        is_within = interest == row.interest and row.deferred <= room
        found.append(row if is_within else replace(row, interest=interest, deferred=min(row.deferred, room)))
    return found
