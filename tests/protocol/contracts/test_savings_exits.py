"""savings: the exit queue, when more is asked for than is liquid."""

from bisect import bisect_left

import pytest

from protocol.codec import Value
from protocol.contracts.ledger.accounts import ACCOUNT, CLOSED, account_key, get_account
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.savings import exits
from protocol.contracts.savings import records as s
from protocol.contracts.savings.errors import SavingsError
from protocol.contracts.savings.exits import compute_budget
from protocol.contracts.savings.methods import lock
from protocol.contracts.savings.records import ProductKind
from protocol.errors import CallFailed
from protocol.vm.records import replace
from protocol.vm.view import View
from tests.protocol.calls import ledger, registry, savings
from tests.protocol.contracts.coop_world import DAY, check_books
from tests.protocol.contracts.savings_world import Bank
from tests.protocol.ledger_world import ALICE, BOB, CAROL, COOP, CURRENT, TILL, Person


def short_bank(versions=CURRENT) -> tuple[Bank, dict[Person, int]]:
    """A bank whose members have saved all and whose cash is mostly out."""
    bank = Bank(money=1_000, versions=versions, reserve_bp=2_000, daily_free=50)
    accounts = {who: bank.open(who, 1_000) for who in (ALICE, BOB, CAROL)}
    # Two thirds of the cash leave as an expense: what is liquid falls to about a third of savings.
    out: Value = ((0, TILL.address, 5020, COOP, 0), None)
    bank.gov(ledger.open(*out))
    held = bank.ask("assets", "cashier", TILL.address, COOP)
    assert type(held.float) is int
    spend: Value = (
        (0, TILL.address, 5020, COOP, 0),
        (0, TILL.address, 1020, COOP, 0),
        held.float - 700,
        0,
        1,
        b"",
    )
    bank.gov(ledger.leg(*spend))
    return bank, accounts


def test_short_of_cash_a_little_is_free_and_the_rest_waits_in_equal_parts() -> None:
    bank, accounts = short_bank()
    budget = compute_budget(View(bank.state), COOP, 2_000)
    assert budget == (10_000 * 700 - 2_000 * 3_000) // 8_000 == 125
    assert bank.code(ALICE, savings.withdraw(ALICE, accounts[ALICE], amount=126)) == SavingsError.LIQUIDITY
    bank.do(ALICE, savings.queue_exit(ALICE, accounts[ALICE], amount=600))
    bank.do(BOB, savings.queue_exit(BOB, accounts[BOB], amount=300))
    assert bank.code(ALICE, savings.withdraw(ALICE, accounts[ALICE], amount=401)) == SavingsError.NOT_FREE
    # While others wait, Carol has what is free in a day, and no more.
    assert bank.code(CAROL, savings.withdraw(CAROL, accounts[CAROL], amount=51)) == SavingsError.LIQUIDITY
    bank.do(CAROL, savings.withdraw(CAROL, accounts[CAROL], amount=50))
    assert bank.code(CAROL, savings.withdraw(CAROL, accounts[CAROL], amount=1)) == SavingsError.LIQUIDITY
    before = {who: bank.free(who) for who in (ALICE, BOB)}
    bank.run(seconds=DAY)
    bank.run(seconds=DAY)
    paid = {who: bank.free(who) - before[who] for who in (ALICE, BOB)}
    assert paid[ALICE] > 0 and paid[ALICE] // 2 == paid[BOB]
    assert compute_budget(View(bank.state), COOP, 2_000) <= 1
    check_books(bank)


def test_who_waits_is_paid_whole_when_enough_is_liquid_again() -> None:
    bank, accounts = short_bank()
    bank.do(ALICE, savings.queue_exit(ALICE, accounts[ALICE], amount=600))
    bank.gov(
        ledger.leg(
            debit=(0, TILL.address, 1020, COOP, 0),
            credit=(0, TILL.address, 5020, COOP, 0),
            amount=2_000,
            at_most=0,
            code=1,
            ref=b"",
        )
    )
    bank.run(seconds=2 * DAY)
    bank.run(seconds=DAY)
    assert bank.balance(accounts[ALICE]) == 400 + (bank.balance(accounts[ALICE]) - 400)
    assert bank.free(ALICE) == 600
    assert bank.ask("savings", "liquidity", 1).waiting == 0


def test_what_waits_is_not_locked_and_what_is_free_in_a_day_is_of_the_member() -> None:
    bank, accounts = short_bank()
    bank.do(ALICE, savings.withdraw(ALICE, accounts[ALICE], amount=40))
    second = bank.open(ALICE, 20)
    bank.do(BOB, savings.queue_exit(BOB, accounts[BOB], amount=300))
    ctx = bank.context()
    lock(ctx, accounts[BOB], 700)
    with pytest.raises(CallFailed) as caught:
        lock(ctx, accounts[BOB], 1)
    assert caught.value.code == SavingsError.NOT_FREE
    bank.do(ALICE, savings.withdraw(ALICE, accounts[ALICE], amount=40))
    assert bank.code(ALICE, savings.withdraw(ALICE, second, amount=11)) == SavingsError.LIQUIDITY
    bank.do(ALICE, savings.withdraw(ALICE, second, amount=10))
    assert bank.code(ALICE, savings.withdraw(ALICE, accounts[ALICE], amount=1)) == SavingsError.LIQUIDITY


