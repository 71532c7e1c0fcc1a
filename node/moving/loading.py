"""Send the parts of an opening book that the chain does not have yet, and finish it."""

from enum import StrEnum
from typing import NamedTuple

from node.moving.chain import Chain, Progress, Registrar, ignore_progress
from node.moving.opening_book import OpeningBook
from protocol.codec import Value


class Stage(StrEnum):
    """How far a book is on the chain."""

    NOT_BEGUN = "not_begun"
    BEGUN = "begun"
    FINISHED = "finished"


class BookState(NamedTuple):
    """A book on the chain; `number` is 0 until it is begun."""

    stage: Stage
    number: int
    parts_done: int


def find_state(chain: Chain, book: OpeningBook) -> BookState:
    """Ask the chain how far it has a book."""
    raise NotImplementedError("needs the contract opening")


def make_begin(book: OpeningBook, now: int) -> Value:
    """Return the call that begins a book, for the board to sign or the members to decide."""
    raise NotImplementedError("needs the contract opening")


def load_book(
    chain: Chain, book: OpeningBook, registrar: Registrar, progress: Progress = ignore_progress
) -> None:
    """Send what is missing of a book that is begun, and finish it. Safe to stop and to repeat.

    Raises:
        OperationError: books.*, or no gateway answers.
    """
    raise NotImplementedError("needs the contract opening")
