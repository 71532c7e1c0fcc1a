"""A co-op with one savings product: the world of the tests of savings."""

from fractions import Fraction
from typing import Any

from protocol.codec import Value
from protocol.contracts.savings import records as s
from protocol.contracts.savings.interest import compute_more
from protocol.contracts.savings.records import Basis, ProductKind
from protocol.finance.day_count import ACCRUAL_UNIT, DayCount
from protocol.vm.context import Context, Environment
from protocol.vm.program import literal
from protocol.vm.view import View
from tests.protocol.calls import savings
from tests.protocol.contracts.coop_world import DAY, Coop
from tests.protocol.ledger_world import ALICE, BOB, CAROL, COOP, CURRENT, NONE, Person

YEAR = 365
PRODUCT: dict[str, Any] = {
    "name": "Savings book",
    "asset": COOP,
    "kind": ProductKind.ON_DEMAND,
    "day_count": int(DayCount.ACT_365F),
    "floors": (0,),
    "minimum": 0,
    "notice_days": 0,
    "term_days": 0,
    "break_bp": 0,
    "posting_months": 12,
    "withholding_bp": 0,
    "reserve_bp": 0,
    "daily_free": 0,
    "basis": Basis.DAILY,
    "monthly": 0,
}


def product(rates: tuple[int, ...] = (100_000,), **changes: Any) -> Value:
    terms = {**PRODUCT, **changes}
    return savings.create_product(literal(rates), *[literal(term) for term in terms.values()], actor=NONE)


class Bank(Coop):
    """A co-op with three savers and one product."""

    def __init__(
        self,
        rates: tuple[int, ...] = (100_000,),
        money: int = 900_000,
        versions: dict[str, int] = CURRENT,
        **changes: Any,
    ) -> None:
        super().__init__(versions=versions)
        self.numbers = {who: self.join(who, money) for who in (ALICE, BOB, CAROL)}
        self.gov(product(rates, **changes))
        self.run()

    def open(self, who: Person, amount: int, number: int = 1) -> int:
        (account,) = self.do(who, savings.open(who, number, amount))
        assert type(account) is int
        return account

    def days(self, count: int, step: int = 1) -> None:
        """Let days pass, with a block at least every so many of them, so that jobs run."""
        for _ in range(0, count, step):
            self.run(seconds=step * DAY - 2)
            self.run(seconds=2)  # what a job has scheduled for the next second

    def account(self, number: int) -> s.Account:
        return s.get_savings(View(self.state), number)

    def balance(self, number: int) -> int:
        view = View(self.state)
        return s.find_balance(view, number, s.get_product(view, s.get_savings(view, number).product))

    def exact(self, number: int) -> Fraction:
        """Return what an account has earned up to its product's day, in minor units."""
        view = View(self.state)
        account = s.get_savings(view, number)
        kept = s.get_product(view, account.product)
        total = s.TOTALS.get(view, s.TOTALS.key(account.product))
        assert total is not None
        more, _, _ = compute_more(view, account, kept, self.balance(number), total.as_of)
        return Fraction(account.earned + more, ACCRUAL_UNIT)

    def exact_total(self, number: int = 1) -> Fraction:
        total = s.TOTALS.get(View(self.state), s.TOTALS.key(number))
        assert total is not None
        return Fraction(total.earned, ACCRUAL_UNIT)

    def context(self) -> Context:
        from protocol.types import Height

        environment = Environment(self.time, int(self.time) // DAY, Height(self.height + 1), 0, bytes(32), ())
        return Context(View(self.state), self.running, environment, self.running.by_name["savings"], None)
