"""The member directory as a client reads and changes it. Records are JSON, as the gateway writes them."""

import time
from collections.abc import Callable, Mapping
from typing import Any, Final

from node.client.approvals import Officer, make_request
from node.client.directory_calls import read_calls
from node.client.json_values import camel, from_hex
from node.client.reader import Reader
from node.common.failure import Exit, Failure, slug_of
from node.common.i18n.message import Message, _
from protocol.codec import Value
from protocol.contracts.directory.methods import set_own_entry
from protocol.contracts.directory.records import EntryKind
from protocol.types import Address

DETAILS: Final = ("name", "id_type", "id_number", "born", "address", "next_of_kin", "old_number", "branch")
CONTACTS: Final = ("phones", "email", "accounts")
_START_POLLS: Final = 40
_POLL_SECONDS: Final = 0.25
_ABSENT: Final = ("directory.not_here", "rpc.no_method", "rpc.not_yours")
"""Refusals that mean that there is no directory for this caller here; an older gateway lacks the methods."""


def call_if_there(reader: Reader | Officer, method: str, *absent: str, **params: Any) -> Any:
    """Call a method of the directory; None if this gateway has none, or refuses with one of `absent`."""
    try:
        return reader.call(method, **params)
    except Failure as failure:
        if slug_of(failure) not in (*_ABSENT, *absent):
            raise
        return None


def wait_for_status(fetch: Callable[[], dict[str, Any] | None]) -> dict[str, Any]:
    """Return the directory's status, giving a node that has just started a moment to begin serving it."""
    for __ in range(_START_POLLS):
        status = fetch() or {"isAdopted": False, "isHere": False}
        if not status["isHere"] or status["isServing"]:
            break
        time.sleep(_POLL_SECONDS)
    return status


def is_served(officer: Reader) -> bool:
    """Return whether the gateway of an officer holds the directory."""
    return bool(
        wait_for_status(lambda: call_if_there(officer, "directory_getStatus", "directory.loading"))["isHere"]
    )


def fetch_record(reader: Reader, who: int | Address) -> dict[str, Any]:
    """Return the record of a member number or an account.

    Raises:
        Failure: directory.not_here.
    """
    record = dict(
        reader.call("directory_getRecord", **{"member" if isinstance(who, int) else "account": who})
    )
    if record["state"] == "unavailable":
        raise refuse_absent()
    return record


def refuse_absent() -> Failure:
    """Return the failure of a gateway that does not hold the directory."""
    return Failure(
        _("This node does not serve the member directory."),
        _("the co-op has none, or other nodes hold it."),
        _("see which nodes hold it: coop directory"),
        "directory.not_here",
    )


def read_upload(account: Officer, upload: Mapping[str, Any]) -> list[Value]:
    """Return the calls that make an upload count, with those that need approval filed as a request."""
    hrp = account.context.profile.chain().hrp
    calls, requested = read_calls(upload["calls"], hrp), read_calls(upload["request"], hrp)
    return [*calls, make_request(account, requested)] if requested else calls


def upload_change(
    registrar: Reader, who: int | Address, changes: Mapping[str, Any], *, confirms_contacts: bool = False
) -> dict[str, Any]:
    """Upload a record with some fields changed, or a first one, as `directory_putRecord` answers.

    Raises:
        Failure: directory.field, directory.unchanged, and the gateway's refusals.
    """
    if unknown := sorted(changes.keys() - {*DETAILS, *CONTACTS}):
        why = _("a record has no field {name}.", name=unknown[0])
        raise _not_changed(
            why, _("use one of these: {names}", names=", ".join((*DETAILS, *CONTACTS))), "directory.field"
        )
    record = fetch_record(registrar, who)
    if record["state"] == "missing" and "name" not in changes:
        why = _("this node lacks the present record.")
        do = _("wait until it has been fetched, or enter all of it again")
        raise _not_changed(why, do, "directory.field")
    details, contacts = (
        {**(record[part] or empty), **{camel(name): changes[name] for name in names if name in changes}}
        for part, names, empty in (
            ("details", DETAILS, {"name": ""}),
            ("contacts", CONTACTS, dict[str, Any]()),
        )
    )
    previous = {"previous": record["commitment"], "previousContacts": record["contactsCommitment"]}
    confirming = {"confirmsContacts": True} if confirms_contacts else {}
    upload = registrar.call(
        "directory_putRecord",
        account=record["account"],
        details=details,
        contacts=contacts,
        **previous,
        **confirming,
    )
    if not upload["calls"] and not upload["request"]:
        why = _("the record already has these values.")
        raise _not_changed(why, _("see it with: coop directory show"), "directory.unchanged")
    return dict(upload)


def _not_changed(why: Message, do: Message, slug: str) -> Failure:
    return Failure(_("The record was not changed."), why, do, slug, Exit.USAGE)


def fetch_nominees(reader: Reader | Officer, account: Address) -> dict[str, Any] | None:
    """Return the entry with an account's list of nominees, or None if the directory here has none."""
    entry: dict[str, Any] | None = call_if_there(
        reader, "directory_getOwnEntry", account=account, kind="nominees"
    )
    return entry


def upload_nominees(member: Officer, content: str | None) -> list[Value]:
    """Return the calls that keep a member's list in the directory or, for None, remove it.

    There are none if this gateway has no directory, or the member has no record in it.
    """
    if content is not None:
        upload = call_if_there(
            member, "directory_putOwnEntry", "directory.no_file", kind="nominees", content=content
        )
        return [] if upload is None else read_upload(member, upload)
    if (entry := fetch_nominees(member, member.address)) is None:
        return []
    return [
        set_own_entry.instruction(member.address, EntryKind.NOMINEES, from_hex(entry["commitment"]), None)
    ]
