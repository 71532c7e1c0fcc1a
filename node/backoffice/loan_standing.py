"""A loan as it stands today, by the contract's own arithmetic."""

from protocol.contracts.lending.book import Book
from protocol.contracts.lending.posting import open_book
from protocol.contracts.lending.product_records import get_product
from protocol.contracts.lending.records import STATES, get_loan, get_state
from protocol.contracts.lending.rules import LendingRules
from protocol.vm.view import View


def open_loan(view: View, number: int, today: int) -> Book:
    """Return a disbursed loan, brought up to a day. A day before its last change counts as that day."""
    loan, state = get_loan(view, number), get_state(view, number)
    product, day = get_product(view, loan.product), max(today, state.as_of)
    return open_book(view, number, loan, product, state, day, LendingRules.after(view))


def open_if_disbursed(view: View, number: int, today: int) -> Book | None:
    """Return the same, or None for an application."""
    return None if STATES.get(view, STATES.key(number)) is None else open_loan(view, number, today)
