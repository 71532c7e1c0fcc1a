"""RPC methods for payroll check-off: what employers owe, deduction lists, and remittance schedules."""

import asyncio
from base64 import b64encode
from collections.abc import Iterable
from typing import Annotated, Any, Final, Literal, TypeAlias

import msgspec

from node.backoffice.bank.list_files import ListFiles
from node.backoffice.payroll.deduction_list import Asked, list_unmatchable, read_list_page, tabulate_list
from node.backoffice.payroll.progress import Filed, map_pending, walk_unfinished
from node.backoffice.payroll.remittance import FindingKind, Remittance, match_schedule
from node.backoffice.payroll.schedule_file import Deduction, read_schedule
from node.backoffice.payroll.staff_numbers import Employee, find_staff_number
from node.backoffice.payroll.status import MonthState, MonthStatus, list_months, sum_waiting
from node.client.exports.csv import format_table
from node.client.json_values import from_hex, to_hex
from node.client.transactions import Asset
from node.common.amounts import format_amount
from node.common.i18n.message import Translator, _, join_messages
from node.common.journal.model import ExportContext
from node.common.rpc_errors import RpcFailure
from node.common.spreadsheets.sheets import Unreadable
from node.gateway.calls_to_sign import CallToSign, write_call
from node.gateway.directory_access import UNAVAILABLE, load_index, open_files
from node.gateway.dispatch import Method, NoParams
from node.gateway.method_access import Access, Log
from node.gateway.methods.directory import Digest
from node.gateway.methods.param_types import Params
from node.gateway.methods.staff.bank_forms import ColumnNames
from node.gateway.permissions.office_reads import log_reading
from node.gateway.permissions.offices import BANKING
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.codec import Value
from protocol.contracts.assets.records import get_asset
from protocol.contracts.bank.lists import make_list
from protocol.contracts.bank.payroll.schedules import accept_schedule
from protocol.contracts.bank.payroll_records import LISTS, PROGRESS, SCHEDULE_ROWS_MAX, SCHEDULES
from protocol.contracts.bank.records import BATCHES
from protocol.contracts.bank.references import format_reference
from protocol.contracts.controls import requests
from protocol.contracts.controls.records import REQUESTS
from protocol.contracts.mandates import BY_EMPLOYER, EMPLOYER_NUMBER_MAX, EMPLOYERS, MANDATES, find_employer
from protocol.contracts.members.records import get_member
from protocol.params import AMOUNT_MAX
from protocol.vm.view import View

PROBLEMS_SHOWN_MAX: Final = 20
_FILES_AT_ONCE: Final = 100
_RECENT_LISTS: Final = 2
"""A schedule may also name members who are only on so many earlier lists, having ended their mandate."""

EmployerParam: TypeAlias = Annotated[int, msgspec.Meta(ge=1, le=EMPLOYER_NUMBER_MAX)]


class PayrollMonthParams(Params):
    """An employer and a month."""

    employer: EmployerParam
    month: Annotated[int, msgspec.Meta(ge=197_001, le=999_912)]


class PayrollExportParams(PayrollMonthParams):
    """A deduction list, and the format of its file."""

    format: Literal["csv", "xlsx"]


class PayrollScheduleParams(PayrollMonthParams):
    """The employer's file of a month, and what its columns hold if its headings do not say."""

    file: Digest
    columns: ColumnNames | None = None


class PayrollMonth(Form):
    """A month. `deducted` is nil without an approved schedule; `request` is that of one which waits.

    `mayRepeat` warns that the list may ask for instalments that were deducted in an earlier month.
    """

    month: int
    state: MonthState
    rows: int
    asked: str
    root: str
    deducted: str | None
    paid: str
    owed: str
    request: int | None
    may_repeat: bool


class PayrollEmployer(Form):
    """An employer. `waiting` is its money without a schedule; `isBusy`: the chain is paying its money out."""

    employer: int
    name: str
    asset: int
    pay_day: int
    is_open: bool
    reference: str
    mandates: int
    owed: str
    waiting: str
    is_busy: bool
    months: list[PayrollMonth]


