"""lending, what its daily job costs: 10,000 loans as they are and as they fall due, and one that fails."""

from collections.abc import Iterator

import pytest

from protocol.chain.receipt import Event
from protocol.contracts.credit import records as c
from protocol.contracts.credit.errors import CreditError
from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.lending import daily_job
from protocol.contracts.lending import records as l
from protocol.contracts.lending.events import FellDue, PutOff
from protocol.contracts.lending.posting import count_loan, post_change
from protocol.contracts.lending.product_records import get_product
from protocol.contracts.members.records import get_member, put_member
from protocol.contracts.security.records import Case, put_case
from protocol.errors import Code
from protocol.params import JOB_GAS_MAX
from protocol.types import Height
from protocol.vm.context import Context, Environment
from protocol.vm.records import replace
from protocol.vm.view import MemoryState, View
from tests.protocol.contracts.coop_world import DAY
from tests.protocol.contracts.lending_world import Lender, check_lending
from tests.protocol.ledger_world import ALICE, COOP

MANY = 10_000


class CountingState(MemoryState):
    """A state that counts the keys that are read, and the rows that are walked over."""

    def __init__(self, values: dict[bytes, bytes]) -> None:
        super().__init__(values)
        self.reads = 0

    def get(self, key: bytes) -> bytes | None:
        self.reads += 1
        return super().get(key)

    def scan(self, prefix: bytes, start: bytes | None = None) -> Iterator[tuple[bytes, bytes]]:
        for item in super().scan(prefix, start):
            self.reads += 1
            yield item


def multiply(bank: Lender, loan: int, count: int) -> None:
    """Write a loan of Alice's that was just paid out so often again, each of another member; their money is
    in the books."""
    view = View(bank.state)
    made, state = l.get_loan(view, loan), l.get_state(view, loan)
    rows = [l.get_instalment(view, loan, n) for n in range(made.rows)]
    borrower = get_member(view, made.member)
    for n in range(loan + 1, loan + 1 + count):
        put_member(view, 1_000 + n, replace(borrower, account=n.to_bytes(20, "big")))
        l.put_loan(view, n, replace(made, member=1_000 + n))
        l.put_state(view, n, made.product, state)
        l.put_origin(view, n, state)
        put_case(view, n, Case(1_000 + n, COOP, guarantors_max=0, is_bound=True))
        for at, row in enumerate(rows):
            l.put_instalment(view, n, at, row)
    environment = Environment(bank.time, bank.day, Height(bank.height + 1), 0, bytes(32), ())
    ctx = Context(view, bank.running, environment, bank.running.by_id[l.ID], None)
    names = ("principal_out", "accrued", "undue", "slope", "allowance")
    all_of_them = replace(state, **{name: getattr(state, name) * count for name in names})
    free = account_key(ALICE.address, Chart.FREE_BALANCE, COOP)
    product, principal = get_product(view, made.product), made.principal * count
    nothing = l.State(principal_out=0, as_of=bank.day)
    post_change(ctx, made.product, product, nothing, all_of_them, free, -principal, loan)
    count_loan(ctx, made.product, count)
    bank.write(view.collect_writes())


def measure_day(bank: Lender) -> tuple[int, int]:
    """Let a day pass; returns (reads of the state, gas) of its jobs."""
    bank.state = counting = CountingState(bank.state.items())
    (receipt,) = bank.run(seconds=DAY).job_receipts
    assert receipt.code == 0
    return counting.reads, receipt.gas


def run_day(bank: Lender) -> list[Event]:
    """Let a day pass; returns what its jobs have said."""
    return [event for run in bank.run(seconds=DAY).job_receipts for event in run.events]


def test_a_day_without_due_rows_costs_as_much_for_10000_loans_as_for_10() -> None:
    costs = []
    for count in (10, MANY):
        bank = Lender(floor_bp=0)
        multiply(bank, bank.borrow(ALICE), count)
        bank.days(1)
        costs.append(measure_day(bank))
    assert costs[0] == costs[1]
    _reads, gas = costs[0]
    assert gas < 10_000


