"""Bookings by hand (version 2): between general accounts, or with a free balance; approved like payments.

From version 3 on, one side may be a bank account, a till or a teller's shortage (`cash_entries.py`).

*Source*: docs/internals/ledger.md#treasury.
"""

from typing import Annotated, Final, TypeAlias

from protocol.codec import Value
from protocol.contracts import auth, sched
from protocol.contracts.bank_links import Day
from protocol.contracts.ledger.accounts import (
    AccountName,
    account_key,
    get_account,
)
from protocol.contracts.ledger.books import find_balance, list_balances
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.members.records import BOARD
from protocol.contracts.treasury import cash_entries, cut_off
from protocol.contracts.treasury.errors import BookkeepingError, TreasuryError
from protocol.contracts.treasury.general import GeneralClass, general_key, open_general
from protocol.contracts.treasury.records import (
    APPROVALS_MAX,
    BY_ANYBODY,
    ID,
    TIERS,
    TREASURER,
    YEARS,
    PaymentState,
    State,
    Tiers,
    holds_any,
)
from protocol.contracts.treasury.rules import TreasuryRules
from protocol.contracts.treasury.spending import PAY_DUE_GAS, count_approvals_needed
from protocol.contracts.treasury.years import (
    find_newest_closed,
    find_retained,
    find_year,
    get_calendar,
    note_late,
)
from protocol.errors import CallFailed, Code
from protocol.types import Address
from protocol.vm.context import Context, QueryContext, fail
from protocol.vm.contract import GOV, Signed, System
from protocol.vm.declare import method, query
from protocol.vm.events import EventRecord, event
from protocol.vm.keys import uint_key
from protocol.vm.kinds import Integer
from protocol.vm.records import AtMost, Inline, Record, replace
from protocol.vm.tables import Index, Table
from protocol.vm.values import After, AssetId, Hash, Page, Positive, Time, Uint16, Uint32, Uint48
from protocol.vm.view import View

EQUITY: Final = (GeneralClass.RESERVES, GeneralClass.SURPLUS)
"""Only a vote of the members approves an entry that debits one of these."""
_CLAIMS: Final = (GeneralClass.INVESTMENTS, GeneralClass.OTHER_CLAIMS)
_DEBTS: Final = (GeneralClass.TAX, GeneralClass.PAYABLES, GeneralClass.BORROWINGS)


BookingId: TypeAlias = Annotated[int, Integer("booking", 0, (1 << 48) - 1)]


class Side(Record):
    """An account of a booking."""

    class_: Annotated[Uint16, "a general one, or 2010; from version 3 on also 1010 or 1020"]
    sub: Annotated[Uint32, "tells the accounts of a class apart"] = 0
    holder: Annotated[Address | None, "of a free balance, a bank account, a till or a shortage; else nil"] = (
        None
    )


class Entry(Record):
    """What is to be booked."""

    asset: AssetId
    debit: Side
    credit: Side
    amount: Positive
    document: Annotated[Hash, "the voucher"]
    year: Annotated[Uint16, "last year, as long as it is not closed; 0: the running one"]


class Booking(Record):
    """Bookings by hand. One that is paid stands in the books."""

    entry: Inline[Entry]
    requester: Address
    state: State = PaymentState.REQUESTED
    approvals: Annotated[tuple[Address, ...], AtMost(APPROVALS_MAX)] = ()
    due: Annotated[Time, "from when it can be posted, once approved"] = 0

    @property
    def is_open(self) -> bool:
        """Return whether it waits for approvals or for its time."""
        return self.state in (PaymentState.REQUESTED, PaymentState.APPROVED)


class Counter(Record):
    """Number of the newest booking."""

    bookings: Uint48


class VoucherDay(Record):
    """The date of a journal entry's voucher. No record: the entry counts from its posting."""

    day: Day


OPEN_BOOKINGS: Final = Index(12, "open_booking", (), lambda _, booking: () if booking.is_open else None)
BOOKINGS: Final = Table(ID, 11, "booking", (uint_key("booking", 48),), Booking, (OPEN_BOOKINGS,))
BOOKING_COUNTER: Final = Table(ID, 13, "booking_counter", (), Counter)
VOUCHER_DAYS: Final = Table(ID, 136, "voucher_day", (uint_key("booking", 48),), VoucherDay)


@event(ID, 8, zh="{booking}号记账申请：{state}")
class BookingTurned(EventRecord):
    """A booking is in another state."""

    booking: BookingId
    state: State


