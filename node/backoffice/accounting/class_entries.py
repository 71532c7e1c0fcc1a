"""The entries behind one line of the trial balance, with a running balance that ends at that of the line."""

from collections.abc import Iterator
from typing import Final

from node.backoffice.accounting.adjusting_entries import list_adjusting_entries
from node.backoffice.accounting.business_years import list_late_adjustments, load_trial_balance
from node.backoffice.accounting.journals import load_entries, load_moves
from node.backoffice.accounting.source import Source, date_of
from node.client.exports.descriptions import describe, describe_memo, describe_purpose
from node.client.exports.report_table import Cell, Table, make_columns
from node.common.i18n.message import _
from node.common.journal.postings import Posting, class_of
from protocol.contracts.ledger.chart import PostingCode

_COLUMNS: Final = make_columns(
    date=_("date", "column of a general ledger"),
    description=_("description", "column of a general ledger"),
    account=_("account", "column of a general ledger"),
    contra=_("contra", "column of a general ledger"),
    debit=_("debit", "column of a general ledger"),
    credit=_("credit", "column of a general ledger"),
    balance=_("balance", "column of a general ledger"),
)


def tabulate_class(source: Source, class_: int) -> Table:
    """Return the entries of a general ledger account, counted as `load_trial_balance` counts them.

    Raises:
        OperationError: as `load_trial_balance` and `load_moves`.
    """
    tr = source.place.tr
    opening = sum(row.opening for row in load_trial_balance(source) if row.class_ == class_)
    rows: list[tuple[Cell, ...]] = [
        (date_of(source.first_day), tr("opening balance"), None, None, None, None, source.figure(opening))
    ]
    debits, credits = 0, 0
    for cells, debit, credit in _walk_entries(source, class_):
        debits, credits = debits + debit, credits + credit
        sides = [source.figure(side) if side else None for side in (debit, credit)]
        rows.append((*cells, *sides, source.figure(opening + debits - credits)))
    sums = map(source.figure, (debits, credits, opening + debits - credits))
    rows.append((None, tr("total"), None, None, *sums))
    return Table(str(class_), _COLUMNS, rows)


def _walk_entries(source: Source, class_: int) -> Iterator[tuple[tuple[Cell, ...], int, int]]:
    """Yield the first cells of each row, its debit and its credit."""
    place, is_period = source.place, source.days.first is not None

    def is_wanted(move: Posting) -> bool:
        is_closing = is_period and move.code == PostingCode.YEAR_CLOSED
        return class_ in (class_of(move.account), class_of(move.contra)) and not is_closing

    for move in (load_moves if is_period else load_entries)(source, is_wanted):
        is_booked, number = move.code == PostingCode.BOOKED, int.from_bytes(move.ref, "big")
        kind = place.tr("journal entry no. {n}", n=number) if is_booked else describe(move, place)
        words = ": ".join(filter(None, (kind, describe_memo(move, place))))
        head = (date_of(source.books.day_of(move.time)), words)
        if class_of(move.debit) == class_:
            yield (*head, place.account(move.debit), place.account(move.credit)), move.amount, 0
        if class_of(move.credit) == class_:
            yield (*head, place.account(move.credit), place.account(move.debit)), 0, move.amount
    if is_period:
        yield from _walk_late(source, class_)


def _walk_late(source: Source, class_: int) -> Iterator[tuple[tuple[Cell, ...], int, int]]:
    """Yield the cut-off of the class. Vouchers and bank entries stand apart from the rest of it."""
    place, day = source.place, date_of(source.last_day)
    for one, debit, credit in list_late_adjustments(source):
        if one != class_ or not (debit or credit):
            continue
        if debit + credit < 0:
            yield (day, place.tr("less entries that belong to the year before"), None, None), debit, credit
            continue
        parts: list[tuple[str, str | None, int]] = [
            (
                describe_purpose(entry, place),
                place.account(entry.account),
                -entry.amount if entry.is_credit else entry.amount,
            )
            for entry in list_adjusting_entries(source, source.asset)
            if entry.memo
            and class_of(entry.account) == class_
            and source.books.day_of(entry.time) == source.last_day
        ]
        rest = debit - credit - sum(part[2] for part in parts)
        for words, account, debited in (
            *parts,
            (place.tr("entries posted later for this period"), None, rest),
        ):
            if debited:
                yield (day, words, account, None), debited if debit else 0, 0 if debit else -debited
