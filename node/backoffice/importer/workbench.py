"""What the page works on: one folder, its last reading, its opening book, and one task at a time.

Tasks run in a thread and all state is here, so a page that is loaded again finds them where they are. Each
step calls what the command of its name calls, and is as safe to stop.
"""

import threading
import traceback
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, replace
from datetime import date
from pathlib import Path
from typing import NamedTuple

from node.backoffice.importer.build import make_book
from node.backoffice.importer.connection import Gateways
from node.backoffice.importer.decision import Proposal, begin_as_board, needs_decision, prepare_decision
from node.backoffice.importer.opening_balances import OpeningBook, has_book, is_proposed, read_book
from node.backoffice.importer.opening_summary import Holding, count_holdings
from node.backoffice.importer.options import GivenOptions, resolve_options
from node.backoffice.importer.parsing.answers_file import load_answers, read_answer, save_answers
from node.backoffice.importer.parsing.loan_preview import LoanPreview, preview_loans
from node.backoffice.importer.parsing.reader import read_books
from node.backoffice.importer.parsing.result import ParseResult
from node.backoffice.importer.parsing.result_summary import TotalLine, list_totals
from node.backoffice.importer.people import fill_directory
from node.backoffice.importer.ports import Registrar, Step
from node.backoffice.importer.submit import BookState, Stage, find_state, load_book
from node.backoffice.importer.uploads import Upload, list_uploads, remove_upload, save_upload
from node.client.board import BoardSigner
from node.client.json_values import to_hex
from node.common.errors import OperationError
from node.common.failure import Failure, failure_of_bug, failure_of_error
from node.common.i18n.message import Message, _
from node.common.parsing import parse_date


@dataclass(frozen=True, slots=True)
class Destination:
    """The chain that gets the books, and the keys that are here for it.

    Args:
        board: None when too few of its keys are here.
    """

    chain: Gateways
    registrar: Registrar
    board: BoardSigner | None
    founding: Path | None
    name: str
    chinese_words: str


class Task(NamedTuple):
    """What runs, and how far its step is."""

    name: str
    step: Step | None = None
    done: int = 0
    total: int = 0


class Read(NamedTuple):
    """A reading, the files as they were then, and what takes too long to work out at each look."""

    files: tuple[Upload, ...]
    reading: ParseResult
    totals: list[TotalLine]
    previews: list[LoanPreview]


class Made(NamedTuple):
    """A book, likewise; of one that was found in the folder the files may be unknown."""

    files: tuple[Upload, ...] | None
    book: OpeningBook
    root: str
    holdings: dict[str, Holding]


