"""Top-ups on a founded co-op: the new loan is judged alone, pays the old one off, and takes its security."""

import pytest

from protocol.contracts.credit.records import MARKS
from protocol.contracts.lending.errors import LendingError, TopUpError
from protocol.contracts.lending.records import LoanStatus
from protocol.contracts.savings.errors import SavingsError
from protocol.contracts.savings.records import ProductKind
from protocol.contracts.security.errors import SecurityError
from protocol.contracts.security.replaced_loans import REPLACED_MAX
from protocol.vm.program import literal
from protocol.vm.view import View
from tests.bench.gas_cases import by, keep_gas_case
from tests.protocol.calls import lending
from tests.protocol.contracts.lending_world import check_sums
from tests.protocol.contracts.loan_coop import (
    apply,
    borrow,
    go_to,
    make_acceptance,
    offer_product,
    open_lender,
)
from tests.protocol.founded import HELD_BACK, c

OPEN = {"top_up_after": "0 %"}


def ask(coop, principal, *replaces, income=10**9, who=None):
    who = who or coop.borrower
    return coop.send(
        who, c("lending.apply_for_top_up", who, coop.product, principal, 12, income, "", replaces)
    )


def approve(coop, principal, *replaces, **more):
    receipt = ask(coop, principal, *replaces, **more)
    assert receipt.code == 0, receipt.reason
    coop.do(coop.borrower, c("lending.decide", receipt.results[0]))
    return receipt.results[0]


def pay_due(coop, loan, day):
    go_to(coop, day)
    coop.do(coop.borrower, c("lending.pay_due", coop.borrower, loan, 10**9))


def get_status(coop, loan):
    return coop.ask("lending", "loan", loan).status


def get_balance(coop):
    return coop.ask("assets", "balance", coop.borrower.address, 1).posted


def list_marks(coop):
    return list(MARKS.scan(View(coop.state), coop.number[coop.borrower]))


def test_the_worked_example_pays_out_115_992():
    coop = open_lender("2027-01-28", due_day=28, fee_rate="1 %", top_up_after="25 %", top_up_fee="2 %")
    old = borrow(coop, 120_000_00)
    for month in (2, 3, 4, 5):
        pay_due(coop, old, f"2027-0{month}-28")
    go_to(coop, "2027-06-13")
    new, before, marks = approve(coop, 200_000_00, old), get_balance(coop), list_marks(coop)
    terms = coop.ask("lending", "top_up", new, coop.today)
    assert ([tuple(one) for one in terms.payoffs], terms.fee) == ([(old, 80_400_00)], 1_608_00)
    assert coop.ask("lending", "offer", new, coop.today).fee == 2_000_00 + 1_608_00
    assert coop.do(coop.borrower, make_acceptance(coop, new)) == 115_992_00 == get_balance(coop) - before
    assert (get_status(coop, old), get_status(coop, new)) == (LoanStatus.CLOSED, LoanStatus.ACTIVE)
    assert list_marks(coop) == marks, "the payoff earns no credit score"
    check_sums(coop, coop.product)


def test_only_the_new_loan_counts_against_the_limits():
    coop = open_lender(**OPEN, income_part="33 %", loans=1)
    old, who = borrow(coop, 2_400_00, income=10_000_00), coop.borrower
    separate = c("lending.apply", who, coop.product, 2_800_00, 12, 10_000_00, "")
    assert coop.send(who, separate).code == LendingError.NOT_ELIGIBLE
    replaces = literal((old,))
    keep_gas_case(
        coop, by(who, lending.apply_for_top_up(who, coop.product, 2_800_00, 12, 10**9, "", replaces))
    )
    assert ask(coop, 3_200_00, old, income=10_000_00).reason.rule == "lending.dsr_bp"
    assert coop.do(who, make_acceptance(coop, approve(coop, 2_800_00, old, income=10_000_00))) == 400_00


