"""Methods of the ledger, all for gov alone: members move money through the contracts above."""

from typing import Annotated

from protocol.contracts.ledger import holds, legs
from protocol.contracts.ledger.accounts import (
    ACCOUNT,
    CLOSED,
    FLAGS_ALL,
    FROZEN_IN,
    FROZEN_OUT,
    ID,
    Account,
    AccountName,
    Ref,
    is_account_class,
    open_account,
)
from protocol.errors import Code
from protocol.vm.context import Context, fail
from protocol.vm.contract import GOV
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.records import replace
from protocol.vm.values import Amount, HoldId, Time, Uint8, Uint16


@event(ID, 3, zh="已修改明细账{account}的限制")
class FlagsSet(EventRecord):
    """An account has other flags."""

    account: AccountName
    flags: Uint8


@method(ID, 1, GOV, gas=20, zh="开立明细账{account}")
def open_(
    ctx: Context, account: AccountName, flags: Annotated[Uint8 | None, "nil: those of the class"]
) -> bool:
    """Open an account; returns false if it already exists."""
    if not is_account_class(account.class_):
        fail(Code.TYPE, "ledger.class", None, account.class_)
    if flags is not None and flags & ~(FLAGS_ALL & ~CLOSED):
        fail(Code.LIMIT, "ledger.flags", FLAGS_ALL & ~CLOSED, flags)
    return open_account(ctx.view, account.key, flags)


@method(ID, 2, GOV, gas=20, zh="记账{amount}：借方{debit}，贷方{credit}")
def leg(
    ctx: Context,
    debit: AccountName,
    credit: AccountName,
    amount: Amount,
    at_most: Annotated[Uint8, "1: what the debited account has; 2: what the credited account owes"],
    code: Uint16,
    ref: Ref,
) -> Amount:
    """Move an amount; returns the amount moved."""
    return legs.leg(ctx, debit.key, credit.key, amount, code, ref, at_most)


@method(ID, 3, GOV, gas=20, zh="预留{amount}：借方{debit}，贷方{credit}")
def hold(
    ctx: Context,
    debit: AccountName,
    credit: AccountName,
    amount: Amount,
    at_most: Uint8,
    closing: Annotated[Uint8, "1: close the debited account while pending; 2: the credited one"],
    expires: Annotated[Time, "0: never"],
    code: Uint16,
    ref: Ref,
) -> HoldId:
    """Reserve an amount on both accounts; returns the number of the hold."""
    return holds.hold(ctx, debit.key, credit.key, amount, expires, code, ref, at_most, closing)


@method(ID, 6, GOV, gas=20, zh="冻结明细账{account}")
def freeze(ctx: Context, account: AccountName, flags: Annotated[Uint8, "4: no debit; 8: no credit"]) -> Uint8:
    """Stop debits, credits or both; returns the flags."""
    return _set_frozen(ctx, account, flags, on=True)


@method(ID, 7, GOV, gas=20, zh="解冻明细账{account}")
def unfreeze(ctx: Context, account: AccountName, flags: Uint8) -> Uint8:
    """Allow debits, credits or both again; returns the flags."""
    return _set_frozen(ctx, account, flags, on=False)


@method(ID, 8, GOV, gas=20, zh="关闭明细账{account}")
def close(ctx: Context, account: AccountName) -> bool:
    """Close an account that is empty and has nothing pending."""
    row = _need_account(ctx, account)
    if row.flags & CLOSED:
        fail(Code.CLOSED, "ledger.closed", None, account.key)
    left = max(row.debits_pending, row.credits_pending, abs(row.debit_balance))
    if left:
        fail(Code.FUNDS, "ledger.close_empty", 0, left)
    _set_flags(ctx, account, row, row.flags | CLOSED)
    return True


def _set_frozen(ctx: Context, account: AccountName, flags: int, *, on: bool) -> int:
    if flags & ~(FROZEN_IN | FROZEN_OUT):
        fail(Code.LIMIT, "ledger.flags", FROZEN_IN | FROZEN_OUT, flags)
    row = _need_account(ctx, account)
    return _set_flags(ctx, account, row, row.flags | flags if on else row.flags & ~flags)


def _need_account(ctx: Context, account: AccountName) -> Account:
    return ACCOUNT.need(
        ctx.view, ACCOUNT.prefix + account.key, Code.NO_ACCOUNT, "ledger.account", account.key
    )


def _set_flags(ctx: Context, account: AccountName, row: Account, flags: int) -> int:
    ACCOUNT.put(ctx.view, ACCOUNT.prefix + account.key, replace(row, flags=flags))
    ctx.emit(FlagsSet(account, flags))
    return flags
