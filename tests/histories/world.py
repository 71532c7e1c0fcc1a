"""A founded co-op that only steps change, and that checks every block.

A history is its `Setup` and its list of steps. Steps hold no random choices and no signatures, so any part of
the list can be run again, which is how a finding is shrunk.
"""

from collections import Counter
from dataclasses import dataclass
from functools import cache
from typing import Final

from node.devtools.testkit.kit import Coop
from protocol import codec
from protocol.builtins import LATEST
from protocol.chain.receipt import decode_receipt
from protocol.contracts import auth, sched
from protocol.contracts.controls.events import Executed
from protocol.contracts.lending.events import PutOff
from protocol.contracts.lending.product_records import get_product
from protocol.contracts.lending.records import get_loan
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.open_book import OpeningError
from protocol.contracts.voting.records import PROPOSALS, ProposalState
from protocol.errors import CallFailed, Code, Rejected
from protocol.modules import MODULES
from protocol.params import AMOUNT_MAX, BLOCK_BYTES_MAX, BLOCK_GAS_MAX, BLOCK_TXS_MAX
from protocol.plugin.schema import BUG
from protocol.transition import answer_query, build_block, next_due_time
from protocol.vm.faults import Faulted
from protocol.vm.program import literal
from protocol.vm.view import View
from tests.histories.early_payments import find_punishment, project_later_payment
from tests.histories.guarantors import list_charged, list_within_reach
from tests.histories.known_faults import is_known
from tests.protocol.founded import staffed
from tests.protocol.ledger_world import Person
from tests.protocol.town_books import Books

GAS: Final = 900_000
"""The most that a transaction asks for."""
BUSY_BLOCKS: Final = 1_000
"""More blocks in a row than the jobs of a small co-op can need."""
REASONS_TO_WAIT: Final = (OpeningError.BOOK_OPEN, Code.FROZEN)
"""Why the daily run may put a loan off: an import is open, or an account that collection needs is frozen."""
CONTRACTS: Final = {contract.name: contract for contract in (*LATEST.contracts, *MODULES)}
METHODS: Final = {f"{c.name}.{method.name}": (c, method) for c in CONTRACTS.values() for method in c.methods}
NAMES: Final = {(contract.id, method.id): name for name, (contract, method) in METHODS.items()}


class Finding(AssertionError):
    """Something that must not happen. Its first argument stays the same while the history is shrunk."""


@dataclass(frozen=True)
class Setup:
    """The kind of co-op and its founding form."""

    kind: str
    form: int

    def found(self):
        return staffed(self.kind, self.form)


@dataclass(frozen=True)
class Call:
    """A call of `contract.method`."""

    name: str
    arguments: tuple

    def to_instruction(self, actor=0):
        contract, method = METHODS[self.name]
        return contract.id, method.id, actor, tuple(map(literal, self.arguments))


@dataclass(frozen=True)
class Send:
    """A block with one transaction.

    Args:
        carried: the call inside the program that this one stores, such as a request's.
        beside: who else signs it.
        then: a second call with the signer who makes it, such as a teller's receipt.
    """

    sender: Person
    call: Call
    carried: Call | None = None
    beside: tuple[Person, ...] = ()
    then: tuple[Person, Call] | None = None


@dataclass(frozen=True)
class Wait:
    """Time that passes, with a block whenever a job is due unless all nodes are down."""

    seconds: int
    is_down: bool = False


@dataclass(frozen=True)
class Ask:
    """A query, which may be refused but must not raise."""

    contract: str
    query: str
    arguments: tuple


@dataclass(frozen=True)
class Audit:
    """A check of the books, and of every invariant that the moves declare."""


class KitReader(Coop):
    """A state as the modules' own checks read it."""

    def __init__(self, state):
        self.state = state


