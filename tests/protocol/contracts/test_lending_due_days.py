"""Fixed due days with a broken first period, and days of rest, on a founded co-op."""

import pytest

from protocol.contracts.credit.records import MARKS
from protocol.contracts.lending.errors import LendingError
from protocol.contracts.voting.deadlines import CALENDAR
from protocol.vm.view import View
from tests.protocol.calls import as_vote
from tests.protocol.contracts.loan_coop import apply, borrow, day_of, go_to, open_lender
from tests.protocol.founded import DAY, DOC, c


def list_rows(coop, loan):
    return [(row.due_day, row.principal, row.interest) for row in coop.ask("lending", "rows", loan)]


def show(coop, loan, day):
    go_to(coop, day)
    state = coop.ask("lending", "state", loan)
    return state.days_late, state.penalty_charged


def repay(coop, loan, amount):
    coop.do(coop.borrower, c("lending.repay", coop.borrower, loan, amount))


def set_holidays(coop, *days):
    call, (first, *others) = c("voting.set_calendar", (5, 6), tuple(map(day_of, days))), coop.members
    raw = coop.stored(*as_vote(call))
    number = coop.do(first, c("voting.propose", first, coop.types["petition"], "Holidays", DOC, raw))
    for one in others:
        if coop.send(one, c("voting.sponsor", one, number)).code:
            break
    coop.wait(7 * DAY + 5)
    for one in coop.members:
        coop.do(one, c("voting.vote", one, number, 1))
    coop.wait(14 * DAY)
    assert CALENDAR.get(View(coop.state), CALENDAR.key()).holidays == tuple(map(day_of, days))


def test_the_worked_example_is_due_on_the_28th_and_in_time_on_the_monday():
    coop = open_lender("2027-02-06", due_day=28, rest_days="next", grace="0 days", penalty="5")
    loan = borrow(coop, 120_000_00)
    assert list_rows(coop, loan)[:2] == [
        (day_of("2027-02-28"), 10_000_00, 880_00),
        (day_of("2027-03-28"), 10_000_00, 1_100_00),
    ]
    assert show(coop, loan, "2027-03-01") == (0, 0)
    unpaid, on_the_day = coop.fork(), coop.fork()
    repay(coop, loan, 10_880_00)
    assert show(coop, loan, "2027-03-05") == (0, 0)
    assert show(unpaid, loan, "2027-03-02") == (2, 5_00)
    assert on_the_day.ask("lending", "state", loan).due == 10_880_00


def test_a_payment_on_the_next_working_day_scores_as_one_on_the_due_day():
    coop = open_lender("2026-06-01", due_day=28, rest_days="next", grace="0 days")
    loan, marks = borrow(coop, 12_000_00), []
    for day in ("2026-06-28", "2026-06-29", "2026-06-30"):
        other = coop.fork()
        go_to(other, day)
        repay(other, loan, other.ask("lending", "state", loan).due)
        marks.append([mark for _, mark in MARKS.scan(View(other.state), coop.number[coop.borrower])])
    assert marks[0] == marks[1] != marks[2]


@pytest.mark.parametrize(
    ("keys", "start", "days"),
    [
        ({"due_day": 25}, "2026-06-10", ["2026-06-25", "2026-07-25", "2026-08-25"]),
        ({"due_day": 25}, "2026-06-11", ["2026-07-25", "2026-08-25", "2026-09-25"]),
        ({"due_day": 1, "first_after": "45 days"}, "2026-06-20", ["2026-09-01", "2026-10-01", "2026-11-01"]),
        ({"due_day": "last"}, "2027-02-01", ["2027-02-28", "2027-03-31", "2027-04-30"]),
        ({"due_day": 5, "every": "3 months"}, "2026-06-10", ["2026-09-05", "2026-12-05", "2027-03-05"]),
    ],
)
def test_instalments_fall_on_the_due_day_whatever_the_day_of_payout(keys, start, days):
    coop = open_lender(**keys)
    quote = coop.ask("lending", "quote", coop.product, 3_000_00, 3, day_of(start))
    assert [row.due_day for row in quote.rows] == list(map(day_of, days))


