"""A SACCO on 15 June 2026 whose members do not repay. Its terms are those of `usual_loan.py`."""

from functools import cache

from node.backoffice.terms.products import LOAN, SAVINGS
from protocol.contracts.lending.records import LoanStatus
from tests.protocol.contracts.bank import banked as bank
from tests.protocol.contracts.loan_coop import PLAIN, go_to
from tests.protocol.contracts.loan_history.usual_loan import give, save, spend
from tests.protocol.contracts.settlement import leavers
from tests.protocol.founded import DAY, DOC, c

SHORT = 30_000_00
"""The principal of a loan over three months. On day 95, 18 October, it owes 31,500.00."""


@cache
def _open():
    coop = bank.banked()
    coop.ada, coop.bo, coop.cy, coop.shop = coop.members[20:24]
    coop.plain = loan_product(coop)
    coop.no_interest = leavers.offer(coop, SAVINGS, like="book", name="No Interest", rate="0 %")
    go_to(coop, "2026-06-15")
    for one in (coop.ada, coop.bo, coop.cy):
        spend(coop, one)
    return coop


def sacco():
    """Return the co-op and Ada, Bo and Cy, who have shares of 2,500.00 and nothing else."""
    coop = _open().fork()
    return coop, coop.ada, coop.bo, coop.cy


def loan_product(coop, **keys):
    return leavers.offer(coop, LOAN, **PLAIN | keys)


def borrow(coop, who, principal=120_000_00, rows=12, product=None, guarantees=()):
    """Take a loan and spend it."""
    loan = leavers.borrow(coop, who, principal, product or coop.plain, rows, guarantees)
    spend(coop, who)
    return loan


def repay(coop, who, loan, amount):
    give(coop, who, amount)
    coop.do(who, c("lending.repay", who, loan, amount))


def write_off(coop, loan):
    coop.checked(coop.committee[0], c("lending.write_off", loan, DOC))


def saved(coop, account):
    return coop.ask("savings", "account", account)


def state(coop, loan):
    return coop.ask("lending", "state", loan)


def status(coop, loan):
    return LoanStatus.words()[coop.ask("lending", "loan", loan).status]


def guarantee(coop, principal=SHORT, rows=3, pledge=40_000_00, product=None):
    """Return Ada's loan, and the savings account with which Bo guarantees it."""
    account = save(coop, coop.bo, pledge)
    return borrow(coop, coop.ada, principal, rows, product, [(coop.bo, account, pledge)]), account


@cache
def _default():
    coop, *_ = sacco()
    coop.loan, coop.pledged = guarantee(coop)
    go_to(coop, "2026-10-19")
    assert (status(coop, coop.loan), saved(coop, coop.pledged).balance) == ("closed", 8_500_00)
    return coop


def defaulted():
    """Return the co-op on 19 October, with Ada, and Bo who has paid 31,500.00 for her."""
    coop = _default().fork()
    return coop, coop.ada, coop.bo


def find_referral(coop, who):
    """Return the rule for which a new application is not approved automatically."""
    loan = leavers.apply(coop, who, 5_000_00, coop.plain, 3)
    return coop.send(who, c("lending.decide", loan)).reason.rule


def measure_night(coop):
    """Return the gas of all jobs of the next day."""
    return sum(receipt.gas for receipt in coop.run(seconds=DAY).job_receipts)
