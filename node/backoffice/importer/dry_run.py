"""Run a whole opening book on a copy of the head state.

A part that fails on the chain leaves its book halfway, so every book is tried before it is begun.
"""

from collections.abc import Mapping
from typing import Any, Final, NamedTuple

from node.backoffice.importer.opening_balances import OpeningBook
from node.backoffice.importer.ports import Chain, Progress, Step, ignore_progress
from node.backoffice.importer.submit import (
    Stage,
    check_cut_over,
    find_state,
    list_steps,
    make_begin,
    name_step,
    refuse_step,
)
from node.common.i18n.message import Message, _
from protocol import codec
from protocol.builtins import REGISTRY
from protocol.chain.receipt import Receipt
from protocol.contracts import auth, opening
from protocol.contracts.ledger.books import list_balances
from protocol.contracts.lending import take_over as lending
from protocol.contracts.members import take_over as members
from protocol.contracts.open_book import OPENING
from protocol.contracts.registry.upgrades import get_versions
from protocol.contracts.savings import take_over as savings
from protocol.contracts.shares import take_over as shares
from protocol.errors import Code, Reason
from protocol.money import compute_day
from protocol.params import TX_GAS_MAX
from protocol.types import Address, Gas, Height, Seconds, TxId
from protocol.vm.context import Environment
from protocol.vm.contract import GOV
from protocol.vm.execute import Outcome, run_stored
from protocol.vm.gas import compute_envelope_gas
from protocol.vm.program import NO_ACTOR, acted_by
from protocol.vm.view import GAS_UNLIMITED, View

PARTS_IN_A_BLOCK: Final = 40


class Trial(NamedTuple):
    """What the chain would be like after a book.

    Args:
        is_first: the board may begin it; else it takes a vote of the members.
        balances: of each class, as `treasury.report` has them, with what has accrued since the cut-over.
    """

    is_first: bool
    balances: Mapping[int, int]
    gas: int


def try_book(chain: Chain, book: OpeningBook, sender: Address, progress: Progress = ignore_progress) -> Trial:
    """Run what the chain lacks of a book; nothing is sent.

    Raises:
        OperationError: books.day, or books.refused, which names the row.
    """
    state = find_state(chain, book)
    if state.stage is Stage.NOT_BEGUN:
        check_cut_over(chain, book.cut_over)
    copy = _Copy(chain)
    if not auth.is_open(copy.view, sender):
        missing = Outcome(Code.NO_ACCOUNT, (), None, Reason("auth.account", None, sender))
        raise refuse_step(
            _("the key that would submit the opening balances"),
            _as_receipt(missing),
        )
    if state.stage in (Stage.NOT_BEGUN, Stage.STOPPED):
        outcome = copy.run(
            codec.encode(((), (acted_by(NO_ACTOR, make_begin(chain, book)),))), system=GOV.name
        )
        if outcome.code != Code.OK:
            raise refuse_step(_("the start of the import"), _as_receipt(outcome))
    number = state.number or opening.COUNTER.get_count(copy.view, "books")
    row = opening.BOOKS.get(copy.view, opening.BOOKS.key(number))
    assert row is not None, "it is begun"
    steps = [] if row.state == opening.BookState.FINISHED else list_steps(book, number)
    for step in range(row.done, len(steps)):
        outcome = copy.run(codec.encode(((), (steps[step],))), actors=(sender,))
        if outcome.code != Code.OK:
            subject = _name_row(book, step, copy) or name_step(step, len(book.parts))
            raise refuse_step(subject, _as_receipt(outcome))
        progress(Step.TRIAL, step + 1, len(steps))
        if step % PARTS_IN_A_BLOCK == PARTS_IN_A_BLOCK - 1:
            copy.end_block()
    return Trial(row.is_first, dict(list_balances(copy.view, book.asset)), copy.gas)


class _Copy:
    """A state in memory, on which programs run as in the next block."""

    def __init__(self, chain: Chain) -> None:
        self._height, self._state = chain.copy_state()
        self._time, self._offset = Seconds(chain.read_clock()), chain.genesis.utc_offset_seconds
        self.view, self.gas = View(self._state), 0
        registry = REGISTRY.at(get_versions(self.view))
        assert registry is not None, "the caller has loaded the plugins of the node"
        self._registry = registry

    def run(self, program: bytes, *, actors: tuple[Address, ...] = (), system: str | None = None) -> Outcome:
        """Run a program with the gas of one transaction."""
        view, day = self.view, compute_day(self._time, self._offset)
        environment = Environment(
            self._time, day, Height(self._height + 1), 0, bytes(32), actors, system, (), self._offset
        )
        view.gas_used, view.gas_limit = compute_envelope_gas(len(program), 1), TX_GAS_MAX
        outcome = run_stored(view, self._registry, environment, program, must_pin=False)
        self.gas, view.gas_limit = self.gas + view.gas_used, GAS_UNLIMITED
        view.events.clear()
        view.forget_undo()
        return outcome

    def end_block(self) -> None:
        """Pack what was written, as a block does: unpacked rows take much memory."""
        self._state.apply(self.view.collect_writes())
        self.view, self._height = View(self._state), Height(self._height + 1)


def _name_row(book: OpeningBook, step: int, copy: _Copy) -> Message | None:
    """Run a part that has failed once more, to say at which member or loan."""
    if step == len(book.parts):
        return None
    at = copy.run(book.parts[step], system=OPENING.name).failed_instruction
    program: Any = codec.decode_own(book.parts[step])
    match None if at is None else program[1][at]:
        case (lending.take_over.contract, lending.take_over.id, _, (number, *_)):
            old = next(loan.old_number for loan in book.loans if loan.number == number)
            return _("loan {old}", old=old)
        case (
            (members.take_over.contract, members.take_over.id, _, (number, *_))
            | (shares.take_over.contract, shares.take_over.id, _, (number, *_))
            | (savings.take_over.contract, savings.take_over.id, _, (_, number, *_))
        ):
            old = next(member.old_number for member in book.members if member.number == number)
            return _("member {old}", old=old)
    return None


def _as_receipt(outcome: Outcome) -> Receipt:
    return Receipt(
        TxId(bytes(32)),
        Height(0),
        0,
        outcome.code,
        Gas(0),
        (),
        (),
        outcome.failed_instruction,
        outcome.reason,
    )
