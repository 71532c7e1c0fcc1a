"""A small founded chain for the tests of the ledger tower: people, an asset, cashiers, blocks by hand."""

from dataclasses import dataclass, replace
from typing import Any, TypeVar

from protocol import crypto, transition
from protocol.builtins import BUILTINS, LATER_VERSIONS, LATEST, REGISTRY, WITHOUT_CONTROLS
from protocol.chain.genesis import Genesis, pin_versions
from protocol.chain.receipt import Receipt, decode_receipt
from protocol.chain.transaction import UNORDERED, SignedTransaction, Transaction, TxSignature, assemble
from protocol.chain.validators import EngineKind, EpochRecord, Validator
from protocol.codec import Value
from protocol.contracts.ledger.accounts import HOLD_DUE, HOLDS, Account, Total
from protocol.contracts.policies import address_of_key
from protocol.contracts.registry.upgrades import get_versions, put_in_force
from protocol.crypto import SecretKey
from protocol.hooks import Hooks
from protocol.transition import (
    BlockContext,
    Execution,
    answer_query,
    apply_genesis,
    execute_block,
    rules_of,
)
from protocol.types import (
    Address,
    BlockId,
    EpochNumber,
    Gas,
    Height,
    PublicKey,
    Seconds,
    Signature,
    TimeMs,
)
from protocol.vm.context import Environment
from protocol.vm.contract import Contract, Registry
from protocol.vm.declare import Question
from protocol.vm.view import JournalRow, MemoryState, View
from tests.planted_faults import fail_on_faults
from tests.protocol.answers import name_fields
from tests.protocol.calls import assets, auth

fail_on_faults()  # also for the scripts that use a world without pytest

R = TypeVar("R")

START_MS = 1_767_225_600_000  # 2026-01-01T00:00:00Z
NONE = 255
COOP = 1
"""Number of the asset that the world founds."""
ABSENT = 0
"""Stands for the version of a contract that a world does not run."""
CURRENT = {contract.name: contract.version for contract in REGISTRY.at(WITHOUT_CONTROLS).contracts}
"""The newest version of every contract but `controls`, so that one officer can act alone."""
FIRST_RELEASE = {name: 1 if name in REGISTRY.by_name else ABSENT for name in CURRENT}
"""The versions of a chain that pins none and has never upgraded."""


@dataclass(frozen=True, slots=True)
class Person:
    """A key and the address of its single-key account."""

    key: PublicKey
    address: Address


def person(name: str) -> Person:
    key = SecretKey(crypto.sha256(name.encode())).public_key
    return Person(key, address_of_key(key))


ALICE, BOB, CAROL, TILL, TILL2, STRANGER = (
    person(name) for name in ("alice", "bob", "carol", "till", "till2", "stranger")
)


def program(*instructions: Value) -> Value:
    return ((), instructions)


def create_asset(symbol: str = "COOP", cap: int = 1 << 62) -> Value:
    return program(assets.create(symbol, "Co-op credit", decimals=2, kind=2, cap=cap))


def founding() -> tuple[Value, ...]:
    return (
        create_asset(),
        program(
            assets.set_cashier(
                TILL, COOP, float_limit=1 << 50, daily_limit=1 << 50, four_eyes_limit=1_000_000
            )
        ),
        program(
            assets.set_cashier(
                TILL2, COOP, float_limit=1 << 50, daily_limit=1 << 50, four_eyes_limit=1_000_000
            )
        ),
        program(*[auth.open(p, actor=NONE) for p in (ALICE, BOB, CAROL)]),
    )


def list_pins(versions: dict[str, int]) -> Value:
    """Return the pins of a founding document, which names only what differs from the first release."""
    later = [name for name in versions if versions[name] != FIRST_RELEASE.get(name, ABSENT)]
    return tuple(sorted((LATEST.by_name[name].id, versions[name]) for name in later))


def genesis(programs: tuple[Value, ...] | None = None, versions: dict[str, int] = CURRENT) -> Genesis:
    validator = Validator("north", person("validator").key, person("node").key)
    record = EpochRecord(EpochNumber(0), EngineKind.RAFT, Height(1), (validator,))
    chosen = pin_versions(founding() if programs is None else programs, list_pins(CURRENT | versions))
    return Genesis("test-1", TimeMs(START_MS), record, 8, 0, True, chosen)


