"""Queries of assets: assets, free balances, statements, cashiers, custodians, escrows and freezes."""

from typing import Annotated

from protocol.contracts.assets import custody
from protocol.contracts.assets.records import (
    ASSETS,
    CASHIERS,
    CUSTODIANS,
    CUSTODIANS_MAX,
    ESCROWS,
    FROZEN,
    ID,
    Asset,
    Custodian,
    Escrow,
    Freeze,
    Symbol,
    find_asset,
)
from protocol.contracts.ledger import queries as ledger
from protocol.contracts.ledger.accounts import (
    ACCOUNT,
    Account,
    AccountName,
    account_key,
    get_account,
)
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.ledger.liens import compute_spendable
from protocol.contracts.tills import Cashier
from protocol.params import UINT32_MAX
from protocol.types import Address
from protocol.vm.context import QueryContext
from protocol.vm.declare import query
from protocol.vm.records import AtMost, Inline, Record
from protocol.vm.values import After, Amount, AssetId, Balance, HoldId, Page, Uint8, Uint48


class AssetAnswer(Record):
    """An asset with its number."""

    asset: AssetId
    record: Inline[Asset]


class FreeBalance(Record):
    """The free balance of an account in one asset."""

    posted: Balance = 0
    available: Annotated[Balance, "posted less what is on hold"] = 0
    outgoing: Annotated[Amount, "on hold to be paid"] = 0
    incoming: Annotated[Amount, "on hold to be received"] = 0


class AssetBalance(Record):
    """A free balance with its asset."""

    asset: AssetId
    balance: Inline[FreeBalance]


class CashierAnswer(Record):
    """A teller with the float."""

    record: Inline[Cashier]
    float: Annotated[Balance, "cash in hand"]


class CustodianAnswer(Record):
    """A custodian beside what the books say."""

    custodian: Address
    record: Inline[Custodian]
    books: Annotated[Amount, "kept by the books"]


@query(ID)
def query_asset(ctx: QueryContext, asset: AssetId) -> AssetAnswer | None:
    """Return an asset by number."""
    row = ASSETS.get(ctx.view, ASSETS.key(asset))
    return None if row is None else AssetAnswer(asset, row)


@query(ID)
def query_by_symbol(ctx: QueryContext, symbol: Symbol) -> AssetAnswer | None:
    """Return an asset by symbol."""
    asset = find_asset(ctx.view, symbol)
    return None if asset is None else query_asset(ctx, asset)


@query(ID)
def query_assets(
    ctx: QueryContext,
    after: Annotated[AssetId, "number of the last one of the previous page; 0: from the start"],
) -> Page[AssetAnswer]:
    """List assets by number."""
    page = ASSETS.page_rows(ctx.view, after=(after,) if after else ())
    return tuple([AssetAnswer(asset, row) for (asset,), row in page])


@query(ID)
def query_balance(ctx: QueryContext, address: Address, asset: AssetId) -> FreeBalance:
    """Return the current account balance of an account in one asset."""
    row = get_account(ctx.view, account_key(address, Chart.FREE_BALANCE, asset))
    return FreeBalance() if row is None else _show_balance(ctx, address, asset, row)


def _show_balance(ctx: QueryContext, address: Address, asset: int, row: Account) -> FreeBalance:
    return FreeBalance(
        posted=row.credit_balance,
        available=compute_spendable(ctx.view, account_key(address, Chart.FREE_BALANCE, asset), row),
        outgoing=row.debits_pending,
        incoming=row.credits_pending,
    )


@query(ID)
def query_balances(ctx: QueryContext, address: Address, after: After[AssetId]) -> Page[AssetBalance]:
    """List the current account balances of an account."""
    behind = () if after is None else (after, UINT32_MAX)
    rows = ACCOUNT.page_rows(ctx.view, address, Chart.FREE_BALANCE, after=behind)
    return tuple(
        [AssetBalance(asset, _show_balance(ctx, address, asset, row)) for (_, _, asset, _), row in rows]
    )


@query(ID)
def query_cashier(ctx: QueryContext, cashier: Address, asset: AssetId) -> CashierAnswer | None:
    """Return a teller's limits and float."""
    row = CASHIERS.get(ctx.view, CASHIERS.key(cashier, asset))
    if row is None:
        return None
    floating = get_account(ctx.view, account_key(cashier, Chart.CASH, asset))
    assert floating is not None, "set_cashier has opened it"
    return CashierAnswer(row, float=floating.debit_balance)


@query(ID)
def query_statement(
    ctx: QueryContext, address: Address, asset: AssetId, before: Uint48 | None, limit: Uint8
) -> Page[ledger.StatementEntry]:
    """List the entries of a current account, newest first."""
    return ledger.query_statement(ctx, AccountName(address, Chart.FREE_BALANCE, asset), before, limit)


@query(ID)
def query_custodians(
    ctx: QueryContext, asset: AssetId
) -> Annotated[tuple[CustodianAnswer, ...], AtMost(CUSTODIANS_MAX)]:
    """List the custodians of an asset and their attestations."""
    found = []
    for key, row in CUSTODIANS.scan(ctx.view, asset):
        _, custodian = CUSTODIANS.parts(key)
        found.append(CustodianAnswer(custodian, row, custody.compute_books(ctx.view, custodian, asset)))
    return tuple(found)


@query(ID)
def query_escrow(ctx: QueryContext, hold: HoldId) -> Escrow | None:
    """Return an escrow by its hold."""
    return ESCROWS.get(ctx.view, ESCROWS.key(hold))


@query(ID)
def query_freeze(ctx: QueryContext, account: Address, asset: AssetId) -> Freeze | None:
    """Return the latest freeze order on a current account; it may have expired."""
    return FROZEN.get(ctx.view, FROZEN.key(account, asset))
