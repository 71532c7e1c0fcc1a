"""`coopd import archive` and `extract`: keep the imported records in an encrypted archive for audits."""

import shlex
import sys
from dataclasses import replace
from datetime import datetime, timedelta, timezone
from pathlib import Path
from typing import Annotated, Any, Final

import msgspec
from cyclopts import Parameter

from node.backoffice.importer.archive import (
    ARCHIVE_BYTES_MAX,
    erase_archived,
    find_archive,
    list_open_copies,
    pack,
    read_files,
    save_archive,
    unpack,
    write_files,
)
from node.backoffice.importer.connection import RegistrarOptions, open_chain, open_registrar
from node.backoffice.importer.opening_balances import BOOK_FILE, find_opening_folder, read_book
from node.backoffice.importer.options import GivenOptions, find_given
from node.backoffice.importer.parsing.answers_file import list_answered_cards
from node.backoffice.importer.parsing.findings import list_some, printable
from node.backoffice.importer.parsing.json_form import to_json
from node.backoffice.importer.parsing.reader import read_books
from node.backoffice.importer.parsing.result_summary import describe_reading
from node.backoffice.importer.reconcile.balances import has_same_balances
from node.backoffice.importer.reconcile.export_folder import ANSWER_FILES
from node.backoffice.importer.reconcile.run_log import CSV_FILE
from node.backoffice.importer.submit import Stage, find_state
from node.cli.operator.target_node import TargetNode, find_place
from node.cli.session import session
from node.client.board import send_call
from node.client.transactions import sign_transaction
from node.common.failure import Exit, Failure
from node.common.i18n.message import Message, _
from node.common.parsing import read_file
from node.wallet.paper_key import generate_paper_key, parse_paper_key
from protocol.contracts import documents
from protocol.crypto import sha256

DOCUMENT_KIND: Final = "old books"
KEPT_SECONDS: Final = 3_653 * 86_400
"""Ten years."""

_NOT_SEALED: Final = _("Nothing was archived.")
_KEY_QUESTION: Final = _("archive key")
_ERASE_QUESTION: Final = _(
    "To erase the unencrypted copies, enter the archive key that you wrote down (or press Enter to keep them)"
)


def seal(
    folder: Path,
    /,
    *,
    erase: Annotated[bool, Parameter(negative=())] = False,
    registrar: RegistrarOptions | None = None,
) -> None:
    """Save the import's files and results in an encrypted archive, and record its hash on the ledger.

    Args:
        folder: Directory from which the records were imported.
        erase: Erase the unencrypted copies of files that are already archived; asks for the archive key.
    """
    place, terminal = find_place(), session.terminal
    if erase:
        return _erase(folder, place, _prompt_key(_KEY_QUESTION))
    _seal(folder, place, registrar or RegistrarOptions())
    if sys.stdin.isatty() and not (terminal.yes or terminal.json) and (typed := _prompt_key(_ERASE_QUESTION)):
        _erase(folder, place, typed)


def unseal(
    archive: Path, /, *, out: Path | None = None, offline: Annotated[bool, Parameter(negative=())] = False
) -> None:
    """Verify an encrypted archive against its ledger record and extract it; for auditors.

    Args:
        archive: Archive written by `coopd import archive`.
        out: Directory to extract the files to; asks for the archive key. If omitted, the archive is only
            verified.
        offline: Do not contact a node; show the hash so that you can look it up elsewhere.
    """
    sealed = read_file(archive, 2 * ARCHIVE_BYTES_MAX)
    digest, record, files = "0x" + sha256(sealed).hex(), None, {}
    said = _("Not verified. To look it up, run: coop query docs find {digest}", digest=digest)
    if not offline:
        place = find_place()
        record = _find_record(place, archive, sealed)
        zone = timezone(timedelta(seconds=place.genesis.utc_offset_seconds))
        said = _(
            "Unchanged since {time}, when {owner} recorded it on the ledger as document {document}.",
            time=f"{datetime.fromtimestamp(int(record['registered']), zone):%Y-%m-%d %H:%M}",
            owner=record["owner"],
            document=record["document"],
        )
    if out is not None:
        files = unpack(sealed, _check_key(_prompt_key(_KEY_QUESTION)))
        write_files(files, out)
        said += _("\nFiles in {out}: {count}", out=out, count=len(files))
    session.terminal.show(
        {"digest": digest, "record": record, "files": list(files)}, session.terminal.translate(said)
    )


