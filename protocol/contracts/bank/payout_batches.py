"""What officers do with pay-outs: make a batch, approve it, send it, and declare that a pay-out has failed.

Making a batch binds nothing. A pay-out that stands in two batches is paid by the one that is approved first.

A *bulk batch* is approved and sent by the same calls, but has its pay-outs in *parts* of the size of an
ordinary batch. A job takes the parts through each step, and the bank's debit settles them one by one.
"""

from typing import Annotated, Final

from protocol.contracts import sched
from protocol.contracts.acts import Act, Control, DutyKind, Step
from protocol.contracts.bank import payouts
from protocol.contracts.bank.accounts import PREPARERS, check_preparer
from protocol.contracts.bank.batches import list_signers
from protocol.contracts.bank.connectors import list_held
from protocol.contracts.bank.duties import describe_credit
from protocol.contracts.bank.errors import BankControlError
from protocol.contracts.bank.own_rows import Share, list_signers_above_limit
from protocol.contracts.bank.payout_debits import compute_first_day, find_open_debit
from protocol.contracts.bank.payout_errors import PayoutError
from protocol.contracts.bank.payout_records import (
    AWAITING_BANK,
    BATCH_PAYOUTS_MAX,
    BULK_BATCHES,
    BULK_PAYOUTS_MAX,
    BULK_SPAN_MAX,
    PAYOUT_BATCHES,
    PAYOUTS,
    BulkBatch,
    Payout,
    PayoutBatch,
    PayoutBatchChanged,
    PayoutBatchId,
    PayoutBatchState,
    PayoutId,
    PayoutIds,
    PayoutState,
    get_bulk,
    get_payout,
    get_payout_batch,
)
from protocol.contracts.bank.payout_requests import count_up
from protocol.contracts.bank.payouts import change_state, get_in_state, is_payable
from protocol.contracts.bank.records import ID, RECONCILIATIONS, AccountId, get_linked
from protocol.contracts.bank.rules import get_rules
from protocol.contracts.controls.amounts import get_amounts
from protocol.contracts.controls.persons import find_person
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.treasury.records import TREASURER
from protocol.errors import Code
from protocol.money import check_amount, compute_day
from protocol.types import Address
from protocol.vm.context import Context, QueryContext, fail
from protocol.vm.contract import System
from protocol.vm.declare import method, query
from protocol.vm.kinds import Data
from protocol.vm.records import replace
from protocol.vm.values import Amount, AssetId
from protocol.vm.view import View

BULK_RUN_GAS: Final = 200_000
"""The job of a bulk batch takes up no further part once it has used so much; the next block continues."""


def _get_batch(ctx: Context, number: int, state: int) -> PayoutBatch:
    batch, words = get_payout_batch(ctx.view, number), PayoutBatchState.words()
    if batch.state != state:
        fail(PayoutError.PAYOUT_STATE, "bank.payout_batch_state", words[state], words[batch.state])
    return batch


def _list_payable(ctx: Context, batch: PayoutBatch, state: int) -> list[tuple[int, Payout]]:
    view, now = ctx.view, ctx.environment.time
    terms = get_linked(view, batch.account).terms
    rows = [(number, get_payout(view, number)) for number in batch.payouts]
    return [(number, row) for number, row in rows if row.state == state and is_payable(view, row, terms, now)]


def _put_batch(ctx: Context, number: int, batch: PayoutBatch, rows: list[tuple[int, Payout]]) -> int:
    """Store a batch with the pay-outs that remain in it; returns their total."""
    total = check_amount(sum([row.amount for _, row in rows]))
    return _store_batch(ctx, number, replace(batch, payouts=tuple([one for one, _ in rows]), total=total))


def _store_batch(ctx: Context, number: int, batch: PayoutBatch) -> int:
    PAYOUT_BATCHES.put(ctx.view, PAYOUT_BATCHES.key(number), batch)
    if batch.state != PayoutBatchState.PART:
        asset = get_linked(ctx.view, batch.account).terms.asset
        ctx.emit(PayoutBatchChanged(number, asset, batch.total, batch.state))
    return batch.total


