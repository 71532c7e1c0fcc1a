"""The opening balances that `coopd import build` writes: their parts, and what each old number became.

    FOLDER/opening-HASH/       one for each chain, so that a rehearsal never touches the real book
        opening.book           this file's subject; it has balances, but no name and no code
        opening.codes          names and claim codes, sealed (`activation_codes.py`)
        opening.people         details for the member directory, sealed (`people.py`)
        opening.decision       what the board or the members were asked to decide, if they were
        letters.printed        present once letters were printed from this book

Amounts are minor units at the end of the cut-over day.
"""

from datetime import date
from enum import StrEnum
from pathlib import Path
from typing import Final

import msgspec

from node.backoffice.importer.source_data import OldStanding
from node.common.errors import OperationError, disk_errors
from node.common.files import write_whole
from node.common.i18n.message import _
from protocol import crypto
from protocol.chain.genesis import Genesis
from protocol.merkle.proof import list_root
from protocol.money import days_from_date
from protocol.types import Address, Hash32

BOOK_FILE: Final = "opening.book"
DECISION_FILE: Final = "opening.decision"
PRINTED_FILE: Final = "letters.printed"
_HEADER: Final = b"coopd opening book 1\n"
_DIGEST_BYTES: Final = 32


class MovedDeposit(msgspec.Struct, frozen=True, array_like=True):
    """A savings account; a member's deposits are in the order of `OldMember.deposits`."""

    account: int
    product: str
    balance: int
    interest: int


class MovedMember(msgspec.Struct, frozen=True, array_like=True):
    """A member by the old number and that of the chain.

    Args:
        card: the founding card whose key signs for the account; empty: a letter does.
    """

    old_number: str
    number: int
    address: Address
    standing: OldStanding
    card: str
    shares: int
    share_instalment: int
    free_balance: int
    owed: int
    deposits: tuple[MovedDeposit, ...]


class MovedLoan(msgspec.Struct, frozen=True, array_like=True):
    """A loan by the old number and that of the chain; `member` is the number on the chain."""

    old_number: str
    number: int
    member: int
    product: str
    principal: int
    interest: int
    penalties: int
    is_charged_off: bool


class MovedAccount(msgspec.Struct, frozen=True, array_like=True):
    """A general account by its old code, and by class and sub on the chain; debits are above zero."""

    code: str
    ledger_class: int
    sub: int
    balance: int


class Note(StrEnum):
    """Where the chain has something otherwise than the old books."""

    RENUMBERED = "renumbered"
    EARLY = "early"
    DORMANT = "dormant"
    STILL_DORMANT = "still_dormant"
    CLOSED_WITH_BALANCE = "closed_with_balance"
    NUMBER_TWICE = "number_twice"
    OWED = "owed"
    OWN_RATE = "own_rate"
    GUARANTEE_SHORT = "guarantee_short"
    COLLECTED = "collected"
    NO_OFFICE = "no_office"
    CASH_HOLDER = "cash_holder"
    BANK_HOLDER = "bank_holder"


class OpeningBook(msgspec.Struct, frozen=True):
    """Old books, ready for one chain.

    Args:
        asset: number of the currency.
        totals: ledger class and its balance, ascending; debits are above zero.
        notes: for each, whom it concerns: old numbers, names of cards, addresses.
        register: commitments of the records that were put into the vault for it.
        parts: encoded programs, in the order in which they run.
    """

    cut_over: date
    asset: int
    symbol: str
    decimals: int
    share_par: int
    totals: tuple[tuple[int, int], ...]
    members: tuple[MovedMember, ...]
    loans: tuple[MovedLoan, ...]
    parts: tuple[bytes, ...]
    accounts: tuple[MovedAccount, ...] = ()
    notes: dict[Note, list[str]] = {}
    register: tuple[bytes, ...] = ()

    def compute_root(self) -> Hash32:
        """Compute the digest that stands for all parts on the chain."""
        return list_root(self.parts)


def count_days(day: date) -> int:
    """Return a date as the chain has it: days since 1970-01-01."""
    return days_from_date(day.year, day.month, day.day)


def find_opening_folder(folder: Path, genesis: Genesis) -> Path:
    """Return where the book of a chain lies in the folder of the old books."""
    return folder / f"opening-{genesis.compute_hash().hex()[:8]}"


def has_book(folder: Path, genesis: Genesis) -> bool:
    """Return whether a book was made for this chain."""
    return (find_opening_folder(folder, genesis) / BOOK_FILE).exists()


def read_book(folder: Path, genesis: Genesis) -> OpeningBook:
    """Read the book that was made for a chain.

    Raises:
        OperationError: books.not_made, books.damaged, books.disk.
    """
    path = find_opening_folder(folder, genesis) / BOOK_FILE
    if not path.exists():
        raise OperationError(
            "books.not_made",
            _("There are no opening balances for {chain}.", chain=genesis.name),
            _("{path} does not exist.", path=path),
            _("build them: coopd import build {folder}", folder=folder),
        )
    with disk_errors("books.disk", _("read the opening balances")):
        data = path.read_bytes()
    start = len(_HEADER) + _DIGEST_BYTES
    if data[:start] != _HEADER + crypto.sha256(data[start:]):
        raise OperationError(
            "books.damaged",
            _("The opening balances cannot be read."),
            _("{path} has been modified, or was created by another release.", path=path),
            _("restore the file; or, if the import has not started, delete it and build it again"),
        )
    return msgspec.msgpack.decode(data[start:], type=OpeningBook)


def write_book(folder: Path, genesis: Genesis, book: OpeningBook) -> None:
    """Write a book, or replace the one that has the same root."""
    place, data = find_opening_folder(folder, genesis), msgspec.msgpack.encode(book)
    with disk_errors("books.disk", _("write the opening balances")):
        write_whole(place / BOOK_FILE, _HEADER + crypto.sha256(data) + data)


def remove_book(folder: Path, genesis: Genesis) -> None:
    """Remove a book, and what says that it is in use; its codes stay."""
    with disk_errors("books.disk", _("write the opening balances")):
        for name in (BOOK_FILE, DECISION_FILE, PRINTED_FILE):
            (find_opening_folder(folder, genesis) / name).unlink(missing_ok=True)


def write_decision(folder: Path, genesis: Genesis, program: str) -> Path:
    """Write the call that others shall decide, as `coop` reads it; returns the file."""
    path = find_opening_folder(folder, genesis) / DECISION_FILE
    with disk_errors("books.disk", _("write the opening balances")):
        write_whole(path, program.encode() + b"\n")
    return path


def is_proposed(folder: Path, genesis: Genesis) -> bool:
    """Return whether the board or the members were asked to begin the book."""
    return (find_opening_folder(folder, genesis) / DECISION_FILE).exists()


def mark_printed(folder: Path, genesis: Genesis) -> None:
    """Note that letters show this book's numbers and balances, so that `build` keeps them unless told."""
    with disk_errors("books.disk", _("write the opening balances")):
        write_whole(find_opening_folder(folder, genesis) / PRINTED_FILE, b"")


def is_printed(folder: Path, genesis: Genesis) -> bool:
    """Return whether letters were printed from the book."""
    return (find_opening_folder(folder, genesis) / PRINTED_FILE).exists()
