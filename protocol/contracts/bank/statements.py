"""Statement batches: two officers approve one, and anybody posts it."""

from functools import partial
from typing import Annotated

from protocol.codec import Value
from protocol.contracts.acts import Act, Control, DutyKind, Step
from protocol.contracts.assets.bank_accounts import compute_books_on
from protocol.contracts.bank.accounts import PREPARERS, check_preparer, check_rules
from protocol.contracts.bank.batches import get_batch, open_batch, post_part, replace_batch
from protocol.contracts.bank.errors import BankError
from protocol.contracts.bank.events import StatementApproved
from protocol.contracts.bank.lists import PART_ROWS, Part, Proof
from protocol.contracts.bank.placing import ROW_GAS_MAX, assign_item, check_day, post_entry
from protocol.contracts.bank.reconciliation import clamp, reconcile
from protocol.contracts.bank.records import (
    ACCOUNTS,
    ENTRIES,
    ID,
    ITEMS,
    ITEMS_BY_ENTRY,
    RECONCILIATIONS,
    STATEMENTS,
    AccountId,
    BatchId,
    BatchKind,
    BatchState,
    Import,
    Row,
    Statement,
    get_linked,
)
from protocol.contracts.treasury.records import TREASURER
from protocol.vm.context import Context, fail
from protocol.vm.contract import Signed
from protocol.vm.declare import method
from protocol.vm.records import AtMost, Inline, from_value, replace
from protocol.vm.values import Uint32
from protocol.vm.view import View


def _describe_import(ctx: Context, account: int, *fields: Value) -> Act:
    """Ask for two officers. A difference that is new is judged like a journal entry of that amount."""
    view, difference = ctx.view, from_value(Statement, fields).difference
    linked, newest = get_linked(view, account), RECONCILIATIONS.get(view, RECONCILIATIONS.key(account))
    change = clamp(abs(difference - (0 if newest is None else newest.difference)))
    if not difference or not change:
        return Act(DutyKind.REVIEW, checkers=(TREASURER,))
    return Act(DutyKind.JOURNAL_ENTRY, (), change, linked.terms.asset, linked.holder, Step.TWO)


@method(
    ID,
    3,
    *PREPARERS,
    gas=200,
    control=Control(DutyKind.REVIEW, _describe_import),
    zh="导入{account}号银行账户截至{last_day}的对账单，期末余额{closing}",
)
def import_statement(ctx: Context, account: AccountId, statement: Inline[Statement]) -> BatchId:
    """Vouch for the entries of a statement, with a second officer; returns the batch that anybody can post.

    Rules: 1. the books of its last day must reach its closing balance, but for the accepted difference.
        2. it replaces an unfinished batch of the same account.
    """
    view, linked = ctx.view, get_linked(ctx.view, account)
    check_preparer(ctx)
    check_day(ctx, linked, statement.last_day)
    if not statement.listing.rows and (statement.credits or statement.debits):
        fail(BankError.ROW, "bank.sums", 0, statement.credits or statement.debits)
    books = compute_books_on(view, linked.terms.asset, linked.holder, statement.last_day)
    books += statement.credits - statement.debits
    if statement.closing - books != statement.difference:
        fail(BankError.GAP, "bank.gap", clamp(books), statement.closing)
    replace_batch(ctx, linked.batch)
    number = open_batch(ctx, BatchKind.STATEMENT, account, statement.listing)
    STATEMENTS.put(view, STATEMENTS.key(number), Import(statement))
    ACCOUNTS.put(view, ACCOUNTS.key(account), replace(linked, batch=number))
    ctx.emit(StatementApproved(account, number))
    if not statement.listing.rows:
        reconcile(ctx, number, get_batch(ctx, number, BatchKind.STATEMENT), statement)
    return number


@method(ID, 4, Signed(), gas=400, zh="把{batch}号批次的第{part}部分入账")
def post(
    ctx: Context,
    batch: BatchId,
    part: Uint32,
    rows: Annotated[tuple[Row, ...], AtMost(PART_ROWS, 1)],
    proof: Proof,
) -> Uint32:
    """Post the next part of an approved statement; returns how many of its rows are done. Open to all.

    *Rule*: it stops when its gas runs low, and the same part is then sent again.
    """
    check_rules(ctx)
    account = get_batch(ctx, batch, BatchKind.STATEMENT).subject
    post_row = partial(_post_row, ctx, batch, account)
    after = post_part(ctx, batch, BatchKind.STATEMENT, Part(part, rows, proof), post_row)
    if after.state == BatchState.FINISHED:
        reconcile(ctx, batch, after, _get_import(ctx.view, batch).statement)
    return after.done


def _post_row(ctx: Context, batch: int, account: int, row: Row) -> None:
    if row.is_part:
        _post_entry_part(ctx, batch, account, row)
    elif post_entry(ctx, account, row, batch):
        state = _get_import(ctx.view, batch)
        credited, debited = state.credited + max(row.amount, 0), state.debited - min(row.amount, 0)
        approved = state.statement
        if row.day > approved.last_day or credited > approved.credits or debited > approved.debits:
            fail(BankError.ROW, "bank.sums", None, row.key)
        STATEMENTS.put(ctx.view, STATEMENTS.key(batch), Import(approved, credited, debited))


def _post_entry_part(ctx: Context, batch: int, account: int, row: Row) -> None:
    """Move a part out of the open item of an entry that this batch has posted. One that is refused stays."""
    view = ctx.view
    entry = ENTRIES.get(view, ENTRIES.key(account, row.key))
    if entry is None or entry.batch != batch or (entry.amount > 0) != (row.amount > 0):
        return
    _, _, item = next(ITEMS.scan_index(view, ITEMS_BY_ENTRY, account, row.key))

    def assign() -> None:
        assign_item(ctx, item, abs(row.amount), row.target)

    ctx.attempt(ROW_GAS_MAX, assign)


def _get_import(view: View, batch: int) -> Import:
    return STATEMENTS.need(view, STATEMENTS.key(batch), BankError.NO_BATCH, "bank.batch", batch)
