"""Days of rest: an instalment that falls due on one is in time on the next working day.

Grace counts from that day, and does not end on a day of rest either. Schedules and interest do not change.

The co-op's calendar can change, and it forgets past holidays. So the calendar of the day on which an
instalment falls due decides, and what it has decided is stored for later readers and for reversals.
"""

from typing import Annotated, Final

from protocol.contracts.lending.product_records import Product, options_of
from protocol.contracts.lending.records import ID
from protocol.contracts.voting.deadlines import find_working_day
from protocol.vm.keys import uint_key
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import Uint32
from protocol.vm.view import View


class Deadline(Record):
    """When an instalment has to be paid. It is stored only if days of rest have moved one of these days."""

    working_day: Annotated[Uint32, "on which a payment is still in time"]
    last_day: Annotated[Uint32, "of the grace period"]


DEADLINES: Final = Table(ID, 42, "deadline", (uint_key("loan", 32), uint_key("due_day", 32)), Deadline)


class RestDays:
    """The deadlines of one loan's instalments.

    Args:
        stored_until: the day of the loan's stored state; what was due by then has its deadline already.
    """

    __slots__ = ("_found", "_grace_days", "_loan", "_stored_until", "_view")

    def __init__(self, view: View, loan: int, grace_days: int, stored_until: int) -> None:
        self._view, self._loan, self._grace_days, self._stored_until = view, loan, grace_days, stored_until
        self._found: dict[int, Deadline] = {}

    def find(self, due_day: int) -> Deadline:
        """Return the deadline of the instalment of a day."""
        if due_day not in self._found:
            self._found[due_day] = self._look_up(due_day)
        return self._found[due_day]

    def _look_up(self, due_day: int) -> Deadline:
        if due_day <= self._stored_until:
            stored = DEADLINES.get(self._view, DEADLINES.key(self._loan, due_day))
            return stored or make_plain_deadline(due_day, self._grace_days)
        working_day = find_working_day(self._view, due_day)
        return Deadline(working_day, find_working_day(self._view, working_day + self._grace_days))

    def save(self) -> None:
        """Store the deadlines that the calendar has moved, of the instalments that have fallen due since."""
        for due_day in sorted(self._found):
            deadline = self._found[due_day]
            if due_day > self._stored_until and deadline != make_plain_deadline(due_day, self._grace_days):
                DEADLINES.put(self._view, DEADLINES.key(self._loan, due_day), deadline)


def make_plain_deadline(due_day: int, grace_days: int) -> Deadline:
    """Return the deadline of an instalment that no day of rest moves."""
    return Deadline(due_day, due_day + grace_days)


def open_rest_days(view: View, loan: int, product: Product, stored_until: int) -> RestDays | None:
    """Return the deadlines of a loan, or None if its product takes no notice of days of rest."""
    if not options_of(product).skips_rest_days:
        return None
    return RestDays(view, loan, product.grace_days, stored_until)
