"""A payment that bounces goes back onto its loan, and security waits for it to clear."""

import pytest

from protocol.contracts.lending import cover
from protocol.contracts.lending.clearing import UNCLEARED_PAYMENTS
from protocol.contracts.lending.errors import ClearingError, LendingError
from protocol.contracts.lending.product_records import get_product
from protocol.contracts.lending.records import EVENTS, get_loan
from protocol.contracts.security.rules import SecurityRules
from protocol.contracts.treasury.value_dates import MOVED_DATES, Reason
from protocol.vm.program import acted_by
from protocol.vm.view import View
from tests.protocol.contracts.bank.banked import import_rows, reversal_of, total
from tests.protocol.contracts.controls.letters import give_letter
from tests.protocol.contracts.loan_coop import day_of, go_to
from tests.protocol.contracts.loan_history.usual_loan import (
    bounce,
    current,
    give,
    lend,
    moved_dates,
    repay,
    reschedule,
    savings,
    spend,
    state,
    status,
    stored,
    transfer,
    write_off,
    year_end,
)
from tests.protocol.contracts.settlement import leavers
from tests.protocol.founded import DAY, DOC, c

PAYOFF = 121_200_00
LOCKING = {"savings_multiple": "3 times", "lock_savings": True, "own": 40_000_00}


def count_missing(coop):
    view = View(coop.state)
    loan, product = get_loan(view, coop.loan), get_product(view, coop.product)
    missing = cover.count_missing(
        view, SecurityRules.after(view), coop.loan, loan, product, state(coop).principal_out, coop.today
    )
    assert bool(missing) == bool(stored(coop, cover.MISSING_COVER))
    return missing


@pytest.mark.parametrize("names_loan", [True, False])
def test_a_payoff_frees_security_after_seven_days_and_a_bounce_locks_it_again(names_loan):
    coop = lend(**LOCKING)
    row = transfer(coop, PAYOFF, "2026-07-15", names_loan=names_loan)
    if not names_loan:
        coop.do(coop.ada, c("lending.repay", coop.ada, coop.loan, 110_000_00))
    for day, locked in (("2026-07-21", [120_000_00, 40_000_00]), ("2026-07-22", [0, 0])):
        go_to(coop, day)
        assert (status(coop), [savings(coop, one)[1] for one in (coop.pledged, coop.own)]) == (
            "closed",
            locked,
        )
        bounced = coop.fork()
        bounce(bounced, row, day)
        assert (status(bounced), total(bounced, 1110), total(bounced, 1630)) == ("active", 120_000_00, 0)
        assert [savings(bounced, one)[1] for one in (coop.pledged, coop.own)] == [120_000_00, 40_000_00]
        assert (count_missing(bounced), stored(bounced, UNCLEARED_PAYMENTS)) == (0, [])
        assert state(bounced).due == 11_200_00 + 5_00 * (day_of(day) - day_of("2026-07-19"))


def test_money_that_has_cleared_frees_security_at_once():
    coop = lend()
    go_to(coop, "2026-07-15")
    repay(coop, PAYOFF)
    assert savings(coop, coop.pledged)[1] == 0


def test_what_a_guarantor_has_withdrawn_is_missing_until_it_is_back():
    coop = lend()
    row = transfer(coop, PAYOFF, "2026-07-15")
    go_to(coop, "2026-07-27")
    closed = coop.fork()
    coop.do(coop.bo, c("savings.withdraw", coop.bo, coop.pledged, 70_000_00))
    bounce(coop, row, "2026-07-27")
    assert (savings(coop, coop.pledged)[1], count_missing(coop)) == (50_000_00, 70_000_00)
    coop.do(coop.bo, c("savings.deposit", coop.bo, coop.pledged, 70_000_00))
    go_to(coop, "2026-07-30")
    assert (savings(coop, coop.pledged)[1], count_missing(coop)) == (120_000_00, 0)
    closed.do(coop.bo, c("savings.close", coop.bo, coop.pledged))
    bounce(closed, row, "2026-07-27")
    assert (status(closed), total(closed, 1630), count_missing(closed)) == ("active", 0, 120_000_00)


