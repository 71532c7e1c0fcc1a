"""Queries of bank's accounts, entries, items, batches and reconciliations."""

from itertools import islice
from typing import Annotated

from protocol.contracts.allocation import Moves
from protocol.contracts.assets.bank_accounts import BANK_DAYS, compute_books_on
from protocol.contracts.bank.reconciliation import clamp
from protocol.contracts.bank.records import (
    ACCOUNTS,
    BATCHES,
    ENTRIES,
    ENTRIES_BY_DAY,
    ID,
    ITEMS,
    ITEMS_BY_ENTRY,
    ITEMS_BY_MEMBER,
    MOVES,
    OPEN_ITEMS,
    PAST_RECONCILIATIONS,
    RECONCILIATIONS,
    STATEMENTS,
    AccountId,
    Batch,
    BatchId,
    Day,
    Entry,
    EntryKey,
    Item,
    ItemId,
    LinkedAccount,
    Reconciliation,
    Statement,
    get_item,
)
from protocol.contracts.members.records import MemberId
from protocol.params import QUERY_ITEMS_MAX
from protocol.vm.context import QueryContext
from protocol.vm.declare import query
from protocol.vm.records import Inline, Record
from protocol.vm.values import After, AssetId, Balance, Page
from protocol.vm.view import View


class AccountAnswer(Record):
    """A linked account with its number."""

    account: AccountId
    record: Inline[LinkedAccount]


class DayAnswer(Record):
    """The net movement of an account on one booking day."""

    day: Day
    net: Balance


class EntryAnswer(Record):
    """An entry with its key."""

    key: EntryKey
    record: Inline[Entry]


class ItemAnswer(Record):
    """An item with its number, and what was done with a member's money."""

    item: ItemId
    record: Inline[Item]
    moves: Annotated[Moves, "none if it all stayed in the current account"]


class BatchAnswer(Record):
    """A batch with its number."""

    batch: BatchId
    record: Inline[Batch]
    statement: Annotated[Statement | None, "nil: it is no statement batch"]


@query(ID)
def query_accounts(ctx: QueryContext) -> Page[AccountAnswer]:
    """List the linked accounts."""
    return tuple([AccountAnswer(number, row) for (number,), row in ACCOUNTS.page_rows(ctx.view)])


@query(ID)
def query_books(ctx: QueryContext, account: AccountId, day: Day) -> Balance | None:
    """Return the balance of a linked account in the books at the end of a booking day."""
    linked = ACCOUNTS.get(ctx.view, ACCOUNTS.key(account))
    return (
        None if linked is None else clamp(compute_books_on(ctx.view, linked.terms.asset, linked.holder, day))
    )


@query(ID)
def query_days(ctx: QueryContext, account: AccountId, after: After[Day]) -> Page[DayAnswer]:
    """List the net movement of a linked account on each booking day that has entries."""
    linked = ACCOUNTS.get(ctx.view, ACCOUNTS.key(account))
    if linked is None:
        return ()
    start = (max(linked.terms.start_day, after or 0),)
    page = BANK_DAYS.page_rows(ctx.view, linked.terms.asset, linked.holder, after=start)
    return tuple([DayAnswer(day, row.net) for (_, _, day), row in page])


@query(ID)
def query_entry(ctx: QueryContext, account: AccountId, key: EntryKey) -> EntryAnswer | None:
    """Return the entry that was posted under a key."""
    row = ENTRIES.get(ctx.view, ENTRIES.key(account, key))
    return None if row is None else EntryAnswer(key, row)


@query(ID)
def query_entries(
    ctx: QueryContext, account: AccountId, day: Day, after: After[EntryKey]
) -> Page[EntryAnswer]:
    """List the entries of one booking day, in the order of their keys."""
    page = ENTRIES.page(
        ctx.view, ENTRIES_BY_DAY, account, day, after=() if after is None else (account, after)
    )
    return tuple([EntryAnswer(key, row) for (_, key), row in page])


def _answer(view: View, number: int, item: Item) -> ItemAnswer:
    stored = MOVES.get(view, MOVES.key(number))
    return ItemAnswer(number, item, () if stored is None else stored.moves)


@query(ID)
def query_item(ctx: QueryContext, item: ItemId) -> ItemAnswer | None:
    """Return an item."""
    row = ITEMS.get(ctx.view, ITEMS.key(item))
    return None if row is None else _answer(ctx.view, item, row)


@query(ID)
def query_entry_items(
    ctx: QueryContext, account: AccountId, key: EntryKey, after: After[ItemId]
) -> Page[ItemAnswer]:
    """List the items of an entry, oldest first."""
    page = ITEMS.page(ctx.view, ITEMS_BY_ENTRY, account, key, after=() if after is None else (after,))
    return tuple([_answer(ctx.view, number, row) for (number,), row in page])


@query(ID)
def query_member_items(ctx: QueryContext, member: MemberId, after: After[ItemId]) -> Page[ItemAnswer]:
    """List the items that concern a member, oldest first."""
    page = ITEMS.page(ctx.view, ITEMS_BY_MEMBER, member, after=() if after is None else (after,))
    return tuple([_answer(ctx.view, number, row) for (number,), row in page])


@query(ID)
def query_open_items(ctx: QueryContext, asset: AssetId, after: After[ItemId]) -> Page[ItemAnswer]:
    """List the items that wait in classes 1030, 1620 and 2180, by class and then oldest first."""
    view = ctx.view
    last = None if after is None else ITEMS.get(view, ITEMS.key(after))
    start = () if after is None or last is None else (last.open_class, last.day, after)
    found = islice(ITEMS.scan_index(view, OPEN_ITEMS, asset, after=start), QUERY_ITEMS_MAX)
    return tuple([ItemAnswer(number, get_item(view, number), ()) for *_, number in found])


@query(ID)
def query_batch(ctx: QueryContext, batch: BatchId) -> BatchAnswer | None:
    """Return an approved batch."""
    row, posted = BATCHES.get(ctx.view, BATCHES.key(batch)), STATEMENTS.get(ctx.view, STATEMENTS.key(batch))
    return None if row is None else BatchAnswer(batch, row, None if posted is None else posted.statement)


@query(ID)
def query_reconciliation(ctx: QueryContext, account: AccountId) -> Reconciliation | None:
    """Return the reconciliation of an account's latest reconciled day."""
    return RECONCILIATIONS.get(ctx.view, RECONCILIATIONS.key(account))


@query(ID)
def query_reconciliations(
    ctx: QueryContext, account: AccountId, after: After[BatchId]
) -> Page[Reconciliation]:
    """List all reconciliations of an account, in the order of their batches."""
    page = PAST_RECONCILIATIONS.page_rows(ctx.view, account, after=() if after is None else (after,))
    return tuple([row for _, row in page])
