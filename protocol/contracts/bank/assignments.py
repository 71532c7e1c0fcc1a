"""What officers do with items: assign open ones, and reopen those that went to the wrong place."""

from typing import Any

from protocol.contracts.acts import Act, Control, DutyKind, Step
from protocol.contracts.bank.accounts import PREPARERS, check_preparer
from protocol.contracts.bank.events import Assigned, Reopened
from protocol.contracts.bank.placing import assign_item, reopen_item
from protocol.contracts.bank.records import ID, ItemId, Target, TargetKind, get_item, list_entry_items
from protocol.contracts.bank.targets import get_handler
from protocol.contracts.members.records import get_member
from protocol.contracts.treasury.bookings import approve_booking
from protocol.contracts.treasury.records import TREASURER
from protocol.types import Address
from protocol.vm.context import Context
from protocol.vm.contract import GOV
from protocol.vm.declare import method
from protocol.vm.values import Amount, Positive
from protocol.vm.view import View


def _list_parties(view: View, *members: int) -> tuple[Address, ...]:
    return tuple([get_member(view, member).account for member in dict.fromkeys(members) if member])


def _describe_assignment(ctx: Context, number: int, plain_target: Any, amount: int) -> Act:
    """Judge it as a journal entry that takes at least two, unless the money only clears or is taken back."""
    view, target = ctx.view, Target(*plain_target)  # the gate passes plain values
    item = get_item(view, number)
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
    assigned = assign_item(ctx, item, amount, target)
    ctx.emit(Assigned(item, assigned, get_item(ctx.view, assigned).asset, amount))
    return assigned


def _describe_reopening(ctx: Context, number: int) -> Act:
    item = get_item(ctx.view, number)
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
    reopened = reopen_item(ctx, item)
    ctx.emit(Reopened(item, reopened.asset, abs(reopened.left)))
    return abs(reopened.left)
