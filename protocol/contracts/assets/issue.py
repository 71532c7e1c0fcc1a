"""Creating assets, pausing them, and appointing cashiers: what only a decision of the co-op may do."""

from typing import Annotated

from protocol.contracts import auth
from protocol.contracts.assets.errors import AssetsError
from protocol.contracts.assets.records import (
    ASSETS,
    CASHIERS,
    COUNTER,
    ID,
    Asset,
    AssetStatus,
    Decimals,
    KindOfAsset,
    Name,
    SupplyCap,
    Symbol,
    find_asset,
    get_asset,
    put_status,
)
from protocol.contracts.ledger.accounts import account_key, open_account
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.tills import Cashier, DailyLimit, FloatLimit, FourEyesLimit
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import GOV
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.kinds import Integer
from protocol.vm.values import AssetId


@event(ID, 1, zh="已新设币种{symbol}")
class Created(EventRecord):
    """An asset exists from now on."""

    asset: AssetId
    symbol: Symbol


@event(ID, 2, zh="已设定出纳{cashier}的限额")
class CashierSet(EventRecord):
    """A teller has other limits."""

    cashier: Address
    asset: AssetId


@method(ID, 1, GOV, gas=100, zh="新设币种{name}，代号{symbol}")
def create(
    ctx: Context,
    symbol: Annotated[Symbol, "A-Z and 0-9, unique"],
    name: Name,
    decimals: Decimals,
    kind: KindOfAsset,
    cap: SupplyCap,
) -> AssetId:
    """Create an asset; returns its number."""
    view = ctx.view
    if not symbol or not all("A" <= c <= "Z" or "0" <= c <= "9" for c in symbol):
        fail(AssetsError.SYMBOL_FORM, "assets.symbol_form", None, symbol)
    if find_asset(view, symbol) is not None:
        fail(AssetsError.SYMBOL_TAKEN, "assets.symbol_taken", None, symbol)
    asset = COUNTER.count_up(view, "assets")
    ASSETS.put(view, ASSETS.key(asset), Asset(symbol, name, decimals, kind, cap))
    ctx.emit(Created(asset, symbol))
    return asset


@method(ID, 2, GOV, gas=20, zh="把{asset}的状态改为{status}（1 为正常，2 为暂停）")
def set_status(
    ctx: Context,
    asset: AssetId,
    status: Annotated[int, Integer("status", AssetStatus.ACTIVE, AssetStatus.PAUSED), AssetStatus],
) -> bool:
    """Pause or resume transfers of an asset."""
    put_status(ctx.view, asset, get_asset(ctx.view, asset), status)
    return True


@method(
    ID,
    3,
    GOV,
    gas=20,
    zh="让出纳{cashier}最多保管{float_limit}，每天最多收{daily_limit}；超过{four_eyes_limit}须复核",
)
def set_cashier(
    ctx: Context,
    cashier: Address,
    asset: AssetId,
    float_limit: FloatLimit,
    daily_limit: DailyLimit,
    four_eyes_limit: FourEyesLimit,
) -> bool:
    """Authorise an account to receive and pay cash as a teller, within limits."""
    view = ctx.view
    get_asset(view, asset)
    key = CASHIERS.key(cashier, asset)
    old = CASHIERS.get(view, key)
    day, cashed_in = (0, 0) if old is None else (old.day, old.cashed_in)
    auth.open_account(view, cashier)
    open_account(view, account_key(cashier, Chart.CASH, asset))
    CASHIERS.put(view, key, Cashier(float_limit, daily_limit, four_eyes_limit, day, cashed_in))
    ctx.emit(CashierSet(cashier, asset))
    return True