class PayrollListFile(Form):
    """A deduction list in base64, and the members on it who have no staff number or share one."""

    content: str
    unmatchable: list[int]


class PayrollFinding(Form):
    """A row that differs from the list. `name` is that of the directory."""

    kind: FindingKind
    member: int | None
    staff_number: str
    name: str
    name_in_file: str
    asked: str
    deducted: str


class PayrollSchedule(Form):
    """A schedule, with `request` to file it, or with `calls` to approve the request `pending`.

    Both are empty if it agrees with the schedule that has been approved.
    """

    asset: int
    rows: int
    total: str
    asked: str
    root: str
    findings: list[PayrollFinding]
    pending: int | None
    calls: list[CallToSign]
    request: list[CallToSign]


def _show_month(one: MonthStatus) -> PayrollMonth:
    made, schedule = one.made, one.schedule
    deducted = None if schedule is None else str(schedule.total)
    paid, owed = (0, 0) if schedule is None else (schedule.paid, schedule.owed)
    listed = (made.rows, str(made.total), to_hex(made.root))
    return PayrollMonth(
        one.month, one.state, *listed, deducted, str(paid), str(owed), one.request, one.may_repeat
    )


async def get_status(call: Call, _params: NoParams) -> list[PayrollEmployer]:
    """List the employers with their months."""
    found = []
    with call.view() as view:
        pending = map_pending(view)
        for key, row in EMPLOYERS.scan(view):
            (number,), terms = EMPLOYERS.parts(key), row.terms
            months = list_months(view, number, pending)
            employer = PayrollEmployer.of(
                terms,
                employer=number,
                is_open=row.is_open,
                reference=format_reference("E", number),
                mandates=sum(1 for __ in MANDATES.scan_index(view, BY_EMPLOYER, number)),
                owed=str(sum(one.schedule.owed for one in months if one.schedule)),
                waiting=str(sum_waiting(view, number)),
                is_busy=PROGRESS.get(view, PROGRESS.key(number)) is not None,
                months=list(map(_show_month, months)),
            )
            found.append(employer)
    return found


def _find_currency(view: View, params: PayrollMonthParams) -> Asset:
    """Return the currency of an employer who has a finished list for the month."""
    employer = find_employer(view, params.employer)
    made = LISTS.get(view, LISTS.key(params.employer, params.month))
    if employer is None or made is None or not made.is_complete:
        raise RpcFailure("bank.no_list", rule="bank.deduction_list", limit="-", actual=params.month)
    asset = get_asset(view, employer.terms.asset)
    return Asset(employer.terms.asset, asset.symbol, asset.decimals)


async def _read_list(call: Call, employer: int, month: int) -> dict[int, Asked]:
    """Return what the list of a month asks, by member; nothing if there is no list."""
    with call.view() as view:
        made = LISTS.get(view, LISTS.key(employer, month))
    asked: dict[int, Asked] = {}
    while made is not None:
        with call.view() as view:
            page = read_list_page(view, employer, month, made.day, next(reversed(asked), 0))
        if not page:
            break
        asked |= page
        await call.work.turn()
    return asked


async def _read_employees(call: Call, employer: int, members: Iterable[int]) -> list[Employee]:
    """Read the staff numbers and names of members, in the order of their numbers."""
    names, numbers, found = (await load_index(call)).names, sorted(set(members)), []
    for first in range(0, max(1, len(numbers)), _FILES_AT_ONCE):
        with open_files(call) as files:
            for member in numbers[first : first + _FILES_AT_ONCE]:
                account = get_member(files.view, member).account
                if (staff_number := find_staff_number(files, account, employer)) is None:
                    raise RpcFailure("payroll.incomplete", member=member)
                found.append(Employee(member, staff_number, names.get(account, "")))
        await call.work.turn()
    return found


