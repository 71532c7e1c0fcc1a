"""The statement of all of a member's accounts for a period, as it is printed."""

from typing import Any

from node.backoffice.counter.accounts import CURRENT, Holder, MemberLoan
from node.backoffice.counter.journal import DEPOSIT_CODES, ROWS_A_READ, Books
from node.backoffice.counter.loan_statement import read_loan_period
from node.backoffice.counter.statements import STATEMENT_ROWS_MAX, Coverage, list_imported
from node.backoffice.counter.transactions import name_account
from node.client.exports.descriptions import describe_memo
from node.common.i18n.message import _
from node.common.journal.model import Days, ExportContext, format_ref
from node.common.journal.postings import Posting, class_of, owner_of
from node.common.rpc_errors import RpcFailure
from node.gateway.directory_access import find_names
from node.gateway.dispatch import Method
from node.gateway.labels import label_posting
from node.gateway.method_access import Access
from node.gateway.methods.books import Day, StatementParams, load_period, parse_day
from node.gateway.methods.param_types import Number, Params
from node.gateway.permissions import engagements, owners
from node.gateway.permissions.offices import STAFF
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.contracts.ledger.accounts import AccountName
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.lending.records import EntryKind
from protocol.contracts.members.records import find_by_account, find_member
from protocol.money import compute_day
from protocol.vm.view import View


class PeriodParams(Params, kw_only=True):
    """A member, a currency, and days of the co-op's calendar, both ends included."""

    member: Number
    asset: Number = 1
    from_day: Day
    to_day: Day


class ReceiptRef(Form):
    """A till, and the number of one of its receipts."""

    teller: str
    receipt: int


class PeriodRow(Form):
    """A posting; `amount` is negative where it lowers the balance. `member` is the payer or payee.

    `valueDay` is the day from which it counts.
    """

    time: int
    label: str
    memo: str
    member: int | None
    receipt: ReceiptRef | None
    reference: str
    amount: str
    balance: str
    value_day: int


class PeriodAccount(Form):
    """An account in the period: current, savings, shares, or the claim for reversed deposits."""

    kind: str
    number: int
    name: str
    opening: str
    closing: str
    rows: list[PeriodRow]


class LoanStanding(Form):
    """A loan as it stands today. Of one that was charged off, `payoff` is what is still owed."""

    loan: int
    name: str
    status: str
    principal: str
    start_day: int
    principal_out: str
    due: str
    payoff: str
    days_late: int


class PaymentSplit(Form):
    """What a payment has paid, as of its value date."""

    principal: str
    interest: str
    penalty: str


class PeriodEntry(Form):
    """Something that was paid, refunded or waived on a loan, with the principal `balance` after it.

    Figures are null where the ledger can no longer work them out.
    """

    day: int
    kind: str
    amount: str
    is_reversed: bool
    split: PaymentSplit | None
    balance: str | None


class PeriodLoan(Form):
    """A loan with its entries of the period by value date, and its principal before and after them."""

    loan: LoanStanding
    entries: list[PeriodEntry]
    opening: str | None
    closing: str | None
    is_cancelled: bool


class PeriodStatement(Form):
    """A statement. `name` is null without a member directory; `time` is when it was made.

    That of an imported member begins at the cut-over at the earliest, and opens with the imported balances.
    """

    member: int
    name: str | None
    first_day: int
    last_day: int
    time: int
    accounts: list[PeriodAccount]
    loans: list[PeriodLoan]


def open_books(call: Call, view: View) -> Books:
    """Return the journal as of a state."""
    return Books(call.store, view, call.facts.genesis.utc_offset_seconds)


def find_today(call: Call) -> int:
    """Return the day in the co-op's calendar."""
    return compute_day(call.now(), call.facts.genesis.utc_offset_seconds)


def find_holder(view: View, member: int, asset: int) -> Holder:
    """Return a membership by number, also one that has ended.

    Raises:
        RpcFailure: members.unknown_member.
    """
    found = find_member(view, member)
    if found is None:
        raise RpcFailure("members.unknown_member", rule="members.member", limit="-", actual=member)
    return Holder(member, found.account, asset)


def show_reference(call: Call, books: Books, posting: Posting) -> tuple[ReceiptRef | None, str]:
    """Return the receipt of a posting, or else the reference of a cash posting."""
    if (found := books.find_receipt(posting) or books.find_debit(posting)) is not None:
        return ReceiptRef(call.name(found.teller), found.receipt), ""
    money_classes = (Chart.CASH, Chart.BANK, Chart.IN_TRANSIT)
    is_cash = posting.code in DEPOSIT_CODES or class_of(posting.contra) in money_classes
    return None, format_ref(posting.ref) if is_cash and posting.code != PostingCode.BOOKED else ""


def find_other_member(view: View, posting: Posting) -> int | None:
    """Return the member on the other side of a payment."""
    is_payment = class_of(posting.contra) == Chart.FREE_BALANCE == class_of(posting.account)
    return find_by_account(view, owner_of(posting.contra)) if is_payment else None


