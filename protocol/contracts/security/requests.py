"""Version 3: an applicant asks a member for a guarantee, and thereby shows them the application.

A request binds nobody. The member accepts it with `offer_guarantee`, or declines it. All requests of a loan
are deleted when it is disbursed or the application ends.
"""

from typing import Annotated, Final

from protocol.contracts.members.records import MemberId, get_by_account, get_member
from protocol.contracts.security.errors import RequestError, SecurityError
from protocol.contracts.security.records import (
    GUARANTEE,
    GUARANTEES_MAX,
    ID,
    LoanId,
    check_borrower,
    get_case,
)
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import Owner
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.keys import uint_key
from protocol.vm.records import AtMost, Record, replace
from protocol.vm.tables import Index, Table
from protocol.vm.values import Amount, Positive, Uint32
from protocol.vm.view import View

REQUESTS_MAX: Final = GUARANTEES_MAX
"""Requests for one loan, including those that were answered."""
TIMES_ASKED_MAX: Final = 3
"""How often one member can be asked for one loan."""
ASKINGS_MAX: Final = REQUESTS_MAX * TIMES_ASKED_MAX
"""How often anybody can be asked for one loan, including requests that were replaced or cancelled."""


class GuaranteeRequest(Record):
    """An applicant's request for a guarantee."""

    amount: Amount
    day: Annotated[Uint32, "on which it was made"]
    is_declined: bool = False


BY_ASKED: Final = Index(
    11,
    "by_asked",
    (uint_key("asked", 32),),
    lambda key, request: None if request.is_declined else (key[-1],),
)
REQUESTS: Final = Table(
    ID, 10, "request", (uint_key("loan", 40), uint_key("guarantor", 32)), GuaranteeRequest, (BY_ASKED,)
)


class Asked(Record):
    """Whom the applicant has asked for each loan, once for every request."""

    members: Annotated[tuple[MemberId, ...], AtMost(ASKINGS_MAX)]


ASKED: Final = Table(ID, 12, "asked", (uint_key("loan", 40),), Asked)


@event(ID, 10, zh="已请{guarantor}为{loan}担保{amount}")
class Requested(EventRecord):
    """An applicant has asked a member for a guarantee."""

    loan: LoanId
    guarantor: MemberId
    amount: Amount


@event(ID, 11, zh="{guarantor}已谢绝为{loan}担保")
class RequestDeclined(EventRecord):
    """A member has declined to guarantee a loan."""

    loan: LoanId
    guarantor: MemberId


@event(ID, 12, zh="已撤回请{guarantor}为{loan}担保的请求")
class RequestCancelled(EventRecord):
    """An applicant no longer asks a member for a guarantee."""

    loan: LoanId
    guarantor: MemberId


@method(ID, 13, Owner("owner"), gas=60, zh="请{guarantor}为{loan}担保{amount}")
def request_guarantee(
    ctx: Context, owner: Address, loan: LoanId, guarantor: MemberId, amount: Positive
) -> bool:
    """Ask a member to guarantee one's loan, which lets them see its amount, term and purpose.

    Rules: 1. only before the loan is disbursed, and if its product takes guarantors. 2. a new request to the
        same member replaces the earlier one, and they are asked at most three times. 3. nothing but their
        existence is checked of that member, so the applicant learns neither their status nor their savings.
    """
    view = ctx.view
    case = get_case(view, loan)
    check_borrower(ctx, case, owner)
    if case.is_bound or not case.guarantors_max:
        fail(RequestError.NO_GUARANTORS, "security.takes_guarantors")
    if guarantor == case.borrower:
        fail(SecurityError.TERMS, "security.other_member", None, guarantor)
    get_member(view, guarantor)
    if GUARANTEE.get(view, GUARANTEE.key(loan, guarantor)) is not None:
        fail(SecurityError.STATE, "security.once", 1, 2)
    others = [number for number, _ in list_requests(view, loan) if number != guarantor]
    if len(others) >= REQUESTS_MAX:
        fail(SecurityError.TOO_MANY, "security.requests", REQUESTS_MAX, len(others) + 1)
    _count_asking(view, loan, guarantor)
    REQUESTS.put(view, REQUESTS.key(loan, guarantor), GuaranteeRequest(amount, ctx.environment.day))
    ctx.emit(Requested(loan, guarantor, amount))
    return True


def _count_asking(view: View, loan: int, guarantor: int) -> None:
    asked = (ASKED.get(view, ASKED.key(loan)) or Asked(())).members
    if asked.count(guarantor) >= TIMES_ASKED_MAX:
        fail(RequestError.ASKED_TOO_OFTEN, "security.times_asked", TIMES_ASKED_MAX, TIMES_ASKED_MAX + 1)
    if len(asked) >= ASKINGS_MAX:
        fail(RequestError.ASKED_TOO_OFTEN, "security.askings", ASKINGS_MAX, ASKINGS_MAX + 1)
    ASKED.put(view, ASKED.key(loan), Asked((*asked, guarantor)))


@method(ID, 14, Owner("owner"), gas=40, zh="谢绝为{loan}担保")
def decline_request(ctx: Context, owner: Address, loan: LoanId) -> bool:
    """Decline a request to guarantee a loan."""
    guarantor, _ = get_by_account(ctx.view, owner)
    request = _get_request(ctx.view, loan, guarantor)
    if GUARANTEE.get(ctx.view, GUARANTEE.key(loan, guarantor)) is not None:
        fail(SecurityError.STATE, "security.withdraw_first")
    REQUESTS.put(ctx.view, REQUESTS.key(loan, guarantor), replace(request, is_declined=True))
    ctx.emit(RequestDeclined(loan, guarantor))
    return True


@method(ID, 15, Owner("owner"), gas=40, zh="撤回请{guarantor}为{loan}担保的请求")
def cancel_request(ctx: Context, owner: Address, loan: LoanId, guarantor: MemberId) -> bool:
    """Cancel one's request for a guarantee. A guarantee that has been offered stays."""
    check_borrower(ctx, get_case(ctx.view, loan), owner)
    _get_request(ctx.view, loan, guarantor)
    REQUESTS.delete(ctx.view, REQUESTS.key(loan, guarantor))
    ctx.emit(RequestCancelled(loan, guarantor))
    return True


def _get_request(view: View, loan: int, guarantor: int) -> GuaranteeRequest:
    key = REQUESTS.key(loan, guarantor)
    return REQUESTS.need(view, key, RequestError.NO_REQUEST, "security.request", loan)


def list_requests(view: View, loan: int) -> list[tuple[int, GuaranteeRequest]]:
    """List (guarantor, request) of a loan."""
    return [(REQUESTS.parts(key)[-1], request) for key, request in REQUESTS.scan(view, loan)]


def list_unanswered(view: View, guarantor: int) -> list[tuple[int, GuaranteeRequest]]:
    """List (loan, request) of the requests that a member has neither accepted nor declined."""
    return [
        (loan, request)
        for (loan, _), request in REQUESTS.page(view, BY_ASKED, guarantor)
        if GUARANTEE.get(view, GUARANTEE.key(loan, guarantor)) is None
    ]


def delete_requests(view: View, loan: int) -> None:
    """Delete the requests of a loan. Finding none counts no gas, so earlier versions cost what they did."""
    for key in [key for key, _ in view.scan(REQUESTS.key(loan))]:
        REQUESTS.delete(view, key)
    if ASKED.peek(view, ASKED.key(loan)) is not None:
        ASKED.delete(view, ASKED.key(loan))
