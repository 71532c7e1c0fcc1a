"""A teller splits cash without the member's signature, and cash that awaits a second count never lapses."""

import pytest

from protocol.contracts.allocation import PARTS_MAX, STEP_GAS_MAX, Part, Target, allocate, reverse_allocation
from protocol.contracts.assets.deposits import SlipUsedElsewhere
from protocol.contracts.assets.errors import AssetsError, DepositError
from protocol.contracts.assets.receipts import ReceiptState, list_receipts
from protocol.contracts.charging.owed import sum_owed
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.lending.outside_payments import CreditDays
from protocol.contracts.lending.records import BACKDATE_DAYS_MAX, LoanStatus
from protocol.contracts.members.errors import MembersError
from protocol.contracts.savings.exits import compute_budget
from protocol.contracts.teller.contract import CONTRACT
from protocol.contracts.teller.errors import TellerError
from protocol.errors import Code
from protocol.vm.context import Context, Environment
from protocol.vm.view import View
from tests.bench.gas_cases import by, keep_gas_case, tagged
from tests.protocol.calls import assets, savings, teller
from tests.protocol.contracts.charges.charging import decide
from tests.protocol.contracts.controls.jobs import lend, without_money
from tests.protocol.contracts.teller.counter import (
    CURRENT,
    LARGE,
    LOAN,
    SAVINGS,
    SHARES,
    TILL2,
    assert_refused,
    book_of,
    by_two,
    current,
    deposit,
    list_moves,
    newest,
    open_savings,
    receipt_of,
    saved,
    spend,
    take,
    till,
    total,
)
from tests.protocol.founded import DAY, DOC, c, staffed
from tests.protocol.ledger_world import person


@pytest.fixture
def coop():
    return staffed()


@pytest.fixture
def member(coop):
    return coop.members[20]


def wait_until(coop, day):
    coop.wait((day - coop.today) * DAY)


def lend_until_due(coop, member, days_later=0):
    """Return a loan whose first instalment fell due so many days ago."""
    loan = lend(coop, member)
    with without_money(coop, member):
        wait_until(coop, book_of(coop, loan).row(0).due_day + days_later)
    return loan


# --- the split


def test_one_deposit_reaches_a_loan_savings_shares_and_the_current_account(coop, member):
    account, loan = open_savings(coop, member, 1_000_00), lend_until_due(coop, member)
    due, before, held = book_of(coop, loan).count_due(), current(coop, member), saved(coop, account)
    parts = (LOAN, loan, due), (SAVINGS, account, 300_00), (SHARES, 1, 750_00)
    keep_gas_case(
        coop,
        by(coop.till, teller.deposit(coop.till.address, member.address, 1, 2_000_00, b"", tagged(parts))),
    )
    _, moves = take(coop, member, 2_000_00, *parts)
    rest = 2_000_00 - due - 1_050_00
    assert moves == [*parts, (CURRENT, 0, rest)]
    assert (current(coop, member), book_of(coop, loan).count_due()) == (before + rest, 0)
    assert saved(coop, account) >= held + 300_00 and till(coop) == 2_000_00
    (holding,) = coop.ask("shares", "holdings", coop.number[member])
    assert (holding.count, holding.instalment) == (6, 250_00)


def test_p4_cash_for_the_exact_arrears_reaches_the_loan(coop, member):
    loan = lend_until_due(coop, member, days_later=42)
    arrears, before = book_of(coop, loan).count_due(), current(coop, member)
    assert book_of(coop, loan).days_late() == 42
    assert take(coop, member, arrears)[1] == [(LOAN, loan, arrears)]
    coop.wait(2 * DAY)
    book = book_of(coop, loan)
    assert (book.days_late(), book.count_due(), current(coop, member)) == (0, 0, before)


def test_a_deposit_never_moves_more_than_it_brought_and_pays_the_oldest_debt_first(coop, member):
    older = lend(coop, member)
    coop.wait(5 * DAY)
    newer = lend_until_due(coop, member, days_later=1)
    due, before = book_of(coop, older).count_due(), current(coop, member)
    assert before > 10 * due
    assert take(coop, member, due + 7)[1] == [(LOAN, older, due), (LOAN, newer, 7)]
    assert take(coop, member, 5, (CURRENT, 0, 5))[1] == [(CURRENT, 0, 5)]
    assert current(coop, member) == before + 5


