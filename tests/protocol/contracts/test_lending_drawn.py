"""lending, over products drawn at random: whatever a product says, its sums are those of its loans after each
block, two payments of a day are one, a payment that is reversed never was, and who pays earlier is not scored
lower for it."""

from random import Random
from typing import Any

import pytest

from protocol.contracts.credit.api import collect_facts, compute_for
from protocol.contracts.lending import records as l
from protocol.contracts.lending.product_records import get_product
from protocol.contracts.lending.records import LoanStatus
from protocol.finance.allocation import FutureRule
from protocol.finance.schedule import PeriodUnit
from protocol.vm.view import View
from tests.protocol.calls import lending, security, treasury
from tests.protocol.contracts.coop_world import BOARD1, DAY, HASH, check_books
from tests.protocol.contracts.lending_world import (
    COMMITTEE1,
    COMMITTEE2,
    OFFICER,
    Lender,
    check_lending,
    check_sums,
    product,
)
from tests.protocol.contracts.test_lending_enforcement import Strict
from tests.protocol.contracts.test_security import offer
from tests.protocol.drawn_products import draw_product
from tests.protocol.ledger_world import ALICE, BOB, CAROL, COOP, CURRENT, FIRST_RELEASE, Person

ACTIONS = (
    "pay",
    "pay",
    "pay",
    "prepay",
    "due",
    "due",
    "refund",
    "reverse",
    "waive",
    "plan",
    "ask",
    "recover",
)
PRODUCTS = (2, 3, 4)
STEPS = 50
SEEDS = 10
PAIRS = 60


class Drawn(Strict):
    """A co-op that lends by three drawn products, whose sums are checked after every block."""

    def __init__(self, random: Random, versions=CURRENT) -> None:
        self.is_ready = False
        super().__init__(versions=versions)
        self.random = random
        self.done: dict[str, int] = {}
        self.do(BOARD1, treasury.create_fund("Losses", purpose="", asset=COOP, restricted=True))
        self.do(BOB, treasury.contribute(BOB, fund=1, amount=60_000))
        for _ in PRODUCTS:
            self.gov(product(**self._draw()))
        self.is_ready = True

    def _draw(self) -> dict[str, Any]:
        random = self.random
        lateness = {
            "enforce_days": random.choice((0, 30)),
            "charge_off_days": random.choice((90, 366)),
            "cap_bp": random.choice((0, 10_000)),
            "fund": random.choice((0, 1)),
            "principal_max": 400_000,
            "forgive_max": 20,
        }
        return draw_product(random, **lateness)

    def keep(self, *executed: Any) -> None:
        super().keep(*executed)
        if self.is_ready:
            for number in PRODUCTS:
                check_sums(self, number)

    def act(self) -> None:
        """Do one thing that somebody could do; most of them succeed."""
        random = self.random
        who, officer = random.choice((ALICE, BOB, CAROL)), random.choice((OFFICER, COMMITTEE1))
        action = random.choice(ACTIONS)
        if action == "ask" or not self.count_loans():
            return self._lend(random.choice((ALICE, who)), random.choice(PRODUCTS))
        loan, amount = random.randint(1, self.count_loans()), random.choice((1, 700, 9_000, 40_000, 300_000))
        if self.versions["lending"] == 1 and action == "prepay":
            action = "pay"
        if action != "pay":
            who = next(one for one, number in self.numbers.items() if number == self.loan(loan).member)
        made = {
            "prepay": (who, lending.prepay(who, loan, amount)),
            "pay": (who, lending.repay(who, loan, amount)),
            "due": (who, lending.pay_due(who, loan, at_most=1 << 40)),
            "refund": (who, lending.refund(who, loan)),
            "waive": (
                officer,
                lending.waive(loan, of_interest=random.random() < 0.5, amount=random.choice((1, 20))),
            ),
            "reverse": (officer, lending.reverse(loan, random.randint(1, 4))),
            "recover": (who, lending.recover(who, loan, amount)),
            "plan": (who, lending.ask_plan(who, loan, random.randint(1, 12))),
        }
        if action == "recover":
            self.ok(self.cash_in(who, amount))
        person, chosen = made[action]
        self._count(action, self.code(person, chosen))
        if action == "pay" and self.versions["lending"] > 1 and random.random() < 0.4:
            self._count(
                "backdate",
                self.code(OFFICER, lending.backdate(loan, event=0, day=self.day - random.randint(0, 20))),
            )
        if action == "plan":
            self._count("reschedule", self.code(COMMITTEE1, lending.reschedule(loan)))

    def _lend(self, who: Person, number: int) -> None:
        terms = get_product(View(self.state), number)
        rows = self.random.randint(terms.rows_min, terms.rows_max)
        asked = lending.apply(
            who, number, self.random.randint(2_000, 400_000), rows, income=1 << 40, purpose="Roof"
        )
        if self.code(who, asked):
            return
        loan = self.count_loans()
        if who is ALICE or (who is BOB and self.random.random() < 0.5):
            self.code(CAROL, offer(CAROL, self.savings[CAROL], self.random.randint(1, 9_000), loan))
        if self.random.random() < 0.3:
            self.code(who, security.pledge_document(who, loan, HASH))
        if self.code(who, lending.decide(loan)):
            if self.versions["lending"] > 1:
                self.code(COMMITTEE1, lending.give_reason(loan, HASH))
            self.code(COMMITTEE1, lending.approve(loan))
            self.code(COMMITTEE2, lending.approve(loan))
        terms_hash, annual_ppm = self.terms(loan)  # some cost more a year than a rate says
        self._count("lend", self.code(who, lending.accept(who, loan, terms_hash, annual_ppm=annual_ppm or 0)))
        if who is ALICE and self.ask("assets", "balance", who.address, COOP).available:
            self.spend_all(who)  # so that her loans get past the set-off, to guarantors and losses

    def count_loans(self) -> int:
        counted = l.COUNTER.get(View(self.state), l.COUNTER.key())
        return 0 if counted is None else counted.loans

    def _count(self, action: str, code: int) -> None:
        self.done[action] = self.done.get(action, 0) + (code == 0)


