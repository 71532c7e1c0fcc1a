"""Funds and their budget lines, and the closing of a year: all that moves equity within the co-op.

What leaves it is `spending.py`; version 2 closes in `closing.py`.
"""

from typing import Annotated, Final, TypeAlias

from protocol.contracts.ledger.accounts import account_key, get_account, open_account
from protocol.contracts.ledger.books import compute_result, find_balance, list_balances
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import leg
from protocol.contracts.members.records import RoleName
from protocol.contracts.treasury.cut_off import check_reconciled
from protocol.contracts.treasury.errors import TreasuryError
from protocol.contracts.treasury.general import GeneralClass, general_key, open_general
from protocol.contracts.treasury.records import (
    ADDRESS_OF,
    BY_ANYBODY,
    BY_BOARD,
    CLOSING_SUB,
    COUNTER,
    FUNDS,
    ID,
    LINES,
    TIERS,
    YEARS,
    Carry,
    ClosedYear,
    Fund,
    FundId,
    Line,
    LineId,
    Name,
    Purpose,
    Restricted,
    Tiers,
    Year,
    check_deficit,
    get_fund,
    get_line,
    reserve_key,
    surplus_key,
)
from protocol.contracts.treasury.rules import TreasuryRules
from protocol.contracts.treasury.years import find_retained, find_year, note_released
from protocol.money import check_amount, date_from_days
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import GOV, Owner
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.records import Inline, replace
from protocol.vm.values import Amount, AssetId, Balance, Positive
from protocol.vm.view import View

FIRST_ASSET: Final = 1

Deficit: TypeAlias = Annotated[bool, "allow more than there is; only gov"]


@event(ID, 1, zh="已新设{fund}")
class FundCreated(EventRecord):
    """A fund exists from now on."""

    fund: FundId


@event(ID, 2, zh="{fund}已增加{amount}")
class Funded(EventRecord):
    """A fund has so much more."""

    fund: FundId
    amount: Amount


@event(ID, 3, zh="{line}已定为{amount}")
class Allotted(EventRecord):
    """A budget line has this amount."""

    line: LineId
    amount: Amount


@event(ID, 4, zh="已结清{year}年的账目，本年盈余{result}")
class YearClosed(EventRecord):
    """A year is closed with this result."""

    asset: AssetId
    year: Year
    result: Balance


@method(ID, 1, *BY_BOARD, gas=40, zh="新设专项资金{name}，用于{purpose}")
def create_fund(ctx: Context, name: Name, purpose: Purpose, asset: AssetId, restricted: Restricted) -> FundId:
    """Create an empty fund; returns its number."""
    number = COUNTER.count_up(ctx.view, "funds")
    FUNDS.put(ctx.view, FUNDS.key(number), Fund(name, purpose, asset, restricted))
    open_account(ctx.view, reserve_key(number, asset))
    open_account(ctx.view, surplus_key(asset))
    ctx.emit(FundCreated(number))
    return number


@method(ID, 2, *BY_BOARD, gas=60, zh="从盈余拨{amount}到{fund}")
def appropriate(ctx: Context, fund: FundId, amount: Positive, deficit: Deficit) -> Amount:
    """Appropriate surplus to a fund; returns the amount.

    Rules: 1. the board takes from closed years alone. 2. fund 0 is the indivisible reserve
        in the co-op's first currency.
    """
    view, is_by_years = ctx.view, TreasuryRules.of(ctx).business_years
    asset = FIRST_ASSET if is_by_years and not fund else get_fund(view, fund).asset
    check_deficit(ctx, deficit)
    if is_by_years and ctx.environment.system != GOV.name:
        surplus = find_retained(view, asset)
    else:
        balances = list_balances(view, asset)
        surplus = find_balance(balances, Chart.SURPLUS) + compute_result(balances)
    if amount > surplus and not deficit:
        fail(TreasuryError.NO_SURPLUS, "treasury.surplus", max(0, surplus), amount)
    if not fund:
        open_account(view, surplus_key(asset))
    leg(ctx, surplus_key(asset), open_fund(view, fund, asset), amount, PostingCode.FUND_APPROPRIATED)
    ctx.emit(Funded(fund, amount))
    return amount