def test_an_instalment_that_comes_a_day_early_waits_for_its_day(coop, member):
    loan = lend_until_due(coop, member, days_later=-1)
    book = book_of(coop, loan)
    instalment = book.row(0).owed
    take(coop, member, instalment, (LOAN, loan, instalment))
    assert book_of(coop, loan).state.principal_out == book.state.principal_out
    coop.wait(10 * DAY)
    assert (book_of(coop, loan).row(0).is_paid, book_of(coop, loan).count_due()) == (True, 0)


def test_a_loan_takes_no_more_than_its_payoff(coop, member):
    loan = lend_until_due(coop, member, days_later=-10)
    payoff = book_of(coop, loan).count_payoff()
    assert take(coop, member, 9_000_00, (LOAN, loan, 9_000_00))[1] == [
        (LOAN, loan, payoff),
        (CURRENT, 0, 9_000_00 - payoff),
    ]
    assert book_of(coop, loan).loan.status == LoanStatus.CLOSED


def test_what_a_target_refuses_stays_in_the_current_account(coop, member):
    account, before = open_savings(coop, member, 1_000_00), current(coop, member)
    assert coop.resolve(c("registry.pause", *savings.deposit.key, DAY))[1] == 0
    _, moves = take(coop, member, 900_00, (SAVINGS, account, 400_00), (SHARES, 1, 500_00))
    assert moves == [(SHARES, 1, 500_00), (CURRENT, 0, 400_00)] and current(coop, member) == before + 400_00


def test_owed_charges_come_after_due_loans(coop, member):
    decide(coop)
    loan = lend(coop, member)
    spend(coop, member)
    coop.wait(32 * DAY)
    due, charges = book_of(coop, loan).count_due(), sum_owed(View(coop.state), member.address, 1, coop.today)
    assert due and charges > 3
    assert take(coop, member, due + 3)[1] == [(LOAN, loan, due), (Target.CHARGES, 0, 3)]


def test_a_wrong_deposit_is_refused_and_changes_nothing(coop, member):
    other = coop.members[21]
    loan, account = lend(coop, other), open_savings(coop, other, 1_000_00)
    for part in (
        (LOAN, loan, 1),
        (LOAN, 99, 1),
        (SAVINGS, account, 1),
        (SHARES, 1 << 20, 1),
        (CURRENT, 1, 1),
    ):
        assert_refused(coop, coop.till, deposit(coop, member, 5, part), TellerError.TARGET)
    too_much = deposit(coop, member, 5, (SHARES, 1, 3), (CURRENT, 0, 3))
    assert_refused(coop, coop.till, too_much, TellerError.PARTS)
    assert_refused(coop, coop.till, deposit(coop, person("stranger"), 5), MembersError.UNKNOWN_MEMBER)
    assert_refused(coop, other, deposit(coop, member, 5, teller=other), Code.ROLE)
    assert newest(coop) == len(coop.members)


def test_a_deposit_has_so_many_parts(coop, member):
    parts = [(SHARES, 1, 1)] * PARTS_MAX
    receipt = coop.send(coop.till, deposit(coop, member, 99, *parts))
    assert len(list_moves(receipt)) == PARTS_MAX + 1 and receipt.gas < STEP_GAS_MAX
    (kind,) = [field.kind for field in CONTRACT.methods[0].arguments if field.name == "parts"]
    assert not kind.holds((*parts, parts[0]))


def test_a_pause_of_cash_in_stops_split_deposits_too(coop, member):
    assert coop.resolve(c("registry.pause", *assets.cash_in.key, DAY))[1] == 0
    assert_refused(coop, coop.till, deposit(coop, member, 5), Code.PAUSED)


# --- the value day, as a bank statement will use it


def open_context(coop):
    environment = Environment(coop.time, coop.today, coop.height + 1, 0, DOC, ())
    return Context(View(coop.state), coop.running, environment, CONTRACT, None)