@method(
    ID,
    35,
    *PREPARERS,
    gas=200,
    control=Control(DutyKind.ROUTINE),
    zh="把{payouts}编成一批，从{account}号银行账户付出",
)
def make_payout_batch(ctx: Context, account: AccountId, payouts: PayoutIds) -> PayoutBatchId:
    """Collect requested pay-outs into a batch that is paid from one account; returns its number."""
    check_preparer(ctx)
    batch = PayoutBatch(account, tuple(sorted(dict.fromkeys(payouts))), 0)
    rows = _list_payable(ctx, batch, PayoutState.REQUESTED)
    if not rows or len(rows) != len(payouts):
        fail(PayoutError.NOT_PAYABLE, "bank.payable", len(payouts), len(rows))
    number = count_up(ctx.view, "batches")
    _put_batch(ctx, number, batch, rows)
    return number


@method(
    ID,
    121,
    *PREPARERS,
    gas=200,
    control=Control(DutyKind.ROUTINE),
    zh="把从{first}起选定的付款编成一个大批次，从{account}号银行账户付出",
)
def make_bulk_payout_batch(
    ctx: Context,
    account: AccountId,
    first: PayoutId,
    selection: Annotated[
        bytes, Data("selection", 1, BULK_SPAN_MAX // 8), "bit n, from the lowest of byte 0: pay-out first + n"
    ],
) -> PayoutBatchId:
    """Collect up to 6,400 pay-outs into a batch with one approval and one file; returns its number."""
    check_preparer(ctx)
    view, bits = ctx.view, int.from_bytes(selection, "little")
    terms, rows = get_linked(view, account).terms, list[tuple[int, Payout]]()
    if bits.bit_count() > BULK_PAYOUTS_MAX:
        fail(Code.LIMIT, "bank.bulk_payouts", BULK_PAYOUTS_MAX, bits.bit_count())
    wanted = (PayoutState.REQUESTED, terms.kind, terms.asset)
    for key, row in PAYOUTS.scan(view, start=PAYOUTS.key(first)):
        (payout,) = PAYOUTS.parts(key)
        if payout - first >= bits.bit_length():
            break
        if bits >> payout - first & 1 and (row.state, row.kind, row.asset) == wanted:
            rows.append((payout, row))
    if not rows or len(rows) != bits.bit_count():
        fail(PayoutError.NOT_PAYABLE, "bank.payable", bits.bit_count(), len(rows))
    number, starts = count_up(view, "batches"), range(0, len(rows), BATCH_PAYOUTS_MAX)
    part = PayoutBatch(account, (), 0, PayoutBatchState.PART)
    for start in starts:
        _put_batch(ctx, count_up(view, "batches"), part, rows[start : start + BATCH_PAYOUTS_MAX])
    BULK_BATCHES.put(view, BULK_BATCHES.key(number), BulkBatch(len(starts)))
    _store_batch(ctx, number, PayoutBatch(account, (), check_amount(sum([row.amount for _, row in rows]))))
    return number


def _begin_step(ctx: Context, number: int, step: int) -> None:
    """Have the job of a bulk batch approve or send its parts. The approval must have reached all of them."""
    bulk = get_bulk(ctx.view, number)
    if bulk.is_busy:
        fail(PayoutError.PAYOUT_STATE, "bank.bulk_parts_done", bulk.parts, bulk.done)
    persons = tuple([find_person(ctx.view, signer) for signer in list_signers(ctx)])
    BULK_BATCHES.put(ctx.view, BULK_BATCHES.key(number), BulkBatch(bulk.parts, step, 0, persons))
    sched.schedule_continuation(ctx, ((), (continue_bulk_payout_batch.instruction(number),)))
    if ctx.environment.job is not None:
        # A request that runs as a job may approve several batches. Each has only one job at a time.
        ctx.environment.job.has_scheduled = False


@method(ID, 122, System("sched:bank"), gas=200, zh="继续办理{batch}的各个部分")
def continue_bulk_payout_batch(ctx: Context, batch: PayoutBatchId) -> bool:
    """Approve or send the next parts of a bulk batch, run by the chain; returns whether all are done.

    Rules: 1. the pay-outs of those who have approved it stay requested, whatever their amount. 2. the batch
        counts as sent, and has a file, only when its last part has been sent.
    """
    view, gas_end = ctx.view, ctx.view.gas_used + BULK_RUN_GAS
    bulk, whole = get_bulk(view, batch), get_payout_batch(view, batch)
    if not bulk.is_busy:
        return True
    with view.touching_nobody():
        while bulk.done < bulk.parts and view.gas_used < gas_end:
            bulk = replace(bulk, done=bulk.done + 1)
            number = batch + bulk.done
            part = get_payout_batch(view, number)
            if bulk.step == PayoutBatchState.SENT:
                total = _send(ctx, number, part)
            else:
                rows = _list_payable(ctx, part, PayoutState.REQUESTED)
                rows = [(one, row) for one, row in rows if find_person(view, row.owner) not in bulk.signers]
                total = _approve(ctx, number, part, rows)
            whole = replace(whole, total=whole.total - part.total + total)
    if bulk.done < bulk.parts:
        sched.schedule_continuation(ctx, ((), (continue_bulk_payout_batch.instruction(batch),)))
    else:
        if bulk.step == PayoutBatchState.SENT:
            whole = replace(whole, state=PayoutBatchState.SENT, sent=int(ctx.environment.time))
        bulk = BulkBatch(bulk.parts)
    BULK_BATCHES.put(view, BULK_BATCHES.key(batch), bulk)
    _store_batch(ctx, batch, whole)
    return not bulk.is_busy


def _select_approved(
    ctx: Context, batch: PayoutBatch
) -> tuple[list[tuple[int, Payout]], tuple[Address, ...]]:
    """Return the pay-outs that the running call would approve, and the parties to that approval.

    A signer's own pay-outs above the counter limit stay requested. If nothing else would be left, they stay
    in the batch, and their owners do not count as signers.
    """
    view, rows = ctx.view, _list_payable(ctx, batch, PayoutState.REQUESTED)
    if not rows or not get_rules(ctx).own_rows_wait:
        return rows, ()
    asset, shares = rows[0][1].asset, [Share(find_person(view, row.owner), row.amount) for _, row in rows]
    owners = tuple(dict.fromkeys([share.person for share in shares]))
    if len(owners) == 1 and sum([share.amount for share in shares]) > get_amounts(view, asset).counter:
        return rows, owners
    waiting = list_signers_above_limit(ctx, asset, shares)
    rest = [row for row, share in zip(rows, shares, strict=True) if share.person not in waiting]
    return (rest, ()) if rest else (rows, waiting)


def _describe_approval(ctx: Context, batch: int, asset: int, total: int) -> Act:
    made = get_payout_batch(ctx.view, batch)
    if not ControlsRules.of(ctx).bank_duties:
        return Act(DutyKind.PAY_OUT, (), total, asset, get_linked(ctx.view, made.account).holder, Step.TWO)
    if made.is_bulk:
        return Act(DutyKind.PAY_OUT, (), made.total, asset, least_step=Step.TWO)
    rows, parties = _select_approved(ctx, made)
    return Act(DutyKind.PAY_OUT, parties, sum([row.amount for _, row in rows]), asset, least_step=Step.TWO)


@method(
    ID,
    36,
    *PREPARERS,
    gas=200,
    control=Control(DutyKind.PAY_OUT, _describe_approval),
    zh="批准{batch}，合计{total}",
)
def approve_payout_batch(
    ctx: Context,
    batch: PayoutBatchId,
    asset: AssetId,
    total: Annotated[Amount, "of the batch as it was made"],
) -> Amount:
    """Approve a batch of pay-outs, with a second officer; returns the total of those still wanted."""
    check_preparer(ctx)
    made = _get_batch(ctx, batch, PayoutBatchState.MADE)
    if (asset, total) != (get_linked(ctx.view, made.account).terms.asset, made.total):
        fail(PayoutError.BATCH_DIFFERS, "bank.payout_total", made.total, total)
    approved = replace(made, state=PayoutBatchState.APPROVED)
    if made.is_bulk:
        _begin_step(ctx, batch, PayoutBatchState.APPROVED)
        return _store_batch(ctx, batch, approved)
    rows, _ = _select_approved(ctx, made)
    if not rows:
        fail(PayoutError.NOT_PAYABLE, "bank.payable", len(made.payouts), 0)
    return _approve(ctx, batch, approved, rows)


def _approve(ctx: Context, number: int, batch: PayoutBatch, rows: list[tuple[int, Payout]]) -> int:
    for payout, row in rows:
        change_state(ctx, payout, replace(row, account=batch.account, batch=number), PayoutState.APPROVED)
    return _put_batch(ctx, number, batch, rows)


@method(ID, 37, *PREPARERS, gas=200, control=Control(DutyKind.ROUTINE), zh="登记{batch}已发给银行")
def send_payout_batch(ctx: Context, batch: PayoutBatchId) -> Amount:
    """Record that an approved batch goes to the bank, before its file is written; returns its total.

    *Rule*: a pay-out from an account that has been frozen since the approval is cancelled instead.
    """
    check_preparer(ctx)
    approved = _get_batch(ctx, batch, PayoutBatchState.APPROVED)
    if approved.is_bulk:
        _begin_step(ctx, batch, PayoutBatchState.SENT)
        return approved.total
    return _send(ctx, batch, replace(approved, state=PayoutBatchState.SENT))


def _send(ctx: Context, batch: int, approved: PayoutBatch) -> int:
    rows, now = _list_payable(ctx, approved, PayoutState.APPROVED), int(ctx.environment.time)
    for number, row in rows:
        change_state(ctx, number, replace(row, sent=now), PayoutState.SENT)
    for number in approved.payouts:
        if (row := get_payout(ctx.view, number)).state == PayoutState.APPROVED:
            payouts.cancel(ctx, number, row)
    return _put_batch(ctx, batch, replace(approved, sent=now), rows)


def _describe_failure(ctx: Context, payout: int) -> Act:
    row = get_payout(ctx.view, payout)
    if ControlsRules.of(ctx).bank_duties and row.state in AWAITING_BANK:
        return describe_credit(row.asset, row.amount, (row.owner,))
    return Act(DutyKind.REVIEW, (row.owner,), row.amount, row.asset, checkers=(TREASURER,))


@method(
    ID,
    38,
    *PREPARERS,
    gas=100,
    control=Control(DutyKind.REVIEW, _describe_failure),
    zh="认定{payout}未能付出，退回预留的款项和收费",
)
def fail_payout(ctx: Context, payout: PayoutId) -> bool:
    """Declare with a second officer that a pay-out has failed, which releases its amount and its charges.

    *Rule*: one that was sent needs a statement that ends after that day. One that was only approved is
    cancelled. From version 2 on, no unexplained or held debit may have its amount.
    """
    check_preparer(ctx)
    row = get_in_state(ctx.view, payout, *AWAITING_BANK, PayoutState.APPROVED)
    if row.state == PayoutState.APPROVED:
        payouts.cancel(ctx, payout, row)
        return True
    newest = RECONCILIATIONS.get(ctx.view, RECONCILIATIONS.key(row.account))
    sent_on = compute_day(row.sent, ctx.environment.utc_offset_seconds)
    if newest is None or newest.day <= sent_on:
        fail(PayoutError.NO_LATER_STATEMENT, "bank.later_statement")
    if get_rules(ctx).payout_debits:
        if (item := find_open_debit(ctx.view, row)) is not None:
            fail(BankControlError.DEBIT_OPEN, "bank.open_debit", None, item)
        if has_held_debit(ctx.view, row):
            fail(BankControlError.DEBIT_OPEN, "bank.held_debit", None, row.amount)
    payouts.fail(ctx, payout)
    return True


def has_held_debit(view: View, payout: Payout) -> bool:
    """Return whether a connector has reported a debit of a sent pay-out's amount that is not posted yet."""
    rows = [held.row for held in list_held(view, payout.account)]
    return any(row.amount == -payout.amount and row.day >= compute_first_day(view, payout) for row in rows)


@query(ID)
def query_payout_batch(ctx: QueryContext, batch: PayoutBatchId) -> PayoutBatch | None:
    """Return a batch of pay-outs."""
    return PAYOUT_BATCHES.get(ctx.view, PAYOUT_BATCHES.key(batch))
