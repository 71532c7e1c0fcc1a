"""A list of payments under one signature, such as wages or the proceeds of a harvest (version 3)."""

from typing import Annotated, Final

from protocol.contracts.assets.errors import ListError
from protocol.contracts.assets.payments import Payment, find_claim
from protocol.contracts.assets.records import ID, get_moving
from protocol.contracts.ledger.accounts import REF_BYTES_MAX, Ref, account_key
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.lists import post_list
from protocol.params import ARGUMENT_LIST_ITEMS_MAX
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import Owner
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.keys import data_key, uint_key
from protocol.vm.records import AtMost, Record
from protocol.vm.tables import Table
from protocol.vm.values import Amount, AssetId, Uint16, Uint48


class PaidList(Record):
    """How many payments each payer has made in lists under each reference."""

    payments: Uint48


LISTS: Final = Table(
    ID, 40, "list", (data_key("payer", 20), uint_key("asset", 32), data_key("ref", REF_BYTES_MAX)), PaidList
)


@event(ID, 14, zh="{from}已按名单付出{count}笔，共{amount}")
class ListPaid(EventRecord):
    """An account paid a list of payees."""

    from_: Address
    asset: AssetId
    amount: Amount
    count: Annotated[Uint16, "of payments"]


@method(ID, 21, Owner("from"), gas=20, zh="按名单付款：{payments}")
def pay_list(
    ctx: Context,
    from_: Address,
    asset: AssetId,
    payments: Annotated[tuple[Payment, ...], AtMost(ARGUMENT_LIST_ITEMS_MAX, low=1)],
    ref: Annotated[Ref, "shown in the statements of the payer and of every payee"],
    paid_before: Annotated[Uint48, "payments in the earlier parts of this list; 0: the reference is new"],
) -> Amount:
    """Pay a list of accounts, either all or none, with one debit; returns the total.

    *Rule*: each part of a list says how many payments precede it under its reference, so none is paid twice.
    """
    view, key = ctx.view, LISTS.key(from_, asset, ref.ljust(REF_BYTES_MAX, b"\0"))
    get_moving(view, asset)
    paid = (LISTS.get(view, key) or PaidList(0)).payments
    if paid != paid_before:
        fail(ListError.LIST_PAID, "assets.paid_before", paid, paid_before)
    LISTS.put(view, key, PaidList(paid + len(payments)))
    total = post_list(
        ctx,
        account_key(from_, Chart.FREE_BALANCE, asset),
        [(one.to, one.amount) for one in payments],
        PostingCode.PAYMENT,
        ref,
        lambda payee: find_claim(ctx, payee, asset),
    )
    ctx.emit(ListPaid(from_, asset, total, len(payments)))
    return total
