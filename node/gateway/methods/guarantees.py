"""A member's guarantees: the requests to them, those that they give, and the guarantors of their own loans.

A name is shown only where its owner has agreed: an applicant's by asking or by taking the loan, a guarantor's
by offering. Otherwise anybody could collect names by asking or guaranteeing at random.
"""

from collections.abc import Iterator
from typing import Any

from node.client.json_values import choice_json
from node.gateway.directory_access import find_names
from node.gateway.dispatch import Method
from node.gateway.method_access import Access
from node.gateway.methods.param_types import AddressParam, Params
from node.gateway.permissions import owners
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.contracts.lending.product_records import get_product
from protocol.contracts.lending.records import get_loan
from protocol.contracts.members.records import get_member
from protocol.contracts.periods import Unit
from protocol.contracts.security.records import (
    GUARANTEE,
    GuaranteeState,
    get_case,
    list_cases,
    list_given,
    list_guarantees,
)
from protocol.contracts.security.requests import REQUESTS, GuaranteeRequest, list_requests, list_unanswered
from protocol.contracts.security.rules import SecurityRules
from protocol.vm.view import View


class GuaranteesParams(Params):
    """A member's account."""

    address: AddressParam


class RequestForm(Form):
    """A request to guarantee `amount` of a loan of `principal`, which runs for `term` times `termUnit`."""

    loan: int
    member: int
    name: str | None
    asset: int
    amount: str
    principal: str
    product_name: str
    purpose: str
    rows: int
    term: int
    term_unit: str


class GuaranteeForm(Form):
    """A guarantee or a request, with the member at its other end.

    `state` is asked, declined, offered, active or replaced. `held` is what it locks now.
    """

    loan: int
    member: int
    name: str | None
    asset: int
    state: str
    amount: str
    held: str


class Guarantees(Form):
    """`requests` wait for the member's answer, `given` are their guarantees, and `guarantors` are those of
    their own loans. `hasRequests` says whether the co-op's rules let an applicant ask, and `mayAsk` lists the
    member's loans for which they can.
    """

    has_requests: bool
    may_ask: list[int]
    requests: list[RequestForm]
    given: list[GuaranteeForm]
    guarantors: list[GuaranteeForm]


async def list_all(call: Call, params: GuaranteesParams) -> Guarantees:
    """List a member's guarantees, guarantors and requests."""
    with call.view() as view:
        member = call.member_of(view, params.address)
        has_requests, cases = SecurityRules.after(view).guarantee_requests, list_cases(view, member)
        return Guarantees(
            has_requests,
            [loan for loan, case in cases if has_requests and case.guarantors_max and not case.is_bound],
            [_show_request(call, view, *found) for found in list_unanswered(view, member)],
            list(_list_given(call, view, member)),
            [one for loan, case in cases for one in _list_guarantors(call, view, loan, case.asset)],
        )


def may_name_borrower(view: View, loan: int, member: int) -> bool:
    """Return whether a member guarantees a loan that was disbursed with it, or has been asked to."""
    guarantee = GUARANTEE.get(view, GUARANTEE.key(loan, member))
    is_bound = guarantee is not None and guarantee.state != GuaranteeState.OFFERED
    return is_bound or REQUESTS.get(view, REQUESTS.key(loan, member)) is not None


def _find_name(call: Call, view: View, member: int) -> str | None:
    account = get_member(view, member).account
    return find_names(call, [account]).get(account)


def _show_request(call: Call, view: View, number: int, request: GuaranteeRequest) -> RequestForm:
    loan = get_loan(view, number)
    product = get_product(view, loan.product)
    return RequestForm.of(
        loan,
        loan=number,
        name=_find_name(call, view, loan.member),
        asset=product.asset,
        amount=request.amount,
        product_name=product.name,
        term=loan.rows * product.every,
        term_unit=choice_json(Unit, product.period_unit),
    )


def _list_given(call: Call, view: View, member: int) -> Iterator[GuaranteeForm]:
    for loan, guarantee in list_given(view, member):
        is_known = may_name_borrower(view, loan, member)
        yield GuaranteeForm.of(
            guarantee,
            loan=loan,
            member=guarantee.borrower,
            name=_find_name(call, view, guarantee.borrower) if is_known else None,
            asset=get_case(view, loan).asset,
            state=choice_json(GuaranteeState, guarantee.state),
        )


def _list_guarantors(call: Call, view: View, loan: int, asset: int) -> Iterator[GuaranteeForm]:
    offered = dict(list_guarantees(view, loan))
    for member, guarantee in offered.items():
        name, state = _find_name(call, view, member), choice_json(GuaranteeState, guarantee.state)
        yield GuaranteeForm.of(guarantee, loan=loan, member=member, name=name, asset=asset, state=state)
    for member, request in list_requests(view, loan):
        if member not in offered:
            state = "declined" if request.is_declined else "asked"
            yield GuaranteeForm(loan, member, None, asset, state, str(request.amount), "0")


METHODS: tuple[Method[Any], ...] = (
    Method(
        "loan_listGuarantees",
        GuaranteesParams,
        Guarantees,
        "A member's guarantees, the guarantors of their loans, and the requests that wait for their answer.",
        list_all,
        ("members.unknown_member",),
        access=Access(owner=owners.ADDRESS),
    ),
)
