"""Queries of the ledger: accounts, totals, holds and statements."""

from typing import Annotated

from protocol import codec
from protocol.codec import Reader
from protocol.contracts.ledger.accounts import (
    ACCOUNT,
    ACCOUNT_BYTES,
    ID,
    TOTAL,
    TURNS,
    Account,
    AccountName,
    Hold,
    Ref,
    Side,
    Total,
    Turns,
    account_key,
    compute_balance,
    get_account,
)
from protocol.contracts.ledger.holds import get_hold
from protocol.contracts.ledger.months import Month, find_closing, month_before
from protocol.params import AMOUNT_MAX, JOURNAL_ROW_BYTES_MAX, QUERY_ITEMS_MAX
from protocol.types import Address
from protocol.vm.context import QueryContext
from protocol.vm.declare import query
from protocol.vm.records import Inline, Record, from_value
from protocol.vm.values import (
    After,
    Amount,
    AssetId,
    Balance,
    BlockHeight,
    HoldId,
    Page,
    Time,
    Uint8,
    Uint16,
    Uint32,
    Uint48,
)
from protocol.vm.view import JournalRow


class AccountAnswer(Record):
    """An account with its balance."""

    balance: Balance
    record: Inline[Account]


class AccountOfOwner(Record):
    """What tells the accounts of one owner apart."""

    class_: Uint16
    asset: AssetId
    sub: Uint32


class OwnedAccount(AccountOfOwner):
    """An account in the list of its owner."""

    balance: Balance
    record: Inline[Account]


class TotalAnswer(Record):
    """The sums of a class of accounts."""

    asset: AssetId
    class_: Uint16
    record: Inline[Total]
    turns: Inline[Turns]


class Turnover(Record):
    """What a class moved in a month."""

    debits: Annotated[Amount, "in that month"]
    credits: Annotated[Amount, "in that month"]
    balance: Annotated[Balance, "at its end"]


class StatementEntry(Record):
    """One posted movement of an account."""

    sequence: Uint48
    time: Time
    height: BlockHeight
    index: Annotated[Uint32, "of the transaction in its block"]
    contra_owner: Address
    contra_class: Uint16
    contra_sub: Uint32
    side: Annotated[Uint8, Side]
    amount: Amount
    code: Uint16
    ref: Ref
    balance: Annotated[Balance, "after this row"]


@query(ID)
def query_account(ctx: QueryContext, account: AccountName) -> AccountAnswer | None:
    """Return an account's balance, flags and counters."""
    row = get_account(ctx.view, account.key)
    return None if row is None else AccountAnswer(_compute_balance(account.key, row), row)


@query(ID)
def query_accounts(ctx: QueryContext, owner: Address, after: After[AccountOfOwner]) -> Page[OwnedAccount]:
    """List the accounts of an owner."""
    page = ACCOUNT.page_rows(ctx.view, owner, after=(after.class_, after.asset, after.sub) if after else ())
    found = []
    for (_, class_, asset, sub), row in page:
        balance = _compute_balance(account_key(owner, class_, asset, sub), row)
        found.append(OwnedAccount(class_, asset, sub, balance, row))
    return tuple(found)


@query(ID)
def query_totals(ctx: QueryContext, asset: AssetId, after: After[Uint16]) -> Page[TotalAnswer]:
    """Return an asset's trial balance: totals by general ledger account, and their wrap counts."""
    found = []
    for (_, class_), total in TOTAL.page_rows(ctx.view, asset, after=() if after is None else (after,)):
        turns = TURNS.get(ctx.view, TURNS.key(asset, class_)) or Turns()
        found.append(TotalAnswer(asset, class_, total, turns))
    return tuple(found)


@query(ID)
def query_period(
    ctx: QueryContext, asset: AssetId, class_: Uint16, month: Annotated[Month, "as 202611"]
) -> Turnover:
    """Return a general ledger account's movements in a month, and its closing balance."""
    closing = find_closing(ctx.view, asset, class_, month)
    opening = find_closing(ctx.view, asset, class_, month_before(month))
    return Turnover(
        debits=min(closing.debits - opening.debits, AMOUNT_MAX),
        credits=min(closing.credits - opening.credits, AMOUNT_MAX),
        balance=max(-AMOUNT_MAX, min(AMOUNT_MAX, closing.compute_balance(class_))),
    )


@query(ID)
def query_hold(ctx: QueryContext, hold: HoldId) -> Hold | None:
    """Return a hold."""
    return get_hold(ctx.view, hold)


@query(ID)
def query_statement(
    ctx: QueryContext,
    account: AccountName,
    before: Annotated[Uint48 | None, "sequence; nil: from the newest"],
    limit: Uint8,
) -> Page[StatementEntry]:
    """List the posted entries of an account, newest first."""
    if ctx.journal is None:
        return ()
    name = account.key
    row = get_account(ctx.view, name)
    if row is None:
        return ()
    # A journal goes on after the state that is asked: the account's own sequence ends its statement.
    end = row.sequence + 1
    rows = ctx.journal.rows(name, end if before is None else min(before, end), min(limit, QUERY_ITEMS_MAX))
    return tuple([_read_entry(row) for row in rows])


def _compute_balance(account: bytes, row: Account) -> int:
    return compute_balance(account, row.debits_posted, row.credits_posted)


def _read_entry(row: JournalRow) -> StatementEntry:
    fields = Reader(codec.decode(row.raw, JOURNAL_ROW_BYTES_MAX), "journal row", 9)
    time, height, index = fields.any(), fields.any(), fields.any()
    contra = AccountName.from_key(fields.data(ACCOUNT_BYTES))
    rest = [fields.any() for _ in range(5)]
    return from_value(
        StatementEntry, (row.sequence, time, height, index, contra.owner, contra.class_, contra.sub, *rest)
    )
