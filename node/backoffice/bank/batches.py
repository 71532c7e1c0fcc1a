"""Build the batch of some downloaded files.

The list depends only on the entries and on the state of the chain, never on the order or the format of the
files, so an approver gets the same root from a download of their own.
"""

from collections import Counter, defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Final, NamedTuple

from node.backoffice.bank.comparison import Comparison, Discrepancy, New, compare, find_partial_day
from node.backoffice.bank.corrections import needs_correction
from node.backoffice.bank.downloads import Download
from node.backoffice.bank.matching import Match, Matcher, list_open_items
from node.backoffice.bank.originals import find_originals
from node.backoffice.bank.payer_notes import PayerNotes
from node.backoffice.bank.payers import Payers
from node.backoffice.bank.periods import (
    check_coverage,
    check_whole_day,
    describe_other_accounts,
    ends_within_day,
    find_reconciled_day,
)
from node.backoffice.bank.pieces import Piece
from node.backoffice.bank.posted import Posted, find_entry
from node.backoffice.bank.posting_order import list_places
from node.backoffice.bank.targets import SUSPENSE, find_holder
from node.common.i18n.message import Message, _
from node.common.journal.postings import format_day
from protocol.contracts.assets.bank_accounts import compute_books_on, list_days_after
from protocol.contracts.bank.keys import key_by_receipt, walk_positions, walk_successors
from protocol.contracts.bank.lists import Part, make_list
from protocol.contracts.bank.records import (
    DAYS_AHEAD_MAX,
    RECONCILIATIONS,
    AccountKind,
    Row,
    Statement,
    TargetKind,
    get_linked,
    list_entry_items,
)
from protocol.contracts.ledger.chart import Chart
from protocol.vm.view import View

_UNDECIDED: Final = Match(SUSPENSE, "undecided")
_SPLIT: Final = Match(SUSPENSE, "parts")


class Line(NamedTuple):
    """A new entry, or a part of one, with its match."""

    key: bytes
    piece: Piece
    match: Match
    is_part: bool = False

    @property
    def row(self) -> Row | None:
        """Return its row in the list. An unmatched part has none, since it stays with its entry."""
        if self.is_part and self.is_unmatched:
            return None
        return Row(self.key, self.piece.day, self.piece.amount, self.match.target, self.is_part)

    @property
    def is_unmatched(self) -> bool:
        """Return whether its money will wait in suspense."""
        return self.match.target == SUSPENSE and self.match != _SPLIT


class Known(NamedTuple):
    """An entry that has been posted, as the statement has it."""

    key: bytes
    piece: Piece
    item: int
    member: int


class Gap(NamedTuple):
    """By how much the closing balance exceeds the books, and the first day on which the two differ."""

    day: int
    difference: int


@dataclass(frozen=True, slots=True)
class Draft:
    """A batch before anybody has signed it. Its statement names no files yet.

    Args:
        left_out: entries up to the start day, after the last day, or of a last day that is incomplete.
        still_open: posted entries that wait in suspense, and have no note yet.
        misdirected: entries that a connector has credited to another member than their reference names.
        is_needed: it has new entries, or reconciles a later day than the last batch.
        discrepancies: posted entries that the download lacks or lists differently.
        to_correct: those of them that must be moved or withdrawn before anybody signs the batch.
        originals: the key of the entry that an unmatched debit seems to reverse, by the debit's key.
    """

    account: int
    statement: Statement
    parts: tuple[Part[Row], ...]
    lines: list[Line]
    known: int
    left_out: int
    still_open: list[Known]
    misdirected: list[Known]
    gap: Gap | None
    is_needed: bool
    discrepancies: list[Discrepancy]
    to_correct: list[Discrepancy]
    originals: dict[bytes, bytes]
    warnings: list[Message]