def test_10000_loans_that_are_due_in_one_day_are_spread_over_blocks() -> None:
    bank = Lender()
    loan = bank.borrow(ALICE)
    multiply(bank, loan, MANY - 1)
    due = bank.rows_of(loan)[0].due_day
    bank.days(due - bank.day - 1)
    sizes: list[int] = []
    while sum(sizes) < MANY:
        (receipt,) = bank.run(seconds=2 if sizes else DAY).job_receipts
        assert receipt.code == 0 and receipt.gas <= JOB_GAS_MAX
        sizes.append(len(FellDue.find_all(receipt.events)))
    assert sum(sizes) == MANY
    assert all(daily_job.RUN_LOANS_MAX < size <= daily_job.BATCH_LOANS_MAX for size in sizes[:-1])
    check_lending(bank)
    assert bank.stored(MANY).due_n == 1


@pytest.mark.parametrize("failing", [1, 3])
def test_a_loan_that_fails_holds_up_no_other_and_is_looked_at_again(failing: int) -> None:
    bank = Lender()
    first = bank.borrow(ALICE)
    multiply(bank, first, 4)
    member = bank.loan(failing).member
    view = View(bank.state)
    note = c.OpenLoan(COOP, lent=1, owed=1, overdue=0, due_day=0, term_days=60)
    mine = c.LOANS.get(view, c.LOANS.key(member, failing))
    c.LOANS.delete(view, c.LOANS.key(member, failing)) if mine else None
    for n in range(c.LOANS_MAX):
        c.LOANS.put(view, c.LOANS.key(member, 500 + n), note)
    bank.write(view.collect_writes())
    bank.days(bank.rows_of(first)[0].due_day - bank.day - 1)
    told = [event for _ in range(3) for event in run_day(bank)]
    put_off = PutOff.find_all(told)
    assert put_off and set(put_off) == {PutOff(failing, member, CreditError.TOO_MANY)}
    assert [bank.stored(n).due_n for n in range(1, 6)] == [int(n != failing) for n in range(1, 6)]
    assert bank.stored(failing).next_day == bank.day + 1
    check_lending(bank)
    view = View(bank.state)
    c.LOANS.delete(view, c.LOANS.key(member, 500))
    bank.write(view.collect_writes())
    run_day(bank)
    assert bank.stored(failing).due_n == 1
    check_lending(bank)


def test_a_run_ends_with_its_gas_and_a_loan_with_its_own(monkeypatch: pytest.MonkeyPatch) -> None:
    bank = Lender()
    loan = bank.borrow(ALICE)
    multiply(bank, loan, 4)
    bank.days(bank.rows_of(loan)[0].due_day - bank.day - 1)
    monkeypatch.setattr(daily_job, "RUN_GAS", 6_500)
    sizes = [len(FellDue.find_all(run_day(bank)))]
    while sizes[-1]:
        (receipt,) = bank.run(seconds=2).job_receipts or (None,)
        sizes.append((receipt and len(FellDue.find_all(receipt.events))) or 0)
    assert sizes == [3, 2, 0]
    monkeypatch.setattr(daily_job, "LOAN_GAS_MAX", 1_000)
    monkeypatch.setattr(daily_job, "RUN_GAS", 500_000)
    bank.days(bank.rows_of(loan)[1].due_day - bank.day - 1)
    told = run_day(bank)
    assert [event.loan for event in PutOff.find_all(told)] == [1, 2, 3, 4, 5]
    assert {event.code for event in PutOff.find_all(told)} == {int(Code.GAS)}
    check_lending(bank)


def test_what_breaks_an_invariant_stops_the_job_of_its_product() -> None:
    """Later versions defer the loan instead; see test_deferrals.py."""
    bank = Lender(versions={"lending": 2})
    loan = bank.borrow(ALICE)
    view = View(bank.state)
    total = l.TOTALS.get(view, l.TOTALS.key(1))
    assert total is not None
    l.TOTALS.put(view, l.TOTALS.key(1), replace(total, advances=1))
    bank.write(view.collect_writes())
    bank.days(bank.rows_of(loan)[0].due_day - bank.day - 1)
    (receipt,) = bank.run(seconds=DAY).job_receipts
    assert receipt.code == Code.INVARIANT and bank.stored(loan).due_n == 0
