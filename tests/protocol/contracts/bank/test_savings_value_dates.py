"""Savings that are posted late or reversed, on every basis."""

import pytest

from node.backoffice.bank.posting_order import order_rows
from node.backoffice.terms.products import LOAN
from protocol.contracts.acts import DutyKind
from protocol.contracts.bank.records import Target, TargetKind
from protocol.contracts.controls.imprest import get_sum
from protocol.contracts.controls.records import COUNTED_ACTS
from protocol.contracts.savings.history import DAYS, KEPT_DAYS
from protocol.contracts.savings.records import get_savings, get_total
from protocol.contracts.treasury.value_dates import Reason
from protocol.vm.view import View
from tests.protocol.contracts.bank.banked import (
    assign,
    import_rows,
    items_of,
    reversal_of,
    row,
    to_member,
    total,
)
from tests.protocol.contracts.bank.late_statements import (
    bounce,
    december,
    moved_dates,
    open_savings,
    post,
    saved,
    year_end,
)
from tests.protocol.contracts.loan_coop import PLAIN, day_of, go_to
from tests.protocol.contracts.settlement import leavers
from tests.protocol.founded import DAY, c


@pytest.fixture
def coop():
    return december()


TIERS = {"0": "7.3 %", "50,000": "14.6 %"}


def withdraw(coop, account, amount):
    coop.do(coop.ada, c("savings.withdraw", coop.ada, account, amount))


@pytest.mark.parametrize(
    ("keys", "day", "interest", "without"),
    [
        # 10,000.00 from the 1st, 100,000.00 more from the day, and 4,000.00 less from the 12th.
        ({}, "10", 22_00 + 24_00 + 22 * 20_00, 46_00),
        ({"basis": "average"}, "10", 486_00, 46_00),
        ({"rate": TIERS}, "10", 486_00 + 2 * 12_00 + 20 * 11_20, 46_00),
        ({"basis": "lowest"}, "10", 31 * 2_00, 31 * 1_20),
        ({"basis": "lowest"}, "01", 31 * 21_20, 31 * 1_20),
        ({"basis": "lowest"}, "14", 31 * 1_20, 31 * 1_20),
        ({"like": "monthly", "monthly": "20,000"}, "10", 2 * 22_00 + 20 * 21_20, 0),
    ],
)
@pytest.mark.parametrize("posted", ["2026-12-17", "2027-01-01"])
def test_a_late_deposit_earns_by_its_basis_and_its_reversal_undoes_that(
    coop, keys, day, interest, without, posted
):
    account = open_savings(coop, **keys)
    go_to(coop, "2026-12-12")
    withdraw(coop, account, 4_000_00)
    go_to(coop, posted)
    entry = post(coop, 100_000_00, "SAVINGS", account, f"2026-12-{day}")
    go_to(coop, "2027-01-01")
    assert sum(saved(coop, account)) == 106_000_00 + interest and not moved_dates(coop)
    assert (year_end(coop)[5010], year_end(coop)[2020]) == (interest, -106_000_00)
    bounce(coop, entry)
    assert saved(coop, account) == (6_000_00 + without, 0) and leavers.balance(coop, coop.ada) == 4_000_00
    assert (year_end(coop).get(5010, 0), year_end(coop)[2020], total(coop, 5010)) == (
        without,
        -6_000_00,
        without,
    )
    found = get_savings(View(coop.state), account)
    sums = get_total(View(coop.state), found.product)
    assert (sum(sums.bands), sum(sums.balances), sums.earned) == (
        found.base,
        6_000_00 + without,
        found.earned,
    )


@pytest.mark.parametrize("kind", ["book", "notice", "deposits"])
def test_missed_interest_follows_the_rate_of_each_day(coop, kind):
    account = open_savings(coop, like=kind)
    go_to(coop, "2026-12-14")
    product = coop.ask("savings", "account", account).product
    coop.checked(coop.directors[-1], c("savings.set_rates", product, (36_500,)))
    go_to(coop, "2026-12-17")
    post(coop, 100_000_00, "SAVINGS", account, "2026-12-10")
    assert saved(coop, account) == (110_000_00, 13 * 2_00 + 3 * 1_00 + 4 * 20_00 + 3 * 10_00)


def test_a_reversal_takes_back_credited_interest_with_its_tax_and_what_it_has_earned(coop):
    account = open_savings(coop, tax="15 %")
    twin, entry = coop.fork(), post(coop, 400_000_00, "SAVINGS", account)
    for one in (coop, twin):
        go_to(one, "2027-01-11")
    assert total(coop, 2090) == 381_30
    bounce(coop, entry)
    assert saved(coop, account)[0] == 10_052_70 and total(coop, 2090) == 9_30
    assert saved(coop, account) == saved(twin, account) and total(coop, 5010) == total(twin, 5010)
    assert year_end(coop, year_end(twin)) == {1010: 400_000_00, 2010: -400_000_00}, "the bank had it then"


