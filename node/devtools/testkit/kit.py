"""Run modules on a co-op in memory, and tell stories about them.

    def backers_are_repaid(coop: Coop) -> None:
        ana = coop.member("ana")
        coop.call(ana, campaigns.pledge, ana, well, 5_000)
        coop.wait(days=10)
        expect(coop.gained(ana), 0)

    STORIES = (Scenario("A campaign fails", open_the_well, backers_are_repaid),)

Calls are transactions in real blocks, and jobs run when they are due; only signatures are blank, and a vote
passes without ballots. Nothing here uses `assert`: stories run under `-O` too.
"""

import hashlib
import sys
from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from types import FrameType
from typing import Any, Final, ParamSpec, TypeAlias, TypeVar

from protocol import codec, crypto
from protocol.builtins import REGISTRY, WITHOUT_CONTROLS
from protocol.chain.genesis import Genesis, pin_versions
from protocol.chain.receipt import Receipt
from protocol.chain.transaction import (
    SCHEME_ECDSA,
    UNORDERED,
    SignedTransaction,
    Transaction,
    TxSignature,
    assemble,
)
from protocol.chain.validators import EngineKind, EpochRecord, Validator
from protocol.codec import Value
from protocol.contracts import auth, sched
from protocol.contracts.assets import cash, issue
from protocol.contracts.assets.records import AssetKind
from protocol.contracts.ledger import methods as ledger
from protocol.contracts.ledger.accounts import (
    ACCOUNT,
    FROZEN_IN,
    FROZEN_OUT,
    TOTAL,
    AccountName,
    account_key,
    get_account,
)
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.members import methods as members
from protocol.contracts.members.records import BOARD, MemberKind, Rules
from protocol.contracts.parameters import QUOTA
from protocol.contracts.policies import address_of_key
from protocol.contracts.registry.upgrades import get_versions, put_in_force
from protocol.contracts.registry.values import set_parameter
from protocol.contracts.treasury import funds
from protocol.contracts.treasury.records import TREASURER, get_fund
from protocol.errors import CallFailed, Code, Reason
from protocol.money import SECONDS_PER_DAY, compute_day
from protocol.params import BLOCK_BYTES_MAX, BLOCK_GAS_MAX, BLOCK_TXS_MAX, TX_GAS_MAX
from protocol.plugin.schema import BUG
from protocol.plugin.v2 import Module, Parameter, Table
from protocol.plugin.v2.declare import SET_PARAMETER
from protocol.transition import (
    BlockContext,
    answer_query,
    apply_genesis,
    build_block,
    next_due_time,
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
from protocol.vm.contract import GOV, Contract, Registry
from protocol.vm.declare import DeclaredMethod, DeclaredQuery
from protocol.vm.execute import run_program
from protocol.vm.faults import Faulted
from protocol.vm.program import NO_ACTOR, acted_by, parse_program
from protocol.vm.records import Record
from protocol.vm.tables import Key
from protocol.vm.view import JournalRow, MemoryState, View

P = ParamSpec("P")
T = TypeVar("T")
R = TypeVar("R", bound=Record)

Signers: TypeAlias = Address | tuple[Address, ...]
"""Who signs a program; the first one acts."""

START: Final = 1_767_258_000
"""2026-01-01 09:00 UTC."""
CNY: Final = 1
MONEY: Final = 10**9
"""Minor units of CNY with which a member begins."""
PLENTY: Final = 10**17
CALLS_A_PROGRAM: Final = 30


class ScenarioFailed(Exception):
    """A test scenario did not go as written."""


class Refused(ScenarioFailed):
    """A call failed."""

    def __init__(self, code: int, reason: Reason | None) -> None:
        super().__init__(f"refused with {code}: {reason}")
        self.code, self.reason = code, reason


def expect(found: object, wanted: object) -> None:
    """Fail the story unless two values are equal."""
    if found != wanted:
        raise ScenarioFailed(f"found {found!r}, wanted {wanted!r}")


@dataclass(frozen=True, slots=True)
class Act:
    """A program that has succeeded; `by` is None for a vote."""

    time: int
    by: Signers | None
    instructions: tuple[Any, ...]
    results: tuple[Value, ...]


def make_key(name: str) -> crypto.SecretKey:
    """Make the key of somebody in a story; that of `officer` is the validator's too."""
    return crypto.SecretKey(hashlib.sha256(b"kit " + name.encode()).digest())


class Coop:
    """A co-op with one currency, `CNY`, an `officer` who holds every office, and some modules switched on.

    Attributes:
        succeeded: how often each (contract, method) did, in calls, votes and jobs.
        refusals: how often each code came.
        acts: the programs that have succeeded.
        jobs: the receipts of all runs of jobs.
        digests: for each block, of all writes and receipts up to it.
    """

    def __init__(self, *contracts: Contract, name: str = "kit-1") -> None:
        self._keys: dict[Address, PublicKey] = {}
        self._people: dict[str, Address] = {}
        self._brought: Counter[tuple[Address, int]] = Counter()
        self._sequence = 0
        self.officer = self.address_of("officer")
        self.genesis = self._make_genesis(name)
        self.rules = rules_of(self.genesis)
        self.state, self.height, self.time, self.digest = MemoryState(), 0, START, b""
        self.succeeded: Counter[tuple[int, int]] = Counter()
        self.refusals: Counter[int] = Counter()
        self.acts: list[Act] = []
        self.digests: list[bytes] = []
        self.jobs: list[Receipt] = []
        self.journal: list[JournalRow] = []
        self._write(apply_genesis(self.genesis).writes)
        self.currency("CNY")
        for contract in contracts:
            self.switch_on(contract)

    @property
    def day(self) -> int:
        """Today, days since 1970-01-01."""
        return compute_day(self.time, self.rules.utc_offset_seconds)

    @property
    def registry(self) -> Registry:
        """The contracts in force."""
        return REGISTRY.at(get_versions(View(self.state))) or REGISTRY

    def in_days(self, days: int) -> int:
        """Return the time so many days from now."""
        return self.time + days * SECONDS_PER_DAY

    # --- the co-op and its people

    def switch_on(self, contract: Contract) -> None:
        """Put a version in force without a vote; one that this program lacks is installed first."""
        if not any(contract is known for known in REGISTRY.newer):
            if REGISTRY.find(contract.id, contract.version) is not None:
                raise ValueError(f"another version {contract.version} of contract {contract.id} is installed")
            REGISTRY.install((contract,))
        view = View(self.state)
        put_in_force(view, contract.id, contract.version, contract.compute_fingerprint())
        self._write(view.collect_writes())

    def currency(self, symbol: str) -> int:
        """Create a currency with two decimals; returns the asset."""
        asset = self.vote(issue.create, symbol, symbol, decimals=2, kind=AssetKind.FIAT_CLAIM, cap=PLENTY)
        self.vote(issue.set_cashier, self.officer, asset, PLENTY, PLENTY, PLENTY)
        return asset

    def address_of(self, name: str) -> Address:
        """Return the address of a name, and sign for it from now on; no account is opened."""
        public = make_key(name).public_key
        address = self._people[name] = address_of_key(public)
        self._keys[address] = public
        return address

    def stranger(self, name: str) -> Address:
        """Return the account of somebody who is no member and has no money."""
        if name not in self._people:
            self.vote(auth.open_, self.address_of(name))
        return self._people[name]

    def member(self, name: str, money: int = MONEY, kind: int = MemberKind.PERSON) -> Address:
        """Return the account of a member, who is admitted with some money when the name is new."""
        return self.members(name, money=money, kind=kind)[0]

    def members(self, *names: str, money: int = MONEY, kind: int = MemberKind.PERSON) -> list[Address]:
        """Return the accounts of many members, as `member` does."""
        new = [self.address_of(name) for name in dict.fromkeys(names) if name not in self._people]
        for at in range(0, len(new), CALLS_A_PROGRAM):
            some = new[at : at + CALLS_A_PROGRAM]
            numbers: Any = self.decide(*[members.apply.instruction(kind, a, bytes(32), None) for a in some])
            tags = {number: crypto.sha256(b"%d" % number) for number in numbers}
            self.decide(*[members.attest_kyc.instruction(n, 0, 0, tag, tag) for n, tag in tags.items()])
            if money:
                self.run(self.officer, *[self._bring(who, money, CNY) for who in some])
        return [self._people[name] for name in names]

    def give(self, who: Address, amount: int, asset: int = CNY) -> None:
        """Let somebody pay cash in."""
        self.run(self.officer, self._bring(who, amount, asset))

    def appoint(self, who: Address, role: str) -> None:
        """Give somebody an office."""
        self.vote(auth.grant_role, who, role)

    def freeze(self, who: Address, asset: int = CNY, *, on: bool = True) -> None:
        """Let an account neither take nor give money, or both again."""
        name = AccountName.from_key(account_key(who, Chart.FREE_BALANCE, asset))
        self.vote(ledger.freeze if on else ledger.unfreeze, name, FROZEN_IN | FROZEN_OUT)

    def fund(self, amount: int = 0, asset: int = CNY, *, restricted: bool = False) -> int:
        """Create a fund of the co-op that has an amount; returns its number."""
        fund = self.vote(funds.create_fund, "fund", "", asset, restricted)
        if amount:
            self.give(self.officer, amount, asset)
            self.call(self.officer, funds.contribute, self.officer, fund, amount)
        return fund

    def set_parameter(self, module: Module, parameter: Parameter, value: int) -> None:
        """Let a vote give a parameter of a module another value."""
        setter: Any = next(one for one in module.methods if one.id == SET_PARAMETER)
        self.vote(setter, parameter.name, value)

    # --- calls and time

    def call(self, by: Signers, method: DeclaredMethod[P, T], /, *given: P.args, **named: P.kwargs) -> T:
        """Call a method in a block of its own, at the same time; returns its result or raises `Refused`."""
        return method.read(self.run(by, method.instruction(*given, **named)).results[0])

    def vote(self, method: DeclaredMethod[P, T], /, *given: P.args, **named: P.kwargs) -> T:
        """Call a method as a proposal that has passed; returns its result or raises `Refused`."""
        return method.read(self.decide(method.instruction(*given, **named))[0])

    @contextmanager
    def refuses(self, error: int) -> Iterator[None]:
        """Fail the story unless what happens inside is refused with an error."""
        try:
            yield
        except Refused as refused:
            if refused.code != error:
                raise ScenarioFailed(f"{refused}, wanted {error!r}") from refused
        else:
            raise ScenarioFailed(f"nothing was refused, wanted {error!r}")

    def wait(self, days: int = 0, seconds: int = 0, *, until: int = 0) -> None:
        """Let time pass, with a block whenever a job is due. A job that fails fails the story."""
        end = until or self.in_days(days) + seconds
        while (due := next_due_time(self.state)) is not None and due <= end:
            self.time = max(self.time, due)
            self.block()
        self.time = max(self.time, end)

    def run(self, by: Signers, *instructions: Value) -> Receipt:
        """Run a program in a block of its own; returns its receipt or raises `Refused`."""
        (receipt,) = self.block(self.sign(by, *instructions))
        self._note(instructions, receipt.code, receipt.reason)
        self.acts.append(Act(self.time, by, instructions, receipt.results))
        return receipt

    def decide(self, *instructions: Value) -> tuple[Value, ...]:
        """Run a program with the authority of a vote, between two blocks; returns its results."""
        calls = tuple([acted_by(NO_ACTOR, call) for call in instructions])  # type: ignore[arg-type]
        view, registry, height = View(self.state), self.registry, Height(self.height + 1)
        environment = Environment(Seconds(self.time), self.day, height, 0, bytes(32), (), GOV.name)
        program = parse_program(((), calls), registry, 0)
        outcome = run_program(view, registry, environment, program)
        if outcome.reason is not None and outcome.reason.rule == BUG:
            _raise_bug(lambda: run_program(View(self.state), registry, environment, program))
        self._note(instructions, outcome.code, outcome.reason)
        self._write(view.collect_writes())
        self.journal += view.journal
        self.acts.append(Act(self.time, None, instructions, outcome.results))
        return outcome.results

    def sign(self, by: Signers, *instructions: Value) -> SignedTransaction:
        """Make a transaction for `block`."""
        signers = by if isinstance(by, tuple) else (by,)
        actors = tuple(sorted(signers))
        first = actors.index(signers[0])
        calls: Any = instructions
        instructions = tuple([acted_by(first, call) if call[2] == 0 else call for call in calls])
        self._sequence += 1
        until, gas, program = Seconds(self.time + 1), Gas(TX_GAS_MAX // 4), ((), instructions)
        tx = Transaction(self.genesis.name, actors, first, UNORDERED, self._sequence, until, gas, 0, program)
        blank = Signature(bytes(64))
        signatures = [TxSignature(at, self._keys[who], SCHEME_ECDSA, blank) for at, who in enumerate(actors)]
        return assemble(tx, self.rules.genesis_hash, tuple(signatures))

    def block(self, *transactions: SignedTransaction) -> tuple[Receipt, ...]:
        """Make a block at the present time; returns the receipts in the block's order."""
        record, parent = self.genesis.epoch, BlockId(crypto.sha256(self.digest))
        proposer = record.validators[0].consensus_key
        context = BlockContext(Height(self.height + 1), TimeMs(self.time * 1_000), parent, record, proposer)
        limits = (BLOCK_TXS_MAX, BLOCK_BYTES_MAX, BLOCK_GAS_MAX)
        done, _, dropped = build_block(self.state, self.rules, context, transactions, (), *limits)
        faults = [*done.faults, *[one.fault for _, one in dropped if isinstance(one, Faulted)]]
        if faults:
            raise ScenarioFailed(f"a fault in {faults[0].place}: {faults[0].error!r}") from faults[0].error
        if dropped:
            raise Refused(dropped[0][1].code, Reason(dropped[0][1].detail))
        if any(one.reason and one.reason.rule == BUG for one in (*done.job_receipts, *done.receipts)):
            _raise_bug(lambda: build_block(self.state, self.rules, context, transactions, (), *limits))
        for receipt in done.job_receipts:
            self._record_job(receipt)
        self.height += 1
        self._write(done.writes, *done.receipt_bytes, *done.job_receipt_bytes)
        self.digests.append(self.digest)
        self.journal += done.journal
        return done.receipts

    # --- looking

    def ask(self, query: DeclaredQuery[P, T], /, *given: P.args, **named: P.kwargs) -> T:
        """Answer a query."""
        question, name = query.question(*given, **named), self.registry.by_id[query.contract].name
        return question.read(
            answer_query(self.state, Seconds(self.time), name, query.name, question.arguments, None)
        )

    def records(self, table: Table[R], *begins: int | bytes | str) -> dict[Key, R]:
        """Return the records of a table whose key begins with these parts, by key."""
        rows = table.table.scan(View(self.state), *begins)
        return {table.table.parts(key): table.make(table.read(row)) for key, row in rows}

    def record(self, table: Table[R], *key: int | bytes | str) -> R:
        """Return a record that exists."""
        return self.records(table, *key)[key]

    def balance(self, who: Address, asset: int = CNY) -> int:
        """Return the free balance of an account."""
        row = get_account(View(self.state), account_key(who, Chart.FREE_BALANCE, asset))
        return 0 if row is None else row.credit_balance

    def gained(self, who: Address, asset: int = CNY) -> int:
        """Return how much more an account has than was paid into it in cash."""
        return self.balance(who, asset) - self._brought[who, asset]

    def fund_balance(self, fund: int) -> int:
        """Return what a fund has."""
        view = View(self.state)
        return funds.fund_balance(view, fund, get_fund(view, fund))

    def purses(self, contract: Contract) -> dict[tuple[int, int], int]:
        """Return what a module holds, by (asset, purse); empty purses are left out."""
        rows = ACCOUNT.scan(View(self.state), contract.address, Chart.ESCROW)
        return {ACCOUNT.parts(key)[2:]: row.credit_balance for key, row in rows if row.credit_balance}

    def check_books(self) -> None:
        """Check that debits equal credits in every asset, and that every purse holds what its record says."""
        surplus: Counter[int] = Counter()
        for key, total in TOTAL.scan(View(self.state)):
            surplus[TOTAL.parts(key)[0]] += total.debits_posted - total.credits_posted
        expect({asset: amount for asset, amount in surplus.items() if amount}, {})
        for module in self.registry.contracts:
            if isinstance(module, Module) and any(table.purses for table in module.records):
                expect(self.purses(module), self._list_said(module))
            if isinstance(module, Module) and not module.code_hash:
                expect(self.purses(module).keys() - self.records(module.kept.filled).keys(), set())

    def _list_said(self, module: Module) -> dict[tuple[int, int], int]:
        said: Counter[tuple[int, int]] = Counter()
        for table in module.records:
            for purse in table.purses:
                for (number,), record in self.records(table).items():
                    asset, held = table.held_in(purse, record)
                    said[asset, number + purse.offset] += held
        return dict(+said)

    # --- inside

    def _make_genesis(self, name: str) -> Genesis:
        public = self._keys[self.officer]
        record = EpochRecord(EpochNumber(0), EngineKind.RAFT, Height(1), (Validator("kit", public, public),))
        calls = (
            auth.open_.instruction(self.officer),
            *[auth.grant_role.instruction(self.officer, role) for role in (BOARD, TREASURER, "registrar")],
            members.set_rules.instruction(Rules(CNY, 0, 0, 0, 0, by_itself=True)),
            set_parameter.instruction(QUOTA.name, QUOTA.high, 0),
        )
        programs: tuple[Value, ...] = (((), tuple([acted_by(NO_ACTOR, call) for call in calls])),)
        return Genesis(
            name, TimeMs(START * 1_000), record, 8, 0, True, pin_versions(programs, WITHOUT_CONTROLS)
        )

    def _bring(self, who: Address, amount: int, asset: int) -> Value:
        self._brought[who, asset] += amount
        self._sequence += 1
        return cash.cash_in.instruction(self.officer, who, asset, amount, ref=b"%d" % self._sequence)

    def _write(self, writes: Any, *receipts: bytes) -> None:
        self.state.apply(writes)
        self.digest = crypto.sha256(codec.encode((self.digest, tuple(sorted(writes.items())), receipts)))

    def _note(self, instructions: Iterable[Any], code: int, reason: Reason | None) -> None:
        if code != Code.OK:
            self.refusals[code] += 1
            raise Refused(code, reason)
        self.succeeded.update([(call[0], call[1]) for call in instructions])

    def _record_job(self, receipt: Receipt) -> None:
        if receipt.code != Code.OK:
            raise ScenarioFailed(f"a job failed with {receipt.code}: {receipt.reason}")
        self.jobs.append(receipt)
        for ran in sched.Ran.find_all(receipt.events):
            raw = sched.get_program(View(self.state), ran.job)  # of the state before the block
            program: Any = codec.decode_own(raw) if raw else ((), ())
            self._note(program[1], Code.OK, None)


def _raise_bug(again: Callable[[], object]) -> None:
    """Run once more what ended in `plugin.bug`, and raise with what the module's code had raised."""
    raised: list[BaseException] = []

    def trace(frame: FrameType, what: str, argument: Any) -> Any:
        if what == "exception" and not isinstance(argument[1], CallFailed):
            raised.append(argument[1])
        return trace if frame.f_code.co_name == "guarded" else None

    before = sys.gettrace()
    sys.settrace(trace)
    try:
        again()
    finally:
        sys.settrace(before)
    if not raised:
        raise ScenarioFailed("a method returned what its annotation does not allow")
    raise ScenarioFailed(f"the module's code raised {raised[0]!r}") from raised[0]


Step: TypeAlias = Callable[[Coop], object]


@dataclass(frozen=True, init=False)
class Scenario:
    """What happens in a new co-op, step by step."""

    title: str
    steps: tuple[Step, ...]

    def __init__(self, title: str, *steps: Step) -> None:
        object.__setattr__(self, "title", title)
        object.__setattr__(self, "steps", steps)

    def run(self, *contracts: Contract) -> Coop:
        """Run it with some modules switched on, and check the books after each step; returns the co-op."""
        coop = Coop(*contracts)
        for step in self.steps:
            step(coop)
            coop.check_books()
        return coop


def story(step: Step) -> Scenario:
    """Make a story of one function; the first line of its docstring is the title."""
    return Scenario((step.__doc__ or step.__name__).splitlines()[0], step)


def days(count: int) -> Step:
    """Return the step in which days pass."""
    return lambda coop: coop.wait(days=count)
