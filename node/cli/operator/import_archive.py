"""`coopd import archive` and `extract`: keep the imported records in an encrypted archive for audits."""

import shlex
import sys
from datetime import datetime, timedelta, timezone
from pathlib import Path
from typing import Annotated, Final

from cyclopts import Parameter

from node.backoffice.importer.archive import (
    ARCHIVE_BYTES_MAX,
    unpack,
    write_files,
)
from node.backoffice.importer.archive_record import collect_files, erase_copies, find_record, record_archive
from node.cli.operator.import_options import RegistrarOptions, open_chain, open_registrar
from node.cli.operator.target_node import TargetNode, find_place
from node.cli.session import session
from node.common.failure import Exit, Failure
from node.common.i18n.message import Message, _
from node.common.parsing import read_file
from node.common.spreadsheets.cell_refs import list_some, printable
from node.wallet.paper_key import parse_paper_key
from protocol.crypto import sha256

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
        record = find_record(open_chain(place), archive, sealed)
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
    chain, terminal = open_chain(place), session.terminal
    files = collect_files(folder, chain, terminal.language)
    question = _("Files to encrypt and archive: {count}. Record their hash on the ledger?", count=len(files))
    path, digest, document, key = record_archive(
        folder, files, chain, open_registrar(place, options), lambda: terminal.confirm(question)
    )
    shown = {"archive": str(path), "digest": "0x" + digest.hex(), "document": document, "key": key}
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


def _erase(folder: Path, place: TargetNode, typed: str) -> None:
    erased, kept = erase_copies(folder, open_chain(place), _check_key(typed))
    said = _(
        "Files erased: {count}. The answers have been kept for coopd import reconcile.", count=len(erased)
    )
    if kept:
        said += _("\nKept because they are not in the archive: {kept}", kept=list_some(kept))
    session.terminal.show(
        {"erased": list(map(printable, erased)), "kept": list(map(printable, kept))},
        session.terminal.translate(said),
    )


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
