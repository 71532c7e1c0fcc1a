"""Queries of savings."""

from typing import Annotated

from protocol.contracts.members.records import MemberId
from protocol.contracts.savings.exits import compute_budget, count_waiting, get_queue
from protocol.contracts.savings.interest import compute_more
from protocol.contracts.savings.rates import compute_difference, find_fixed
from protocol.contracts.savings.records import (
    ACCOUNTS,
    ACCOUNTS_MAX,
    BY_MEMBER,
    DAY_LAST,
    ID,
    PRODUCTS,
    RATE_HISTORY,
    TOTALS,
    Account,
    AccountId,
    Product,
    ProductId,
    Rates,
    Total,
    find_balance,
    get_product,
    get_savings,
)
from protocol.finance.day_count import ACCRUAL_UNIT
from protocol.money import Rounding, mul_div
from protocol.vm.context import QueryContext
from protocol.vm.declare import query
from protocol.vm.records import AtMost, Inline, Record, replace
from protocol.vm.values import Amount, Page, Uint32


class ProductAnswer(Record):
    """A product with its number."""

    product: ProductId
    record: Inline[Product]


class RatesFrom(Record):
    """Rates and their first day."""

    from_day: Uint32
    rates: Rates


class AccountAnswer(Record):
    """An account as it stands today."""

    account: AccountId
    record: Inline[Account]
    balance: Amount
    waiting: Annotated[Amount, "in the exit queue"]
    interest: Annotated[Amount, "earned up to today and not credited"]


class Liquidity(Record):
    """What may leave savings, and what waits to."""

    budget: Annotated[Amount, "that may leave now"]
    waiting: Amount


@query(ID)
def query_product(ctx: QueryContext, product: ProductId) -> Product | None:
    """Return a product."""
    return PRODUCTS.get(ctx.view, PRODUCTS.key(product))


@query(ID)
def query_products(ctx: QueryContext) -> Page[ProductAnswer]:
    """List the products."""
    return tuple([ProductAnswer(product, row) for (product,), row in PRODUCTS.page_rows(ctx.view)])


@query(ID)
def query_rates(ctx: QueryContext, product: ProductId) -> Page[RatesFrom]:
    """List the rates of a product, newest first."""
    page = RATE_HISTORY.page_rows(ctx.view, product)
    return tuple([RatesFrom(DAY_LAST - from_last, row.rates) for (_, from_last), row in page])


@query(ID)
def query_account(ctx: QueryContext, account: AccountId) -> AccountAnswer | None:
    """Return an account."""
    return None if ACCOUNTS.get(ctx.view, ACCOUNTS.key(account)) is None else describe_account(ctx, account)


@query(ID)
def query_accounts(
    ctx: QueryContext, member: MemberId
) -> Annotated[tuple[AccountAnswer, ...], AtMost(ACCOUNTS_MAX)]:
    """List the accounts of a member."""
    return tuple(
        [describe_account(ctx, account) for (account,), _ in ACCOUNTS.page(ctx.view, BY_MEMBER, member)]
    )


def describe_account(ctx: QueryContext, number: int) -> AccountAnswer:
    """Return an account as it stands today."""
    account = get_savings(ctx.view, number)
    product = get_product(ctx.view, account.product)
    balance = find_balance(ctx.view, number, product)
    more, base, put_in = compute_more(ctx.view, account, product, balance, ctx.day)
    fixed = find_fixed(ctx.view, number, account)
    if fixed is not None:
        more += compute_difference(ctx.view, account, product, fixed, ctx.day)
    earned = max(account.earned + more, 0)
    return AccountAnswer(
        number,
        replace(get_savings(ctx.view, number), base=base, put_in=put_in),
        balance,
        waiting=count_waiting(ctx.view, product.asset, number),
        interest=mul_div(earned, 1, ACCRUAL_UNIT, Rounding.HALF_EVEN),
    )


@query(ID)
def query_total(ctx: QueryContext, product: ProductId) -> Total | None:
    """Return the totals of a product."""
    return TOTALS.get(ctx.view, TOTALS.key(product))


@query(ID)
def query_liquidity(ctx: QueryContext, product: ProductId) -> Liquidity:
    """Return how much can be withdrawn from savings, and how much is queued."""
    terms = get_product(ctx.view, product)
    waiting = get_queue(ctx.view, terms.asset).total
    return Liquidity(compute_budget(ctx.view, terms.asset, terms.reserve_bp), waiting)
