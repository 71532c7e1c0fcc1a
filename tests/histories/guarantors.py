"""The property that a guarantor is never charged while the debtor holds money that set-off may take."""

from protocol.contracts.ledger.accounts import CLOSED, FROZEN_BY_ORDER, FROZEN_OUT, account_key, get_account
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.lending.debts import is_lien_granted
from protocol.contracts.lending.events import CollectionStep, Enforced
from protocol.contracts.lending.product_records import get_product
from protocol.contracts.lending.records import get_loan
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.members.records import get_member
from protocol.contracts.savings import records as savings


def list_charged(execution):
    """List the loans for which a block has charged guarantors."""
    events = [event for receipt in (*execution.job_receipts, *execution.receipts) for event in receipt.events]
    return [one.loan for one in Enforced.find_all(events) if one.step == CollectionStep.GUARANTORS]


def list_within_reach(view, number):
    """List the borrower's ledger accounts from which set-off may take, each with its credits so far."""
    loan = get_loan(view, number)
    asset, reserved = get_product(view, loan.product).asset, {}
    if is_lien_granted(view, number) or LendingRules.after(view).applies_liens:
        reserved[account_key(get_member(view, loan.member).account, Chart.FREE_BALANCE, asset)] = 0
    for (saved,), account in savings.ACCOUNTS.page(view, savings.BY_MEMBER, loan.member):
        product = savings.get_product(view, account.product)
        if product.asset == asset:
            reserved[savings.ledger_key(saved, product)] = account.locked
    return {
        (key, row.credits_posted)
        for key, locked in reserved.items()
        if (row := get_account(view, key))
        and row.available > locked
        and not row.flags & (FROZEN_OUT | FROZEN_BY_ORDER | CLOSED)
    }
