"""The three ways in which money changes its place: an entry is posted, an item is assigned or reopened.

None of these functions asks for authority; the methods that call them do.
"""

from functools import partial
from typing import Final

from protocol.contracts import allocation
from protocol.contracts.assets.bank_accounts import change_issued, count_money, note_day
from protocol.contracts.assets.records import get_moving
from protocol.contracts.bank.errors import BankError
from protocol.contracts.bank.movements import Movement, get_value_day, suspense_key
from protocol.contracts.bank.payroll_payments import redirect_reversal
from protocol.contracts.bank.records import (
    COUNTER,
    DAYS_AHEAD_MAX,
    ENTRIES,
    ITEMS,
    REVERSAL_DAYS_MAX,
    Entry,
    Item,
    LinkedAccount,
    Row,
    Target,
    TargetKind,
    get_item,
    get_linked,
)
from protocol.contracts.bank.reversals import reverse, undo
from protocol.contracts.bank.rules import get_rules
from protocol.contracts.bank.targets import get_handler, record
from protocol.contracts.bank_links import waiting_key
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.treasury import cut_off
from protocol.vm.context import Context, fail
from protocol.vm.records import replace

ROW_GAS_MAX: Final = 700_000
"""A target that needs more gas counts as refusing."""
SUSPENSE: Final = Target(TargetKind.SUSPENSE)


def post_entry(ctx: Context, account: int, row: Row, batch: int = 0, *, waits: bool = False) -> bool:
    """Post an entry that the bank has reported, unless the chain has its key; returns whether it was new.

    What its target refuses goes to suspense, so class 1010 always follows the bank.

    Args:
        waits: it goes to suspense whatever its target.

    Raises:
        CallFailed: NO_ACCOUNT, DAY, ROW, ASSET_PAUSED.
    """
    view, key = ctx.view, ENTRIES.key(account, row.key)
    if ENTRIES.get(view, key) is not None:
        return False
    linked = get_linked(view, account)
    asset, source = linked.terms.asset, linked.ledger_key
    check_day(ctx, linked, row.day)
    if not row.amount or row.is_part:
        fail(BankError.ROW, "bank.entry", None, row.key)
    get_moving(view, asset)
    ENTRIES.put(view, key, Entry(row.day, row.amount, batch, row.target))
    note_day(view, asset, linked.holder, row.day, row.amount)
    money = (source, waiting_key(Chart.IN_TRANSIT, asset))
    before = count_money(view, *money)
    movement = Movement(account, asset, source, row.key, row.day, row.amount, COUNTER.count_up(view, "items"))
    if waits or ctx.attempt(ROW_GAS_MAX, partial(_place, ctx, movement, row.target)) is not None:
        _place(ctx, movement, SUSPENSE)
    change_issued(view, asset, count_money(view, *money) - before)
    return True


def check_day(ctx: Context, linked: LinkedAccount, day: int) -> None:
    """Check that an account can have an entry on a day: DAY."""
    if day <= linked.terms.start_day:
        fail(BankError.DAY, "bank.start_day", linked.terms.start_day, day)
    if day > ctx.environment.day + DAYS_AHEAD_MAX:
        fail(BankError.DAY, "bank.future_day", ctx.environment.day, day)


def assign_item(
    ctx: Context,
    number: int,
    amount: int,
    target: Target,
    parts: tuple[allocation.Part, ...] = (),
    loan_day: int = 0,
) -> int:
    """Move a positive amount of an open item to a target; returns the item that now holds that money.

    It is the same item if the amount is all of it. Otherwise the rest stays open under the old number.

    Raises:
        CallFailed: NO_ITEM, NOT_OPEN, TOO_MUCH, or why the target refuses.
    """
    view = ctx.view
    item = get_item(view, number)
    if not item.is_open:
        fail(BankError.NOT_OPEN, "bank.open", None, number)
    if not 0 < amount <= abs(item.left):
        fail(BankError.TOO_MUCH, "bank.left", abs(item.left), amount)
    get_moving(view, item.asset)
    signed = amount if item.amount > 0 else -amount
    if signed != item.amount:
        ITEMS.put(view, ITEMS.key(number), replace(item, amount=item.amount - signed))
        number = COUNTER.count_up(view, "items")
    source, transit = waiting_key(item.open_class, item.asset), waiting_key(Chart.IN_TRANSIT, item.asset)
    before = count_money(view, transit)
    movement = Movement(
        item.account, item.asset, source, item.key, item.day, signed, number, parts, loan_day=loan_day
    )
    _place(ctx, movement, target)
    change_issued(view, item.asset, count_money(view, transit) - before)
    return number


def reopen_item(ctx: Context, number: int) -> Item:
    """Take all that is left of an item back from its target into suspense; returns the item as it is then.

    What the co-op itself has moved is in transit again once its clearing is undone. From suspense, two
    officers could write it off without a limit.

    Raises:
        CallFailed: NO_ITEM, FINAL.
    """
    view, today = ctx.view, ctx.environment.day
    item = get_item(view, number)
    if item.open_class or not item.left:
        fail(BankError.FINAL, "bank.nothing_posted", None, number)
    if item.member and today - item.posted > REVERSAL_DAYS_MAX:
        fail(BankError.FINAL, "bank.correction_days", REVERSAL_DAYS_MAX, today - item.posted)
    get_moving(view, item.asset)
    source, transit = suspense_key(item.asset, item.amount), waiting_key(Chart.IN_TRANSIT, item.asset)
    target = SUSPENSE
    if item.target.kind == TargetKind.TRANSIT and not item.key and get_rules(ctx).lines_clear_transit:
        source, target = transit, Target(TargetKind.TRANSIT)
    before = count_money(view, transit)
    day = get_value_day(view, number, item)
    undo(ctx, Movement(item.account, item.asset, source, item.key, day, -item.left, number), item)
    cut_off.note_if_closed(ctx, day, item.asset, item.left, item.member)
    change_issued(view, item.asset, count_money(view, transit) - before)
    reopened = replace(item, target=target, posted=today, member=0, other=0)
    ITEMS.put(view, ITEMS.key(number), reopened)
    return reopened


def _place(ctx: Context, movement: Movement, target: Target) -> None:
    if target.kind == TargetKind.REVERSAL and movement.amount < 0:
        target = redirect_reversal(ctx.view, movement.account, target)
    if target.kind == TargetKind.REVERSAL:
        reverse(ctx, movement, target)
    else:
        record(ctx, movement, target, get_handler(target).post(ctx, movement, target))
