"""savings, since version 2: a term binds both sides, and the books know it every day."""

from fractions import Fraction
from random import Random

import pytest

from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.savings import records as s
from protocol.contracts.savings.methods import lock, seize
from protocol.contracts.savings.records import ProductKind
from protocol.vm.program import literal
from protocol.vm.view import View
from tests.protocol.calls import savings
from tests.protocol.contracts.coop_world import check_books
from tests.protocol.contracts.savings_world import YEAR, Bank
from tests.protocol.ledger_world import ALICE, BOB, COOP, CURRENT


def set_rates(bank: Bank, *rates: int) -> None:
    bank.gov(savings.set_rates(product=1, rates=literal(rates)))


@pytest.mark.parametrize(
    ("taken", "rate", "days", "back"),
    [
        ("never", 20_000, YEAR, 102_022),
        ("before", 20_000, YEAR, 110_000),
        ("while it runs", 20_000, YEAR, 110_000),
        ("before", 200_000, YEAR, 110_000),
        ("before", 20_000, 2 * YEAR, 112_000),
        ("before", 20_000, 73, 101_000),
    ],
)
def test_a_deposit_keeps_its_rate_for_its_term(taken: str, rate: int, days: int, back: int) -> None:
    versions = CURRENT if taken == "before" else {"savings": 1}
    bank = Bank(versions=versions, kind=ProductKind.FOR_A_TERM, term_days=YEAR, break_bp=5_000)
    account = bank.open(ALICE, 100_000)
    bank.days(1)
    if taken == "while it runs":
        bank.upgrade("savings")
    set_rates(bank, rate)
    bank.days(days - 1, days - 1)
    assert bank.do(ALICE, savings.end_term(ALICE, account)) == (back,)
    assert bank.exact_total() == 0
    check_books(bank)


def test_money_on_demand_follows_the_rate() -> None:
    bank = Bank()
    account = bank.open(ALICE, 100_000)
    set_rates(bank, 20_000)
    bank.days(73, 73)
    assert bank.do(ALICE, savings.close(ALICE, account)) == (100_400,)


@pytest.mark.parametrize("seed", range(8))
def test_accounts_and_books_agree_with_a_plain_model(seed: int) -> None:
    """Deposits are opened, seized and ended while rates change, also within one day."""
    chance, rates, term, floor, today = Random(seed), (100_000, 150_000), 12, 5_000, 0
    bank = Bank(rates, kind=ProductKind.FOR_A_TERM, term_days=term, floors=(0, floor))
    promised: dict[int, tuple[tuple[int, int], int]] = {}
    earned: dict[int, Fraction] = {}
    for _ in range(70):
        step = chance.choice(("open", "open", "rates", "rates", "seize", "end", "wait", "wait"))
        if step == "open" and len(earned) < s.ACCOUNTS_MAX:
            number = bank.open(ALICE, chance.randrange(1_000, 20_000))
            promised[number], earned[number] = (rates, today + term), Fraction()
        elif step == "rates":
            rates = (chance.randrange(900_000), chance.randrange(900_000))
            set_rates(bank, *rates)
        elif step == "seize" and earned:
            number = chance.choice(list(earned))
            part = bank.balance(number) // 3
            with bank.open_context() as ctx:
                lock(ctx, number, part)
                seize(
                    ctx,
                    number,
                    part,
                    account_key(BOB.address, Chart.FREE_BALANCE, COOP),
                    PostingCode.SAVINGS_OUT,
                )
        elif step == "end" and earned:
            number = chance.choice(list(earned))
            back = bank.balance(number) + round(earned.pop(number))
            assert bank.do(ALICE, savings.end_term(ALICE, number)) == (back,)
        elif step == "wait":
            days = chance.choice((1, 1, 2, 7))
            bank.run(seconds=60)  # the daily job is due a minute after midnight
            bank.days(days, days)
            for number in earned:
                (own, matures), balance = promised[number], bank.balance(number)
                for day in range(today, today + days):
                    low, high = own if day < matures else rates
                    weight = min(balance, floor) * low + max(balance - floor, 0) * high
                    earned[number] += Fraction(weight, YEAR * 1_000_000)
                shown = bank.ask("savings", "account", number)
                assert shown.interest == round(earned[number])
            today += days
            assert bank.exact_total() == sum(earned.values())
    bank.days(term, term)
    assert not list(s.MATURING.scan(View(bank.state)))
    check_books(bank)
