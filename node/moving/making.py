"""Make the opening book of a chain from the old books: numbers, claim codes, register and parts."""

from pathlib import Path

from node.moving.chain import Chain, Progress, Registrar, ignore_progress
from node.moving.old_books import OldBooks
from node.moving.opening_book import OpeningBook


def make_book(
    folder: Path,
    books: OldBooks,
    chain: Chain,
    registrar: Registrar,
    *,
    founding: Path | None = None,
    again: bool = False,
    progress: Progress = ignore_progress,
) -> OpeningBook:
    """Write the book and its codes into the folder, and the register into the registrar's vault.

    Nothing is sent. Members keep the codes of an earlier book.

    Args:
        founding: folder of founding.toml and the cards, for those who have keys or offices already.
        again: replace a book from which letters were printed.

    Raises:
        OperationError: books.*.
    """
    raise NotImplementedError("needs the contract opening")
