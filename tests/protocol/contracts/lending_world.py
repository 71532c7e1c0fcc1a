"""A co-op that lends, and checks of its loan books: the world of the tests of lending."""

from typing import Any

from protocol.codec import Value
from protocol.contracts.ledger.accounts import account_key, get_account
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.lending import records as l
from protocol.contracts.lending.early_payments import has_prepayments
from protocol.contracts.lending.posting import OWN_CLASSES
from protocol.contracts.lending.product_options import NO_OPTIONS
from protocol.contracts.lending.product_records import DecidedBy, get_product
from protocol.contracts.lending.queries import Offer, query_offer, query_rows
from protocol.contracts.lending.records import LoanStatus
from protocol.contracts.lending.rules import LendingRules
from protocol.finance.allocation import DEFAULT_ORDER, FutureRule
from protocol.finance.day_count import ACCRUAL_UNIT, DayCount, position
from protocol.finance.provisioning import DEFAULT_TABLE
from protocol.finance.schedule import Method, PeriodUnit
from protocol.vm.program import literal
from protocol.vm.records import to_value
from protocol.vm.view import View
from tests.protocol.calls import assets, auth, ledger, lending
from tests.protocol.contracts.coop_world import DAY, Coop, check_books
from tests.protocol.ledger_world import ALICE, BOB, CAROL, COOP, CURRENT, NONE, TILL, Person, World, person

OFFICER = person("loan officer")
COMMITTEE1, COMMITTEE2 = person("committee 1"), person("committee 2")
PRODUCT: dict[str, Any] = {
    "name": "Household loan",
    "asset": COOP,
    "principal_min": 2_000,
    "principal_max": 1_000_000,
    "rows_min": 1,
    "rows_max": 60,
    "rate_ppm": 120_000,
    "method": int(Method.EQUAL_INSTALMENT),
    "day_count": int(DayCount.THIRTY_E_360),
    "period_unit": int(PeriodUnit.MONTHS),
    "every": 1,
    "instalment_unit": 1,
    "grace_principal": 0,
    "grace_interest": 0,
    "interest_free": 0,
    "balloon_bp": 0,
    "early_rule": int(FutureRule.NEXT),
    "order": tuple(int(bucket) for bucket in DEFAULT_ORDER),
    "grace_days": 0,
    "penalty_flat": 0,
    "penalty_ppm": 0,
    "cap_bp": 0,
    "fee_flat": 0,
    "fee_bp": 0,
    "months_min": 0,
    "shares_min": 0,
    "loans_max": 3,
    "savings_multiple_bp": 0,
    "dsr_bp": 0,
    "exposure_bp": 0,
    "reserve_bp": 0,
    "auto_max": 500_000,
    "committee": "credit",
    "approvals": 2,
    "class_days": tuple(band.from_days for band in DEFAULT_TABLE),
    "class_bp": tuple(band.allowance_bp for band in DEFAULT_TABLE),
    "floor_bp": 3_500,
    "suspend_days": 61,
    "enforce_days": 0,
    "charge_off_days": 366,
    "waive_max": 1_000,
    "guarantors_max": 3,
    "coverage_bp": 0,
    "score_min": 0,
    "by_score": False,
    "is_daily": False,
    "is_smooth": False,
    "custom_bp": (),
    "spreads_fee": False,
    "fund": 0,
    "guarantors_min": 0,
    "collateral": (),
    "decided_by": DecidedBy.COMMITTEE,
    "forgive_max": 0,
}


def product(**changes: Any) -> Value:
    terms = {**PRODUCT, **changes}
    return lending.create_product(*map(literal, terms.values()), actor=NONE)


def without_set_off(**changes: Any) -> Value:
    values = (*{**PRODUCT, **changes}.values(), *to_value(NO_OPTIONS), False)
    return lending.create_product_with_set_off(*map(literal, values), actor=NONE)


