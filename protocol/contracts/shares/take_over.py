"""Shares of an old system (version 2), which parts of an opening book bring in."""

from typing import Annotated

from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.members.records import MemberId, put_member
from protocol.contracts.members.take_over import get_old_member
from protocol.contracts.open_book import (
    Day,
    OpeningError,
    bring_in,
    check_asset,
    check_past,
    get_open_book,
    take_over_method,
)
from protocol.contracts.shares.records import (
    ADDRESS_OF,
    ID,
    ClassId,
    Holding,
    Shares,
    capital_key,
    get_class,
    get_holding,
    put_holding,
)
from protocol.money import check_amount
from protocol.vm.context import Context, fail
from protocol.vm.records import replace
from protocol.vm.values import Amount


@take_over_method(ID, 15, gas=40, zh="从旧账转入{member}的股金{shares}股（{class}），最近一次入股在{since}")
def take_over(
    ctx: Context,
    member: MemberId,
    class_: ClassId,
    shares: Shares,
    instalment: Annotated[Amount, "paid towards the next share; class 2040"],
    since: Annotated[Day, "of the newest purchase"],
) -> Shares:
    """Import a member's shares of a class, ignoring its minimum and maximum; returns the shares."""
    view = ctx.view
    book, record, row = get_open_book(view), get_old_member(view, member), get_class(view, class_)
    check_past(book, since)
    check_asset(book, row.asset)
    if instalment >= row.par:
        fail(OpeningError.ROW, "opening.instalment", row.par - 1, instalment)
    if get_holding(view, member, class_) != Holding():
        fail(OpeningError.ROW, "opening.holding_twice", None, member)
    capital = check_amount(shares * row.par)
    put_holding(ctx, member, class_, Holding(), Holding(shares, instalment, since_day=since))
    if row.membership:
        put_member(view, member, replace(record, shares_paid=check_amount(record.shares_paid + capital)))
    bring_in(ctx, capital_key(member, row.asset), -capital)
    bring_in(ctx, account_key(ADDRESS_OF, Chart.ESCROW, row.asset, member), -instalment)
    return shares
