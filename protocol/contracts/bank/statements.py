"""Statement batches: two officers approve one, and anybody posts it."""

from typing import Annotated

from protocol.codec import Value
from protocol.contracts.acts import Act, Control, DutyKind, Step
from protocol.contracts.assets.bank_accounts import compute_books_on
from protocol.contracts.bank.accounts import PREPARERS, check_preparer, check_rules
from protocol.contracts.bank.batches import get_batch, open_batch, post_part, replace_batch
from protocol.contracts.bank.duties import describe_credit, describe_record, describe_write_off
from protocol.contracts.bank.errors import BankError
from protocol.contracts.bank.events import StatementApproved
from protocol.contracts.bank.lists import PART_ROWS, Part, Proof
from protocol.contracts.bank.own_rows import Share, add_own_rows, list_shares, must_wait, sum_own
from protocol.contracts.bank.placing import ROW_GAS_MAX, assign_item, check_day, post_entry
from protocol.contracts.bank.reconciled_days import leave_open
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
    Batch,
    BatchId,
    BatchKind,
    BatchState,
    Import,
    Row,
    Statement,
    get_linked,
)
from protocol.contracts.bank.rules import get_rules
from protocol.contracts.bank.unreconciled import free_room, sum_credits
from protocol.contracts.controls.duties import IMPREST_DUTIES
from protocol.contracts.controls.gate import Attempt, judge
from protocol.contracts.controls.sums import Sums
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.treasury.records import TREASURER
from protocol.money import compute_day
from protocol.vm.context import Context, fail
from protocol.vm.contract import Signed
from protocol.vm.declare import method
from protocol.vm.records import AtMost, Inline, from_value, replace
from protocol.vm.values import Uint32
from protocol.vm.view import View


def _count_new_difference(view: View, account: int, difference: int) -> int:
    newest = RECONCILIATIONS.get(view, RECONCILIATIONS.key(account))
    return clamp(abs(difference - (0 if newest is None else newest.difference))) if difference else 0


def _describe_import(ctx: Context, account: int, *fields: Value) -> Act:
    return describe_statement(ctx, account, from_value(Statement, fields))


def describe_statement(ctx: Context, account: int, statement: Statement) -> Act:
    """Judge a statement by its credits, and by the connector's credits that it is the first to cover.

    Without `bank_duties`, two officers suffice, and a new difference is judged like a journal entry.
    """
    view, linked = ctx.view, get_linked(ctx.view, account)
    if ControlsRules.of(ctx).bank_duties:
        asset, credited = (
            linked.terms.asset,
            statement.credits + sum_credits(view, account, statement.last_day),
        )
        return (
            describe_credit(asset, clamp(credited)) if credited else describe_record(asset, statement.debits)
        )
    change = _count_new_difference(view, account, statement.difference)
    if not change:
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
    if ControlsRules.of(ctx).bank_duties:
        _judge_rest(ctx, account, linked.terms.asset, statement)
        free_room(view, account, statement.last_day)
    replace_batch(ctx, linked.batch)
    number = open_batch(ctx, BatchKind.STATEMENT, account, statement.listing)
    STATEMENTS.put(view, STATEMENTS.key(number), Import(statement))
    ACCOUNTS.put(view, ACCOUNTS.key(account), replace(linked, batch=number))
    if get_rules(ctx).complete_days and (filed := _find_filing_day(ctx)) <= statement.last_day:
        leave_open(view, number, filed)
    ctx.emit(StatementApproved(account, number))
    if not statement.listing.rows:
        reconcile(ctx, number, get_batch(ctx, number, BatchKind.STATEMENT), statement)
    return number


def _find_filing_day(ctx: Context) -> int:
    block = ctx.environment
    filed = block.attempt.filed if isinstance(block.attempt, Attempt) else 0
    return compute_day(filed, block.utc_offset_seconds) if filed else block.day


def _judge_rest(ctx: Context, account: int, asset: int, statement: Statement) -> None:
    """Count what the gate has not seen of a statement: its debits beside credits, and a new difference."""
    assert ctx.actor is not None, "no vote imports a statement"
    if describe_statement(ctx, account, statement).duty != DutyKind.RECORD:
        debits = Sums(ctx, IMPREST_DUTIES[DutyKind.RECORD], describe_record(asset, statement.debits))
        debits.charge(ctx.actor, Step.TWO, ())
    change = _count_new_difference(ctx.view, account, statement.difference)
    if change and (refusal := judge(ctx, ctx.actor, describe_write_off(asset, change))):
        raise refusal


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
    before = get_batch(ctx, batch, BatchKind.STATEMENT)
    ahead = list(rows[before.done % PART_ROWS :])

    def post_row(row: Row) -> None:
        del ahead[0]
        waits = get_rules(ctx).own_rows_wait and _count_own_row(ctx.view, batch, before, row, ahead)
        _post_row(ctx, batch, before.subject, row, waits=waits)

    after = post_part(ctx, batch, BatchKind.STATEMENT, Part(part, rows, proof), post_row)
    if after.state == BatchState.FINISHED:
        reconcile(ctx, batch, after, _get_import(ctx.view, batch).statement)
    return after.done


def _count_own_row(view: View, number: int, batch: Batch, row: Row, ahead: list[Row]) -> bool:
    """Count what a row gives to the signers of its batch; returns whether it must wait for other officers.

    The chain cannot see later parts, so rows of an earlier part may have passed, up to the counter limit.
    """
    account = batch.subject
    own = sum_own(view, batch.signers, _list_credits(view, account, [row]))
    if not own:
        return False
    add_own_rows(view, number, own)
    later = sum_own(view, batch.signers, _list_credits(view, account, ahead))
    asset = get_linked(view, account).terms.asset
    return any(must_wait(view, number, asset, person, later.get(person, 0)) for person in own)


def _list_credits(view: View, account: int, rows: list[Row]) -> list[Share]:
    return [
        share
        for row in rows
        if row.amount > 0 and (row.is_part or ENTRIES.get(view, ENTRIES.key(account, row.key)) is None)
        for share in list_shares(view, account, row.target, row.amount)
    ]


def _post_row(ctx: Context, batch: int, account: int, row: Row, *, waits: bool) -> None:
    if row.is_part:
        if not waits:
            post_entry_part(ctx, batch, account, row)
    elif post_entry(ctx, account, row, batch, waits=waits):
        state = _get_import(ctx.view, batch)
        credited, debited = state.credited + max(row.amount, 0), state.debited - min(row.amount, 0)
        approved = state.statement
        if row.day > approved.last_day or credited > approved.credits or debited > approved.debits:
            fail(BankError.ROW, "bank.sums", None, row.key)
        STATEMENTS.put(ctx.view, STATEMENTS.key(batch), Import(approved, credited, debited))


def post_entry_part(ctx: Context, batch: int, account: int, row: Row) -> None:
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
