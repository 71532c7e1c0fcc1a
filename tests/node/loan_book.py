"""Loans of different ages for the co-op of `staffed_office.py`, made by its own committee."""

from tests.node.staffed_office import who
from tests.protocol.contracts.loan_coop import go_to
from tests.protocol.founded import DOC, c

NORMAL_LOAN = 2
INCOME = 240_000_00


def apply(coop, handle, principal, rows=12, purpose="shop stock"):
    borrower = who(handle)
    return coop.do(borrower, c("lending.apply", borrower, NORMAL_LOAN, principal, rows, INCOME, purpose))


def lend(coop, handle, principal):
    """Approve and pay out an unsecured loan; the borrower then spends all their money. Returns its number."""
    borrower, loan = who(handle), apply(coop, handle, principal)
    coop.do(who("committee"), c("lending.give_reason", loan, DOC), c("lending.approve", loan))
    coop.do(who("committee2"), c("lending.approve", loan))
    offer = coop.ask("lending", "offer", loan, coop.today)
    coop.do(borrower, c("lending.accept", borrower, loan, offer.terms_hash, offer.annual_ppm))
    free = coop.ask("assets", "balance", borrower.address, 1).posted
    coop.do(borrower, c("assets.transfer", borrower, who("faraji2"), 1, free, None))
    return loan


def repay(coop, loan, amount):
    """Let a relative pay on a loan."""
    coop.do(who("faraji2"), c("lending.repay", who("faraji2"), loan, amount))


def make_loan_book(coop):
    """Lend to Tumaini, Rehema, 王秀英 and Subira as loans 1 to 4.

    Tumaini's loan is then 72 days late, the next two are 31 to 60 and up to 30 days late, and Subira's is
    new.
    """
    for handle, principal in (("tumaini", 9_000_00), ("rehema", 4_800_00), ("xiuying", 6_000_00)):
        loan = lend(coop, handle, principal)
        first_due = coop.ask("lending", "rows", loan)[0].due_day
        if handle != "xiuying":
            go_to(coop, first_due + 5)
    go_to(coop, coop.ask("lending", "rows", 1)[0].due_day + 72)
    lend(coop, "subira", 3_000_00)