@pytest.mark.parametrize("method", ["equal principal", "equal instalment", "flat"])
@pytest.mark.parametrize(("start", "days"), [("2026-06-10", 15), ("2026-06-11", 44)])
def test_the_first_instalment_bears_interest_for_its_actual_period(method, start, days):
    coop = open_lender(due_day=25, method=method, paid_early="next instalments")
    quote = coop.ask("lending", "quote", coop.product, 36_000_00, 12, day_of(start))
    assert quote.rows[0].interest == 12_00 * days
    assert sum(row.principal for row in quote.rows) == 36_000_00


@pytest.mark.parametrize("start", ["2026-06-10", "2026-06-11", "2026-06-25"])
def test_the_annual_rate_counts_the_actual_first_period(start):
    """12 % paid monthly are 12.68 % a year. Counted as a whole month, these would be 11.7 % and 13.7 %."""
    coop = open_lender(start, due_day=25)
    loan = apply(coop, 12_000_00)
    offer = coop.ask("lending", "offer", loan, coop.today)
    assert 126_600 < offer.annual_ppm < 127_200
    accept = c("lending.accept", coop.borrower, loan, offer.terms_hash, offer.annual_ppm + 1_000)
    assert coop.send(coop.borrower, c("lending.decide", loan), accept).code == LendingError.TERMS


def test_a_new_schedule_and_a_reversal_keep_the_due_day():
    coop = open_lender("2026-06-10", due_day="last")
    loan = borrow(coop, 12_000_00)
    coop.do(coop.borrower, c("lending.ask_plan", coop.borrower, loan, 24))
    go_to(coop, "2026-07-20")
    coop.checked(coop.committee[0], c("lending.reschedule", loan))
    rows = list_rows(coop, loan)
    assert [row[0] for row in rows[:2]] == [day_of("2026-08-31"), day_of("2026-09-30")]
    repay(coop, loan, 100_00)
    coop.checked(coop.loan_officers[0], c("lending.reverse", loan, 1))
    assert list_rows(coop, loan) == rows


@pytest.mark.parametrize(("rule", "late"), [("same", (7, 6_50)), ("next", (0, 0))])
def test_a_week_in_which_the_office_is_closed_costs_no_penalty(rule, late):
    coop = open_lender(due_day=17, rest_days=rule, penalty="5")
    set_holidays(coop, *[f"2026-11-{day}" for day in range(17, 24)])
    go_to(coop, "2026-10-17")
    assert show(coop, borrow(coop, 12_000_00), "2026-11-24") == late


def test_grace_does_not_end_on_a_day_of_rest():
    coop = open_lender("2026-06-01", due_day=25, rest_days="next", penalty="5")
    loan = borrow(coop, 12_000_00)  # due on a Thursday, with three days of grace
    assert show(coop, loan, "2026-06-29") == (0, 0)
    assert show(coop, loan, "2026-06-30") == (5, 5_00)


def test_holidays_that_outlast_the_products_other_periods_hold_nothing_up():
    coop = open_lender(due_day=17, rest_days="next", no_income_after="4 days")
    set_holidays(coop, *[f"2026-11-{day}" for day in range(17, 24)])
    go_to(coop, "2026-10-17")
    loan = borrow(coop, 12_000_00)
    assert show(coop, loan, "2026-11-27") == (0, 0)
    assert show(coop, loan, "2026-11-28")[0] == 11 and coop.ask("lending", "state", loan).is_suspended


def test_a_reversal_remembers_a_holiday_that_the_calendar_has_forgotten():
    coop = open_lender(due_day=17, rest_days="next", grace="0 days", penalty="5", every="3 months")
    set_holidays(coop, "2026-11-17")
    go_to(coop, "2026-08-17")
    loan = borrow(coop, 12_000_00, rows=4)
    go_to(coop, "2026-11-18")
    repay(coop, loan, 3_360_00)
    repay(coop, loan, 1)
    set_holidays(coop)
    coop.checked(coop.loan_officers[0], c("lending.reverse", loan, 2))
    assert show(coop, loan, coop.today + 1) == (0, 0)
