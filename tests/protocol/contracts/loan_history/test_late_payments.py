"""A payment that is posted late leaves everybody as if it had been posted on its value date."""

import pytest

from protocol.contracts import allocation
from protocol.contracts.bank.records import Target, TargetKind
from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.lending import replay
from protocol.contracts.lending.checkpoints import CHECKPOINT_EVENTS, CHECKPOINTS
from protocol.contracts.lending.cover import MISSING_COVER
from protocol.contracts.lending.records import LOANS_OPEN_MAX
from protocol.contracts.treasury.value_dates import DATED_ROWS, Reason
from protocol.vm.view import View
from tests.protocol.contracts.bank import banked as bank
from tests.protocol.contracts.bank.banked import total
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
from tests.protocol.founded import DAY, c


@pytest.mark.parametrize("names_loan", [True, False])
def test_a_guarantor_gets_back_arrears_that_were_already_at_the_bank(names_loan):
    coop = lend()
    go_to(coop, "2026-10-19")
    assert savings(coop, coop.pledged)[0] == 74_900_00
    transfer(coop, 45_070_00, "2026-10-16", "2026-10-23", names_loan)
    assert savings(coop, coop.pledged) == (120_000_00, 80_000_00)
    assert (current(coop), state(coop).due, total(coop, 2040)) == (0, 0, 0)


@pytest.mark.parametrize("posted", [None, "2026-10-23"])
@pytest.mark.parametrize(("day", "left"), [("2026-10-01", 1_000_00), ("2026-10-16", 0)])
def test_a_guarantor_keeps_what_a_payment_that_had_cleared_before_the_call_has_freed(day, left, posted):
    """Bo stands for a quarter. On 1 October, penalties and interest take 3,945.00 of the payment."""
    coop = lend(pledge=30_000_00)
    transfer(coop, 7_945_00, day, posted)
    go_to(coop, "2026-10-30")
    assert savings(coop, coop.pledged) == (left, 0)


@pytest.mark.parametrize("history", ["in time", "late", "with a cheque that bounces"])
def test_a_correction_does_not_lock_again_what_a_call_has_used_of_a_guarantee(history):
    """Bo stands for half. July's instalment frees 5,000.00, and on 18 November he pays 44,705.00 - 500.00."""
    coop = lend(pledge=60_000_00)
    transfer(coop, 11_200_00, "2026-07-15")
    transfer(coop, 500_00, "2026-11-16", "2026-11-20" if history == "late" else None)
    if history == "with a cheque that bounces":
        bounce(coop, transfer(coop, 10_700_00, "2026-12-15"), "2026-12-16")
    go_to(coop, "2026-12-17")
    assert savings(coop, coop.pledged) == (60_000_00 - 44_205_00, 55_000_00 - 44_205_00)
    assert not stored(coop, MISSING_COVER)


def test_a_borrowers_savings_go_back_to_savings():
    coop = lend(own=30_000_00)
    go_to(coop, "2026-10-19")
    assert savings(coop, coop.own)[0] == 0
    transfer(coop, 45_070_00, "2026-10-16", "2026-10-23")
    assert (savings(coop, coop.own)[0], savings(coop, coop.pledged)[0], current(coop)) == (
        30_000_00,
        120_000_00,
        0,
    )


def test_a_loan_that_a_guarantor_has_closed_needlessly_runs_again():
    coop = lend(rows=3, pledge=130_000_00)
    go_to(coop, "2026-10-19")
    assert status(coop) == "closed"
    # Penalties of 20.00 a day for 89, 58 and 27 days, all interest, and the first 40,000.00.
    transfer(coop, 3_480_00 + 2_400_00 + 40_000_00, "2026-10-16", "2026-10-23")
    assert (status(coop), state(coop).principal_out) == ("active", 80_000_00)
    assert savings(coop, coop.pledged) == (130_000_00, 86_666_67)


def test_a_value_date_reaches_back_180_days_and_an_older_one_is_reported():
    coop = lend(pledge=0)
    late = coop.fork()
    transfer(coop, 121_200_00, "2026-07-15", "2027-01-11")
    assert (status(coop), state(coop).penalty_charged, moved_dates(coop)) == ("closed", 0, [])
    assert year_end(coop, 1110, 1120, 1130, 1190, 4010, 4030) == [0, 0, 0, 0, -1_200_00, 0]
    transfer(late, 11_200_00, "2026-07-15", "2027-01-12")
    assert moved_dates(late) == [(day_of("2026-07-15"), day_of("2026-07-16"), Reason.TOO_OLD)]


def test_a_late_payment_is_posted_with_the_split_of_its_value_date():
    coop = lend()
    transfer(coop, 11_225_00, "2026-07-24", "2026-08-05")
    rows = DATED_ROWS.scan(View(coop.state), account_key(coop.ada.address, 2010, 1))
    assert [row.debit for _, row in rows] == [-11_225_00, 25_00, 1_200_00, 10_000_00]