class Lender(Coop):
    """A co-op with three members, a credit committee, money to lend, and one product.

    The product has no set-off, so a borrower can be late although there is money in the current account.
    """

    def __init__(self, money: int = 900_000, versions: dict[str, int] = CURRENT, **changes: Any) -> None:
        super().__init__(versions=versions)
        self.numbers = {who: self.join(who, money) for who in (ALICE, BOB, CAROL)}
        for who in (OFFICER, COMMITTEE1, COMMITTEE2):
            self.gov(auth.open(who))
        self.gov(auth.grant_role(OFFICER, l.LOAN_OFFICER))
        for who in (COMMITTEE1, COMMITTEE2):
            self.gov(auth.grant_role(who, "credit"))
        self.fund(5_000_000)
        self.gov((without_set_off if LendingRules.of(self.running).optional_set_off else product)(**changes))
        self.run()

    def fund(self, amount: int) -> None:
        """Let the co-op own cash that no member can ask for."""
        reserve: Value = (0, TILL.address, 3020, COOP, 0)
        self.gov(ledger.open(reserve, flags=None))
        cash: Value = (0, TILL.address, 1020, COOP, 0)
        self.gov(ledger.leg(cash, reserve, amount, at_most=0, code=1, ref=b""))

    @property
    def day(self) -> int:
        return int(self.time) // DAY

    def days(self, count: int, step: int = 1) -> None:
        for _ in range(0, count, step):
            self.run(seconds=step * DAY - 2)
            self.run(seconds=2)

    def ask_for(self, who: Person, principal: int = 120_000, rows: int = 12, number: int = 1) -> int:
        (loan,) = self.do(who, lending.apply(who, number, principal, rows, income=1_000_000, purpose="Roof"))
        assert type(loan) is int
        return loan

    def accept(self, who: Person, loan: int) -> Value:
        (paid,) = self.do(who, lending.accept(who, loan, *self.terms(loan)))
        return paid

    def offer(self, loan: int) -> Offer:
        return self.read(query_offer.question(loan, self.day))

    def terms(self, loan: int) -> tuple[Value, Value]:
        """Return the hash of the terms of today, and what they cost a year."""
        offer = self.offer(loan)
        return offer.terms_hash, offer.annual_ppm

    def borrow(self, who: Person, principal: int = 120_000, rows: int = 12, number: int = 1) -> int:
        loan = self.ask_for(who, principal, rows, number)
        assert self.do(who, lending.decide(loan)) == (LoanStatus.APPROVED,)
        self.accept(who, loan)
        return loan

    def pay(self, who: Person, loan: int, amount: int) -> Value:
        return self.do(who, lending.repay(who, loan, amount))[0]

    def pay_early(self, who: Person, loan: int, amount: int) -> Value:
        """Make a prepayment if the payer can ask for one, and otherwise an ordinary payment."""
        record, rules = self.loan(loan), LendingRules.at(self.versions["lending"])
        if self.numbers[who] == record.member and has_prepayments(
            get_product(View(self.state), record.product), rules
        ):
            return self.do(who, lending.prepay(who, loan, amount))[0]
        return self.pay(who, loan, amount)

    def spend_all(self, who: Person) -> None:
        """Spend what is available in a current account, so that it cannot be set off against arrears."""
        amount = self.ask("assets", "balance", who.address, COOP).available
        self.do(who, assets.transfer(who, OFFICER, COOP, amount, memo=None))

    def loan(self, number: int) -> l.Loan:
        return l.get_loan(View(self.state), number)

    def stored(self, number: int) -> l.State:
        return l.get_state(View(self.state), number)

    def now(self, number: int) -> Any:
        found = self.ask("lending", "state", number)
        assert found is not None
        return found

    def rows_of(self, number: int) -> tuple[l.Instalment, ...]:
        return self.read(query_rows.question(number))

    def balance(self, account_class: int, number: int = 1) -> int:
        return find_balance(self, account_class, number)

    def books(self, number: int = 1) -> dict[int, int]:
        return {c: self.balance(c, number) for c in (*OWN_CLASSES, Chart.FEE_INCOME, Chart.RECOVERIES)}


def find_balance(world: World, account_class: int, number: int) -> int:
    """Return what an account of a product holds, a debit above 0."""
    row = get_account(View(world.state), account_key(l.ADDRESS_OF, account_class, COOP, number))
    return 0 if row is None else row.debit_balance


def check_lending(world: Lender, number: int = 1) -> None:
    """Check the sums of a product as `check_sums`, and all books."""
    check_sums(world, number)
    check_books(world)


def check_sums(world: World, number: int = 1) -> None:
    """Check the sums of a product against its loans, to the last part, and against its accounts."""
    view = View(world.state)
    kept = get_product(view, number)
    total = l.TOTALS.get(view, l.TOTALS.key(number))
    assert total is not None
    exact = slope = principal = penalties = advances = fees = allowances = count = 0
    for key, loan in l.LOANS.scan(view):
        (loan_id,) = l.LOANS.parts(key)
        if loan.product != number or loan.status not in (
            LoanStatus.ACTIVE,
            LoanStatus.CLOSED,
            LoanStatus.CHARGED_OFF,
        ):
            continue
        state = l.get_state(view, loan_id)
        earns = 0 if state.is_suspended else state.slope
        convention = DayCount(kept.day_count)
        exact += state.accrued + earns * (
            position(total.as_of, convention) - position(state.as_of, convention)
        )
        slope += earns
        principal += state.principal_out
        penalties += state.penalty_booked
        advances += state.advance
        fees += state.fee_left
        allowances += state.allowance
        count += loan.status == LoanStatus.ACTIVE
        rows = [r for _, r in l.INSTALMENTS.scan(view, loan_id)]
        if not loan.reschedules and any(loan.terms_hash):  # one of old books has no hash
            assert sum(r.base_principal for r in rows) == loan.principal
        assert all(r.principal_paid <= r.principal and r.interest_paid <= r.interest for r in rows)
        if loan.status == LoanStatus.ACTIVE:
            assert sum(r.principal - r.principal_paid for r in rows) == state.principal_out
        else:
            assert not (state.principal_out or state.accrued or state.allowance or state.fee_left)
    assert (exact, slope) == (total.exact, total.slope)
    assert (principal, penalties, advances, count) == (
        total.principal,
        total.penalties,
        total.advances,
        total.loans,
    )
    assert find_balance(world, Chart.LOANS, number) == principal
    assert (
        find_balance(world, Chart.INTEREST_RECEIVABLE, number)
        == total.booked
        == max(exact // ACCRUAL_UNIT, 0)
    )
    assert find_balance(world, Chart.PENALTIES_RECEIVABLE, number) == penalties
    assert find_balance(world, Chart.ESCROW, number) == -advances
    assert find_balance(world, Chart.UNEARNED_FEES, number) == -total.fees == -fees
    assert find_balance(world, Chart.LOSS_ALLOWANCE, number) == -allowances - total.floor_allowance
