"""treasury: funds and lines, tiers of approval, payments once, streams, the books, closing a year."""

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from protocol.codec import Value
from protocol.contracts.ledger.books import find_balance, list_balances
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.treasury import records as t
from protocol.contracts.treasury.errors import TreasuryError
from protocol.contracts.treasury.records import PaymentState
from protocol.errors import Code, Rejected
from protocol.params import QUERY_ITEMS_MAX
from protocol.vm.view import View
from tests.protocol.answers import pick
from tests.protocol.calls import auth, ledger, treasury
from tests.protocol.contracts.coop_world import BOARD1, DAY, HASH, Coop, check_books
from tests.protocol.ledger_world import ALICE, BOB, CAROL, COOP, STRANGER, Person, person

T1, T2, T3 = (person(f"treasurer{n}") for n in (1, 2, 3))
YEAR = 2026


def request(amount: int, payee: Person = BOB, line: int = 1) -> Value:
    return treasury.request(line, payee, amount, HASH)


@pytest.fixture
def coop() -> Coop:
    return found()


def found() -> Coop:
    """A fund of 1,000 with a line of 600, three treasurers, tiers of 100 and 300 and a delay of two days."""
    coop = Coop()
    for who in (T1, T2, T3):
        coop.gov(auth.open(who), auth.grant_role(who, t.TREASURER))
    coop.join(ALICE, 2_000)
    coop.join(BOB, 0)
    coop.do(
        BOARD1,
        treasury.create_fund("House", "Repairs", COOP, restricted=False),
        treasury.create_fund("School", purpose="", asset=COOP, restricted=True),
    )
    coop.do(ALICE, treasury.contribute(ALICE, fund=1, amount=1_000))
    coop.do(
        BOARD1,
        treasury.allot(fund=1, name="Roof", amount=600, year=YEAR, carry=False, owner="", deficit=False),
    )
    coop.gov(treasury.set_tiers(COOP, first=100, second=300, delay_seconds=2 * DAY))
    return coop


def line(coop: Coop, number: int = 1) -> tuple[Value, ...]:
    """Return amount, spent, committed."""
    row = coop.ask("treasury", "line", number)
    return (row.amount, row.spent, row.committed)


def fund(coop: Coop, number: int = 1) -> tuple[Value, ...]:
    """Return allotted and balance."""
    row = coop.ask("treasury", "fund", number)
    return (row.allotted, row.balance)


def total(coop: Coop, account_class: int) -> int:
    return find_balance(list_balances(View(coop.state), COOP), account_class)


# --- funds and lines


def test_a_gift_fills_a_fund(coop: Coop) -> None:
    assert fund(coop) == (600, 1_000) and coop.free(ALICE) == 1_000
    assert coop.code(ALICE, treasury.contribute(ALICE, fund=9, amount=1)) == TreasuryError.UNKNOWN_FUND
    assert coop.code(ALICE, treasury.contribute(ALICE, fund=1, amount=1_001)) == Code.FUNDS
    assert coop.code(BOB, treasury.contribute(ALICE, fund=1, amount=1)) == Code.POLICY_UNMET
    check_books(coop)


def test_surplus_at_the_limit_and_one_beyond(coop: Coop) -> None:
    assert (
        coop.code(BOARD1, treasury.appropriate(fund=1, amount=1, deficit=False)) == TreasuryError.NO_SURPLUS
    )
    coop.run(seconds=366 * DAY)
    coop.do(BOARD1, treasury.close_year(COOP, YEAR))
    receipt = coop.failed(
        coop.tx(treasury.appropriate(fund=1, amount=21, deficit=False), actors=(BOARD1,))
    )  # two entry fees of 10
    assert receipt.code == TreasuryError.NO_SURPLUS and receipt.reason is not None
    assert (receipt.reason.limit, receipt.reason.actual) == (20, 21)
    coop.do(BOARD1, treasury.appropriate(fund=1, amount=20, deficit=False))
    assert coop.code(BOARD1, treasury.appropriate(fund=1, amount=1, deficit=True)) == Code.ROLE
    coop.gov(treasury.appropriate(fund=1, amount=1, deficit=True))
    assert fund(coop) == (600, 1_021)
    assert coop.code(ALICE, treasury.appropriate(fund=1, amount=1, deficit=False)) == Code.ROLE


