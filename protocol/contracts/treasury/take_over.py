"""Funds, budget lines and general accounts of an old system (version 2), which an opening book brings in."""

from typing import Annotated

from protocol.contracts.ledger.accounts import account_key, open_account
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import post
from protocol.contracts.members.records import RoleName
from protocol.contracts.open_book import (
    bring_in,
    check_asset,
    get_open_book,
    take_over_method,
)
from protocol.contracts.treasury.general import general_key, open_general
from protocol.contracts.treasury.records import (
    ADDRESS_OF,
    COUNTER,
    FUNDS,
    ID,
    LINES,
    Carry,
    Fund,
    FundId,
    Line,
    LineId,
    Name,
    Year,
    get_fund,
    reserve_key,
)
from protocol.money import check_amount
from protocol.vm.context import Context
from protocol.vm.records import replace
from protocol.vm.values import Amount, Balance, Positive, Uint16, Uint32
from protocol.vm.view import View


@take_over_method(ID, 18, gas=20, zh="从旧账转入科目{class}，借方余额{balance}")
def take_over_account(
    ctx: Context,
    class_: Annotated[Uint16, "one that a treasurer books to"],
    sub: Annotated[Uint32, "tells the accounts of a class apart"],
    balance: Annotated[Balance, "debits less credits"],
) -> Balance:
    """Import a general ledger account, such as equipment, payables or income; returns the balance."""
    account = general_key(class_, get_open_book(ctx.view).asset, sub)
    open_general(ctx.view, account)
    bring_in(ctx, account, balance)
    return balance


@take_over_method(ID, 19, gas=20, zh="从旧账转入{fund}的余额{balance}")
def take_over_fund(ctx: Context, fund: FundId, balance: Positive) -> Amount:
    """Import the balance of a fund; returns the balance."""
    bring_in(ctx, reserve_key(fund, _get_fund(ctx.view, fund).asset), -balance)
    return balance


@take_over_method(
    ID,
    20,
    gas=40,
    zh="从旧账转入{fund}的预算项目{name}（{year}年），预算{amount}，已用{spent}，由{owner}负责",
)
def take_over_line(
    ctx: Context,
    fund: FundId,
    name: Name,
    amount: Amount,
    spent: Annotated[Amount, "it is part of the old books' class 5020, and moves to the line from account 0"],
    year: Year,
    carry: Carry,
    owner: RoleName,
) -> LineId:
    """Import a budget line, regardless of its fund's balance; returns its number.

    *Rule*: a line that is overspent grows to what was spent.
    """
    view, row = ctx.view, _get_fund(ctx.view, fund)
    line = Line(fund, name, max(amount, spent), spent, committed=0, year=year, carry=carry, owner=owner)
    number = COUNTER.count_up(view, "lines")
    LINES.put(view, LINES.key(number), line)
    FUNDS.put(view, FUNDS.key(fund), replace(row, allotted=check_amount(row.allotted + line.left)))
    if spent:
        cost, general = (
            account_key(ADDRESS_OF, Chart.EXPENSES, row.asset, number),
            general_key(Chart.EXPENSES, row.asset),
        )
        open_account(view, cost)
        open_general(view, general)
        post(view, ctx.environment, cost, general, spent, PostingCode.BROUGHT_IN)
    return number


def _get_fund(view: View, number: int) -> Fund:
    fund = get_fund(view, number)
    check_asset(get_open_book(view), fund.asset)
    return fund
