"""The screen Till: the state of a till, its entries of a day, and the receipts that it prints."""

from typing import Annotated, Any, Final

import msgspec

from node.backoffice.controls.open_requests import Notice, NoticeKind, is_reversal_filed, list_about_tills
from node.backoffice.counter.accounts import Holder, count_cash
from node.backoffice.counter.journal import Books
from node.backoffice.counter.receipts import Slip, find_kind, read_deposit, read_transaction
from node.backoffice.counter.till_day import Transfer, find_receipts, load_page
from node.backoffice.counter.transactions import OTHER, Target, Transaction
from node.backoffice.reminders.cash import list_second_counters
from node.client.exports.descriptions import describe_memo
from node.client.json_values import parse_network_address
from node.common.i18n.message import Translator, _
from node.common.i18n.translation import translate
from node.common.journal.model import Days, ExportContext
from node.common.journal.postings import Posting, class_of, owner_of
from node.common.rpc_errors import RpcFailure
from node.gateway.dispatch import Method
from node.gateway.labels import label_posting
from node.gateway.method_access import Access, Log
from node.gateway.methods.books import Day, parse_day
from node.gateway.methods.due import make_moment
from node.gateway.methods.officers import Cash, Headroom, compute_headroom, list_cash
from node.gateway.methods.param_types import AddressParam, HeightParam, Number, Params
from node.gateway.methods.statements import (
    ReceiptRef,
    find_holder,
    find_other_member,
    find_today,
    open_books,
    show_reference,
)
from node.gateway.methods.teller import can_split, checks_tills
from node.gateway.permissions.offices import COUNTER, TILLS, TREASURER
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.chain.transaction import decode_signed
from protocol.contracts.assets import receipts
from protocol.contracts.assets.receipts import ReceiptId, ReceiptState
from protocol.contracts.assets.records import CASHIERS, CUSTODIANS
from protocol.contracts.assets.rules import AssetsRules
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.members.records import find_by_account
from protocol.contracts.teller.records import (
    PAPER_DAYS_MAX,
    REVERSAL_DAYS_MAX,
    REVERSALS,
    find_debit,
    get_value_day,
)
from protocol.contracts.teller.rules import TellerRules
from protocol.types import Address, Height
from protocol.vm.view import View

ENTRIES_MAX: Final = 1_000
"""Entries of a till's day in one answer."""


class CounterParams(Params):
    """An officer, and a currency."""

    officer: AddressParam
    asset: Number = 1


class EntriesParams(Params):
    """An officer, a till, a day, which is today by default, and a page."""

    officer: AddressParam
    teller: AddressParam
    asset: Number = 1
    day: Day | None = None
    skip: Annotated[int, msgspec.Meta(ge=0, lt=1 << 31)] = 0
    limit: Annotated[int, msgspec.Meta(ge=1, le=ENTRIES_MAX)] | None = None


class DepositParams(Params):
    """A member, and the till and number of one of their receipts."""

    member: Number
    teller: AddressParam
    receipt: Annotated[int, msgspec.Meta(ge=1, lt=1 << 32)]
    asset: Number = 1


class PlaceParams(Params):
    """A member, and where one of their transactions stands."""

    member: Number
    height: HeightParam
    index: Annotated[int, msgspec.Meta(ge=0, lt=1 << 32)]
    asset: Number = 1


class OwnTill(Form):
    """An officer's own till. `receipts` is the number of its newest receipt."""

    balance: str
    float_limit: str
    daily_limit: str
    four_eyes_limit: str
    headroom: Headroom
    receipts: int
    receipts_today: int


class OpenRequest(Form):
    """A request that waits, or a reported shortage, in words."""

    request: int
    kind: NoticeKind
    text: str


class NamedTill(Form):
    """A till. Its balance is shown to custodians and to those who check tills.

    They and its own teller also see its `requests`.
    """

    teller: str
    is_serving: bool
    balance: str | None
    requests: list[OpenRequest]


class Counter(Form):
    """The counter as an officer sees it. `pending` is for tellers and those who check tills.

    `canCount` and `canSplit` say whether the co-op has adopted the rules for counts and for split deposits.
    `numbersDebits` says whether withdrawals and transfers get receipts. A paper receipt may be
    `paperDays` old; 0: the co-op has not adopted them.
    """

    till: OwnTill | None
    tills: list[NamedTill]
    custodians: list[str]
    pending: list[Cash]
    checks_tills: bool
    can_count: bool
    can_split: bool
    gives_second_count: bool
    numbers_debits: bool
    paper_days: int


