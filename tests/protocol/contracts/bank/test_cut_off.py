"""December's entries in January, the closing that waits for them, and entries that the bank changes."""

import pytest

from node.backoffice.terms.products import LOAN
from protocol.contracts.bank.errors import BankControlError, BankError
from protocol.contracts.bank.reconciled_days import list_reconciled_days
from protocol.contracts.bank.records import REVERSAL_DAYS_MAX, Target, TargetKind
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.shares.records import capital_key
from protocol.contracts.treasury.errors import CutOffError
from protocol.contracts.treasury.value_dates import DATED_ROWS, VALUE_DAYS_MAX, Reason
from protocol.vm.view import View
from tests.bench.gas_cases import by_both, keep_gas_case
from tests.protocol.calls import bank
from tests.protocol.contracts.bank import paying_out, payroll_coop
from tests.protocol.contracts.bank.banked import (
    assign,
    books,
    by_two,
    import_call,
    import_rows,
    items_of,
    link,
    make_statement,
    open_items,
    row,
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
from tests.protocol.founded import DAY, c, staffed


@pytest.fixture
def coop():
    return december()


def close_year(coop):
    """Return why the board cannot close 2026, or 0 once it has."""
    call = c("treasury.close_year", 1, 2026)
    return coop.fork().request(coop.directors[-1], call).code or coop.resolve(call)[1]


@pytest.mark.parametrize(
    ("kind", "number", "amount", "classes"),
    [
        ("MEMBER", 21, 250_000_00, {2010: -250_000_00}),
        ("SHARES", 21, 1_200_00, {3010: -1_000_00, 2040: -200_00}),
        ("GENERAL", 5020, -180_000_00, {5020: 180_000_00}),
        ("TRANSIT", 0, 30_000_00, {1030: -30_000_00}),
        ("BUDGET_LINE", 1, -4_000_00, {5020: 4_000_00, 3030: 4_000_00, 3050: -4_000_00}),
    ],
)
@pytest.mark.parametrize("is_assigned", [False, True])
def test_an_entry_of_december_counts_for_its_year_until_it_is_withdrawn(
    coop, kind, number, amount, classes, is_assigned
):
    go_to(coop, "2027-01-05")
    before, retained = year_end(coop), coop.ask("treasury", "years", 1).retained
    (item,) = items_of(
        coop, post(coop, amount, *(("SUSPENSE", 0) if is_assigned else (kind, number)), "2026-12-28")
    )
    if is_assigned:
        assert year_end(coop, before) == {1010: amount, 2180 if amount > 0 else 1620: -amount}
        assign(coop, item, Target(getattr(TargetKind, kind), number), abs(amount))
    assert year_end(coop, before) == {1010: amount, **classes}
    assert by_two(coop, c("bank.withdraw_entry", item)) == 0
    assert (year_end(coop), coop.ask("treasury", "years", 1).retained) == (before, retained)
    assert not open_items(coop) and not moved_dates(coop)


def test_a_pay_out_of_december_leaves_the_current_account_in_its_year():
    coop = paying_out.paying()
    go_to(coop, "2026-12-30")
    payout = paying_out.request(coop, coop.payees[0], 2_000_00)
    paying_out.send_batch(coop, payout)
    go_to(coop, "2027-01-05")
    before = year_end(coop)
    (item,) = items_of(coop, post(coop, -2_000_00, "PAYOUT", payout, "2026-12-31"))
    assert year_end(coop, before) == {1010: -2_000_00, 2010: 2_000_00}
    assert by_two(coop, c("bank.move_entry", item, day_of("2027-01-02"))) == 0
    assert year_end(coop) == before and paying_out.states(coop, payout) == ["paid"]


def test_a_year_closes_when_each_open_account_has_a_complete_last_day(coop):
    other = link(coop, name="other")
    go_to(coop, "2026-12-31")
    filed = coop.request(coop.bookkeeper, import_call(make_statement(coop, [])[0])).results[0]
    go_to(coop, "2027-01-02")
    assert coop.approve(coop.treasurers[0], filed).results == (0,)
    import_rows(coop, [], other)
    assert list_reconciled_days(View(coop.state), 1) == [(1, coop.today - 3), (other, coop.today - 1)]
    assert close_year(coop) == CutOffError.NOT_RECONCILED
    (item,) = items_of(coop, post(coop, -1_200_00, "GENERAL", 5020, "2026-12-31"))
    assert close_year(coop.fork()) == 0
    assert by_two(coop, c("bank.withdraw_entry", item)) == 0
    assert close_year(coop) == CutOffError.NOT_RECONCILED


def test_a_budget_line_of_one_year_waits_for_the_last_statement_and_takes_its_debit(coop):
    line = coop.ask("treasury", "line", 1)
    calls = (
        c("treasury.change_line", 1, 0, False),
        c("treasury.allot", line.fund, "Roof", 5_000_00, 2026, False, "", False),
    )
    coop.checked(coop.directors[-1], *calls)
    go_to(coop, "2027-01-05")
    assert coop.send(coop.ada, c("treasury.lapse", 2)).code == CutOffError.NOT_RECONCILED
    post(coop, -4_000_00, "BUDGET_LINE", 2, "2026-12-31")
    assert coop.do(coop.ada, c("treasury.lapse", 2)) == 1_000_00


def test_an_entry_of_a_closed_year_is_booked_today_and_keeps_its_interest(coop):
    account = open_savings(coop)
    go_to(coop, "2027-01-05")
    import_rows(coop, [])
    assert close_year(coop) == 0
    before, (_, interest) = year_end(coop), saved(coop, account)
    post(coop, 100_000_00, "SAVINGS", account, "2026-12-28")
    assert year_end(coop) == before and saved(coop, account)[1] == interest + 8 * 20_00
    assert moved_dates(coop) == [(100_000_00, 8, Reason.YEAR_CLOSED)]


def test_an_entry_counts_for_both_of_two_open_years(coop):
    go_to(coop, "2028-01-05")
    post(coop, -1_200_00, "GENERAL", 5020, "2026-12-31")
    years = [coop.ask("treasury", "year", 1, year).classes for year in (2026, 2027, 2028)]
    assert [one.amount for year in years for one in year if one.class_ == 5020] == [1_200_00, 0, 0]


def test_shares_count_from_their_value_date_within_its_limit(coop):
    member = coop.number[coop.ada]
    rows = [
        row(coop, 500_00, Target(TargetKind.SHARES, member), coop.today - VALUE_DAYS_MAX - n) for n in (0, 1)
    ]
    import_rows(coop, rows)
    dated = [one for _, one in DATED_ROWS.scan(View(coop.state), capital_key(member, 1))]
    assert {(one.value_day, one.share_class) for one in dated} == {(rows[0].day, 1)}
    assert moved_dates(coop) == [(500_00, 1, Reason.TOO_OLD)]


@pytest.mark.parametrize(("wrong", "right"), [("2026-12-30", "2027-01-02"), ("2027-01-02", "2026-12-30")])
def test_a_moved_entry_gives_the_figures_of_the_right_history(coop, wrong, right):
    account = open_savings(coop)
    loan = leavers.borrow(coop, coop.bo, 120_000_00, leavers.offer(coop, LOAN, **PLAIN), 12)
    leavers.set_balance(coop, coop.bo, 0)
    go_to(coop, "2027-01-09")
    twin = coop.fork()
    for one, day in ((twin, right), (coop, wrong)):
        (item,) = items_of(one, post(one, 100_000_00, "SUSPENSE", day=day))
        assign(one, item, Target(TargetKind.SAVINGS, account), 80_000_01)
        assign(one, item, Target(TargetKind.LOAN, loan), 11_200_00)
    keep_gas_case(coop, by_both(*coop.treasurers[:2], bank.move_entry(item, day_of(right))))
    keep_gas_case(coop, by_both(*coop.treasurers[:2], bank.withdraw_entry(item)))
    assert by_two(coop, c("bank.move_entry", item, day_of(right))) == 0
    assert (year_end(coop), saved(coop, account)) == (year_end(twin), saved(twin, account))
    assert all(total(coop, one) == total(twin, one) for one in (1010, 1110, 1130, 2010, 2180))
    assert books(coop, day=day_of("2026-12-31")) == year_end(coop)[1010]


def test_a_moved_payment_of_an_employer_is_divided_once():
    coop = payroll_coop.employed()
    ada = coop.staff[0]
    payroll_coop.join(coop, ada, 3_000_00)
    payroll_coop.make_deduction_list(coop)
    payroll_coop.remit(coop, [(ada, 3_000_00)])
    item = min(items_of(coop, payroll_coop.pay(coop, 3_000_00)))
    coop.wait(2 * DAY)
    assert by_two(coop, c("bank.move_entry", item, coop.today - 1)) == 0
    payroll_coop.run_jobs(coop)
    assert (payroll_coop.saved(coop, ada), open_items(coop)) == (3_000_00, {})


def test_a_correction_takes_two_officers_and_happens_once(coop):
    entry = post(coop, 5_000_00, "MEMBER", coop.number[coop.ada])
    (item,), refused = items_of(coop, entry), BankControlError.NOT_WITHDRAWABLE
    withdrawal, bounced = c("bank.withdraw_entry", item), coop.fork()
    for call in (withdrawal, c("bank.move_entry", item, coop.today - REVERSAL_DAYS_MAX)):
        assert coop.send(coop.treasurers[0], call).code == ControlsError.SIGNATURES
    for days, code in ((0, BankError.DAY), (2, BankError.DAY), (-REVERSAL_DAYS_MAX - 1, refused)):
        assert by_two(coop, c("bank.move_entry", item, coop.today + days)) == code
    calls = (withdrawal, withdrawal, c("bank.withdraw_entry", item + 1))
    assert [by_two(coop, call) for call in calls] == [0, refused, refused]
    bounce(bounced, entry)
    assert by_two(bounced, withdrawal) == refused


def test_an_entry_from_before_the_upgrade_is_undone_as_of_its_posting():
    coop = staffed(form=2)
    coop.bookkeeper, ada = coop.treasurers[1], coop.members[20]
    link(coop)
    go_to(coop, "2026-12-20")
    account = leavers.save(coop, ada, 10_000_00, 3)
    go_to(coop, "2027-01-05")
    twin, before = coop.fork(), year_end(coop)
    items = [min(items_of(coop, post(coop, 90_000_00, "SAVINGS", account, "2026-12-22"))) for _ in range(2)]
    coop.adopt_newest()
    assert by_two(coop, c("bank.reopen", items[0]), c("bank.withdraw_entry", items[1])) == 0
    twin.wait(coop.time - twin.time)
    assert (year_end(coop), saved(coop, account)) == (before, saved(twin, account))
