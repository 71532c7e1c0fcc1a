"""Arrears and claims in a loan decision, reasons for overriding a rule, and early write-offs."""

from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.lending.errors import DecisionError, LendingError, PrivacyError
from protocol.contracts.lending.records import LoanStatus
from protocol.errors import Code
from tests.bench.gas_cases import by, gov, keep_gas_case
from tests.protocol.calls import assets, lending
from tests.protocol.contracts.controls.jobs import accept
from tests.protocol.contracts.lending_world import COMMITTEE1, Lender
from tests.protocol.contracts.lien_world import (
    LOAN,
    apply,
    borrow,
    found,
    keep_only,
    lien_of,
    saved,
    wait_until_late,
)
from tests.protocol.founded import DOC, c
from tests.protocol.ledger_world import ALICE, BOB, COOP, NONE


def refusal(receipt):
    return receipt.code, receipt.reason.rule, receipt.reason.actual


def status(coop, loan):
    return coop.ask("lending", "loan", loan).status


def default(coop, days, guarantor=None):
    """Return a loan of Lin, who has spent all her money and is so many days late."""
    loan = borrow(coop, coop.lin, guarantor)
    keep_only(coop, coop.lin)
    wait_until_late(coop, loan, days)
    return loan


def test_arrears_and_a_charged_off_loan_refer_an_application():
    coop = found()
    loan, second = default(coop, 3), apply(coop, coop.lin, 50_000)
    decide = c("lending.decide", second)
    assert coop.fork().do(coop.lin, decide) == LoanStatus.APPROVED, "a loan within its grace is not late"
    wait_until_late(coop, loan, 4)
    assert refusal(coop.send(coop.lin, decide)) == (LendingError.COMMITTEE, "lending.days_in_arrears", 4)
    wait_until_late(coop, loan, 70)
    assert status(coop, loan) == LoanStatus.CHARGED_OFF
    assert refusal(coop.send(coop.lin, decide)) == (LendingError.COMMITTEE, "lending.charged_off_loans", 1)


def test_the_committee_overrides_a_rule_only_with_a_reason():
    coop = found()
    default(coop, 4)
    loan, (first, second, _) = apply(coop, coop.lin, 50_000), coop.committee
    approve, give_reason = c("lending.approve", loan), c("lending.give_reason", loan, DOC)
    expected = (DecisionError.NO_REASON, "lending.reason", "lending.days_in_arrears")
    assert refusal(coop.send(first, approve)) == expected
    assert coop.send(coop.lin, give_reason).code == LendingError.COMMITTEE
    assert coop.send(coop.bo, give_reason).code == PrivacyError.NOT_CONCERNED
    keep_gas_case(coop, by(first, lending.give_reason(loan, DOC)))
    coop.do(first, give_reason, approve)
    assert status(coop, loan) == LoanStatus.APPLIED, "a reason is no second approval"
    assert coop.do(second, approve) == LoanStatus.APPROVED
    (given,) = coop.ask("lending", "reasons", loan)
    assert (given.by, given.reason, given.rules) == (first.address, DOC, ("lending.days_in_arrears",))
    assert accept(coop, coop.lin, loan).code == 0


def test_an_amount_that_only_needs_the_committee_needs_no_reason():
    coop = found()
    borrow(coop, coop.lin)
    loan = apply(coop, coop.lin, LOAN + 1)
    assert coop.send(coop.lin, c("lending.decide", loan)).reason.rule == "lending.auto_max"
    assert [coop.do(one, c("lending.approve", loan)) for one in coop.committee[:2]][-1] == LoanStatus.APPROVED


