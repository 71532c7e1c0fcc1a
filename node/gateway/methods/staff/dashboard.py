"""RPC methods of the dashboard: the key figures, and the exposures behind the indicators."""

from contextlib import suppress
from typing import Any, Final

from node.backoffice.accounting.checklist import count_unassigned
from node.backoffice.accounting.key_figures import read_key_figures
from node.backoffice.accounting.month_end import MonthEnd, check_month
from node.backoffice.accounting.tills import Till, list_tills
from node.backoffice.controls.review import list_sums
from node.backoffice.risk.day_balances import Books
from node.backoffice.risk.forms import AlarmForm, IndicatorForm, list_alarms, list_indicators
from node.backoffice.risk.tables import tabulate_indicators
from node.common.errors import OperationError
from node.common.i18n.message import Translator
from node.gateway.dispatch import Method
from node.gateway.method_access import Access, Log
from node.gateway.methods.due import make_moment
from node.gateway.methods.officers import AssetParams
from node.gateway.methods.staff.long_reports import (
    BOOKS_ERRORS,
    REPORT_ERRORS,
    TICKET_TEXT,
    TicketParams,
    await_report,
    open_books,
)
from node.gateway.permissions.office_reads import log_reading
from node.gateway.permissions.offices import ACCOUNTING
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.contracts.assets.records import get_asset
from protocol.contracts.audit.records import FINDINGS, UNSETTLED, FindingState
from protocol.contracts.voting import records as voting
from protocol.vm.view import View

INDICATORS_WAIT_SECONDS: Final = 0.5
"""After it the dashboard has the indicators of an earlier block, or none yet."""


class MonthBalances(Form):
    """Savings and loans at the end of the month that ends on a day."""

    last_day: int
    savings: str
    loans: str


class TillStatus(Form):
    """A till, which is open, counted (its count waits as `request`) or closed.

    `difference` is that of the count, negative for a shortage. `pending` awaits a second count. `owed` is
    what the teller owes for all shortages, and `reportedShort` is one that no second officer has confirmed.
    """

    teller: str
    cash: str
    pending: str
    state: str
    difference: str
    request: int
    moved_day: int | None
    owed: str
    reported_short: str


class MonthCheck(Form):
    """A check, and how many items or what amount is left to deal with."""

    kind: str
    left: str


class MonthChecklist(Form):
    """The checks of the month that ends on a day."""

    last_day: int
    checks: list[MonthCheck]


class OpenVote(Form):
    """A proposal on which members can vote until `ends`."""

    proposal: int
    title: str
    ends: int


class Dashboard(Form):
    """The state of a co-op. `indicators` is empty until this gateway has first calculated them.

    `findingsDue` has the deadline of each finding that awaits an answer. `isReviewDue` says that a sum of
    the officers' limits is nearly used up. `unassigned` counts the bank entries that wait in suspense.
    """

    members: int
    members_before: int | None
    loans: int
    months: list[MonthBalances]
    tills: list[TillStatus]
    month_end: MonthChecklist
    findings_due: list[int]
    votes: list[OpenVote]
    indicators: list[IndicatorForm]
    alarms: list[AlarmForm]
    is_review_due: bool
    unassigned: int


class Exposures(Form):
    """The tables of `coopd indicators --private --json`; null while they are being made."""

    ticket: int
    tables: dict[str, Any] | None


async def get_dashboard(call: Call, params: AssetParams) -> Dashboard:
    """Read the dashboard. Its cost depends on the tills and on what is open, and not on the members."""
    with open_books(call, params.asset) as books:
        form = _read_dashboard(call, books, params.asset)
    with suppress(OperationError):  # A node without the journal has no indicators.
        look = await call.service.report_worker.latest(INDICATORS_WAIT_SECONDS)
        for (asset, currency), watch in look.watches.items() if look else ():
            if asset == params.asset:
                form.indicators = list_indicators(asset, currency, watch, call.language, is_private=True)
                form.alarms = list_alarms(asset, currency, watch, call.language)
    return form


def _read_dashboard(call: Call, books: Books, asset: int) -> Dashboard:
    figures, tills = read_key_figures(books, asset), list_tills(books, make_moment(call, books.view), asset)
    return Dashboard.of(
        figures,
        months=[MonthBalances.of(one) for one in figures.months],
        tills=[write_till(call, one) for one in tills],
        month_end=write_month_end(check_month(books, asset, tills)),
        findings_due=_list_findings_due(books.view),
        votes=_list_votes(books.view),
        indicators=[],
        alarms=[],
        is_review_due=any(one.is_due for one in list_sums(books.view)),
        unassigned=count_unassigned(books.view, asset, books.last_day),
    )


def write_till(call: Call, till: Till) -> TillStatus:
    """Return a till as JSON has it."""
    return TillStatus.of(till, teller=call.name(till.teller))


def write_month_end(month: MonthEnd) -> MonthChecklist:
    """Return a month's checks as JSON has them."""
    return MonthChecklist(month.last_day, [MonthCheck.of(one) for one in month.checks])


def _list_findings_due(view: View) -> list[int]:
    rows = (FINDINGS.get(view, FINDINGS.key(number)) for _, number in FINDINGS.scan_index(view, UNSETTLED))
    return [row.due for row in rows if row is not None and row.state == FindingState.OPEN]


def _list_votes(view: View) -> list[OpenVote]:
    numbers = [n for _, n in voting.PROPOSALS.scan_index(view, voting.BY_STATE, voting.ProposalState.OPEN)]
    return [OpenVote.of(voting.get_proposal(view, number), proposal=number) for number in numbers]


async def get_exposures(call: Call, params: TicketParams) -> Exposures:
    """Tabulate large borrowers, loans to officers, maturities and overdue loans."""
    with open_books(call, params.asset) as books:
        symbol = get_asset(books.view, params.asset).symbol

    def tabulate() -> dict[str, Any]:
        tr = Translator(call.language)
        tables = tabulate_indicators(call.store, call.service.home, "", tr, is_private=True)
        return next(one.value for one in tables if one.value["currency"] == symbol)

    ticket, tables = await await_report(call, params, "exposures", tabulate)
    if tables is not None:
        await log_reading(call, "staff_getExposures", [int(one["member"]) for one in tables["large"]])
    return Exposures(ticket, tables)


METHODS: tuple[Method[Any], ...] = (
    Method(
        "staff_getDashboard",
        AssetParams,
        Dashboard,
        "Key figures, indicators, tills and the month's checks.",
        get_dashboard,
        BOOKS_ERRORS,
        access=Access(offices=ACCOUNTING, log=Log.NEVER),
    ),
    Method(
        "staff_getExposures",
        TicketParams,
        Exposures,
        "Large borrowers, loans to officers, amounts falling due, and loans by days overdue.",
        get_exposures,
        REPORT_ERRORS,
        access=Access(offices=ACCOUNTING),
        param_texts=TICKET_TEXT,
    ),
)
