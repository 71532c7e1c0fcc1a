"""The personal details of imported members, from the spreadsheets to the member directory.

Between `coopd import build` and the end of the load they wait in a file beside the opening balances, sealed
under the registrar's key. The file is erased once the directory has them.
"""

from collections.abc import Callable
from pathlib import Path
from typing import Any, Final, NamedTuple

import msgspec

from node.backoffice.directory.details import FIELD_CHARS_MAX, LONG_FIELD_CHARS_MAX, Contacts
from node.backoffice.directory.papers import fit_text, make_details
from node.backoffice.directory.transfer import send_people, send_pepper
from node.backoffice.importer.chain_facts import refuse_chain
from node.backoffice.importer.connection import Gateways
from node.backoffice.importer.opening_balances import OpeningBook, find_opening_folder
from node.backoffice.importer.ports import Chain, Progress, Registrar, Step, ignore_progress
from node.backoffice.importer.source_data import OldMember, SourceData
from node.client.client import trust_gateway
from node.client.directory import wait_for_status
from node.client.json_values import from_hex
from node.client.sender import Sender
from node.common.errors import OperationError, disk_errors
from node.common.failure import Failure
from node.common.files import wipe, write_over, write_whole
from node.common.i18n.message import _
from node.wallet.kyc_vault import Vault, plain_number
from node.wallet.member_register import Entry
from protocol.chain.genesis import Genesis
from protocol.contracts.directory.records import DIRECTORY
from protocol.types import Hash32

PEOPLE_FILE: Final = "opening.people"
_TAGS_AT_ONCE: Final = 1_000


class Entered(NamedTuple):
    """How many imported members the directory has got, and how many it had already or cannot take."""

    entered: int
    skipped: int


def _serves_directory(chain: Chain) -> bool:
    """Return whether this node holds the directory.

    Raises:
        OperationError: books.chain, if only other nodes do.
    """
    status = wait_for_status(lambda: chain.call("directory_getStatus"))
    if status["isAdopted"] and not status["isHere"]:
        raise refuse_chain(
            _(
                "this node does not hold the member directory, which gets the names and checks the ID "
                "numbers."
            ),
            _("run the import on a directory node"),
        )
    return bool(status["isHere"])


def make_tagger(chain: Chain, vault: Vault, books: SourceData) -> Callable[[str], Hash32]:
    """Return what computes ID hashes: with the directory's secret, or else with the registrar's."""
    if not _serves_directory(chain):
        return vault.make_tagger()
    numbers, tags = sorted({_shorten(one.national_number) for one in books.members} - {""}), list[str]()
    try:
        for first in range(0, len(numbers), _TAGS_AT_ONCE):
            tags += chain.call("directory_computeTags", numbers=numbers[first : first + _TAGS_AT_ONCE])
    except OperationError as refusal:
        if refusal.slug != "directory.no_pepper":
            raise
        return vault.make_tagger()
    by_number = dict(zip(numbers, tags, strict=True))
    return lambda number: Hash32(from_hex(by_number[_shorten(number)]))


def _shorten(number: str) -> str:
    return plain_number(number)[:FIELD_CHARS_MAX]


def _describe(old: OldMember, number: int) -> dict[str, Any]:
    details = msgspec.structs.replace(
        make_details(Entry(old.name.strip() or old.number, "")),
        id_number=fit_text(old.national_number) if _shorten(fit_text(old.national_number)) else "",
        born=old.particulars.born,
        address=fit_text(old.particulars.address or old.village, LONG_FIELD_CHARS_MAX),
        old_number=fit_text(old.number),
        branch=fit_text(old.particulars.branch),
    )
    contacts = Contacts(old.particulars.phones, old.particulars.email)
    return {"member": number, "details": details, "contacts": contacts}


def _locate(folder: Path, genesis: Genesis) -> Path:
    return find_opening_folder(folder, genesis) / PEOPLE_FILE


def seal_people(folder: Path, genesis: Genesis, vault: Vault, books: SourceData, book: OpeningBook) -> None:
    """Write the details of all members, in the place of those of an earlier build."""
    numbers, path = {one.old_number: one.number for one in book.members}, _locate(folder, genesis)
    people = [_describe(old, numbers[old.number]) for old in books.members]
    sealed = vault.seal(msgspec.json.encode(people), book.compute_root())
    with disk_errors("books.disk", _("write the opening balances")):
        (write_over if path.exists() else write_whole)(path, sealed)


def fill_directory(
    folder: Path,
    chain: Gateways,
    book: OpeningBook,
    registrar: Registrar,
    progress: Progress = ignore_progress,
) -> Entered | None:
    """Enter the members of a finished import; None if there is no directory, or that has been done.

    Raises:
        OperationError: books.directory; repeating the load continues.
    """
    path = _locate(folder, chain.genesis)
    # The gateway of another operator tells whether the role exists, but not who holds it.
    if not path.exists() or chain.call("members_role", role=DIRECTORY)["value"] is None:
        return None
    try:
        if not _serves_directory(chain):
            return None
        people = msgspec.json.decode(registrar.vault.unseal_file(path, book.compute_root()))
        client = trust_gateway(chain.find_client(), chain.genesis)
        sender = Sender(client.account(registrar.secret, address=registrar.address))
        send_pepper(sender, registrar.vault)
        files = list(send_people(sender, people, lambda done: progress(Step.DIRECTORY, done, len(people))))
    except (Failure, OperationError) as failure:
        raise OperationError(
            "books.directory",
            _("The balances have been imported, but the member directory is not complete."),
            failure.why,
            _(
                "continue on a directory node, as the registrar who built the import: coopd import load "
                "{folder}",
                folder=folder,
            ),
        ) from failure
    with disk_errors("books.disk", _("write the opening balances")):
        wipe(path)
    entered = sum(file["account"] is not None and not file["hasRecord"] for file in files)
    return Entered(entered, len(files) - entered)
