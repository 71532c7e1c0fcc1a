"""What officers do with items: assign open ones, and reopen those that went to the wrong place."""

from typing import Any

from protocol.contracts.acts import Act, Control, DutyKind, Step
from protocol.contracts.bank.accounts import PREPARERS, check_preparer
from protocol.contracts.bank.duties import describe_assignment, describe_reopening
from protocol.contracts.bank.errors import BankControlError
from protocol.contracts.bank.events import Assigned, Reopened
from protocol.contracts.bank.placing import assign_item, reopen_item
from protocol.contracts.bank.records import (
    BATCHES,
    ENTRIES,
    ID,
    BatchState,
    Item,
    ItemId,
    Target,
    TargetKind,
    get_item,
    list_entry_items,
)
from protocol.contracts.bank.rules import get_rules
from protocol.contracts.bank.targets import get_handler
from protocol.contracts.bank.unreconciled import is_statement_line
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.members.records import get_member
from protocol.contracts.treasury.bookings import approve_booking
from protocol.contracts.treasury.records import TREASURER
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import GOV
from protocol.vm.declare import method
from protocol.vm.values import Amount, Positive
from protocol.vm.view import View


def _list_parties(view: View, *members: int) -> tuple[Address, ...]:
    return tuple([get_member(view, member).account for member in dict.fromkeys(members) if member])


def _describe_assignment(ctx: Context, number: int, plain_target: Any, amount: int) -> Act:
    """Without `bank_duties`, it is a journal entry unless the money only clears or is taken back."""
    view, target = ctx.view, Target(*plain_target)  # the gate passes plain values
    item = get_item(view, number)
    if ControlsRules.of(ctx).bank_duties:
        return describe_assignment(ctx, item, target, amount)
    if target.kind == TargetKind.REVERSAL:
        members = [one.member for _, one in list_entry_items(view, item.account, target.original)]
        return Act(DutyKind.REVIEW, _list_parties(view, *members), amount, item.asset, checkers=(TREASURER,))
    if target.kind in (TargetKind.SUSPENSE, TargetKind.TRANSIT):
        return Act(DutyKind.REVIEW, (), amount, item.asset, checkers=(TREASURER,))
    parties = _list_parties(view, get_handler(target).find_member(view, target))
    return Act(DutyKind.JOURNAL_ENTRY, parties, amount, item.asset, parties[0] if parties else None, Step.TWO)


@method(
    ID,
    5,
    *PREPARERS,
    GOV,
    gas=200,
    control=Control(DutyKind.REVIEW, _describe_assignment),
    voted_like=approve_booking,
    zh="把{item}号款项中的{amount}记入{target}",
)
def assign(ctx: Context, item: ItemId, target: Target, amount: Positive) -> ItemId:
    """Assign some or all of an open item, with a second officer; returns the item that then holds it."""
    check_preparer(ctx)
    if get_rules(ctx).lines_clear_transit and target.kind == TargetKind.TRANSIT and target.number:
        _check_clearing(ctx.view, item, target.number)
    assigned = assign_item(ctx, item, amount, target)
    ctx.emit(Assigned(item, assigned, get_item(ctx.view, assigned).asset, amount))
    return assigned


def _check_clearing(view: View, *items: int) -> None:
    """Keep an invented bill from clearing cash that never reached the bank."""
    if not any(is_statement_line(view, get_item(view, number)) for number in items):
        fail(BankControlError.NO_STATEMENT_LINE, "bank.statement_line", None, items[0])


def _check_posted(view: View, item: Item) -> None:
    """Keep later rows of a list from handing out the money of a reopened item a second time."""
    entry = ENTRIES.get(view, ENTRIES.key(item.account, item.key)) if item.key else None
    batch = None if entry is None else BATCHES.get(view, BATCHES.key(entry.batch))
    if batch is not None and batch.state == BatchState.POSTING:
        fail(BankControlError.STILL_POSTING, "bank.still_posting", batch.listing.rows, batch.done)


def _describe_reopening(ctx: Context, number: int) -> Act:
    item = get_item(ctx.view, number)
    if ControlsRules.of(ctx).bank_duties:
        return describe_reopening(ctx, number, item)
    parties = _list_parties(ctx.view, item.member)
    return Act(DutyKind.REVIEW, parties, abs(item.left), item.asset, checkers=(TREASURER,))


@method(
    ID,
    6,
    *PREPARERS,
    gas=200,
    control=Control(DutyKind.REVIEW, _describe_reopening),
    zh="撤回{item}号款项，以便重新指定去向",
)
def reopen(ctx: Context, item: ItemId) -> Amount:
    """Take an item back from a wrong target into suspense, with a second officer; returns the amount.

    *Rule*: money is taken from a member as for a reversal, and only within 180 days of its posting.
    """
    check_preparer(ctx)
    if get_rules(ctx).finished_batches:
        _check_posted(ctx.view, get_item(ctx.view, item))
    reopened = reopen_item(ctx, item)
    ctx.emit(Reopened(item, reopened.asset, abs(reopened.left)))
    return abs(reopened.left)
