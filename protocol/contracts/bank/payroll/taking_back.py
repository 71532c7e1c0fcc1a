"""The reversal of an employer's payment that has been paid out.

The debit waits in 1620 while all of the payment is taken back from the members into one item in 2180. The two
are then set off. What a partial reversal leaves is divided again, so every row bears its share.
"""

from functools import partial

from protocol.contracts.bank.movements import suspense_key
from protocol.contracts.bank.payroll.rows import list_moves, undo_credit
from protocol.contracts.bank.payroll.steps import attempt_row
from protocol.contracts.bank.payroll_records import CREDITS, WAITING, Progress, Waiting
from protocol.contracts.bank.placing import SUSPENSE, reopen_item
from protocol.contracts.bank.records import (
    COUNTER,
    ENTRIES,
    ITEMS,
    ITEMS_BY_ENTRY,
    Item,
    Target,
    TargetKind,
    get_item,
)
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import post
from protocol.contracts.treasury import cut_off
from protocol.vm.context import Context
from protocol.vm.records import replace


def take_back_some(ctx: Context, employer: int, progress: Progress, gas_end: int) -> Progress:
    """Take back the next items of a reversed entry; after the last, set them off against the debit."""
    view, debit = ctx.view, get_item(ctx.view, progress.item)
    account, key, to_employer = debit.account, debit.target.original, Target(TargetKind.EMPLOYER, employer)
    entry = ENTRIES.get(view, ENTRIES.key(account, key)) if debit.target.kind == TargetKind.EMPLOYER else None
    if entry is None:  # officers have assigned the debit meanwhile
        return _set_off(ctx, employer, progress, 0)
    pool, pooled = progress.pool, ITEMS.get(view, ITEMS.key(progress.pool))
    if pooled is None or pooled.target != to_employer:
        pool = COUNTER.count_up(view, "items")
    empty = Item(account, key, debit.asset, entry.day, 0, to_employer, ctx.environment.day)
    for _, _, number in ITEMS.scan_index(view, ITEMS_BY_ENTRY, account, key, after=(progress.position,)):
        if view.gas_used >= gas_end:
            return progress
        item, progress = get_item(view, number), replace(progress, position=number, pool=pool)
        is_payroll = item.target == to_employer or CREDITS.get(view, CREDITS.key(number)) is not None
        if number != pool and item.left > 0 and (is_payroll or debit.amount == -entry.amount):
            attempt_row(ctx, partial(_collect, ctx, number, pool, empty))
    return _set_off(ctx, employer, progress, -debit.left)


def _collect(ctx: Context, number: int, pool: int, empty: Item) -> None:
    view = ctx.view
    item, moves = get_item(view, number), list_moves(view, number)
    if item.open_class != Chart.UNIDENTIFIED_RECEIPTS:
        item = reopen_item(ctx, number)
    if (credit := CREDITS.get(view, CREDITS.key(number))) is not None:
        undo_credit(ctx, number, credit, moves)
    pooled = ITEMS.get(view, ITEMS.key(pool)) or empty
    ITEMS.put(view, ITEMS.key(pool), replace(pooled, amount=pooled.amount + item.left))
    if item.settled:
        ITEMS.put(view, ITEMS.key(number), replace(item, amount=item.settled))
    else:
        ITEMS.delete(view, ITEMS.key(number))


def _set_off(ctx: Context, employer: int, progress: Progress, at_most: int) -> Progress:
    """Settle the debit with what was taken back. What that does not cover stays in 1620 for the officers."""
    view, debit = ctx.view, get_item(ctx.view, progress.item)
    pooled = ITEMS.get(view, ITEMS.key(progress.pool))
    if pooled is not None and pooled.target.kind == TargetKind.EMPLOYER:
        if amount := min(at_most, pooled.left):
            receipts, debits = suspense_key(debit.asset, 1), suspense_key(debit.asset, -1)
            ref = b"#%d" % progress.item
            with cut_off.dated(ctx, debit.day, PostingCode.BANK_REVERSED):
                post(view, ctx.environment, receipts, debits, amount, PostingCode.BANK_REVERSED, ref)
            ITEMS.put(view, ITEMS.key(progress.pool), replace(pooled, settled=pooled.settled + amount))
            debit = replace(debit, settled=debit.settled + amount)
        WAITING.put(view, WAITING.key(employer, 1, progress.pool), Waiting())
    if at_most:
        ITEMS.put(view, ITEMS.key(progress.item), replace(debit, target=SUSPENSE) if debit.left else debit)
    WAITING.delete(view, WAITING.key(employer, 0, progress.item))
    return Progress()
