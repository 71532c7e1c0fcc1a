"""savings: deposits, notice, terms, the exit queue, and interest that is exact to the last part."""

from fractions import Fraction
from random import Random
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from protocol.codec import Value
from protocol.contracts import sched
from protocol.contracts.ledger.accounts import account_key, get_account
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.members import records as m
from protocol.contracts.members.errors import MembersError
from protocol.contracts.members.records import MemberKind
from protocol.contracts.savings import records as s
from protocol.contracts.savings.errors import SavingsError
from protocol.contracts.savings.methods import CREDIT_ITEMS, lock, unlock
from protocol.contracts.savings.queries import AccountAnswer
from protocol.contracts.savings.rates import list_bands
from protocol.contracts.savings.records import Basis, ProductKind
from protocol.contracts.treasury.general import general_key
from protocol.contracts.treasury.taxes import TaxKind
from protocol.errors import CallFailed, Code
from protocol.finance.day_count import DayCount
from protocol.money import date_from_days, days_from_date
from protocol.transition import answer_query
from protocol.types import Seconds
from protocol.vm.records import from_value, replace
from protocol.vm.view import View
from tests.protocol.calls import members, savings
from tests.protocol.contracts.coop_world import BOARD1, DAY, HASH, REGISTRAR, check_books
from tests.protocol.contracts.savings_world import YEAR, Bank, product
from tests.protocol.ledger_world import ALICE, BOB, CAROL, COOP, Person, person

# --- money in and out


def test_money_goes_in_and_comes_back() -> None:
    bank = Bank()
    account = bank.open(ALICE, 300)
    assert bank.do(ALICE, savings.deposit(ALICE, account, amount=200)) == (500,)
    assert bank.do(ALICE, savings.withdraw(ALICE, account, amount=100)) == (400,)
    assert bank.free(ALICE) == 900_000 - 400
    assert bank.code(ALICE, savings.withdraw(ALICE, account, amount=401)) == SavingsError.NOT_FREE
    assert bank.code(BOB, savings.withdraw(BOB, account, amount=1)) == SavingsError.NO_ACCOUNT
    assert bank.code(ALICE, savings.withdraw(ALICE, account=account + 1, amount=1)) == SavingsError.NO_ACCOUNT
    assert bank.do(ALICE, savings.close(ALICE, account)) == (400,)
    assert bank.ask("savings", "account", account) is None
    check_books(bank)


def test_who_saves_cannot_leave_before_the_account_is_closed() -> None:
    bank = Bank()
    account = bank.open(ALICE, 300)
    bank.do(ALICE, members.exit(ALICE))
    assert bank.code(REGISTRAR, members.leave(bank.numbers[ALICE])) == MembersError.OBLIGED
    bank.do(ALICE, savings.close(ALICE, account))
    bank.do(REGISTRAR, members.leave(bank.numbers[ALICE]))


def test_the_minimum_stays_unless_all_is_taken() -> None:
    bank = Bank(minimum=100)
    assert bank.code(ALICE, savings.open(ALICE, product=1, amount=99)) == SavingsError.BELOW_MINIMUM
    account = bank.open(ALICE, 100)
    bank.do(ALICE, savings.deposit(ALICE, account, amount=1))
    assert bank.code(ALICE, savings.withdraw(ALICE, account, amount=2)) == SavingsError.BELOW_MINIMUM
    assert bank.do(ALICE, savings.withdraw(ALICE, account, amount=1)) == (100,)
    assert bank.do(ALICE, savings.withdraw(ALICE, account, amount=100)) == (0,)


