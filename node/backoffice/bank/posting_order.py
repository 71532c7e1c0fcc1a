"""The order in which a statement is posted: a member's loan payments come before their savings and shares.

An instalment that is still in the statement counts as overdue, and the lien would keep an earlier deposit in
the current account. Each entry has its own value date, so the order changes nothing else.
"""

from collections.abc import Sequence
from typing import Final

from node.backoffice.bank.targets import find_holder
from protocol.contracts.bank.records import Row, TargetKind
from protocol.vm.view import View

SAVING_KINDS: Final = (TargetKind.SAVINGS, TargetKind.SHARES)
_PAYING_KINDS: Final = (TargetKind.MEMBER, TargetKind.LOAN)


def list_places(view: View, asset: int, rows: Sequence[Row]) -> list[int]:
    """List the positions of some rows in the order of posting.

    Parts stay behind their entry and a reversal behind its original. Equal entries keep the order of their
    keys, so that an interrupted batch leaves no hole.
    """
    entries: dict[bytes, list[int]] = {}
    for at, row in enumerate(rows):
        entries.setdefault(row.key, []).append(at)
    last_payments = {
        find_holder(view, asset, row.target): at
        for at, row in enumerate(rows)
        if row.target.kind in _PAYING_KINDS
    }
    turns: dict[bytes, int] = {}
    last_equal: dict[tuple[int, int], int] = {}
    for key, places in entries.items():
        entry, targets = rows[places[0]], [rows[at].target for at in places]
        after = [turns.get(one.original, 0) for one in targets]
        if not any(one.kind in _PAYING_KINDS for one in targets):
            savers = [find_holder(view, asset, one) for one in targets if one.kind in SAVING_KINDS]
            after += [last_payments.get(member, -1) + 1 for member in savers]
        equal = (entry.day, entry.amount)
        turns[key] = last_equal[equal] = max(places[0], last_equal.get(equal, 0), *after)
        places.sort(key=lambda at: rows[at].is_part and rows[at].target.kind in SAVING_KINDS)
    return [at for key in sorted(entries, key=turns.__getitem__) for at in entries[key]]


def order_rows(view: View, asset: int, rows: Sequence[Row]) -> list[Row]:
    """Return the rows of a statement in the order of posting."""
    return [rows[at] for at in list_places(view, asset, rows)]
