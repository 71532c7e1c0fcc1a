"""RPC methods of the screen Accounting: entries, bank accounts, checklists and payment lists."""

import base64
import binascii
from collections.abc import Iterator
from contextlib import suppress
from itertools import islice
from typing import Annotated, Any, Final

import msgspec

from node.backoffice.account_names import list_sub_accounts
from node.backoffice.accounting.checklist import (
    NEGATIVE,
    NOT_COMPARED,
    Missing,
    check_lists,
    compare_statement,
)
from node.backoffice.accounting.month_end import Check, check_month
from node.backoffice.accounting.payment_lists import Batch, check_batch, count_payments
from node.backoffice.accounting.source import Options, open_source
from node.backoffice.accounting.tills import list_tills
from node.backoffice.accounting.year_end import YearEndStatus, find_open_year, read_standing
from node.backoffice.directory.reading import find_document
from node.client.exports.class_names import CLASS_NAMES, name_class
from node.client.json_values import choice_json, from_hex, parse_network_address
from node.client.lists.lines import Line
from node.common.error_catalog import by_code, fill
from node.common.i18n.message import Translator, _
from node.common.journal.model import ALL_DAYS
from node.common.journal.postings import Posting
from node.common.rpc_errors import RpcFailure
from node.common.spreadsheets.sheets import Unreadable
from node.gateway.directory_access import find_description, load_index
from node.gateway.dispatch import Method
from node.gateway.method_access import Access, Log
from node.gateway.methods.directory import Digest
from node.gateway.methods.due import make_moment
from node.gateway.methods.officers import AssetParams
from node.gateway.methods.param_types import AddressParam, Params
from node.gateway.methods.staff.dashboard import MonthChecklist, TillStatus, write_month_end, write_till
from node.gateway.methods.staff.long_reports import (
    BOOKS_ERRORS,
    REPORT_ERRORS,
    TICKET_TEXT,
    TicketParams,
    await_report,
    open_books,
    refusing,
)
from node.gateway.permissions import engagements
from node.gateway.permissions.offices import ACCOUNTING, CUSTODIAN
from node.gateway.redaction import list_legs
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.contracts.assets.custody import compute_books
from protocol.contracts.assets.records import CUSTODIANS, get_asset
from protocol.contracts.controls.roles import PREPARERS
from protocol.contracts.directory.records import COOP
from protocol.contracts.ledger.accounts import REF_BYTES_MAX
from protocol.contracts.surplus.records import PlanState
from protocol.contracts.treasury import records as treasury
from protocol.contracts.treasury.account_names import NAMED_CLASSES
from protocol.contracts.treasury.bookings import BOOKING_COUNTER, BOOKINGS, Side, find_day
from protocol.contracts.treasury.general import GENERAL_CLASSES
from protocol.contracts.treasury.rules import TreasuryRules
from protocol.contracts.treasury.years import get_calendar
from protocol.crypto import sha256
from protocol.params import ARGUMENT_LIST_ITEMS_MAX
from protocol.vm.tables import Table
from protocol.vm.view import View

ENTRIES_LISTED_MAX: Final = 300
"""The newest journal entries, and the newest payments. The journal has all that were posted."""
VOUCHERS_MAX: Final = 50
BATCH_FILE_BYTES_MAX: Final = 700_000