@event(ID, 9, zh="{booking}号记账申请到期时已不能入账：{code}")
class BookingLapsed(EventRecord):
    """An approved journal entry could no longer be posted when it fell due, and is rejected."""

    booking: BookingId
    code: Annotated[Uint16, "why it could not be posted"]


@method(ID, 21, Signed(), gas=60, zh="申请记账{amount}：借方{debit}，贷方{credit}")
def book(ctx: Context, entry: Inline[Entry]) -> BookingId:
    """Request a journal entry (general ledger or current account), as treasurer; returns its number.

    *Rule*: a free balance or a till is debited at its holder's request alone, who needs no office for it.
    """
    return store_booking(ctx, entry, is_preparer=False)


@method(ID, 137, Signed(), gas=60, zh="申请按{day}的凭证记账{amount}：借方{debit}，贷方{credit}")
def book_dated(
    ctx: Context,
    asset: AssetId,
    debit: Side,
    credit: Side,
    amount: Positive,
    document: Annotated[Hash, "the voucher"],
    day: Annotated[Day, "of the voucher, in this year or in the last one while that is open"],
) -> BookingId:
    """Request a journal entry that counts for the year of its voucher's date; returns its number."""
    return store_booking(ctx, Entry(asset, debit, credit, amount, document, 0), is_preparer=False, day=day)


def store_booking(ctx: Context, entry: Entry, is_preparer: bool, day: int | None = None) -> int:
    """Store a journal entry. An officer whom `controls` lets prepare entries needs no further role."""
    view, actor = ctx.view, ctx.actor
    assert actor is not None, "the capability asks for an actor"
    if not is_preparer:
        _check_may_name_shortage(ctx, entry)
    debit, credit = _find_key(ctx, entry.asset, entry.debit), _find_key(ctx, entry.asset, entry.credit)
    if debit == credit or entry.debit.class_ == entry.credit.class_ == Chart.FREE_BALANCE:
        fail(TreasuryError.CLASS, "treasury.two_accounts", None, entry.credit.class_)
    names = AccountName.from_key(debit), AccountName.from_key(credit)
    cash_entries.check_sides(*names, is_debit_held=entry.debit.holder is not None)
    debtor = None if entry.debit.class_ == Chart.BANK else entry.debit.holder
    if debtor is None and not is_preparer and not holds_any(ctx, TREASURER, BOARD):
        fail(Code.ROLE, "treasury.requester", TREASURER, actor)
    if debtor not in (None, actor):
        fail(Code.POLICY_UNMET, "ledger.authority", None, debtor)
    _check_now(ctx, entry)
    number = BOOKING_COUNTER.count_up(view, "bookings")
    if day is not None:
        _check_day(ctx, entry.asset, day)
        VOUCHER_DAYS.put(view, VOUCHER_DAYS.key(number), VoucherDay(day))
        year = get_calendar(view).compute_year(day)
        entry = replace(entry, year=year if year < find_year(ctx) else 0)
    _put(ctx, number, Booking(entry, actor))
    return number


@method(ID, 22, *BY_ANYBODY, gas=60, zh="同意{booking}号记账申请")
def approve_booking(ctx: Context, booking: BookingId) -> State:
    """Approve a journal entry under the payment tiers; the last approval posts it unless delayed.

    Rules: 1. neither who asked nor who is paid approves, and nobody twice. 2. gov's approval is enough, and
        it alone debits reserves or surplus. 3. from version 2 of `controls` on, that contract counts the
        approvals in place of the tiers.
    """
    view, actor = ctx.view, ctx.actor
    row = get_booking(view, booking)
    if row.state != PaymentState.REQUESTED:
        fail(TreasuryError.STATE, "treasury.approve", PaymentState.REQUESTED, row.state)
    entry, tiers = row.entry, TIERS.get(view, TIERS.key(row.entry.asset)) or Tiers()
    if ctx.environment.system != GOV.name:
        if entry.debit.class_ in EQUITY:
            fail(Code.ROLE, "treasury.equity", GOV.name, actor)
        if actor is None or not holds_any(ctx, TREASURER):
            fail(Code.ROLE, "treasury.approver", TREASURER, actor)
        if actor in (row.requester, entry.credit.holder, *row.approvals):
            fail(TreasuryError.SECOND_PERSON, "treasury.second_person", None, actor)
        row = replace(row, approvals=(*row.approvals, actor))
        if len(row.approvals) < count_approvals_needed(entry.amount, tiers.first, tiers.second):
            BOOKINGS.put(view, BOOKINGS.key(booking), row)
            return row.state
    return commit_booking(ctx, booking, row, tiers.delay_seconds if entry.amount > tiers.second else 0)


