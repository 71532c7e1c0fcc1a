"""RPC methods for the reports of `coopd export`: a page on screen, or the whole as a workbook."""

import asyncio
import base64
import datetime
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from functools import partial
from typing import Annotated, Any, Final, Literal, TypeAlias

import msgspec

from node.backoffice.accounting.class_entries import tabulate_class
from node.backoffice.accounting.formats import TABLES, write_table
from node.backoffice.accounting.screen_tables import AccountCell, ShownCell, ShownTable, show_table
from node.backoffice.accounting.source import Options, Source, open_source
from node.client.exports.class_names import name_class
from node.client.exports.report_table import Figure, Table
from node.common.i18n.message import Translator, _
from node.common.journal.model import Days
from node.common.rpc_errors import RpcFailure
from node.gateway.directory_access import load_index
from node.gateway.dispatch import Method
from node.gateway.method_access import Access
from node.gateway.methods.books import Day, parse_day
from node.gateway.methods.param_types import Number
from node.gateway.methods.staff.long_reports import (
    REPORT_ERRORS,
    TICKET_TEXT,
    TicketParams,
    await_report,
    open_books,
)
from node.gateway.permissions import engagements
from node.gateway.permissions.office_reads import log_reading
from node.gateway.permissions.offices import ACCOUNTING, LENDING
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.contracts.assets.records import get_asset
from protocol.contracts.members.records import Member, find_by_account, find_member
from protocol.types import Address

REPORT_MOVES_MAX: Final = 200_000
"""Entries in a journal or a ledger that a gateway makes; `coopd export` has no such limit."""
REPORT_PAGE_ROWS_MAX: Final = 10_000

_SHORT_REPORTS: Final = ("trial-balance", "results", "balance-sheet", "statement")
"""They read totals or one account, and do not wait behind the lists of all members, loans or entries."""

ReportName: TypeAlias = Literal[
    "journal",
    "ledger",
    "trial-balance",
    "results",
    "balance-sheet",
    "posted-later",
    "balances",
    "dormant",
    "guarantor-claims",
    "loans",
    "late-loans",
    "tax",
    "control-accounts",
    "plan",
    "statement",
    "entries",
]


class ReportParams(TicketParams, kw_only=True):
    """A report, and what it is of."""

    report: ReportName
    from_day: Day | None = None
    to_day: Day | None = None
    closed_year: Annotated[int, msgspec.Meta(ge=1970, le=9_999)] | None = None
    member: Number | None = None
    account_class: Annotated[int, msgspec.Meta(ge=1_000, le=9_999)] | None = None


class ReportPageParams(ReportParams, kw_only=True):
    """A report, the order of its rows, and which of them."""

    sort: Annotated[str, msgspec.Meta(max_length=40)] = ""
    is_descending: bool = False
    skip: Annotated[int, msgspec.Meta(ge=0, lt=1 << 31)] = 0
    limit: Annotated[int, msgspec.Meta(ge=1, le=REPORT_PAGE_ROWS_MAX)] = 50
    headings: bool = False


class ReportFileParams(ReportParams, kw_only=True):
    """A report, and whether it has members' names."""

    names: bool = False
    headings: bool = False


class LoanBookPageParams(ReportPageParams, kw_only=True):
    """The same for the one report that lending staff read too."""

    report: Literal["loans"] = "loans"


class LoanBookFileParams(ReportFileParams, kw_only=True):
    """The loan book, and whether it has members' names."""

    report: Literal["loans"] = "loans"


class ReportColumn(Form):
    """A column. Its `kind` is text, code, number, amount, percent, day, person or account."""

    key: str
    heading: str
    kind: str


_JsonCell: TypeAlias = str | int | AccountCell | None


class ReportRemark(Form):
    """A line below a report, with or without an amount."""

    text: str
    amount: str | None


class ReportTable(Form):
    """Some of the `total` rows of a report of the books at a `time`, and its last line if that is a total.

    Amounts are minor units, percentages are basis points, and a person is a member number. With `headings`,
    `styles` says of each row whether it is a heading, an account, a part of one or a total.
    """

    title: str
    time: int
    first_day: int | None
    last_day: int
    columns: list[ReportColumn]
    rows: list[list[_JsonCell]]
    foot: list[_JsonCell] | None
    total: int
    styles: list[str]
    remarks: list[ReportRemark]


class ReportPage(Form):
    """A page, or null while the report is being made."""

    ticket: int
    table: ReportTable | None


class ReportFile(Form):
    """A workbook in base64, or null while it is being made."""

    ticket: int
    content: str | None


async def get_report(call: Call, params: ReportPageParams) -> ReportPage:
    """Return a page of a report."""
    options, days = _read_options(call, params), _read_days(params)

    def make() -> ShownTable:
        with _open(call, days, options) as source:
            return show_table(source, _find_table(params)(source))

    ticket, table = await await_report(
        call, params, ("screen", *_identify(params)), make, is_short=params.report in _SHORT_REPORTS
    )
    if table is None:
        return ReportPage(ticket, None)
    ordered = await asyncio.to_thread(table.sort, params.sort, is_descending=params.is_descending)
    rows, code = ordered[params.skip : params.skip + params.limit], params.account_class
    page = ReportTable.of(
        table,
        title=table.title if code is None else f"{code} {name_class(code, Translator(call.language))}",
        columns=[ReportColumn.of(one) for one in table.columns],
        rows=list(map(_write_row, rows)),
        foot=None if table.foot is None else _write_row(table.foot),
        total=len(table.rows),
        styles=list(table.styles[params.skip : params.skip + params.limit]),
        remarks=[
            ReportRemark(text, None if figure is None else str(figure.minor))
            for text, figure in table.remarks
        ],
    )
    await log_reading(call, "staff_getReport", filter(None, (params.member, *table.list_members(rows))))
    return ReportPage(ticket, page)


