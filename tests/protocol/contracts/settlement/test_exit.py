"""The settlement of a member who leaves."""

from node.backoffice.terms.products import SAVINGS
from protocol.contracts.charging.errors import ChargesError
from protocol.contracts.charging.records import Occasion, Price
from protocol.contracts.lending.records import LoanStatus
from protocol.contracts.members.errors import MembersError
from protocol.contracts.members.methods import expel
from protocol.contracts.members.records import MemberStatus
from protocol.contracts.savings.records import ACCOUNTS_MAX
from protocol.contracts.settlement.errors import SettlementError
from protocol.errors import Code
from protocol.vm.context import Context, Environment
from protocol.vm.view import View
from tests.bench.gas_cases import by, keep_gas_case
from tests.protocol.calls import settlement
from tests.protocol.contracts.charges.charging import decide
from tests.protocol.contracts.settlement.leavers import (
    BOOK,
    DEPOSITS,
    NOTICE_BOOK,
    TERM_DEPOSIT,
    apply,
    balance,
    borrow,
    locked,
    offer,
    offer_loan,
    open_sacco,
    pay_off,
    plan,
    save,
    set_balance,
    status,
)
from tests.protocol.contracts.teller import counter
from tests.protocol.founded import DAY, DOC, c


def resign(coop, who, days=60):
    coop.do(who, c("members.exit", who))
    coop.wait(days * DAY)


def settle(coop, who, charge=0):
    return coop.send(who, c("settlement.settle", who, ((1, charge),) if charge else ()))


def test_the_worked_example():
    coop, ada, bo, _ = open_sacco()
    decide(coop, Occasion.EXIT, Price(amount=500_00))
    account = save(coop, ada, 100_000_00)
    save(coop, bo, 5_000_00)
    own, other = (
        borrow(coop, ada, 62_400_00),
        borrow(coop, bo, 15_000_00, guarantees=[(ada, account, 15_000_00)]),
    )
    set_balance(coop, ada, 0)
    shown = plan(coop, ada)
    assert (shown.savings, shown.loans, shown.exit_charge) == (100_000_00, 62_400_00, 500_00)
    assert (shown.guaranteed, shown.free, shown.shortfall) == (15_000_00, 22_100_00, 0)
    assert settle(coop, ada, 500_00).code == SettlementError.STANDING
    resign(coop, ada, days=59)
    assert coop.ask("settlement", "plan", coop.number[ada]).from_day == coop.today + 1
    assert settle(coop, ada, 500_00).code == SettlementError.NOTICE
    coop.wait(DAY)
    assert settle(coop, ada).code == ChargesError.NOT_ACCEPTED

    assert settle(coop, ada, 500_00).results == (False,)
    assert coop.ask("lending", "loan", own).status == LoanStatus.CLOSED
    assert (balance(coop, ada), locked(coop, account)) == (22_100_00, 15_000_00)
    assert settle(coop, ada).code == 0 and balance(coop, ada) == 22_100_00  # nothing is charged twice

    coop.wait(2 * DAY)
    assert balance(coop, ada) == 22_100_00 + 5 * coop.share  # the shares, from their own queue
    pay_off(coop, bo, other)
    assert settle(coop, ada).results == (True,)
    assert (balance(coop, ada), status(coop, ada)) == (37_100_00 + 5 * coop.share, MemberStatus.EXITED)


def test_a_guarantee_that_was_replaced_locks_nothing():
    coop, ada, bo, cy = open_sacco()
    own, new = save(coop, ada, 3_000_00), save(coop, cy, 3_000_00)
    save(coop, bo, 1_000_00)
    loan = borrow(coop, bo, 3_000_00, guarantees=[(ada, own, 2_000_00)])
    resign(coop, ada)
    coop.do(cy, c("security.offer_guarantee", cy, loan, new, 2_000_00))
    coop.do(ada, c("security.substitute", ada, loan, coop.number[cy]))
    assert settle(coop, ada).code == 0 and balance(coop, ada) == 3_000_00


