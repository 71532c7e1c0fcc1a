"""The reversal of a counter receipt: a deposit, a withdrawal or a transfer."""

from protocol.contracts.acts import Act, Control, DutyKind, Reclaim, Step, is_gated
from protocol.contracts.allocation import describe_reclaim, reverse_allocation
from protocol.contracts.assets.deposits import CASHIER, compute_ref, void
from protocol.contracts.assets.receipts import RECEIPTS, Receipt, ReceiptId, ReceiptNumber, ReceiptState
from protocol.contracts.ledger.chart import PostingCode
from protocol.contracts.lending.outside_payments import CreditDays
from protocol.contracts.teller.claims import start_collection
from protocol.contracts.teller.debits import reverse_debit
from protocol.contracts.teller.deposits import note_closed_year
from protocol.contracts.teller.errors import TellerError
from protocol.contracts.teller.records import (
    ID,
    REVERSAL_DAYS_MAX,
    REVERSALS,
    SPLITS,
    Reason,
    Reversal,
    find_debit,
    get_moves,
    get_value_day,
)
from protocol.contracts.teller.rules import TellerRules
from protocol.contracts.tills import is_cashier
from protocol.contracts.treasury import cut_off
from protocol.contracts.treasury.records import TREASURER, holds_any
from protocol.errors import Code
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import Signed
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.values import Amount, AssetId


@event(ID, 2, zh="出纳{teller}的{receipt}号收据已冲正：{member}的{amount}，其中{owed}记为欠款")
class Reversed(EventRecord):
    """A counter receipt was reversed."""

    teller: Address
    receipt: ReceiptNumber
    member: Address
    asset: AssetId
    amount: Amount
    owed: Amount


def list_parties(ctx: Context, receipt: ReceiptId, row: Receipt) -> tuple[Address, ...]:
    """List who may not approve a reversal. Its teller is among them, unless the request is their own."""
    tellers = () if receipt.teller == ctx.actor else (receipt.teller,)
    return tuple(dict.fromkeys((row.member, _find_recipient(ctx, receipt, row), *tellers)))


def _find_recipient(ctx: Context, receipt: ReceiptId, row: Receipt) -> Address:
    debit = find_debit(ctx.view, receipt)
    return row.member if debit is None or debit.payee is None else debit.payee


def _describe_reversal(ctx: Context, teller: Address, asset: int, number: int, _reason: str) -> Act:
    """Without its teller, reversing a debit pays the member out of a till for which no signer answers."""
    receipt = ReceiptId(teller, asset, number)
    row = _get_receipt(ctx, receipt)
    parties, reclaim = list_parties(ctx, receipt, row), _describe_reclaim(ctx, receipt, row)
    if ctx.actor != teller and find_debit(ctx.view, receipt) is not None:
        return Act(DutyKind.PAYMENT, parties, row.amount, asset, row.member, Step.TWO, reclaim=reclaim)
    return Act(DutyKind.REVIEW, parties, row.amount, asset, checkers=(TREASURER,), reclaim=reclaim)


def _describe_reclaim(ctx: Context, receipt: ReceiptId, row: Receipt) -> Reclaim:
    """Return what a request holds. For a withdrawal that is nothing, which still bars a second request."""
    split, debit = SPLITS.peek(ctx.view, receipt.key_in(SPLITS)), find_debit(ctx.view, receipt)
    moves, amount = () if split is None else split.moves, 0 if debit and debit.is_withdrawal else row.amount
    code = PostingCode.CASH_REVERSED if debit is None else PostingCode.TRANSFER_REVERSED
    return describe_reclaim(
        ctx, receipt.key, _find_recipient(ctx, receipt, row), receipt.asset, moves, amount, code
    )


@method(
    ID,
    3,
    Signed(),
    gas=200,
    control=Control(DutyKind.REVIEW, _describe_reversal, (CASHIER, TREASURER)),
    zh="冲正出纳{teller}的{receipt}号收据，原因：{reason}",
)
def reverse(ctx: Context, teller: Address, asset: AssetId, receipt: ReceiptNumber, reason: Reason) -> Amount:
    """Reverse a receipt of the last 7 days, once; returns what its recipient has spent of it and now owes.

    *Rule*: a teller or a treasurer asks for it, and a treasurer who is neither its teller nor its member
    approves. Without internal control, that treasurer makes the call.
    """
    view, found = ctx.view, ReceiptId(teller, asset, receipt)
    row = _get_receipt(ctx, found)
    assert ctx.actor is not None, "the capability asks for an actor"
    is_party = ctx.actor in (teller, *list_parties(ctx, found, row))
    if not is_gated(ctx.registry) and (is_party or not holds_any(ctx, TREASURER)):
        fail(Code.ROLE, "teller.treasurer", TREASURER, ctx.actor)
    check_reversible(ctx, found, row)
    if not reason.strip():
        fail(TellerError.NO_REASON, "teller.reason")
    owed = post_reversal(ctx, found, row)
    REVERSALS.put(view, found.key_in(REVERSALS), Reversal(ctx.actor, reason, owed))
    if owed:
        start_collection(ctx, _find_recipient(ctx, found, row), asset)
    ctx.emit(Reversed(teller, receipt, row.member, asset, row.amount, owed))
    return owed


def check_reversible(ctx: Context, receipt: ReceiptId, row: Receipt) -> None:
    """Check the state and the age of a receipt: STILL_PENDING, UNDONE, TOO_OLD."""
    if row.state == ReceiptState.PENDING:
        fail(TellerError.STILL_PENDING, "teller.pending", None, row.hold)
    if row.state != ReceiptState.CREDITED:
        fail(TellerError.UNDONE, "teller.undone", None, receipt.receipt)
    age = ctx.environment.day - row.changed
    if age > REVERSAL_DAYS_MAX:
        fail(TellerError.TOO_OLD, "teller.reversal_days", REVERSAL_DAYS_MAX, age)


def post_reversal(ctx: Context, receipt: ReceiptId, row: Receipt) -> int:
    """Post the opposite of a receipt, as of its day; returns what its recipient now owes."""
    view, day = ctx.view, get_value_day(ctx.view, receipt, row)
    if TellerRules.of(ctx).whole_reversals:
        note_closed_year(ctx, row.member, receipt.asset, row.amount, day)
        if (debit := find_debit(view, receipt)) is not None:
            return reverse_debit(ctx, receipt, row, debit)
    till, moves = void(ctx, receipt, row, ReceiptState.REVERSED), get_moves(view, receipt)
    code, ref = PostingCode.CASH_REVERSED, compute_ref(receipt, row)
    with cut_off.dated(ctx, day, code):
        return reverse_allocation(
            ctx, row.member, moves, row.amount, till, code, ref, CreditDays(day, row.changed)
        )


def _get_receipt(ctx: Context, receipt: ReceiptId) -> Receipt:
    """Return a receipt to a teller or a treasurer. Nobody else learns whether it exists."""
    if not (holds_any(ctx, TREASURER) or (ctx.actor is not None and is_cashier(ctx.view, ctx.actor))):
        fail(Code.ROLE, "teller.officer", CASHIER, ctx.actor)
    return RECEIPTS.need(ctx.view, receipt.key, TellerError.NO_RECEIPT, "teller.receipt", receipt.receipt)