def test_money_that_was_withdrawn_loses_only_the_interest_that_it_earned(coop):
    account = open_savings(coop)
    entry = post(coop, 100_000_00, "SAVINGS", account)
    go_to(coop, "2026-12-11")
    withdraw(coop, account, 110_000_00)
    go_to(coop, "2026-12-29")
    bounce(coop, entry)
    assert saved(coop, account) == (0, 20_00) and leavers.balance(coop, coop.ada) == 10_000_00


def test_interest_that_left_with_a_closed_account_becomes_a_debt(coop):
    account = open_savings(coop, tax="10 %")
    go_to(coop, "2026-12-21")
    entry = post(coop, 150_000_00, "SAVINGS", account, "2026-12-01")
    assert coop.do(coop.ada, c("savings.close", coop.ada, account)) == 160_576_00
    leavers.set_balance(coop, coop.ada, 150_000_00)
    bounce(coop, entry)
    assert [total(coop, one) for one in (1630, 2060, 2090, 5010)] == [540_00, 0, 4_00, 40_00]


def test_missed_interest_counts_as_a_payment_and_stops_at_the_payment_limit(coop):
    account = open_savings(coop, rate="730 %")
    target, first_day = Target(TargetKind.SAVINGS, account), coop.today
    go_to(coop, "2026-12-11")
    rows = [row(coop, 125_000_00, target, first_day, n) for n in (1, 2, 3)]
    import_rows(coop, rows)
    assert saved(coop, account) == (385_000_00, 2_000_00 + 50_000_00)
    assert moved_dates(coop) == [(125_000_00, 10, Reason.INTEREST_LIMIT)]
    assert [act.amount for _, act in COUNTED_ACTS.scan(View(coop.state), DutyKind.PAYMENT)] == [50_000_00]
    bounce(coop, rows[2])
    assert saved(coop, account)[1] == 52_000_00, "it loses only what it was given"
    coop.review()
    post(coop, 1_000_00, "SAVINGS", account, "2026-12-01")
    assert get_sum(View(coop.state), DutyKind.PAYMENT, 1).used == (0, 200_00, 200_00, 200_00)


def test_money_keeps_its_date_in_suspense_but_earns_only_since_the_account_was_opened(coop):
    (item,) = items_of(coop, post(coop, 50_000_00, "SUSPENSE", day="2026-11-25"))
    account = open_savings(coop)
    go_to(coop, "2026-12-11")
    assign(coop, item, Target(TargetKind.SAVINGS, account), 50_000_00)
    assert saved(coop, account) == (60_000_00, 120_00)
    assert moved_dates(coop) == [(50_000_00, 6, Reason.BEFORE_OPENING)]


def test_movements_are_forgotten_when_no_correction_can_reach_them(coop):
    account, first_day = open_savings(coop), coop.today
    for days, kept in ((KEPT_DAYS, first_day), (1, first_day + KEPT_DAYS)):
        coop.run(seconds=days * DAY)
        withdraw(coop, account, 1_00)
        assert [DAYS.parts(key)[1] for key, _ in DAYS.scan(View(coop.state), account)] == [kept, coop.today]


def test_an_instalment_in_the_same_statement_keeps_no_deposit_out_of_savings(coop):
    account = open_savings(coop)
    loan = leavers.borrow(coop, coop.ada, 120_000_00, leavers.offer(coop, LOAN, **PLAIN), 12)
    leavers.set_balance(coop, coop.ada, 0)
    go_to(coop, "2027-01-20")
    deposit = row(coop, 5_000_00, Target(TargetKind.SAVINGS, account), day_of("2026-12-20"))
    cheque = row(coop, 700_00, deposit.target, deposit.day)
    unpaid, other = reversal_of(coop, cheque, day=deposit.day + 2), row(coop, 1_00, to_member(coop, coop.bo))
    instalment = row(coop, 11_200_00, Target(TargetKind.LOAN, loan), day_of("2027-01-01"))
    rows = order_rows(View(coop.state), 1, [deposit, cheque, unpaid, instalment, other])
    assert rows == [instalment, deposit, cheque, unpaid, other]
    import_rows(coop, rows)
    assert (saved(coop, account)[0], leavers.balance(coop, coop.ada)) == (15_062_00, 0)