class World:
    """Runs steps.

    Attributes:
        done: how often each method has succeeded, in a transaction, a job, a request or a proposal.
        receipts: of all transactions and jobs so far.
    """

    def __init__(self, setup, invariants):
        self.setup, self.coop = setup, setup.found()
        self.steps, self.done, self.refusals = [], Counter(), Counter()
        self.receipts = []
        self._invariants, self._books = invariants, Books(self.coop.state)
        self._writes, self._journal, self._carried = {}, [], {}

    @property
    def view(self):
        return View(self.coop.state)

    def rows(self, table, *prefix):
        """Return the records of a table by the parts of their keys."""
        return {table.parts(key): row for key, row in table.scan(self.view, *prefix)}

    def module_rows(self, table):
        """Return the records of a module's table, as `rows` does."""
        return KitReader(self.coop.state).records(table)

    def take(self, step):
        """Run a step; returns the receipt of a transaction that was admitted, or the answer to a query."""
        self.steps.append(step)
        match step:
            case Send():
                return self._send(step)
            case Ask():
                return self._ask(step)
            case Wait():
                self._wait(step)
            case Audit():
                self._audit()
        return None

    def _send(self, step):
        coop, name = self.coop, step.call.name
        view, address = self.view, step.sender.address
        account = auth.ACCOUNT.get(view, auth.ACCOUNT.key(address))
        gas = min(auth.available_gas(view, address, account, coop.time), GAS) if account else GAS
        actors = (step.sender, *step.beside)
        place = sorted(one.address for one in actors).index
        calls = [(step.sender, step.call), *filter(None, [step.then])]
        program = [call.to_instruction(place(one.address)) for one, call in calls]
        transaction = coop.tx(*program, actors=actors, gas=max(gas, 1), payer=place(address))
        is_repayment, today = name == "lending.repay", coop.today
        later = project_later_payment(view, *step.call.arguments[1:], today) if is_repayment else {}
        execution, dropped = self._run_block(1, transaction)
        for _, why in dropped:
            self.refusals[name, f"not admitted: {why.code}"] += 1
        if not execution.receipts:
            return None
        (receipt,) = execution.receipts
        _check_outcome(name, receipt)
        if receipt.is_ok:
            self.done[name] += 1
            if later and (worse := find_punishment(self.view, step.call.arguments[1], today, later)):
                raise Finding("paying earlier costs a member more", worse)
            if step.carried:
                self._carried[name, receipt.results[0]] = step.carried.name
        else:
            self.refusals[name, receipt.reason.rule] += 1
        self._count_requests(receipt)
        return receipt

    def _ask(self, step):
        coop = self.coop
        asked, offset = (step.contract, step.query, step.arguments), coop.genesis.utc_offset_seconds
        try:
            return answer_query(coop.state, coop.time, *asked, coop, offset)
        except (Rejected, CallFailed):
            return None

    def _wait(self, step):
        end, in_a_row = self.coop.time_ms // 1_000 + step.seconds, 0
        while (now := self.coop.time_ms // 1_000) < end:
            due = None if step.is_down else next_due_time(self.coop.state)
            in_a_row = in_a_row + 1 if due is not None and due <= now + 1 else 0
            if in_a_row > BUSY_BLOCKS:
                raise Finding(
                    "the due jobs never end", [name for _, name in self._list_due_jobs(now + 1).values()]
                )
            self._run_block(max(1, min(end, end if due is None else due) - now))

    def _audit(self):
        self._books.check(self._writes, self._journal)
        self._writes, self._journal = {}, []
        running = self.coop.running.by_name
        for contract, check in self._invariants:
            if contract in running:
                check(self)
        for (number,), proposal in self.rows(PROPOSALS).items():
            if proposal.state == ProposalState.EXECUTED:
                self._count_carried("voting.propose", number)
                self._count_carried("voting.call_hearing", number)
            elif proposal.state == ProposalState.LAPSED and ("voting.propose", number) in self._carried:
                self.refusals[self._carried.pop(("voting.propose", number)), f"code {proposal.code}"] += 1

    def _run_block(self, seconds, *transactions):
        coop = self.coop
        context, limits = coop.next_context(seconds), (BLOCK_TXS_MAX, BLOCK_BYTES_MAX, BLOCK_GAS_MAX)
        jobs = self._list_due_jobs(context.time_ms // 1_000)
        execution, taken, dropped = build_block(coop.state, coop.rules, context, transactions, (), *limits)
        for fault in (*execution.faults, *[why.fault for _, why in dropped if isinstance(why, Faulted)]):
            raise fault.error
        charged = list_charged(execution) if LendingRules.of(coop.running).liens else ()
        within_reach = {loan: list_within_reach(self.view, loan) for loan in charged}
        coop.keep(context, taken, execution)
        for loan, before in within_reach.items():
            if before & list_within_reach(self.view, loan):
                raise Finding("a guarantor is charged while the debtor holds money", loan)
        for raw in execution.job_receipt_bytes:
            receipt = decode_receipt(raw)
            self._check_job(receipt, *jobs[receipt.tx_id])
        self.receipts += (*execution.job_receipts, *execution.receipts)
        self._check_rows(execution.writes)
        self._writes |= execution.writes
        self._journal += execution.journal
        return execution, dropped

    def _list_due_jobs(self, time):
        """Return the record and the first method of each due job, by the ID of its run."""
        view, jobs = self.view, {}
        for number in sched.list_due(view, time):
            job = sched.get_job(view, number)
            jobs[sched.compute_run_id(number, job)] = job, _name_program(sched.get_program(view, number))
        return jobs

    def _check_job(self, receipt, job, name):
        self.done[name] += receipt.is_ok
        self._count_requests(receipt)
        _check_outcome(f"the job {name}", receipt)
        is_quarantined = job.contract and sched.Quarantined.find_all(receipt.events)
        if is_quarantined and not is_known(self.coop.running, name, receipt.reason.rule):
            raise Finding(f"the job {name} is quarantined by {receipt.reason.rule}", receipt.reason)
        for loan in PutOff.find_all(receipt.events):
            if loan.code not in REASONS_TO_WAIT and not self._has_absurd_penalty(loan):
                raise Finding(f"the daily run puts a loan off with code {loan.code}", loan)

    def _has_absurd_penalty(self, loan):
        """Return whether a loan was put off because an edge value has made its penalty overflow."""
        product = get_product(self.view, get_loan(self.view, loan.loan).product)
        return loan.code == Code.OVERFLOW and product.penalty_flat > AMOUNT_MAX // 1_000

    def _check_rows(self, writes):
        tables = _index_tables(self.coop.running)
        for key, raw in writes.items():
            if raw is not None and (table := tables.get(key[:3])):
                _, *values = codec.decode_own(raw)
                for field, value in zip(table.fields, values, strict=False):
                    if not field.kind.holds(value):
                        raise Finding(f"{table.name}.{field.name} is outside its schema", value)

    def _count_requests(self, receipt):
        for executed in Executed.find_all(receipt.events):
            self._count_carried("controls.request", executed.request)

    def _count_carried(self, carrier, number):
        if name := self._carried.pop((carrier, number), None):
            self.done[name] += 1


def _check_outcome(name, receipt):
    if receipt.code == Code.INVARIANT or (receipt.reason and receipt.reason.rule == BUG):
        raise Finding(f"{name} fails with {receipt.reason.rule}", receipt.reason)


@cache
def _name_program(raw):
    _, ((contract, method, *_), *_) = codec.decode_own(raw)
    return NAMES.get((contract, method), "an assertion")


@cache
def _index_tables(registry):
    built_in = [contract for contract in registry.contracts if contract.name in LATEST.by_name]
    return {table.prefix: table for contract in built_in for table in contract.tables}