@pytest.mark.parametrize("is_named", [False, True])
def test_a_payment_counts_from_its_value_day_and_is_reversed_whole(coop, member, is_named):
    loan = lend_until_due(coop, member)
    due, day = book_of(coop, loan).count_due(), coop.today
    coop.do(coop.till, c("assets.cash_in", coop.till, member, 1, due, b"in"))
    with without_money(coop, member):
        coop.wait(20 * DAY)
    late, before, ctx = book_of(coop, loan).count_due(), current(coop, member), open_context(coop)
    moves = allocate(ctx, member.address, 1, due, (Part(LOAN, loan, due),) if is_named else (), day)
    coop.state.apply(ctx.view.collect_writes())
    assert late > due and [(move.target, move.amount) for move in moves] == [(LOAN, due)]
    assert (book_of(coop, loan).count_due(), book_of(coop, loan).row(0).paid_day) == (0, day)
    ctx, source = open_context(coop), account_key(coop.till.address, Chart.CASH, 1)
    code, days = PostingCode.CASH_REVERSED, CreditDays(day, coop.today)
    assert reverse_allocation(ctx, member.address, moves, due, source, code, b"", days) == 0
    coop.state.apply(ctx.view.collect_writes())
    assert (book_of(coop, loan).count_due(), current(coop, member)) == (late, before - due)


def test_in_version_3_a_value_day_pays_what_was_due_then_and_goes_back_no_further_than_backdating(member):
    coop = staffed(form=2)
    loan = lend_until_due(coop, member)
    instalment, day = book_of(coop, loan).count_due(), coop.today
    coop.wait(BACKDATE_DAYS_MAX * DAY)
    ctx = open_context(coop)
    first, rest = allocate(ctx, member.address, 1, 3 * instalment, (), day - 20)
    coop.state.apply(ctx.view.collect_writes())
    assert (first.amount, rest.target, rest.amount) == (instalment, CURRENT, 2 * instalment)
    assert book_of(coop, loan).row(0).paid_day == day


# --- receipts


def test_each_till_numbers_its_receipts_without_gaps(coop, member):
    first, day = newest(coop) + 1, coop.today
    take(coop, member, 5)
    assert coop.send(coop.till, deposit(coop, member, 5, (LOAN, 9, 1))).code == TellerError.TARGET
    coop.do(TILL2, deposit(coop, member, 5, teller=TILL2))
    coop.do(coop.till, c("assets.cash_in", coop.till, member, 1, 6, b"R-1"))
    coop.do(coop.till, deposit(coop, member, LARGE))
    coop.wait(DAY)
    take(coop, member, 7)
    numbers = list_receipts(View(coop.state), coop.till.address, 1, day)
    assert numbers == [first, first + 1, first + 2] and (newest(coop), newest(coop, TILL2)) == (first + 3, 1)
    assert [receipt_of(coop, number).amount for number in numbers] == [5, 6, LARGE]


def test_slip_numbers_ignore_case_and_one_of_another_teller_draws_a_warning(coop, member):
    def warned_of(sender, slip):
        receipt = coop.send(sender, deposit(coop, member, 5, slip=slip, teller=sender))
        assert receipt.code == 0
        return [one.teller for one in SlipUsedElsewhere.find_all(receipt.events)]

    assert warned_of(coop.till, b"r-9") == []
    assert_refused(coop, coop.till, deposit(coop, member, 5, slip=b"R-9"), AssetsError.REF_USED)
    assert_refused(
        coop, coop.till, c("assets.cash_in", coop.till, member, 1, 5, b"R-9"), AssetsError.REF_USED
    )
    assert warned_of(TILL2, b"R-9") == [coop.till.address]
    assert warned_of(coop.till, b"\0a") == warned_of(coop.till, b"\0A") == [], (
        "a program's counter is no text"
    )


# --- pending cash


@pytest.mark.parametrize("method", ["assets.confirm_cash", "teller.confirm"])
def test_p1_cash_that_waits_for_a_second_count_never_drops_out_of_the_books(coop, member, method):
    before = current(coop, member)
    hold = coop.do(coop.till, c("assets.cash_in", coop.till, member, 1, LARGE, b"R10"))
    coop.wait(60 * DAY)
    assert (till(coop), total(coop, Chart.UNIDENTIFIED_RECEIPTS)) == (LARGE, LARGE)
    assert current(coop, member) == before and receipt_of(coop, newest(coop)).state == ReceiptState.PENDING
    keep_gas_case(coop, by(TILL2, teller.confirm(hold)))
    assert coop.do(TILL2, c(method, hold)) == LARGE
    assert (till(coop), total(coop, Chart.UNIDENTIFIED_RECEIPTS)) == (LARGE, 0)
    assert current(coop, member) == before + LARGE
    assert_refused(coop, TILL2, c("teller.confirm", hold), DepositError.NOT_PENDING)
    assert_refused(coop, TILL2, c("assets.confirm_cash", hold), Code.HOLD_STATE)


