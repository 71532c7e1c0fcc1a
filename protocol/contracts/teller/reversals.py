"""The reversal of a cash deposit."""

from protocol.contracts.acts import Act, Control, DutyKind, is_gated
from protocol.contracts.allocation import describe_reclaim, reverse_allocation
from protocol.contracts.assets.deposits import CASHIER, compute_ref, void
from protocol.contracts.assets.receipts import RECEIPTS, Receipt, ReceiptId, ReceiptNumber, ReceiptState
from protocol.contracts.ledger.chart import PostingCode
from protocol.contracts.teller.claims import start_collection
from protocol.contracts.teller.errors import TellerError
from protocol.contracts.teller.records import (
    ID,
    REVERSAL_DAYS_MAX,
    REVERSALS,
    SPLITS,
    Reason,
    Reversal,
)
from protocol.contracts.tills import is_cashier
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
    """A cash deposit was reversed."""

    teller: Address
    receipt: ReceiptNumber
    member: Address
    asset: AssetId
    amount: Amount
    owed: Amount


def _describe_reversal(ctx: Context, teller: Address, asset: int, number: int, _reason: str) -> Act:
    """Name the teller as a party unless the request is their own, so that they never approve it."""
    receipt = ReceiptId(teller, asset, number)
    row, split = _get_receipt(ctx, receipt), SPLITS.peek(ctx.view, receipt.key_in(SPLITS))
    parties = (row.member,) if teller in (ctx.actor, row.member) else (row.member, teller)
    moves = () if split is None else split.moves
    reclaim = describe_reclaim(
        ctx, receipt.key, row.member, asset, moves, row.amount, PostingCode.CASH_REVERSED
    )
    return Act(DutyKind.REVIEW, parties, row.amount, asset, checkers=(TREASURER,), reclaim=reclaim)


@method(
    ID,
    3,
    Signed(),
    gas=200,
    control=Control(DutyKind.REVIEW, _describe_reversal, (CASHIER, TREASURER)),
    zh="冲正出纳{teller}的{receipt}号收据，原因：{reason}",
)
def reverse(ctx: Context, teller: Address, asset: AssetId, receipt: ReceiptNumber, reason: Reason) -> Amount:
    """Reverse a cash deposit of the last 7 days, once; returns what the member has spent of it and now owes.

    *Rule*: a teller or a treasurer asks for it, and a treasurer who is neither its teller nor its member
    approves. Without internal control, that treasurer makes the call.
    """
    view, found = ctx.view, ReceiptId(teller, asset, receipt)
    row = _get_receipt(ctx, found)
    assert ctx.actor is not None, "the capability asks for an actor"
    if not is_gated(ctx.registry) and (ctx.actor in (teller, row.member) or not holds_any(ctx, TREASURER)):
        fail(Code.ROLE, "teller.treasurer", TREASURER, ctx.actor)
    if row.state == ReceiptState.PENDING:
        fail(TellerError.STILL_PENDING, "teller.pending", None, row.hold)
    if row.state != ReceiptState.CREDITED:
        fail(TellerError.UNDONE, "teller.undone", None, receipt)
    age = ctx.environment.day - row.changed
    if age > REVERSAL_DAYS_MAX:
        fail(TellerError.TOO_OLD, "teller.reversal_days", REVERSAL_DAYS_MAX, age)
    if not reason.strip():
        fail(TellerError.NO_REASON, "teller.reason")
    till, split = void(ctx, found, row, ReceiptState.REVERSED), SPLITS.get(view, found.key_in(SPLITS))
    moves, ref = () if split is None else split.moves, compute_ref(found, row)
    owed = reverse_allocation(
        ctx, row.member, moves, row.amount, till, PostingCode.CASH_REVERSED, ref, row.day
    )
    REVERSALS.put(view, found.key_in(REVERSALS), Reversal(ctx.actor, reason, owed))
    if owed:
        start_collection(ctx, row.member, asset)
    ctx.emit(Reversed(teller, receipt, row.member, asset, row.amount, owed))
    return owed


def _get_receipt(ctx: Context, receipt: ReceiptId) -> Receipt:
    """Return a receipt to a teller or a treasurer. Nobody else learns whether it exists."""
    if not (holds_any(ctx, TREASURER) or (ctx.actor is not None and is_cashier(ctx.view, ctx.actor))):
        fail(Code.ROLE, "teller.officer", CASHIER, ctx.actor)
    return RECEIPTS.need(ctx.view, receipt.key, TellerError.NO_RECEIPT, "teller.receipt", receipt.receipt)
