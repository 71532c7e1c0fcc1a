"""Taking items back from their targets: for a reversal by the bank, or for a correction by officers."""

from dataclasses import replace as change

from protocol.contracts.allocation import MOVES_MAX
from protocol.contracts.bank.errors import BankError
from protocol.contracts.bank.movements import Movement, Placed, get_value_day, post_against
from protocol.contracts.bank.records import (
    COUNTER,
    ITEMS,
    MOVES,
    REVERSAL_DAYS_MAX,
    Allocation,
    Item,
    Target,
    TargetKind,
    get_item,
    list_entry_items,
)
from protocol.contracts.bank.targets import get_handler, record
from protocol.contracts.bank_links import waiting_key
from protocol.contracts.treasury.rules import TreasuryRules
from protocol.vm.context import Context, fail
from protocol.vm.records import replace
from protocol.vm.view import View


def reverse(ctx: Context, movement: Movement, target: Target) -> None:
    """Post a reversal against the items of its original. It gets one item of its own for each of them."""
    view, left = ctx.view, movement.amount
    for at, (number, item) in enumerate(find_originals(view, movement, target)):
        amount = min(abs(left), abs(item.amount))
        signed = amount if left > 0 else -amount
        left -= signed
        day = max(movement.day, get_value_day(view, number, item))
        undo(ctx, change(movement, day=day, amount=signed, item=number), item)
        ITEMS.put(view, ITEMS.key(number), replace(item, settled=amount))
        own = COUNTER.count_up(view, "items") if at else movement.item
        record(ctx, change(movement, amount=signed, item=own), target, Placed(item.member, other=number))


def find_originals(view: View, movement: Movement, target: Target) -> list[tuple[int, Item]]:
    """List the items that a reversal takes back: one of them, or all that its entry has.

    It never chooses between different targets, so that it cannot debit the wrong member.

    Raises:
        CallFailed: NO_ORIGINAL.
    """
    amount = abs(movement.amount)
    found = [
        (number, item)
        for number, item in list_entry_items(view, movement.account, target.original)
        if not item.settled
        and item.target.kind != TargetKind.REVERSAL
        and (item.amount > 0) != (movement.amount > 0)
        and 0 <= movement.day - item.day <= REVERSAL_DAYS_MAX
        and (not target.sub or (item.target.kind, item.target.number) == (target.sub, target.number))
    ]
    if sum([abs(item.amount) for _, item in found]) == amount:
        return found
    equal = [one for one in found if abs(one[1].amount) == amount]
    if equal and all(item.target == equal[0][1].target for _, item in equal):
        return equal[-1:]
    if len(found) != 1 or abs(found[0][1].amount) < amount:
        fail(BankError.NO_ORIGINAL, "bank.original", None, target.original)
    return found


def undo(ctx: Context, movement: Movement, item: Item) -> None:
    """Take money of an item back from where it is. The caller updates the item.

    Args:
        movement: has the number of the item, and the opposite sign.

    Raises:
        CallFailed: FINAL.
    """
    if item.open_class:
        post_against(ctx, movement, waiting_key(item.open_class, item.asset))
    elif item.target.kind == TargetKind.REVERSAL:
        _restore_original(ctx, movement, item)
    elif (take_back := get_handler(item.target).undo) is not None:
        take_back(ctx, movement, item)
    else:
        fail(BankError.FINAL, "bank.final", TargetKind.words()[item.target.kind], movement.item)


def _restore_original(ctx: Context, movement: Movement, reversal: Item) -> None:
    """Give money back to the target of an item that was reversed by mistake."""
    view, number = ctx.view, reversal.other
    original = get_item(view, number)
    ITEMS.put(view, ITEMS.key(number), replace(original, settled=original.settled - abs(movement.amount)))
    if original.open_class:
        post_against(ctx, movement, waiting_key(original.open_class, original.asset))
        return
    day = get_value_day(view, number, original) if TreasuryRules.of(ctx).cut_off else original.day
    again = change(movement, value_day=day, loan_day=original.day, item=number)
    placed, stored = (
        get_handler(original.target).post(ctx, again, original.target),
        MOVES.get(view, MOVES.key(number)),
    )
    if placed.moves:
        moves = (*(() if stored is None else stored.moves), *placed.moves)
        MOVES.put(view, MOVES.key(number), Allocation(moves[-MOVES_MAX:]))