def test_collateral_waits_for_clearing_and_is_missing_once_it_is_returned():
    coop = lend(pledge=0)
    repay(coop, 120_000_00)
    coop.checked(coop.directors[-1], c("security.set_kind", 1, 0, 0))
    give(coop, coop.ada, 50_000_00)
    coop.loan = leavers.apply(coop, coop.ada, 120_000_00, coop.product, 12)
    coop.do(coop.ada, c("security.pledge", coop.ada, coop.loan, 1, 50_000_00), c("lending.decide", coop.loan))
    assert leavers.accept(coop, coop.ada, coop.loan).is_ok
    spend(coop, coop.ada)
    row = transfer(coop, PAYOFF, "2026-07-15")
    assert not coop.send(coop.ada, c("security.take_back", coop.ada, coop.loan, 1, 1)).is_ok
    go_to(coop, "2026-07-22")
    assert current(coop) == 50_000_00
    bounce(coop, row, "2026-07-22")
    assert (status(coop), count_missing(coop)) == ("active", 50_000_00)


def test_a_part_of_a_payment_bounces():
    coop = lend()
    row = transfer(coop, 11_200_00, "2026-07-15")
    bounce(coop, row, "2026-07-16", 4_000_00)
    assert (state(coop).due, current(coop)) == (4_000_00, 0)


def test_a_reversal_that_cannot_follow_every_payment_reports_the_rest():
    coop = lend(pledge=0)
    row = transfer(coop, 6_000_00, "2026-06-20", names_loan=False)
    for _ in range(60):
        coop.do(coop.ada, c("lending.repay", coop.ada, coop.loan, 100_00))
    bounce(coop, row, "2026-06-22")
    (moved,) = stored(coop, MOVED_DATES)
    assert (moved.value_day, moved.effective_day) == (day_of("2026-06-20"), day_of("2026-06-22"))
    assert (
        0 < moved.amount == total(coop, 1630) == 120_000_00 - state(coop).principal_out + state(coop).advance
    )


def test_a_cheque_that_was_posted_after_the_payoff_does_not_reopen_the_loan():
    """The cheque pays the instalment of 11,200.00 once more, which is refunded. Ada spends all of it."""
    coop = lend()
    go_to(coop, "2026-07-15")
    repay(coop, PAYOFF)
    row = transfer(coop, 50_000_00, "2026-07-14", "2026-07-17", names_loan=False)
    assert current(coop) == 50_000_00
    spend(coop, coop.ada)
    bounce(coop, row, "2026-07-20")
    assert (status(coop), savings(coop, coop.pledged)) == ("closed", (120_000_00, 0))
    assert (total(coop, 1630), total(coop, 2040)) == (50_000_00, 0)


def test_a_late_cheque_on_a_repaid_loan_does_not_make_its_payoff_reversible():
    coop = lend()
    go_to(coop, "2026-07-15")
    repay(coop, PAYOFF)
    transfer(coop, 11_200_00, "2026-07-14", "2026-07-17")
    assert (
        coop.request(coop.loan_officers[0], c("lending.reverse", coop.loan, 1)).code
        == LendingError.NOT_REVERSIBLE
    )


def test_a_secured_loan_is_not_cancelled_with_money_that_may_still_bounce():
    coop = lend()
    transfer(coop, 120_000_00, "2026-06-20", names_loan=False)
    cancel = c("lending.cancel_disbursement", coop.loan, DOC)
    assert (
        coop.send(coop.loan_officers[0], cancel, beside=coop.treasurers[:1]).code == ClearingError.NOT_CLEARED
    )
    go_to(coop, "2026-06-27")
    coop.do(coop.loan_officers[0], cancel, beside=coop.treasurers[:1])
    assert savings(coop, coop.pledged) == (120_000_00, 0)


