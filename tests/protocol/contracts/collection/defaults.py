"""Loans that are not repaid, in the co-op of `usual_loan.py`."""

SHORT = 30_000_00
"""The principal of a loan over three months. On day 95, 18 October, it owes 31,500.00."""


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