class DepositState(ReceiptRef):
    """A receipt, which is pending, credited, refunded or reversed. `reason` is that of its reversal.

    Its `kind` is deposit, withdrawal or transfer, and a line has the last two as its `debit`. A paper receipt
    of an earlier day has a `valueDay`.
    """

    state: str
    slip: str
    reason: str | None
    can_reverse: bool
    kind: str
    amount: str
    value_day: int | None


class TillEntry(Form):
    """Cash that came into a till, or left it if `amount` is negative. `party` brought or received it."""

    time: int
    height: int
    index: int
    label: str
    amount: str
    balance: str
    party: str | None
    member: int | None
    deposit: DepositState | None
    reference: str
    debit: DepositState | None


class TillEntries(Form):
    """A page of the `total` entries of a day, newest first. `leftOut` counts those after it.

    `transfers` have receipts of the same series, and move no cash. A reversal that a member could not cover
    counts twice, but is listed once.
    """

    items: list[TillEntry]
    left_out: int
    transfers: list[TillEntry]
    total: int


class AccountAmount(Form):
    """An amount for one of a member's accounts: current, savings, shares, loan or claim."""

    kind: str
    number: int
    name: str
    amount: str


class TransactionLine(Form):
    """A deposit, withdrawal, reversal, transfer between own accounts, or other.

    `amount` is negative for what went out, and `parts` are the changes of the accounts. `member` is the other
    side of a payment.
    """

    kind: str
    time: int
    height: int
    index: int
    label: str
    memo: str
    amount: str
    parts: list[AccountAmount]
    member: int | None
    deposit: DepositState | None
    reference: str
    debit: DepositState | None


class CounterReceipt(Form):
    """What a receipt says. `balances` are those right after it, and that of a loan is its payoff amount."""

    member: int
    address: str
    teller: str | None
    time: int
    amount: str
    deposit: DepositState | None
    lines: list[TransactionLine]
    balances: list[AccountAmount]


async def get_counter(call: Call, params: CounterParams) -> Counter:
    """Show an officer their own till, the other tills, and the cash that waits."""
    officer, asset = parse_network_address(params.officer, call.facts.hrp), params.asset
    with call.view() as view:
        limits = {CASHIERS.parts(key): row for key, row in CASHIERS.scan(view)}
        serving = {teller: row.float_limit > 0 for (teller, its), row in limits.items() if its == asset}
        custodians = [CUSTODIANS.parts(key)[1] for key, __ in CUSTODIANS.scan(view, asset)]
        checks, balances = (
            checks_tills(view, officer),
            {one: count_cash(view, one, asset) for one in serving},
        )
        sees_balances = checks or officer in custodians
        visible = [teller for teller in serving if sees_balances or teller == officer]
        notices = list_about_tills(make_moment(call, view), asset, visible)
        return Counter(
            till=_show_own_till(call, view, officer, asset) if serving.get(officer) else None,
            tills=[
                NamedTill(
                    call.name(teller),
                    is_serving,
                    str(balances[teller]) if sees_balances else None,
                    show_notices(call, notices.get(teller, [])),
                )
                for teller, is_serving in serving.items()
                if is_serving or balances[teller] or notices.get(teller)
            ],
            custodians=list(map(call.name, custodians)),
            pending=list_cash(call, view, asset) if checks or serving.get(officer) else [],
            checks_tills=checks,
            can_count=AssetsRules.after(view).till_counts,
            can_split=can_split(view),
            gives_second_count=officer in list_second_counters(view, asset),
            numbers_debits=can_split(view) and TellerRules.after(view).numbered_debits,
            paper_days=PAPER_DAYS_MAX if can_split(view) and TellerRules.after(view).paper_receipts else 0,
        )


def show_notices(call: Call, notices: list[Notice]) -> list[OpenRequest]:
    """Return notices in the caller's language."""
    return [OpenRequest(one.request, one.kind, translate(one.text, call.language)) for one in notices]


def _show_own_till(call: Call, view: View, teller: Address, asset: int) -> OwnTill:
    return OwnTill.of(
        CASHIERS.get(view, CASHIERS.key(teller, asset)),
        balance=count_cash(view, teller, asset),
        headroom=compute_headroom(call, view, teller, asset),
        receipts=receipts.count_receipts(view, teller, asset),
        receipts_today=len(find_receipts(view, teller, asset, find_today(call))),
    )