def test_notice_is_given_waited_for_and_used_up() -> None:
    bank = Bank(kind=ProductKind.WITH_NOTICE, notice_days=30)
    account = bank.open(ALICE, 1_000)
    assert bank.code(ALICE, savings.withdraw(ALICE, account, amount=1)) == SavingsError.NO_NOTICE
    (day,) = bank.do(ALICE, savings.give_notice(ALICE, account, amount=400))
    bank.run(seconds=28 * DAY)
    assert bank.code(ALICE, savings.withdraw(ALICE, account, amount=400)) == SavingsError.NO_NOTICE
    bank.run(seconds=DAY)
    bank.run(seconds=DAY)
    assert type(day) is int and int(bank.time) // DAY >= day
    assert bank.code(ALICE, savings.withdraw(ALICE, account, amount=401)) == SavingsError.NO_NOTICE
    assert bank.do(ALICE, savings.withdraw(ALICE, account, amount=300)) == (700,)
    assert bank.code(ALICE, savings.withdraw(ALICE, account, amount=101)) == SavingsError.NO_NOTICE
    demand = Bank()
    assert (
        demand.code(ALICE, savings.give_notice(ALICE, demand.open(ALICE, 5), amount=1)) == SavingsError.KIND
    )


def test_what_is_locked_stays_and_earns() -> None:
    bank = Bank()
    account = bank.open(ALICE, 1_000)
    ctx = bank.context()
    lock(ctx, account, 600)
    with pytest.raises(CallFailed) as caught:
        lock(ctx, account, 401)
    assert caught.value.code == SavingsError.NOT_FREE
    bank.state.apply(ctx.view.collect_writes())
    assert bank.code(ALICE, savings.withdraw(ALICE, account, amount=401)) == SavingsError.NOT_FREE
    assert bank.do(ALICE, savings.withdraw(ALICE, account, amount=400)) == (600,)
    ctx = bank.context()
    unlock(ctx, account, 600)
    bank.state.apply(ctx.view.collect_writes())
    assert bank.do(ALICE, savings.withdraw(ALICE, account, amount=600)) == (0,)


def test_accounts_of_a_member_at_the_limit_and_one_beyond() -> None:
    bank = Bank()
    for _ in range(s.ACCOUNTS_MAX):
        bank.open(ALICE, 1)
    assert bank.code(ALICE, savings.open(ALICE, product=1, amount=1)) == SavingsError.TERMS
    assert len(bank.ask("savings", "accounts", bank.numbers[ALICE])) == s.ACCOUNTS_MAX  # type: ignore[arg-type]


def test_an_applicant_does_not_save() -> None:
    bank = Bank()
    stranger = person("applicant")
    assert bank.code(ALICE, savings.open(ALICE, product=9, amount=1)) == SavingsError.NO_PRODUCT
    bank.ok(bank.cash_in(stranger, 100))
    assert (
        bank.code(stranger, savings.open(stranger.address, product=1, amount=1))
        == MembersError.UNKNOWN_MEMBER
    )


def test_who_is_suspended_keeps_saving_but_opens_nothing() -> None:
    bank = Bank()
    account = bank.open(ALICE, 100)
    bank.do(BOARD1, members.suspend(bank.numbers[ALICE], HASH))
    assert bank.code(ALICE, savings.open(ALICE, product=1, amount=1)) == SavingsError.STANDING
    bank.do(ALICE, savings.deposit(ALICE, account, amount=10))
    assert bank.do(ALICE, savings.withdraw(ALICE, account, amount=60)) == (50,)


@pytest.mark.parametrize(
    "changes",
    [
        {"floors": (1,)},
        {"floors": (0, 10, 10)},
        {"kind": ProductKind.FOR_A_TERM},
        {"term_days": 5},
        {"kind": ProductKind.WITH_NOTICE},
        {"reserve_bp": 10_000},
        {"kind": ProductKind.REGULAR},
        {"monthly": 1},
        {"kind": ProductKind.REGULAR, "monthly": 1, "basis": Basis.MINIMUM},
        {"kind": ProductKind.FOR_A_TERM, "term_days": 5, "basis": Basis.MINIMUM},
        {"basis": Basis.AVERAGE, "floors": (0, 10)},
    ],
)
def test_products_that_contradict_themselves(changes: dict[str, Any]) -> None:
    bank = Bank()
    rates = (1,) * len(changes.get("floors", (0,)))
    assert bank.gov_outcome(product(rates, **changes)).code == SavingsError.TERMS


