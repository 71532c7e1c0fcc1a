"""Whatever programs run, valid or not: the books balance, no flag is broken, an abort leaves no trace.

Random programs of every method, with random actors, amounts, references and assertions, in random blocks with
random pauses between them (docs/internals/ledger.md#properties).
"""

from hypothesis import given, settings
from hypothesis import strategies as st

from protocol import crypto
from protocol.chain.order import order_transactions
from protocol.chain.transaction import SignedTransaction
from protocol.codec import Value, decode
from protocol.contracts import auth
from protocol.contracts.assets.records import ASSETS
from protocol.contracts.ledger import accounts as ledger
from protocol.contracts.ledger.accounts import HoldState
from protocol.contracts.ledger.chart import Chart
from protocol.errors import Rejected
from protocol.params import AMOUNT_MAX
from protocol.transition import build_block, execute_block, simulate
from protocol.types import BlockId
from protocol.vm.view import MemoryState, View
from tests.protocol import calls
from tests.protocol.calls import assets
from tests.protocol.ledger_world import (
    ALICE,
    BOB,
    CAROL,
    COOP,
    NONE,
    STRANGER,
    TILL,
    TILL2,
    Person,
    World,
    list_counters,
)

MEMBERS = (ALICE, BOB, CAROL)
CASHIERS = (TILL, TILL2)
PEOPLE = (*MEMBERS, *CASHIERS)
SELF = (3, "actor", 0)

members = st.sampled_from(MEMBERS)
cashiers = st.sampled_from(CASHIERS)
people = st.sampled_from((*PEOPLE, STRANGER))
small = st.integers(1, 300)
holds = st.integers(1, 3)
references = st.binary(min_size=3, max_size=3)
amounts = st.one_of(small, st.sampled_from([1_000_000, 1_000_001, 1 << 50, AMOUNT_MAX]), st.just((1, 0)))

Draft = tuple[tuple[Person, ...], list[Value], int]


def account(person: Person) -> Value:
    return (0, person.address, Chart.FREE_BALANCE, COOP, 0)


def pay_many(payments: list[tuple[Person, int]]) -> Value:
    return assets.transfer_many(SELF, COOP, payments=(0, *[(0, p.address, n) for p, n in payments]))


def draft(person: Person, *instructions: Value) -> Draft:
    return (person,), list(instructions), 20_000


# What a member or a cashier would do.
transfers = st.builds(lambda to, n: assets.transfer(SELF, to.address, COOP, n, memo=None), members, small)
spendings = st.one_of(
    transfers,
    st.lists(st.tuples(members, small), min_size=1, max_size=4).map(pay_many),
    st.builds(
        lambda till, n, ref: assets.cash_out(SELF, till.address, COOP, n, ref), cashiers, small, references
    ),
)
cash = st.one_of(
    st.builds(
        lambda to, n, ref: assets.cash_in(SELF, to.address, COOP, n, ref),
        members,
        st.sampled_from([100, 500, 1_000_000, 1_000_001]),
        references,
    ),
    st.builds(lambda hold: assets.confirm_cash(hold), holds),
)
sensible = st.one_of(
    st.builds(draft, members, spendings),
    st.builds(draft, members, transfers, transfers),
    st.builds(draft, cashiers, cash),
)


@st.composite
def wild_calls(draw: st.DrawFn) -> Value:
    """Draw any call or assertion."""
    me, other, amount = draw(people), draw(people), draw(amounts)
    actor, asset = draw(st.sampled_from([0, 0, 1, NONE])), draw(st.sampled_from([COOP, COOP, 2]))
    hold, ref = draw(st.integers(0, 6)), draw(st.binary(min_size=1, max_size=1))
    instructions: list[Value] = [
        assets.transfer(me.address, other.address, asset, amount, ref, actor=actor),
        assets.cash_in(me.address, other.address, asset, amount, ref, actor=actor),
        assets.confirm_cash(hold, actor=actor),
        calls.auth.rotate(me.address, other.key, actor=actor),
        calls.ledger.leg(account(me), account(other), amount, at_most=0, code=1, ref=b"", actor=actor),
        calls.ledger.release(hold, actor=actor),
        calls.ledger.freeze(account(me), flags=12, actor=actor),
        (0, 0, draw(st.integers(0, 5)), amount, draw(amounts), 1),
    ]
    return draw(st.sampled_from(instructions))


wild = st.tuples(
    st.lists(st.sampled_from(PEOPLE), min_size=1, max_size=2, unique=True).map(tuple),
    st.lists(wild_calls() | transfers, min_size=1, max_size=4),
    st.sampled_from([2_000, 20_000]),
)
transactions = st.one_of(sensible, sensible, wild)
blocks = st.lists(
    st.tuples(st.lists(transactions, min_size=1, max_size=8), st.sampled_from([1, 1, 400, 90_000])),
    min_size=1,
    max_size=6,
)


