"""The contract directory: its tables, methods, queries, events and errors."""

from typing import Final

from protocol.contracts.directory import erasure, methods
from protocol.contracts.directory.entries import FileChanged, find_file, get_retention_days
from protocol.contracts.directory.errors import DirectoryError
from protocol.contracts.directory.records import COUNTER, DOCUMENTS, ENTRIES, ID, RETENTION, RetentionDays
from protocol.contracts.directory_files import FILES, File
from protocol.types import Address
from protocol.vm.context import QueryContext
from protocol.vm.contract import Contract
from protocol.vm.declare import query
from protocol.vm.events import event_types


@query(ID)
def query_file(ctx: QueryContext, account: Address) -> File | None:
    """Return what the chain knows of an account's file in the member directory."""
    return find_file(ctx.view, account)


@query(ID)
def query_retention(ctx: QueryContext) -> RetentionDays:
    """Return for how many days a file is kept after its membership has ended."""
    return get_retention_days(ctx.view)


CONTRACT: Final = Contract(
    ID,
    "directory",
    layer=5,
    version=1,
    doc="Commitments to the personal data, notes and attachments that the directory nodes hold, and their "
    "erasure.",
    tables=(FILES, ENTRIES, DOCUMENTS, COUNTER, RETENTION),
    methods=(
        methods.add_record,
        methods.set_record,
        methods.set_identity,
        methods.propose_contacts,
        methods.set_contacts,
        methods.set_own_entry,
        methods.attach,
        methods.detach,
        methods.set_pepper,
        erasure.erase,
        erasure.set_retention,
    ),
    queries=(query_file, query_retention),
    events=event_types(FileChanged, erasure.FileErased),
    errors=DirectoryError.types(),
)
