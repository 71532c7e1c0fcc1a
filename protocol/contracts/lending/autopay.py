"""Automatic repayment (version 4): the borrower's mandate to take instalments from the current account.

The daily job visits a loan on its due days anyway, so a mandate costs nothing on other nights.

*Source*: docs/internals/ledger.md#collection.
"""

from typing import Final

from protocol.contracts.lending.errors import LendingError
from protocol.contracts.lending.events import LoanEvent
from protocol.contracts.lending.privacy import check_concerned
from protocol.contracts.lending.records import ID, LoanId, LoanStatus, get_loan, get_state, visit_by
from protocol.contracts.members.records import get_member
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import Owner
from protocol.vm.declare import method
from protocol.vm.events import event
from protocol.vm.keys import uint_key
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.view import View


class Autopay(Record):
    """Loans whose borrowers have what is due taken from their current accounts."""


AUTOPAY: Final = Table(ID, 98, "autopay", (uint_key("loan", 32),), Autopay)


@event(ID, 95, zh="{loan}已开通自动还款")
class AutopayStarted(LoanEvent):
    """A loan is repaid automatically from now on."""


@event(ID, 96, zh="{loan}已取消自动还款")
class AutopayCancelled(LoanEvent):
    """A loan is no longer repaid automatically."""


def has_autopay(view: View, number: int) -> bool:
    """Return whether a loan is repaid automatically. It counts no gas."""
    return AUTOPAY.peek(view, AUTOPAY.key(number)) is not None


@method(ID, 97, Owner("from"), gas=100, zh="为{loan}开通自动还款：到期时从活期账户扣款")
def start_autopay(ctx: Context, from_: Address, loan: LoanId) -> bool:
    """Have what is due on one's own loan taken from the current account, from each due day on."""
    member = _get_borrower(ctx, from_, loan, LoanStatus.ACTIVE)
    AUTOPAY.put(ctx.view, AUTOPAY.key(loan), Autopay())
    if get_state(ctx.view, loan).unpaid_rows:
        visit_by(ctx.view, loan, ctx.environment.day + 1)
    ctx.emit(AutopayStarted(loan, member))
    return True


@method(ID, 98, Owner("from"), gas=60, pause_seconds_max=0, zh="取消{loan}的自动还款")
def cancel_autopay(ctx: Context, from_: Address, loan: LoanId) -> bool:
    """Cancel the automatic repayment of one's own loan."""
    member = _get_borrower(ctx, from_, loan)
    AUTOPAY.delete(ctx.view, AUTOPAY.key(loan))
    ctx.emit(AutopayCancelled(loan, member))
    return True


def _get_borrower(ctx: Context, owner: Address, number: int, *status: int) -> int:
    check_concerned(ctx, number)
    member = get_loan(ctx.view, number, *status).member
    if get_member(ctx.view, member).account != owner:
        fail(LendingError.NO_LOAN, "lending.loan_of_member", None, number)
    return member
