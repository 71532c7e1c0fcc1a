"""Paper receipts, and the reversal of every kind of receipt, under the default controls."""

import pytest

from protocol.contracts.allocation import Target
from protocol.contracts.assets.errors import AssetsError
from protocol.contracts.assets.receipts import count_receipts
from protocol.contracts.charging.records import Occasion
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.controls.reversal_holds import ReversalError
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.lending.records import get_state
from protocol.contracts.member_claims import count_claim
from protocol.contracts.teller.errors import ReceiptError, TellerError
from protocol.contracts.teller.records import DEBIT_LEGS_MAX, PAPER_DAYS_MAX
from protocol.contracts.treasury.cut_off import CUT_OFF
from protocol.errors import Code
from protocol.money import days_from_date
from protocol.vm.program import TAG_RESULT, acted_by
from protocol.vm.view import View
from tests.bench.gas_cases import by_both, keep_gas_case
from tests.protocol.calls import teller
from tests.protocol.contracts.charges.charging import PAY_OUT_PRICE, balance, decide, make, total_of
from tests.protocol.contracts.controls.letters import give_letter
from tests.protocol.contracts.controls.office import TILL2, open_office
from tests.protocol.founded import DAY, DOC, c

SAVINGS_BOOK = 3


class Desk:
    """Ada has 10,000 in her current account and 73,000 in a savings book. The till holds the 73,000."""

    def __init__(self, day=0):
        self.coop = coop = open_office()
        self.ada, self.bo = coop.members[20:22]
        coop.wait(max(day - coop.today, 0) * DAY)
        coop.bring_cash(coop.till, self.ada, 73_000_00)
        self.book = coop.do(self.ada, c("savings.open", self.ada, SAVINGS_BOOK, 73_000_00))
        self.letter = give_letter(coop, self.ada)
        self.numbering = c("teller.issue_receipt", coop.till, self.ada, 1)

    def serve(self, *calls, by_teller=()):
        """Run Ada's calls with her letter, and then the teller's; returns the ledger's receipt."""
        coop = self.coop
        people = sorted((self.letter, coop.till), key=lambda one: one.address)
        own = people.index(self.letter)
        calls = [
            *[acted_by(own, one) for one in calls],
            *[acted_by(1 - own, one) for one in (*by_teller, self.numbering)],
        ]
        return coop.run(coop.tx(*calls, actors=people, payer=1 - own, gas=300_000)).receipts[0]

    def draw(self, amount):
        return c("savings.withdraw", self.ada, self.book, amount)

    def withdraw(self, amount, charges=0):
        request = c("assets.cash_out_with_charges", self.ada, self.coop.till, 1, amount, b"W", charges)
        pay = (*c("assets.confirm_cash", 1)[:3], ((TAG_RESULT, 1),))
        return self.serve(self.draw(amount + charges), request, by_teller=[pay])

    def paper_in(self, amount, days_ago, parts=(), slip=b"P1"):
        coop = self.coop
        return c(
            "teller.enter_paper_deposit", coop.till, self.ada, 1, amount, slip, parts, coop.today - days_ago
        )

    def paper_out(self, amount, days_ago, slip=b"P2"):
        coop = self.coop
        return c(
            "teller.enter_paper_withdrawal",
            coop.till,
            self.ada,
            1,
            amount,
            slip,
            self.book,
            coop.today - days_ago,
        )

    def reversal(self, back=0):
        return c("teller.reverse", self.coop.till, 1, self.count_receipts() - back, "A mistake")

    def count_receipts(self):
        return count_receipts(View(self.coop.state), self.coop.till.address, 1)

    def confirm(self, call):
        assert self.coop.file(self.coop.till, [self.coop.manager], call)[1] == 0

    def borrow(self):
        coop, ada = self.coop, self.ada
        loan = coop.do(ada, c("lending.apply", ada, 1, 5_000_00, 5, 600_000_00, ""))
        coop.do(ada, c("lending.decide", loan))
        offer = coop.ask("lending", "offer", loan, coop.today)
        coop.do(ada, c("lending.accept", ada, loan, offer.terms_hash, offer.annual_ppm))
        return loan, offer.rows[0]

    def read(self):
        """Return Ada's current account, all savings and all cash."""
        return (
            balance(self.coop, self.ada),
            total_of(self.coop, Chart.SAVINGS),
            total_of(self.coop, Chart.CASH),
        )

    def read_interest(self):
        """Close the savings book, and return what its interest has cost in all."""
        self.coop.do(self.ada, c("savings.close", self.ada, self.book))
        return total_of(self.coop, Chart.INTEREST_COST)


@pytest.fixture
def desk():
    return Desk(days_from_date(2026, 3, 2))