def commit_booking(ctx: Context, booking: int, row: Booking, delay: int) -> int:
    """Post an approved journal entry, now or after a delay; returns its state."""
    row = replace(row, state=PaymentState.APPROVED, due=int(ctx.environment.time) + delay)
    if not delay:
        return _post(ctx, booking, row)
    sched.schedule(ctx, ((), (post_booking.instruction(booking),)), (), row.due, gas=PAY_DUE_GAS)
    return _put(ctx, booking, row)


@method(ID, 23, *BY_ANYBODY, gas=40, pause_seconds_max=0, zh="终止{booking}号记账申请")
def reject_booking(ctx: Context, booking: BookingId) -> State:
    """Reject a journal entry, or withdraw one's own request; returns the state."""
    row = get_booking(ctx.view, booking)
    if not row.is_open:
        fail(TreasuryError.STATE, "treasury.reject", PaymentState.APPROVED, row.state)
    if ctx.actor != row.requester and not holds_any(ctx, TREASURER, BOARD):
        fail(Code.ROLE, "treasury.reject", TREASURER, ctx.actor)
    return end_booking(ctx, booking, row)


def end_booking(ctx: Context, booking: int, row: Booking) -> int:
    """Reject an open journal entry."""
    return _put(ctx, booking, replace(row, state=PaymentState.REJECTED))


@method(ID, 24, *BY_ANYBODY, System("sched:treasury"), gas=40, zh="把已批准的{booking}号记账申请入账")
def post_booking(ctx: Context, booking: BookingId) -> State:
    """Post an approved journal entry once it is due, as the chain does; returns state. Open to all."""
    row, now = get_booking(ctx.view, booking), int(ctx.environment.time)
    if row.state != PaymentState.APPROVED:
        return row.state
    if now < row.due:
        fail(TreasuryError.TOO_EARLY, "treasury.due", row.due, now)
    if TreasuryRules.of(ctx).entries_lapse:
        try:
            _check_now(ctx, row.entry, find_day(ctx.view, booking))
        except CallFailed as refusal:
            if refusal.code == Code.GAS:
                raise
            ctx.emit(BookingLapsed(booking, int(refusal.code)))
            return _put(ctx, booking, replace(row, state=PaymentState.REJECTED))
    return _post(ctx, booking, row)


def _check_may_name_shortage(ctx: Context, entry: Entry) -> None:
    """Keep other refusals from telling anybody but treasurers and directors what a teller owes."""
    if not TreasuryRules.of(ctx).cash_entries:
        return
    for side in (entry.debit, entry.credit):
        is_of_another = side.class_ == Chart.OTHER_CLAIMS and side.holder not in (None, ctx.actor)
        if is_of_another and not holds_any(ctx, TREASURER, BOARD):
            fail(Code.ROLE, "treasury.requester", TREASURER, ctx.actor)


def _find_key(ctx: Context, asset: int, side: Side) -> bytes:
    if side.holder is None:
        return general_key(side.class_, asset, side.sub)
    view, takes_cash = ctx.view, TreasuryRules.of(ctx).cash_entries
    if takes_cash and side.class_ in cash_entries.HELD_CLASSES and not side.sub:
        return cash_entries.find_held_account(view, side.holder, side.class_, asset)
    if side.class_ != Chart.FREE_BALANCE or side.sub:
        fail(TreasuryError.CLASS, "treasury.holder", Chart.FREE_BALANCE, side.class_)
    if not auth.is_open(view, side.holder):
        fail(Code.NO_ACCOUNT, "treasury.payee", None, side.holder)
    return account_key(side.holder, Chart.FREE_BALANCE, asset)


def _check_day(ctx: Context, asset: int, day: int) -> None:
    year = get_calendar(ctx.view).compute_year(min(day, ctx.environment.day))
    if day > ctx.environment.day or year < find_year(ctx) - 1:
        fail(BookkeepingError.VOUCHER_DAY, "treasury.voucher_day")
    if year <= find_newest_closed(ctx.view, asset):
        fail(TreasuryError.YEAR_CLOSED, "treasury.year_closed", None, year)