async def export_list(call: Call, params: PayrollExportParams) -> PayrollListFile:
    """Write the deduction list of a month for the employer."""
    with call.view() as view:
        decimals = _find_currency(view, params).decimals
    asked = await _read_list(call, params.employer, params.month)
    employees = await _read_employees(call, params.employer, asked)
    await log_reading(call, "payroll_exportList", asked)
    genesis, tr = call.facts.genesis, Translator(call.language)
    place = ExportContext(
        genesis.name, call.facts.hrp, genesis.utc_offset_seconds, {}, call.height, call.now(), tr=tr
    )

    def write() -> bytes:
        table = tabulate_list(params.month, asked, employees, decimals)
        if params.format == "csv":
            text = format_table(table)
            return text.encode("utf-8" if text.isascii() else "utf-8-sig")  # Excel needs the mark
        from node.client.exports.xlsx import write_table  # openpyxl is slow to load

        return write_table(table, place)

    return PayrollListFile(b64encode(await asyncio.to_thread(write)).decode(), list_unmatchable(employees))


def _read_file(data: bytes, currency: Asset, columns: list[str]) -> list[Deduction]:
    try:
        deductions, problems = read_schedule("schedule", data, currency, columns)
    except Unreadable as bad:
        raise RpcFailure("payroll.unreadable", detail=bad.text) from None
    lines = [_("row {row}: {why}", row=row, why=why) for row, why in problems[:PROBLEMS_SHOWN_MAX]]
    if len(problems) > PROBLEMS_SHOWN_MAX:
        lines.append(_("further bad rows: {n:,}", n=len(problems) - PROBLEMS_SHOWN_MAX))
    if sum(one.amount for one in deductions) > AMOUNT_MAX:
        lines.append(
            _("a schedule has at most {n:,} rows, and a total that fits the books", n=SCHEDULE_ROWS_MAX)
        )
    if lines:
        raise RpcFailure("payroll.unreadable", detail=join_messages(lines, "\n"))
    return deductions


async def _match_file(call: Call, params: PayrollScheduleParams, currency: Asset) -> tuple[Remittance, int]:
    """Return what a file gives, and the total that the list has asked for."""
    officer, employer = None if call.caller.proof is None else call.caller.proof.address, params.employer
    data = call.service.statements.get(officer, from_hex(params.file, "file"))
    deductions = await asyncio.to_thread(_read_file, data, currency, params.columns or [])
    asked = await _read_list(call, employer, params.month)
    with call.view() as view:
        members = {*asked, *[member for __, member in MANDATES.scan_index(view, BY_EMPLOYER, employer)]}
        earlier = [
            month for key, __ in LISTS.scan(view, employer) if (month := LISTS.parts(key)[1]) < params.month
        ]
    for month in earlier[-_RECENT_LISTS:]:
        members.update(await _read_list(call, employer, month))
    employees = await _read_employees(call, employer, members)
    remittance = await asyncio.to_thread(match_schedule, deductions, asked, employees)
    await log_reading(
        call, "payroll_previewSchedule", [one.member for one in remittance.findings if one.member]
    )
    return remittance, sum(map(sum, asked.values()))


def _check_copy(filed: Filed, own: Filed, decimals: int) -> None:
    if (filed.total, filed.listing.rows) != (own.total, own.listing.rows):
        detail = _(
            "It has {rows:,} rows with a total of {total}, and your file has {own_rows:,} with {own_total}",
            rows=filed.listing.rows,
            total=format_amount(filed.total, decimals),
            own_rows=own.listing.rows,
            own_total=format_amount(own.total, decimals),
        )
        raise RpcFailure("payroll.differs", detail=detail)
    if filed != own:
        detail = _("The totals agree, but a row has another amount or member, or a staff number has changed")
        raise RpcFailure("payroll.differs", detail=detail)


def _open_lists(call: Call) -> ListFiles:
    return ListFiles(call.service.lists or call.service.home / "lists")