def test_allotment_at_the_limit_and_one_beyond(coop: Coop) -> None:
    assert (
        coop.code(
            BOARD1,
            treasury.allot(fund=1, name="Wall", amount=401, year=YEAR, carry=False, owner="", deficit=False),
        )
        == TreasuryError.ALLOTMENT
    )
    assert (
        coop.code(
            BOARD1,
            treasury.allot(fund=1, name="Wall", amount=401, year=YEAR, carry=False, owner="", deficit=True),
        )
        == Code.ROLE
    )
    coop.do(
        BOARD1,
        treasury.allot(fund=1, name="Wall", amount=400, year=YEAR, carry=False, owner="", deficit=False),
    )
    assert (
        coop.code(BOARD1, treasury.change_line(line=2, amount=401, deficit=False)) == TreasuryError.ALLOTMENT
    )
    coop.gov(treasury.change_line(line=2, amount=401, deficit=True))
    assert fund(coop) == (1_001, 1_000)
    coop.do(BOARD1, treasury.change_line(line=2, amount=0, deficit=False))
    assert (
        coop.code(BOARD1, treasury.change_line(line=9, amount=1, deficit=False)) == TreasuryError.UNKNOWN_LINE
    )


def test_a_line_is_never_below_its_use(coop: Coop) -> None:
    coop.do(ALICE, request(100))
    coop.do(T1, treasury.approve(payment=1))
    assert coop.code(BOARD1, treasury.change_line(line=1, amount=99, deficit=False)) == TreasuryError.BUDGET
    coop.do(BOARD1, treasury.change_line(line=1, amount=100, deficit=False))
    assert line(coop) == (100, 100, 0)


def test_between_funds(coop: Coop) -> None:
    assert coop.code(BOARD1, treasury.transfer(source=1, target=2, amount=401)) == TreasuryError.ALLOTMENT
    coop.do(BOARD1, treasury.transfer(source=1, target=2, amount=400))
    assert fund(coop, 2) == (0, 400)
    assert coop.code(BOARD1, treasury.transfer(source=2, target=1, amount=1)) == TreasuryError.RESTRICTED
    assert coop.code(BOARD1, treasury.transfer(source=1, target=9, amount=1)) == TreasuryError.UNKNOWN_FUND


def test_tiers(coop: Coop) -> None:
    assert (
        coop.gov_outcome(treasury.set_tiers(COOP, first=2, second=1, delay_seconds=0)).code
        == TreasuryError.TERMS
    )
    coop.gov(treasury.set_tiers(COOP, first=1, second=1, delay_seconds=t.DELAY_SECONDS_MAX))
    with pytest.raises(Rejected):
        coop.gov(treasury.set_tiers(COOP, first=1, second=1, delay_seconds=t.DELAY_SECONDS_MAX + 1))
    assert coop.ask("treasury", "tiers", COOP) == (1, 1, t.DELAY_SECONDS_MAX)
    assert coop.ask("treasury", "tiers", 9) is None


# --- payments


def test_one_approval_up_to_the_first_tier(coop: Coop) -> None:
    assert coop.do(ALICE, request(100)) == (1,)
    assert coop.ask("treasury", "waiting", PaymentState.REQUESTED) == (coop.ask("treasury", "payment", 1),)
    assert coop.do(T1, treasury.approve(payment=1)) == (PaymentState.PAID,)
    assert coop.free(BOB) == 100 and line(coop) == (600, 100, 0) and fund(coop) == (500, 900)
    assert (total(coop, Chart.EXPENSES), total(coop, Chart.SURPLUS)) == (100, 100)
    assert coop.code(T2, treasury.approve(payment=1)) == TreasuryError.STATE
    assert coop.code(T2, treasury.pay(payment=1)) == TreasuryError.STATE
    assert coop.code(T2, treasury.reject(payment=1)) == TreasuryError.STATE
    assert coop.ask("treasury", "waiting", PaymentState.REQUESTED) == ()
    check_books(coop)