def build_batch(
    view: View,
    account: int,
    download: Download,
    payers: Payers,
    today: int,
    until: int | None = None,
    notes: PayerNotes | None = None,
) -> Draft:
    """Build the batch of a download's days up to `until`, or else up to the last one that is complete.

    Raises:
        RpcFailure: statement.refused.
    """
    builder, notes = _Builder(view, account, payers), notes or PayerNotes(None)
    linked, partial_day = builder.linked, find_partial_day(builder.matcher, download)
    comparison = compare(builder.matcher, download, notes, today + DAYS_AHEAD_MAX, partial_day)
    last_day, warnings = _choose_last_day(download, comparison, today, until)
    check_whole_day(download, linked.terms.start_day, last_day)
    warnings += [*check_coverage(view, account, download, last_day), *describe_other_accounts(download)]
    known = [(posted, piece) for posted, piece in comparison.known if piece.day <= last_day]
    matched = builder.match([one for one in comparison.new if one.piece.day <= last_day])
    lines = order_lines(view, linked.terms.asset, matched)
    listing, parts = make_list([row for line in lines if (row := line.row) is not None])
    amounts = [line.piece.amount for line in lines if not line.is_part]
    closing = download.compute_balance(last_day)
    difference = closing - compute_books_on(view, linked.terms.asset, linked.holder, last_day) - sum(amounts)
    credits_, debits = sum(one for one in amounts if one > 0), -sum(one for one in amounts if one < 0)
    discrepancies = [one for one in comparison.discrepancies if one.first_day <= last_day]
    discrepancies.sort(key=lambda one: (one.is_query, one.first_day))
    to_correct = [one for one in discrepancies if needs_correction(view, one, today)]
    has_gap, unnoted = difference and not to_correct, builder.list_unnoted(known, notes)
    return Draft(
        account,
        Statement(listing, (), credits_, debits, last_day, closing, difference),
        parts,
        lines,
        len(known),
        len(download.entries) - len(known) - len(amounts),
        unnoted,
        builder.list_misdirected(known),
        Gap(builder.find_first_difference(download, lines, last_day), difference) if has_gap else None,
        bool(lines or to_correct) or builder.reconciles_more(last_day, difference, today),
        discrepancies,
        to_correct,
        builder.find_originals(lines, known, unnoted, notes),
        warnings,
    )


def _choose_last_day(
    download: Download, comparison: Comparison, today: int, until: int | None
) -> tuple[int, list[Message]]:
    if until is not None or download.last_day >= today:
        return min(download.last_day, today - 1 if until is None else until), []
    if not ends_within_day(download, comparison):
        return download.last_day, []
    text = _(
        "{day} is left out, because the files lack entries that the books have for it. If you downloaded "
        "them after that day, give it as the last day (--until) to see those entries."
    )
    return download.last_day - 1, [text(day=format_day(download.last_day))]


def order_lines(view: View, asset: int, lines: list[Line]) -> list[Line]:
    """Put lines into the order in which they are posted."""
    rows = [Row(one.key, one.piece.day, one.piece.amount, one.match.target, one.is_part) for one in lines]
    return [lines[at] for at in list_places(view, asset, rows)]


