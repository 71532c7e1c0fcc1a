"""The debtor's money pays before a guarantor's, and repays a guarantor who has paid."""

import pytest

from protocol.contracts.shares.rules import SharesRules
from tests.protocol.contracts.bank.banked import total
from tests.protocol.contracts.bank.late_statements import bounce, post, year_end
from tests.protocol.contracts.collection.defaults import (
    SHORT,
    borrow,
    defaulted,
    find_referral,
    guarantee,
    loan_product,
    repay,
    sacco,
    saved,
    state,
    status,
    write_off,
)
from tests.protocol.contracts.loan_coop import go_to
from tests.protocol.contracts.loan_history.usual_loan import give, save
from tests.protocol.contracts.settlement import leavers
from tests.protocol.contracts.settlement.leavers import balance
from tests.protocol.founded import c


def test_money_that_reaches_the_defaulter_is_held_and_repays_the_guarantor_in_the_night():
    coop, ada, bo = defaulted()
    give(coop, ada, 50_000_00)
    assert (
        coop.send(ada, c("assets.transfer", ada, coop.shop, 1, 18_500_01, None)).reason.rule == "lending.lien"
    )
    assert find_referral(coop, ada) == "lending.loans_paid_by_guarantors"
    go_to(coop, "2026-10-20")
    assert (balance(coop, bo), balance(coop, ada)) == (31_500_00, 18_500_00)
    borrow(coop, ada, 5_000_00, 3)


def test_what_a_guarantor_has_paid_is_held_even_if_the_product_has_no_set_off():
    coop, ada, *_ = sacco()
    guarantee(coop, product=loan_product(coop, set_off=False))
    go_to(coop, "2026-10-19")
    give(coop, ada, 50_000_00)
    assert (
        coop.send(ada, c("assets.transfer", ada, coop.shop, 1, 18_500_01, None)).reason.rule == "lending.lien"
    )
    coop.do(ada, c("assets.transfer", ada, coop.shop, 1, 18_500_00, None))


def test_money_that_is_held_for_a_guarantor_pays_arrears_first_even_if_the_product_has_no_set_off():
    """Bo pays four instalments on 18 October, and the next one is 3 days overdue on 18 November."""
    coop, ada, bo, _ = sacco()
    loan, _ = guarantee(coop, 120_000_00, 12, 120_000_00, product=loan_product(coop, set_off=False))
    go_to(coop, "2026-11-19")
    give(coop, ada, 5_000_00)
    due = state(coop, loan).due
    go_to(coop, "2026-11-20")
    # The rest of the instalment, 5,805.40, bears a day's penalty.
    assert (balance(coop, bo), balance(coop, ada), due - state(coop, loan).due) == (0, 0, 5_000_00 - 2_90)


@pytest.mark.parametrize("has_set_off", [True, False])
def test_a_guarantor_gives_back_what_would_have_paid_arrears_but_for_a_payment_that_bounced(has_set_off):
    """Bo's 10,000.00 leave arrears. A cheque seems to pay them, so that Ada's next 4,000.00 go to him."""
    coop, ada, bo, _ = sacco()
    loan, _ = guarantee(coop, pledge=10_000_00, product=loan_product(coop, set_off=has_set_off))
    go_to(coop, "2026-10-19")
    owed = state(coop, loan).payoff
    row = post(coop, owed, "LOAN", loan)
    give(coop, ada, 4_000_00)
    go_to(coop, "2026-10-31")
    assert (status(coop, loan), balance(coop, bo)) == ("closed", 4_000_00)
    bounce(coop, row)
    owed = state(coop, loan).payoff
    go_to(coop, "2026-11-01")
    assert (balance(coop, bo), balance(coop, ada), total(coop, 1630)) == (0, 0, 0)
    assert 4_000_00 - 11_00 < owed - state(coop, loan).payoff <= 4_000_00  # less a day's penalty


def test_a_guarantor_gives_nothing_back_for_an_instalment_that_fell_due_after_the_repayment():
    """November's 10,800.00 and 16 days' penalty of 5.00 rank before Bo. December's instalment does not."""
    coop, ada, bo, _ = sacco()
    loan, _ = guarantee(coop, 120_000_00, 12, 120_000_00)
    go_to(coop, "2026-12-05")
    row = post(coop, 10_900_00, "LOAN", loan)
    give(coop, ada, 30_000_00)
    go_to(coop, "2026-12-20")
    bounce(coop, row)
    go_to(coop, "2026-12-21")
    assert (balance(coop, bo), balance(coop, ada), total(coop, 1630)) == (30_000_00 - 10_880_00, 0, 0)