def test_a_payment_from_before_a_rescheduling_counts_from_it_and_is_reported():
    coop = lend()
    reschedule(coop, "2026-07-25", 12)
    transfer(coop, 11_200_00, "2026-07-15", "2026-08-30")
    assert moved_dates(coop) == [(day_of("2026-07-15"), day_of("2026-07-25"), Reason.LOAN_HISTORY)]
    assert (coop.ask("lending", "events", coop.loan, 0)[0].day, current(coop)) == (day_of("2026-07-25"), 0)


@pytest.mark.parametrize(("day", "advance"), [("2026-07-08", 11_200_00), ("2026-07-07", 0)])
def test_the_members_reference_pays_seven_days_ahead(day, advance):
    coop = lend()
    transfer(coop, 20_000_00, day, names_loan=False)
    assert (state(coop).advance, current(coop)) == (advance, 20_000_00 - advance)


def test_late_money_makes_the_set_offs_that_were_missed():
    coop = lend()
    transfer(coop, 50_000_00, "2026-07-01", "2026-10-23", names_loan=False)
    assert (state(coop).penalty_charged, current(coop)) == (0, 50_000_00 - 44_200_00)
    assert savings(coop, coop.pledged) == (120_000_00, 80_000_00)


def test_late_money_reaches_a_loan_that_has_closed_since_although_the_most_loans_are_running():
    coop = lend(rows=1, pledge=0, loans=LOANS_OPEN_MAX)
    go_to(coop, "2026-07-30")
    repay(coop, state(coop).payoff)
    for _ in range(LOANS_OPEN_MAX):
        leavers.borrow(coop, coop.ada, 5_000_00, coop.product, 12, [])
    spend(coop, coop.ada)
    transfer(coop, 121_200_00, "2026-07-15", "2026-07-31", names_loan=False)
    assert state(coop).penalty_charged == 0


def test_an_instalment_is_not_diverted_to_a_claim_that_arose_after_its_value_date():
    coop = lend()
    cheque = transfer(coop, 2_000_00, "2026-06-20", names_loan=False)
    spend(coop, coop.ada)
    bounce(coop, cheque, "2026-07-16")
    transfer(coop, 11_200_00, "2026-07-15", "2026-08-05")
    assert (state(coop).principal_out, state(coop).penalty_charged, total(coop, 1630)) == (
        110_000_00,
        0,
        2_000_00,
    )


def test_an_instalment_that_a_payoff_has_paid_again_goes_back_to_the_borrower():
    coop = lend()
    go_to(coop, "2026-07-25")
    repay(coop, state(coop).payoff)
    transfer(coop, 11_200_00, "2026-07-15", "2026-08-05")
    assert (current(coop), total(coop, 2040)) == (11_230_00, 0)  # with the penalty of 30.00


def test_a_paper_receipt_can_name_a_loan_that_has_been_repaid_since_its_day():
    coop = lend()
    go_to(coop, "2026-07-25")
    repay(coop, state(coop).payoff)
    receipt = (
        coop.till,
        coop.ada,
        1,
        11_200_00,
        coop.ref(),
        ((allocation.Target.LOAN, coop.loan, 11_200_00),),
    )
    coop.checked(coop.till, c("teller.enter_paper_deposit", *receipt, day_of("2026-07-15")))
    assert (current(coop), state(coop).penalty_charged) == (11_230_00, 0)


def test_an_instalment_from_before_a_write_off_is_a_recovery_and_is_reported():
    coop = lend(pledge=0)
    write_off(coop, "2026-09-10")
    transfer(coop, 11_200_00, "2026-07-15", "2026-09-20", names_loan=False)
    assert total(coop, 4040) == 11_200_00
    assert moved_dates(coop) == [(day_of("2026-07-15"), day_of("2026-09-10"), Reason.LOAN_HISTORY)]


def test_late_money_pays_on_the_due_day_under_a_mandate():
    coop = lend()
    coop.do(coop.ada, c("lending.start_autopay", coop.ada, coop.loan))
    transfer(coop, 20_000_00, "2026-07-01", "2026-07-25", names_loan=False)
    assert (coop.ask("lending", "rows", coop.loan)[0].paid_day, current(coop)) == (
        day_of("2026-07-15"),
        8_800_00,
    )


def test_an_instalment_that_was_paid_twice_is_paid_once():
    coop = lend()
    transfer(coop, 11_225_00, "2026-07-24", names_loan=False)
    row = bank.row(coop, 11_200_00, Target(TargetKind.LOAN, coop.loan), day_of("2026-07-15"))
    bank.import_rows(coop, [row], last_day=coop.today)
    assert (state(coop).penalty_charged, state(coop).advance, current(coop)) == (0, 0, 11_225_00)


