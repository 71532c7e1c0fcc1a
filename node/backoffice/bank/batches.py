"""Build the batch of some downloaded files.

The list depends only on the entries and on the state of the chain, never on the order or the format of the
files, so an approver gets the same root from a download of their own.
"""

from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import dropwhile, takewhile
from typing import Final, NamedTuple

from node.backoffice.bank.downloads import Download
from node.backoffice.bank.matching import Match, Matcher
from node.backoffice.bank.payers import Payers
from node.backoffice.bank.pieces import Piece, refuse_statement
from node.backoffice.bank.posting_order import SAVING_KINDS, list_places
from node.backoffice.bank.targets import SUSPENSE, find_holder
from node.common.i18n.message import _
from node.common.journal.postings import format_day
from protocol.contracts.assets.bank_accounts import compute_books_on, list_days_after
from protocol.contracts.bank.corrections import is_standing
from protocol.contracts.bank.keys import key_by_receipt, walk_positions, walk_successors
from protocol.contracts.bank.lists import Part, make_list
from protocol.contracts.bank.reconciled_days import list_reconciled_days
from protocol.contracts.bank.records import (
    ENTRIES,
    ENTRIES_BY_DAY,
    RECONCILIATIONS,
    AccountKind,
    Row,
    Statement,
    Target,
    TargetKind,
    get_linked,
    list_entry_items,
)
from protocol.vm.view import View

_UNDECIDED: Final = Match(SUSPENSE, "undecided")
_SPLIT: Final = Match(SUSPENSE, "parts")
_UNNAMED: Final = (TargetKind.SUSPENSE, TargetKind.TRANSIT, TargetKind.REVERSAL)
"""Targets that follow from the state of the books, and not from what an entry says."""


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
    """An entry that a connector has posted, as the statement has it."""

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
        still_open: entries of a connector that wait in suspense.
        misdirected: entries that a connector has credited to another member than their reference names.
        is_needed: it has new entries, or reconciles a later day than the last batch.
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


def build_batch(
    view: View, account: int, download: Download, payers: Payers, until: int | None = None, today: int = 0
) -> Draft:
    """Build the batch of a download, or of its days up to `until`.

    Args:
        today: days before it are complete, so a batch without entries may still be needed to reconcile them.

    Raises:
        RpcFailure: statement.refused.
    """
    builder = _Builder(view, account, payers)
    linked, last_day = builder.linked, min(download.last_day, until or download.last_day)
    if builder.count_posted(last_day) > builder.count_known(download.groups, last_day):
        last_day -= 1
    if last_day <= linked.terms.start_day:
        start = format_day(linked.terms.start_day)
        raise refuse_statement(
            "days", _("The statement has no whole day after the start day, {day}", day=start)
        )
    groups = [group for group in download.groups if linked.terms.start_day < group[0].day <= last_day]
    later = sum(one.amount for group in download.groups for one in group if one.day > last_day)
    lines = order_lines(view, linked.terms.asset, builder.match(groups))
    listing, parts = make_list([row for line in lines if (row := line.row) is not None])
    amounts = [line.piece.amount for line in lines if not line.is_part]
    closing = download.closing - later
    difference = closing - compute_books_on(view, linked.terms.asset, linked.holder, last_day) - sum(amounts)
    credits_, debits = sum(one for one in amounts if one > 0), -sum(one for one in amounts if one < 0)
    newest = RECONCILIATIONS.get(view, RECONCILIATIONS.key(account))
    is_changed = newest is not None and newest.day == last_day and newest.difference != difference
    reconciled = dict(list_reconciled_days(view, linked.terms.asset)).get(account, last_day)
    is_completed = newest is not None and newest.day == last_day and reconciled < min(last_day, today - 1)
    taken = sum(map(len, groups))
    return Draft(
        account,
        Statement(listing, (), credits_, debits, last_day, closing, difference),
        parts,
        lines,
        taken - len(amounts),
        sum(map(len, download.groups)) - taken,
        builder.still_open,
        builder.misdirected,
        Gap(builder.find_first_difference(download, lines, last_day), difference) if difference else None,
        bool(lines) or newest is None or newest.day < last_day or is_changed or is_completed,
    )


def order_lines(view: View, asset: int, lines: list[Line]) -> list[Line]:
    """Put lines into the order in which they are posted."""
    rows = [Row(one.key, one.piece.day, one.piece.amount, one.match.target, one.is_part) for one in lines]
    return [lines[at] for at in list_places(view, asset, rows)]


class _New(NamedTuple):
    key: bytes
    piece: Piece
    is_decided: bool = True


