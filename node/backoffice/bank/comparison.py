"""Compare a download with the books in both directions: which entries are new, and which have changed.

A provider's entries are paired by their receipts. A bank's have no reliable number, so equal ones are paired
by what they name, the strongest evidence first.

*Source*: docs/internals/bank.md#comparing-in-both-directions.
"""

from collections import defaultdict, deque
from collections.abc import Callable, Hashable, Iterable, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Final, Literal, NamedTuple, TypeAlias

from node.backoffice.bank.downloads import Download
from node.backoffice.bank.marks import Said, are_other_payers, list_marks, list_words
from node.backoffice.bank.matching import UNNAMED, Matcher, name_target
from node.backoffice.bank.payer_notes import PayerNote, PayerNotes
from node.backoffice.bank.pieces import Piece
from node.backoffice.bank.posted import Posted, find_entry, list_standing, walk_day
from node.backoffice.bank.targets import MEMBER_KINDS, find_holder, find_member_of
from protocol.contracts.assets.bank_accounts import compute_books_on
from protocol.contracts.bank.keys import key_by_receipt, walk_successors
from protocol.contracts.bank.records import (
    RECONCILIATIONS,
    AccountKind,
    Item,
    Target,
    TargetKind,
    get_linked,
    list_entry_items,
)

MOVED_DAYS_MAX: Final = 5
"""A bank's entry is looked for so many days away. A week away, it would be next week's contribution."""

Kind: TypeAlias = Literal["missing", "day", "amount", "payer", "unconfirmed", "reassigned"]
_OWN_DAY: Final = (0,)
_OTHER_DAYS: Final = tuple([days * sign for days in range(1, MOVED_DAYS_MAX + 1) for sign in (1, -1)])


class Discrepancy(NamedTuple):
    """A posted entry that the download lacks, or lists differently.

    It is `unconfirmed` if a member was credited, and the only entry that it can be does not name anybody.
    It is `reassigned` if its money is not with the member whose reference it quotes.
    """

    kind: Kind
    posted: Posted
    listed: Piece | None = None

    @property
    def is_query(self) -> bool:
        """Return whether it may be honest work, and so is shown without stopping anything."""
        return self.kind in ("unconfirmed", "reassigned")

    @property
    def first_day(self) -> int:
        """Return the first day whose entries it concerns."""
        return min(self.posted.entry.day, (self.listed or self.posted.entry).day)


class New(NamedTuple):
    """An entry that the books lack. It is undecided if another could be the new one, with another target."""

    piece: Piece
    is_decided: bool = True


@dataclass(slots=True)
class Comparison:
    """The entries that both sides have, those that only the bank has, and those on which they disagree."""

    known: list[tuple[Posted, Piece]] = field(default_factory=list)
    new: list[New] = field(default_factory=list)
    discrepancies: list[Discrepancy] = field(default_factory=list)


def compare(
    matcher: Matcher, download: Download, notes: PayerNotes, last_day: int, partial_day: int | None = None
) -> Comparison:
    """Compare the days of a download after the account's start day, reading the books up to a day.

    Args:
        partial_day: a day whose posted entries the download need not have.
    """
    view, account, terms = matcher.view, matcher.account, matcher.terms
    days = set(range(max(download.first_day, terms.start_day + 1), min(download.last_day, last_day) + 1))
    for hole in download.holes:
        days.difference_update(range(hole.first, hole.last + 1))
    posted = [one for day in sorted(days) for one in walk_day(view, account, day)]
    pieces = [piece for piece in download.entries if piece.day > terms.start_day]
    pairing = _Pairing(matcher, notes, posted, pieces, partial_day)
    return pairing.pair_by_evidence() if terms.kind == AccountKind.BANK else pairing.pair_by_receipt()


def find_partial_day(matcher: Matcher, download: Download) -> int | None:
    """Return the first day if the download opens with another balance, and so may begin within that day."""
    view, terms, day = matcher.view, matcher.terms, download.first_day - 1
    opening = dict(download.balances).get(day)
    if opening is None or day < terms.start_day:
        return None
    newest = RECONCILIATIONS.get(view, RECONCILIATIONS.key(matcher.account))
    books = compute_books_on(view, terms.asset, get_linked(view, matcher.account).holder, day)
    return None if opening - books in (0, 0 if newest is None else newest.difference) else day + 1


class _Booked:
    """A posted entry with what the books know of it, which is read only when it is needed."""

    def __init__(self, matcher: Matcher, notes: PayerNotes, posted: Posted) -> None:
        self._matcher, self._notes, self.posted = matcher, notes, posted
        self.day, self.amount, self.name = (
            posted.entry.day,
            posted.entry.amount,
            name_target(posted.entry.match),
        )

    @cached_property
    def items(self) -> list[Item]:
        return [
            item for __, item in list_entry_items(self._matcher.view, self._matcher.account, self.posted.key)
        ]

    @cached_property
    def note(self) -> PayerNote | None:
        """Return what its statement said of it, if no rule matched it."""
        found = self._notes.find(self.items[0]) if self.posted.entry.batch else []
        return next((note for note in found if note.amount == self.amount), None)


