"""Everyday jobs in a staffed co-op, as its members and officers do them."""

from contextlib import contextmanager

from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.sched import JobState
from tests.protocol.founded import DAY, DOC, c


def book(coop, requester, payee, shares):
    entry = (1, (5020, 0, None), (2010, 0, payee.address), shares * coop.share, DOC, 0)
    return coop.do(requester, c("treasury.book", *entry))


def deposit(coop, member, shares, teller=None):
    return c("assets.cash_in", teller or coop.till, member, 1, shares * coop.share, coop.ref())


def apply_for_loan(coop, borrower, shares=5):
    """Apply for the first loan product that the kind offers, with the equity that the product asks for."""
    terms = coop.ask("lending", "product", 1)
    return coop.do(
        borrower,
        c("lending.apply", borrower, 1, shares * coop.share, terms.rows_max, 10_000 * coop.share, ""),
    )


def give_reason(coop, approver, loan):
    """Record why the committee lends without the savings or security that the product asks for."""
    if LendingRules.of(coop.running).override_reasons:
        coop.do(approver, c("lending.give_reason", loan, DOC))


def accept(coop, borrower, loan):
    offer = coop.ask("lending", "offer", loan, coop.today)
    return coop.send(borrower, c("lending.accept", borrower, loan, offer.terms_hash, offer.annual_ppm))


def lend(coop, borrower, shares=5):
    loan = apply_for_loan(coop, borrower, shares)
    give_reason(coop, coop.committee[0], loan)
    for approver in coop.committee[: coop.ask("lending", "product", 1).approvals]:
        coop.do(approver, c("lending.approve", loan))
    assert accept(coop, borrower, loan).code == 0
    return loan


def repay(coop, borrower, loan):
    coop.do(borrower, c("lending.repay", borrower, loan, coop.share))
    return coop.ask("lending", "state", loan).events


@contextmanager
def without_money(coop, who):
    """Leave a current account's money with the registrar for a while, so that set-off finds none."""
    amount = coop.ask("assets", "balance", who.address, 1).available
    coop.do(who, c("assets.transfer", who, coop.registrar, 1, amount, None))
    yield
    coop.do(coop.registrar, c("assets.transfer", coop.registrar, who, 1, amount, None))


def make_overdue(coop, borrower):
    """Return a loan that has run up penalties of at least three minor units."""
    loan = lend(coop, borrower)
    with without_money(coop, borrower):
        while (state := coop.ask("lending", "state", loan)).penalty_charged < 3:
            assert state.principal_out
            coop.wait(10 * DAY)
    return loan


def quarantine_journal_entry(coop, member, treasurers):
    """Return a quarantined job, whose journal entry debits a member one share price too much."""
    amount = coop.ask("assets", "balance", member.address, 1).posted + coop.share
    booking = coop.do(
        member, c("treasury.book", 1, (2010, 0, member.address), (4090, 0, None), amount, DOC, 0)
    )
    if ControlsRules.of(coop.running).one_queue:  # Officers would post it at once, without a job.
        coop.decide("books", c("treasury.approve_booking", booking))
    else:
        for treasurer in treasurers:
            coop.do(treasurer, c("treasury.approve_booking", booking))
    (job,) = coop.ask("sched", "by_owner", coop.running.by_name["treasury"].address, None)
    coop.wait(5 * DAY)
    assert coop.ask("sched", "job", job).state == JobState.QUARANTINED
    return job
