"""A co-op with everything in it, which remembers each of its steps: what random programs run in.

It is the hall of the gas cases with a council, keepers of cash, an account of several keys and an open quota.
A step is a block, or a program with the authority of a passed proposal, run between two blocks. `replay`
takes all steps again from genesis. `drawn_programs.py` says what is drawn, `town_books.py` what must hold.
"""

from dataclasses import dataclass, replace
from unittest.mock import patch

from protocol.builtins import REGISTRY
from protocol.chain.transaction import SignedTransaction
from protocol.chain.validators import EpochRecord
from protocol.codec import Value, encode
from protocol.contracts import auth, sched
from protocol.contracts.assets.records import AUDITOR
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.members.records import BOARD
from protocol.contracts.policies import list_keys, read_policy
from protocol.contracts.registry.records import COUNCIL
from protocol.contracts.registry.upgrades import get_versions
from protocol.crypto import sha256
from protocol.merkle.tree import StateTree
from protocol.money import compute_day
from protocol.transition import BlockContext, Execution, apply_genesis, execute_block
from protocol.types import Address, Hash32, Height, PublicKey, Seconds
from protocol.vm.context import Environment
from protocol.vm.execute import Outcome, run_program
from protocol.vm.program import parse_program
from protocol.vm.view import JournalRow, MemoryState, View
from tests.bench.audit_gas_cases import found_audit
from tests.bench.coop_gas_cases import DAN, make_coop_world
from tests.bench.gas_cases import (
    BANK,
    CLUB,
    NODE,
    NORTH,
    PAY_OUT,
    PINS,
    SHY,
    TWO,
    account,
    convict_south,
    propose,
    tagged,
)
from tests.protocol import calls
from tests.protocol.calls import as_vote, assets, ledger, multisig, recovery, registry
from tests.protocol.contracts.test_elections import Assembly
from tests.protocol.ledger_world import ALICE, BOB, CAROL, COOP, FIRST_RELEASE, TILL, person

QUOTA_GAS_PER_DAY = 20_000_000
"""The most that the parameter allows: here nobody stands still for want of gas."""
TREE_BITS = 8
NEWCOMERS = tuple(person(f"newcomer {n}") for n in range(4))


@dataclass(frozen=True, slots=True)
class BlockStep:
    """A block as it was executed."""

    context: BlockContext
    transactions: tuple[SignedTransaction, ...]
    execution: Execution


@dataclass(frozen=True, slots=True)
class GovStep:
    """A program with the authority of a passed proposal, and what came of it."""

    environment: Environment
    calls: tuple[Value, ...]
    code: int
    writes: dict[bytes, bytes | None]
    journal: tuple[JournalRow, ...]


Step = BlockStep | GovStep