def test_arrears_that_the_committee_has_not_seen_stop_the_disbursement():
    coop = found()
    old, loan = default(coop, 0), apply(coop, coop.lin, 50_000)
    for one in coop.committee[:2]:
        coop.do(one, c("lending.approve", loan))
    wait_until_late(coop, old, 4)
    coop.do(coop.committee[0], c("lending.give_reason", loan, DOC))
    assert refusal(accept(coop, coop.lin, loan)) == (LendingError.COMMITTEE, "lending.days_in_arrears", 4)
    coop.do(coop.committee[2], c("lending.approve", loan))
    assert accept(coop, coop.lin, loan).code == LendingError.COMMITTEE, "one member overrides nothing alone"
    coop.do(coop.committee[0], c("lending.approve", loan))
    assert accept(coop, coop.lin, loan).code == 0


def test_an_approval_from_before_an_exception_does_not_count_for_it():
    coop = found()
    old, loan, (first, second, _) = default(coop, 0), apply(coop, coop.lin, 50_000), coop.committee
    approve, give_reason = c("lending.approve", loan), c("lending.give_reason", loan, DOC)
    coop.do(first, approve)
    wait_until_late(coop, old, 4)
    coop.do(second, give_reason, approve)
    assert status(coop, loan) == LoanStatus.APPLIED
    coop.do(first, give_reason, approve)  # a second reason for the same exception keeps the approvals
    assert accept(coop, coop.lin, loan).code == 0


def test_a_loan_that_guarantors_have_brought_up_to_date_refers_an_application():
    coop = found()
    old, loan = default(coop, 30, coop.bo), apply(coop, coop.lin, 50_000)
    assert saved(coop, coop.bo) < LOAN and coop.ask("lending", "state", old).days_late == 0
    refused = coop.send(coop.lin, c("lending.decide", loan))
    assert refused.code == LendingError.COMMITTEE
    assert refusal(refused)[1:] == ("lending.loans_paid_by_guarantors", 1)


def test_the_committee_writes_a_loan_off_early_only_with_the_board():
    coop = found()
    loan, maker = default(coop, 29), coop.committee[0]
    write_off = c("lending.write_off", loan, DOC)
    assert refusal(coop.send(maker, write_off)) == (DecisionError.TOO_EARLY, "lending.days_late", 29)
    wait_until_late(coop, loan, 30)
    owed = coop.ask("lending", "state", loan).payoff
    assert coop.send(maker, write_off).code == ControlsError.SIGNATURES
    assert coop.send(maker, write_off, beside=coop.committee[1:]).code == ControlsError.SIGNATURES
    assert coop.request(coop.directors[0], write_off).code == PrivacyError.NOT_CONCERNED
    assert coop.fork().file(maker, coop.directors[:2], write_off)[1] == ControlsError.SIGNATURES
    assert coop.file(maker, coop.directors[:3], write_off)[1] == 0
    assert status(coop, loan) == LoanStatus.CHARGED_OFF
    assert coop.ask("lending", "claim", loan).owed == lien_of(coop, coop.lin).owed == owed


def test_an_early_write_off_uses_the_security_first():
    coop = found(enforce_days=60)
    loan = default(coop, 30, coop.bo)
    owed = coop.ask("lending", "state", loan).payoff
    assert coop.file(coop.committee[0], coop.directors[:3], c("lending.write_off", loan, DOC))[1] == 0
    assert (saved(coop, coop.bo), coop.ask("lending", "claim", loan).owed) == (0, owed - LOAN)
    assert lien_of(coop, coop.lin).owed == owed, "she owes her guarantor too"


def test_without_controls_only_a_vote_writes_a_loan_off():
    bank = Lender()
    loan = bank.borrow(ALICE)
    bank.do(
        ALICE,
        assets.transfer(ALICE, BOB, COOP, bank.ask("assets", "balance", ALICE.address, COOP).posted, None),
    )
    bank.days(62, step=2)
    assert bank.code(COMMITTEE1, lending.write_off(loan, DOC)) == Code.ROLE
    keep_gas_case(bank, gov(lending.write_off(loan, DOC, actor=NONE)))
    assert bank.gov(lending.write_off(loan, DOC)) == (LoanStatus.CHARGED_OFF,)