def test_the_plan_is_what_is_paid_with_interest_tax_and_a_running_loan():
    coop, ada, bo, _ = open_sacco()
    taxed = offer(coop, SAVINGS, like="deposits", name="Taxed", tax="15 %")
    accounts = [save(coop, ada, 4_000_00, product) for product in (taxed, BOOK, NOTICE_BOOK, TERM_DEPOSIT)]
    save(coop, ada, 2_000_00)
    borrow(coop, ada, 6_000_00, offer_loan(coop), rows=12)
    waiting, other = apply(coop, ada, 500_00), apply(coop, bo, 500_00)
    coop.do(ada, c("security.offer_guarantee", ada, other, accounts[0], 100_00))
    set_balance(coop, ada, 10_00)
    resign(coop, ada)
    shown = plan(coop, ada)
    assert shown.interest > 0 and shown.loans > 6_000_00
    assert (shown.savings // 100_00, shown.guaranteed, shown.term_deposits) == (140, 0, 4_000_00)
    keep_gas_case(coop, by(ada, settlement.settle(ada, charges=(0,))))
    assert settle(coop, ada).code == 0 and balance(coop, ada) == shown.free
    assert [one.account for one in coop.ask("savings", "accounts", coop.number[ada])] == accounts[-1:]
    assert coop.ask("lending", "loan", waiting).status == LoanStatus.WITHDRAWN
    assert coop.ask("security", "given", coop.number[ada]) == ()


def test_a_member_with_as_many_accounts_as_there_can_be_is_settled_in_one_call():
    coop, ada, *_ = open_sacco()
    set_balance(coop, ada, ACCOUNTS_MAX * 100_00)
    coop.do(ada, *[c("savings.open", ada, DEPOSITS, 100_00)] * ACCOUNTS_MAX)
    resign(coop, ada)
    free, receipt = plan(coop, ada).free, settle(coop, ada)
    assert receipt.gas < 250_000 and balance(coop, ada) == free > ACCOUNTS_MAX * 100_00


def test_debts_beyond_the_savings_change_nothing_until_the_difference_is_paid_in():
    coop, ada, *_ = open_sacco()
    account = save(coop, ada, 1_000_00)
    borrow(coop, ada, 3_000_00)
    set_balance(coop, ada, 1_999_99)
    resign(coop, ada)
    refused = settle(coop, ada)
    assert (refused.code, refused.reason.limit, refused.reason.actual) == (
        SettlementError.SHORTFALL,
        3_000_00,
        2_999_99,
    )
    assert (plan(coop, ada).shortfall, locked(coop, account)) == (1, 1_000_00)
    set_balance(coop, ada, 2_000_00)
    assert settle(coop, ada).code == 0 and balance(coop, ada) == 0


def test_a_charged_off_loan_and_unpaid_charges_are_paid():
    coop, ada, *_ = open_sacco()
    keys = {"rate": "0 %", "penalty_rate": "0 %", "savings_multiple": "0 %", "lock_savings": False}
    product = offer_loan(coop, **keys, enforced_after="0 days", written_off_after="366 days")
    loan = borrow(coop, ada, 1_000_00, product)
    set_balance(coop, ada, 0)
    decide(coop, Occasion.MONTH, Price(amount=50_00))
    coop.wait(70 * DAY)
    resign(coop, ada, days=330)
    set_balance(coop, ada, 9_000_00)  # had she held it earlier, set-off would have taken it
    shown = plan(coop, ada)
    assert coop.ask("lending", "loan", loan).status == LoanStatus.CHARGED_OFF
    assert shown.loans == 1_000_00 and shown.owed_charges > 0
    assert settle(coop, ada).code == 0 and balance(coop, ada) == shown.free
    assert coop.ask("lending", "loan", loan).status == LoanStatus.RECOVERED
    assert plan(coop, ada).owed_charges == 0


def test_leaving_does_not_jump_the_withdrawal_queue():
    coop, ada, *_ = open_sacco()
    tight = offer(coop, SAVINGS, like="deposits", name="Tight", rate="0 %", reserve="99 %", daily_free="0")
    account = save(coop, ada, 80_000_00, tight)
    for who in coop.members[21:25]:
        keys = {"savings_multiple": "0 %", "lock_savings": False, "every": "12 months"}
        borrow(coop, who, 60_000_00, offer_loan(coop, **keys))
    resign(coop, ada)
    assert settle(coop, ada).code == 0
    assert (balance(coop, ada), coop.ask("savings", "account", account).waiting) == (0, 80_000_00)


def test_an_expelled_member_waits_for_the_same_notice():
    coop, ada, *_ = open_sacco()
    save(coop, ada, 1_000_00)
    coop.checked(coop.directors[-1], c("members.announce_expulsion", coop.number[ada], DOC))
    coop.wait(14 * DAY)
    view, by_vote = View(coop.state), Environment(coop.time, coop.today, coop.height, 0, DOC, (), "gov")
    expel(Context(view, coop.running, by_vote, coop.running.by_name["members"], None), coop.number[ada])
    coop.write(view.collect_writes())
    assert (status(coop, ada), settle(coop, ada).code) == (MemberStatus.EXPELLED, SettlementError.NOTICE)
    coop.wait(60 * DAY)
    assert settle(coop, ada).code == 0 and balance(coop, ada) == 1_000_00


def test_a_member_cannot_leave_around_the_exit_charge():
    coop, ada, *_ = open_sacco()
    coop.do(ada, c("members.exit", ada), c("shares.request", ada, 1, 5))
    coop.wait(2 * DAY)
    leave = c("members.leave", coop.number[ada])
    assert coop.fork().send(ada, leave).code == 0
    decide(coop, Occasion.EXIT, Price(amount=500_00))
    assert coop.send(ada, leave).code == MembersError.OBLIGED
    assert settle(coop, ada, 500_00).results == (True,)


def test_nobody_settles_for_a_living_member():
    coop, ada, *_ = open_sacco()
    resign(coop, ada)
    assert coop.send(coop.directors[0], c("settlement.settle", ada, ())).code == Code.POLICY_UNMET


def test_a_reversed_deposit_is_repaid_and_a_former_member_withdraws_the_rest():
    coop, ada, *_ = open_sacco()
    save(coop, ada, 3_000_00)
    resign(coop, ada)
    receipt, _ = counter.take(coop, ada, 700_00)
    counter.spend(coop, ada)
    counter.reverse(coop, receipt)
    assert (plan(coop, ada).reversals, settle(coop, ada).code) == (700_00, 0)
    assert (counter.owed(coop, ada), balance(coop, ada)) == (0, 2_300_00)
    coop.wait(2 * DAY)
    assert settle(coop, ada).results == (True,)
    coop.checked(coop.till, c("assets.draw", coop.till, coop.bank, 1, 700_00, b"float"))
    hold = coop.do(ada, c("assets.cash_out", ada, coop.till, 1, 700_00, b"last"))
    coop.do(coop.till, c("assets.confirm_cash", hold))


def test_a_grant_can_neither_settle_nor_nominate():
    coop, ada, bo, _ = open_sacco()
    resign(coop, ada)
    for call in (c("settlement.settle", ada, ()), c("settlement.nominate", ada, DOC)):
        grant = coop.do(ada, c("grants.create", ada, bo, (call[:2],), (), (), None, 0, (1, 1, 0), 0))
        refused = coop.send(bo, (*call[:2], (0, grant), call[3]))
        assert (refused.code, refused.reason.rule) == (Code.POLICY_UNMET, "settlement.signs_itself")
