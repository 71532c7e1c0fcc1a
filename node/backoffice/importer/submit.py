"""Send the parts of an opening book that the chain does not have yet, and finish it.

The chain alone knows how far a book has come, so nothing is kept here and a load can end at any moment.
"""

import shlex
import time
from collections import deque
from contextlib import suppress
from datetime import date
from enum import StrEnum
from typing import Final, NamedTuple

import msgspec

from node.backoffice.importer.opening_balances import OpeningBook, count_days
from node.backoffice.importer.opening_limits import enforces_limits, list_both_sides, list_offices
from node.backoffice.importer.ports import Chain, Progress, Registrar, Step, ignore_progress
from node.client.json_values import from_hex, kind_json, to_hex
from node.client.transactions import sign_transaction
from node.common.error_catalog import fill
from node.common.errors import OperationError
from node.common.i18n.message import Message, _, computed
from node.common.i18n.shared_messages import TWO_SENTENCES
from node.common.rpc_errors import failure_of_receipt
from protocol.addresses import HRP_MAIN
from protocol.builtins import REGISTRY
from protocol.chain.receipt import Receipt, decode_receipt
from protocol.chain.transaction import UNORDERED, Transaction
from protocol.codec import Value
from protocol.contracts import opening
from protocol.contracts.open_book import OpeningError, Reserved, Span
from protocol.contracts.opening_limits import NamedOffice
from protocol.merkle.proof import prove_items
from protocol.money import compute_day, compute_midnight
from protocol.params import TX_GAS_MAX
from protocol.types import Gas, Hash32, Seconds

PARTS_UNDER_WAY: Final = 4
"""They can meet in one block, which must run well within the time after which a leader is replaced."""
EXPIRY_SECONDS: Final = 300
WAIT_MS: Final = 15_000
PAUSE_SECONDS: Final = 0.25
STALL_SECONDS: Final = 180.0
"""A load gives up when no part has come in for so long."""
_PASSING: Final = frozenset(
    {
        *(
            "rpc.unreachable",
            "rpc.unusable",
            "rpc.rate",
            "node.not_ready",
            "node.unreachable",
            "node.timeout",
        ),
        *("tx.duplicate", "tx.expired", "tx.mempool_full", "tx.no_quota"),
    }
)
"""Refusals after which the state of the book says how to go on."""


class Stage(StrEnum):
    """How far a book is on the chain. One that has stopped halfway needs a decision again."""

    NOT_BEGUN = "not_begun"
    BEGUN = "begun"
    STOPPED = "stopped"
    FINISHED = "finished"


class BookState(NamedTuple):
    """A book on the chain; `number` is 0 until it is begun."""

    stage: Stage
    number: int
    parts_done: int


def find_state(chain: Chain, book: OpeningBook) -> BookState:
    """Ask the chain how far it has a book."""
    return _find_state(chain, book.compute_root())


def check_cut_over(chain: Chain, cut_over: date) -> None:
    """Check that a book of this day could be begun now.

    Raises:
        OperationError: books.day.
    """
    back = compute_day(chain.read_clock(), chain.genesis.utc_offset_seconds) - count_days(cut_over)
    if not 0 <= back <= opening.CUT_OVER_DAYS_MAX:
        ahead = _("that day is in the future.")
        old = _("that was {back:,} days ago; the limit is {most}.", back=back, most=opening.CUT_OVER_DAYS_MAX)
        raise OperationError(
            "books.day",
            _("Records as of {day} cannot be imported.", day=cut_over),
            ahead if back < 0 else old,
            _("export the records again, as of a day within the past month"),
        )


def make_begin(chain: Chain, book: OpeningBook) -> tuple[Value, ...]:
    """Return the call that begins a book or resumes it, for the board to sign or the members to decide.

    The book stays open for as long as the chain allows: a vote may take its time.
    """
    day, state = count_days(book.cut_over), find_state(chain, book)
    until = compute_midnight(day + opening.OPEN_DAYS_MAX + 1, chain.genesis.utc_offset_seconds)
    if state.stage is Stage.STOPPED:
        return opening.resume.instruction(state.number, until)
    reserved = Reserved(
        _span([member.number for member in book.members]),
        _span([deposit.account for member in book.members for deposit in member.deposits]),
        _span([loan.number for loan in book.loans]),
    )
    totals = tuple([opening.ClassTotal(*total) for total in book.totals])
    offices: tuple[NamedOffice, ...] = ()
    if enforces_limits(chain):
        totals, offices = list_both_sides(book), list_offices(book)
    terms = (book.compute_root(), len(book.parts), book.asset, day, totals, reserved, until)
    if offices:
        return opening.begin_with_offices.instruction(*terms, offices)
    return opening.begin.instruction(*terms)


def format_call(call: tuple[Value, ...]) -> str:
    """Write what `make_begin` returns as `coop` reads a program."""
    _, number, _, arguments = call
    method = next(one for one in opening.VERSION_2.methods if one.id == number)
    assert type(arguments) is tuple
    values = [
        kind_json(f.kind, _plain(value), HRP_MAIN)
        for f, value in zip(method.arguments, arguments, strict=True)
    ]
    words = [
        msgspec.json.encode(one).decode() if isinstance(one, list | dict) else str(one) for one in values
    ]
    return shlex.join([f"opening.{method.name}", *words])