class Town(Assembly):
    """A world that remembers its steps. It begins on the first release, so that a history can upgrade it."""

    def __init__(self) -> None:
        self.steps: list[Step] = []
        self.record: EpochRecord | None = None
        super().__init__(versions=FIRST_RELEASE)

    def next_context(self, seconds: int = 1) -> BlockContext:
        record = self.genesis.epoch if self.record is None else self.record
        proposer = record.validators[0].consensus_key
        return replace(super().next_context(seconds), record=record, proposer=proposer)

    def keep(
        self, context: BlockContext, transactions: tuple[SignedTransaction, ...], execution: Execution
    ) -> None:
        super().keep(context, transactions, execution)
        self.record = execution.next_record or self.record
        self.steps.append(BlockStep(context, transactions, execution))

    def gov_outcome(self, *calls: Value) -> Outcome:
        calls = as_vote(*calls)
        context = self.next_context()
        time = Seconds(context.time_ms // 1_000)
        day = compute_day(time, self.genesis.utc_offset_seconds)
        number = sha256(b"gov %d" % len(self.steps))
        environment = Environment(time, day, context.height, 0, number, (), "gov", epoch=context.record)
        outcome, view = run_gov(self.state, environment, calls)
        step = GovStep(environment, calls, outcome.code, view.collect_writes(), tuple(view.journal))
        self.state.apply(step.writes)
        for row in step.journal:
            self.journal.setdefault(row.account, []).append(row)
        self.steps.append(step)
        return outcome

    def keys_of(self, address: Address, own: PublicKey) -> tuple[PublicKey, ...]:
        """Return every key of an account's policy."""
        stored = auth.POLICIES.peek(View(self.state), auth.POLICIES.prefix + address)
        return (own,) if stored is None else list_keys(read_policy(stored.policy))

    def write(self, writes: dict[bytes, bytes | None]) -> None:
        super().write(writes)
        environment = Environment(self.time, 0, Height(0), 0, bytes(32), (), "gov")
        self.steps.append(GovStep(environment, (), 0, writes, ()))

    def replay(self) -> Hash32:
        """Take all steps from genesis once more; returns the root, which is that of the state as it stands.

        Raises:
            AssertionError: a step does not do what it did.
        """
        state, tree = MemoryState(), StateTree.build(TREE_BITS, ())
        founding = apply_genesis(self.genesis).writes
        state.apply(founding)
        tree.commit(tree.preview(founding))
        for number, step in enumerate(self.steps):
            if isinstance(step, BlockStep):
                with patch("protocol.transition.transfer_plainly", lambda *_: None):  # the general way
                    again = execute_block(state, self.rules, step.context, step.transactions, ())
                assert again == step.execution, f"step {number}: a replay differs"
                writes = again.writes
            else:
                writes = step.writes
                if step.calls:
                    outcome, view = run_gov(state, step.environment, step.calls)
                    assert outcome.code == step.code, f"step {number}: a replay differs"
                    assert view.collect_writes() == writes, f"step {number}: a replay differs"
            state.apply(writes)
            tree.commit(tree.preview(writes))
        assert state.items() == self.state.items(), "a replay ends elsewhere"
        assert tree.root == StateTree.build(TREE_BITS, self.state.items().items()).root, "roots differ"
        return tree.root


def run_gov(state: MemoryState, environment: Environment, calls: tuple[Value, ...]) -> tuple[Outcome, View]:
    """Type a program and run it between two blocks.

    Raises:
        Rejected: it is not well-typed.
    """
    view = View(state)
    running = REGISTRY.at(get_versions(view))
    outcome = run_program(view, running, environment, parse_program(((), calls), running, 0))
    if outcome.code:
        assert not view.collect_writes() and not view.journal and not view.events, "an abort left a trace"
    return outcome, view


def found_town() -> Town:
    """Found a town in which every gas case can succeed."""
    town = Town()
    make_coop_world(town)
    found_audit(town)
    town.gov(registry.set_parameter("quota_gas_per_day", QUOTA_GAS_PER_DAY, from_height=0))
    town.gov(
        *[calls.auth.grant_role(ALICE, role) for role in (COUNCIL, sched.SCHEDULER)],
        *[calls.auth.open(who) for who in (CLUB, SHY, NODE, NORTH, BANK, *NEWCOMERS)],
        *[calls.auth.grant_role(who, BOARD) for who in (BOB, CAROL)],
        calls.auth.grant_role(DAN, AUDITOR),
        ledger.open(account(ALICE, Chart.BANK), flags=None),
        assets.set_custodian(BANK, COOP, tolerance=5),
    )
    town.ok(*[town.cash_in(who, 10_000) for who in (ALICE, BOB, CLUB)])
    town.ok(town.tx(multisig.reveal(CLUB, tagged(TWO))))
    lost = recovery.attest(TILL, tagged(TWO), document=bytes(32))
    town.ok(town.tx(lost, actors=(BOB,)))
    slow = town.tx(multisig.configure(CLUB, veto=True, needs_another=False, delay=2), actors=(CLUB,))
    town.ok(town.sign(slow.tx, (0, ALICE.key), (0, BOB.key)))
    for _ in range(2):
        town.ok(town.tx(propose(int(town.time)), actors=(ALICE,)))
    town.ok(town.tx(multisig.approve(BOB, pending=1, hash=sha256(PAY_OUT)), actors=(BOB,)))
    raw = encode((PINS, ((0, 0, 0, 1, 2, 3),)))
    failing = calls.sched.create(
        ALICE,
        raw,
        parameters=encode(()),
        due=int(town.time) + 1,
        unit=0,
        every=1,
        ends=0,
        catches_up=True,
        gas=1_000,
    )
    town.ok(town.tx(failing))
    convict_south(town)
    town.run()
    return town
