"""Payroll deductions that an employer has made for a loan and has not paid yet (version 4).

The borrower has parted with this money, so the instalments that it covers bear no penalty and are not
collected (`book.py`). The co-op does not have it, so they age and are provided for as usual.

*Source*: docs/internals/bank.md#payroll.
"""

from typing import Annotated, Final

from protocol.contracts.lending.records import DAY_NEVER, ID
from protocol.vm.keys import uint_key
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import Amount, Uint32
from protocol.vm.view import View


class UnpaidDeduction(Record):
    """What an approved schedule has deducted for a loan, less what the employer has paid of it."""

    amount: Amount
    first_day: Annotated[Uint32, "the pay day"]
    end_day: Annotated[Uint32, "from which it covers nothing, because its schedule was closed"] = DAY_NEVER


DEDUCTIONS: Final = Table(
    ID,
    155,
    "unpaid_deduction",
    (uint_key("loan", 32), uint_key("employer", 16), uint_key("month", 32)),
    UnpaidDeduction,
)


def list_deductions(view: View, loan: int) -> list[UnpaidDeduction]:
    """List the unpaid deductions of a loan. Those that have ended are included, since a replay needs them."""
    return [row for _, row in DEDUCTIONS.scan(view, loan)]