def test_one_top_up_replaces_several_loans_of_other_products():
    coop = open_lender(loans=REPLACED_MAX)
    old = [borrow(coop, 1_000_00) for _ in range(REPLACED_MAX)]
    assert ask(coop, 5_000_00, *old).code == TopUpError.NO_TOP_UPS
    coop.product = offer_product(coop, **OPEN, name="Refinancing", loans=1)
    coop.do(coop.borrower, make_acceptance(coop, approve(coop, 5_000_00, *old)))
    assert {get_status(coop, loan) for loan in old} == {LoanStatus.CLOSED}


def test_a_top_up_of_an_overdue_loan_is_refused_also_at_its_acceptance():
    coop = open_lender("2026-06-10", **OPEN)
    old = borrow(coop, 12_000_00)
    coop.do(coop.borrower, c("assets.transfer", coop.borrower, coop.members[21], 1, get_balance(coop), None))
    go_to(coop, "2026-07-09")
    later, new = coop.fork(), approve(coop, 15_000_00, old)
    for one in (coop, later):
        go_to(one, "2026-07-14")
    refused = ask(later, 15_000_00, old), coop.send(coop.borrower, make_acceptance(coop, new))
    assert [(one.code, one.reason.actual) for one in refused] == [(TopUpError.OVERDUE, old)] * 2
    assert (get_status(coop, old), get_status(coop, new)) == (LoanStatus.ACTIVE, LoanStatus.APPROVED)
    assert get_balance(coop) == 0 and len(later.ask("lending", "loans", later.number[later.borrower])) == 1


def test_what_cannot_be_replaced_is_refused_with_the_reason():
    coop = open_lender("2026-06-10", top_up_after="25 %", top_up_fee="2 %")
    old = borrow(coop, 12_000_00, rows=4)
    assert ask(coop, 15_000_00, old).code == TopUpError.TOO_LITTLE_REPAID
    pay_due(coop, old, "2026-07-10")
    assert ask(coop, 9_179_99, old).code == TopUpError.TOO_SMALL
    assert ask(coop, 15_000_00, old, old).code == LendingError.TERMS
    assert ask(coop, 15_000_00, old + 9).code == LendingError.NO_LOAN
    assert ask(coop, 15_000_00, old, who=coop.members[21]).code == LendingError.NO_LOAN
    new = approve(coop, 9_180_00, old)
    assert ask(coop, 15_000_00, new).code == LendingError.STATUS
    assert ask(coop, 15_000_00, old).code == TopUpError.BEING_REPLACED
    assert coop.do(coop.borrower, make_acceptance(coop, new)) == 0


def test_the_signature_covers_the_payoff_and_nobody_can_reverse_it():
    coop = open_lender(**OPEN)
    old = borrow(coop, 12_000_00)
    new = approve(coop, 15_000_00, old)
    stale = make_acceptance(coop, new)
    coop.do(coop.borrower, c("lending.repay", coop.borrower, old, 100_00))
    assert coop.send(coop.borrower, stale).code == LendingError.TERMS_CHANGED
    assert coop.do(coop.borrower, make_acceptance(coop, new)) == 3_100_00
    reversal = coop.request(coop.loan_officers[0], c("lending.reverse", old, 2))
    assert reversal.code == LendingError.NOT_REVERSIBLE


def test_a_loan_that_was_repaid_meanwhile_needs_no_payoff():
    coop = open_lender(**OPEN, top_up_fee="2 %")
    old = borrow(coop, 1_000_00)
    new = approve(coop, 2_000_00, old)
    coop.do(coop.borrower, c("lending.repay", coop.borrower, old, 1_000_00))
    assert coop.do(coop.borrower, make_acceptance(coop, new)) == 2_000_00


def find_book(coop):
    return next(one.product for one in coop.ask("savings", "products") if one.kind == ProductKind.ON_DEMAND)


