"""Read a folder of old books, from its files to the control totals."""

from pathlib import Path
from typing import Final

from node.moving.old_books import Given
from node.moving.reading.result import Reading

KINDS: Final = ("members", "loans", "accounts")
"""What can be read alone."""


def read_books(folder: Path, given: Given, *, only: str | None = None) -> Reading:
    """Read all files of a folder with the answers that it holds; write nothing.

    Args:
        only: one of `KINDS`, to read it without control totals.

    Raises:
        OperationError: the folder or its answers.toml cannot be read.
    """
    raise NotImplementedError
