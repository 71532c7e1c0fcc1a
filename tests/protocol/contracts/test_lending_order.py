"""lending: a standing order pays what is due, as a job of the borrower under a grant, and no more than it."""

from protocol.codec import Value
from protocol.contracts.lending.records import LoanStatus
from protocol.contracts.periods import Unit
from protocol.errors import Code
from protocol.vm.program import literal
from tests.protocol.calls import grants, lending
from tests.protocol.contracts.coop_world import DAY
from tests.protocol.contracts.lending_world import Lender, check_lending
from tests.protocol.contracts.test_sched import create
from tests.protocol.ledger_world import ALICE, BOB, COOP, World

GAS = 20_000
ONE_RUN = 11_000


def order(bank: Lender, loan: int, at_most: int = ONE_RUN) -> int:
    """Let Alice's own job pay what is due every morning from the first due day on; returns the job."""
    limits: Value = ((COOP, at_most, 1 << 40),)
    terms: tuple[Value, ...] = (ALICE.address, ALICE.address, (lending.pay_due.key,), limits, ())
    bank.do(
        ALICE,
        grants.create(*[literal(term) for term in terms], uses=None, expires=0, period=(0, 0, 1, 0), gas=0),
    )
    rows = bank.rows_of(loan)
    pay = lending.pay_due(ALICE, loan, at_most=1 << 40, actor=(0, 1))
    morning = rows[0].due_day * DAY + 600
    ends = (rows[-1].due_day + 30) * DAY
    pins: Value = ((lending.id, 1),)
    (job,) = bank.do(ALICE, create(ALICE, pay, due=morning, unit=Unit.DAYS, ends=ends, gas=GAS, pins=pins))
    bank.run(seconds=1_000)
    assert type(job) is int
    return job


def test_a_standing_order_pays_every_row_on_its_day_and_ends_with_the_loan() -> None:
    bank = Lender()
    loan = bank.borrow(ALICE)
    job = order(bank, loan)
    due = [row.due_day for row in bank.rows_of(loan)]
    bank.days(due[-1] - bank.day + 1)
    assert bank.loan(loan).status == LoanStatus.CLOSED
    assert [row.paid_day for row in bank.rows_of(loan)] == due
    check_lending(bank)
    bank.days(31)
    assert bank.ask("sched", "job", job) is None


def test_a_standing_order_without_money_fails_not_and_pays_as_money_comes() -> None:
    bank = Lender()
    loan = bank.borrow(ALICE)
    job = order(bank, loan)
    free = bank.free(ALICE)
    bank.ok(World.pay(bank, ALICE, BOB, free))
    due = bank.rows_of(loan)[0].due_day
    bank.days(due - bank.day + 1)
    row = bank.ask("sched", "job", job)
    assert row.tries == 0, "a run with nothing to pay is no failure"
    assert bank.now(loan).due == 10_662
    bank.ok(World.pay(bank, BOB, ALICE, 4_000))
    bank.days(1)
    assert bank.now(loan).due == 6_662 and bank.free(ALICE) == 0
    bank.ok(World.pay(bank, BOB, ALICE, 50_000))
    bank.days(1)
    assert bank.now(loan).due == 0 and bank.free(ALICE) == 50_000 - 6_662
    check_lending(bank)


def test_a_standing_order_takes_no_more_than_its_grant() -> None:
    bank = Lender()
    loan = bank.borrow(ALICE)
    order(bank, loan, 10_661)
    before = bank.free(ALICE)
    bank.days(bank.rows_of(loan)[0].due_day - bank.day - 1)
    (run,) = [r for r in bank.run(seconds=DAY).job_receipts if r.code]
    assert run.code == Code.GRANT_EXCEEDED and bank.free(ALICE) == before
