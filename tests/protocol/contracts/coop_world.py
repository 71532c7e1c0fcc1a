"""A world with a board, a registrar and members: for the contracts that make a co-op."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from hypothesis import strategies as st

from protocol import codec, crypto
from protocol.chain.transaction import SignedTransaction
from protocol.codec import Value
from protocol.contracts.ledger import accounts as ledger
from protocol.contracts.lending.outages import LAST_RUNS, LastRun
from protocol.contracts.members.records import Member, find_member, put_member
from protocol.money import compute_day
from protocol.transition import Execution
from protocol.types import Height
from protocol.vm.context import Context, Environment
from protocol.vm.execute import Outcome, run_program
from protocol.vm.program import parse_program
from protocol.vm.view import View
from tests.protocol.calls import as_vote, auth, members
from tests.protocol.ledger_world import (
    ALICE,
    BOB,
    CAROL,
    COOP,
    CURRENT,
    NONE,
    Person,
    World,
    founding,
    list_counters,
    person,
    program,
)

BOARD1, BOARD2, REGISTRAR = (person(name) for name in ("board1", "board2", "registrar"))
DAY = 86_400
HASH = bytes(range(32))

RULES: Value = members.set_rules(COOP, entry_fee=10, shares=0, kyc_level=1, probation_days=0, by_itself=True)
"""Entry fee 10, attested level 1, no share capital, no probation, without the board."""


def tag_of(who: Person) -> bytes:
    return crypto.sha256(b"tag" + who.address)


class Coop(World):
    """A world whose board and registrar hold their roles; `gov` runs what a vote would have decided."""

    has_outages = False
    """Tests skip days to save time, so a long step is no outage to `lending` unless they ask for it."""

    def __init__(self, *programs: Value, versions: dict[str, int] = CURRENT) -> None:
        opened = program(*[auth.open(p, actor=NONE) for p in (BOARD1, BOARD2, REGISTRAR)])
        roles = [(BOARD1, "board"), (BOARD2, "board"), (REGISTRAR, "registrar")]
        granted = program(*[auth.grant_role(p, role) for p, role in roles])
        super().__init__((*founding(), opened, granted, program(RULES), *programs), versions)

    def run(self, *transactions: SignedTransaction, seconds: int = 1) -> Execution:
        if seconds > DAY and not self.has_outages:
            day = compute_day(self.time + seconds - 1, self.genesis.utc_offset_seconds)
            yesterday = codec.encode(LAST_RUNS.write(LastRun(day - 1)))
            self.write({key: yesterday for key, _ in self.state.scan(LAST_RUNS.prefix)})
        return super().run(*transactions, seconds=seconds)

    def gov_outcome(self, *calls: Value) -> Outcome:
        """Run a program with the authority of a passed proposal, between two blocks."""
        calls = as_vote(*calls)
        time = self.time
        day = compute_day(time, self.genesis.utc_offset_seconds)
        view = View(self.state)
        environment = Environment(time, day, Height(self.height + 1), 0, bytes(32), (), "gov")
        outcome = run_program(view, self.running, environment, parse_program(((), calls), self.running, 0))
        self.state.apply(view.collect_writes())
        for row in view.journal:
            self.journal.setdefault(row.account, []).append(row)
        return outcome

    def gov(self, *calls: Value) -> tuple[Value, ...]:
        outcome = self.gov_outcome(*calls)
        assert (outcome.code, outcome.reason) == (0, None)
        return outcome.results

    def do(self, who: Person, *calls: Value, **options: Any) -> tuple[Value, ...]:
        (receipt,) = self.ok(self.tx(*calls, actors=(who,), gas=options.pop("gas", 400_000), **options))
        return receipt.results

    def code(self, who: Person, *calls: Value, seconds: int = 1) -> int:
        return self.run(self.tx(*calls, actors=(who,)), seconds=seconds).receipts[0].code

    def wait(self, seconds: int) -> None:
        """Let time pass, and do what comes due."""
        self.run(seconds=seconds)
        self.do(BOARD1, members.settle())

    def join(self, who: Person, money: int = 1_000) -> int:
        """Make a person an active member with free balance beside the entry fee."""
        (number,) = self.do(REGISTRAR, members.apply(kind=1, account=who, kyc_commit=HASH, referrer=None))
        self.ok(self.cash_in(who, money + 10))
        self.do(REGISTRAR, attest(number, tag_of(who)))
        self.do(who, members.pay_fee(who))
        assert type(number) is int
        return number

    def member(self, number: int) -> Member:
        found = find_member(View(self.state), number)
        assert found is not None
        return found

    @contextmanager
    def open_context(self) -> Iterator[Context]:
        """Give a context for calling the API of contracts as a higher one does, between two blocks."""
        day = compute_day(self.time, self.genesis.utc_offset_seconds)
        environment = Environment(self.time, day, Height(self.height + 1), 0, bytes(32), ())
        ctx = Context(View(self.state), self.running, environment, self.running.by_name["docs"], None)
        yield ctx
        self.write(ctx.view.collect_writes())

    def write_member(self, number: int, member: Member) -> None:
        """Put a record, past every rule."""
        view = View(self.state)
        put_member(view, number, member)
        self.write(view.collect_writes())

    def free(self, who: Person) -> int:
        balance = self.ask("assets", "balance", who.address, COOP)
        assert type(balance.posted) is int
        return balance.posted


def attest(number: Value, tag: bytes, level: int = 1, until: int = 1 << 31) -> Value:
    return members.attest_kyc(number, level, until, HASH, tag)


def check_books(world: World) -> None:
    """Check that every asset's debits equal its credits, that totals are sums, and that no flag is broken."""
    totals: dict[tuple[int, int], list[int]] = {}
    for key, row in ledger.ACCOUNT.scan(View(world.state)):
        name = ledger.AccountName.from_key(key[3:])
        dp, d, cp, c = list_counters(row)
        assert not row.flags & ledger.NONNEG_CREDIT or dp + d <= c
        assert not row.flags & ledger.NONNEG_DEBIT or cp + c <= d
        sums = totals.setdefault((name.asset, name.class_), [0, 0, 0, 0])
        for place, amount in enumerate((dp, d, cp, c)):
            sums[place] += amount
    for (asset, account_class), sums in totals.items():
        total = ledger.TOTAL.get(View(world.state), ledger.TOTAL.key(asset, account_class))
        assert list_counters(total) == tuple(sums)
    for asset in sorted({asset for asset, _ in totals}):
        mine = [sums for (other, _), sums in totals.items() if other == asset]
        dp, d, cp, c = map(sum, zip(*mine, strict=True))
        assert (dp, d) == (cp, c)


people = st.sampled_from((ALICE, BOB, CAROL))
