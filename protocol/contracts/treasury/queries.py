"""Queries of treasury, with the reports that follow from the totals of account classes."""

from typing import Annotated, Final

from protocol.contracts.ledger.accounts import account_key, get_account
from protocol.contracts.ledger.books import (
    compute_equity,
    compute_result,
    find_balance,
    list_balances,
    sum_leading,
)
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.ledger.months import MONTH, find_closing, list_changes, month_before
from protocol.contracts.treasury.funds import fund_balance
from protocol.contracts.treasury.records import (
    ADDRESS_OF,
    FUNDS,
    ID,
    LINES,
    LINES_OF_FUND,
    OPEN_PAYMENTS,
    PAYMENTS,
    STREAMS,
    STREAMS_OF_PAYEE,
    TIERS,
    YEARS,
    Fund,
    FundId,
    Line,
    LineId,
    Name,
    Payment,
    PaymentId,
    PaymentState,
    Stream,
    StreamId,
    Tiers,
    Year,
    get_fund,
)
from protocol.params import AMOUNT_MAX, QUERY_ITEMS_MAX
from protocol.types import Address
from protocol.vm.context import QueryContext
from protocol.vm.declare import query
from protocol.vm.kinds import Integer
from protocol.vm.records import AtMost, Inline, Record
from protocol.vm.values import After, Amount, AssetId, Balance, Page, Uint16

CASH: Final = (Chart.BANK, Chart.CASH, Chart.IN_TRANSIT)

_AFTER_OR_0: Final = "the last of the previous page; 0: from the start"


class FundAnswer(Record):
    """A fund with its number and balance."""

    fund: FundId
    record: Inline[Fund]
    balance: Amount


class LineAnswer(Record):
    """A budget line with its number."""

    line: LineId
    record: Inline[Line]


class PaymentAnswer(Record):
    """A payment with its number."""

    payment: PaymentId
    record: Inline[Payment]


class StreamAnswer(Record):
    """A stream with its number and what it owes."""

    stream: StreamId
    record: Inline[Stream]
    due: Annotated[Amount, "earned and not paid"]


class ClassBalance(Record):
    """The total of a class of accounts."""

    class_: Uint16
    balance: Balance


class Report(Record):
    """Balance sheet and income statement."""

    assets: Balance
    liabilities: Balance
    equity: Annotated[Balance, "the result included"]
    income: Balance
    cost: Balance
    result: Annotated[Balance, "income less cost, since the last closing"]
    is_balanced: Annotated[bool, "assets are liabilities and equity"]
    classes: Page[ClassBalance]


class CashFlow(Record):
    """Where cash came from and went to."""

    opening: Annotated[Balance, "cash with custodians and cashiers as the first month begins"]
    results: Annotated[Balance, "income less cost, and other equity"]
    members: Annotated[Balance, "deposits and other liabilities"]
    assets: Annotated[Balance, "loans, investments and other assets; what they took is negative"]
    capital: Annotated[Balance, "shares"]
    rest: Annotated[Balance, "0 as long as the books are balanced"]
    closing: Annotated[Balance, "cash at the end of the last month"]


class Actual(Record):
    """A budget line beside its cost."""

    line: LineId
    name: Name
    year: Year
    budget: Amount
    committed: Amount
    actual: Annotated[Balance, "cost in the books"]
    left: Balance


@query(ID)
def query_fund(ctx: QueryContext, fund: FundId) -> FundAnswer | None:
    """Return a fund with its balance."""
    row = FUNDS.get(ctx.view, FUNDS.key(fund))
    return None if row is None else FundAnswer(fund, row, fund_balance(ctx.view, fund, row))


@query(ID)
def query_funds(ctx: QueryContext, after: Annotated[FundId, _AFTER_OR_0]) -> Page[FundAnswer]:
    """List funds by number."""
    page = FUNDS.page_rows(ctx.view, after=(after,) if after else ())
    return tuple([FundAnswer(fund, row, fund_balance(ctx.view, fund, row)) for (fund,), row in page])


@query(ID)
def query_line(ctx: QueryContext, line: LineId) -> LineAnswer | None:
    """Return a budget line and its use."""
    row = LINES.get(ctx.view, LINES.key(line))
    return None if row is None else LineAnswer(line, row)


@query(ID)
def query_budget(ctx: QueryContext, fund: FundId, after: After[LineId]) -> Page[LineAnswer]:
    """List a fund's budget lines, with the amounts budgeted, spent and committed."""
    page = LINES.page(ctx.view, LINES_OF_FUND, fund, after=() if after is None else (after,))
    return tuple([LineAnswer(line, row) for (line,), row in page])


@query(ID)
def query_payment(ctx: QueryContext, payment: PaymentId) -> PaymentAnswer | None:
    """Return a payment."""
    row = PAYMENTS.get(ctx.view, PAYMENTS.key(payment))
    return None if row is None else PaymentAnswer(payment, row)


