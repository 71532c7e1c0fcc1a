"""Limits apply to sums, and nobody's signature counts for a call in which they have an interest."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from protocol.contracts.acts import ANY, DutyKind, Step
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.lending.errors import DecisionError, LendingError, PrivacyError
from tests.protocol.contracts.controls.jobs import (
    accept,
    apply_for_loan,
    book,
    deposit,
    give_reason,
    lend,
    make_overdue,
    repay,
)
from tests.protocol.founded import DAY, DOC, c, staffed
from tests.protocol.ledger_world import person

SIGNATURES, WAIT, FOR_MEMBERS = ControlsError.SIGNATURES, ControlsError.WAIT, ControlsError.FOR_MEMBERS
TILL2 = person("till2")


def test_without_controls_pieces_pass_and_a_teller_serves_himself():
    coop = staffed(form=1)
    member = coop.members[20]
    coop.do(member, *[c("treasury.request", 1, member, 2 * coop.share, DOC)] * 50)
    coop.do(coop.treasurers[0], *[c("treasury.approve", n) for n in range(1, 51)])
    coop.do(coop.till, deposit(coop, coop.till, 50))
    loan = lend(coop, member)
    event = repay(coop, member, loan)
    coop.wait(40 * DAY)
    coop.do(coop.loan_officers[0], c("lending.reverse", loan, event))


def test_g2_treasurers_book_a_bounded_amount_to_a_member(older_coop):
    coop = older_coop
    director, (*first, last) = coop.directors[0], coop.treasurers
    before = coop.free(director)
    for shares, code in ((1_000_000, FOR_MEMBERS), (500, SIGNATURES), (50, 0)):
        number = book(coop, director, director, shares)
        for treasurer in first:
            coop.do(treasurer, c("treasury.approve_booking", number))
        assert coop.send(last, c("treasury.approve_booking", number)).code == code
    coop.wait(3 * DAY + 5)
    assert coop.free(director) == before + 50
    assert coop.file(last, coop.directors[1:4], c("treasury.approve_booking", 2))[1] == 0
    coop.wait(3 * DAY + 5)
    assert coop.free(director) == before + 550


def test_writing_off_a_claim_takes_the_board(sacco):
    first, second, _ = sacco.treasurers
    claim, income, expense = (1610, 0, None), (4090, 0, None), (5020, 0, None)
    sacco.do(
        second,
        c("treasury.approve_booking", sacco.do(first, c("treasury.book", 1, claim, income, 1, DOC, 0))),
    )
    write_off = c(
        "treasury.approve_booking", sacco.do(first, c("treasury.book", 1, expense, claim, 1, DOC, 0))
    )
    number, code = sacco.file(second, sacco.directors[:2], write_off)
    assert code == SIGNATURES and sacco.approve(sacco.directors[2], number).results == (0,)


def test_g13_pieces_need_what_their_sum_needs(older_coop):
    coop = older_coop
    member, (first, second, third) = coop.members[20], coop.treasurers
    before = coop.free(member)
    coop.do(member, *[c("treasury.request", 1, member, 2 * coop.share, DOC)] * 50)
    assert [coop.send(first, c("treasury.approve", n)).code for n in (1, 2)] == [0, SIGNATURES]
    assert [coop.file(first, [second], c("treasury.approve", n))[1] for n in range(2, 7)] == [
        0,
        0,
        0,
        0,
        SIGNATURES,
    ]
    number, code = coop.file(first, [second, third], c("treasury.approve", 7))
    (need,) = coop.ask("controls", "needs", number)
    assert (code, need.step, need.used, need.voucher_paid > 0) == (WAIT, Step.THREE, 10 * coop.share, True)
    assert coop.free(member) == before + 10
    coop.wait(3 * DAY + 5)
    assert coop.free(member) == before + 12
    coop.wait(30 * DAY)
    coop.do(first, c("treasury.approve", 8))


def test_g13_many_payees_do_not_lift_the_limit_of_one_treasurer(older_coop):
    coop = older_coop
    asked = [coop.do(one, c("treasury.request", 1, one, 2 * coop.share, DOC)) for one in coop.members[15:]]
    assert [coop.send(coop.treasurers[0], c("treasury.approve", n)).code for n in asked].count(0) == 5


def test_g13_a_large_payment_goes_as_before(older_coop):
    coop = older_coop
    member, before = coop.members[20], coop.free(coop.members[20])
    number = coop.do(member, c("treasury.request", 1, member, 200 * coop.share, DOC))
    for treasurer in coop.treasurers:
        coop.do(treasurer, c("treasury.approve", number))
    coop.wait(3 * DAY + 5)
    assert coop.free(member) == before + 200


def test_the_approval_of_a_dismissed_treasurer_no_longer_counts():
    sacco = staffed(form=2)
    member, (first, second, third) = sacco.members[20], sacco.treasurers
    number = sacco.do(member, c("treasury.request", 1, member, 10 * sacco.share, DOC))
    sacco.do(first, c("treasury.approve", number))
    sacco.resolve(c("members.revoke_role", first, "treasurer"))
    assert sacco.send(second, c("treasury.approve", number)).code == SIGNATURES
    sacco.do(second, c("treasury.approve", number), beside=[third])


def count_counter_limit(coop):
    """Return the counter limit in share prices."""
    return coop.ask("controls", "amounts", 1).counter // coop.share


def test_g14_a_teller_serves_others_alone_and_never_himself(coop):
    till, member = coop.till, coop.members[20]
    confirm_own = c("assets.confirm_cash", coop.do(till, deposit(coop, till, 50)))
    assert coop.free(till) == 0 and coop.send(till, confirm_own).code == SIGNATURES
    assert coop.file(till, [TILL2], confirm_own)[1] == 0 and coop.free(till) == 50
    before, limit = coop.free(member), count_counter_limit(coop)
    assert coop.do(till, deposit(coop, member, limit)) == 0
    assert coop.do(till, deposit(coop, member, 1)) != 0, "it is pending under a hold"
    assert coop.do(till, deposit(coop, member, 1), beside=[member]) != 0
    assert coop.free(member) == before + limit
    # An override at the counter is one transaction.
    assert coop.do(till, deposit(coop, member, 1), beside=[TILL2]) == 0
    coop.wait(DAY)
    assert coop.do(till, deposit(coop, member, limit)) == 0


def test_g14_a_large_deposit_needs_two_who_have_no_interest_in_it(coop):
    till, large = coop.till, count_counter_limit(coop) + 10
    coop.do(TILL2, c("assets.confirm_cash", coop.do(till, deposit(coop, coop.members[20], large))))
    for party in (till, TILL2):
        confirm = c("assets.confirm_cash", coop.do(till, deposit(coop, party, large)))
        assert coop.send(TILL2, confirm).code == SIGNATURES
        coop.do(TILL2, confirm, beside=[coop.treasurers[0]])


def test_a_teller_does_not_pay_out_to_himself_alone(sacco):
    till, member = sacco.till, sacco.members[20]
    sacco.do(till, deposit(sacco, till, 5), beside=[TILL2, sacco.treasurers[0]])
    for customer, code in ((member, 0), (till, SIGNATURES)):
        hold = sacco.do(customer, c("assets.cash_out", customer, till, 1, sacco.share, sacco.ref()))
        assert sacco.send(till, c("assets.confirm_cash", hold)).code == code


def test_a_call_by_a_grant_has_one_signer_with_the_interests_of_both(sacco):
    till, helper, member = sacco.till, TILL2, sacco.members[20]
    methods = (deposit(sacco, member, 1)[:2],)
    grant = sacco.do(
        till,
        c(
            "grants.create",
            till,
            helper,
            methods,
            ((1, 1 << 40, 1 << 40),),
            (),
            100,
            sacco.time + DAY,
            (1, 1, 0),
            0,
        ),
    )

    def by_grant(customer, shares):
        contract, method, _, arguments = deposit(sacco, customer, shares)
        hold = sacco.do(helper, (contract, method, (0, grant), arguments))
        return hold and sacco.send(helper, c("assets.confirm_cash", hold)).code

    assert by_grant(member, 50) == 0
    for customer, shares in ((member, 1), (member, 60), (helper, 1), (till, 1)):
        assert by_grant(customer, shares) == SIGNATURES


def test_g15_a_recent_reversal_takes_two_and_an_older_one_the_board(coop):
    borrower, (officer, colleague) = coop.members[20], coop.loan_officers
    loan = lend(coop, borrower)
    recent, older = repay(coop, borrower, loan), repay(coop, borrower, loan)
    coop.wait(31 * DAY)
    assert coop.send(officer, c("lending.reverse", loan, recent)).code == SIGNATURES
    coop.do(officer, c("lending.reverse", loan, recent), beside=[colleague])
    coop.wait(DAY)
    assert (
        coop.file(officer, [colleague, *coop.directors[:2]], c("lending.reverse", loan, older))[1]
        == SIGNATURES
    )
    assert coop.file(officer, coop.directors[:3], c("lending.reverse", loan, older))[1] == 0


def test_g16_waivers_add_up():
    sacco = staffed(form=2)
    borrower, (officer, colleague) = sacco.members[20], sacco.loan_officers
    (default,) = [duty for duty in sacco.ask("controls", "duties", 1) if duty.duty == DutyKind.WAIVER]
    assert (default.one, default.two, default.board) == (sacco.share, 10 * sacco.share, ANY)
    sacco.pass_bylaw(c("controls.set_limits", DutyKind.WAIVER, 1, 1, 2, 0, ANY, 0))
    waive = c("lending.waive", make_overdue(sacco, borrower), False, 1)
    assert sacco.send(officer, waive, waive).code == SIGNATURES
    assert [sacco.send(officer, waive).code for _ in range(2)] == [0, SIGNATURES]
    assert [sacco.send(officer, waive, beside=[colleague]).code for _ in range(2)] == [0, SIGNATURES]
    sacco.do(officer, waive, beside=sacco.directors[:3])


def test_g16_rescheduling_takes_two(coop):
    borrower, (first, second, _) = coop.members[20], coop.committee
    loan = lend(coop, borrower)
    coop.do(borrower, c("lending.ask_plan", borrower, loan, coop.ask("lending", "product", 1).rows_max))
    assert coop.send(first, c("lending.reschedule", loan)).code == SIGNATURES
    assert coop.file(first, [second], c("lending.reschedule", loan))[1] == 0


def test_a_rescheduling_is_approved_only_for_the_instalments_that_were_filed(sacco):
    coop = sacco
    borrower, (first, second, _) = coop.members[20], coop.committee
    loan, most = lend(coop, borrower), coop.ask("lending", "product", 1).rows_max
    grant, rows = c("lending.grant_plan", loan, most - 1), coop.ask("lending", "loan", loan).rows
    assert coop.send(first, grant).code == DecisionError.OTHER_PLAN
    coop.do(borrower, c("lending.ask_plan", borrower, loan, most - 1))
    assert coop.send(coop.members[21], grant).code == PrivacyError.NOT_CONCERNED
    assert coop.send(first, grant).code == SIGNATURES
    request, _ = coop.file(first, [], grant)
    changed = coop.fork()
    changed.do(borrower, c("lending.ask_plan", borrower, loan, most))
    changed.approve(second, request)
    assert changed.ask("controls", "request", request).code == DecisionError.OTHER_PLAN
    assert changed.ask("lending", "loan", loan).rows == rows
    assert coop.approve(second, request).code == 0
    assert coop.ask("lending", "loan", loan).rows == most - 1 != rows


def test_the_last_approval_of_an_officers_loan_takes_the_board(coop):
    officer = coop.treasurers[0]
    loan = apply_for_loan(coop, officer)
    give_reason(coop, coop.committee[0], loan)
    *first, last = coop.committee[: coop.ask("lending", "product", 1).approvals]
    for approver in first:
        coop.do(approver, c("lending.approve", loan))
    assert coop.file(last, coop.directors[:2], c("lending.approve", loan))[1] == SIGNATURES
    assert coop.file(last, coop.directors[:3], c("lending.approve", loan))[1] == 0
    assert accept(coop, officer, loan).code == 0


def test_officers_get_no_automatic_loans(sacco):
    member, appointee, officer = sacco.members[20], sacco.members[21], sacco.treasurers[0]
    loans = {}
    for borrower in (member, appointee, officer):
        sacco.do(borrower, c("savings.open", borrower, 3, 2 * sacco.share))
        asked = (borrower, 1, sacco.share, 1, 10_000 * sacco.share, "")
        loans[borrower] = sacco.do(borrower, c("lending.apply", *asked))
    assert [sacco.send(who, c("lending.decide", loan)).code for who, loan in loans.items()] == [
        0,
        0,
        LendingError.COMMITTEE,
    ]
    sacco.checked(sacco.directors[0], c("members.grant_role", appointee, "valuer", 0))
    assert [accept(sacco, who, loans[who]).code for who in (member, appointee)] == [0, LendingError.COMMITTEE]


def count_people_needed(coop, maker, calls):
    """Return the highest step that calls need when they are made one by one; 5: only the members decide."""
    highest = Step.ONE
    for call in calls:
        receipt = coop.request(maker, call)
        if receipt.code == FOR_MEMBERS:
            return Step.BOARD + 1
        assert receipt.code == 0, receipt.reason
        needs = coop.ask("controls", "needs", receipt.results[0])
        highest = max([highest, *[need.step for need in needs]])
        if needs:
            coop.do(maker, c("controls.reject", receipt.results[0]))
            coop.checked(maker, call)
    return highest


def make_pieces(coop, duty, count, shares):
    """Return who makes the calls that the gate judges, and these calls."""
    member, (requester, *_) = coop.members[20], coop.directors
    if duty == DutyKind.CASH_IN:
        size = shares * coop.share
        calls = [c("assets.cash_in", coop.till, member, 1, size, b"piece %d" % n) for n in range(count)]
        holds = [coop.do(coop.till, call) for call in calls]
        return TILL2, [c("assets.confirm_cash", hold) for hold in holds if hold]
    if duty == DutyKind.PAYMENT:
        asked = c("treasury.request", 1, member, shares * coop.share, DOC)
        calls = [c("treasury.approve", coop.do(member, asked)) for _ in range(count)]
    else:
        calls = [c("treasury.approve_booking", book(coop, requester, member, shares)) for _ in range(count)]
    for treasurer in coop.treasurers[1 : 1 if shares <= 2 else 2 if shares <= 10 else 3]:
        coop.do(treasurer, *calls)
    return coop.treasurers[0], calls


@pytest.mark.parametrize(
    ("duty", "most"), [(DutyKind.CASH_IN, 40), (DutyKind.PAYMENT, 50), (DutyKind.JOURNAL_ENTRY, 300)]
)
@given(count=st.integers(2, 5), data=st.data())
def test_pieces_need_at_least_what_their_sum_needs(duty, most, count, data):
    shares = data.draw(st.integers(1, 12) | st.integers(1, most))
    whole, pieces = staffed(form=2), staffed(form=2)
    needed = count_people_needed(whole, *make_pieces(whole, duty, 1, count * shares))
    assert count_people_needed(pieces, *make_pieces(pieces, duty, count, shares)) >= needed