class BatchParams(TicketParams, kw_only=True):
    """The payer, a file, and the reference under which it is paid."""

    officer: AddressParam
    name: Annotated[str, msgspec.Meta(max_length=255)]
    content: Annotated[str, msgspec.Meta(max_length=-(-BATCH_FILE_BYTES_MAX // 3) * 4)]
    reference: Annotated[str, msgspec.Meta(min_length=1, max_length=REF_BYTES_MAX)]


class VouchersParams(Params):
    """The documents of some entries."""

    digests: Annotated[list[Digest], msgspec.Meta(max_length=VOUCHERS_MAX)]


class LedgerAccount(Form):
    """A general ledger account by number and name, with the holder of a personal one."""

    code: int
    name: str
    holder: str | None
    sub: int = 0


class ChartOfAccounts(Form):
    """The sub-accounts that have names, and the general ledger accounts in which the board can name more."""

    named: list[LedgerAccount]
    parents: list[LedgerAccount]


class ListedEntry(Form):
    """A journal entry, which is requested, approved, paid or rejected.

    `due` is 0 until it is approved, and `day` is the date of its voucher.
    """

    number: int
    debit: LedgerAccount
    credit: LedgerAccount
    amount: str
    document: str
    year: int
    requester: str
    state: str
    due: int
    day: int | None


class ListedPayment(Form):
    """A payment from a budget line."""

    number: int
    line: str
    payee: str
    amount: str
    document: str
    requester: str
    state: str
    due: int


class BudgetLine(Form):
    """A budget line, and what is neither spent nor committed of it."""

    line: int
    name: str
    year: int
    amount: str
    left: str


class EntryLists(Form):
    """The newest entries and payments, and what a new one can name; `openYear` is last year if it is open."""

    entries: list[ListedEntry]
    payments: list[ListedPayment]
    is_complete: bool
    accounts: list[LedgerAccount]
    lines: list[BudgetLine]
    tills: list[TillStatus]
    open_year: int | None
    takes_dates: bool


class Voucher(Form):
    """What the directory says of the document of an entry. `name` is that of its file, or empty."""

    digest: str
    description: str
    name: str


class BankAccount(Form):
    """A bank account beside its newest statement, whose `asOf` is 0 if there is none.

    `isReconciled` says that the statement agrees with the books of its time.
    """

    custodian: str
    books: str
    attested: str
    as_of: int
    is_short: bool
    is_reconciled: bool


class YearItem(Form):
    """Something that should be done before the year is closed, with the figures that describe it."""

    kind: str
    values: dict[str, str]


class PlanProgress(Form):
    """A distribution plan, which is planned, confirmed, declared or paid.

    `proposal` is the undecided vote on it. `refusal` says why it can no longer be paid.
    """

    plan: int
    state: str
    proposal: int | None
    refusal: str | None


class YearChecklist(Form):
    """The business year that needs work next."""

    year: int
    first_day: int
    last_day: int
    is_over: bool
    is_closed: bool
    result: str
    missing: list[YearItem]
    plan: PlanProgress | None


class Checklists(Form):
    """What is left to do for the month and for the year.

    While `isComparing`, the comparison of the lists with the trial balance is open; ask again with `ticket`.
    """

    month: MonthChecklist
    year: YearChecklist
    ticket: int | None
    is_comparing: bool


class BatchRow(Form):
    """A payment of a list, with its row in the file."""

    row: int
    payee: str
    amount: str


class BatchProblem(Form):
    """A row that cannot be paid."""

    row: int
    why: str


class BatchStatus(Form):
    """A payment list. `next` is the part to pay now, and is empty while there are `problems`.

    `others` counts the payments under its reference that the file does not have, and `unchecked` the rows
    that are left and have no name that the directory confirms.
    """

    paid: int
    paid_amount: str
    left: int
    left_amount: str
    others: int
    problems: list[BatchProblem]
    next: list[BatchRow]
    unchecked: int


class CheckedBatch(Form):
    """A payment list, or null while it is being checked."""

    ticket: int
    batch: BatchStatus | None


async def list_entries(call: Call, params: AssetParams) -> EntryLists:
    """List the newest journal entries and payments of a currency."""
    tr, asset = Translator(call.language), params.asset
    with open_books(call, asset) as books:
        view = books.view
        funds = {treasury.FUNDS.parts(key)[0] for key, row in treasury.FUNDS.scan(view) if row.asset == asset}
        lines = {
            treasury.LINES.parts(key)[0]: row for key, row in treasury.LINES.scan(view) if row.fund in funds
        }
        entries, payments = (
            _list_newest(view, BOOKINGS, BOOKING_COUNTER.get_count(view, "bookings")),
            _list_newest(view, treasury.PAYMENTS, treasury.COUNTER.get_count(view, "payments")),
        )
        running = get_calendar(view).compute_year(books.last_day)
        return EntryLists(
            list(_list_entries(call, view, asset, entries)),
            list(_list_payments(call, lines, payments)),
            max(len(entries), len(payments)) <= ENTRIES_LISTED_MAX,
            [LedgerAccount(one, tr(CLASS_NAMES[one]), None) for one in sorted(GENERAL_CLASSES)],
            [
                BudgetLine.of(row, line=number)
                for number, row in lines.items()
                if row.carry or row.year >= running
            ],
            [write_till(call, one) for one in list_tills(books, make_moment(call, view), asset)],
            find_open_year(books, asset),
            TreasuryRules.after(view).dated_vouchers,
        )


async def get_chart(call: Call, params: AssetParams) -> ChartOfAccounts:
    """List the named accounts of a currency."""
    tr = Translator(call.language)
    with open_books(call, params.asset) as books:
        names = list_sub_accounts(books.view, params.asset, tr)
        parents = NAMED_CLASSES if TreasuryRules.after(books.view).named_accounts else ()
    return ChartOfAccounts(
        [LedgerAccount(code, name, None, sub) for (code, sub), name in names.items()],
        [LedgerAccount(code, name_class(code, tr), None) for code in parents],
    )


async def get_vouchers(call: Call, params: VouchersParams) -> list[Voucher]:
    """Describe the co-op's own documents among some digests; a member's documents are left out."""
    found = []
    for digest in params.digests:
        with call.view() as view:
            entry = find_document(view, from_hex(digest))
        one = find_description(call, entry.commitment) if entry and entry.account == COOP else None
        if one is not None:
            found.append(Voucher(digest, one.text or one.topic, one.file_name))
        await call.work.turn()
    return found


def _list_newest(view: View, table: Table[Any], newest: int) -> list[tuple[int, Any]]:
    """List the records that are shown, newest first, and one more if there is one."""
    return list(islice(table.scan_down(view, newest), ENTRIES_LISTED_MAX + 1))


def _list_entries(call: Call, view: View, asset: int, rows: list[tuple[int, Any]]) -> Iterator[ListedEntry]:
    tr = Translator(call.language)
    names = list_sub_accounts(view, asset, tr)

    def write_side(side: Side) -> LedgerAccount:
        holder = None if side.holder is None else call.name(side.holder)
        name = names.get((side.class_, side.sub)) or name_class(side.class_, tr)
        return LedgerAccount(side.class_, name, holder, side.sub)

    for number, row in rows[:ENTRIES_LISTED_MAX]:
        if row.entry.asset == asset:
            yield ListedEntry.of(
                row.entry,
                number=number,
                debit=write_side(row.entry.debit),
                credit=write_side(row.entry.credit),
                requester=call.name(row.requester),
                state=choice_json(treasury.PaymentState, row.state),
                due=row.due,
                day=find_day(view, number) or None,
            )


def _list_payments(
    call: Call, lines: dict[int, treasury.Line], rows: list[tuple[int, Any]]
) -> Iterator[ListedPayment]:
    for number, row in rows[:ENTRIES_LISTED_MAX]:
        if row.line in lines:
            yield ListedPayment.of(
                row,
                number=number,
                line=lines[row.line].name,
                payee=call.name(row.payee),
                requester=call.name(row.requester),
                state=choice_json(treasury.PaymentState, row.state),
            )


async def list_bank_accounts(call: Call, params: AssetParams) -> list[BankAccount]:
    """List the bank accounts of a currency."""
    with open_books(call, params.asset) as books:
        rows = [(CUSTODIANS.parts(key)[1], row) for key, row in CUSTODIANS.scan(books.view, params.asset)]
        return [
            BankAccount.of(
                row,
                custodian=call.name(keeper),
                books=compute_books(books.view, keeper, params.asset),
                is_reconciled=row.as_of > 0 and not any(compare_statement(books, params.asset, keeper, row)),
            )
            for keeper, row in rows
        ]


async def get_checklists(call: Call, params: TicketParams) -> Checklists:
    """Return the checks of the month, and the year as `coopd year` shows it."""
    with open_books(call, params.asset) as books:
        tills = list_tills(books, make_moment(call, books.view), params.asset)
        month, symbol = check_month(books, params.asset, tills), get_asset(books.view, params.asset).symbol
    tr = Translator(call.language)
    with refusing(), open_source(call.store, tr, lambda __: ALL_DAYS, Options(currency=symbol)) as source:
        year = read_standing(source)
    days = frozenset({month.last_day, *([year.last_day] if year.awaits_closing else [])})
    options = Options(currency=symbol, pulse=call.service.report_worker.pulse)

    def compare() -> dict[int, list[Missing]]:
        return {day: check_lists(call.store, day, options) for day in days}

    ticket, compared = None, None
    with suppress(RpcFailure):  # While other reports keep the gateway busy, this check stays open.
        ticket, compared = await await_report(call, params, ("lists", days), compare)
    lists = compared or {day: [NOT_COMPARED] for day in days}
    month.checks.append(Check("lists", sum(one.kind != NEGATIVE for one in lists[month.last_day])))
    year.missing.extend(lists[year.last_day] if year.awaits_closing else ())
    is_comparing = ticket is not None and compared is None
    return Checklists(write_month_end(month), _write_year(year, call.language), ticket, is_comparing)


def _write_year(year: YearEndStatus, language: str) -> YearChecklist:
    plan = None
    if year.plan is not None:
        refusal = fill(by_code(year.refusal), language, {}).what if year.refusal else None
        plan = PlanProgress(year.plan[0], choice_json(PlanState, year.plan[1].state), year.proposal, refusal)
    missing = [
        YearItem(one.kind, {name: str(value) for name, value in one.what.values.items()})
        for one in year.missing
    ]
    return YearChecklist.of(year, missing=missing, plan=plan)


async def get_batch(call: Call, params: BatchParams) -> CheckedBatch:
    """Check a payment list against the members, and against what has been paid under its reference."""
    payer, ref = parse_network_address(params.officer, call.facts.hrp), params.reference.encode()
    try:
        data = base64.b64decode(params.content, validate=True)
    except (binascii.Error, ValueError):
        raise RpcFailure("rpc.bad_params", detail=_("`content` must be base64")) from None

    names = (await load_index(call)).names

    def list_rows(height: int, index: int) -> Iterator[Posting]:
        return (leg.credited for leg in list_legs(call.store, height, index) if leg.credited)

    def check() -> BatchStatus:
        with open_books(call, params.asset) as books:
            made = count_payments(books, payer, params.asset, ref, list_rows)
            try:
                batch = check_batch(books, payer, params.asset, params.name, data, made, names)
            except Unreadable as bad:
                raise RpcFailure("list.unreadable", detail=bad.text.without_stop()) from None
            return _write_batch(call, batch)

    return CheckedBatch(*await await_report(call, params, ("batch", payer, ref, sha256(data)), check))


def _write_batch(call: Call, batch: Batch) -> BatchStatus:
    def add_up(lines: list[Line]) -> str:
        return str(sum(line.amount for line in lines))

    part = [] if batch.problems or batch.others else batch.left[:ARGUMENT_LIST_ITEMS_MAX]
    return BatchStatus(
        len(batch.paid),
        add_up(batch.paid),
        len(batch.left),
        add_up(batch.left),
        batch.others,
        [BatchProblem(row, why.render(call.language)) for row, why in batch.problems],
        [BatchRow.of(line, payee=call.name(line.payee)) for line in part],
        batch.unchecked,
    )


METHODS: tuple[Method[Any], ...] = (
    Method(
        "staff_listEntries",
        AssetParams,
        EntryLists,
        "The newest journal entries and payments from the budget.",
        list_entries,
        BOOKS_ERRORS,
        access=Access(offices=ACCOUNTING, log=Log.NEVER, auditor=engagements.BOOKS_TODAY),
    ),
    Method(
        "staff_getChartOfAccounts",
        AssetParams,
        ChartOfAccounts,
        "The sub-accounts of the general ledger that have names.",
        get_chart,
        BOOKS_ERRORS,
        access=Access(offices=(CUSTODIAN, *ACCOUNTING), log=Log.NEVER, auditor=engagements.BOOKS_TODAY),
    ),
    Method(
        "staff_getVouchers",
        VouchersParams,
        list[Voucher],
        "The descriptions and file names of the vouchers of entries.",
        get_vouchers,
        access=Access(offices=ACCOUNTING, log=Log.NEVER, auditor=engagements.BOOKS_TODAY),
        param_texts={"digests": "the documents that entries or payments name"},
    ),
    Method(
        "staff_listBankAccounts",
        AssetParams,
        list[BankAccount],
        "The bank accounts beside their newest statements.",
        list_bank_accounts,
        BOOKS_ERRORS,
        access=Access(offices=(CUSTODIAN, *ACCOUNTING), log=Log.NEVER, auditor=engagements.BOOKS_TODAY),
    ),
    Method(
        "staff_getChecklists",
        TicketParams,
        Checklists,
        "What is left to do at the end of the month and of the year.",
        get_checklists,
        BOOKS_ERRORS,
        param_texts=TICKET_TEXT,
        access=Access(offices=ACCOUNTING, log=Log.NEVER, auditor=engagements.BOOKS_TODAY),
    ),
    Method(
        "staff_checkBatch",
        BatchParams,
        CheckedBatch,
        "The bad rows of a payment list by member number, and what is left to pay of it.",
        get_batch,
        (*REPORT_ERRORS, "list.unreadable", "directory.loading"),
        access=Access(offices=PREPARERS, names_officer=True),
        param_texts={
            **TICKET_TEXT,
            "name": "of the file",
            "content": "a CSV file or a workbook, in base64",
            "reference": "that payer and payees see in their statements",
        },
    ),
)