class _Builder:
    def __init__(self, view: View, account: int, payers: Payers) -> None:
        self.view, self.account, self.linked = view, account, get_linked(view, account)
        self.matcher = Matcher(view, account, payers)
        self.is_bank = self.linked.terms.kind == AccountKind.BANK

    def match(self, entries: list[New]) -> list[Line]:
        """Match the new entries day by day. Within a day, what can be reversed or returned comes first."""
        new, matcher = list(self._give_keys(entries)), self.matcher
        # Equal entries of a bank keep the order of their keys, so that an interrupted batch leaves no hole.
        new.sort(key=lambda one: b"" if self.is_bank else one[0])
        new.sort(key=lambda one: (one[1].piece.day, one[1].piece.is_reversal, one[1].piece.amount))
        lines = []
        for key, (entry, is_decided) in new:
            piece = matcher.split_bulk_debit(entry)
            if not is_decided:
                lines.append(Line(key, piece, _UNDECIDED))
            elif matcher.is_split(piece):
                parts = sorted(piece.parts, key=lambda part: (part.amount, matcher.name(part)))
                lines.append(Line(key, piece, _SPLIT))
                lines += [Line(key, part, matcher.match(part, key), is_part=True) for part in parts]
            else:
                shown = replace(piece, text=f"{piece.details} {piece.text}".strip()) if piece.parts else piece
                lines.append(Line(key, shown, matcher.match(piece, key)))
        return lines

    def _give_keys(self, entries: list[New]) -> Iterator[tuple[bytes, New]]:
        groups = defaultdict[tuple[int, int, str], list[New]](list)
        for one in entries:
            groups[one.piece.day, one.piece.amount, "" if self.is_bank else one.piece.receipt].append(one)
        for (day, amount, receipt), group in groups.items():
            keys = (
                walk_positions(day, amount)
                if self.is_bank
                else walk_successors(key_by_receipt(receipt, amount))
            )
            if len(group) > 1:
                # Every copy gives them the same keys, so the approver sees each target beside its text.
                group.sort(key=lambda one: (self.matcher.order(one.piece), one.piece.party, one.piece.text))
            free = (key for key in keys if find_entry(self.view, self.account, key) is None)
            yield from [(next(free), one) for one in group]

    def reconciles_more(self, last_day: int, difference: int, today: int) -> bool:
        """Return whether a batch without entries would add a day, complete one, or change the difference."""
        newest = RECONCILIATIONS.get(self.view, RECONCILIATIONS.key(self.account))
        if newest is None or newest.day != last_day:
            return newest is None or newest.day < last_day
        is_completed = find_reconciled_day(self.view, self.account) < min(last_day, today - 1)
        return is_completed or newest.difference != difference

    def list_unnoted(self, known: list[tuple[Posted, Piece]], notes: PayerNotes) -> list[Known]:
        """List the posted entries that wait in suspense without a note of what the bank says of them."""
        classes = (Chart.UNEXPLAINED_DEBITS, Chart.UNIDENTIFIED_RECEIPTS) if known else ()
        waiting = {
            item.key: (number, item)
            for one in classes
            for number, item in list_open_items(self.view, self.linked.terms.asset, one)
            if item.account == self.account and item.target.kind == TargetKind.SUSPENSE
        }
        return [
            Known(key, piece, waiting[key][0], 0)
            for (key, entry), piece in known
            if key in waiting and not (entry.batch and notes.find(waiting[key][1]))
        ]

    def list_misdirected(self, known: list[tuple[Posted, Piece]]) -> list[Known]:
        """List a connector's credits that another member has got than their reference names."""
        return [
            Known(key, piece, number, item.member)
            for (key, entry), piece in known
            if not entry.batch
            and (named := find_holder(self.view, self.linked.terms.asset, self.matcher.identify(piece)))
            for number, item in list_entry_items(self.view, self.account, key)
            if item.amount > 0 and item.member not in (0, named)
        ]

    def find_originals(
        self, lines: list[Line], known: list[tuple[Posted, Piece]], unnoted: list[Known], notes: PayerNotes
    ) -> dict[bytes, bytes]:
        whole = [line for line in lines if not line.is_part]
        waiting: list[Line | Known] = [*[line for line in whole if line.is_unmatched], *unnoted]
        debits = [(one.key, one.piece) for one in waiting if one.piece.amount < 0]
        taken = {line.match.target.original for line in lines}
        listed = [*[(posted.key, piece) for posted, piece in known], *[(one.key, one.piece) for one in whole]]
        listed = [(key, piece) for key, piece in listed if key not in taken]
        found = find_originals(self.view, self.account, debits, listed, notes) if debits else {}
        return {key: original for key, original in found.items() if original not in taken}

    def find_first_difference(self, download: Download, lines: list[Line], last_day: int) -> int:
        """Return the first day on which the books, with the new entries, may differ from the bank."""
        view, terms, holder = self.view, self.linked.terms, self.linked.holder
        start = max(terms.start_day, download.first_day - 1)
        moved = Counter({day: row.net for day, row in list_days_after(view, terms.asset, holder, start)})
        for line in lines:
            moved[line.piece.day] += 0 if line.is_part else line.piece.amount
        banks = {day: balance for day, balance in download.balances if start <= day <= last_day}
        newest = RECONCILIATIONS.get(view, RECONCILIATIONS.key(self.account))
        agreed = newest.day if newest is not None and not newest.difference else terms.start_day
        books, is_told = compute_books_on(view, terms.asset, holder, start), False
        for day in sorted({*moved, *banks}):
            books += moved[day]
            if day in banks and banks[day] != books:
                is_own_day = any(entry.day == day for entry in download.entries) or moved[day]
                return day if is_told and is_own_day else min(day, agreed + 1)
            if day in banks:
                agreed, is_told = day, True
        return last_day