def _seal(folder: Path, place: TargetNode, options: RegistrarOptions) -> None:
    genesis, chain, terminal = place.genesis, open_chain(place), session.terminal
    files, keeper, key = _collect(folder, place), open_registrar(place, options), generate_paper_key()
    sealed = pack(files, key)
    terminal.confirm(
        _("Files to encrypt and archive: {count}. Record their hash on the ledger?", count=len(files))
    )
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
            lambda tx: sign_transaction(genesis, tx, keeper.secret),
        )
    except BaseException:
        path.unlink()  # Nobody has seen its key.
        raise
    shown = {
        "archive": str(path),
        "digest": "0x" + digest.hex(),
        "document": int(receipt["results"][0]),
        "key": key,
    }
    said = _(
        "Encrypted in {archive}, and recorded on the ledger as document {document}: {digest}\nArchive key: "
        "{key}\nThis key is not stored anywhere: write it down and keep it in the safe, and copy the archive "
        "to a second location.\nThe unencrypted copies contain names. To erase them, run: coopd import "
        "archive "
        "{folder} --erase",
        folder=shlex.quote(str(folder)),
        **shown,
    )
    terminal.show(shown | {"files": list(files)}, terminal.translate(said))


def _collect(folder: Path, place: TargetNode) -> dict[str, bytes]:
    """Read what goes into the archive, unless the files are no longer those that were loaded."""
    book, language = read_book(folder, place.genesis), session.terminal.language
    if find_state(open_chain(place), book).stage is not Stage.FINISHED:
        why = _("these records have not been imported yet.")
        raise Failure(
            _NOT_SEALED,
            why,
            _("first run: coopd import load"),
            "archive.not_loaded",
        )
    given = find_given(folder, GivenOptions(str(book.cut_over), book.symbol))
    reading = read_books(folder, replace(given, cards=list_answered_cards(folder)))
    if reading.books is None or not has_same_balances(book, reading.books):
        raise Failure(
            _NOT_SEALED,
            _("the files no longer produce the balances that were imported for {day}.", day=book.cut_over),
            _("restore the files as they were on that day"),
            "archive.other_files",
        )
    opening = find_opening_folder(folder, place.genesis)
    own = [
        one
        for one in (*[folder / name for name in ANSWER_FILES], opening / BOOK_FILE, opening / CSV_FILE)
        if one.exists()
    ]
    return read_files(folder, [*list_open_copies(folder), *own]) | {
        f"{opening.name}/report.txt": describe_reading(reading, language).encode(),
        f"{opening.name}/report.json": msgspec.json.encode(to_json(reading, language), enc_hook=str),
    }


def _erase(folder: Path, place: TargetNode, typed: str) -> None:
    path, sealed, files = find_archive(find_opening_folder(folder, place.genesis), _check_key(typed))
    _find_record(place, path, sealed)
    copies = list_open_copies(folder)
    erased = list(erase_archived(copies, files))
    kept = [one.name for one in copies if one not in erased]
    said = _(
        "Files erased: {count}. The answers have been kept for coopd import reconcile.", count=len(erased)
    )
    if kept:
        said += _("\nKept because they are not in the archive: {kept}", kept=list_some(kept))
    session.terminal.show(
        {"erased": [printable(one.name) for one in erased], "kept": list(map(printable, kept))},
        session.terminal.translate(said),
    )


def _find_record(place: TargetNode, path: Path, sealed: bytes) -> dict[str, Any]:
    digest = "0x" + sha256(sealed).hex()
    record: dict[str, Any] | None = open_chain(place).call("docs_find", commitment=digest)["value"]
    if record is None:
        raise Failure(
            _("{path} is not recorded on the ledger.", path=path),
            _(
                "{chain} has no document with the hash {digest}: the file has been altered, or belongs to "
                "another co-op.",
                chain=place.genesis.name,
                digest=digest,
            ),
            _("look for another copy"),
            "archive.not_on_record",
        )
    return record


def _prompt_key(question: Message) -> str:
    return session.terminal.secret(question) if sys.stdin.isatty() else sys.stdin.readline().strip()


def _check_key(typed: str) -> str:
    if (key := parse_paper_key(typed)) is None:
        raise Failure(
            _("This key was mistyped."),
            _("a key has 24 characters, the last four of which are a checksum."),
            _("compare it with your written copy, character by character"),
            "archive.typing",
            Exit.USAGE,
        )
    return key
