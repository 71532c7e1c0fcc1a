"""The files of the member directory, as `members` sees them: a retention period begins when a member leaves.

The contract `directory` owns the table. Looking for a file that does not exist counts no gas, so a chain
without that contract replays as before.
"""

from typing import Annotated, Final

from protocol.types import Address, ContractId
from protocol.vm.keys import data_key, uint_key
from protocol.vm.records import Record, replace
from protocol.vm.tables import Index, Table
from protocol.vm.values import Time, Uint32, Uint48
from protocol.vm.view import View

DIRECTORY_ID: Final = ContractId(36)


class File(Record):
    """The accounts about which the directory holds something, or once did."""

    revision: Annotated[Uint48, "of the directory, when the entries of this file last changed"]
    retained_from: Annotated[Time, "when the membership ended, or else when the file was opened"]
    former_member: Annotated[Uint32, "number of the membership that ended; 0: none has"] = 0
    notes: Uint32 = 0
    attachments: Uint32 = 0
    erased: Annotated[Time, "of the last erasure; 0: there was none"] = 0


BY_REVISION: Final = Index(2, "by_revision", (uint_key("revision", 48),), lambda _, file: (file.revision,))
FILES: Final = Table(DIRECTORY_ID, 1, "file", (data_key("account", 20),), File, (BY_REVISION,))


def begin_retention(view: View, account: Address, member: int, time: int) -> None:
    """Record in an account's file, if it has one, that its membership has ended."""
    key = FILES.key(account)
    if (file := FILES.peek(view, key)) is not None:
        FILES.put(view, key, replace(file, retained_from=time, former_member=member))