def test_two_approvals_above_it(coop: Coop) -> None:
    coop.do(ALICE, request(101), request(300))
    for number in (1, 2):
        assert coop.do(T1, treasury.approve(number)) == (PaymentState.REQUESTED,)
        assert coop.code(T1, treasury.approve(number)) == TreasuryError.SECOND_PERSON
        assert coop.do(T2, treasury.approve(number)) == (PaymentState.PAID,)
    assert coop.free(BOB) == 401


def test_three_and_a_delay_above_the_second(coop: Coop) -> None:
    coop.do(ALICE, request(301))
    assert [coop.do(who, treasury.approve(payment=1)) for who in (T1, T2, T3)] == [
        (1,),
        (1,),
        (PaymentState.APPROVED,),
    ]
    assert line(coop) == (600, 0, 301)
    coop.run(seconds=2 * DAY - 2)
    assert coop.code(STRANGER_OPEN, treasury.pay(payment=1)) == TreasuryError.TOO_EARLY
    assert coop.free(BOB) == 0
    coop.run()  # the chain pays by itself
    assert coop.free(BOB) == 301 and line(coop) == (600, 301, 0)
    assert coop.code(STRANGER_OPEN, treasury.pay(payment=1)) == TreasuryError.STATE


def test_a_payment_that_was_rejected_is_not_paid_when_its_time_comes(coop: Coop) -> None:
    coop.do(ALICE, request(301))
    for who in (T1, T2, T3):
        coop.do(who, treasury.approve(payment=1))
    coop.do(T1, treasury.reject(payment=1))
    coop.run(seconds=3 * DAY)
    assert coop.free(BOB) == 0 and line(coop) == (600, 0, 0)
    assert coop.code(T1, treasury.pay_due(payment=1)) == Code.ROLE


STRANGER_OPEN = CAROL
"""An account without a membership."""


def test_gov_approves_alone_but_waits(coop: Coop) -> None:
    coop.do(ALICE, request(300), request(300))
    assert coop.gov(treasury.approve(payment=1)) == (PaymentState.PAID,)
    coop.gov(treasury.set_tiers(COOP, first=0, second=299, delay_seconds=DAY))
    assert coop.gov(treasury.approve(payment=2)) == (PaymentState.APPROVED,)


def test_without_tiers_everything_needs_three() -> None:
    coop = found()
    coop.state.apply({t.TIERS.key(COOP): None})
    coop.do(ALICE, request(1))
    assert [coop.do(who, treasury.approve(payment=1)) for who in (T1, T2, T3)] == [
        (1,),
        (1,),
        (PaymentState.APPROVED,),
    ]
    row = t.PAYMENTS.get(View(coop.state), t.PAYMENTS.key(1))
    assert row is not None and len(row.approvals) == t.APPROVALS_MAX
    coop.gov(auth.grant_role(BOB, "treasurer"))
    assert coop.code(BOB, treasury.approve(payment=1)) == TreasuryError.STATE


def test_neither_author_nor_payee_approves(coop: Coop) -> None:
    coop.do(T1, request(1), request(1, payee=T2))
    assert coop.code(T1, treasury.approve(payment=1)) == TreasuryError.SECOND_PERSON
    assert coop.code(T2, treasury.approve(payment=2)) == TreasuryError.SECOND_PERSON
    assert coop.code(ALICE, treasury.approve(payment=1)) == Code.ROLE
    assert coop.code(T1, treasury.approve(payment=9)) == TreasuryError.UNKNOWN_PAYMENT