@pytest.mark.parametrize(("amount", "is_reversed"), [(11_200_00, True), (PAYOFF, False)])
def test_the_counter_returns_a_transfer_to_a_loan_unless_it_has_released_the_security(amount, is_reversed):
    coop = lend()
    go_to(coop, "2026-07-15")
    give(coop, coop.ada, amount)
    letter = give_letter(coop, coop.ada)
    people = sorted((letter, coop.till), key=lambda one: one.address)
    own = people.index(letter)
    calls = (
        acted_by(own, c("lending.repay", coop.ada, coop.loan, amount)),
        acted_by(1 - own, c("teller.issue_receipt", coop.till, coop.ada, 1)),
    )
    receipt = coop.run(coop.tx(*calls, actors=people, payer=1 - own, gas=300_000)).receipts[0].results[-1]
    reversal = c("teller.reverse", coop.till, 1, receipt, "A mistake")
    code = coop.send(coop.till, reversal, beside=coop.treasurers[:1]).code
    assert (code, current(coop)) == ((0, amount) if is_reversed else (LendingError.NOT_REVERSIBLE, 0))


def test_a_payment_from_before_a_write_off_of_the_new_year_is_owed_on_its_loan_in_the_old_one():
    coop = lend("2026-09-15", pledge=0)
    row = transfer(coop, 11_200_00, "2026-10-15")
    write_off(coop, "2027-01-10")
    current_accounts, loans = year_end(coop, 2010, 1110)
    import_rows(coop, [reversal_of(coop, row, day=day_of("2026-12-20"), n=coop.height)])
    assert year_end(coop, 2010, 1110) == [current_accounts, loans + 10_000_00]


def test_a_later_payoff_does_not_become_an_advance():
    coop = lend()
    row = transfer(coop, 11_200_00, "2026-07-15")
    repay(coop, 110_000_00)
    bounce(coop, row, "2026-07-27")
    now = state(coop)
    assert (now.principal_out, now.due, now.advance, total(coop, 1630)) == (10_000_00, 11_200_00, 0, 0)
    assert savings(coop, coop.pledged)[1] == 10_000_00
    transfer(coop, 11_200_00, "2026-07-28", "2026-08-20")
    assert (status(coop), state(coop).penalty_charged, savings(coop, coop.pledged)[1]) == ("closed", 0, 0)


def test_a_payment_from_before_a_rescheduling_is_owed_with_the_next_instalment():
    coop = lend()
    row = transfer(coop, 11_200_00, "2026-07-14")
    reschedule(coop, "2026-07-15", 22)
    bounce(coop, row, "2026-07-27")
    assert (state(coop).principal_out, state(coop).due, total(coop, 1630)) == (120_000_00, 0, 0)
    assert moved_dates(coop) == [(day_of("2026-07-14"), day_of("2026-07-27"), Reason.LOAN_HISTORY)]
    go_to(coop, "2026-08-15")
    assert state(coop).due == 5_000_00 + 1_100_00 + 11_200_00


def test_an_advance_that_was_refunded_and_spent_is_a_claim():
    coop = lend()
    row = transfer(coop, 50_000_00, "2026-06-20")
    coop.do(coop.ada, c("lending.refund", coop.ada, coop.loan))
    spend(coop, coop.ada)
    bounce(coop, row, "2026-06-22")
    assert (total(coop, 1110), total(coop, 1630)) == (120_000_00, 50_000_00)


@pytest.mark.parametrize("names_loan", [True, False])
@pytest.mark.parametrize("amount", [50_000_00, 130_000_00])
def test_a_recovery_bounces(names_loan, amount):
    coop = lend(pledge=0)
    write_off(coop, "2026-08-20")
    claim = coop.ask("lending", "claim", coop.loan)
    row = transfer(coop, amount, "2026-08-21", names_loan=names_loan)
    go_to(coop, "2026-09-01")
    assert total(coop, 4040)
    bounce(coop, row, "2026-09-01")
    assert (total(coop, 4040), total(coop, 1630), status(coop)) == (0, 0, "charged off")
    assert coop.ask("lending", "claim", coop.loan) == claim