async def export_report(call: Call, params: ReportFileParams) -> ReportFile:
    """Return a report as the workbook that `coopd export xlsx` writes."""
    options, days = _read_options(call, params), _read_days(params)
    names, named = (await load_index(call)).names if params.names else {}, set[Address]()

    def find_name(member: Member) -> str:
        named.add(member.account)
        return names.get(member.account, "")

    def make() -> tuple[str, list[int]]:
        with _open(call, days, replace(options, find_name=find_name)) as source:
            content = write_table(_find_table(params), "xlsx", source).content
            members = [params.member, *[find_by_account(source.books.view, one) for one in named]]
        assert isinstance(content, bytes), "it is a workbook"
        return base64.b64encode(content).decode(), list(filter(None, members))

    ticket, made = await await_report(
        call,
        params,
        ("file", params.names, *_identify(params)),
        make,
        is_short=params.report in _SHORT_REPORTS,
    )
    if made is None:
        return ReportFile(ticket, None)
    await log_reading(call, "staff_exportReport", made[1])
    return ReportFile(ticket, made[0])


def _identify(params: ReportPageParams | ReportFileParams) -> tuple[object, ...]:
    return (
        params.report,
        params.from_day,
        params.to_day,
        params.closed_year,
        params.member,
        params.account_class,
        params.headings,
    )


def _find_table(params: ReportPageParams | ReportFileParams) -> Callable[[Source], Table]:
    return TABLES.get(params.report) or partial(tabulate_class, class_=params.account_class or 0)


@contextmanager
def _open(call: Call, days: Days, options: Options) -> Iterator[Source]:
    with open_source(call.store, Translator(call.language), lambda __: days, options) as source:
        yield source


def _read_days(params: ReportPageParams | ReportFileParams) -> Days:
    first, last = (None if day is None else parse_day(day) for day in (params.from_day, params.to_day))
    if first and last and first > last:
        why = _("the first day is after the last day")
        raise RpcFailure("report.refused", detail=why)
    return Days.between(first, last)


def _read_options(call: Call, params: ReportPageParams | ReportFileParams) -> Options:
    """Return the options of a report whose members go by their own numbers."""
    takes = {"member": "statement", "account_class": "entries"}
    is_wrong = any((getattr(params, name) is None) == (params.report == one) for name, one in takes.items())
    if is_wrong or (
        params.closed_year and (params.report != "trial-balance" or params.from_day or params.to_day)
    ):
        detail = _(
            "`member` goes with the report statement, `accountClass` with entries, and `closedYear` with a "
            "trial-balance without days"
        )
        raise RpcFailure("rpc.bad_params", detail=detail)
    with open_books(call, params.asset) as books:
        member = None if params.member is None else find_member(books.view, params.member)
        if params.member and member is None:
            raise RpcFailure("report.refused", detail=_("there is no member {n}", n=params.member))
        return Options(
            call.service.home,
            get_asset(books.view, params.asset).symbol,
            find_name=lambda __: "",
            account="" if member is None else call.name(member.account),
            year=params.closed_year or 0,
            post_closing=params.closed_year is not None,
            moves_max=REPORT_MOVES_MAX,
            pulse=call.service.report_worker.pulse,
            headings=params.headings,
            vault=call.service.directory.find_vault(books.view),
        )


def _write_row(row: Sequence[ShownCell]) -> list[_JsonCell]:
    return [
        str(cell.minor)
        if isinstance(cell, Figure)
        else str(cell)
        if isinstance(cell, datetime.date)
        else cell
        for cell in row
    ]


_TEXTS: Final = {
    **TICKET_TEXT,
    "report": "as in coopd export, or entries: those behind a line of the trial balance",
    "closedYear": "a business year, for its trial balance after the closing entries",
    "headings": "whether the income statement and the balance sheet have headings and named totals",
    "member": "whose current account a statement is of",
    "accountClass": "the general ledger account of the entries, such as 1010",
}
_PAGE, _FILE = (
    Method(
        "staff_getReport",
        ReportPageParams,
        ReportPage,
        "A page of an accounting report. It is logged.",
        get_report,
        (*REPORT_ERRORS, "reader.no_log"),
        access=Access(offices=ACCOUNTING, auditor=engagements.REPORT),
        param_texts={
            **_TEXTS,
            "sort": "key of a column; the report's own order when left out",
            "isDescending": "whether the largest value comes first",
            "skip": "how many rows to leave out",
            "limit": "most rows in the answer",
        },
    ),
    Method(
        "staff_exportReport",
        ReportFileParams,
        ReportFile,
        "An accounting report as an xlsx workbook. It is logged.",
        export_report,
        (*REPORT_ERRORS, "directory.loading", "reader.no_log"),
        access=Access(offices=ACCOUNTING, auditor=engagements.REPORT_EXPORT),
        param_texts={**_TEXTS, "names": "whether to add members' names from the directory"},
    ),
)
_LOAN_READERS: Final = tuple(dict.fromkeys((*LENDING, *ACCOUNTING)))
METHODS: tuple[Method[Any], ...] = (
    _PAGE,
    _FILE,
    replace(
        _PAGE,
        name="staff_getLoanBook",
        params=LoanBookPageParams,
        summary="A page of the loan book of a day. It is logged.",
        access=Access(offices=_LOAN_READERS, auditor=engagements.REPORT),
    ),
    replace(
        _FILE,
        name="staff_exportLoanBook",
        params=LoanBookFileParams,
        summary="The loan book of a day as an xlsx workbook. It is logged.",
        access=Access(offices=_LOAN_READERS, auditor=engagements.REPORT_EXPORT),
    ),
)