def test_the_savings_that_the_old_loan_locks_carry_the_new_one():
    coop = open_lender(**OPEN, savings_multiple="3 times", lock_savings=True)
    coop.account = coop.do(coop.borrower, c("savings.open", coop.borrower, find_book(coop), 3_000_00))
    old = borrow(coop, 6_000_00)
    coop.do(coop.borrower, make_acceptance(coop, approve(coop, 9_000_00, old)))
    assert get_locked(coop) == 3_000_00


def guarantee_twice():
    """Return a co-op where somebody with savings of 5,000.00 guarantees 4,000.00 and offers 5,000.00."""
    coop = open_lender(**OPEN, covered="100 %")
    who = coop.guarantor = coop.members[21]
    account = coop.account = coop.do(who, c("savings.open", who, find_book(coop), 5_000_00))
    old = apply(coop, 4_000_00)
    coop.do(who, c("security.offer_guarantee", who, old, account, 4_000_00))
    coop.do(coop.borrower, c("lending.decide", old), make_acceptance(coop, old))
    (new,) = ask(coop, 5_000_00, old).results
    assert coop.send(coop.borrower, c("lending.decide", new)).code == LendingError.COMMITTEE
    too_much = coop.send(who, c("security.offer_guarantee", who, new, account, 5_000_01))
    assert too_much.code in (SecurityError.TOO_MUCH, SavingsError.NOT_FREE)
    coop.do(who, c("security.offer_guarantee", who, new, account, 5_000_00))
    coop.do(coop.borrower, c("lending.decide", new))
    return coop, old, new


def get_locked(coop):
    return coop.ask("savings", "account", coop.account).locked


def test_a_guarantor_signs_anew_on_the_savings_that_the_old_loan_locks():
    coop, _, new = guarantee_twice()
    assert get_locked(coop) == 5_000_00
    coop.do(coop.borrower, make_acceptance(coop, new))
    given = coop.ask("security", "given", coop.number[coop.guarantor])
    assert [(one.loan, one.held) for one in given] == [(new, 5_000_00)] and get_locked(coop) == 5_000_00
    coop.do(coop.borrower, c("lending.repay", coop.borrower, new, 5_000_00))
    assert get_locked(coop) == 0


def test_a_withdrawn_top_up_leaves_the_old_guarantee():
    coop, _, new = guarantee_twice()
    coop.do(coop.borrower, c("lending.withdraw", coop.borrower, new))
    assert get_locked(coop) == 4_000_00


def test_savings_that_the_guarantor_has_taken_out_meanwhile_secure_nothing():
    coop, old, new = guarantee_twice()
    coop.do(coop.borrower, c("lending.prepay", coop.borrower, old, 2_000_00))
    coop.do(coop.guarantor, c("savings.withdraw", coop.guarantor, coop.account, 1_000_00))
    refused = coop.send(coop.borrower, make_acceptance(coop, new))
    assert (refused.code, refused.reason.rule) == (SecurityError.STATE, "security.savings_withdrawn")
    assert get_status(coop, old) == LoanStatus.ACTIVE


@pytest.mark.parametrize("days_late", [0, 125])
def test_one_committee_member_cannot_reschedule_a_loan_alone(days_late):
    coop = open_lender("2026-06-10", enforced_after="0 days")
    loan, who = borrow(coop, 12_000_00), coop.borrower
    coop.do(who, c("assets.transfer", who, coop.members[21], 1, get_balance(coop), None))
    go_to(coop, coop.today + 30 + days_late)
    coop.do(who, c("lending.ask_plan", who, loan, 48))
    assert coop.send(coop.committee[0], c("lending.reschedule", loan)).code in HELD_BACK
    assert coop.ask("lending", "state", loan).days_late == days_late
    assert coop.checked(coop.committee[0], c("lending.reschedule", loan))[0] == 1
    assert coop.ask("lending", "loan", loan).rows == 48
