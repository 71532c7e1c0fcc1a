"""Payments between members."""

from typing import Annotated

from protocol.contracts import auth
from protocol.contracts.assets.records import ID, Memo, get_moving
from protocol.contracts.ledger.accounts import ACCOUNT, account_key, open_account
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import leg
from protocol.errors import Code
from protocol.params import ARGUMENT_LIST_ITEMS_MAX
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import Owner
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.records import AtMost, Record
from protocol.vm.values import Amount, AssetId, Positive


class Payment(Record):
    """One of many payments."""

    to: Address
    amount: Positive


@event(ID, 6, zh="{from}已付给{to} {amount}")
class Transferred(EventRecord):
    """A member paid another."""

    from_: Address
    to: Address
    asset: AssetId
    amount: Amount
    memo: Memo | None


@method(ID, 7, Owner("from"), gas=20, zh="付给{to} {amount}")
def transfer(
    ctx: Context, from_: Address, to: Address, asset: AssetId, amount: Positive, memo: Memo | None
) -> Amount:
    """Pay another account; returns the amount."""
    get_moving(ctx.view, asset)
    _pay(ctx, from_, to, asset, amount)
    ctx.emit(Transferred(from_, to, asset, amount, memo))
    return amount


@method(ID, 8, Owner("from"), gas=20, zh="一次付出多笔：{payments}")
def transfer_many(
    ctx: Context,
    from_: Address,
    asset: AssetId,
    payments: Annotated[tuple[Payment, ...], AtMost(ARGUMENT_LIST_ITEMS_MAX, low=1)],
) -> Amount:
    """Pay several accounts, either all or none; returns the total."""
    get_moving(ctx.view, asset)
    for payment in payments:
        _pay(ctx, from_, payment.to, asset, payment.amount)
        ctx.emit(Transferred(from_, payment.to, asset, payment.amount, memo=None))
    return sum([payment.amount for payment in payments])


def _pay(ctx: Context, payer: Address, payee: Address, asset: int, amount: int) -> None:
    leg(
        ctx,
        account_key(payer, Chart.FREE_BALANCE, asset),
        find_claim(ctx, payee, asset),
        amount,
        PostingCode.PAYMENT,
    )


def find_claim(ctx: Context, payee: Address, asset: int) -> bytes:
    """Return the free balance of a payee who exists, opened in this asset when there is none.

    Raises:
        CallFailed: NO_ACCOUNT.
    """
    claim = account_key(payee, Chart.FREE_BALANCE, asset)
    if ctx.view.get(ACCOUNT.prefix + claim) is None:
        if not auth.is_open(ctx.view, payee):
            fail(Code.NO_ACCOUNT, "assets.payee", None, payee)
        open_account(ctx.view, claim)
    return claim
