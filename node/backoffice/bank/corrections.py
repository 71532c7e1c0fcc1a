"""From the discrepancies of a download to the calls that move or withdraw the posted entries."""

from collections.abc import Iterable
from itertools import chain, islice
from typing import Final

from node.backoffice.bank.comparison import Discrepancy
from protocol.codec import Value
from protocol.contracts.bank.assignments import reopen
from protocol.contracts.bank.corrections import move_entry, withdraw_entry
from protocol.contracts.bank.records import ITEMS, REVERSAL_DAYS_MAX, TargetKind, list_entry_items
from protocol.contracts.bank.rules import get_rules_after
from protocol.vm.view import View

CORRECTIONS_MAX: Final = 16
"""Entries of one request, which must run within the gas of one transaction."""


def needs_correction(view: View, one: Discrepancy, today: int) -> bool:
    """Return whether a discrepancy stops an import. One that the chain cannot correct is only shown."""
    is_recent = today - one.first_day <= REVERSAL_DAYS_MAX
    return one.kind != "unconfirmed" and is_recent and get_rules_after(view).entry_corrections


def plan_corrections(view: View, account: int, discrepancies: Iterable[Discrepancy]) -> list[Value]:
    """Return the calls for the first entries. What the bank lists in place of one is then a new entry.

    The chain corrects neither a reversal nor what has been reversed or cleared, so those items are reopened.
    """
    reopened, calls = dict[int, None](), list[Value]()
    for one in islice(discrepancies, CORRECTIONS_MAX):
        items = list_entry_items(view, account, one.posted.key)
        for number, item in items:
            reopened |= {number: None} if item.target.kind == TargetKind.REVERSAL else {}
            reopened |= dict.fromkeys(_list_settling(view, number, item.settled))
        if one.kind == "day" and one.listed is not None:
            calls.append(move_entry.instruction(items[0][0], one.listed.day))
        else:
            calls.append(withdraw_entry.instruction(items[0][0]))
    return [*map(reopen.instruction, reopened), *calls]


def _list_settling(view: View, number: int, settled: int) -> list[int]:
    """List the items that have reversed or cleared so much of an item. No index has them, as this is rare."""
    found, later = [], ITEMS.scan(view, start=ITEMS.key(number))
    for key, item in chain(later, islice(ITEMS.scan(view), number)) if settled else ():
        if item.other == number and item.left:
            found.append(ITEMS.parts(key)[0])
            if (settled := settled - abs(item.left)) <= 0:
                break
    return found
