"""The RPC method by which a supervisor or an auditor compares a period with their own download."""

from typing import Any, Final

from node.backoffice.bank.audit import PeriodComparison, compare_period
from node.backoffice.bank.payer_notes import PayerNotes
from node.gateway.directory_access import load_index
from node.gateway.dispatch import Method, Scope
from node.gateway.method_access import Access
from node.gateway.methods.due import make_moment
from node.gateway.methods.param_types import HeightParam
from node.gateway.methods.staff.bank_forms import (
    AccountNumber,
    DayNumber,
    DownloadedEntry,
    EntryDiscrepancy,
    Offset,
    open_payers,
    write_discrepancy,
)
from node.gateway.methods.staff.bank_statements import (
    FILE_ERRORS,
    FILE_TEXTS,
    LINES_MAX,
    FilesParams,
    open_download,
)
from node.gateway.methods.staff.long_reports import REPORT_WAIT_SECONDS
from node.gateway.permissions import engagements
from node.gateway.permissions.offices import BANKING
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.contracts.bank.records import get_linked
from protocol.vm.view import View


class StatementComparisonParams(FilesParams, kw_only=True):
    """An account, and uploaded files with the period for which they were downloaded."""

    account: AccountNumber
    since: DayNumber | None = None
    until: DayNumber | None = None
    posted_since: DayNumber | None = None
    ticket: HeightParam | None = None
    offset: Offset = 0


class ComparedPeriod(Form):
    """The books beside a download. `unposted` are entries that only the bank has.

    Each list has up to 500 rows from the offset, and both balances are those at the end of the last day.
    """

    account: int
    asset: int
    first_day: int
    last_day: int
    agrees: bool
    known: int
    bank: str
    books: str
    warnings: list[str]
    discrepancy_count: int
    discrepancies: list[EntryDiscrepancy]
    unposted_count: int
    unposted: list[DownloadedEntry]


class StatementComparison(Form):
    """A comparison, or null while it is being made."""

    ticket: int
    comparison: ComparedPeriod | None


async def compare_statement(call: Call, params: StatementComparisonParams) -> StatementComparison:
    """Compare the books with uploaded files in both directions."""
    index, account = await load_index(call), params.account
    # The stored options are the choice of the officers whose work is being checked.
    files_name, read_download = open_download(call, params, account, params.since, uses_stored=False)

    def make() -> PeriodComparison:
        download = read_download()
        with call.store.view() as state:
            view = View(state)
            payers, notes = (
                open_payers(call, view, index),
                PayerNotes(call.service.directory.open_files(view)),
            )
            today = make_moment(call, view).today
            days = (params.since, params.until, params.posted_since)
            return compare_period(view, account, download, payers, notes, today, *days)

    ticket = call.height if params.ticket is None else min(params.ticket, call.height)
    name = ("statement comparison", files_name, params.until, params.posted_since, ticket)
    found = await call.service.report_worker.make_report(name, make, REPORT_WAIT_SECONDS)
    if found is None:
        return StatementComparison(ticket, None)
    page = slice(params.offset, params.offset + LINES_MAX)
    with call.view() as view:
        written = ComparedPeriod.of(
            found,
            account=account,
            asset=get_linked(view, account).terms.asset,
            warnings=[one.render(call.language) for one in found.warnings],
            discrepancy_count=len(found.discrepancies),
            discrepancies=[write_discrepancy(call, view, account, one) for one in found.discrepancies[page]],
            unposted_count=len(found.unposted),
            unposted=list(map(DownloadedEntry.of, found.unposted[page])),
        )
    return StatementComparison(ticket, written)


_TEXTS: Final = {
    "postedSince": "warn of entries that were posted from this day on, and are dated before the files",
    "offset": "of the first row of each list",
    "dates": "the order of day and month, where the file leaves it open",
    "columns": "what each column of a table holds, as for coop bank read",
}
METHODS: tuple[Method[Any], ...] = (
    Method(
        "bank_compareStatement",
        StatementComparisonParams,
        StatementComparison,
        "The entries on which the books and uploaded files disagree, for any period. It changes nothing.",
        compare_statement,
        FILE_ERRORS,
        Scope.SUBMIT,
        FILE_TEXTS | _TEXTS,
        access=Access(offices=BANKING, auditor=engagements.BANK_PERIOD),
    ),
)