def run_history(seed: int, steps: int) -> dict[str, int]:
    """Let three members borrow, pay and forget for so many steps; returns what was done how often."""
    is_upgraded = seed % 3 == 1
    bank = Drawn(Random(seed), FIRST_RELEASE if is_upgraded else CURRENT)
    for step in range(steps):
        if is_upgraded and step == steps // 2:
            bank.upgrade()
        bank.act()
        for _ in range(bank.random.choice((0, 0, 1, 3))):
            bank.run(seconds=bank.random.choice((1, 5, 16)) * DAY)
    check_books(bank)
    return bank.done


def test_sums_are_those_of_the_loans_after_every_block_whatever_a_product_says() -> None:
    done: dict[str, int] = {}
    for seed in range(SEEDS):
        for action, count in run_history(seed, STEPS).items():
            done[action] = done.get(action, 0) + count
    assert all(
        done.get(action) for action in ("lend", "pay", "prepay", "due", "refund", "reverse", "backdate")
    ), done


@pytest.mark.nightly
@pytest.mark.parametrize("part", range(8))
def test_sums_over_many_histories(part: int) -> None:
    for seed in range(100 + 25 * part, 125 + 25 * part):
        run_history(seed, 3 * STEPS)


# --- two histories of one loan


def lend_twice(random: Random, **fixed: Any) -> tuple[Lender, Lender]:
    """Return two co-ops with a drawn product, of which Alice has borrowed in both."""
    terms = draw_product(random, by_score=False, floor_bp=0, rows_max=random.choice((3, 6, 12)), **fixed)
    if terms["period_unit"] == PeriodUnit.DAYS:
        terms |= {"fee_flat": 0, "fee_bp": 0}  # else some cost more a year than a rate says
    banks = Lender(**terms), Lender(**terms)
    for bank in banks:
        assert bank.borrow(ALICE, 120_000, terms["rows_max"]) == 1
    return banks


def draw_steps(random: Random) -> list[tuple[int, int]]:
    """Draw (days to wait, amount to pay) of a few payments."""
    return [(random.randint(0, 45), random.randint(3, 40_000)) for _ in range(random.randint(1, 5))]


def is_open(*banks: Lender) -> bool:
    return all(bank.loan(1).status == LoanStatus.ACTIVE for bank in banks)


def show_today(bank: Lender) -> dict[str, Any]:
    """Return how a loan stands today, but for how often it was paid and told of."""
    found = bank.now(1)._asdict()
    return {name: value for name, value in found.items() if name not in ("events", "notices", "next_day")}


