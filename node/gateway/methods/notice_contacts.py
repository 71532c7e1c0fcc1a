"""The RPC method by which a notifier follows the contact details in the member directory."""

from itertools import islice
from typing import Annotated, Any, Final

import msgspec
from msgspec.structs import replace

from node.backoffice.directory.details import Contacts
from node.backoffice.directory.reading import Current, Files, find_member_number
from node.backoffice.reminders.account import get_key_version
from node.backoffice.reminders.reminder import ACCOUNTS_MAX
from node.client.json_values import to_hex
from node.gateway.directory_access import UNAVAILABLE, open_files
from node.gateway.dispatch import Method
from node.gateway.methods.param_types import Params
from node.gateway.permissions.common import TOKEN_ONLY
from node.gateway.permissions.office_reads import log_reading
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.contracts import auth
from protocol.contracts.directory.entries import find_entry, find_file, walk_changed
from protocol.contracts.directory.records import COOP, EntryKind
from protocol.contracts.members.records import MemberStatus, find_by_account, get_member
from protocol.types import Address
from protocol.vm.view import View


class ContactsParams(Params):
    """The revision of the directory that the caller has reached."""

    after: Annotated[int, msgspec.Meta(ge=0, lt=1 << 48)] = 0


class ContactChange(Form):
    """A change of contact details that was proposed or made, and the details that it replaces."""

    commitment: str
    time: int
    old: Contacts


class AccountContacts(Form):
    """The contact details of an account: empty once it has left, and nil while this node lacks them."""

    account: str
    key_version: int
    contacts: Contacts | None
    is_erased: bool
    changes: list[ContactChange]


class ContactsPage(Form):
    """Files that have changed, and the revision of the last."""

    revision: int
    items: list[AccountContacts]


_GONE: Final = (MemberStatus.DECEASED, MemberStatus.EXPELLED)


def _is_current(view: View, account: Address) -> bool:
    if (number := find_by_account(view, account)) is not None:
        return get_member(view, number).status not in _GONE
    return bool(auth.list_roles(view, account))


def _describe_change(files: Files, account: Address, kind: int, version: Current[Contacts]) -> ContactChange:
    """Return a version's own change. Its history has the newest value of each field first."""
    entry, old = find_entry(files.view, account, kind), version.value
    assert entry is not None and old is not None, "the version has been read"
    own = [one for one in version.changes if (one.author, one.time) == (entry.author, entry.time)]
    for change in own:
        value = tuple(filter(None, change.old.split(", "))) if change.field == "phones" else change.old
        old = replace(old, **{change.field: value})
    return ContactChange(to_hex(version.commitment), entry.time, old)


def _describe(call: Call, files: Files, account: Address) -> AccountContacts:
    view, kinds = files.view, (EntryKind.CONTACTS, EntryKind.PROPOSED_CONTACTS)
    versions = {kind: one for kind in kinds if (one := files.read_contacts(account, kind)) is not None}
    current, file = versions.get(EntryKind.CONTACTS), find_file(view, account)
    contacts = current.value if current and _is_current(view, account) else Contacts()
    return AccountContacts(
        call.name(account),
        get_key_version(view, account),
        None if any(one.value is None for one in versions.values()) else contacts,
        current is None and file is not None and file.erased > 0 and not _is_current(view, account),
        [_describe_change(files, account, kind, one) for kind, one in versions.items() if one.changes],
    )


async def list_contacts(call: Call, params: ContactsParams) -> ContactsPage:
    """List the contact details in the next files that have changed."""
    with open_files(call) as files:
        changed = list(islice(walk_changed(files.view, params.after), ACCOUNTS_MAX))
        items = [_describe(call, files, account) for _, account in changed if account != COOP]
        members = [find_member_number(files.view, account) for _, account in changed]
    if items:
        await log_reading(call, "notify_listContacts", filter(None, members))
    return ContactsPage(changed[-1][0] if changed else params.after, items)


METHODS: tuple[Method[Any], ...] = (
    Method(
        "notify_listContacts",
        ContactsParams,
        ContactsPage,
        "For a notifier: the contact details in the files of the member directory that have changed.",
        list_contacts,
        (*UNAVAILABLE, "reader.no_log"),
        access=TOKEN_ONLY,
        param_texts={"after": "revision of the last answer"},
    ),
)
