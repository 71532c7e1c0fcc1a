"""How a method reads the member directory. The method's own permission decides who may learn it."""

from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from typing import Final

from node.backoffice.directory.items import FINDING_TOPIC, Document, Item
from node.backoffice.directory.reading import Files, find_document
from node.backoffice.directory.search import SearchIndex
from node.common.rpc_errors import RpcFailure
from node.gateway.service import Call
from protocol.contracts.audit.readers import list_holding
from protocol.contracts.audit.records import Scope
from protocol.types import Address
from protocol.vm.view import View

FILES_BEHIND_MAX: Final = 5_000
"""A call reads so many changed files into the index itself. With more, it is refused until they are loaded.
"""
UNAVAILABLE: Final = ("directory.not_here", "directory.loading")


def has_directory(call: Call) -> bool:
    """Return whether this node serves the directory, or is still loading it."""
    directory = call.service.directory
    with call.view() as view:
        return directory.find_vault(view) is not None or directory.is_starting(view)


def find_names(call: Call, accounts: Iterable[Address]) -> dict[Address, str]:
    """Return the names of those accounts that have a record here; none without a directory."""
    index = call.service.directory.index
    with call.view() as view:
        if (files := call.service.directory.open_files(view)) is None or _may_not_know_names(call, view):
            return {}
        if not index.count_behind(view):
            return {account: index.names[account] for account in accounts if account in index.names}
        found = {account: files.find_details(account) for account in set(accounts)}
    return {account: details.name for account, details in found.items() if details is not None}


def _may_not_know_names(call: Call, view: View) -> bool:
    """Return whether the caller is an auditor whose engagements do not include the scope `names`."""
    if call.caller.proof is None or not call.caller.is_by_office:
        return False
    reader = call.caller.proof.address
    scopes = [
        terms.scope & Scope.NAMES for _, terms in list_holding(call.facts.registry, view, reader, call.now())
    ]
    return bool(scopes) and not any(scopes)


def find_phones(call: Call, accounts: Iterable[Address]) -> dict[Address, str]:
    """Return the main phone numbers of those accounts that have one here; none without a directory."""
    with call.view() as view:
        files = call.service.directory.open_files(view)
        found = {} if files is None else {one: files.find_contacts(one).phones for one in set(accounts)}
    return {account: phones[0] for account, phones in found.items() if phones}


def find_description(call: Call, digest: bytes, *, of_finding: bool = False) -> Document | None:
    """Return the note, or the attachment without its data, that an action names; None if it is not here."""
    item = find_item(call, digest, of_finding=of_finding)
    return None if item is None else item.read_body(Document)


def find_item(call: Call, digest: bytes, *, of_finding: bool = False) -> Item | None:
    """Return the item of a note or an attachment; None if it is not here.

    Args:
        of_finding: return only the text of an audit finding, which is otherwise withheld. It has readers of
            its own, and any officer can name its digest in an action.
    """
    with call.view() as view:
        files, entry = call.service.directory.open_files(view), find_document(view, digest)
        item = None if files is None or entry is None else files.read_item(entry)
    document = None if item is None else item.read_body(Document)
    return item if document and (document.topic == FINDING_TOPIC) == of_finding else None


def find_text(call: Call, digest: bytes) -> str | None:
    """Return the text of the note that an action names by its digest, or None if there is none here."""
    document = find_description(call, digest)
    return (document.text or None) if document else None


@contextmanager
def open_files(call: Call) -> Iterator[Files]:
    """Open the files at the height of a call; nothing may be awaited meanwhile.

    Raises:
        RpcFailure: `UNAVAILABLE`.
    """
    directory = call.service.directory
    with call.view() as view:
        if (files := directory.open_files(view)) is None:
            raise RpcFailure("directory.loading" if directory.is_starting(view) else "directory.not_here")
        yield files


async def load_index(call: Call) -> SearchIndex:
    """Return the index once it has every change up to the height of a call; it is empty without a directory.

    Raises:
        RpcFailure: directory.loading.
    """
    directory = call.service.directory
    await directory.refresh()
    with call.view() as view:
        if directory.is_starting(view):
            raise RpcFailure("directory.loading")
        if directory.find_vault(view) is None:
            return SearchIndex()
        if directory.index.count_behind(view) > FILES_BEHIND_MAX:
            raise RpcFailure("directory.loading")
    while directory.follow():
        await call.work.turn()
    return directory.index