def _list_evidence(said: Said | None) -> list[Hashable]:
    if said is None:
        return []
    words = tuple(list_words(said))
    return [*([words] if words else []), *list_marks(said)]


def _list_references(piece: Piece) -> list[Hashable]:
    return [name_target(one.target) for part in (piece, *piece.parts) for one in part.references]


class _Pairing:
    def __init__(
        self,
        matcher: Matcher,
        notes: PayerNotes,
        posted: list[Posted],
        pieces: list[Piece],
        partial: int | None,
    ) -> None:
        self.matcher, self.notes, self.partial_day, self.found = matcher, notes, partial, Comparison()
        self.booked = [_Booked(matcher, notes, one) for one in posted]
        self.pieces = dict(enumerate(pieces))

    def pair_by_receipt(self) -> Comparison:
        view, account = self.matcher.view, self.matcher.account
        for piece in self.pieces.values():
            keys = list_standing(view, account, walk_successors(key_by_receipt(piece.receipt, piece.amount)))
            if not keys or (entry := find_entry(view, account, keys[0])) is None:
                self.found.new.append(New(piece))
                continue
            booked = _Booked(self.matcher, self.notes, Posted(keys[0], entry))
            self.found.known.append((booked.posted, piece))
            if entry.amount != piece.amount:
                self._report("amount", booked, piece)
            elif self._names_another(booked, piece):
                self._report("payer", booked, piece)
            elif entry.day != piece.day:
                self._report("day", booked, piece)
        paired = {posted.key for posted, __ in self.found.known}
        for booked in self.booked:
            if booked.posted.key not in paired and booked.day != self.partial_day:
                self._report("missing", booked)
        return self.found

    def pair_by_evidence(self) -> Comparison:
        def list_name(booked: _Booked) -> list[Hashable]:
            return [] if booked.name == UNNAMED else [booked.name]

        def list_noted(booked: _Booked) -> list[Hashable]:
            return _list_evidence(booked.note)

        def list_assigned(booked: _Booked) -> list[Hashable]:
            return [name_target(item.target) for item in booked.items]

        # The reference alone settles most entries, without a look at the state.
        self._pair(list_name, lambda one: _list_references(one) if len(one.references) == 1 else [], _OWN_DAY)
        self._sort_pieces()
        for days in (_OWN_DAY, _OTHER_DAYS):
            self._pair(list_name, lambda one: [self.matcher.name(one)], days)
            self._pair(list_noted, _list_evidence if days == _OWN_DAY else self._list_unnamed_evidence, days)
            self._pair(list_assigned if days == _OWN_DAY else list_name, _list_references, days)
        doubtful = self._pair_without_evidence()
        self._pair(list_assigned, _list_references, _OTHER_DAYS)
        self._report_rest()
        self.found.new = [doubtful.get(at, New(piece)) for at, piece in self.pieces.items()]
        return self.found

    def _list_unnamed_evidence(self, piece: Piece) -> list[Hashable]:
        """An entry that names its target is another payment than an unmatched one of the same payer."""
        return _list_evidence(piece) if self.matcher.name(piece) == UNNAMED else []

    def _sort_pieces(self) -> None:
        """Put entries that name nothing first, in an order that no file decides."""

        def order(one: tuple[int, Piece]) -> tuple[object, ...]:
            piece = one[1]
            return self.matcher.name(piece) != UNNAMED, self.matcher.order(piece), piece.party, piece.text

        contested = {(one.day, one.amount) for one in self.booked}
        some = [one for one in self.pieces.items() if (one[1].day, one[1].amount) in contested]
        self.pieces = dict(sorted(some, key=order)) | self.pieces

    def _pair(
        self,
        of_booked: Callable[[_Booked], Iterable[Hashable]],
        of_piece: Callable[[Piece], Iterable[Hashable]],
        days: Sequence[int],
    ) -> None:
        """Pair the entries that have an amount and a mark in common, and are so many days apart."""
        amounts, index = {one.amount for one in self.booked}, defaultdict[Hashable, deque[int]](deque)
        for at, piece in self.pieces.items():
            for mark in of_piece(piece) if piece.amount in amounts else ():
                index[piece.day, piece.amount, mark].append(at)
        for shift in days if index else ():
            left = []
            for booked in self.booked:
                marks = () if shift and booked.day == self.partial_day else of_booked(booked)
                queues = (index.get((booked.day + shift, booked.amount, mark)) for mark in marks)
                if (taken := self._take(booked, filter(None, queues))) is None:
                    left.append(booked)
                elif shift:
                    self._report("day", booked, taken)
            self.booked = left

    def _take(self, booked: _Booked, queues: Iterable[deque[int]]) -> Piece | None:
        for queue in queues:
            while queue and queue[0] not in self.pieces:
                queue.popleft()
            for at in queue:
                if at in self.pieces and not self._contradicts(booked, self.pieces[at]):
                    self.found.known.append((booked.posted, piece := self.pieces.pop(at)))
                    return piece
        return None

    def _pair_without_evidence(self) -> dict[int, New]:
        """Pair what is left of each day and amount; returns the new entries that may be the wrong ones."""
        groups, left = self._group_pieces(), list[_Booked]()
        taken = defaultdict[tuple[int, int], list[Piece]](list)
        for booked in self.booked:
            if (piece := self._take(booked, [groups[booked.day, booked.amount]])) is None:
                left.append(booked)
                continue
            taken[booked.day, booked.amount].append(piece)
            if booked.amount > 0 and booked.name[0] in MEMBER_KINDS and self.matcher.name(piece) == UNNAMED:
                self._report("unconfirmed", booked, piece)
        self.booked, doubtful = left, dict[int, New]()
        for name, paired in taken.items():
            # Posted entries took those that name nothing first, which is evidence for the others.
            has_named = any(self.matcher.name(one) != UNNAMED for one in paired)
            rest = {at: self.pieces[at] for at in groups[name] if at in self.pieces}
            rest = {at: one for at, one in rest.items() if has_named or self.matcher.name(one) == UNNAMED}
            possible = [*paired, *rest.values()]
            is_decided = len(set(map(self.matcher.order, possible))) == 1
            texts = sorted({f"{one.party} {one.text}".strip() for one in possible})
            for at, piece in rest.items():
                if len(texts) > 1 and (not is_decided or self.matcher.name(piece) == UNNAMED):
                    piece = replace(piece, receipt="", party="", party_account="", text=" / ".join(texts))
                doubtful[at] = New(piece, is_decided)
        return doubtful

    def _group_pieces(self) -> defaultdict[tuple[int, int], deque[int]]:
        groups = defaultdict[tuple[int, int], deque[int]](deque)
        for at, piece in self.pieces.items():
            groups[piece.day, piece.amount].append(at)
        return groups

    def _report_rest(self) -> None:
        """Say of each posted entry that is left what has most likely become of it."""
        groups, by_mark = self._group_pieces(), dict[Hashable, Piece]()
        for piece in self.pieces.values() if self.booked else ():
            marks = [*_list_references(piece), *list_marks(piece, with_payer=False)]
            by_mark |= {(piece.day, piece.amount > 0, mark): piece for mark in marks}
        for booked in self.booked:
            if booked.day == self.partial_day:
                continue
            if equal := groups[booked.day, booked.amount]:
                self.found.known.append((booked.posted, piece := self.pieces.pop(equal.popleft())))
                self._report("payer", booked, piece)
                continue
            marks = [booked.name, *_list_evidence(booked.note)]
            similar = (by_mark.get((booked.day, booked.amount > 0, mark)) for mark in marks)
            listed = next(filter(None, similar), None)
            self._report("missing" if listed is None else "amount", booked, listed)

    def _contradicts(self, booked: _Booked, piece: Piece) -> bool:
        if booked.name != UNNAMED and booked.name in _list_references(piece):
            return False
        return self._names_another(booked, piece) or bool(
            booked.note and are_other_payers(booked.note, piece)
        )

    def _names_another(self, booked: _Booked, piece: Piece) -> bool:
        """Return whether an entry's only reference is of somebody who was neither matched nor assigned."""
        if len(piece.references) != 1 or booked.name in (UNNAMED, name_target(piece.references[0].target)):
            return False
        named, match = piece.references[0].target, booked.posted.entry.match
        if named.kind == match.kind == TargetKind.PAYOUT:
            return all(item.target != named for item in booked.items)
        if piece.amount < 0 or find_holder(self.matcher.view, self.matcher.terms.asset, named) is None:
            return False
        owners = [self._find_owner(one) for one in (match, *[item.target for item in booked.items])]
        return match.kind in (*MEMBER_KINDS, TargetKind.EMPLOYER) and self._find_owner(named) not in owners

    def _find_owner(self, target: Target) -> Hashable:
        return find_member_of(self.matcher.view, self.matcher.account, target) or name_target(target)

    def _report(self, kind: Kind, booked: _Booked, listed: Piece | None = None) -> None:
        self.found.discrepancies.append(Discrepancy(kind, booked.posted, listed))