class _Builder:
    def __init__(self, view: View, account: int, payers: Payers) -> None:
        self.view, self.account, self.linked = view, account, get_linked(view, account)
        self.matcher = Matcher(view, account, payers)
        self.is_bank = self.linked.terms.kind == AccountKind.BANK
        self.still_open: list[Known] = []
        self.misdirected: list[Known] = []

    def count_posted(self, day: int) -> int:
        found = ENTRIES.scan_index(self.view, ENTRIES_BY_DAY, self.account, day)
        return sum(is_standing(self.view, self.account, parts[-1]) for parts in found)

    def count_known(self, groups: list[list[Piece]], day: int) -> int:
        return sum(min(len(self._list_posted(one[0])), len(one)) for one in groups if one[0].day == day)

    def match(self, groups: list[list[Piece]]) -> list[Line]:
        """Match the new entries day by day. Within a day, what can be reversed or returned comes first."""
        new = [one for group in groups for one in self._choose_new(group)]
        # Equal entries of a bank keep the order of their keys, so that an interrupted batch leaves no hole.
        new.sort(key=lambda one: b"" if self.is_bank else one.key)
        new.sort(key=lambda one: (one.piece.day, one.piece.is_reversal, one.piece.amount))
        lines = []
        for key, piece, is_decided in new:
            if not is_decided:
                lines.append(Line(key, piece, _UNDECIDED))
            elif self._is_split(piece):
                parts = sorted(piece.parts, key=lambda part: (part.amount, self._name(part)))
                lines.append(Line(key, piece, _SPLIT))
                lines += [Line(key, part, self.matcher.match(part, key), is_part=True) for part in parts]
            else:
                lines.append(Line(key, piece, self.matcher.match(piece, key)))
        return lines

    def _is_split(self, piece: Piece) -> bool:
        """Parts stay together if they name nothing, or have both signs, which the chain cannot split."""
        parts = piece.parts
        is_one_sided = all((part.amount > 0) == (piece.amount > 0) for part in parts)
        return is_one_sided and any(
            part.references or self.matcher.identify(part) != SUSPENSE for part in parts
        )

    def _list_posted(self, piece: Piece) -> list[bytes]:
        """List the keys that the chain has for entries like this one, without those that were withdrawn."""
        keys = takewhile(self._is_taken, self._walk_keys(piece))
        return [key for key in keys if is_standing(self.view, self.account, key)]

    def _walk_keys(self, piece: Piece) -> Iterator[bytes]:
        if self.is_bank:
            return walk_positions(piece.day, piece.amount)
        return walk_successors(key_by_receipt(piece.receipt, piece.amount))

    def _is_taken(self, key: bytes) -> bool:
        return ENTRIES.get(self.view, ENTRIES.key(self.account, key)) is not None

    def _choose_new(self, group: list[Piece]) -> list[_New]:
        first, posted = group[0], self._list_posted(group[0])
        keys = dropwhile(self._is_taken, self._walk_keys(first))
        if not self.is_bank:
            if posted:
                self._compare(posted[0], first)
            return [] if posted else [_New(next(keys), first)]
        if len(posted) >= len(group):
            return []
        # Equal entries get the same keys from every copy, so the approver sees each target beside its text.
        group = sorted(group, key=lambda piece: (piece.party, piece.text))
        left, wanted = sorted(group, key=self._order) if len(group) > 1 else group, len(group) - len(posted)
        if posted:
            left = self._drop_known(left, posted)
        is_decided = len(left) == wanted or len(set(map(self._order, left))) == 1
        return [_New(key, piece, is_decided) for key, piece in zip(keys, left[:wanted], strict=False)]

    def _drop_known(self, group: list[Piece], posted: list[bytes]) -> list[Piece]:
        """Drop an entry for each match on record."""
        entries = [ENTRIES.get(self.view, ENTRIES.key(self.account, key)) for key in posted]
        recorded, left = Counter([_name_target(entry.match) for entry in entries if entry]), []
        for piece in group:
            name = _name_target(SUSPENSE) if piece.is_reversal else self._name(piece)
            if recorded[name]:
                recorded[name] -= 1
            else:
                left.append(piece)
        return left

    def _name(self, piece: Piece) -> tuple[int, int]:
        return _name_target(SUSPENSE if self._is_split(piece) else self.matcher.identify(piece))

    def _order(self, piece: Piece) -> tuple[object, ...]:
        parts = (
            sorted([(part.amount, self._name(part)) for part in piece.parts]) if self._is_split(piece) else []
        )
        reversed_references = sorted(map(str, piece.references)) if piece.is_reversal else []
        name = self._name(piece)
        return piece.is_reversal, name[0] in SAVING_KINDS, name, tuple(parts), tuple(reversed_references)

    def _compare(self, key: bytes, piece: Piece) -> None:
        """Hold what a connector has done with an entry against what the statement says."""
        entry = ENTRIES.get(self.view, ENTRIES.key(self.account, key))
        if entry is None or entry.batch:
            return
        named = find_holder(self.view, self.linked.terms.asset, self.matcher.identify(piece))
        for number, item in list_entry_items(self.view, self.account, key):
            if item.is_open:
                self.still_open.append(Known(key, piece, number, 0))
            elif named and item.amount > 0 and item.member not in (0, named):
                self.misdirected.append(Known(key, piece, number, item.member))

    def find_first_difference(self, download: Download, lines: list[Line], last_day: int) -> int:
        """Return the first day on which the books, with the new entries, may differ from the bank."""
        view, terms, holder = self.view, self.linked.terms, self.linked.holder
        moved = Counter(
            {day: row.net for day, row in list_days_after(view, terms.asset, holder, terms.start_day)}
        )
        for line in lines:
            moved[line.piece.day] += 0 if line.is_part else line.piece.amount
        banks = {day: balance for day, balance in download.balances if terms.start_day <= day <= last_day}
        newest = RECONCILIATIONS.get(view, RECONCILIATIONS.key(self.account))
        agreed = newest.day if newest is not None and not newest.difference else terms.start_day
        books, is_told = compute_books_on(view, terms.asset, holder, terms.start_day), False
        for day in sorted({*moved, *banks}):
            books += moved[day]
            if day in banks and banks[day] != books:
                is_own_day = any(group[0].day == day for group in download.groups) or moved[day]
                return day if is_told and is_own_day else min(day, agreed + 1)
            if day in banks:
                agreed, is_told = day, True
        return last_day


def _name_target(target: Target) -> tuple[int, int]:
    return (TargetKind.SUSPENSE, 0) if target.kind in _UNNAMED else (target.kind, target.number)
