"""A call on another member's loan tells the caller neither the borrower nor any figure of the loan."""

import pytest

from protocol.contracts.lending.errors import LendingError, PrivacyError
from protocol.contracts.lending.events import PaidByOutsider, Repaid
from protocol.contracts.lending.privacy import OUTSIDER_PAYMENT_GAS
from protocol.contracts.security.errors import PrivacyError as SecurityPrivacyError
from tests.protocol.contracts.controls.jobs import give_reason
from tests.protocol.founded import DAY, DOC, c, staffed
from tests.protocol.test_member_privacy import observe

LOAN, ROWS = 1, 6


def lend(form, shares=5):
    """Return a co-op, a member who has borrowed so many share prices, and another member."""
    coop = staffed(form=form)
    borrower, other = coop.members[20:22]
    coop.do(borrower, c("savings.open", borrower, 1, 5 * coop.share))
    coop.wait(190 * DAY)
    coop.do(borrower, c("lending.apply", borrower, 1, shares * coop.share, ROWS, 100 * coop.share, "seeds"))
    give_reason(coop, coop.committee[0], LOAN)
    for one in coop.committee:
        if coop.ask("lending", "decision", LOAN) is None:
            coop.do(one, c("lending.approve", LOAN))
    offer = coop.ask("lending", "offer", LOAN, coop.today)
    coop.do(borrower, c("lending.accept", borrower, LOAN, offer.terms_hash, offer.annual_ppm))
    return coop, borrower, other


def owed(coop):
    return coop.ask("lending", "state", LOAN).payoff


@pytest.mark.parametrize("form", [1, 2])
def test_a_payer_learns_neither_borrower_nor_balance(form):
    coop, borrower, payer = lend(form)
    before = owed(coop)
    receipt = coop.send(payer, c("lending.repay", payer, LOAN, 1))
    assert owed(coop) == before - 1
    if form == 1:
        (repaid,) = Repaid.find_all(receipt.events)
        assert (repaid.member, repaid.left, receipt.results) == (
            coop.number[borrower],
            before - 1,
            (before - 1,),
        )
    else:
        assert receipt.results == (0,) and len(receipt.events) == 1
        assert list(PaidByOutsider.find_all(receipt.events)) == [PaidByOutsider(LOAN, 1)]
    assert coop.do(borrower, c("lending.repay", borrower, LOAN, 1)) == before - 2


def test_gas_does_not_show_whether_a_payment_has_closed_the_loan():
    receipts = []
    for shares in (5, 7):
        coop, _, payer = lend(2, shares)
        receipts.append(coop.send(payer, c("lending.repay", payer, LOAN, 6 * coop.share)))
    assert all(one.is_ok for one in receipts) and receipts[0].gas == receipts[1].gas > OUTSIDER_PAYMENT_GAS


def test_no_second_call_shows_whether_a_payment_has_closed_the_loan():
    seen = []
    for shares in (5, 7):
        coop, _, payer = lend(2, shares)
        seen.append(observe(coop, payer, {"loan": LOAN}, c("lending.repay", payer, LOAN, 6 * coop.share)))
    assert seen[0] == seen[1]
    assert seen[0]["security.offer_guarantee"][0][0] == SecurityPrivacyError.AFTER_PAYMENT


def test_a_payer_can_offer_a_guarantee_in_the_next_transaction():
    coop, _, payer = lend(2)
    account = coop.do(payer, c("savings.open", payer, 1, 5 * coop.share))
    coop.do(payer, c("lending.repay", payer, LOAN, 1))
    assert coop.do(payer, c("security.offer_guarantee", payer, LOAN, account, 100)) == 100


def test_a_payment_on_the_day_of_closing_is_refundable_and_a_later_one_is_refused():
    coop, borrower, payer = lend(2)
    coop.do(borrower, c("lending.repay", borrower, LOAN, owed(coop)))
    coop.do(payer, c("lending.repay", payer, LOAN, 70))
    assert coop.do(borrower, c("lending.refund", borrower, LOAN)) == 70
    coop.wait(DAY)
    assert coop.send(payer, c("lending.repay", payer, LOAN, 70)).code == LendingError.STATUS


def test_every_other_method_of_a_loan_refuses_an_outsider_first():
    coop, _, other = lend(2)
    calls = [c(f"lending.{name}", LOAN) for name in ("decide", "approve", "reject", "reschedule", "collect")]
    calls += [c(f"lending.{name}", other, LOAN) for name in ("withdraw", "refund")]
    calls += [c(f"lending.{name}", other, LOAN, 6) for name in ("pay_due", "recover", "ask_plan")]
    assert {coop.send(other, call).code for call in calls} == {PrivacyError.NOT_CONCERNED}


@pytest.mark.parametrize("form", [1, 2])
def test_a_refusal_about_security_does_not_name_the_borrower(form):
    coop, borrower, other = lend(form)
    for call in (
        c("security.pledge_document", other, LOAN, DOC),
        c("security.decline_guarantee", other, LOAN, 1),
    ):
        reason = coop.send(other, call).reason
        assert (reason.rule, reason.limit) == (
            "security.borrower",
            coop.number[borrower] if form == 1 else None,
        )