def open_fund(view: View, fund: int, asset: int) -> bytes:
    """Return the ledger account of a fund; that of fund 0 is opened on first use."""
    if fund:
        return reserve_key(fund, asset)
    account = general_key(GeneralClass.RESERVES, asset)
    open_general(view, account)
    return account


@method(ID, 3, Owner("from"), gas=40, zh="从可用余额捐{amount}给{fund}")
def contribute(ctx: Context, from_: Address, fund: FundId, amount: Positive) -> Amount:
    """Contribute to a fund from the current account; returns the amount."""
    row = get_fund(ctx.view, fund)
    source = account_key(from_, Chart.FREE_BALANCE, row.asset)
    leg(ctx, source, reserve_key(fund, row.asset), amount, PostingCode.FUND_GIFT)
    ctx.emit(Funded(fund, amount))
    return amount


@method(ID, 4, *BY_BOARD, gas=40, zh="从{source}转{amount}到{target}")
def transfer(ctx: Context, source: FundId, target: FundId, amount: Positive) -> Amount:
    """Transfer money that an unrestricted fund's budget lines do not need; returns the amount."""
    view = ctx.view
    giver, taker = get_fund(view, source), get_fund(view, target)
    if giver.restricted:
        fail(TreasuryError.RESTRICTED, "treasury.restricted", None, source)
    leg(
        ctx,
        reserve_key(source, giver.asset),
        reserve_key(target, taker.asset),
        amount,
        PostingCode.FUND_TRANSFER,
    )
    _check_allotted(view, source, giver, False)
    ctx.emit(Funded(target, amount))
    return amount


def bear_loss(ctx: Context, number: int, amount: int) -> int:
    """Let a fund bear a loss that is booked as cost, with what its lines leave it; returns how much it bore.

    Called by lending: the reserve is freed for the surplus that the loss has lowered, as a payment frees it.
    """
    fund = get_fund(ctx.view, number)
    part = min(amount, max(fund_balance(ctx.view, number, fund) - fund.allotted, 0))
    if part:
        leg(
            ctx.enter(ID),
            reserve_key(number, fund.asset),
            surplus_key(fund.asset),
            part,
            PostingCode.FUND_LOSS,
        )
        note_released(ctx, fund.asset, part)
    return part


def restore_loss(ctx: Context, number: int, amount: int) -> None:
    """Give a fund back what of a loss that it bore has come in as income; at most what it bore.

    Called by lending: `bear_loss` the other way.
    """
    fund = get_fund(ctx.view, number)
    leg(
        ctx.enter(ID),
        surplus_key(fund.asset),
        reserve_key(number, fund.asset),
        amount,
        PostingCode.FUND_LOSS_BACK,
    )
    note_released(ctx, fund.asset, -amount)
    ctx.emit(Funded(number, amount))


@method(ID, 5, *BY_BOARD, gas=40, zh="从{fund}安排{amount}用于{name}（{year}年），由{owner}负责")
def allot(
    ctx: Context,
    fund: FundId,
    name: Name,
    amount: Positive,
    year: Year,
    carry: Carry,
    owner: RoleName,
    deficit: Deficit,
) -> LineId:
    """Create a budget line; returns its number."""
    view = ctx.view
    check_deficit(ctx, deficit)
    row = get_fund(view, fund)
    line = COUNTER.count_up(view, "lines")
    LINES.put(
        view,
        LINES.key(line),
        Line(fund, name, amount, spent=0, committed=0, year=year, carry=carry, owner=owner),
    )
    _allot(view, fund, row, amount, deficit)
    ctx.emit(Allotted(line, amount))
    return line


@method(ID, 6, *BY_BOARD, gas=40, zh="把{line}改为{amount}")
def change_line(ctx: Context, line: LineId, amount: Amount, deficit: Deficit) -> Amount:
    """Change the amount of a budget line; returns the new amount."""
    view = ctx.view
    check_deficit(ctx, deficit)
    row = get_line(view, line)
    if amount < row.spent + row.committed:
        fail(TreasuryError.BUDGET, "treasury.line_used", row.spent + row.committed, amount)
    LINES.put(view, LINES.key(line), replace(row, amount=amount))
    _allot(view, row.fund, get_fund(view, row.fund), amount - row.amount, deficit)
    ctx.emit(Allotted(line, amount))
    return amount