@query(ID)
def query_waiting(
    ctx: QueryContext,
    state: Annotated[int, Integer("state", PaymentState.REQUESTED, PaymentState.APPROVED), PaymentState],
    after: After[PaymentId],
) -> Annotated[tuple[PaymentAnswer, ...], AtMost(QUERY_ITEMS_MAX // 2)]:
    """List the payments awaiting approval or the end of their delay, oldest first."""
    page = PAYMENTS.page(ctx.view, OPEN_PAYMENTS, state, after=() if after is None else (after,))
    return tuple([PaymentAnswer(payment, row) for (payment,), row in page[: QUERY_ITEMS_MAX // 2]])


@query(ID)
def query_stream(ctx: QueryContext, stream: StreamId) -> StreamAnswer | None:
    """Return a stream."""
    row = STREAMS.get(ctx.view, STREAMS.key(stream))
    return None if row is None else StreamAnswer(stream, row, row.compute_due(ctx.time))


@query(ID)
def query_streams(ctx: QueryContext, payee: Address, after: After[StreamId]) -> Page[StreamAnswer]:
    """List the streams of a payee."""
    page = STREAMS.page(ctx.view, STREAMS_OF_PAYEE, payee, after=() if after is None else (after,))
    return tuple([StreamAnswer(stream, row, row.compute_due(ctx.time)) for (stream,), row in page])


@query(ID)
def query_tiers(ctx: QueryContext, asset: AssetId) -> Tiers | None:
    """Return the approval tiers, which determine who approves which amounts."""
    return TIERS.get(ctx.view, TIERS.key(asset))


@query(ID)
def query_closed_year(ctx: QueryContext, asset: AssetId, year: Year) -> Balance | None:
    """Return the result of a closed year."""
    row = YEARS.get(ctx.view, YEARS.key(asset, year))
    return None if row is None else row.result


@query(ID)
def query_report(ctx: QueryContext, asset: AssetId) -> Report:
    """Return an asset's balance sheet and income statement, from general ledger totals."""
    balances = list_balances(ctx.view, asset)
    assets, liabilities = sum_leading(balances, 1), sum_leading(balances, 2)
    equity = compute_equity(balances)
    return Report(
        assets=bound_balance(assets),
        liabilities=bound_balance(liabilities),
        equity=bound_balance(equity),
        income=bound_balance(sum_leading(balances, 4)),
        cost=bound_balance(sum_leading(balances, 5)),
        result=bound_balance(compute_result(balances)),
        is_balanced=assets == liabilities + equity,
        classes=tuple(
            [ClassBalance(class_, bound_balance(total)) for class_, total in balances[:QUERY_ITEMS_MAX]]
        ),
    )


@query(ID)
def query_cash_flow(
    ctx: QueryContext, asset: AssetId, first: Annotated[int, MONTH, "as 202601"], last: Annotated[int, MONTH]
) -> CashFlow:
    """Return the cash flow statement for a range of months, from general ledger totals."""
    before = month_before(first)
    changes = list_changes(ctx.view, asset, before, last)
    cash = [find_closing(ctx.view, asset, c, before) for c in CASH]
    opening = sum([closing.debit_balance for closing in cash])
    capital = find_balance(changes, Chart.SHARE_CAPITAL)
    results = sum([sum_leading(changes, leading) for leading in (3, 4, 5)]) - capital
    change = -sum([find_balance(changes, account_class) for account_class in CASH])
    others = sum_leading(changes, 1) + change
    members = sum_leading(changes, 2)
    return CashFlow(
        opening=bound_balance(opening),
        results=bound_balance(results),
        members=bound_balance(members),
        assets=bound_balance(others),
        capital=bound_balance(capital),
        rest=bound_balance(
            change - results - members - others - capital
        ),  # memoranda balance among themselves
        closing=bound_balance(opening + change),
    )


@query(ID)
def query_actuals(ctx: QueryContext, fund: FundId, after: Annotated[LineId, _AFTER_OR_0]) -> Page[Actual]:
    """List a fund's budget lines against the actual spending in the ledger."""
    page = LINES.page(ctx.view, LINES_OF_FUND, fund, after=(after,) if after else ())
    asset = 0 if not page else get_fund(ctx.view, fund).asset
    found = []
    for (line,), row in page:
        cost = get_account(ctx.view, account_key(ADDRESS_OF, Chart.EXPENSES, asset, line))
        actual = 0 if cost is None else cost.debit_balance
        left = row.amount - row.committed - actual
        found.append(Actual(line, row.name, row.year, row.amount, row.committed, actual, left))
    return tuple(found)


def bound_balance(balance: int) -> int:
    """Return a sum as far as a balance can say it; one beyond 2^63-1 is beyond every supply cap."""
    return max(-AMOUNT_MAX, min(AMOUNT_MAX, balance))