def test_s3_paper_receipts_earn_and_lose_interest_from_the_day_of_their_slips(desk):
    desk.coop.wait(10 * DAY)
    desk.confirm(desk.paper_in(36_500_00, 5, ((Target.SAVINGS, desk.book, 36_500_00),)))
    desk.confirm(desk.paper_out(18_250_00, 2))
    assert desk.read() == (10_000_00, 91_250_00, 91_250_00)
    assert desk.read_interest() == 10 * 4_00 + 5 * 2_00 - 2 * 1_00  # At 2 %, 36,500 earn 2.00 a day.


def test_s3_an_instalment_paid_on_paper_on_its_due_day_costs_no_penalty(desk):
    coop, (loan, first) = desk.coop, desk.borrow()
    coop.do(desk.ada, c("assets.transfer", desk.ada, desk.bo, 1, balance(coop, desk.ada), None))
    coop.wait((first.due_day + 12 - coop.today) * DAY)
    desk.confirm(desk.paper_in(first.principal + first.interest, 12))
    state = get_state(View(coop.state), loan)
    assert (state.principal_out, state.penalty_charged) == (5_000_00 - first.principal, 0)


def test_s3_slips_of_31_december_and_their_reversals_count_for_the_old_year():
    desk = Desk(days_from_date(2026, 12, 30))
    desk.coop.wait(3 * DAY)

    def read_cut_off():
        sums = dict.fromkeys((Chart.CASH, Chart.FREE_BALANCE, Chart.SAVINGS), 0)
        for key, row in CUT_OFF.scan(View(desk.coop.state), 2026):
            if (account_class := int.from_bytes(CUT_OFF.parts(key)[1][20:22], "big")) in sums:
                sums[account_class] += row.balance
        return list(sums.values())

    desk.confirm(desk.paper_in(7_000_00, 2))
    desk.confirm(desk.paper_out(2_000_00, 2))
    assert read_cut_off() == [5_000_00, -7_000_00, 2_000_00]
    desk.confirm(desk.reversal(back=1))
    desk.confirm(desk.reversal())
    assert read_cut_off() == [0, 0, 0]


@pytest.mark.parametrize("enter", [Desk.paper_in, Desk.paper_out])
def test_a_paper_receipt_needs_a_second_officer_a_recent_day_and_a_new_slip(desk, enter):
    coop = desk.coop
    coop.wait(PAPER_DAYS_MAX * DAY)

    def send(days_ago, *others):
        return coop.send(coop.till, enter(desk, 500_00, days_ago), beside=others).code

    assert send(1) == send(1, TILL2) == send(1, desk.ada) == ControlsError.SIGNATURES
    assert send(-1, coop.manager) == send(PAPER_DAYS_MAX + 1, coop.manager) == ReceiptError.SLIP_DAY
    terms, day = (coop.till, desk.ada, 1, 500_00, b"G"), coop.today - 2
    keep_gas_case(coop, by_both(coop.till, coop.manager, teller.enter_paper_deposit(*terms, (0,), day)))
    keep_gas_case(
        coop, by_both(coop.till, coop.manager, teller.enter_paper_withdrawal(*terms, desk.book, day))
    )
    assert send(PAPER_DAYS_MAX, coop.manager) == 0
    assert send(1, coop.manager) == AssetsError.REF_USED


def test_two_officers_enter_paper_withdrawals_only_up_to_the_payment_limit(desk):
    coop = desk.coop
    desk.confirm(desk.paper_out(50_000_00, 0))
    more = desk.paper_out(1, 0, b"P3")
    assert coop.send(coop.till, more, beside=[coop.manager]).code == ControlsError.SIGNATURES
    coop.do(coop.till, more, beside=[coop.manager, coop.directors[0]])


def test_no_paper_withdrawal_is_entered_for_a_member_who_is_reported_dead(desk):
    coop = desk.coop
    coop.checked(coop.registrar, c("members.report_death", coop.number[desk.ada], DOC))
    assert coop.request(coop.till, desk.paper_out(500_00, 0)).code == ReceiptError.ABSENT_MEMBER


def test_s7_a_reversed_withdrawal_returns_to_savings_with_its_charge_and_its_interest(desk):
    coop, last = desk.coop, desk.count_receipts()
    decide(coop, Occasion.CASH_OUT, PAY_OUT_PRICE)
    assert desk.withdraw(21_000_00, 241_50).results[-1] == last + 1
    assert desk.read() == (10_000_00, 51_758_50, 52_000_00)
    coop.wait(4 * DAY)
    request, _ = coop.file(coop.till, (), desk.reversal())
    assert coop.request(TILL2, desk.reversal()).code == ReversalError.REVERSAL_FILED
    assert coop.approve(coop.manager, request).code == 0
    assert desk.read() == (10_000_00, 73_000_00, 73_000_00)
    assert total_of(coop, Chart.FEE_INCOME) == total_of(coop, Chart.TAX_PAYABLE) == 0
    assert coop.request(coop.till, desk.reversal()).code == TellerError.UNDONE
    assert desk.read_interest() == 4 * 4_00