def test_a_guarantor_does_not_keep_bounced_money_because_an_uncleared_deposit_covers_the_reversal():
    coop, ada, bo = defaulted()
    first = post(coop, 5_000_00, "MEMBER", coop.number[ada])
    go_to(coop, "2026-10-30")
    second = post(coop, 5_000_00, "MEMBER", coop.number[ada])
    assert balance(coop, bo) == 5_000_00
    bounce(coop, first)
    assert (balance(coop, bo), balance(coop, ada)) == (0, 5_000_00)
    bounce(coop, second)
    assert (balance(coop, bo), balance(coop, ada), total(coop, 1630)) == (0, 0, 0)


def test_a_guarantor_keeps_what_was_repaid_before_a_bounced_payment_left_arrears():
    """Ada's cheque prepays the instalment of 15 November, and Bo is repaid 4,000.00 before that day."""
    coop, ada, bo, _ = sacco()
    loan, _ = guarantee(coop, 120_000_00, 12, 120_000_00)
    go_to(coop, "2026-11-10")
    give(coop, ada, 4_000_00)
    row = post(coop, 10_800_00, "LOAN", loan)
    go_to(coop, "2026-11-22")
    bounce(coop, row)
    assert state(coop, loan).due > 10_800_00
    assert (balance(coop, bo), balance(coop, ada), total(coop, 1630)) == (4_000_00, 0, 0)


def test_a_guarantor_is_repaid_from_outside_money_only_once_it_has_cleared():
    coop, ada, bo = defaulted()
    give(coop, ada, 1_500_00)
    row = post(coop, 50_000_00, "MEMBER", coop.number[ada])
    go_to(coop, "2026-10-25")
    assert balance(coop, bo) == 1_500_00
    bounced = coop.fork()
    bounce(bounced, row)
    for world, repaid in ((coop, 31_500_00), (bounced, 1_500_00)):
        go_to(world, "2026-10-26")
        assert (balance(world, bo), total(world, 1630)) == (repaid, 0)


def test_after_a_write_off_the_co_op_is_paid_at_once_and_the_guarantor_after_clearing():
    coop, _, bo, _ = sacco()
    loan, _ = guarantee(coop, pledge=10_000_00)
    go_to(coop, "2026-08-20")
    write_off(coop, loan)
    post(coop, 40_000_00, "LOAN", loan)
    go_to(coop, "2026-08-26")
    claim = coop.ask("lending", "claim", loan)
    assert (claim.recovered, balance(coop, bo)) == (claim.owed, 0)
    go_to(coop, "2026-08-27")
    assert (status(coop, loan), balance(coop, bo)) == ("recovered", 10_000_00)


def test_late_money_repays_the_guarantor_before_an_instalment_that_fell_due_after_it_had_cleared():
    """Bo pays four instalments on 18 October. Ada's money clears on the 27th, and more is due on the 15th."""
    coop, ada, bo, _ = sacco()
    guarantee(coop, 120_000_00, 12, 120_000_00)
    go_to(coop, "2026-11-25")
    post(coop, 5_000_00, "MEMBER", coop.number[ada], "2026-10-20")
    assert (balance(coop, bo), balance(coop, ada)) == (5_000_00, 0)


def test_late_money_that_names_no_loan_is_a_recovery_of_the_year_in_which_it_came():
    coop, ada, bo, _ = sacco()
    loan, _ = guarantee(coop, pledge=10_000_00)
    go_to(coop, "2026-08-20")
    write_off(coop, loan)
    go_to(coop, "2027-01-05")
    lost, before = coop.ask("lending", "claim", loan).owed, year_end(coop)
    row = post(coop, lost + 4_000_00, "MEMBER", coop.number[ada], "2026-12-20")
    assert (year_end(coop, before)[4040], balance(coop, bo)) == (-lost, 4_000_00)
    bounce(coop, row)
    assert (year_end(coop, before).get(4040), balance(coop, bo), total(coop, 1630)) == (None, 0, 0)


@pytest.mark.parametrize("is_written_off", [False, True])
@pytest.mark.parametrize(("left", "claim"), [(10_000_00, 0), (4_000_00, 6_000_00), (0, 10_000_00)])
def test_money_that_bounces_after_clearing_comes_back_from_the_guarantor_who_still_has_it(
    is_written_off, left, claim
):
    coop, ada, bo, _ = sacco()
    loan, _ = guarantee(coop, pledge=10_000_00)
    go_to(coop, "2026-08-20" if is_written_off else "2026-10-19")
    if is_written_off:
        write_off(coop, loan)
        give(coop, ada, coop.ask("lending", "claim", loan).owed)
    else:
        repay(coop, ada, loan, state(coop, loan).payoff)
    go_to(coop, "2026-10-20")
    row = post(coop, 10_000_00, "MEMBER", coop.number[ada])
    go_to(coop, "2026-11-01")
    assert (balance(coop, bo), status(coop, loan)) == (10_000_00, "recovered" if is_written_off else "closed")
    leavers.set_balance(coop, bo, left)
    bounce(coop, row)
    assert (balance(coop, bo), total(coop, 1630)) == (0, claim)
    give(coop, ada, 12_000_00)
    go_to(coop, "2026-11-02")
    assert (balance(coop, bo), balance(coop, ada), total(coop, 1630)) == (left, 2_000_00, 0)


