"""Requests for a guarantee on a founded co-op: who may make and answer them, and when they end."""

import pytest

from protocol.contracts.members.errors import MembersError
from protocol.contracts.savings.records import ProductKind
from protocol.contracts.security import requests
from protocol.contracts.security.errors import RequestError, SecurityError
from protocol.contracts.security.requests import REQUESTS_MAX, list_requests, list_unanswered
from protocol.vm.view import View
from tests.bench.gas_cases import by, keep_gas_case
from tests.protocol.calls import security
from tests.protocol.contracts.loan_coop import apply, make_acceptance, offer_product, open_lender
from tests.protocol.founded import c


@pytest.fixture
def coop():
    """A co-op with an application `loan`, for which the `friend`, who has `savings`, has been asked."""
    coop = open_lender()
    coop.loan, coop.friend = apply(coop, 1_000_00), coop.members[21]
    products = coop.ask("savings", "products")
    book = next(one.product for one in products if one.kind == ProductKind.ON_DEMAND)
    coop.savings = coop.do(coop.friend, c("savings.open", coop.friend, book, 900_00))
    assert ask(coop, coop.number[coop.friend]) == 0
    return coop


def ask(coop, guarantor, amount=400_00, who=None):
    who = who or coop.borrower
    return coop.send(who, c("security.request_guarantee", who, coop.loan, guarantor, amount)).code


def decline(coop, who):
    return coop.send(who, c("security.decline_request", who, coop.loan)).code


def waiting(coop):
    return [(loan, one.amount) for loan, one in list_unanswered(View(coop.state), coop.number[coop.friend])]


def test_a_request_waits_until_it_is_declined_accepted_or_cancelled(coop):
    borrower, friend, loan, number = coop.borrower, coop.friend, coop.loan, coop.number[coop.friend]
    keep_gas_case(coop, by(borrower, security.request_guarantee(borrower, loan, 3, 400_00)))
    keep_gas_case(coop, by(friend, security.decline_request(friend, loan)))
    keep_gas_case(coop, by(borrower, security.cancel_request(borrower, loan, number)))
    assert waiting(coop) == [(loan, 400_00)] and coop.ask("security", "cover", loan) == 0
    assert decline(coop, friend) == 0 and waiting(coop) == []
    assert ask(coop, number, 300_00) == 0 and waiting(coop) == [(loan, 300_00)]

    coop.do(friend, c("security.offer_guarantee", friend, loan, coop.savings, 200_00))
    assert waiting(coop) == [] and ask(coop, number) == decline(coop, friend) == SecurityError.STATE
    coop.do(borrower, c("security.cancel_request", borrower, loan, number))
    assert list_requests(View(coop.state), loan) == [] and coop.ask("security", "cover", loan) == 200_00


def test_only_the_applicant_asks_and_only_who_was_asked_declines(coop):
    other = coop.members[22]
    cancel = c("security.cancel_request", other, coop.loan, coop.number[coop.friend])
    assert ask(coop, 3, who=other) == coop.send(other, cancel).code == SecurityError.STANDING
    assert decline(coop, other) == RequestError.NO_REQUEST
    assert ask(coop, coop.number[coop.borrower]) == SecurityError.TERMS
    assert ask(coop, 9_999) == MembersError.UNKNOWN_MEMBER
    assert len(waiting(coop)) == 1


def test_a_loan_has_at_most_so_many_requests(coop):
    codes = [ask(coop, number) for number in range(1, REQUESTS_MAX + 1)]
    assert codes == [0] * (REQUESTS_MAX - 1) + [SecurityError.TOO_MANY]
    assert ask(coop, 1, 1) == 0


def test_requests_end_with_the_application(coop):
    withdrawn = coop.fork()
    withdrawn.do(coop.borrower, c("lending.withdraw", coop.borrower, coop.loan))
    coop.do(coop.borrower, c("lending.decide", coop.loan), make_acceptance(coop, coop.loan))
    assert waiting(withdrawn) == waiting(coop) == []
    assert (ask(withdrawn, 3), ask(coop, 3)) == (SecurityError.NO_LOAN, RequestError.NO_GUARANTORS)


def test_nobody_is_asked_for_a_product_without_guarantors(coop):
    coop.product = offer_product(coop, name="Unsecured", guarantors=0)
    coop.loan = apply(coop, 1_000_00)
    assert ask(coop, 3) == RequestError.NO_GUARANTORS


def test_a_member_is_asked_only_so_often_for_one_loan(coop):
    number = coop.number[coop.friend]
    cancel = c("security.cancel_request", coop.borrower, coop.loan, number)
    for _ in range(requests.TIMES_ASKED_MAX - 1):
        assert decline(coop, coop.friend) == 0
        coop.do(coop.borrower, cancel)
        assert ask(coop, number) == 0
    assert decline(coop, coop.friend) == 0 and ask(coop, number) == RequestError.ASKED_TOO_OFTEN
    coop.do(coop.borrower, cancel)
    assert (ask(coop, number), ask(coop, 3)) == (RequestError.ASKED_TOO_OFTEN, 0)


def test_cancelled_requests_count_until_the_application_ends(coop):
    others = [number for number in range(1, 21) if number != coop.number[coop.borrower]]
    for number in (others * requests.TIMES_ASKED_MAX)[: requests.ASKINGS_MAX - 1]:
        assert ask(coop, number) == 0
        coop.do(coop.borrower, c("security.cancel_request", coop.borrower, coop.loan, number))
    assert ask(coop, coop.number[coop.friend]) == RequestError.ASKED_TOO_OFTEN
    coop.do(coop.borrower, c("lending.withdraw", coop.borrower, coop.loan))
    assert list(requests.ASKED.scan(View(coop.state))) == []