def list_steps(book: OpeningBook, number: int) -> list[tuple[Value, ...]]:
    """List the calls that follow the beginning: one for each part, and the finish."""
    proven = enumerate(zip(book.parts, prove_items(book.parts), strict=True))
    puts = [opening.put.instruction(number, at, part, proof.path) for at, (part, proof) in proven]
    return [*puts, opening.finish.instruction(number)]


def load_book(
    chain: Chain, book: OpeningBook, registrar: Registrar, progress: Progress = ignore_progress
) -> None:
    """Send what is missing of a book that is begun, and finish it. Safe to stop and to repeat.

    Raises:
        OperationError: books.refused, books.stalled, or no gateway answers at the start.
    """
    root = book.compute_root()
    sender = _Sender(chain, registrar, list_steps(book, _find_state(chain, root).number or 1), progress)
    while True:
        try:
            state = _find_state(chain, root)
            if state.stage is Stage.FINISHED:
                return
            if state.stage is not Stage.BEGUN:
                raise _not_open()
            if sender.send(state.parts_done):
                return
            why = _("the parts are arriving out of order.")
        except OperationError as error:
            if error.slug not in _PASSING:
                raise
            why = error.why
        if time.monotonic() - sender.moved_at > STALL_SECONDS:
            raise _stalled(why)
        time.sleep(PAUSE_SECONDS)


def refuse_step(subject: Message, receipt: Receipt) -> OperationError:
    """Return the error of a call of the book that failed."""
    failure = failure_of_receipt(receipt, REGISTRY)

    def explain(language: str) -> str:
        text = fill(failure.entry, language, failure.params)
        return TWO_SENTENCES(first=text.what, second=text.why).render(language)

    return OperationError(
        "books.refused",
        _("The chain rejected {subject}.", subject=subject),
        computed(explain),
        computed(lambda language: fill(failure.entry, language, failure.params).fix),
    )


class _Sender:
    """Keep several steps under way, and wait for the oldest.

    `Prepared.submit` does not fit here: a part cannot be simulated until the earlier ones are in, its
    sequence number orders it within a block, and the state of the import takes the place of an outbox.
    """

    def __init__(
        self, chain: Chain, registrar: Registrar, steps: list[tuple[Value, ...]], progress: Progress
    ) -> None:
        self.moved_at = time.monotonic()
        self._chain, self._registrar, self._steps, self._progress = chain, registrar, steps, progress
        self._done = -1

    def send(self, first: int) -> bool:
        """Send the steps from one on; returns False when one ran out of turn, or twice."""
        under_way: deque[str] = deque()
        for step in range(first, len(self._steps)):
            self._record_done(step)
            until = Seconds(self._chain.read_clock() + EXPIRY_SECONDS)
            for ahead in range(step + len(under_way), min(step + PARTS_UNDER_WAY, len(self._steps))):
                under_way.append(self._sign(ahead, until))
                with suppress(OperationError):  # Its turn will tell: it is sent again then.
                    self._chain.call("tx_submit", tx=under_way[-1])
            answer = self._chain.call("tx_submitAndWait", tx=under_way.popleft(), timeoutMs=WAIT_MS)
            receipt = decode_receipt(from_hex(answer["raw"]))
            if receipt.code in (OpeningError.NOT_NEXT, OpeningError.STATE):
                return False
            if not receipt.is_ok:
                raise refuse_step(name_step(step, len(self._steps) - 1), receipt)
        return True

    def _record_done(self, parts: int) -> None:
        if parts > self._done:
            self._done, self.moved_at = parts, time.monotonic()
            self._progress(Step.PARTS, parts, len(self._steps) - 1)

    def _sign(self, step: int, until: Seconds) -> str:
        """Sign unordered, since a node keeps no sequence that lies ahead; a block sorts by the step."""
        program, actors = ((), (self._steps[step],)), (self._registrar.address,)
        tx = Transaction(
            self._chain.genesis.name, actors, 0, UNORDERED, step, until, Gas(TX_GAS_MAX), 0, program
        )
        return to_hex(sign_transaction(self._chain.genesis, tx, self._registrar.secret).raw)


def name_step(step: int, parts: int) -> Message:
    """Say which step of a book this is."""
    if step == parts:
        return _("the totals of the opening balances")
    return _("part {part:,} of {parts:,}", part=step + 1, parts=parts)


def _find_state(chain: Chain, root: Hash32) -> BookState:
    """Look from the newest book backwards. One that stopped before its first part was never there."""
    row = chain.call("opening_state")["value"]
    while row is not None and from_hex(row["root"]) != root:
        row = chain.call("opening_state", book=row["book"] - 1)["value"] if row["book"] > 1 else None
    if row is None or (row["state"], row["done"]) == (opening.BookState.STOPPED, 0):
        return BookState(Stage.NOT_BEGUN, 0, 0)
    stages = {opening.BookState.OPEN: Stage.BEGUN, opening.BookState.FINISHED: Stage.FINISHED}
    return BookState(stages.get(row["state"], Stage.STOPPED), row["book"], row["done"])


def _plain(argument: Value) -> Value:
    """Undo `literal`."""
    return tuple([_plain(item) for item in argument[1:]]) if type(argument) is tuple else argument


def _span(numbers: list[int]) -> Span:
    return Span(min(numbers), max(numbers)) if numbers else Span()


def _not_open() -> OperationError:
    return _stalled(_("the import has not started, or was stopped."))


def _stalled(why: Message) -> OperationError:
    return OperationError(
        "books.stalled",
        _("The import has paused; the parts already imported are kept."),
        why,
        _("check coopd status, then continue: coopd import load FOLDER"),
    )
