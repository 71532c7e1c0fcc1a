"""Loans whose instalments fall due on the borrower's pay day.

The application fixes the day, so a later change of employer or of the employer's pay day changes no loan. A
borrower without a payroll mandate pays on the last day of the month.
"""

from typing import Final

from protocol.contracts.lending.product_options import LAST_DAY, PAY_DAY
from protocol.contracts.lending.product_records import Product, ProductWithOptions, options_of
from protocol.contracts.lending.records import ID
from protocol.contracts.mandates import PayDay, find_pay_day
from protocol.vm.keys import uint_key
from protocol.vm.records import Record, replace
from protocol.vm.tables import Table
from protocol.vm.view import View


class LoanPayDay(Record):
    """The due day of each loan whose product follows the pay day."""

    day: PayDay


PAY_DAYS: Final = Table(ID, 44, "pay_day", (uint_key("loan", 32),), LoanPayDay)


def apply_member_pay_day(view: View, member: int, product: Product) -> Product:
    """Return a product with the due day that a member would get by applying today."""
    if options_of(product).due_day != PAY_DAY:
        return product
    return _set_due_day(product, find_pay_day(view, member) or LAST_DAY)


def fix_pay_day(view: View, loan: int, member: int, product: Product) -> None:
    """Record the due day of a new application, if its product follows the pay day."""
    if options_of(product).due_day == PAY_DAY:
        PAY_DAYS.put(view, PAY_DAYS.key(loan), LoanPayDay(find_pay_day(view, member) or LAST_DAY))


def apply_loan_pay_day(view: View, loan: int, product: Product) -> Product:
    """Return a product with the due day that was fixed for one of its loans."""
    if options_of(product).due_day != PAY_DAY:
        return product
    fixed = PAY_DAYS.get(view, PAY_DAYS.key(loan))
    return _set_due_day(product, LAST_DAY if fixed is None else fixed.day)


def _set_due_day(product: Product, day: int) -> Product:
    assert isinstance(product, ProductWithOptions), "its due day is an option"
    return replace(product, options=replace(product.options, due_day=day))
