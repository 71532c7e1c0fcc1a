"""Entries that the bank has dropped from its statements, or has given another day (version 2).

A withdrawal is a reversal on the entry's own day, and a move is a withdrawal and a new entry. Both days must
then be reconciled again.

*Source*: docs/internals/value-dates.md#withdrawing-and-moving-an-entry.
"""

from collections.abc import Iterator
from typing import Annotated

from protocol.contracts.acts import Act, Control, DutyKind
from protocol.contracts.bank.accounts import PREPARERS, check_preparer
from protocol.contracts.bank.duties import describe_correction
from protocol.contracts.bank.errors import BankControlError, BankError
from protocol.contracts.bank.keys import key_of_withdrawal, walk_positions, walk_successors
from protocol.contracts.bank.payroll_records import REMITTANCES
from protocol.contracts.bank.placing import SUSPENSE, assign_item, post_entry
from protocol.contracts.bank.reconciled_days import leave_open
from protocol.contracts.bank.records import (
    BATCHES,
    ENTRIES,
    ID,
    RECONCILIATIONS,
    REVERSAL_DAYS_MAX,
    AccountKind,
    BatchState,
    Day,
    Entry,
    Item,
    ItemId,
    Row,
    Target,
    TargetKind,
    get_item,
    get_linked,
    list_entry_items,
)
from protocol.contracts.bank.rules import get_rules
from protocol.vm.context import Context, fail
from protocol.vm.declare import method
from protocol.vm.view import View


def _get_entry(ctx: Context, number: int) -> tuple[Item, Entry]:
    """Return an item with its entry, if officers can correct that entry."""
    view, item = ctx.view, get_item(ctx.view, number)
    if not get_rules(ctx).entry_corrections:
        fail(BankError.OLD_RULES, "bank.versions")
    entry = ENTRIES.get(view, ENTRIES.key(item.account, item.key)) if item.key else None
    if entry is None or not is_standing(view, item.account, item.key):
        fail(BankControlError.NOT_WITHDRAWABLE, "bank.entry_of_item", None, number)
    _check_age(ctx, entry.day)
    batch = BATCHES.get(view, BATCHES.key(get_linked(view, item.account).batch))
    if batch is not None and batch.state == BatchState.POSTING:
        fail(BankControlError.STILL_POSTING, "bank.still_posting", batch.listing.rows, batch.done)
    return item, entry


def _check_age(ctx: Context, day: int) -> None:
    if (age := ctx.environment.day - day) > REVERSAL_DAYS_MAX:
        fail(BankControlError.NOT_WITHDRAWABLE, "bank.correction_days", REVERSAL_DAYS_MAX, age)


def is_standing(view: View, account: int, key: bytes) -> bool:
    """Return whether a key is of an entry that statements list: neither withdrawn nor a withdrawal."""
    entry = ENTRIES.get(view, ENTRIES.key(account, key))
    if entry is None or key == key_of_withdrawal(entry.match.original):
        return False
    return ENTRIES.get(view, ENTRIES.key(account, key_of_withdrawal(key))) is None


def _describe_withdrawal(ctx: Context, number: int) -> Act:
    item, entry = _get_entry(ctx, number)
    return describe_correction(ctx, item, abs(entry.amount), is_credit=entry.amount < 0)


@method(
    ID,
    110,
    *PREPARERS,
    gas=200,
    control=Control(DutyKind.REVIEW, _describe_withdrawal),
    zh="撤销{item}号款项所属的整笔银行流水，视同从未发生",
)
def withdraw_entry(ctx: Context, item: Annotated[ItemId, "any item of the entry"]) -> bool:
    """Take a posted entry out of the books as of its own day, with a second officer."""
    check_preparer(ctx)
    _withdraw(ctx, *_get_entry(ctx, item))
    return True


def _withdraw(ctx: Context, item: Item, entry: Entry) -> None:
    row = Row(
        key_of_withdrawal(item.key), entry.day, -entry.amount, Target(TargetKind.REVERSAL, original=item.key)
    )
    if get_item(ctx.view, _post(ctx, item.account, row, entry.batch)).target == SUSPENSE:
        fail(BankControlError.NOT_WITHDRAWABLE, "bank.original", None, item.key)


def _post(ctx: Context, account: int, row: Row, batch: int, *, waits: bool = False) -> int:
    """Post an entry, whose day is then no longer reconciled; returns its first item."""
    post_entry(ctx, account, row, batch, waits=waits)
    if (newest := RECONCILIATIONS.get(ctx.view, RECONCILIATIONS.key(account))) and row.day <= newest.day:
        leave_open(ctx.view, newest.batch, row.day)
    return list_entry_items(ctx.view, account, row.key)[0][0]


def _describe_move(ctx: Context, number: int, _day: int) -> Act:
    item, entry = _get_entry(ctx, number)
    return describe_correction(ctx, item, abs(entry.amount), is_credit=True)


@method(
    ID,
    111,
    *PREPARERS,
    gas=200,
    control=Control(DutyKind.REVIEW, _describe_move),
    zh="把{item}号款项所属的整笔银行流水改到{day}",
)
def move_entry(
    ctx: Context, item: Annotated[ItemId, "any item of the entry"], day: Annotated[Day, "its new booking day"]
) -> ItemId:
    """Give a posted entry another day, with a second officer; returns its new item.

    *Rule*: its money goes to the same targets again, and an employer's payment is divided again.
    """
    check_preparer(ctx)
    view, (old, entry) = ctx.view, _get_entry(ctx, item)
    _check_age(ctx, day)
    if day == entry.day:
        fail(BankError.DAY, "bank.same_day", None, day)
    shares = [(one.target, one.amount) for _, one in list_entry_items(view, old.account, old.key)]
    if remittance := REMITTANCES.get(view, REMITTANCES.key(old.account, old.key)):
        shares = [(Target(TargetKind.EMPLOYER, remittance.employer), entry.amount)]
    _withdraw(ctx, old, entry)
    row = Row(next(walk_free_keys(view, old, day, entry.amount)), day, entry.amount, entry.match)
    number = _post(ctx, old.account, row, entry.batch, waits=True)
    for target, amount in shares:
        if target != SUSPENSE:
            assign_item(ctx, number, abs(amount), target)
    return number


def walk_free_keys(view: View, old: Item, day: int, amount: int) -> Iterator[bytes]:
    """Yield the unused keys under which a later statement looks for a moved entry. It takes the first."""
    if get_linked(view, old.account).terms.kind == AccountKind.BANK:
        keys = walk_positions(day, amount)
    else:
        keys = walk_successors(old.key)
    return (key for key in keys if ENTRIES.get(view, ENTRIES.key(old.account, key)) is None)
