"""The retention period, and the erasure of a file once it has passed."""

from protocol.contracts.auth import REGISTRAR
from protocol.contracts.controls.officers import Officers
from protocol.contracts.directory.entries import (
    compute_keep_until,
    find_file,
    get_retention_days,
    put_file,
    walk_entries,
)
from protocol.contracts.directory.errors import DirectoryError
from protocol.contracts.directory.records import (
    COOP,
    DOCUMENT_KINDS,
    DOCUMENTS,
    ENTRIES,
    ID,
    RETENTION,
    Retention,
    RetentionDays,
)
from protocol.contracts.members.methods import set_rules
from protocol.contracts.members.records import find_by_account
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import GOV, Role
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.records import replace


@event(ID, 2, zh="{account}的档案已销毁")
class FileErased(EventRecord):
    """A person's record, notes and attachments were erased from the member directory."""

    account: Address


@method(ID, 10, Role(REGISTRAR), gas=400, zh="销毁{account}的档案、备注和附件")
def erase(ctx: Context, account: Address) -> bool:
    """Erase the record, notes and attachments of somebody who has left, after the retention period."""
    view, now = ctx.view, ctx.environment.time
    file, entries = find_file(view, account), list(walk_entries(view, account))
    if file is None or not entries or account == COOP:
        fail(DirectoryError.NO_FILE, "directory.record")
    if find_by_account(view, account) is not None or Officers(view).is_officer(account):
        fail(DirectoryError.IN_USE, "directory.in_use")
    if now <= (keep_until := compute_keep_until(file, get_retention_days(view))):
        fail(DirectoryError.RETAINED, "directory.keep_until", keep_until, now)
    for entry in entries:
        ENTRIES.delete(view, ENTRIES.key(account, entry.kind, entry.commitment))
        if entry.kind in DOCUMENT_KINDS:
            DOCUMENTS.delete(view, DOCUMENTS.key(entry.commitment))
    put_file(view, account, replace(file, notes=0, attachments=0, erased=now))
    ctx.emit(FileErased(account))
    return True


@method(ID, 11, GOV, gas=20, voted_like=set_rules, zh="规定社员退社后档案保存{days}")
def set_retention(ctx: Context, days: RetentionDays) -> bool:
    """Set for how many days a person's file is kept after their membership has ended."""
    RETENTION.put(ctx.view, RETENTION.key(), Retention(days))
    return True