@pytest.mark.parametrize("keys", [{}, {"daily_interest": True}])
def test_a_daily_payer_is_replayed_from_a_checkpoint(monkeypatch, keys):
    monkeypatch.setattr(replay, "REPLAY_EVENTS_MAX", 2 * CHECKPOINT_EVENTS)
    prompt, late = lend(**keys), lend(**keys)
    for coop in (prompt, late):
        give(coop, coop.ada, 30_000_00)
        for day in range(day_of("2026-07-10"), day_of("2026-07-30")):
            go_to(coop, day)
            coop.do(coop.ada, *[c("lending.repay", coop.ada, coop.loan, 100_00)] * 5)
            if coop is prompt and day == day_of("2026-07-17"):
                transfer(coop, 9_000_00, "2026-07-17")
    assert len(stored(late, CHECKPOINTS)) == 3
    assert replay.find_first_day(View(late.state), late.loan, day_of("2026-07-17")) == day_of("2026-07-23")
    monkeypatch.setattr(replay, "REPLAY_EVENTS_MAX", 3 * CHECKPOINT_EVENTS)
    transfer(late, 9_000_00, "2026-07-17", "2026-07-29")
    assert moved_dates(late) == [] and state(late).penalty_charged == 0
    assert (state(late).payoff, current(late)) == (state(prompt).payoff, current(prompt))
    assert late.ask("lending", "rows", late.loan) == prompt.ask("lending", "rows", prompt.loan)


# --- the end of a year


def test_a_payoff_on_the_last_day_leaves_no_allowance():
    coop = lend("2026-10-15")
    go_to(coop, "2026-12-31")
    repay(coop, state(coop).payoff)
    go_to(coop, "2027-01-02")
    assert year_end(coop, 1110, 1190, 5030) == [0, 0, 0]


def test_a_year_has_the_penalties_up_to_its_last_day():
    coop = lend("2026-10-15")
    go_to(coop, "2027-01-02")
    assert year_end(coop, 1130, 4030, 1190) == [(42 + 12) * 5_00, -270_00, -42_000_00]


def test_a_year_has_them_too_if_the_nodes_were_off_on_its_last_day():
    coop = lend("2026-10-15")
    go_to(coop, "2026-12-30")
    coop.run(seconds=2 * DAY)
    go_to(coop, "2027-01-02")
    assert year_end(coop, 1130, 4030, 1190) == [270_00, -270_00, -42_000_00]


def test_decembers_statement_corrects_the_year():
    prompt, late = lend("2026-10-15"), lend("2026-10-15")
    transfer(prompt, 22_540_00, "2026-12-28")
    transfer(late, 22_540_00, "2026-12-28", "2027-01-05")
    go_to(prompt, "2027-01-05")
    assert year_end(late, 1110, 1120, 1130, 4030) == [100_000_00, 533_33, 0, -240_00]
    classes = (1010, 1190, 2010, 2040, 4010, 5030)
    assert year_end(late, *classes) == year_end(prompt, *classes)


def test_a_year_ends_with_an_advance_that_was_never_posted_as_one():
    coop = lend("2026-12-15")
    transfer(coop, 11_200_00, "2026-12-28", "2027-01-20")
    assert year_end(coop, 1110, 2040) == [120_000_00, -11_200_00]


def test_a_reversal_corrects_two_open_years():
    paid, never = (lend("2026-10-15", rows=36, pledge=0) for _ in range(2))
    for coop in (paid, never):
        repay(coop, 60_000_00)
    repay(paid, 10_000_00)
    give(never, never.bo, 10_000_00)
    for coop in (paid, never):
        go_to(coop, "2027-11-01")
        coop.elect("board", coop.directors)
        go_to(coop, "2028-01-05")
    paid.checked(paid.loan_officers[0], c("lending.reverse", paid.loan, 2))
    for year in (2026, 2027):
        classes = (1110, 1120, 1130, 1190, 2010, 2040, 4010, 4030, 5030)
        assert year_end(paid, *classes, year=year) == year_end(never, *classes, year=year)


def test_a_recovery_counts_for_the_year_of_its_value_date_until_it_bounces():
    coop = lend("2026-10-15", pledge=0)
    write_off(coop, "2026-12-20")
    row = transfer(coop, 50_000_00, "2026-12-28", "2027-01-05")
    assert year_end(coop, 4040) == [-50_000_00]
    bounce(coop, row, "2027-01-06")
    assert year_end(coop, 4040) == [0]


def test_a_payoff_keeps_its_value_date_although_the_advance_was_refunded_afterwards():
    """Ten days' interest on 120,000.00 at 12 % is 400.00."""
    coop = lend()
    go_to(coop, "2026-06-20")
    repay(coop, 5_000_00)
    go_to(coop, "2026-06-30")
    coop.do(coop.ada, c("lending.refund", coop.ada, coop.loan))
    transfer(coop, 130_000_00, "2026-06-25", "2026-07-02")
    assert (status(coop), current(coop), moved_dates(coop)) == ("closed", 135_000_00 - 120_400_00, [])