def compare(bank: Lender, other: Lender) -> None:
    """Check that a loan stands in both as if one history were the other.

    What was paid early is in no row, and what pays a loan off is in its last: so the rows of a loan that is
    over say in how many payments it was paid off, and so does the record of its borrower.
    """
    assert show_today(bank) == show_today(other)
    assert bank.books() == other.books()
    if not is_open(bank):
        return
    assert bank.rows_of(1) == other.rows_of(1)
    member = bank.numbers[ALICE]
    facts = [collect_facts(View(world.state), member, world.day) for world in (bank, other)]
    assert facts[0] == facts[1]


def pay_in_two(random: Random) -> bool:
    """Pay at once, and the same in two; False: the loan was over with the first of them."""
    whole, split = lend_twice(random)
    payer = random.choice((ALICE, BOB))
    for days, amount in draw_steps(random):
        for world in (whole, split):
            world.run(seconds=days * DAY + 1)
        whole.pay_early(payer, 1, amount)
        whole.run()
        split.pay_early(payer, 1, amount - amount // 3)
        if not is_open(split):
            return False
        split.pay_early(payer, 1, amount // 3)
        compare(whole, split)
        if not is_open(whole):
            break
    check_lending(whole)
    return True


def test_two_payments_of_a_day_are_one_whatever_a_product_says() -> None:
    assert sum(pay_in_two(Random(seed)) for seed in range(PAIRS)) > PAIRS // 2


def reverse_one(random: Random) -> bool:
    """Reverse a payment that another history never had; False: the loan was over before."""
    bank, other = lend_twice(random)
    steps = draw_steps(random)
    at, amount = random.randrange(len(steps)), random.randint(1, 40_000)
    payer = random.choice((ALICE, BOB))
    for n, (days, paid) in enumerate(steps):
        for world in (bank, other):
            world.run(seconds=days * DAY + 1)
        if n == at and is_open(bank, other):
            bank.pay_early(payer, 1, amount)
            event = bank.stored(1).events
            other.run()
        if not is_open(bank, other):
            return False
        if n != at or random.random() < 0.5:
            for world in (bank, other):
                world.pay_early(ALICE, 1, paid)
    before = bank.free(payer)
    bank.do(OFFICER, lending.reverse(loan=1, event=event))
    other.run()
    assert bank.free(payer) == before + amount
    if not is_open(bank, other):
        return False
    assert show_today(bank) == show_today(other) and bank.rows_of(1) == other.rows_of(1)
    for world in (bank, other):  # so that the books of both have seen it today
        world.pay(BOB, 1, 1)
    compare(bank, other)
    check_lending(bank)
    return True


def test_a_reversed_payment_never_was_whatever_a_product_says() -> None:
    assert sum(reverse_one(Random(seed)) for seed in range(PAIRS)) > PAIRS // 2


def pay_earlier(random: Random) -> tuple[int, int]:
    """Pay each of the first rows so many days late, or some of these days earlier; returns both scores."""
    fixed = {"period_unit": int(PeriodUnit.MONTHS), "every": 1, "penalty_flat": 0, "penalty_ppm": 0}
    early, late = lend_twice(random, early_rule=int(FutureRule.NEXT), **fixed)
    paid = []
    for row in late.rows_of(1)[:3]:
        days = random.randint(0, 70)
        paid.append((row.due_day + random.randint(0, days), row.due_day + days, row.principal + row.interest))
    _, last_day, _ = paid[-1]
    for day in range(late.day, last_day + 5):
        for world in (early, late):
            world.run(seconds=(day - world.day) * DAY + 1)
            for early_day, late_day, amount in paid:
                if amount and (early_day if world is early else late_day) == day:
                    world.pay(ALICE, 1, amount)
    scores = [compute_for(View(bank.state), bank.numbers[ALICE], bank.day).score for bank in (early, late)]
    return scores[0], scores[1]


def test_who_pays_earlier_is_never_scored_lower_whatever_a_product_says() -> None:
    found = [pay_earlier(Random(seed)) for seed in range(PAIRS // 2)]
    assert all(early >= late for early, late in found), found
    assert sum(early > late for early, late in found) > PAIRS // 4