def list_counters(row: Account | Total | None) -> tuple[int, int, int, int]:
    """Return debits pending and posted, then credits pending and posted; all 0 without a record."""
    if row is None:
        return 0, 0, 0, 0
    return row.debits_pending, row.debits_posted, row.credits_pending, row.credits_posted


def expire_holds(view: View, time: int) -> int:
    """Run the hooks that begin a block on a bare view; returns how many holds expired."""
    before = len(list(HOLDS.scan_index(view, HOLD_DUE)))
    Hooks(view, REGISTRY, Environment(Seconds(time), 0, Height(1), 0, bytes(32), ()), []).begin()
    return before - len(list(HOLDS.scan_index(view, HOLD_DUE)))


def parent_for(transactions: tuple[SignedTransaction, ...]) -> BlockId:
    """Find a parent under which a test's transactions stand in order as they are."""
    senders = dict.fromkeys(tx.tx.nonce_holder for tx in transactions)
    for n in range(100_000):
        parent_id = BlockId(crypto.sha256(b"parent %d" % n))
        places = [crypto.digest(crypto.Domain.ORDER, parent_id, sender) for sender in senders]
        if places == sorted(places):
            return parent_id
    raise AssertionError(f"{len(senders)} senders are too many to stand in the order of a test")


def install_contracts(monkeypatch: Any, *added: Contract, newer: tuple[Contract, ...] = ()) -> Registry:
    """Give the software contracts that run from genesis, and `newer` ones that a chain may put in force."""
    installed = Registry(
        (*BUILTINS, *added),
        REGISTRY.has_role,
        REGISTRY.grants,
        REGISTRY.paused_until,
        (*LATER_VERSIONS, *newer),
        REGISTRY.find_holding,
    )
    monkeypatch.setattr(transition, "REGISTRY", installed)
    return installed


def make_incompatible(name: str) -> Contract:
    """Return a next version of a builtin, which accepts no program that pins an earlier one."""
    return replace(LATEST.by_name[name], version=CURRENT[name] + 1, oldest_pin=0)


