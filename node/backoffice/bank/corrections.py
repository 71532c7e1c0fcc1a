"""From the discrepancies of a download to the calls that move or withdraw the posted entries."""

from collections.abc import Callable, Iterable
from itertools import chain, islice
from typing import Final

from node.backoffice.bank.comparison import Discrepancy
from node.backoffice.bank.targets import MEMBER_KINDS
from protocol.codec import Value
from protocol.contracts.bank.assignments import assign, reopen
from protocol.contracts.bank.corrections import move_entry, walk_free_keys, withdraw_entry
from protocol.contracts.bank.payout_entries import list_named
from protocol.contracts.bank.payout_records import PayoutState
from protocol.contracts.bank.records import (
    ITEMS,
    REVERSAL_DAYS_MAX,
    Item,
    Target,
    TargetKind,
    list_entry_items,
)
from protocol.contracts.bank.rules import get_rules_after
from protocol.vm.view import View

CORRECTIONS_MAX: Final = 16
"""Entries of one request, which must run within the gas of one transaction."""
_PAYOUT_KINDS: Final = (TargetKind.PAYOUT, TargetKind.PAYOUT_BATCH)


def needs_correction(view: View, one: Discrepancy, today: int) -> bool:
    """Return whether a discrepancy stops an import. One that the chain cannot correct is only shown."""
    is_recent = today - one.first_day <= REVERSAL_DAYS_MAX
    return not one.is_query and is_recent and get_rules_after(view).entry_corrections


def plan_corrections(view: View, account: int, discrepancies: Iterable[Discrepancy]) -> list[Value]:
    """Return the calls for the first entries. What the bank lists in place of one is then a new entry.

    The chain corrects neither a reversal nor what has been reversed, cleared or returned, so those items are
    reopened, and assigned again after a move. A reversal is withdrawn, so that the next import matches it.
    """
    reopened, calls, taken = dict[int, None](), list[Value](), set[bytes]()
    # Debits come first: a pay-out before its return, and the return of a cheque before that cheque.
    for one in sorted(islice(discrepancies, CORRECTIONS_MAX), key=lambda one: one.posted.entry.amount > 0):
        items = list_entry_items(view, account, one.posted.key)
        reversals = [number for number, item in items if item.target.kind == TargetKind.REVERSAL]
        returns = [found for number, item in items for found in _list_returns(view, number, item)]
        settling = [found for number, item in items for found in _list_settling(view, number, item.settled)]
        number, item = items[0]
        if one.kind == "day" and one.listed is not None and not reversals:
            day, amount = one.listed.day, one.posted.entry.amount
            taken.add(key := next(key for key in walk_free_keys(view, item, day, amount) if key not in taken))
            calls.append(move_entry.instruction(number, day))
            calls += [assign.instruction(at, back.target, back.left) for at, back in returns]
            target = Target(TargetKind.REVERSAL, item.target.number, item.target.kind, key)
            is_plain = len(items) == 1 and amount > 0 and item.target.kind in MEMBER_KINDS
            calls += [
                assign.instruction(at, target, amount)
                for at, back in settling
                if is_plain and back.left == -amount and back.day >= day and at not in reopened
            ]
        else:
            calls.append(withdraw_entry.instruction(number))
        reopened |= dict.fromkeys([*reversals, *[at for at, __ in (*returns, *settling)]])
    return [*map(reopen.instruction, reopened), *calls]


def _list_returns(view: View, number: int, debit: Item) -> list[tuple[int, Item]]:
    """List the credits by which the bank has returned the pay-outs of a debit."""
    if debit.left >= 0 or debit.target.kind not in _PAYOUT_KINDS:
        return []
    named = list_named(view, debit.target)
    returned = {n: row.amount for n, row in named if row.state == PayoutState.RETURNED}

    def is_return(item: Item) -> bool:
        is_credit = item.left > 0 and item.target.kind in _PAYOUT_KINDS
        return is_credit and any(n in returned for n, __ in list_named(view, item.target))

    return _collect(view, number, sum(returned.values()), is_return)


def _list_settling(view: View, number: int, settled: int) -> list[tuple[int, Item]]:
    """List the items that have reversed or cleared so much of an item."""
    return _collect(view, number, settled, lambda item: item.other == number and item.left != 0)


def _collect(view: View, number: int, amount: int, fits: Callable[[Item], bool]) -> list[tuple[int, Item]]:
    """List fitting items until they make up an amount. No index leads to them, but they follow this item.

    The earlier items come last, for one that waited in suspense and was assigned afterwards.
    """
    found, earlier = [], islice(ITEMS.scan(view), number - 1)
    for key, item in chain(ITEMS.scan(view, start=ITEMS.key(number)), earlier) if amount else ():
        if fits(item):
            found.append((ITEMS.parts(key)[0], item))
            if (amount := amount - abs(item.left)) <= 0:
                break
    return found