def check_books(world: World) -> None:
    """Check every invariant of the ledger over the whole state."""
    for raw in world.state.items().values():
        decode(raw, 4_096)  # canonical, and within its limit
    view = View(world.state)
    sums: dict[tuple[int, int], list[int]] = {}
    claims: dict[int, int] = {}
    for key, row in ledger.ACCOUNT.scan(view):
        dp, d, cp, c = list_counters(row)
        name = ledger.AccountName.from_key(key[3:])
        total = sums.setdefault((name.asset, name.class_), [0, 0, 0, 0])
        for at, value in enumerate((dp, d, cp, c)):
            assert 0 <= value <= AMOUNT_MAX
            total[at] += value
        assert not row.flags & ledger.NONNEG_CREDIT or dp + d <= c
        assert not row.flags & ledger.NONNEG_DEBIT or cp + c <= d
        if name.class_ // 1_000 == 2:
            claims[name.asset] = claims.get(name.asset, 0) + c - d
        rows = world.journal.get(key[3:], [])
        assert [r.sequence for r in rows] == list(range(1, row.sequence + 1))
        rolled = bytes(32)
        for journal_row in rows:
            rolled = crypto.digest(crypto.Domain.JOURNAL, rolled, journal_row.raw)
        assert rolled == row.journal_hash
    for (asset, account_class), total in sums.items():
        assert list_counters(ledger.TOTAL.get(view, ledger.TOTAL.key(asset, account_class))) == tuple(total)
    for asset in {asset for asset, _ in sums}:
        columns = [sum(total[at] for (a, _), total in sums.items() if a == asset) for at in range(4)]
        assert columns[0] == columns[2] and columns[1] == columns[3], "debits are not credits"
        assert ASSETS.get(view, ASSETS.key(asset)).issued == claims.get(asset, 0)
    pending = sum(hold.amount for _, hold in ledger.HOLDS.scan(view) if hold.state == HoldState.PENDING)
    assert pending == sum(total[0] for total in sums.values())


def admissible(world: World, drafts: list[Draft], seconds: int) -> tuple[SignedTransaction, ...]:
    until = world.time + seconds + 100
    made = [
        world.tx(*instructions, actors=who, gas=gas, valid_until=until) for who, instructions, gas in drafts
    ]
    context = world.next_context(seconds)
    _, taken, dropped = build_block(world.state, world.rules, context, made, (), 100, 1 << 20, 120_000_000)
    for _, why in dropped:
        assert isinstance(why, Rejected)
    return taken


@settings(max_examples=60)
@given(blocks)
def test_any_history_keeps_the_books(history: list[tuple[list[Draft], int]]) -> None:
    world = World()
    world.ok(world.cash_in(ALICE, 1_000), world.cash_in(BOB, 500))
    for drafts, seconds in history:
        taken = admissible(world, drafts, seconds)
        context = world.next_context(seconds)
        before = MemoryState(world.state.items())
        if taken:
            first = simulate(before, world.rules, context, taken[0])
        execution = world.run(*taken, seconds=seconds)
        assert not taken or execution.receipts[0] == first
        assert execute_block(before, world.rules, context, taken, ()) == execution, "a replay differs"
        for receipt, touched, tx in zip(execution.receipts, execution.touched, taken, strict=True):
            if not receipt.is_ok:
                assert receipt.events == () and receipt.results == () and touched == tx.tx.actors
                assert receipt.reason is not None
            assert receipt.gas <= tx.tx.gas_limit
        check_books(world)


@settings(max_examples=60)
@given(st.lists(transactions, min_size=1, max_size=4))
def test_aborted_programs_leave_no_trace(drafts: list[Draft]) -> None:
    world = World()
    world.ok(world.cash_in(ALICE, 1_000), world.cash_in(BOB, 500))
    doomed: list[Draft] = [
        (who, [*instructions, (0, 0, 0, 1, 2, 5)], gas) for who, instructions, gas in drafts
    ]
    taken = admissible(world, doomed, 1)
    execution = world.run(*taken)
    allowed = (auth.ACCOUNT.prefix, auth.SEEN.prefix)
    assert all(key.startswith(allowed) for key in execution.writes)
    assert execution.journal == () and all(not r.is_ok and not r.events for r in execution.receipts)


@settings(max_examples=25)
@given(
    st.lists(st.tuples(st.sampled_from(PEOPLE), st.sampled_from(PEOPLE), st.integers(1, 50)), max_size=6),
    st.binary(min_size=32, max_size=32),
)
def test_order_of_independent_payments_does_not_matter(
    pays: list[tuple[Person, Person, int]], parent_id: bytes
) -> None:
    results = []
    for parent in (bytes(32), parent_id):
        world = World()
        world.ok(*[world.cash_in(p, 1_000) for p in PEOPLE])
        world.run(*order_transactions(BlockId(parent), [world.pay(a, b, n) for a, b, n in pays]))
        results.append([world.ask("assets", "balance", p.address, COOP) for p in PEOPLE])
    assert results[0] == results[1]