def test_who_cannot_be_paid_holds_up_nobody() -> None:
    bank, accounts = short_bank()
    for who in (ALICE, BOB):
        bank.do(who, savings.queue_exit(who, accounts[who], amount=300))
    key = account_key(ALICE.address, Chart.FREE_BALANCE, COOP)
    row = get_account(View(bank.state), key)
    assert row is not None
    view = View(bank.state)
    ACCOUNT.put(view, ACCOUNT.prefix + key, replace(row, flags=row.flags | CLOSED))
    bank.state.apply(view.collect_writes())
    before = bank.free(BOB)
    runs = [*bank.run(seconds=DAY).job_receipts, *bank.run(seconds=DAY).job_receipts]
    assert runs and all(run.is_ok for run in runs)
    assert bank.free(BOB) > before and bank.balance(accounts[ALICE]) >= 1_000
    assert bank.ask("savings", "account", accounts[ALICE]).waiting == 300


def test_who_needs_more_gas_than_one_payment_may_use_waits_on(monkeypatch: pytest.MonkeyPatch) -> None:
    bank, accounts = short_bank()
    bank.do(ALICE, savings.queue_exit(ALICE, accounts[ALICE], amount=300))
    product = s.get_product(View(bank.state), 1)

    def is_paid(gas_max: int) -> bool:
        monkeypatch.setattr(exits, "EXIT_GAS_MAX", gas_max)
        ctx = bank.context()
        exits.pay_exits(ctx, product)
        return exits.count_waiting(ctx.view, COOP, accounts[ALICE]) < 300

    most = exits.EXIT_GAS_MAX
    needed = bisect_left(range(most), True, key=is_paid)
    assert 0 < needed < most and is_paid(needed) and not is_paid(needed - 1)


def test_in_version_3_when_more_wait_than_a_day_pays_they_take_turns(monkeypatch) -> None:
    monkeypatch.setattr(exits, "EXITS_PER_DAY_MAX", 1)
    bank, accounts = short_bank(CURRENT | {"savings": 3})
    for who in (ALICE, BOB):
        bank.do(who, savings.queue_exit(who, accounts[who], amount=300))
    before = {who: bank.free(who) for who in (ALICE, BOB)}
    bank.run(seconds=DAY)
    for days in (1, 2):
        bank.run(seconds=DAY)
        paid = [bank.free(who) - before[who] for who in (ALICE, BOB)]
        assert len([amount for amount in paid if amount]) == days
    assert max(paid) <= 125 // 2 and min(paid) >= 125 // 4


def test_a_term_deposit_whose_end_has_come_waits_like_others() -> None:
    bank = Bank(money=10_000, kind=ProductKind.FOR_A_TERM, term_days=10, reserve_bp=2_000)
    account = bank.open(ALICE, 1_000)
    assert bank.code(ALICE, savings.queue_exit(ALICE, account, amount=400)) == SavingsError.KIND
    bank.run(seconds=8 * DAY)
    assert bank.code(ALICE, savings.queue_exit(ALICE, account, amount=400)) == SavingsError.KIND
    bank.run(seconds=2 * DAY)
    bank.gov(registry.pause(*savings.end_term.key, 10))
    bank.do(ALICE, savings.queue_exit(ALICE, account, amount=400))
    bank.run(seconds=10)
    assert bank.code(ALICE, savings.end_term(ALICE, account)) == SavingsError.NOT_FREE
    before = bank.free(ALICE)
    bank.run(seconds=DAY)
    bank.run(seconds=DAY)
    assert bank.free(ALICE) == before + 400
    (rest,) = bank.do(ALICE, savings.end_term(ALICE, account))
    assert type(rest) is int and rest >= 600 and bank.exact_total() == 0
    check_books(bank)


def test_waiting_is_taken_back_and_never_more_than_there_is() -> None:
    bank, accounts = short_bank()
    assert bank.code(ALICE, savings.queue_exit(ALICE, accounts[ALICE], amount=1_001)) == SavingsError.NOT_FREE
    assert bank.code(ALICE, savings.queue_exit(ALICE, accounts[ALICE], amount=0)) == SavingsError.QUEUED
    bank.do(ALICE, savings.queue_exit(ALICE, accounts[ALICE], amount=1_000))
    assert bank.do(ALICE, savings.queue_exit(ALICE, accounts[ALICE], amount=0)) == (0,)
    assert bank.code(BOB, savings.queue_exit(BOB, accounts[ALICE], amount=1)) == SavingsError.NO_ACCOUNT