class Workbench:
    """The work on one folder.

    Args:
        destination: or why there is none; then the files can only be read.

    Attributes:
        failure: the name of the last task, and why it failed.
        decision: after the trial, who begins the book: the board's keys that are here, or others.
    """

    def __init__(self, folder: Path, options: GivenOptions, destination: Destination | Failure) -> None:
        self.folder = folder
        self.destination = destination
        self.task: Task | None = None
        self.failure: tuple[str, Failure] | None = None
        self.book_state = BookState(Stage.NOT_BEGUN, 0, 0)
        self.decision: BoardSigner | Proposal | None = None
        self._options = options
        self._busy = threading.Lock()
        self._last_read: Read | None = None
        self._made: Made | None = None
        if isinstance(destination, Destination) and has_book(folder, genesis := destination.chain.genesis):
            # Of an earlier run. Unless others are deciding on it, it is made again of today's files.
            self._keep(
                read_book(folder, genesis), list_uploads(folder) if is_proposed(folder, genesis) else None
            )

    @property
    def is_begun(self) -> bool:
        """Return whether the chain has begun the book; from then on the files no longer count."""
        return self.book_state.stage is not Stage.NOT_BEGUN

    def find_cut_over(self) -> date | None:
        """Return the day that was given, on the command line or on the page."""
        typed = self._options.cut_over
        return parse_date(typed) if typed else load_answers(self.folder).cut_over

    def find_reading(self) -> Read | None:
        """Return the last reading, unless a file or an answer has changed since."""
        read = self._last_read
        return read if read and read.files == list_uploads(self.folder) else None

    def find_book(self) -> Made | None:
        """Return the book that is begun, or that was made of the files as they are."""
        made = self._made
        return made if made and (self.is_begun or made.files == list_uploads(self.folder)) else None

    def fetch_progress(self) -> None:
        """Learn how far the chain has the book, unless a task is at work."""
        with self._busy:
            if self._made and self.book_state.stage is not Stage.FINISHED and self.task is None:
                self.book_state = find_state(self._need_destination().chain, self._made.book)

    def put_file(self, name: str, content: bytes) -> None:
        """Add a file, or replace one."""
        with self._alone(changes_files=True):
            save_upload(self.folder, name, content)

    def remove_file(self, name: str) -> None:
        """Delete a file."""
        with self._alone(changes_files=True):
            remove_upload(self.folder, name)

    def read(self, cut_over: str) -> None:
        """Keep the day with the answers, and begin to read."""
        with self._alone(changes_files=True):
            if (day := parse_date(cut_over)) != load_answers(self.folder).cut_over:
                save_answers(self.folder, [], day)
            self._options = replace(self._options, cut_over=day.isoformat())
            self._start("read", self._read)

    def answer(self, answers: Mapping[str, object]) -> None:
        """Save answers, all or none, and begin to read again.

        Args:
            answers: by the subjects of their questions; those that a new file has made void are dropped.
        """
        with self._alone(changes_files=True):
            reading = self._need_reading().reading
            given = [
                (one, read_answer(one, answers[one.subject], reading.given.decimals))
                for one in (*reading.questions, *reading.optional, *reading.answered)
                if one.subject in answers
            ]
            if not given:
                raise _outdated()
            save_answers(self.folder, given, reading.given.cut_over)
            self._start("read", self._read)

    def make(self, *, again: bool) -> None:
        """Begin to make the book of the reading that is shown."""
        with self._alone():
            read = self._need_reading()
            if (books := read.reading.books) is None:
                raise _outdated()

            def work() -> None:
                to = self._need_destination()
                book = make_book(
                    self.folder,
                    books,
                    to.chain,
                    to.registrar,
                    founding=to.founding,
                    again=again,
                    progress=self._count,
                )
                self._keep(book, read.files)

            self._start("make", work)

    def load(self, root: str, *, as_board: bool) -> None:
        """Begin to load the book that is shown. One that is not begun is tried, and waits for a decision.

        Args:
            as_board: the decision is yes; it counts only after the trial.
        """
        with self._alone():
            made = self.find_book()
            if made is None or root != made.root:
                raise _outdated()
            board = self.decision if as_board and isinstance(self.decision, BoardSigner) else None
            name = "load" if board or self.book_state.stage is Stage.BEGUN else "try"
            self._start(name, lambda: self._load(made.book, board))

    def _read(self) -> None:
        # The same files may give other books now: on another day, or with the chain's new products.
        self._made = self._made and self._made._replace(files=None)
        self._last_read, files = None, list_uploads(self.folder)
        chain = self.destination.chain if isinstance(self.destination, Destination) else None
        reading = read_books(self.folder, resolve_options(self.folder, self._options, chain))
        self._last_read = Read(
            files, reading, list_totals(reading), preview_loans(reading.loans, reading.given)
        )

    def _keep(self, book: OpeningBook, files: tuple[Upload, ...] | None) -> None:
        self._made, self.decision = Made(files, book, to_hex(book.compute_root()), count_holdings(book)), None

    def _load(self, book: OpeningBook, board: BoardSigner | None) -> None:
        to = self._need_destination()
        chain = to.chain
        if needs_decision(chain, book):
            if board is None:
                self.decision = prepare_decision(
                    self.folder, chain, book, to.registrar.address, lambda: to.board, self._count
                )
                return
            begin_as_board(chain, book, board)
        self.book_state, self.decision = find_state(chain, book), None
        load_book(chain, book, to.registrar, self._count)
        fill_directory(self.folder, chain, book, to.registrar, self._count)
        self.book_state = find_state(chain, book)

    def _need_reading(self) -> Read:
        if (read := self.find_reading()) is None:
            raise _outdated()
        return read

    def _need_destination(self) -> Destination:
        if isinstance(self.destination, Failure):
            raise self.destination
        return self.destination

    @contextmanager
    def _alone(self, *, changes_files: bool = False) -> Iterator[None]:
        with self._busy:
            if self.task is not None:
                raise _not_now(_("another step is still running."))
            if changes_files and self.is_begun:
                raise _not_now(_("the import of these records has already started."))
            self.failure = None
            yield

    def _start(self, name: str, work: Callable[[], None]) -> None:
        def run() -> None:
            try:
                work()
            except OperationError as error:
                self.failure = name, failure_of_error(error)
            except Failure as failure:
                self.failure = name, failure
            except Exception as bug:
                traceback.print_exc()
                self.failure = name, failure_of_bug(bug)
            self.task = None

        self.task = Task(name)
        threading.Thread(target=run, name=name, daemon=True).start()

    def _count(self, step: Step, done: int, total: int) -> None:
        assert self.task is not None, "only a task counts"
        self.task = Task(self.task.name, step, done, total)


def _outdated() -> OperationError:
    return _not_now(_("the folder has changed since the page was loaded."))


def _not_now(why: Message) -> OperationError:
    return OperationError(
        "books.not_now",
        _("Nothing was done."),
        why,
        _("go back: the page shows the current status"),
    )
