"""A reversed receipt counts in a sum wherever it gives somebody money that no till limit bounds."""

import pytest

from node.backoffice.controls.review import list_counted_acts
from protocol.contracts.acts import DutyKind
from protocol.contracts.allocation import Target
from protocol.contracts.controls.imprest import get_sum
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.lending.records import get_state
from protocol.contracts.treasury.value_dates import MOVED_DATES, Reason
from protocol.vm.program import acted_by
from protocol.vm.view import View
from tests.protocol.contracts.controls.office import open_office
from tests.protocol.contracts.loan_coop import borrow, offer_product
from tests.protocol.contracts.teller.counter import current, newest, reversal, reverse, total
from tests.protocol.founded import DAY, c

SAVINGS_BOOK = 3


@pytest.fixture
def coop():
    """Return a co-op just after a review, whose `borrower` has 210,000 and whose till holds 200,000."""
    coop = open_office()
    coop.borrower = coop.members[20]
    saver = coop.members[22]  # Loans need liquidity.
    coop.bring_cash(coop.till, saver, 250_000_00)
    coop.checked(coop.bank, c("assets.settle", coop.bank, coop.till, 1, 250_000_00, coop.ref()))
    coop.do(saver, c("treasury.contribute", saver, 1, 250_000_00))
    coop.wait(DAY)
    coop.bring_cash(coop.till, coop.borrower, 200_000_00)
    coop.review()
    return coop


def serve(coop, sender, call):
    """Run a call that debits the borrower, with the teller's receipt; returns the receipt's number."""
    people = sorted({sender, coop.till}, key=lambda one: one.address)
    numbering = c("teller.issue_receipt", coop.till, coop.borrower, 1)
    calls = acted_by(people.index(sender), call), acted_by(people.index(coop.till), numbering)
    assert coop.run(coop.tx(*calls, actors=people, gas=300_000)).receipts[0].is_ok
    return newest(coop)


def withdraw(coop, amount):
    ada = coop.borrower
    hold = coop.do(ada, c("assets.cash_out_with_charges", ada, coop.till, 1, amount, coop.ref(), 0))
    return serve(coop, coop.till, c("assets.confirm_cash", hold))


def transfer(coop, amount):
    ada = coop.borrower
    return serve(coop, ada, c("assets.transfer", ada, coop.members[21], 1, amount, None))


def read_sum(coop, duty):
    return get_sum(View(coop.state), duty, 1).used[-1]


@pytest.mark.parametrize("debit", [withdraw, transfer])
def test_without_its_teller_two_officers_reverse_a_debit_only_up_to_the_payment_limit(coop, debit):
    maker, *others = coop.treasurers
    first, second = debit(coop, 50_000_00), debit(coop, 1_00)
    assert coop.file(maker, others[:1], reversal(coop, first))[1] == 0
    request, refusal = coop.file(maker, others[:1], reversal(coop, second))
    assert refusal and current(coop, coop.borrower) == 209_999_00
    assert coop.approve(coop.supervisor, request).results == (0,)
    acts = list_counted_acts(View(coop.state), range(1 << 40))
    assert [act.row.amount for act in acts if act.row.maker == maker.address] == [50_000_00, 1_00]


@pytest.mark.parametrize("debit", [withdraw, transfer])
def test_a_teller_and_a_second_officer_reverse_any_debit_of_that_till(coop, debit):
    reverse(coop, debit(coop, 200_000_00))
    assert current(coop, coop.borrower) == 210_000_00
    assert read_sum(coop, DutyKind.PAYMENT) == read_sum(coop, DutyKind.CASH_BANKED) == 0


def draw_the_same_savings(coop, times):
    """Take 182,500 out of savings several times, and reverse each receipt after a week in which it earned."""
    ada = coop.borrower
    book = coop.do(ada, c("savings.open", ada, SAVINGS_BOOK, 182_500_00))
    withdrawal, receipts = c("savings.withdraw", ada, book, 182_500_00), []
    for _ in range(times):
        receipts.append(serve(coop, ada, withdrawal))
        coop.do(ada, c("savings.deposit", ada, book, 182_500_00))
    coop.wait(7 * DAY)
    for receipt in receipts:
        coop.do(ada, withdrawal)
        reverse(coop, receipt)
    coop.do(ada, c("savings.close", ada, book))


def test_interest_that_a_reversal_gives_back_ends_at_the_payment_limit(coop):
    amounts = c("controls.set_amounts", 1, 100_00, 25_000_00, 150_00, 250_000_00, 500_000_00)
    assert coop.resolve(amounts)[1] == 0
    draw_the_same_savings(coop, 4)
    # At 2 %, the money earns 70.00 in the week. The limit has room for two more such weeks.
    assert (total(coop, Chart.INTEREST_COST), read_sum(coop, DutyKind.PAYMENT)) == (210_00, 140_00)
    assert [row.reason for _, row in MOVED_DATES.scan(View(coop.state))] == [Reason.INTEREST_LIMIT] * 2


def lend(coop):
    coop.product = offer_product(coop)
    return borrow(coop, 200_000_00)


def repay_at_the_counter(coop, loan):
    return serve(coop, coop.borrower, c("lending.repay", coop.borrower, loan, 200_000_00))


def repay_with_false_cash(coop, loan):
    parts = ((Target.LOAN, loan, 200_000_00),)
    slip = (coop.till, coop.borrower, 1, 200_000_00, coop.ref(), parts, coop.today)
    coop.do(coop.till, c("teller.enter_paper_deposit", *slip), beside=[coop.manager])
    return newest(coop)


@pytest.mark.parametrize("repay", [repay_at_the_counter, repay_with_false_cash])
def test_reversals_lend_again_only_up_to_the_review_limit(coop, repay):
    withdraw(coop, 200_000_00)
    loan = lend(coop)
    for _ in range(2):
        reverse(coop, repay(coop, loan))
    request, refusal = coop.file(coop.till, [coop.manager], reversal(coop, repay(coop, loan)))
    assert refusal and read_sum(coop, DutyKind.CASH_BANKED) == 400_000_00
    assert coop.approve(coop.supervisor, request).results == (0,)
    assert get_state(View(coop.state), loan).principal_out == 200_000_00


def test_each_reversal_of_a_transaction_counts_only_its_own_repayment(coop):
    loan = lend(coop)
    repayment = c("lending.repay", coop.borrower, loan, 1_000_00)
    receipts = [serve(coop, coop.borrower, repayment) for _ in range(2)]
    calls = [reversal(coop, one) for one in (*receipts, transfer(coop, 5_000_00))]
    assert coop.file(coop.till, [coop.manager], *calls)[1] == 0
    assert read_sum(coop, DutyKind.CASH_BANKED) == 2_000_00
