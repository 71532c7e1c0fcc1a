"""Escrow: a payment that waits until what was agreed has happened, with an arbiter for when two disagree.

The payer or the arbiter releases it, the payee or the arbiter gives it back; at the deadline the ledger gives
it back by itself. The agreement stays off the chain, which keeps its hash.
"""

from typing import Annotated

from protocol.contracts.assets.errors import AssetsError
from protocol.contracts.assets.payments import find_claim
from protocol.contracts.assets.records import ESCROWS, ID, Escrow, get_moving
from protocol.contracts.ledger import holds
from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import Owner
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.values import Amount, AssetId, Hash, HoldId, Positive, Time


@event(ID, 11, zh="已代管{payer}给{payee}的{amount}（{hold}号代管款），{deadline}截止")
class EscrowOpened(EventRecord):
    """A payment waits for what was agreed."""

    hold: HoldId
    payer: Address
    payee: Address
    asset: AssetId
    amount: Amount
    deadline: Time


@event(ID, 12, zh="{by}已了结{hold}号代管款。付给收款人：{is_paid}")
class EscrowEnded(EventRecord):
    """A payment that waited was made or given back."""

    hold: HoldId
    is_paid: Annotated[bool, "false: given back"]
    by: Address


@method(
    ID,
    14,
    Owner("payer"),
    gas=20,
    zh="把{amount}交本社代管，事成后付给{payee}；仲裁人是{arbiter}，{deadline}截止",
)
def escrow(
    ctx: Context,
    payer: Address,
    payee: Address,
    asset: AssetId,
    amount: Positive,
    arbiter: Address,
    deadline: Annotated[Time, "when it is given back by itself"],
    terms: Annotated[Hash, "of what was agreed"],
) -> HoldId:
    """Hold an amount in escrow until the agreed conditions are met; returns the hold."""
    if len({payer, payee, arbiter}) != 3:
        fail(AssetsError.TERMS, "assets.three_parties", 3, len({payer, payee, arbiter}))
    get_moving(ctx.view, asset)
    claim = find_claim(ctx, payee, asset)
    number = holds.hold(
        ctx, account_key(payer, Chart.FREE_BALANCE, asset), claim, amount, deadline, PostingCode.ESCROW_PAID
    )
    ESCROWS.put(ctx.view, ESCROWS.key(number), Escrow(payer, payee, arbiter, terms))
    ctx.emit(EscrowOpened(number, payer, payee, asset, amount, deadline))
    return number


@method(ID, 15, Owner("account"), gas=20, zh="把{hold}号代管款付给收款人")
def release_escrow(ctx: Context, account: Address, hold: HoldId) -> Amount:
    """Release an escrow to the payee, as the payer or the arbiter; returns the amount."""
    row = _find(ctx, hold)
    if account not in (row.payer, row.arbiter):
        fail(AssetsError.NOT_PARTY, "assets.escrow_release", None, account)
    amount = holds.capture(ctx, hold, None)
    ctx.emit(EscrowEnded(hold, is_paid=True, by=account))
    return amount


@method(ID, 16, Owner("account"), gas=20, zh="把{hold}号代管款退给付款人")
def refund_escrow(ctx: Context, account: Address, hold: HoldId) -> Amount:
    """Refund an escrow to the payer, as the payee or the arbiter; returns the amount."""
    row = _find(ctx, hold)
    if account not in (row.payee, row.arbiter):
        fail(AssetsError.NOT_PARTY, "assets.escrow_refund", None, account)
    amount = holds.release(ctx, hold)
    ctx.emit(EscrowEnded(hold, is_paid=False, by=account))
    return amount


def _find(ctx: Context, number: int) -> Escrow:
    return ESCROWS.need(ctx.view, ESCROWS.key(number), AssetsError.NO_ESCROW, "assets.escrow", number)
