"""Cash and free balances of an old system (version 2), which parts of an opening book bring in."""

from typing import Annotated

from protocol.contracts import auth
from protocol.contracts.assets.bank_accounts import is_linked
from protocol.contracts.assets.errors import AssetsError
from protocol.contracts.assets.records import ASSETS, CASHIERS, CUSTODIANS, ID, get_asset
from protocol.contracts.ledger.accounts import account_key, get_account
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.open_book import bring_in, get_open_book, take_over_method
from protocol.errors import Code
from protocol.money import check_amount
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.records import replace
from protocol.vm.values import Amount, Positive


@take_over_method(ID, 19, gas=20, zh="从旧账转入{holder}保管的{amount}")
def take_over_cash(
    ctx: Context,
    holder: Address,
    is_custodian: Annotated[bool, "class 1010; else a cashier, class 1020"],
    amount: Positive,
) -> Amount:
    """Import the cash of a bank or cashier, ignoring cashier limits; returns the total issued."""
    view = ctx.view
    asset = get_open_book(view).asset
    if is_custodian:
        CUSTODIANS.need(
            view, CUSTODIANS.key(asset, holder), AssetsError.NO_CUSTODIAN, "assets.custodian", holder
        )
    else:
        CASHIERS.need(view, CASHIERS.key(holder, asset), Code.ROLE, "assets.cashier", holder)
    row, account = (
        get_asset(view, asset),
        account_key(holder, Chart.BANK if is_custodian else Chart.CASH, asset),
    )
    # What only repays the overdraft of a linked account is not issued.
    linked = get_account(view, account) if is_linked(view, account) else None
    overdraft = 0 if linked is None else max(0, linked.credit_balance)
    issued = check_amount(row.issued + max(0, amount - overdraft))
    ASSETS.put(view, ASSETS.key(asset), replace(row, issued=issued))
    bring_in(ctx, account, amount)
    return issued


@take_over_method(ID, 20, gas=20, zh="从旧账转入{account}的可用余额{amount}")
def take_over_balance(ctx: Context, account: Address, amount: Positive) -> Amount:
    """Import the current account balance of an open account; returns the amount."""
    if not auth.is_open(ctx.view, account):
        fail(Code.NO_ACCOUNT, "auth.account", None, account)
    bring_in(ctx, account_key(account, Chart.FREE_BALANCE, get_open_book(ctx.view).asset), -amount)
    return amount