def test_the_owner_of_a_line(coop: Coop) -> None:
    coop.gov(auth.grant_role(CAROL, "mason"), auth.grant_role(BOB, "mason"))
    coop.do(
        BOARD1,
        treasury.allot(fund=1, name="Wall", amount=400, year=YEAR, carry=False, owner="mason", deficit=False),
    )
    assert coop.code(ALICE, request(1, line=2)) == Code.ROLE
    coop.do(CAROL, request(100, payee=ALICE, line=2), request(101, payee=ALICE, line=2))
    assert coop.do(BOB, treasury.approve(payment=1)) == (PaymentState.PAID,)
    assert coop.code(BOB, treasury.approve(payment=2)) == Code.ROLE  # above the first tier only treasurers


def test_who_asks_for_what(coop: Coop) -> None:
    assert coop.code(STRANGER_OPEN, request(1)) == Code.ROLE
    assert coop.code(ALICE, request(1, payee=STRANGER)) == Code.NO_ACCOUNT
    assert coop.code(ALICE, request(1, line=9)) == TreasuryError.UNKNOWN_LINE
    receipt = coop.failed(coop.tx(request(601)))
    assert receipt.code == TreasuryError.BUDGET and receipt.reason is not None
    assert (receipt.reason.limit, receipt.reason.actual) == (600, 601)
    coop.do(ALICE, request(600))


def test_a_budget_is_committed_by_the_last_approval(coop: Coop) -> None:
    coop.do(ALICE, request(301), request(300))
    for who in (T1, T2, T3):
        coop.do(who, treasury.approve(payment=1))
    coop.do(T1, treasury.approve(payment=2))
    assert coop.code(T2, treasury.approve(payment=2)) == TreasuryError.BUDGET
    assert coop.code(STRANGER_OPEN, treasury.reject(payment=1)) == Code.ROLE
    assert coop.do(BOARD1, treasury.reject(payment=1)) == (PaymentState.REJECTED,)
    assert coop.do(T2, treasury.approve(payment=2)) == (PaymentState.PAID,)
    assert line(coop) == (600, 300, 0)


def test_a_request_is_taken_back(coop: Coop) -> None:
    coop.do(ALICE, request(10))
    assert coop.do(ALICE, treasury.reject(payment=1)) == (PaymentState.REJECTED,)
    assert coop.code(T1, treasury.approve(payment=1)) == TreasuryError.STATE


def test_a_fund_pays_no_more_than_it_has(coop: Coop) -> None:
    coop.gov(treasury.allot(fund=2, name="Books", amount=50, year=YEAR, carry=False, owner="", deficit=True))
    coop.do(ALICE, request(50, line=2))
    assert coop.code(T1, treasury.approve(payment=1)) == Code.FUNDS
    coop.do(ALICE, treasury.contribute(ALICE, fund=2, amount=50))
    coop.do(T1, treasury.approve(payment=1))
    assert fund(coop, 2) == (0, 0)


def test_lines_end_with_their_year(coop: Coop) -> None:
    coop.do(
        BOARD1,
        treasury.allot(fund=1, name="Later", amount=10, year=YEAR + 1, carry=False, owner="", deficit=False),
    )
    coop.do(
        BOARD1,
        treasury.allot(fund=1, name="Carried", amount=10, year=YEAR, carry=True, owner="", deficit=False),
    )
    assert coop.code(ALICE, request(1, line=2)) == TreasuryError.LINE_YEAR
    coop.run(seconds=366 * DAY)
    assert coop.code(ALICE, request(1)) == TreasuryError.LINE_YEAR
    coop.do(ALICE, request(1, line=2), request(1, line=3))


# --- streams


def stream(coop: Coop, numerator: int, denominator: int, start: int, seconds: int) -> int:
    (number,) = coop.do(
        BOARD1,
        treasury.open_stream(
            line=1,
            payee=BOB,
            rate_numerator=numerator,
            rate_denominator=denominator,
            from_time=start,
            until=start + seconds,
        ),
    )
    assert type(number) is int
    return number