def test_a_payment_from_before_a_write_off_raises_the_claim_and_the_loss():
    coop = lend(pledge=0)
    row = transfer(coop, 11_200_00, "2026-07-15")
    write_off(coop, "2026-09-20")
    owed = coop.ask("lending", "claim", coop.loan).owed
    bounce(coop, row, "2026-09-21")
    assert coop.ask("lending", "claim", coop.loan).owed == owed + 11_200_00
    assert (total(coop, 5030), total(coop, 1630)) == (121_200_00, 0)


def test_a_top_up_waits_for_clearing():
    coop = lend(top_up_after="0 %")
    transfer(coop, 11_200_00, "2026-07-15")
    new = coop.do(
        coop.ada,
        c("lending.apply_for_top_up", coop.ada, coop.product, 115_000_00, 12, 10**9, "", (coop.loan,)),
    )
    coop.do(coop.ada, c("lending.decide", new))
    assert leavers.accept(coop, coop.ada, new).code == ClearingError.NOT_CLEARED
    go_to(coop, "2026-07-22")
    assert leavers.accept(coop, coop.ada, new).is_ok


def test_an_exit_settlement_leaves_what_is_locked_until_a_payoff_has_cleared():
    coop = lend(**LOCKING)
    coop.do(coop.ada, c("members.exit", coop.ada))
    row = transfer(coop, PAYOFF, "2026-07-15")
    assert not coop.do(coop.ada, c("settlement.settle", coop.ada, ()))
    bounce(coop, row, "2026-07-18")
    assert (status(coop), savings(coop, coop.own), total(coop, 1630)) == ("active", (40_000_00, 40_000_00), 0)


def test_officers_reverse_a_payoff_only_while_its_security_is_held():
    coop = lend()
    transfer(coop, PAYOFF, "2026-07-15")
    late, reverse = coop.fork(), c("lending.reverse", coop.loan, 1)
    coop.checked(coop.loan_officers[0], reverse)
    assert (status(coop), current(coop), savings(coop, coop.pledged)[1]) == ("active", PAYOFF, 120_000_00)
    go_to(late, "2026-07-22")
    assert late.request(late.loan_officers[0], reverse).code == LendingError.NOT_REVERSIBLE


def test_guarantees_are_forgotten_after_180_days():
    coop = lend()
    repay(coop, 120_000_00)
    leavers.borrow(coop, coop.shop, 10_000_00, coop.product, 12)  # which keeps the daily job running
    go_to(coop, coop.today + cover.KEPT_DAYS)
    assert len(stored(coop, cover.KEPT_GUARANTEES)) == 1
    coop.wait(DAY)
    assert stored(coop, cover.KEPT_GUARANTEES) == stored(coop, cover.ENDED_LOANS) == []


@pytest.mark.parametrize("has_own_money", [False, True])
def test_a_reversal_undoes_the_payment_that_its_money_made_and_no_other(has_own_money):
    """Ada pays 4,000.00 on 10 July and again on the 14th, and one payment rests on a bad cheque."""
    coop = lend()
    go_to(coop, "2026-07-10")
    if has_own_money:  # The cheque then lies untouched until the second payment.
        give(coop, coop.ada, 4_000_00)
    row = transfer(coop, 4_000_00, "2026-07-01", "2026-07-10", names_loan=False)
    coop.do(coop.ada, c("lending.repay", coop.ada, coop.loan, 4_000_00))
    go_to(coop, "2026-07-14")
    if not has_own_money:
        give(coop, coop.ada, 4_000_00)
    coop.do(coop.ada, c("lending.repay", coop.ada, coop.loan, 4_000_00))
    bounce(coop, row, "2026-07-14")
    standing = [one.day for one in stored(coop, EVENTS) if not one.is_reversed]
    assert standing == [day_of("2026-07-10" if has_own_money else "2026-07-14")]
    assert (current(coop), total(coop, 1630)) == (0, 0)
