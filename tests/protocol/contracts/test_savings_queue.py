"""The withdrawal queue reserves only its total, and each night pays everybody in it the same fraction."""

from protocol.contracts.lending.errors import LendingError
from protocol.contracts.savings import exits
from protocol.contracts.savings.errors import SavingsError
from protocol.contracts.savings.records import EXITS
from protocol.params import JOB_GAS_MAX
from protocol.vm.view import View
from tests.bench.gas_cases import keep_gas_case
from tests.protocol.calls import ledger, lending, registry, savings
from tests.protocol.contracts.coop_world import DAY, check_books
from tests.protocol.contracts.lending_world import Lender
from tests.protocol.contracts.savings_world import Bank, product
from tests.protocol.contracts.test_deferrals import as_job, pass_night
from tests.protocol.ledger_world import ALICE, BOB, CAROL, COOP, CURRENT, TILL, person

TERMS = {"rates": (0,), "reserve_bp": 2_000, "daily_free": 50}
"""With a reserve of a fifth, (5 * liquid - savings) / 4 may leave."""


def set_budget(bank, budget):
    """Move cash in or out as an expense, so that exactly so much may leave savings."""
    view, (cash, expense) = View(bank.state), [(0, TILL.address, one, COOP, 0) for one in (1020, 5020)]
    liquid = exits.compute_budget(view, COOP, 0)
    saved = sum(
        bank.ask("savings", "total", one.product).balances[0] for one in bank.ask("savings", "products")
    )
    more, rest = divmod(4 * budget + saved - 5 * liquid, 5)
    assert not rest and liquid
    bank.gov(ledger.leg(*((cash, expense) if more > 0 else (expense, cash)), abs(more), 0, 1, b""))


def save_thousands(bank):
    """Return the bank after Alice, Bob and Carol have saved 1,000 each, in accounts 1 to 3."""
    bank.gov(ledger.open((0, TILL.address, 5020, COOP, 0), None))
    for who in (ALICE, BOB, CAROL):
        bank.do(who, savings.open(who, 1, 1_000))
    bank.run(seconds=3_600)  # The world begins at midnight, before the time of the daily run.
    return bank


def make_bank(budget, versions=CURRENT):
    bank = save_thousands(Bank(money=1_000, versions=versions, **TERMS))
    set_budget(bank, budget)
    return bank


def queue(bank, who, account, amount):
    return bank.do(who, savings.queue_exit(who, account, amount))[0]


def count_waiting(bank):
    waiting = bank.ask("savings", "liquidity", 1).waiting
    assert waiting == sum(row.amount for _, row in EXITS.scan(View(bank.state), COOP))
    return waiting


def list_free(bank):
    return [bank.free(who) for who in (ALICE, BOB, CAROL)]


def test_a_covered_request_is_paid_at_once_and_limits_nobody():
    bank = make_bank(1_000)
    assert (queue(bank, ALICE, 1, 1), count_waiting(bank)) == (0, 0)
    bank.do(BOB, savings.withdraw(BOB, 2, 999))
    assert (queue(bank, CAROL, 3, 1), list_free(bank)) == (1, [1, 999, 0])
    check_books(bank)


def test_only_what_is_liquid_beyond_the_queue_can_be_withdrawn():
    bank = make_bank(100)
    assert queue(bank, ALICE, 1, 600) == 600
    assert bank.code(BOB, savings.withdraw(BOB, 2, 100)) == SavingsError.LIQUIDITY
    assert queue(bank, CAROL, 3, 100) == 100
    set_budget(bank, 1_000)
    assert bank.code(BOB, savings.withdraw(BOB, 2, 301)) == SavingsError.LIQUIDITY
    assert (queue(bank, BOB, 2, 301), queue(bank, BOB, 2, 300), count_waiting(bank)) == (301, 0, 700)
    assert list_free(bank) == [0, 300, 0]
    pass_night(bank)
    assert (list_free(bank), count_waiting(bank)) == ([600, 300, 100], 0)
    check_books(bank)


def test_a_request_passes_neither_a_pause_nor_the_minimum_balance():
    bank = save_thousands(Bank(money=1_000, minimum=100, **TERMS))
    assert bank.code(ALICE, savings.queue_exit(ALICE, 1, 901)) == SavingsError.BELOW_MINIMUM
    bank.gov(registry.pause(*savings.withdraw.key, DAY))
    assert (queue(bank, ALICE, 1, 900), bank.free(ALICE)) == (900, 0)


