"""The loans in arrears, by age, at a cost that follows their number and not that of all loans.

The state has no index of late loans. `ArrearsIndex` files each loan under the due day of its oldest unpaid
instalment, and follows the rows that blocks change. Only loans under a past day can be late.
"""

from bisect import bisect_left
from collections.abc import Iterator
from dataclasses import dataclass, field
from itertools import islice
from typing import Final

from node.backoffice.loan_standing import open_loan
from node.backoffice.risk.portfolio import list_products, read_debt
from node.store.store import Store
from protocol.contracts.lending.records import (
    INSTALMENTS,
    PLANS,
    STATES,
    State,
)
from protocol.vm.view import View

BAND_ENDS: Final = (30, 60, 90)
"""The last day of each band of age but the oldest. They are the lines of the portfolio at risk."""
LOANS_A_STEP: Final = 200
FOLLOWED_BLOCKS_MAX: Final = 5_000
"""An index that is further behind reads all loans again, which is cheaper than reading so many blocks."""


@dataclass(frozen=True, slots=True)
class LateLoan:
    """A loan in arrears on a day.

    Args:
        overdue: what is due and unpaid, with interest and penalties.
        enforced_in: days until its security is used; None if that day has passed or never comes.
        written_off_in: days until it is charged off.
        asks_rows: the instalments over which the borrower asks to spread the debt; 0: no such request.
    """

    loan: int
    member: int
    days_late: int
    overdue: int
    principal: int
    enforced_in: int | None
    written_off_in: int
    asks_rows: int

    @property
    def band(self) -> int:
        """Return the band of its age, from 0 for up to 30 days."""
        return bisect_left(BAND_ENDS, self.days_late)


@dataclass(slots=True)
class ArrearsIndex:
    """Running loans by the due day of their oldest unpaid instalment.

    Args:
        height: the changes of all blocks up to this one have been followed; None: nothing has been read.
        unread_from: the first loan that the initial walk has yet to read; None: it has ended.
    """

    height: int | None = None
    unread_from: int | None = 0
    by_day: dict[int, set[int]] = field(default_factory=dict)
    day_of: dict[int, int] = field(default_factory=dict)

    def step(self, store: Store) -> bool:
        """Do a bounded piece of catching up with the newest state; returns whether the index is current."""
        head = store.head().height
        if self.height is None or head - self.height > FOLLOWED_BLOCKS_MAX:
            self._restart(head)
        elif self.height < head:
            self._follow(store, self.height + 1, head)
        elif self.unread_from is not None:
            self._walk_on(store, self.unread_from)
        return self.height == head and self.unread_from is None

    def list_suspects(self, today: int) -> list[int]:
        """List the loans with an unpaid instalment from before a day. Some are within their grace days."""
        return sorted(loan for day, loans in self.by_day.items() if day < today for loan in loans)

    def _restart(self, head: int) -> None:
        self.height, self.unread_from, self.by_day, self.day_of = head, 0, {}, {}

    def _follow(self, store: Store, height: int, head: int) -> None:
        changed = store.undo(height)
        if changed is None:
            return self._restart(head)
        with store.view() as state:
            view = View(state)
            for key in [one for one in changed if one.startswith(STATES.prefix)]:
                row = STATES.get(view, key)
                self._file(view, STATES.parts(key)[0], None if row is None else row.state)
        self.height = height

    def _walk_on(self, store: Store, first: int) -> None:
        with store.view() as state:
            view = View(state)
            rows = list(islice(STATES.scan(view, start=STATES.key(first)), LOANS_A_STEP))
            for key, row in rows:
                self._file(view, STATES.parts(key)[0], row.state)
        self.unread_from = STATES.parts(rows[-1][0])[0] + 1 if len(rows) == LOANS_A_STEP else None

    def _file(self, view: View, loan: int, state: State | None) -> None:
        if (old := self.day_of.pop(loan, None)) is not None:
            self.by_day[old].discard(loan)
            if not self.by_day[old]:
                del self.by_day[old]
        if (
            state
            and state.principal_out
            and (row := INSTALMENTS.get(view, INSTALMENTS.key(loan, state.unpaid_n)))
        ):
            self.day_of[loan] = row.due_day
            self.by_day.setdefault(row.due_day, set()).add(loan)


def list_late(view: View, suspects: list[int], asset: int, today: int) -> Iterator[LateLoan]:
    """List those of some loans that are overdue on a day."""
    products = list_products(view, asset)
    for number in suspects:
        debt = read_debt(view, number, STATES.get(view, STATES.key(number)), products)
        if debt is not None and (days := debt.count_days_overdue(today)):
            book, product = open_loan(view, number, today), products[debt.product]
            plan = PLANS.get(view, PLANS.key(number))
            yield LateLoan(
                number,
                debt.member,
                days,
                overdue=book.count_due(),
                principal=debt.principal,
                enforced_in=product.enforce_days - days if days < product.enforce_days else None,
                written_off_in=max(0, product.charge_off_days - days),
                asks_rows=0 if plan is None else plan.rows,
            )
