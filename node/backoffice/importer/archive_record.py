"""Archive the files of a finished import, record the archive on the ledger, and erase the open copies."""

from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from typing import Any, Final, NamedTuple

import msgspec

from node.backoffice.importer.archive import (
    erase_archived,
    find_archive,
    list_open_copies,
    pack,
    read_files,
    save_archive,
)
from node.backoffice.importer.connection import Gateways
from node.backoffice.importer.opening_balances import BOOK_FILE, find_opening_folder, read_book
from node.backoffice.importer.options import GivenOptions, resolve_options
from node.backoffice.importer.parsing.answers_file import list_answered_cards
from node.backoffice.importer.parsing.json_form import to_json
from node.backoffice.importer.parsing.reader import read_books
from node.backoffice.importer.parsing.result_summary import describe_reading
from node.backoffice.importer.ports import Chain, Registrar
from node.backoffice.importer.reconcile.balances import has_same_balances
from node.backoffice.importer.reconcile.export_folder import ANSWER_FILES
from node.backoffice.importer.reconcile.run_log import CSV_FILE
from node.backoffice.importer.submit import Stage, find_state
from node.client.board import send_call
from node.common.failure import Failure
from node.common.i18n.message import _
from node.wallet.paper_key import generate_paper_key
from protocol.contracts import documents
from protocol.crypto import sha256

DOCUMENT_KIND: Final = "old books"
KEPT_SECONDS: Final = 3_653 * 86_400
"""Ten years."""
_NOT_SEALED: Final = _("Nothing was archived.")


class RecordedArchive(NamedTuple):
    """An archive, its hash and document number on the ledger, and its key, which is stored nowhere."""

    path: Path
    digest: bytes
    document: int
    key: str


class Erasure(NamedTuple):
    """The unencrypted copies that were erased, and those that were kept because the archive lacks them."""

    erased: list[str]
    kept: list[str]


def collect_files(folder: Path, chain: Gateways, language: str) -> dict[str, bytes]:
    """Read what goes into the archive, unless the files are no longer those that were loaded."""
    book = read_book(folder, chain.genesis)
    if find_state(chain, book).stage is not Stage.FINISHED:
        why = _("these records have not been imported yet.")
        raise Failure(
            _NOT_SEALED,
            why,
            _("first run: coopd import load"),
            "archive.not_loaded",
        )
    given = resolve_options(folder, GivenOptions(str(book.cut_over), book.symbol), chain)
    reading = read_books(folder, replace(given, cards=list_answered_cards(folder)))
    if reading.books is None or not has_same_balances(book, reading.books):
        raise Failure(
            _NOT_SEALED,
            _("the files no longer produce the balances that were imported for {day}.", day=book.cut_over),
            _("restore the files as they were on that day"),
            "archive.other_files",
        )
    opening = find_opening_folder(folder, chain.genesis)
    own = [
        one
        for one in (*[folder / name for name in ANSWER_FILES], opening / BOOK_FILE, opening / CSV_FILE)
        if one.exists()
    ]
    return read_files(folder, [*list_open_copies(folder), *own]) | {
        f"{opening.name}/report.txt": describe_reading(reading, language).encode(),
        f"{opening.name}/report.json": msgspec.json.encode(to_json(reading, language), enc_hook=str),
    }


def record_archive(
    folder: Path, files: dict[str, bytes], chain: Gateways, keeper: Registrar, confirm: Callable[[], None]
) -> RecordedArchive:
    """Encrypt files with a new key, save the archive and record its hash on the ledger.

    Args:
        confirm: is called before anything is written or signed, and raises to cancel.
    """
    genesis, key = chain.genesis, generate_paper_key()
    sealed = pack(files, key)
    confirm()
    path, digest = save_archive(find_opening_folder(folder, genesis), sealed), sha256(sealed)
    call = documents.register.instruction(
        keeper.address, digest, DOCUMENT_KIND, chain.read_clock() + KEPT_SECONDS
    )
    try:
        receipt = send_call(
            chain.find_client(),
            genesis,
            keeper.address,
            call,
            keeper.secret,
        )
    except BaseException:
        path.unlink()  # Nobody has seen its key.
        raise
    return RecordedArchive(path, digest, int(receipt["results"][0]), key)


def erase_copies(folder: Path, chain: Chain, key: str) -> Erasure:
    """Erase the unencrypted files that are in the archive of this key, provided that it is on the ledger."""
    path, sealed, files = find_archive(find_opening_folder(folder, chain.genesis), key)
    find_record(chain, path, sealed)
    copies = list_open_copies(folder)
    erased = list(erase_archived(copies, files))
    return Erasure([one.name for one in erased], [one.name for one in copies if one not in erased])


def find_record(chain: Chain, path: Path, sealed: bytes) -> dict[str, Any]:
    """Return the ledger's record of an archive.

    Raises:
        Failure: the ledger has no document with its hash.
    """
    digest = "0x" + sha256(sealed).hex()
    record: dict[str, Any] | None = chain.call("docs_find", commitment=digest)["value"]
    if record is None:
        raise Failure(
            _("{path} is not recorded on the ledger.", path=path),
            _(
                "{chain} has no document with the hash {digest}: the file has been altered, or belongs to "
                "another co-op.",
                chain=chain.genesis.name,
                digest=digest,
            ),
            _("look for another copy"),
            "archive.not_on_record",
        )
    return record
