"""The earlier entries that an unmatched one may reverse.

They are only suggested. Which of them a download shows depends on how far back it reaches, and two officers
must get the same batch from different downloads.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence

from node.backoffice.bank.marks import Mark, Said, list_marks
from node.backoffice.bank.matching import EQUAL_DAYS_MAX, list_open_items
from node.backoffice.bank.payer_notes import PayerNotes
from node.backoffice.bank.pieces import Piece
from node.backoffice.bank.posted import list_standing
from protocol.contracts.bank.keys import walk_positions
from protocol.contracts.bank.records import REVERSAL_DAYS_MAX, Item, TargetKind, get_linked, list_entry_items
from protocol.contracts.ledger.chart import Chart
from protocol.vm.view import View


def find_originals(
    view: View,
    account: int,
    debits: Sequence[tuple[bytes, Piece]],
    listed: Iterable[tuple[bytes, Piece]],
    notes: PayerNotes,
) -> dict[bytes, bytes]:
    """Return for each debit the only credit with its amount and its bank reference, or else its payer.

    Args:
        listed: the other entries of the download, posted or new. Open items count by their notes.
    """
    amounts = {-piece.amount for __, piece in debits}
    index = defaultdict[tuple[Mark, int], dict[bytes, int]](dict)

    def add(key: bytes, day: int, amount: int, said: Said) -> None:
        items = list_entry_items(view, account, key)
        for mark in list_marks(said) if not items or any(_is_reversible(one) for __, one in items) else ():
            index[mark, amount][key] = day

    for key, piece in listed:
        if piece.amount in amounts:
            add(key, piece.day, piece.amount, piece)
    asset = get_linked(view, account).terms.asset
    for __, item in list_open_items(view, asset, Chart.UNIDENTIFIED_RECEIPTS) if amounts else ():
        for note in notes.find(item) if item.account == account and item.amount in amounts else ():
            add(item.key, item.day, note.amount, note)
    found = {}
    for key, piece in debits:
        for mark in list_marks(piece):
            days = index[mark, -piece.amount]
            fitting = [one for one, day in days.items() if 0 <= piece.day - day <= REVERSAL_DAYS_MAX]
            if len(fitting) == 1:
                found[key] = fitting[0]
                break
    return found


def _is_reversible(item: Item) -> bool:
    return not item.settled and item.target.kind != TargetKind.REVERSAL


def find_reversible(view: View, debit: Item, key: bytes) -> tuple[int, Item] | None:
    """Return the item of an entry that a debit could take back whole."""
    items = list_entry_items(view, debit.account, key)
    return next(((n, one) for n, one in items if _is_reversible(one) and one.amount == -debit.left), None)


def walk_equal(view: View, debit: Item) -> Iterator[tuple[int, Item]]:
    """Yield a bank's recent credits of the amount of a debit, the newest first."""
    for day in range(debit.day, debit.day - EQUAL_DAYS_MAX - 1, -1):
        for key in list_standing(view, debit.account, walk_positions(day, -debit.left)):
            if found := find_reversible(view, debit, key):
                yield found