async def get_period(call: Call, params: PeriodParams) -> PeriodStatement:
    """Return a member's statement.

    Raises:
        RpcFailure: rpc.too_large, chain.pruned, members.unknown_member.
    """
    period, today = Days.between(parse_day(params.from_day), parse_day(params.to_day)), find_today(call)
    assert period.first is not None and period.last is not None, "both were given"
    days = range(period.first, min(period.last, today) + 1)
    if not days:
        raise RpcFailure("rpc.bad_params", detail=_("a day on or after `fromDay` - at `$.toDay`"))
    coverage = await _find_coverage(call, params, days.start)
    with call.view() as view:
        books, keys = open_books(call, view), coverage.list_keys(view)
        count = sum([_count_rows(books, key, days) for key in keys])
        loans, cut_over = coverage.list_loans(view, days, today), coverage.find_cut_over(books)
    if count > STATEMENT_ROWS_MAX:
        raise RpcFailure("rpc.too_large", asked=count, unit="rows", limit=STATEMENT_ROWS_MAX)
    is_imported = 0 < cut_over < days.stop
    first_day = max(days.start, cut_over) if is_imported else days.start
    shown = await call.work.collect(_show_loan(call, loan, days) for loan in loans)
    accounts = [await _show_account(call, key, params, is_imported) for key in keys]
    used = [one for one in accounts if one.kind == CURRENT or one.rows or int(one.opening)]
    await call.service.directory.refresh()
    name = find_names(call, (coverage.holder.account,)).get(coverage.holder.account)
    return PeriodStatement(params.member, name, first_day, days[-1], call.now(), used, shown)


def _show_loan(call: Call, loan: MemberLoan, days: range) -> PeriodLoan:
    with call.view() as view:
        period = read_loan_period(view, loan.loan, days, find_today(call))
    entries = [
        PeriodEntry.of(
            line.entry,
            kind=EntryKind.words()[line.entry.kind].replace(" ", "_"),
            split=line.split and PaymentSplit.of(line.split),
            balance=line.balance,
        )
        for line in period.lines
    ]
    return PeriodLoan.of(period, loan=LoanStanding.of(loan), entries=entries)


async def _find_coverage(call: Call, params: PeriodParams, first_day: int) -> Coverage:
    with call.view() as view:
        books, coverage = open_books(call, view), Coverage(find_holder(view, params.member, params.asset))
        coverage.add_open(view, find_today(call))
        current = coverage.holder.current_key
        first, last = books.find_day(current, first_day), books.count_rows(current)
    for begin in range(first, last + 1, ROWS_A_READ):
        with call.view() as view:
            end = min(last, begin + ROWS_A_READ - 1)
            coverage.add_touched(view, open_books(call, view).load(current, begin, end))
        await call.work.turn()
    return coverage


def _count_rows(books: Books, key: bytes, days: range) -> int:
    return books.find_day(key, days.stop) - books.find_day(key, days.start)


async def _show_account(call: Call, key: bytes, params: PeriodParams, is_imported: bool) -> PeriodAccount:
    name = AccountName.from_key(key)
    wanted = StatementParams(
        address=call.name(name.owner),
        account_class=name.class_,
        asset=name.asset,
        sub=name.sub,
        from_day=params.from_day,
        to_day=params.to_day,
    )
    period, place = await load_period(call, wanted)
    with call.view() as view:
        target, imported = (
            name_account(view, key),
            list_imported(open_books(call, view), key) if is_imported else [],
        )
    begin = place.begin_of(period.days.first or 0)
    opening = period.opening + sum([one.signed for one in imported if one.time >= begin])
    postings = [one for one in period.postings if one.sequence > len(imported)]
    rows = await call.work.collect(_show_row(call, posting, place) for posting in postings)
    return PeriodAccount(*target, str(opening), str(postings[-1].balance if postings else opening), rows)


def _show_row(call: Call, posting: Posting, place: ExportContext) -> PeriodRow:
    label, memo = label_posting(call, posting, place), describe_memo(posting, place)
    with call.view() as view:
        reference = show_reference(call, open_books(call, view), posting)
        other = find_other_member(view, posting)
    value_day = posting.value_day or compute_day(posting.time, place.utc_offset_seconds)
    return PeriodRow(
        posting.time, label, memo, other, *reference, str(posting.signed), str(posting.balance), value_day
    )


METHODS: tuple[Method[Any], ...] = (
    Method(
        "member_getPeriod",
        PeriodParams,
        PeriodStatement,
        "The statement of all accounts and loans of a member for a period, as it is printed.",
        get_period,
        ("members.unknown_member", "rpc.too_large", "chain.pruned"),
        access=Access(owner=owners.MEMBER, offices=STAFF, auditor=engagements.MEMBER_PERIOD),
    ),
)