def test_a_rate_for_each_band() -> None:
    bank = Bank()
    assert bank.gov_outcome(savings.set_rates(product=1, rates=(0, 1, 2))).code == SavingsError.TERMS


# --- interest


def test_a_year_at_ten_per_cent() -> None:
    bank = Bank(day_count=int(DayCount.ACT_365F))
    account = bank.open(ALICE, 365_000)
    start = bank.account(account).opened
    bank.days(20, 5)
    assert bank.exact(account) == (int(bank.time - 1) // DAY - start) * 100
    bank.days(YEAR, 5)
    assert bank.balance(account) > 365_000  # credited on the first of January
    (back,) = bank.do(ALICE, savings.close(ALICE, account))
    held = int(bank.time - 1) // DAY - start
    assert type(back) is int and back > 365_000 + held * 100  # interest on interest since January
    assert bank.free(ALICE) == 900_000 - 365_000 + back
    check_books(bank)


def test_bands_earn_each_their_own_rate_from_the_day_it_is_set() -> None:
    bank = Bank((10_000, 100_000), floors=(0, 1_000), day_count=int(DayCount.ACT_360), posting_months=12)
    account = bank.open(ALICE, 3_000)
    bank.days(10)
    bank.gov(savings.set_rates(product=1, rates=(0, 20_000, 0)))
    bank.days(10)
    days = bank.account(account).as_of
    total = s.TOTALS.get(View(bank.state), s.TOTALS.key(1))
    assert total is not None and days < total.as_of
    passed = total.as_of - days
    old = passed - 10
    expected = Fraction(1_000 * 10_000 + 2_000 * 100_000, 10**6) * old / 360
    expected += Fraction(1_000 * 20_000, 10**6) * 10 / 360
    assert bank.exact(account) == expected == bank.exact_total()


def test_tax_is_kept_back_and_rounding_is_half_even() -> None:
    bank = Bank((100_000,), withholding_bp=2_500, posting_months=1, day_count=int(DayCount.THIRTY_E_360))
    account = bank.open(ALICE, 100_000)
    bank.days(35)
    # The first of January to the first of February: 833.33 at the cent, a quarter of it kept back.
    tax = get_account(View(bank.state), general_key(Chart.TAX_PAYABLE, COOP, TaxKind.INTEREST))
    assert tax is not None and tax.credits_posted == 208
    assert bank.balance(account) == 100_000 + 833 - 208
    check_books(bank)


def test_more_accounts_than_one_run_credits() -> None:
    bank = Bank(posting_months=1)
    crowd = [person(f"saver {n}") for n in range(CREDIT_ITEMS + 3)]
    accounts = []
    for who in crowd:
        bank.join(who, 100_000)
        accounts.append(bank.open(who, 100_000))
    bank.days(40)
    bank.run(seconds=5)
    assert all(bank.balance(account) > 100_000 for account in accounts)
    assert sum((bank.exact(account) for account in accounts), Fraction()) == bank.exact_total()
    check_books(bank)


def test_a_term_deposit_earns_to_its_end_and_loses_a_part_when_broken() -> None:
    bank = Bank(kind=ProductKind.FOR_A_TERM, term_days=90, break_bp=5_000, day_count=int(DayCount.ACT_360))
    kept, broken = bank.open(ALICE, 360_000), bank.open(BOB, 360_000)
    assert bank.code(ALICE, savings.deposit(ALICE, kept, amount=1)) == SavingsError.KIND
    assert bank.code(ALICE, savings.withdraw(ALICE, kept, amount=1)) == SavingsError.KIND
    assert bank.code(ALICE, savings.close(ALICE, kept)) == SavingsError.KIND
    start = bank.account(kept).opened
    bank.days(50)
    (back,) = bank.do(BOB, savings.end_term(BOB, broken))
    held = int(bank.time - 1) // DAY - start
    assert back == 360_000 + held * 100 // 2
    bank.days(45)
    (back,) = bank.do(ALICE, savings.end_term(ALICE, kept))
    held = int(bank.time - 1) // DAY - start
    assert held >= 90 and back == 360_000 + held * 100
    assert bank.exact_total() == 0
    demand = Bank()
    assert demand.code(ALICE, savings.end_term(ALICE, demand.open(ALICE, 5))) == SavingsError.KIND
    check_books(bank)


# --- what earns: the lowest balance, the average, months that were kept

KINDS: dict[str, dict[str, Any]] = {
    "daily": {},
    "minimum": {"basis": Basis.MINIMUM},
    "average": {"basis": Basis.AVERAGE, "floors": (0,)},
    "regular": {"kind": ProductKind.REGULAR, "monthly": 5_000},
    "notice": {"kind": ProductKind.WITH_NOTICE, "notice_days": 10, "basis": Basis.MINIMUM},
}


def until(bank: Bank, year: int, month: int, day: int, second: int = 7_200) -> None:
    """Let time pass up to a day, so that the jobs of its first hour have run."""
    bank.run(seconds=days_from_date(year, month, day) * DAY + second - int(bank.time) - 1)
    bank.run(seconds=1)
    bank.run(seconds=1)


def first_of_next_month(bank: Bank) -> tuple[int, int]:
    year, month, _ = date_from_days(int(bank.time) // DAY)
    return year + month // 12, month % 12 + 1


def test_the_lowest_balance_of_a_period_earns_over_all_of_it() -> None:
    bank = Bank(basis=Basis.MINIMUM, posting_months=1, day_count=int(DayCount.THIRTY_E_360))
    account = bank.open(ALICE, 72_000)
    year, month = first_of_next_month(bank)
    until(bank, year, month, 1)
    credited = bank.balance(account)
    assert credited > 72_000 and bank.exact(account) == bank.exact_total()
    until(bank, year, month, 11)
    assert (
        bank.exact(account) == bank.exact_total() == Fraction(credited * 10, 3_600) + bank_rest(bank, account)
    )
    bank.do(
        ALICE, savings.deposit(ALICE, account, amount=50_000)
    )  # more does not earn before the next period
    bank.do(ALICE, savings.withdraw(ALICE, account, amount=50_000))
    until(bank, year, month, 21)
    assert bank.exact(account) == Fraction(credited * 20, 3_600) + bank_rest(bank, account)
    bank.do(ALICE, savings.withdraw(ALICE, account, amount=credited - 36_000))
    assert bank.exact(account) == bank.exact_total() == 36_000 * 20 // 3_600 + bank_rest(bank, account)
    until(bank, year + month // 12, month % 12 + 1, 1)
    assert bank.balance(account) == 36_000 + 300
    check_books(bank)


def bank_rest(bank: Bank, account: int) -> Fraction:
    """Return what rounding left in an account when it was last credited: the whole of its first period is
    known to be 72,000 at 10 % from its opening."""
    opened = bank.account(account).opened
    day = date_from_days(opened)[2]
    earned = Fraction(72_000 * (31 - min(day, 30)), 3_600)
    return earned - round(earned)


def test_who_closes_an_account_loses_what_its_lowest_balance_earned_in_the_period() -> None:
    bank = Bank(basis=Basis.MINIMUM, posting_months=12)
    account = bank.open(ALICE, 365_000)
    bank.days(40, 10)
    bank.run(seconds=2)
    kept = bank.balance(account)
    assert bank.do(ALICE, savings.close(ALICE, account)) == (kept,)
    assert bank.exact_total() == 0
    check_books(bank)


def test_the_first_period_of_an_account_begins_when_it_is_opened() -> None:
    bank = Bank(basis=Basis.MINIMUM, posting_months=12)
    account = bank.open(ALICE, 730_000)
    bank.run(seconds=3 * DAY)
    bank.do(ALICE, savings.withdraw(ALICE, account, amount=365_000))
    held = bank.account(account).as_of - bank.account(account).opened
    assert held == 3 and bank.exact(account) == bank.exact_total() == held * 100


def test_on_the_first_day_of_a_period_every_movement_counts() -> None:
    bank = Bank(basis=Basis.MINIMUM, posting_months=1)
    account = bank.open(ALICE, 1_000)
    year, month = first_of_next_month(bank)
    until(bank, year, month, 1)
    bank.do(ALICE, savings.deposit(ALICE, account, amount=9_000))
    assert bank.account(account).base == bank.balance(account)
    until(bank, year, month, 2)
    bank.do(ALICE, savings.deposit(ALICE, account, amount=9_000))
    assert bank.account(account).base == bank.balance(account) - 9_000


def test_a_month_of_regular_saving_earns_once_its_deposit_is_complete() -> None:
    bank = Bank(kind=ProductKind.REGULAR, monthly=100, posting_months=12, day_count=int(DayCount.ACT_365F))
    account = bank.open(ALICE, 99)
    assert bank.account(account).base == 0
    bank.do(ALICE, savings.deposit(ALICE, account, amount=1))
    assert bank.account(account).base == 100
    bank.do(ALICE, savings.withdraw(ALICE, account, amount=1))
    assert bank.account(account).base == 0
    bank.do(ALICE, savings.deposit(ALICE, account, amount=36_401))
    year, month = first_of_next_month(bank)
    until(bank, year, month, 1)
    before, balance = bank.exact(account), bank.balance(account)
    until(bank, year, month, 11)
    assert bank.exact(account) == bank.exact_total() == before  # nothing yet in this month
    bank.do(ALICE, savings.deposit(ALICE, account, amount=100))
    until(bank, year, month, 21)
    assert bank.exact(account) == before + Fraction((balance + 100) * 10, 3_650)
    after = first_of_next_month(bank)
    until(bank, *after, 1)
    kept = bank.exact(account)
    until(bank, *first_of_next_month(bank), 1)  # a missed month
    assert bank.exact(account) == bank.exact_total() == kept
    check_books(bank)


def test_only_a_group_saves_as_a_group() -> None:
    bank = Bank(kind=ProductKind.OF_A_GROUP)
    assert bank.code(ALICE, savings.open(ALICE, product=1, amount=100)) == SavingsError.KIND
    key = m.MEMBERS.key(bank.numbers[BOB])
    view = View(bank.state)
    m.put_member(
        view, bank.numbers[BOB], replace(m.get_member(view, bank.numbers[BOB]), kind=MemberKind.GROUP)
    )
    assert m.MEMBERS.get(view, key) is not None
    bank.state.apply(view.collect_writes())
    assert bank.open(BOB, 100) == 1


def test_interest_is_asked_for_by_the_calendar_of_the_co_op() -> None:
    bank = Bank()
    account = bank.open(ALICE, 365_000)
    opened = bank.account(account).opened

    def ask(time: int, offset: int) -> Value:
        answer = answer_query(bank.state, Seconds(time), "savings", "account", (account,), None, offset)
        assert isinstance(answer, tuple)
        return from_value(AccountAnswer, answer).interest

    midnight = (opened + 1) * DAY
    assert (ask(midnight - 1, 0), ask(midnight, 0)) == (0, 100)
    assert (ask(midnight - 28_800 - 1, 28_800), ask(midnight - 28_800, 28_800)) == (0, 100)


@pytest.mark.parametrize("kind", [*KINDS, "group"])
@pytest.mark.parametrize("months", [1, 12])
def test_interest_does_not_ask_on_which_days_there_were_blocks(kind: str, months: int) -> None:
    """A chain with blocks every day, and one that had them only on the days of movements and few others."""
    random = Random(f"{kind} {months}")
    terms = {"floors": (0, 30_000), "posting_months": months, "withholding_bp": 700, **KINDS.get(kind, {})}
    banks = [Bank((20_000, 70_000)[: len(terms["floors"])], **terms) for _ in range(2)]
    people = (ALICE, BOB, CAROL)
    accounts = {who: number for who in people for number in {bank.open(who, 20_000) for bank in banks}}
    for _ in range(16):
        days, gaps = random.randint(1, 70), random.randint(1, 3)
        who, amount, method = (
            random.choice(people),
            random.randint(1, 25_000),
            random.choice((savings.deposit, savings.withdraw, savings.give_notice)),
        )
        for bank, steps in zip(banks, ([1] * days, _split(random, days, gaps)), strict=True):
            for step in steps:
                bank.run(seconds=step * DAY)
            bank.code(who, method(who, accounts[who], amount))
            assert sum((bank.exact(a) for a in accounts.values()), Fraction()) == bank.exact_total()
    for bank in banks:
        bank.run(seconds=DAY)
        bank.run(seconds=DAY)
        check_books(bank)
    daily, rare = banks
    for account in accounts.values():
        assert daily.balance(account) == rare.balance(account)
        assert daily.exact(account) == rare.exact(account)
    assert replace(find_total(daily), job=0) == replace(find_total(rare), job=0)
    own = [account_key(s.ADDRESS_OF, one, COOP, 1) for one in (Chart.INTEREST_COST, Chart.INTEREST_PAYABLE)]
    for key in (*own, general_key(Chart.TAX_PAYABLE, COOP, TaxKind.INTEREST)):
        first, second = (get_account(View(bank.state), key) for bank in banks)
        assert first is not None and second is not None and first.credit_balance == second.credit_balance


def _split(random: Random, days: int, most: int) -> list[int]:
    ends = sorted({days, *[random.randint(1, days) for _ in range(most - 1)]})
    return [end - begin for begin, end in zip([0, *ends], ends, strict=False)]


def find_total(bank: Bank) -> s.Total:
    total = s.TOTALS.get(View(bank.state), s.TOTALS.key(1))
    assert total is not None
    return total


def test_a_period_is_credited_though_its_first_day_had_no_block() -> None:
    """365,000 at 10 % are 100 a day; a year has passed, and the first of January was no day of a block."""
    bank = Bank(posting_months=12)
    account = bank.open(ALICE, 365_000)
    opened = bank.account(account).opened
    year = date_from_days(opened)[0] + 1
    until(bank, year, 3, 5)
    january = days_from_date(year, 1, 1)
    posted = 365_000 + (january - opened) * 100
    assert bank.balance(account) == posted and find_total(bank).credited == january
    since = Fraction(posted * (days_from_date(year, 3, 5) - january), 3_650)
    assert bank.exact(account) == bank.exact_total() == since
    check_books(bank)


def test_whoever_comes_before_the_chain_credits_his_account_himself() -> None:
    bank = Bank(posting_months=1)
    account = bank.open(ALICE, 100_000)
    year, month = first_of_next_month(bank)
    until(bank, year, month, 1, second=-7_200)
    until(bank, year, month, 1, second=10)
    assert bank.balance(account) == 100_000, "the job of the day comes a minute after midnight"
    (balance,) = bank.do(ALICE, savings.withdraw(ALICE, account, amount=1))
    assert type(balance) is int and balance > 100_000 and balance == bank.balance(account)
    until(bank, year, month, 2)
    assert bank.balance(account) == balance and bank.exact(account) == bank.exact_total()


moves = st.lists(
    st.tuples(st.sampled_from((ALICE, BOB, CAROL)), st.integers(-60_000, 60_000), st.integers(0, 40)),
    max_size=8,
)


@settings(max_examples=30, deadline=None)
@given(moves, st.sampled_from(list(DayCount)), st.sampled_from([1, 3, 12]))
def test_the_sum_is_what_all_accounts_have_earned_whatever_happens(
    steps: list[tuple[Person, int, int]], convention: DayCount, months: int
) -> None:
    bank = Bank(
        (20_000, 70_000, 5_000), floors=(0, 10_000, 50_000), day_count=int(convention), posting_months=months
    )
    accounts = {who: bank.open(who, 20_000) for who in (ALICE, BOB, CAROL)}
    for who, amount, days in steps:
        bank.days(days, 7)
        method = savings.deposit if amount > 0 else savings.withdraw
        bank.code(who, method(who, accounts[who], abs(amount) or 1))
    bank.run(seconds=2 * DAY)
    bank.run(seconds=2 * DAY)
    assert sum((bank.exact(a) for a in accounts.values()), Fraction()) == bank.exact_total()
    bands = [0, 0, 0]
    for account in accounts.values():
        for at, amount in enumerate(list_bands((0, 10_000, 50_000), bank.balance(account))):
            bands[at] += amount
    total = s.TOTALS.get(View(bank.state), s.TOTALS.key(1))
    assert total is not None and total.bands == tuple(bands)
    check_books(bank)


@pytest.mark.parametrize("kind", KINDS)
@pytest.mark.parametrize("convention", DayCount)
def test_over_five_years_the_sum_is_what_all_accounts_have_earned(convention: DayCount, kind: str) -> None:
    """Money in and out on drawn days, new rates every year, interest credited each quarter."""
    random = Random(int(convention))
    terms = {"floors": (0, 30_000), "posting_months": 3, **KINDS[kind]}
    rates = (20_000, 70_000)[: len(terms["floors"])]
    bank = Bank(rates, day_count=int(convention), **terms)
    accounts = {who: bank.open(who, 20_000) for who in (ALICE, BOB, CAROL)}
    ends = int(bank.time) + 5 * YEAR * DAY
    while int(bank.time) < ends:
        bank.days(random.randint(20, 60), random.choice((1, 7, 20)))
        who, amount = random.choice(list(accounts)), random.randint(1, 25_000)
        bank.code(who, random.choice((savings.deposit, savings.withdraw))(who, accounts[who], amount))
        if random.random() < 0.1:
            changed = [random.randint(0, 90_000) for _ in rates]
            bank.gov(savings.set_rates(product=1, rates=(0, *changed)))
        assert sum((bank.exact(a) for a in accounts.values()), Fraction()) == bank.exact_total()
    bank.run(seconds=2 * DAY)
    bank.run(seconds=2 * DAY)
    assert sum((bank.exact(a) for a in accounts.values()), Fraction()) == bank.exact_total()
    check_books(bank)


@given(
    st.lists(st.integers(1, 10**6), min_size=0, max_size=5, unique=True).map(lambda f: (0, *sorted(f))),
    st.integers(0, 10**7),
)
def test_bands_are_the_whole_balance(floors: tuple[int, ...], balance: int) -> None:
    bands = list_bands(floors, balance)
    assert sum(bands) == balance and min(bands) >= 0


# --- by the chain itself


def test_only_the_chain_credits_and_runs_the_day() -> None:
    bank = Bank()
    for call in (savings.run_day(product=1), savings.credit_some(product=1, after=0)):
        assert bank.code(ALICE, call) == Code.ROLE


def test_a_product_in_which_nobody_saves_costs_nothing() -> None:
    """Jobs of a day are as many as products with money in them."""

    def job_of() -> int:
        total = s.TOTALS.get(View(bank.state), s.TOTALS.key(1))
        assert total is not None
        return total.job

    bank = Bank()
    assert job_of() == 0
    first = bank.open(ALICE, 100_000)
    awake = job_of()
    assert awake and sched.get_job(View(bank.state), awake) is not None
    bank.open(BOB, 100_000)
    bank.days(3)
    assert job_of() == awake
    bank.do(ALICE, savings.close(ALICE, first))
    bank.days(2)
    assert job_of() == awake
    bank.do(BOB, savings.close(BOB, account=first + 1))
    bank.days(2)
    assert job_of() == 0 and sched.get_job(View(bank.state), awake) is None
    account = bank.open(CAROL, 365_000)
    start = bank.account(account).opened
    bank.days(10)
    assert job_of() > awake
    assert bank.exact(account) == bank.exact_total() == (int(bank.time - 1) // DAY - start) * 100
    check_books(bank)