def test_a_stream_pays_the_floor_of_what_has_passed(coop: Coop) -> None:
    start = coop.time + 1
    number = stream(coop, 2, 7, start, 700)
    assert line(coop) == (600, 0, 200)
    coop.run(seconds=start + 9 - coop.time)
    assert coop.do(STRANGER_OPEN, treasury.claim_stream(number)) == (18 // 7,)
    assert (
        coop.code(STRANGER_OPEN, treasury.claim_stream(number)) == TreasuryError.NOTHING
    )  # 20/7 is two and something
    coop.run(seconds=10_000)
    coop.do(STRANGER_OPEN, treasury.claim_stream(number))
    assert coop.free(BOB) == 200 and line(coop) == (600, 200, 0)
    assert coop.do(BOARD1, treasury.stop_stream(number)) == (0,)
    assert coop.code(BOARD1, treasury.stop_stream(number)) == TreasuryError.STATE
    assert coop.code(STRANGER_OPEN, treasury.claim_stream(number)) == TreasuryError.NOTHING
    check_books(coop)


def test_a_stopped_stream_pays_up_to_now(coop: Coop) -> None:
    start = coop.time + 1
    number = stream(coop, 1, 1, start, 600)
    assert (
        coop.code(
            BOARD1,
            treasury.open_stream(
                line=1,
                payee=BOB,
                rate_numerator=1,
                rate_denominator=1,
                from_time=coop.time + 1,
                until=coop.time + 2,
            ),
        )
        == TreasuryError.BUDGET
    )
    coop.run(seconds=start + 99 - coop.time)
    assert coop.do(BOARD1, treasury.stop_stream(number)) == (99,)
    assert line(coop) == (600, 99, 0)
    shown = coop.ask("treasury", "stream", number)
    assert (shown.paid, shown.is_open, shown.due) == (99, False, 0)
    assert coop.ask("treasury", "streams", BOB.address) == (shown,)


def test_terms_of_streams(coop: Coop) -> None:
    now = coop.time
    assert (
        coop.code(
            BOARD1,
            treasury.open_stream(
                line=1, payee=BOB, rate_numerator=1, rate_denominator=1, from_time=now - 1, until=now + 9
            ),
        )
        == TreasuryError.TERMS
    )
    assert (
        coop.code(
            BOARD1,
            treasury.open_stream(
                line=1, payee=BOB, rate_numerator=1, rate_denominator=1, from_time=now + 9, until=now + 9
            ),
        )
        == TreasuryError.TERMS
    )
    assert (
        coop.code(
            BOARD1,
            treasury.open_stream(
                line=1,
                payee=STRANGER,
                rate_numerator=1,
                rate_denominator=1,
                from_time=now + 9,
                until=now + 10,
            ),
        )
        == Code.NO_ACCOUNT
    )
    assert coop.code(BOARD1, treasury.claim_stream(stream=9)) == TreasuryError.UNKNOWN_STREAM
    assert coop.ask("treasury", "stream", 9) is None


# --- books


def test_a_year_is_closed_once_and_when_it_is_over(coop: Coop) -> None:
    coop.do(ALICE, request(100))
    coop.do(T1, treasury.approve(payment=1))
    assert coop.code(BOARD1, treasury.close_year(COOP, YEAR)) == TreasuryError.TOO_EARLY
    coop.run(seconds=366 * DAY)
    before = coop.ask("treasury", "report", COOP)
    assert pick(before, "income", "cost", "result", "is_balanced") == (20, 100, -80, True)
    assert coop.do(BOARD1, treasury.close_year(COOP, YEAR)) == (-80,)
    assert coop.code(BOARD1, treasury.close_year(COOP, YEAR)) == TreasuryError.YEAR_CLOSED
    after = coop.ask("treasury", "report", COOP)
    assert (after.assets, after.liabilities, after.equity) == (
        before.assets,
        before.liabilities,
        before.equity,
    ) and pick(after, "income", "cost", "result", "is_balanced") == (0, 0, 0, True)
    assert total(coop, Chart.SURPLUS) == 100 - 80
    assert coop.ask("treasury", "closed_year", COOP, YEAR) == -80
    assert coop.ask("treasury", "closed_year", COOP, YEAR - 1) is None
    check_books(coop)


def test_a_class_on_the_other_side_is_closed_too(coop: Coop) -> None:
    free, back = (0, BOB.address, 2010, COOP, 0), (0, BOARD1.address, 4030, COOP, 0)
    cost = (0, BOARD1.address, 5040, COOP, 0)
    coop.gov(ledger.open(back, flags=None), ledger.open(cost, flags=None), ledger.open(free, flags=None))
    coop.gov(
        ledger.leg(back, free, amount=7, at_most=0, code=1, ref=b""),
        ledger.leg(free, cost, amount=3, at_most=0, code=1, ref=b""),
    )
    coop.run(seconds=366 * DAY)
    assert coop.do(BOARD1, treasury.close_year(COOP, YEAR)) == (20 - 7 + 3,)
    assert pick(coop.ask("treasury", "report", COOP), "income", "cost", "is_balanced") == (0, 0, True)
    assert total(coop, Chart.SURPLUS) == 20 - 7 + 3
    check_books(coop)


def test_lists_and_absences(coop: Coop) -> None:
    for query in ("fund", "line", "payment"):
        assert coop.ask("treasury", query, 9) is None
    assert coop.ask("treasury", "budget", 1) == (coop.ask("treasury", "line", 1),)
    for _ in range(QUERY_ITEMS_MAX):
        coop.gov(treasury.create_fund("F", purpose="", asset=COOP, restricted=False))
    first = coop.ask("treasury", "funds", 0)
    assert isinstance(first, tuple) and len(first) == QUERY_ITEMS_MAX
    rest = coop.ask("treasury", "funds", QUERY_ITEMS_MAX)
    assert isinstance(rest, tuple) and len(rest) == 2
    assert coop.ask("treasury", "funds", (1 << 32) - 1) == ()


# --- whatever is called

PEOPLE = (ALICE, BOB, T1, T2, T3, BOARD1)


@st.composite
def drawn_calls(draw: st.DrawFn) -> tuple[Person, Value]:
    who, payee = draw(st.sampled_from(PEOPLE)), draw(st.sampled_from(PEOPLE))
    amount = draw(st.sampled_from([1, 20, 100, 101, 301, 600]))
    number = draw(st.integers(1, 4))
    stream = treasury.open_stream(
        number, payee, rate_numerator=1, rate_denominator=1 << 30, from_time=(3, "time"), until=1 << 32
    )
    choices = [
        treasury.appropriate(number, amount, deficit=False),
        treasury.contribute(who, number, amount),
        treasury.transfer(source=1, target=2, amount=amount),
        treasury.allot(number, "L", amount, YEAR, carry=True, owner="", deficit=False),
        treasury.change_line(number, amount, deficit=False),
        *[treasury.request(number, payee, amount, HASH)] * 2,
        *[treasury.approve(number)] * 4,
        treasury.reject(number),
        treasury.pay(number),
        treasury.claim_stream(number),
        treasury.stop_stream(number),
    ]
    return draw(st.sampled_from([*[(who, call) for call in choices], (BOARD1, stream)]))


@settings(max_examples=60, deadline=None)
@given(st.lists(drawn_calls(), min_size=20, max_size=60), st.sampled_from([1, DAY]))
def test_invariants(drafts: list[tuple[Person, Value]], pause: int) -> None:
    coop = found()
    for who, instruction in drafts:
        coop.run(seconds=pause)
        coop.run(coop.tx(instruction, actors=(who,)))
        check_treasury(coop)
    check_books(coop)


def check_treasury(coop: Coop) -> None:
    """Check lines against funds, payments and the ledger, and that the books balance."""
    view = View(coop.state)
    lines = {t.LINES.parts(key)[0]: row for key, row in t.LINES.scan(view)}
    payments = [row for _, row in t.PAYMENTS.scan(view)]
    streams = [row for _, row in t.STREAMS.scan(view)]
    for number, budget in lines.items():
        assert budget.spent + budget.committed <= budget.amount
        paid = sum(p.amount for p in payments if p.line == number and p.state == PaymentState.PAID)
        assert budget.spent == paid + sum(s.paid for s in streams if s.line == number)
        promised = sum(
            (s.until - s.from_time) * s.rate_numerator // s.rate_denominator - s.paid
            for s in streams
            if s.line == number and s.is_open
        )
        waiting = sum(p.amount for p in payments if p.line == number and p.state == PaymentState.APPROVED)
        assert budget.committed == promised + waiting
    for key, row in t.FUNDS.scan(view):
        number = t.FUNDS.parts(key)[0]
        assert row.allotted == sum(line.amount - line.spent for line in lines.values() if line.fund == number)
        assert type(number) is int
        shown = coop.ask("treasury", "fund", number)
        assert type(shown.balance) is int
        assert row.allotted <= shown.balance
    for payment in payments:
        assert payment.requester not in payment.approvals and payment.payee not in payment.approvals
        assert len(payment.approvals) == len(set(payment.approvals))
    assert sum(row.spent for row in lines.values()) == total(coop, Chart.EXPENSES)
    report = coop.ask("treasury", "report", COOP)
    assert report.is_balanced is True


# --- reports of a period


def test_cash_flow_tells_where_cash_came_from(coop: Coop) -> None:
    start = coop.ask("treasury", "cash_flow", COOP, 202601, 202601)
    # Alice and Bob brought 2,020 in cash, of which 20 are fees and 1,000 a gift.
    assert start == (0, 1_020, 1_000, 0, 0, 0, 2_020)
    coop.run(seconds=31 * DAY)
    coop.do(ALICE, request(50, BOB))
    coop.do(T1, treasury.approve(payment=1))
    assert coop.ask("treasury", "cash_flow", COOP, 202602, 202602) == (2_020, -50, 50, 0, 0, 0, 2_020)
    assert coop.ask("treasury", "cash_flow", COOP, 202601, 202602) == (0, 970, 1_050, 0, 0, 0, 2_020)


def test_lines_stand_against_what_the_books_say(coop: Coop) -> None:
    coop.do(ALICE, request(50, BOB), request(400, BOB))
    coop.do(T1, treasury.approve(payment=1))
    for who in (T1, T2, T3):
        coop.do(who, treasury.approve(payment=2))
    assert coop.ask("treasury", "actuals", 1, 0) == ((1, "Roof", YEAR, 600, 400, 50, 150),)
    coop.do(
        BOARD1,
        treasury.allot(fund=1, name="Door", amount=30, year=YEAR, carry=False, owner="", deficit=False),
    )
    assert coop.ask("treasury", "actuals", 1, 1) == ((2, "Door", YEAR, 30, 0, 0, 30),)
    coop.run(seconds=366 * DAY)
    coop.do(BOARD1, treasury.close_year(COOP, YEAR))
    actuals = coop.ask("treasury", "actuals", 1, 0)
    assert isinstance(actuals, tuple) and actuals[0] == (1, "Roof", YEAR, 600, 0, 450, 150)


def test_what_a_line_leaves_goes_back_unless_it_carries_over(coop: Coop) -> None:
    coop.do(
        BOARD1,
        treasury.allot(fund=1, name="Wood", amount=100, year=YEAR, carry=True, owner="", deficit=False),
    )
    coop.do(ALICE, request(50, BOB))
    coop.do(T1, treasury.approve(payment=1))
    assert coop.code(CAROL, treasury.lapse(line=1)) == TreasuryError.TOO_EARLY
    coop.run(seconds=365 * DAY - int(coop.time) % DAY - 2)
    assert coop.code(CAROL, treasury.lapse(line=1)) == TreasuryError.TOO_EARLY  # the last second of the year
    coop.run(seconds=2)
    assert coop.do(CAROL, treasury.lapse(line=1)) == (550,) and line(coop) == (50, 50, 0)
    assert fund(coop) == (100, 950)
    assert coop.code(CAROL, treasury.lapse(line=1)) == TreasuryError.NOTHING
    assert coop.code(CAROL, treasury.lapse(line=2)) == TreasuryError.TOO_EARLY