def test_a_reversed_withdrawal_stays_within_the_till_limit(desk):
    assert desk.withdraw(20_000_00).is_ok
    desk.coop.wait(DAY)
    desk.coop.bring_cash(desk.coop.till, desk.bo, 177_000_01)
    assert desk.coop.request(desk.coop.till, desk.reversal(back=1)).code == AssetsError.FLOAT_LIMIT


def test_s7_shares_of_the_wrong_member_are_taken_back(desk):
    coop, capital = desk.coop, total_of(desk.coop, Chart.SHARE_CAPITAL)
    coop.do(
        coop.till,
        c("teller.deposit", coop.till, desk.bo, 1, 10_000_00, b"", ((Target.SHARES, 1, 10_000_00),)),
    )
    assert total_of(coop, Chart.SHARE_CAPITAL) == capital + 10_000_00
    desk.confirm(desk.reversal())
    assert (total_of(coop, Chart.SHARE_CAPITAL), balance(coop, desk.bo)) == (capital, 10_000_00)


@pytest.mark.parametrize("target", ["current", "savings", "shares", "loan", "member"])
def test_s7_a_transfer_is_reversed_wherever_it_went(desk, target):
    coop, ada, (loan, _) = desk.coop, desk.ada, desk.borrow()
    calls = {
        "current": [],
        "savings": [c("savings.open", ada, 1, 2_200_00)],
        "shares": [c("shares.pay_instalment", ada, 1, 2_200_00)],
        "loan": [c("lending.repay", ada, loan, 2_200_00)],
        "member": [c("assets.transfer", ada, desk.bo, 1, 2_200_00, None)],
    }
    assert desk.serve(desk.draw(2_200_00), *calls[target]).code == 0
    coop.wait(DAY)
    desk.confirm(desk.reversal())
    assert desk.read() == (14_950_00, 73_000_00, 73_000_00)
    assert coop.do(ada, desk.draw(1)) == 72_999_99
    assert (balance(coop, desk.bo), total_of(coop, Chart.ESCROW)) == (10_000_00, 0)


def test_the_payee_owes_what_is_spent_of_a_reversed_transfer_and_the_rest_is_held(desk):
    coop, bo = desk.coop, desk.bo
    transfer = c("assets.transfer", desk.ada, bo, 1, 8_000_00, None)
    keep_gas_case(
        coop,
        by_both(coop.till, desk.ada, acted_by(1, transfer), teller.issue_receipt(coop.till, desk.ada, 1)),
    )
    assert desk.serve(transfer).code == 0
    coop.do(bo, c("assets.transfer", bo, coop.members[22], 1, 15_000_00, None))
    request, _ = coop.file(coop.till, (), desk.reversal())
    assert coop.send(bo, c("assets.transfer", bo, coop.members[22], 1, 1, None)).code == Code.FUNDS
    assert coop.approve(coop.manager, request).code == 0
    assert (balance(coop, desk.ada), count_claim(View(coop.state), bo.address, 1)) == (10_000_00, 5_000_00)


def test_a_receipt_covers_exactly_one_debit_of_its_own_transaction(desk):
    coop, pay = desk.coop, c("assets.transfer", desk.ada, desk.bo, 1, 100_00, None)
    deposit = c("teller.deposit", coop.till, desk.ada, 1, 100_00, b"", ())
    coop.wait(DAY)
    in_one_block = coop.run(coop.tx(pay, actors=(desk.ada,)), coop.tx(desk.numbering, actors=(coop.till,)))
    refused = [
        in_one_block.receipts[1],
        desk.serve(),
        desk.serve(pay, pay),
        desk.serve(pay, by_teller=[desk.numbering]),
        desk.serve(pay, by_teller=[deposit]),
    ]
    assert {one.code for one in refused} == {ReceiptError.NOT_ONE_DEBIT}


def test_a_receipt_has_room_for_fifteen_taxed_charges(desk):
    coop, count = desk.coop, (DEBIT_LEGS_MAX - 2) // 2
    coop.checked(
        coop.directors[0], *[make(Occasion.CASH_OUT, PAY_OUT_PRICE, name=f"C{n}") for n in range(count)]
    )
    assert desk.withdraw(100_00, count * 34_50).is_ok
    decide(coop, Occasion.CASH_OUT)
    assert desk.withdraw(100_00, count * 34_50 + 50_00).code == ReceiptError.NOT_ONE_DEBIT
