"""The reversal of a payment for shares (version 4). It is no redemption, so it waits in no queue."""

from protocol.contracts.ledger.accounts import account_key, open_account
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import leg
from protocol.contracts.members.records import MemberId, get_member
from protocol.contracts.members.status import set_shares_paid
from protocol.contracts.shares.records import (
    ADDRESS_OF,
    ID,
    ClassId,
    Shares,
    capital_key,
    get_class,
    get_holding,
    put_holding,
)
from protocol.vm.context import Context
from protocol.vm.events import EventRecord, event
from protocol.vm.records import replace
from protocol.vm.values import Amount
from protocol.vm.view import View


@event(ID, 110, zh="{member}的股金缴款{amount}已冲正，注销{shares}股")
class PurchaseReversed(EventRecord):
    """A payment for shares was reversed."""

    member: MemberId
    class_: ClassId
    shares: Shares
    amount: Amount


def count_reversible(view: View, member: int, class_: int) -> int:
    """Return what a member has paid in, without the shares that are pledged or wait for redemption."""
    holding = get_holding(view, member, class_)
    return holding.free * get_class(view, class_).par + holding.instalment


def reverse_purchase(ctx: Context, member: int, class_: int, at_most: int) -> int:
    """Return a payment to the current account, and cancel the shares that it bought; returns the amount."""
    inside, view = ctx.enter(ID), ctx.view
    record, row, holding = (
        get_member(view, member),
        get_class(view, class_),
        get_holding(view, member, class_),
    )
    amount = min(at_most, count_reversible(view, member, class_))
    if not amount:
        return 0
    count, instalment = divmod(holding.count * row.par + holding.instalment - amount, row.par)
    cancelled, code = holding.count - count, PostingCode.SHARES_REVERSED
    waiting = account_key(ADDRESS_OF, Chart.ESCROW, row.asset, member)
    open_account(view, waiting)
    if cancelled:
        leg(inside, capital_key(member, row.asset), waiting, cancelled * row.par, code)
    leg(inside, waiting, account_key(record.account, Chart.FREE_BALANCE, row.asset), amount, code)
    put_holding(inside, member, class_, holding, replace(holding, count=count, instalment=instalment))
    if cancelled and row.membership:
        set_shares_paid(inside, member, record.shares_paid - cancelled * row.par)
    inside.emit(PurchaseReversed(member, class_, cancelled, amount))
    return amount
