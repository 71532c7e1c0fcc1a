"""The property that paying earlier never costs a member more.

Each repayment is compared with the same amount paid on the next due day instead. Without further payments,
the loan must not have cost more, nor be later, when the grace of that instalment and of the next is over.

An exception is the flat penalty of a loan in arrears. Money that comes near a due day counts for that
instalment and spares it the penalty, while money that came earlier was a late payment of the one before.
Without the exception, a member who pays every instalment late would owe no more penalties than one who skips
a single instalment. So such a loan may cost one flat penalty more for each instalment that is compared.

A loan in arrears is not compared if its product pays today's instalment before older ones. Money on the due
day then repays principal, which saves interest, while earlier money can only pay the overdue interest.
"""

from protocol.contracts.lending.early_payments import Excess
from protocol.contracts.lending.posting import open_book
from protocol.contracts.lending.product_records import get_product
from protocol.contracts.lending.records import LOANS, LoanStatus, get_state
from protocol.contracts.lending.rules import LendingRules
from protocol.finance.allocation import KINDS, Bucket
from protocol.finance.schedule import round_interest

ROUNDING = 1
"""A schedule carries fractions of interest from one instalment to the next. A prepayment renews the schedule,
so a minor unit may fall into an earlier instalment than before."""


def _open(view, number, today):
    loan = LOANS.get(view, LOANS.key(number))
    return open_book(
        view,
        number,
        loan,
        get_product(view, loan.product),
        get_state(view, number),
        today,
        LendingRules.after(view),
    )


def _measure(book, day):
    book.settle(day)
    state = book.state
    return state.interest_charged + round_interest(state.undue) + state.penalty_charged, book.days_late()


def _pays_arrears_first(product):
    return max(product.order[:KINDS]) == Bucket.PAST_DUE_PRINCIPAL


def project_later_payment(view, number, amount, today):
    """Return, by the day of looking, the cost and days overdue that paying on the next due day allows."""
    loan = LOANS.get(view, LOANS.key(number))
    if not LendingRules.after(view).early_money_waits or loan is None or loan.status != LoanStatus.ACTIVE:
        return {}
    book = _open(view, number, today)
    due_days = [book.row(n).due_day for n in range(book.state.due_n, loan.rows)][:2]
    if not due_days or (book.count_due() and not _pays_arrears_first(book.product)):
        return {}
    spared = book.product.penalty_flat if book.count_due() else 0
    book.settle(due_days[0])
    book.pay(amount, Excess.WAITS)
    days = [book.find_deadline(day).last_day + 1 for day in due_days]
    found = {day: _measure(book, day) for day in days}
    return {day: (cost + spared * n, late) for n, (day, (cost, late)) in enumerate(found.items(), 1)}


def find_punishment(view, number, today, later):
    """Return where a loan that was paid today fares worse than `project_later_payment` has found, if so."""
    book = _open(view, number, today) if later else None
    for day, (cost, days_late) in later.items():
        found = _measure(book, day)
        if found[0] > cost + ROUNDING or found[1] > days_late:
            return number, day, found, (cost, days_late)
    return None