async def list_entries(call: Call, params: EntriesParams) -> TillEntries:
    """List a day of a till, to its own teller and to those who check tills."""
    officer = parse_network_address(params.officer, call.facts.hrp)
    teller = parse_network_address(params.teller, call.facts.hrp)
    day = Days.between(parse_day(params.day) if params.day else None, None).first or find_today(call)
    with call.view() as view:
        if officer != teller and not checks_tills(view, officer):
            raise RpcFailure("rpc.not_yours", method="staff_listTillEntries")
        books = open_books(call, view)
        page = load_page(books, teller, params.asset, day, params.skip, params.limit or ENTRIES_MAX)
    items = (_show_entry(call, one) for one in page.entries if isinstance(one, Posting))
    transfers = (_show_transfer(call, one) for one in page.entries if isinstance(one, Transfer))
    return TillEntries(
        await call.work.collect(items), page.older, await call.work.collect(transfers), page.total
    )


def _show_transfer(call: Call, transfer: Transfer) -> TillEntry:
    receipt, debit = transfer
    with call.view() as view:
        return TillEntry.of(
            debit,
            time=call.time_ms_of(Height(debit.height)) // 1_000,
            label="",
            amount=0,
            balance=0,
            party=call.name(debit.member),
            member=find_by_account(view, debit.member),
            deposit=None,
            debit=_show_state(call, view, receipt),
            reference="",
        )


def _show_entry(call: Call, posting: Posting) -> TillEntry:
    label = label_posting(call, posting, open_context(call))
    with call.view() as view:
        books = open_books(call, view)
        found, party = books.find_receipt(posting), None
        if found is not None:
            party = receipts.get_receipt(view, found).member
        elif class_of(posting.contra) in (Chart.FREE_BALANCE, Chart.CASH, Chart.BANK):
            party = owner_of(posting.contra)
        is_members = found is not None or class_of(posting.contra) == Chart.FREE_BALANCE
        return TillEntry.of(
            posting,
            label=label,
            amount=posting.signed,
            party=party and call.name(party),
            member=find_by_account(view, party) if party and is_members else None,
            deposit=found and _show_state(call, view, found),
            debit=_show_debit(call, books, posting),
            reference=show_reference(call, books, posting)[1],
        )


def open_context(call: Call) -> ExportContext:
    """Return what descriptions of postings need, in the caller's language."""
    genesis, translator = call.facts.genesis, Translator(call.language)
    return ExportContext(
        genesis.name, call.facts.hrp, genesis.utc_offset_seconds, {}, call.height, call.now(), tr=translator
    )


def _show_state(call: Call, view: View, receipt: ReceiptId) -> DepositState:
    row, reversal = receipts.get_receipt(view, receipt), REVERSALS.get(view, receipt.key_in(REVERSALS))
    value_day = get_value_day(view, receipt, row)
    is_recent = find_today(call) - row.changed <= REVERSAL_DAYS_MAX
    return DepositState(
        call.name(receipt.teller),
        receipt.receipt,
        ReceiptState.words()[row.state],
        row.slip.decode(errors="replace"),
        None if reversal is None else reversal.reason,
        row.state == ReceiptState.CREDITED
        and is_recent
        and can_split(view)
        and not is_reversal_filed(view, receipt, row.member),
        find_kind(view, receipt),
        str(row.amount),
        value_day if value_day < row.day else None,
    )


def _show_debit(call: Call, books: Books, posting: Posting) -> DepositState | None:
    found = books.find_debit(posting)
    return None if found is None else _show_state(call, books.view, found)


def _list_amounts(amounts: dict[Target, int]) -> list[AccountAmount]:
    return [AccountAmount(*target, str(amount)) for target, amount in amounts.items()]


def show_line(call: Call, books: Books, line: Transaction) -> TransactionLine:
    """Return a line of a member's transactions."""
    posting, context = line.posting, open_context(call)
    found = books.find_receipt(posting)
    return TransactionLine.of(
        posting,
        kind=line.kind,
        label=label_posting(call, posting, context) if line.kind == OTHER else "",
        memo=describe_memo(posting, context),
        amount=line.amount,
        parts=_list_amounts(line.parts),
        member=find_other_member(books.view, posting),
        deposit=found and _show_state(call, books.view, found),
        debit=_show_debit(call, books, posting),
        reference="" if found else show_reference(call, books, posting)[1],
    )