def test_savings_that_have_become_free_repay_the_guarantor_after_30_days():
    coop, ada, bo, cy = sacco()
    own = save(coop, ada, 40_000_00)
    other = borrow(coop, cy, 40_000_00, 48, guarantees=[(ada, own, 40_000_00)])
    repay(coop, cy, other, 6_000_00)
    guarantee(coop)
    go_to(coop, "2026-10-19")
    repay(coop, cy, other, state(coop, other).payoff)
    go_to(coop, "2026-11-16")
    assert balance(coop, bo) == 0
    go_to(coop, "2026-11-17")
    # Cy's four instalments of 833.33 had freed as much of Ada's savings before Bo was called.
    assert (saved(coop, own).balance, balance(coop, bo)) == (8_500_00, 31_500_00 - 4 * 833_33)


@pytest.mark.parametrize("holding", ["savings", "advance"])
@pytest.mark.parametrize("posted", ["2026-11-05", "2026-11-25"])
def test_what_was_taken_for_a_guarantor_goes_back_if_the_money_was_already_at_the_bank(holding, posted):
    coop, ada, bo, cy = sacco()
    own = save(coop, ada, 40_000_00)
    other = borrow(coop, cy, 40_000_00, 48, guarantees=[(ada, own, 40_000_00)])
    second = borrow(coop, ada, 60_000_00, 1, loan_product(coop, every="12 months", instalments=[1, 1]))
    repay(coop, cy, other, 6_000_00)
    guarantee(coop)
    go_to(coop, "2026-10-19")
    if holding == "savings":
        repay(coop, cy, other, state(coop, other).payoff)
    else:
        post(coop, 20_000_00, "LOAN", second)
    go_to(coop, posted)
    post(coop, 30_000_00, "MEMBER", coop.number[ada], "2026-11-05")
    go_to(coop, "2026-11-26")
    owed = 31_500_00 - 4 * 833_33
    assert (balance(coop, bo), balance(coop, ada)) == (owed, 30_000_00 - owed)
    assert saved(coop, own).balance == 40_000_00 - 4 * 833_33
    assert state(coop, second).advance == (20_000_00 if holding == "advance" else 0)


def test_the_exit_settlement_repays_the_guarantor():
    coop, ada, bo = defaulted()
    coop.do(ada, c("members.exit", ada))
    assert leavers.plan(coop, ada).shortfall == 31_500_00
    give(coop, ada, 50_000_00)
    assert leavers.plan(coop, ada).free == 18_500_00
    coop.do(ada, c("settlement.settle", ada, ()))
    assert (balance(coop, bo), balance(coop, ada)) == (31_500_00, 18_500_00)


def test_the_shares_of_a_defaulter_who_leaves_go_to_the_guarantor():
    coop, ada, bo = defaulted()
    coop.do(ada, c("members.exit", ada), c("shares.request", ada, 1, 5))
    go_to(coop, "2026-10-22")
    assert (balance(coop, bo), balance(coop, ada)) == (2_500_00, 0)
    assert coop.send(ada, c("members.leave", coop.number[ada])).reason.rule == "members.obligation"


def test_an_advance_on_another_loan_pays_as_much_as_is_needed():
    coop, ada, *_ = sacco()
    _, pledged = guarantee(coop)
    other = borrow(coop, ada, rows=48)
    repay(coop, ada, other, 60_000_00)
    go_to(coop, "2026-10-19")
    assert (saved(coop, pledged).balance, state(coop, other).advance) == (40_000_00, 45_350_00 - 31_500_00)


def test_shares_wait_for_the_running_loan_of_a_member_who_leaves_and_hold_up_nobody():
    coop, ada, bo, _ = sacco()
    coop.do(ada, c("members.exit", ada))
    loan = borrow(coop, bo, SHORT, 3)
    coop.do(bo, c("members.exit", bo))
    assert coop.send(bo, c("shares.request", bo, 1, 5)).reason.rule == "shares.debt"
    with pytest.MonkeyPatch.context() as patch:  # as if he had asked before he resigned
        patch.setattr(SharesRules.of(coop.running), "waits_for_loans", False)
        coop.do(bo, c("shares.request", bo, 1, 5))
    coop.do(ada, c("shares.request", ada, 1, 5))
    go_to(coop, "2026-06-18")
    assert (balance(coop, ada), balance(coop, bo)) == (2_500_00, 0)
    repay(coop, bo, loan, state(coop, loan).payoff)
    go_to(coop, "2026-06-20")
    assert balance(coop, bo) == 2_500_00