async def preview_schedule(call: Call, params: PayrollScheduleParams) -> PayrollSchedule:
    """Compare an employer's file with the list, and with the schedule that is filed or approved, if any."""
    with call.view() as view:
        currency = _find_currency(view, params)
    remittance, asked = await _match_file(call, params, currency)
    listing, parts = await asyncio.to_thread(make_list, remittance.rows)
    own = Filed(params.employer, params.month, sum(row.amount for row in remittance.rows), listing)
    with call.view() as view:
        pending, calls, request = _prepare(view, own, currency.decimals)
    try:
        await asyncio.to_thread(_open_lists(call).save, listing, parts)
    except OSError as failure:
        raise RpcFailure("statement.no_space") from failure
    findings = [PayrollFinding(*one[:5], str(one.asked), str(one.deducted)) for one in remittance.findings]
    sums = (currency.number, listing.rows, str(own.total), str(asked), to_hex(listing.root))
    signed = ([write_call(call, one) for one in some] for some in (calls, request))
    return PayrollSchedule(*sums, findings, pending, *signed)


def _prepare(view: View, own: Filed, decimals: int) -> tuple[int | None, list[Value], list[Value]]:
    """Return the request that waits, the call that approves it, and the call that files a new schedule."""
    schedule = SCHEDULES.get(view, SCHEDULES.key(own.employer, own.month))
    if schedule is not None and (schedule.paid or not schedule.is_closed):
        batch = BATCHES.get(view, BATCHES.key(schedule.batch))
        assert batch is not None, "a schedule has its batch"
        _check_copy(own._replace(total=schedule.total, listing=batch.listing), own, decimals)
        return None, [], []
    waiting = {number: one for number, one in map_pending(view).items() if one[:2] == own[:2]}
    if not waiting:
        return None, [], [accept_schedule.instruction(*own)]
    number = max(waiting, key=lambda number: waiting[number] == own)
    _check_copy(waiting[number], own, decimals)
    row = REQUESTS.get(view, REQUESTS.key(number))
    assert row is not None, "it waits"
    return number, [requests.approve.instruction(number, row.hash)], []


async def get_part(call: Call, params: PayrollMonthParams) -> CallToSign | None:
    """Return the call that puts the next part of an approved schedule on record."""
    with call.view() as view:
        found = [one for one in walk_unfinished(view) if one[:2] == (params.employer, params.month)]
    if not found:
        return None
    if (entering := found[0].make_next_call(_open_lists(call))) is None:
        raise RpcFailure("payroll.no_rows")
    return write_call(call, entering)


_TEXTS: Final = {
    "employer": "number of the employer",
    "month": "year and month, as in 202703",
    "format": "csv or xlsx",
    "file": "the digest that bank_putFile has returned",
    "columns": "what each column holds, from the left: staff, name, amount, currency or skip",
}
_ERRORS: Final = (*UNAVAILABLE, "bank.no_list", "payroll.incomplete", "reader.no_log")
METHODS: tuple[Method[Any], ...] = (
    Method(
        "payroll_getStatus",
        NoParams,
        list[PayrollEmployer],
        "The employers, and what each was asked for, has deducted and has paid by month.",
        get_status,
        access=Access(offices=BANKING, log=Log.NEVER),
    ),
    Method(
        "payroll_exportList",
        PayrollExportParams,
        PayrollListFile,
        "A deduction list as the file for the employer, with staff numbers and names.",
        export_list,
        _ERRORS,
        access=Access(offices=BANKING, log=Log.NEVER),
        param_texts=_TEXTS,
    ),
    Method(
        "payroll_previewSchedule",
        PayrollScheduleParams,
        PayrollSchedule,
        "Compare an employer's remittance schedule with the list; returns the calls that file or approve it.",
        preview_schedule,
        (*_ERRORS, "payroll.differs", "payroll.unreadable", "statement.no_space", "statement.no_upload"),
        access=Access(offices=BANKING, log=Log.NEVER),
        param_texts=_TEXTS,
    ),
    Method(
        "payroll_getPart",
        PayrollMonthParams,
        CallToSign | None,
        "The call that puts the next part of an approved schedule on record, or nil if none is left.",
        get_part,
        ("payroll.no_rows",),
        access=Access(offices=BANKING, log=Log.NEVER),
        param_texts=_TEXTS,
    ),
)
