"""What guarantees held at each call (version 4), so that a replay leaves guarantors their true liability.

Repayments free a guarantee, and calls use it up. A late payment must free what it would have freed before a
call, and no correction may lock again what a call has used.

*Source*: docs/internals/loan-history.md#clearing.
"""

from typing import Annotated, Final

from protocol.contracts.lending.book import Book
from protocol.contracts.lending.clearing import count_secured, list_uncleared
from protocol.contracts.lending.records import ID, Loan
from protocol.contracts.security.records import list_guarantees
from protocol.money import Rounding, mul_div
from protocol.params import AMOUNT_MAX
from protocol.vm.keys import uint_key
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import Amount
from protocol.vm.view import View


class GuaranteeCall(Record):
    """The guarantees of a loan at an event that called them."""

    principal: Annotated[Amount, "outstanding before the call"]
    limit: Annotated[Amount, "what they would have held if no earlier call had used them"]
    left: Annotated[Amount, "what they held after the call"]


GUARANTEE_CALLS: Final = Table(
    ID, 157, "guarantee_call", (uint_key("loan", 32), uint_key("event", 32)), GuaranteeCall
)


def _count_share(view: View, number: int, loan: Loan, principal: int) -> int:
    """Return the part of a principal for which a loan's guarantors stand."""
    amounts = [one.amount for _, one in list_guarantees(view, number) if one.is_active]
    return sum([mul_div(amount, principal, loan.principal, Rounding.CEIL) for amount in amounts])


def _count_held(view: View, number: int) -> int:
    return sum([one.held for _, one in list_guarantees(view, number) if one.is_active])


def note_call(view: View, number: int, book: Book, amount: int) -> None:
    """Record that guarantors have just paid an amount, which is about to be the next event of a book."""
    principal, left = book.state.principal_out, _count_held(view, number)
    secured = count_secured(principal, list_uncleared(view, number, book.state.as_of))
    limit = max(left + amount, _count_share(view, number, book.loan, secured))
    key = GUARANTEE_CALLS.key(number, book.state.events + 1)
    GUARANTEE_CALLS.put(view, key, GuaranteeCall(principal, limit, left))


def count_lockable(view: View, number: int) -> int:
    """Return how much more a loan's guarantees may hold, which is limited once they have been called."""
    calls = [call for _, call in GUARANTEE_CALLS.scan(view, number)]
    return max(calls[-1].left - _count_held(view, number), 0) if calls else AMOUNT_MAX


class CallRevision:
    """Follows what the guarantees would have held at the calls of one replay."""

    def __init__(self, view: View, number: int) -> None:
        self._view, self._number = view, number
        self._more_left = 0

    def revise(self, event: int, book: Book, taken: int, needed: int, *, has_cleared: bool) -> int:
        """Return what a call that took an amount takes now, given the book before it.

        Args:
            has_cleared: the payment that the replay adds or takes out had cleared by the day of the call.
        """
        view, key = self._view, GUARANTEE_CALLS.key(self._number, event)
        old, principal = GUARANTEE_CALLS.get(view, key), book.state.principal_out
        if old is None:
            return needed
        limit, held = old.limit, old.left + taken
        if has_cleared:
            before, now = (_count_share(view, self._number, book.loan, n) for n in (old.principal, principal))
            limit = max(limit + now - before, 0)
        held = limit if held == old.limit else max(min(held + self._more_left, limit), 0)
        amount = min(needed, held)
        self._more_left = held - amount - old.left
        if amount:
            GUARANTEE_CALLS.put(view, key, GuaranteeCall(principal, limit, held - amount))
        else:
            GUARANTEE_CALLS.delete(view, key)
        return amount