@method(ID, 17, *BY_ANYBODY, gas=40, zh="收回{line}往年没用完的钱")
def lapse(ctx: Context, line: LineId) -> Amount:
    """Release the rest of a past year's budget line, unless carried over; returns it. Open to all."""
    view = ctx.view
    row = get_line(view, line)
    this_year = find_year(ctx)
    if row.carry or row.year >= this_year:
        fail(TreasuryError.TOO_EARLY, "treasury.line_year", None if row.carry else row.year + 1, this_year)
    if TreasuryRules.of(ctx).closing_waits:
        check_reconciled(ctx, get_fund(view, row.fund).asset, row.year)
    left = row.left
    if not left:
        fail(TreasuryError.NOTHING, "treasury.lapse", 0, 0)
    LINES.put(view, LINES.key(line), replace(row, amount=row.amount - left))
    _allot(view, row.fund, get_fund(view, row.fund), -left, False)
    ctx.emit(Allotted(line, row.amount - left))
    return left


def _allot(view: View, number: int, fund: Fund, more: int, deficit: bool) -> None:
    new = replace(fund, allotted=check_amount(fund.allotted + more))
    FUNDS.put(view, FUNDS.key(number), new)
    if more > 0:
        _check_allotted(view, number, new, deficit)


def _check_allotted(view: View, number: int, fund: Fund, deficit: bool) -> None:
    balance = fund_balance(view, number, fund)
    if fund.allotted > balance and not deficit:
        fail(TreasuryError.ALLOTMENT, "treasury.allotted", balance, fund.allotted)


def fund_balance(view: View, number: int, fund: Fund) -> int:
    """Return what a fund has."""
    row = get_account(view, reserve_key(number, fund.asset))
    assert row is not None, "create_fund has opened it"
    return row.credit_balance


@method(
    ID,
    7,
    GOV,
    gas=20,
    zh="规定付款审批：{first}以内一人，{second}以内两人；再多须三人，并等待{delay_seconds}",
)
def set_tiers(ctx: Context, asset: AssetId, tiers: Inline[Tiers]) -> bool:
    """Set the approval tiers, which determine who approves which amounts."""
    if tiers.first > tiers.second:
        fail(TreasuryError.TERMS, "treasury.tiers", tiers.second, tiers.first)
    TIERS.put(ctx.view, TIERS.key(asset), tiers)
    return True


@method(ID, 15, *BY_BOARD, gas=400, zh="结清{year}年的账目")
def close_year(ctx: Context, asset: AssetId, year: Year) -> Balance:
    """Close income and expenses to the surplus; returns the net result.

    Rules: 1. the year is over. 2. each year once. 3. one leg for each class, against a closing account of the
        class, because its accounts belong to many.
    """
    view = ctx.view
    this_year = date_from_days(ctx.environment.day)[0]
    if year >= this_year:
        fail(TreasuryError.TOO_EARLY, "treasury.year", this_year - 1, year)
    key = YEARS.key(asset, year)
    if YEARS.get(view, key) is not None:
        fail(TreasuryError.YEAR_CLOSED, "treasury.year_closed", None, year)
    surplus = surplus_key(asset)
    open_account(view, surplus)
    balances = list_balances(view, asset)
    for account_class, balance in balances:
        is_income = account_class // 1_000 == 4
        if not balance or not (is_income or account_class // 1_000 == 5):
            continue
        closing = account_key(ADDRESS_OF, account_class, asset, CLOSING_SUB)
        open_account(view, closing, 0)
        debit, credit = (closing, surplus) if is_income == (balance > 0) else (surplus, closing)
        leg(ctx, debit, credit, check_amount(abs(balance)), PostingCode.YEAR_CLOSED)
    result = compute_result(balances)
    check_amount(abs(result))
    YEARS.put(view, key, ClosedYear(result))
    ctx.emit(YearClosed(asset, year, result))
    return result