def _check_now(ctx: Context, entry: Entry, day: int = 0) -> None:
    """Check what may change while a booking waits: its year is open, the indivisible reserve covers a loss
    alone, no debt or claim is overpaid, and a bank account or a till has the money."""
    view = ctx.view
    if day:
        _check_day(ctx, entry.asset, day)
    last_year = find_year(ctx) - 1
    if entry.year not in (0, last_year):
        fail(TreasuryError.TERMS, "treasury.booking_year", last_year, entry.year)
    if entry.year and YEARS.get(view, YEARS.key(entry.asset, entry.year)) is not None:
        fail(TreasuryError.YEAR_CLOSED, "treasury.year_closed", None, entry.year)
    if entry.debit.class_ == GeneralClass.RESERVES:
        reserve = find_balance(list_balances(view, entry.asset), GeneralClass.RESERVES)
        loss = -find_retained(view, entry.asset) if entry.credit.class_ == GeneralClass.SURPLUS else 0
        if entry.amount > min(reserve, loss):
            fail(TreasuryError.RESERVE, "treasury.loss", max(min(reserve, loss), 0), entry.amount)
    for side, classes, sign in ((entry.debit, _DEBTS, 1), (entry.credit, _CLAIMS, -1)):
        if side.class_ in classes:
            account = get_account(view, _find_key(ctx, entry.asset, side))
            owed = 0 if account is None else sign * account.credit_balance
            if entry.amount > owed:
                fail(TreasuryError.NOT_OWED, "treasury.owed", max(owed, 0), entry.amount)
    if entry.debit.class_ in cash_entries.MONEY_CLASSES or entry.credit.class_ in cash_entries.MONEY_CLASSES:
        debit, credit = [
            AccountName.from_key(_find_key(ctx, entry.asset, one)) for one in (entry.debit, entry.credit)
        ]
        cash_entries.check_money(view, debit, credit, entry.amount)


def _post(ctx: Context, number: int, row: Booking) -> int:
    view, entry, day = ctx.view, row.entry, find_day(ctx.view, number)
    _check_now(ctx, entry, day)
    debit, credit = _find_key(ctx, entry.asset, entry.debit), _find_key(ctx, entry.asset, entry.credit)
    open_general(view, debit)
    open_general(view, credit)
    undated = get_calendar(view).compute_last_day(entry.year) if entry.year else ctx.environment.day
    with cut_off.dated(ctx, day or undated, PostingCode.BOOKED):
        cash_entries.post_entry(ctx, debit, credit, entry.amount, number.to_bytes(6, "big"), day)
    if entry.year and not TreasuryRules.of(ctx).cut_off:
        note_late(ctx, entry.asset, entry.debit.class_, entry.credit.class_, entry.amount)
    return _put(ctx, number, replace(row, state=PaymentState.PAID))


def _put(ctx: Context, number: int, row: Booking) -> int:
    BOOKINGS.put(ctx.view, BOOKINGS.key(number), row)
    ctx.emit(BookingTurned(number, row.state))
    return row.state


def get_booking(view: View, number: int) -> Booking:
    """Return a journal entry, or fail with UNKNOWN_BOOKING."""
    return BOOKINGS.need(
        view, BOOKINGS.key(number), TreasuryError.UNKNOWN_BOOKING, "treasury.booking", number
    )


def find_day(view: View, number: int) -> int:
    """Return the date of a journal entry's voucher, or 0 if it has none. It costs no gas."""
    row = VOUCHER_DAYS.peek(view, VOUCHER_DAYS.key(number))
    return 0 if row is None else row.day


def make_request(entry: Entry, day: int) -> Value:
    """Return the call that requests an entry, with the date of its voucher unless that is 0."""
    if not day:
        return book.instruction(entry)
    return book_dated.instruction(entry.asset, entry.debit, entry.credit, entry.amount, entry.document, day)


def read_request(view: View, number: int) -> Value:
    """Return the call that requested a journal entry, which is what its approvers read."""
    return make_request(get_booking(view, number).entry, find_day(view, number))


class BookingAnswer(Record):
    """A booking with its number."""

    booking: BookingId
    record: Inline[Booking]


@query(ID)
def query_booking(ctx: QueryContext, booking: BookingId) -> BookingAnswer | None:
    """Return a journal entry."""
    row = BOOKINGS.get(ctx.view, BOOKINGS.key(booking))
    return None if row is None else BookingAnswer(booking, row)


@query(ID)
def query_bookings(ctx: QueryContext, after: After[BookingId]) -> Page[BookingAnswer]:
    """List the journal entries awaiting approval or the end of their delay, oldest first."""
    page = BOOKINGS.page(ctx.view, OPEN_BOOKINGS, after=() if after is None else (after,))
    return tuple([BookingAnswer(booking, row) for (booking,), row in page])


@query(ID)
def query_voucher_day(ctx: QueryContext, booking: BookingId) -> Day | None:
    """Return the date of a journal entry's voucher."""
    return find_day(ctx.view, booking) or None
