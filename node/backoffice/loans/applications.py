"""Loan applications by stage, and the requests for a new schedule."""

from collections.abc import Iterator
from dataclasses import dataclass
from itertools import islice
from typing import Final

from node.backoffice.loans.appraisal import make_appraisal
from node.backoffice.reminders.reminder import StateAtTime
from protocol.contracts.lending.criteria import Effect
from protocol.contracts.lending.expired_offers import is_lapsed
from protocol.contracts.lending.overrides import get_overridden
from protocol.contracts.lending.records import (
    BY_OFFER,
    COUNTER,
    DECISIONS,
    LOANS,
    PLANS,
    LoanStatus,
    get_loan,
)
from protocol.errors import CallFailed

GUARANTORS: Final = "guarantors"
COMMITTEE: Final = "committee"
APPROVED: Final = "approved"
RESCHEDULING: Final = "rescheduling"
DECIDED: Final = "decided"

DECIDED_LOANS_MAX: Final = 500
"""Loans among which one page lists the decided applications."""

_SECURITY_RULES: Final = frozenset({"lending.guarantors_min", "lending.coverage_bp"})


@dataclass(frozen=True, slots=True)
class Application:
    """Where an application stands.

    Args:
        exceptions: the rules that an approval would override, or has overridden.
        is_refused: nobody can approve it as it is.
    """

    loan: int
    stage: str
    exceptions: int = 0
    is_refused: bool = False


def read_open(at: StateAtTime, number: int) -> Application:
    """Place an undecided application. It waits for guarantors if security is all that it lacks."""
    try:
        unmet = [one for one, _ in make_appraisal(at, number).criteria if not one.is_met]
    except CallFailed:  # the product cannot make a schedule for it today
        return Application(number, COMMITTEE, is_refused=True)
    exceptions = {one.rule for one in unmet if one.effect is Effect.EXCEPTION}
    is_refused = any(one.effect is Effect.REFUSAL for one in unmet)
    is_with_committee = is_refused or get_loan(at.view, number).approvals > 0
    lacks_security = bool(exceptions) and exceptions <= _SECURITY_RULES
    stage = GUARANTORS if lacks_security and not is_with_committee else COMMITTEE
    return Application(number, stage, len(exceptions), is_refused)


def list_approved(at: StateAtTime) -> Iterator[Application]:
    """List the offers that wait for their borrowers."""
    for *_, number in LOANS.scan_index(at.view, BY_OFFER):
        if not is_lapsed(get_loan(at.view, number), at.today):
            yield Application(number, APPROVED, len(get_overridden(at.view, number)))


def list_rescheduling(at: StateAtTime) -> Iterator[Application]:
    """List the running loans whose borrowers ask for a new schedule."""
    for key, _ in PLANS.scan(at.view):
        (number,) = PLANS.parts(key)
        if get_loan(at.view, number).status == LoanStatus.ACTIVE:
            yield Application(number, RESCHEDULING)


def list_decided(at: StateAtTime, before: int | None = None) -> tuple[list[Application], int | None]:
    """List a page of the applications that were paid out or have ended, and the `before` of the next page.

    Imported loans had no application, so a page may be empty although it is not the last.
    """
    view, found, number = at.view, [], 0
    newest = COUNTER.get_count(view, "loans")
    newest = newest if before is None else min(newest, before - 1)
    for number, loan in islice(LOANS.scan_down(view, newest), DECIDED_LOANS_MAX):
        if loan.status == LoanStatus.APPLIED:
            continue
        is_offered = loan.status == LoanStatus.APPROVED and not is_lapsed(loan, at.today)
        is_imported = loan.start and DECISIONS.get(view, DECISIONS.key(number)) is None
        if not is_offered and not is_imported:
            found.append(Application(number, DECIDED, len(get_overridden(view, number))))
    return found, number if number > 1 else None