def test_a_loan_leaves_enough_for_the_queue_whatever_its_own_reserve():
    bank = Lender(money=1_000, principal_min=1)
    bank.gov(product(**TERMS))
    set_budget(save_thousands(bank), 100)
    queue(bank, BOB, 2, 600)
    loan = bank.ask_for(ALICE, 800, 4)
    bank.do(ALICE, lending.decide(loan))
    accept = lending.accept(ALICE, loan, *bank.terms(loan))
    set_budget(bank, 1_595)  # 1,876 are liquid. Bob's 600 and a fifth of the other 2,400 leave 796.
    assert bank.code(ALICE, accept) == LendingError.NO_FUNDS
    set_budget(bank, 1_600)
    bank.do(ALICE, accept)
    pass_night(bank)
    assert bank.free(BOB) == 600


def test_one_night_pays_one_request_more_than_a_run_takes_in_equal_fractions():
    bank = Bank(money=1_000, **TERMS)
    bank.gov(ledger.open((0, TILL.address, 5020, COOP, 0), None))
    savers = [person(f"saver {n}") for n in range(7)]
    for who in savers:
        bank.join(who, 15_000)
    owners = [savers[n % 7] for n in range(exits.EXITS_PER_RUN_MAX + 1)]
    accounts = [bank.open(who, 1_000) for who in owners]
    set_budget(bank, 0)
    for who, account in zip(owners, accounts, strict=True):
        queue(bank, who, account, 400)
    set_budget(bank, 100 * len(accounts))
    pass_night(bank)
    assert {bank.balance(account) for account in accounts} == {900}
    set_budget(bank, 300 * len(accounts))
    pass_night(bank)
    assert ({bank.balance(account) for account in accounts}, count_waiting(bank)) == ({600}, 0)
    assert exits.EXITS_GAS + exits.EXIT_GAS_MAX < JOB_GAS_MAX


def test_a_request_that_grows_or_arrives_during_the_night_takes_nothing_from_the_others(monkeypatch):
    monkeypatch.setattr(exits, "EXITS_PER_RUN_MAX", 1)
    bank = Bank(money=2_000, **TERMS)
    save_thousands(bank)
    late, last = bank.open(BOB, 1_000), bank.open(CAROL, 1_000)
    set_budget(bank, 0)
    for who, account in ((ALICE, 1), (BOB, 2), (CAROL, 3), (CAROL, last)):
        queue(bank, who, account, 200)
    set_budget(bank, 400)
    bank.run(seconds=DAY)
    keep_gas_case(bank, as_job(savings.pay_queue(asset=COOP)))
    bank.do(BOB, savings.queue_exit(BOB, late, 900), savings.queue_exit(BOB, late, 1_000))
    queue(bank, CAROL, last, 1_000)
    assert bank.ask("savings", "account", last).waiting == 1_000, "its turn has not come"
    while bank.run(seconds=0).job_receipts:
        pass
    assert [bank.balance(account) for account in (1, 2, 3, late, last)] == [900, 900, 900, 1_000, 900]
    assert count_waiting(bank) == 2_200
    set_budget(bank, 1_100)
    pass_night(bank)
    assert [bank.balance(account) for account in (1, 2, 3, late, last)] == [850, 850, 850, 500, 450]


def test_the_queue_and_the_interest_both_continue_after_the_same_run(monkeypatch):
    monkeypatch.setattr(exits, "EXITS_PER_RUN_MAX", 1)
    bank = Bank(money=100_000, reserve_bp=9_900, posting_months=1)
    accounts = [bank.open(who, 100_000) for who in (ALICE, BOB)]
    bank.gov(registry.pause(*savings.withdraw.key, DAY))
    for who, account in zip((ALICE, BOB), accounts, strict=True):
        queue(bank, who, account, 10)
    assert {run.code for run in bank.run(seconds=40 * DAY).job_receipts} == {0}
    assert len(bank.run(seconds=0).job_receipts) == 2


def test_a_queue_from_before_the_upgrade_keeps_its_claim():
    bank = make_bank(1_000, CURRENT | {"savings": 3})
    assert queue(bank, ALICE, 1, 600) == 600
    bank.upgrade("savings")
    assert bank.code(BOB, savings.withdraw(BOB, 2, 401)) == SavingsError.LIQUIDITY
    assert (queue(bank, BOB, 2, 800), count_waiting(bank)) == (800, 1_400)
    pass_night(bank)
    assert list_free(bank) == [1_000 * 600 // 1_400, 1_000 * 800 // 1_400, 0]
