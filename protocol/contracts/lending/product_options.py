"""The terms that a loan product can have from version 3 on: due days, days of rest, top-ups and deposits.

They are decided in the same call as the product and never change. A product without them has the defaults,
which are the rules of the earlier versions.
"""

from typing import Annotated, Final

from protocol.contracts.lending.records import ID, BasisPoints
from protocol.contracts.savings import records as savings
from protocol.elections.decision import WHOLE_BP
from protocol.vm.keys import uint_key
from protocol.vm.kinds import Integer
from protocol.vm.records import AtMost, Record
from protocol.vm.tables import Table
from protocol.vm.view import View

PAYOUT_DAY: Final = 0
"""As a due day: instalments fall due on the day of the month on which the loan was paid out."""
DUE_DAY_MAX: Final = 28
"""The highest day that every month has."""
LAST_DAY: Final = 31
"""As a due day: the last day of each month."""
PAY_DAY: Final = 32
"""As a due day: the pay day of the borrower's employer, which `pay_days.py` fixes for each loan."""
FIRST_AFTER_DAYS: Final = 15
FIRST_AFTER_DAYS_MAX: Final = 366
MULTIPLE_OF_MAX: Final = 8
"""Savings products that one loan product can name."""


class ProductOptions(Record):
    """The further terms of a loan product. They never change."""

    due_day: Annotated[
        int,
        Integer("day of the month", 0, 255),
        "1 to 28; 31: the last; 32: the borrower's pay day; 0: that of the disbursement",
    ] = PAYOUT_DAY
    first_after_days: Annotated[
        int, Integer("days", 1, FIRST_AFTER_DAYS_MAX), "from the disbursement to the first due day, at least"
    ] = FIRST_AFTER_DAYS
    skips_rest_days: Annotated[bool, "what is due on a day of rest is in time on the next working day"] = (
        False
    )
    top_up_after_bp: Annotated[
        BasisPoints, "of a loan's principal, repaid before a loan of this product can replace it"
    ] = WHOLE_BP
    top_up_fee_bp: Annotated[BasisPoints, "of the payoff of the loans that are replaced"] = 0
    multiple_of: Annotated[
        tuple[savings.ProductId, ...], AtMost(MULTIPLE_OF_MAX), "that count for the multiple; none: all"
    ] = ()
    lock_savings: Annotated[bool, "the principal outstanding, divided by the multiple, stays locked"] = False


class WithoutSetOff(Record):
    """Products whose loans leave the borrower's current account free until they are enforced."""


WITHOUT_SET_OFF: Final = Table(ID, 97, "without_set_off", (uint_key("product", 16),), WithoutSetOff)
NO_OPTIONS: Final = ProductOptions()
OPTIONS: Final = Table(ID, 40, "options", (uint_key("product", 16),), ProductOptions)


def get_options(view: View, product: int) -> ProductOptions:
    """Return the further terms of a product. Reading them costs no gas, so every version may ask."""
    return OPTIONS.peek(view, OPTIONS.key(product)) or NO_OPTIONS


def has_set_off(view: View, product: int) -> bool:
    """Return whether a product's terms let arrears be taken from the current account. It counts no gas."""
    return WITHOUT_SET_OFF.peek(view, WITHOUT_SET_OFF.key(product)) is None
