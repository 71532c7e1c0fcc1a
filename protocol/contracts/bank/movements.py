"""Money on its way to a target, and the steps from which the handler of each kind of target is made."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Final

from protocol.contracts import allocation
from protocol.contracts.activity import note_payment_in
from protocol.contracts.allocation import Move
from protocol.contracts.bank.errors import BankError
from protocol.contracts.bank.events import Received, TakenBack
from protocol.contracts.bank.records import Item, Target
from protocol.contracts.bank_links import waiting_key
from protocol.contracts.dated_moves import date_claim
from protocol.contracts.ledger.accounts import FROZEN_OUT, account_key, default_flags, open_account
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import post
from protocol.contracts.lending.outside_payments import CreditDays
from protocol.contracts.members.records import OPEN_STATUSES, MemberStatus, get_member
from protocol.contracts.teller.claims import start_collection
from protocol.contracts.teller.records import ID as TELLER_ID
from protocol.contracts.treasury import cut_off
from protocol.contracts.treasury.value_dates import DATED_ITEMS, DatedItem, note_refused
from protocol.vm.context import Context, fail
from protocol.vm.view import View

ALLOCATION_GAS_MAX: Final = 600_000
"""Money whose allocation needs more gas stays in the current account."""


@dataclass(frozen=True, slots=True)
class Movement:
    """An amount that is to be posted.

    Args:
        account: the linked account.
        source: the ledger account that is debited with money in: class 1010, or where an open item waits.
        key: of its entry.
        day: from which it counts in the books.
        amount: below 0 for money out.
        item: the number under which it is recorded.
        parts: what a payer wants done with money for a member, beyond what its target says.
        value_day: from which it counts for a member, where it restores an earlier entry; 0: `day`.
        loan_day: from which loan payments count; 0: as for the rest.
    """

    account: int
    asset: int
    source: bytes
    key: bytes
    day: int
    amount: int
    item: int
    parts: tuple[allocation.Part, ...] = ()
    value_day: int = 0
    loan_day: int = 0

    @property
    def ref(self) -> bytes:
        """Return the reference of its postings."""
        return b"#%d" % self.item


@dataclass(frozen=True, slots=True)
class Placed:
    """What a handler has done.

    Args:
        member: whom it concerns.
        other: the item that it has cleared or reversed.
    """

    member: int = 0
    moves: tuple[Move, ...] = ()
    other: int = 0


def _find_nobody(_view: View, _target: Target) -> int:
    return 0


@dataclass(frozen=True, slots=True)
class Handler:
    """How one kind of target takes money.

    Args:
        post: moves exactly the amount against the source, or fails the call.
        undo: takes some or all of an item back, given a movement of the opposite sign whose `item` is that
            item's number; None: what was posted is final.
        find_member: returns the member who has an interest in a target, or 0.
    """

    post: Callable[[Context, Movement, Target], Placed]
    undo: Callable[[Context, Movement, Item], None] | None = None
    find_member: Callable[[View, Target], int] = _find_nobody


def suspense_key(asset: int, amount: int) -> bytes:
    """Return the ledger account in which a signed amount waits when nothing matches it."""
    return waiting_key(Chart.UNIDENTIFIED_RECEIPTS if amount > 0 else Chart.UNEXPLAINED_DEBITS, asset)


def post_against(ctx: Context, movement: Movement, account: bytes) -> None:
    """Credit a ledger account with money in, or debit it with money out. The source itself needs no leg."""
    view, source, amount = ctx.view, movement.source, movement.amount
    if account == source:
        return
    with cut_off.dated(ctx, movement.day, PostingCode.BANK_RECEIPT, PostingCode.BANK_DEBIT):
        if amount > 0:
            post(view, ctx.environment, source, account, amount, PostingCode.BANK_RECEIPT, movement.ref)
        else:
            post(view, ctx.environment, account, source, -amount, PostingCode.BANK_DEBIT, movement.ref)


def note_dated(ctx: Context, movement: Movement, member: int) -> None:
    """Record that an item has moved as of its day, and report it if the year of that day is closed."""
    if cut_off.is_backdated(ctx, movement.day):
        DATED_ITEMS.put(ctx.view, DATED_ITEMS.key(movement.item), DatedItem(movement.day))
        cut_off.note_if_closed(ctx, movement.day, movement.asset, movement.amount, member)


def get_value_day(view: View, number: int, item: Item) -> int:
    """Return the day as of which an item is undone. Before the cut-off was adopted, that is its posting."""
    dated = DATED_ITEMS.peek(view, DATED_ITEMS.key(number))
    return item.posted if dated is None else dated.value_day


def credit_member(
    ctx: Context, movement: Movement, member: int, parts: tuple[allocation.Part, ...] = ()
) -> Placed:
    """Credit the current account of a member or an applicant, and allocate the money as of its day.

    Raises:
        CallFailed: SIDE; TARGET if the membership has ended.
    """
    view, asset, amount = ctx.view, movement.asset, movement.amount
    row = get_member(view, member)
    if amount < 0:
        fail(BankError.SIDE, "bank.member_debit", None, member)
    if row.status not in OPEN_STATUSES:
        fail(BankError.TARGET, "bank.member_left", None, member)
    current = account_key(row.account, Chart.FREE_BALANCE, asset)
    awaits_estate = row.status == MemberStatus.DECEASED and row.until
    open_account(view, current, default_flags(Chart.FREE_BALANCE) | (FROZEN_OUT if awaits_estate else 0))
    post_against(ctx, movement, current)
    note_payment_in(view, ctx.environment, row.account)
    ctx.emit(Received(movement.item, member, asset, amount))
    moves: list[Move] = []
    day = movement.value_day or movement.day

    def allocate() -> None:
        moves.extend(allocation.allocate(ctx, row.account, asset, amount, parts, day, movement.loan_day))

    if ctx.attempt(ALLOCATION_GAS_MAX, allocate) is not None:
        note_refused(ctx, asset, amount, day, member)
    return Placed(member, tuple(moves))


def debit_member(ctx: Context, movement: Movement, item: Item, moves: tuple[Move, ...]) -> int:
    """Take money out back from a member: from its moves, then the current account, and the rest as a claim.

    Returns what the member now owes of it.
    """
    member, day = item.member, get_value_day(ctx.view, movement.item, item)
    account, amount, code = get_member(ctx.view, member).account, -movement.amount, PostingCode.BANK_REVERSED
    with cut_off.dated(ctx, movement.day, code):
        owed = allocation.reverse_allocation(
            ctx, account, moves, amount, movement.source, code, movement.ref, CreditDays(day, item.posted)
        )
    if owed:
        start_collection(ctx.enter(TELLER_ID), account, movement.asset)
        restored = sum([move.amount for move in moves if move.target == allocation.Target.CLAIM])
        date_claim(ctx, account, movement.asset, max(owed - restored, 0), movement.day)
    ctx.emit(TakenBack(movement.item, member, movement.asset, amount, owed))
    return owed