def test_pending_cash_is_not_there_to_be_lent_or_withdrawn(coop, member):
    liquid = compute_budget(View(coop.state), 1, 0)
    coop.do(coop.till, deposit(coop, member, LARGE))
    assert compute_budget(View(coop.state), 1, 0) == liquid > 0


def test_only_the_confirmation_is_a_request_and_it_can_be_filed_again(coop, member):
    take(coop, member, 20_000_00)
    before = current(coop, member)
    confirm = c("teller.confirm", coop.do(coop.till, deposit(coop, member, 6_000_00)))
    assert till(coop) == 26_000_00, "the day's sum needs a second officer, but the cash is in the till"
    assert_refused(coop, coop.till, confirm, ControlsError.SIGNATURES)
    assert_refused(coop, member, confirm, Code.ROLE)
    request, _ = coop.file(coop.till, [], confirm)
    coop.wait(15 * DAY)
    assert coop.ask("controls", "request", request) is None and current(coop, member) == before
    assert coop.file(coop.till, coop.treasurers[:1], confirm)[1] == 0
    assert current(coop, member) == before + 6_000_00


def test_a_deposit_that_is_filed_as_a_request_is_in_the_till_at_once(coop, member):
    take(coop, member, 25_000_00)
    assert coop.file(coop.till, [], c("assets.cash_in", coop.till, member, 1, 5, b"R-2"))[1] == 0
    assert (till(coop), total(coop, Chart.UNIDENTIFIED_RECEIPTS)) == (25_000_05, 5)


def test_a_pending_split_counts_for_the_loan_from_the_day_of_the_cash(coop, member):
    loan = lend_until_due(coop, member)
    due, day = book_of(coop, loan).count_due(), coop.today
    hold = coop.do(coop.till, deposit(coop, member, LARGE, (LOAN, loan, due)))
    with without_money(coop, member):
        coop.wait(10 * DAY)
    assert book_of(coop, loan).count_due() > due
    assert_refused(coop, TILL2, c("assets.confirm_cash", hold), DepositError.SPLIT)
    assert list_moves(coop.send(TILL2, c("teller.confirm", hold))) == [
        (LOAN, loan, due),
        (CURRENT, 0, LARGE - due),
    ]
    book = book_of(coop, loan)
    assert (book.count_due(), book.state.penalty_charged, book.row(0).paid_day) == (0, 0, day)


def test_pending_cash_is_refunded_by_two_officers_once(coop, member):
    before, issued = current(coop, member), coop.ask("assets", "asset", 1).issued
    hold = coop.do(coop.till, deposit(coop, member, LARGE))
    refund = c("assets.refund_cash", hold)
    keep_gas_case(coop, by_two(coop.till, coop.treasurers[0], assets.refund_cash(hold)))
    assert_refused(coop, coop.till, refund, ControlsError.SIGNATURES)
    assert_refused(coop, member, refund, Code.ROLE)
    assert coop.file(coop.till, [TILL2], refund)[1] == 0
    assert (till(coop), total(coop, Chart.UNIDENTIFIED_RECEIPTS), current(coop, member)) == (0, 0, before)
    assert coop.ask("assets", "asset", 1).issued == issued
    assert receipt_of(coop, newest(coop)).state == ReceiptState.REFUNDED
    for again in (refund, c("teller.confirm", hold)):
        assert_refused(coop, TILL2, again, DepositError.NOT_PENDING)


def test_a_teller_takes_back_their_own_pending_cash_alone(coop):
    hold = coop.do(coop.till, c("assets.cash_in", coop.till, coop.till, 1, LARGE, b"own"))
    assert coop.do(coop.till, c("assets.refund_cash", hold)) == LARGE
    assert (till(coop), current(coop, coop.till)) == (0, 0)