class World:
    """A state in memory, its rules, and the next block.

    Args:
        versions: the contracts that do not begin in their newest version, such as `{"lending": 1}`. Name one
            only where its old rule or its upgrade is the subject of the test.
    """

    def __init__(self, programs: tuple[Value, ...] | None = None, versions: dict[str, int] = CURRENT) -> None:
        self.genesis = genesis(programs, versions)
        self.rules = rules_of(self.genesis)
        self.state = MemoryState()
        self.state.apply(apply_genesis(self.genesis).writes)
        self.height = 0
        self.time_ms = START_MS
        self.journal: dict[bytes, list[JournalRow]] = {}
        self._nonce = 0

    @property
    def time(self) -> Seconds:
        """Time of the next block in seconds."""
        return Seconds(self.next_context().time_ms // 1_000)

    def next_context(self, seconds: int = 1) -> BlockContext:
        record = self.genesis.epoch
        return BlockContext(
            Height(self.height + 1),
            TimeMs(self.time_ms + seconds * 1_000),
            BlockId(bytes(32)),
            record,
            record.validators[0].consensus_key,
        )

    def tx(
        self,
        *instructions: Value,
        actors: tuple[Person, ...] = (ALICE,),
        lane: int = UNORDERED,
        sequence: int | None = None,
        gas: int = 100_000,
        price: int = 0,
        payer: int | Address = 0,
        valid_until: int | None = None,
        chain_name: str = "test-1",
        raw_program: Value = None,
    ) -> SignedTransaction:
        """Make a transaction signed by single keys; the signatures are blank, since nobody here verifies."""
        self._nonce += 1
        ordered = sorted(actors, key=lambda p: p.address)
        body = Transaction(
            chain_name,
            tuple(p.address for p in ordered),
            payer,
            lane,
            self._nonce if sequence is None else sequence,
            Seconds(self.time + 300 if valid_until is None else valid_until),
            Gas(gas),
            price,
            program(*instructions) if raw_program is None else raw_program,
        )
        return self.sign(body, *[(i, p.key) for i, p in enumerate(ordered)])

    def sign(
        self, body: Transaction, *keys: tuple[int, PublicKey], reveals: tuple[tuple[int, Value], ...] = ()
    ) -> SignedTransaction:
        signatures = tuple(TxSignature(i, key, 0, Signature(bytes(64))) for i, key in keys)
        return assemble(body, self.rules.genesis_hash, signatures, reveals)

    def pay(self, source: Person, target: Person, amount: int, **options: Any) -> SignedTransaction:
        call = assets.transfer(source, target, COOP, amount, memo=None)
        return self.tx(call, actors=(source,), **options)

    def cash_in(self, member: Person, amount: int, cashier: Person = TILL) -> SignedTransaction:
        ref = crypto.sha256(b"%d" % self._nonce)[:8]
        call = assets.cash_in(cashier, member, COOP, amount, ref)
        return self.tx(call, actors=(cashier,))

    def run(self, *transactions: SignedTransaction, seconds: int = 1) -> Execution:
        """Execute the next block and keep what it did."""
        context = replace(self.next_context(seconds), parent_id=parent_for(transactions))
        execution = execute_block(self.state, self.rules, context, transactions, ())
        self.keep(context, transactions, execution)
        return execution

    def write(self, writes: dict[bytes, bytes | None]) -> None:
        """Put rows into the state past every rule, between two blocks."""
        self.state.apply(writes)

    def take(self, *versions: Contract) -> None:
        """Put newer versions of contracts in force, between two blocks."""
        view = View(self.state)
        for later in versions:
            running = transition.REGISTRY.at(get_versions(view)).by_id.get(later.id)
            if running is not None and running.version >= later.version:
                raise ValueError(
                    f"{later.name} already runs version {running.version}; begin with an older one."
                )
            put_in_force(view, later.id, later.version, later.compute_fingerprint())
        self.write(view.collect_writes())

    def upgrade(self, *names: str) -> None:
        """Put the newest version of these contracts in force, or of all that are behind `CURRENT`."""
        behind = names or [name for name in CURRENT if self.versions.get(name) != CURRENT[name]]
        if not behind:
            raise ValueError("Every contract already runs its newest version; begin with an older one.")
        self.take(*[LATEST.by_name[name] for name in behind])

    @property
    def versions(self) -> dict[str, int]:
        """The version of each contract that the next block runs."""
        return {contract.name: contract.version for contract in self.running.contracts}

    @property
    def running(self) -> Registry:
        """The contracts in the versions that the next block runs."""
        running = transition.REGISTRY.at(get_versions(View(self.state)))  # a test may have replaced it
        assert running is not None
        return running

    def keep(
        self, context: BlockContext, transactions: tuple[SignedTransaction, ...], execution: Execution
    ) -> None:
        """Apply a block that was executed on this state."""
        self.state.apply(execution.writes)
        self.height, self.time_ms = context.height, context.time_ms
        assert tuple(decode_receipt(raw) for raw in execution.receipt_bytes) == execution.receipts
        for row in execution.journal:
            self.journal.setdefault(row.account, []).append(row)

    def ok(self, *transactions: SignedTransaction, seconds: int = 1) -> tuple[Receipt, ...]:
        """Run a block in which every program must succeed."""
        receipts = self.run(*transactions, seconds=seconds).receipts
        assert [(r.code, r.reason) for r in receipts] == [(0, None)] * len(receipts)
        return receipts

    def failed(self, transaction: SignedTransaction, seconds: int = 1) -> Receipt:
        """Run a block of one program that must fail."""
        (receipt,) = self.run(transaction, seconds=seconds).receipts
        assert receipt.code != 0
        return receipt

    def rows(self, account: bytes, before: int, limit: int) -> tuple[JournalRow, ...]:
        """Serve as the journal of queries."""
        rows = [row for row in self.journal.get(account, []) if row.sequence < before]
        return tuple(reversed(rows))[:limit]

    def ask(self, contract: str, query: str, *arguments: Value) -> Any:
        """Ask a query by name, as a client does; the fields of the answer have names."""
        answer = self._answer(contract, query, arguments)
        return name_fields(self.running.find_query(contract, query).result, answer)

    def read(self, question: Question[R]) -> R:
        """Ask a declared query, and return its record."""
        contract = self.running.by_id[question.contract]
        return question.read(self._answer(contract.name, question.name, question.arguments))

    def _answer(self, contract: str, query: str, arguments: tuple[Value, ...]) -> Value:
        return answer_query(self.state, Seconds(self.time_ms // 1_000), contract, query, arguments, self)