async def get_deposit_receipt(call: Call, params: DepositParams) -> CounterReceipt:
    """Return the receipt of a member's cash deposit."""
    receipt = ReceiptId(parse_network_address(params.teller, call.facts.hrp), params.asset, params.receipt)
    with call.view() as view:
        books, holder = open_books(call, view), find_holder(view, params.member, params.asset)
        row = receipts.RECEIPTS.get(view, receipt.key)
        if row is None or row.member != holder.account or find_debit(view, receipt):
            raise _no_receipt()
        slip = read_deposit(books, holder, receipt)
        if slip is None:
            raise RpcFailure("chain.pruned", asked=0, oldest=call.store.base() + 1)
        deposit = _show_state(call, view, receipt)
        return _show_slip(call, books, holder, slip, receipt.teller, row.amount, deposit)


async def get_receipt_at(call: Call, params: PlaceParams) -> CounterReceipt:
    """Return the receipt of a withdrawal, a transfer or a reversal."""
    with call.view() as view:
        books, holder = open_books(call, view), find_holder(view, params.member, params.asset)
        slip = read_transaction(books, holder, (params.height, params.index))
        if slip is None:
            raise _no_receipt()
        first = slip.lines[0]
        if issued := books.find_debit(first.posting):
            amount = receipts.get_receipt(view, issued).amount
            return _show_slip(call, books, holder, slip, issued.teller, amount, None)
        teller = _find_teller(call, holder, first.posting)
        return _show_slip(call, books, holder, slip, teller, abs(first.amount), None)


def _find_teller(call: Call, holder: Holder, posting: Posting) -> Address | None:
    """Return whose till the cash left, or else who countersigned for the member."""
    if class_of(posting.contra) == Chart.CASH:
        return owner_of(posting.contra)
    with call.sound() as chain:
        tx_id = chain.id_at(posting.height, posting.index) if posting.height else None
    found = call.store.transaction(tx_id) if tx_id else None
    actors = decode_signed(found[2], call.facts.genesis_hash).tx.actors if found else ()
    return next((one for one in actors if one != holder.account), None) if holder.account in actors else None


def _show_slip(
    call: Call,
    books: Books,
    holder: Holder,
    slip: Slip,
    teller: Address | None,
    amount: int,
    deposit: DepositState | None,
) -> CounterReceipt:
    return CounterReceipt(
        holder.member,
        call.name(holder.account),
        None if teller is None else call.name(teller),
        slip.time,
        str(amount),
        deposit,
        [show_line(call, books, line) for line in slip.lines],
        _list_amounts(slip.balances),
    )


def _no_receipt() -> RpcFailure:
    return RpcFailure("rpc.bad_params", detail=_("this member has no such receipt"))


METHODS: tuple[Method[Any], ...] = (
    Method(
        "staff_getCounter",
        CounterParams,
        Counter,
        "An officer's own till, the other tills, and the cash that waits.",
        get_counter,
        access=Access(offices=TILLS, names_officer=True, log=Log.NEVER),
    ),
    Method(
        "staff_listTillEntries",
        EntriesParams,
        TillEntries,
        "The cash that came into a till and left it on a day, for its teller and those who check tills.",
        list_entries,
        access=Access(offices=TILLS, names_officer=True, log=Log.NEVER),
        param_texts={
            "teller": "whose till it is",
            "day": "in the co-op's calendar; today when left out",
            "skip": "how many of the newest entries to leave out",
            "limit": f"how many entries to list; {ENTRIES_MAX:,} when left out",
        },
    ),
    Method(
        "staff_getDepositReceipt",
        DepositParams,
        CounterReceipt,
        "The receipt of a member's cash deposit, with its split and the balances after it.",
        get_deposit_receipt,
        ("members.unknown_member", "chain.pruned"),
        access=Access(offices=(TREASURER, *COUNTER)),
        param_texts={"teller": "whose till issued it", "receipt": "its number"},
    ),
    Method(
        "staff_getReceiptAt",
        PlaceParams,
        CounterReceipt,
        "The receipt of a member's withdrawal, transfer or reversal, with the balances after it.",
        get_receipt_at,
        ("members.unknown_member",),
        access=Access(offices=(TREASURER, *COUNTER)),
        param_texts={"index": "of the transaction in its block"},
    ),
)
