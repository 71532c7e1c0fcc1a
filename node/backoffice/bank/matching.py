"""The matching rules. The first one that fits an entry, or a part of one, decides where its money goes."""

from collections import defaultdict
from collections.abc import Callable
from dataclasses import replace
from functools import cached_property
from typing import Final, NamedTuple

from node.backoffice.bank.marks import fold, list_marks
from node.backoffice.bank.payers import Payers
from node.backoffice.bank.pieces import Piece
from node.backoffice.bank.posted import find_entry, list_standing
from node.backoffice.bank.posting_order import SAVING_KINDS
from node.backoffice.bank.targets import SUSPENSE, find_holder
from protocol.contracts.bank.corrections import is_standing
from protocol.contracts.bank.keys import key_by_receipt, walk_positions, walk_successors
from protocol.contracts.bank.payout_debits import list_batch_debits
from protocol.contracts.bank.payout_entries import may_fit
from protocol.contracts.bank.payout_records import PAYOUT_BATCHES, list_part_numbers, list_under_way
from protocol.contracts.bank.payroll_records import REMITTANCES, REVERSIBLE
from protocol.contracts.bank.records import (
    ENTRIES,
    ITEMS,
    ITEMS_BY_MEMBER,
    OPEN_ITEMS,
    REVERSAL_DAYS_MAX,
    AccountKind,
    Item,
    Target,
    TargetKind,
    get_item,
    get_linked,
    list_entry_items,
)
from protocol.contracts.bank.references import Reference
from protocol.contracts.controls.amounts import get_amounts
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.ledger.chart import Chart
from protocol.vm.view import View

TRANSIT_DAYS_MAX: Final = 7
"""An entry clears an item in transit that is at most so many days older."""
EQUAL_DAYS_MAX: Final = 31
"""The credits that have a debit's amount are looked through for so many days."""
_PAYOUT_LETTERS: Final = "PB"


class Match(NamedTuple):
    """Where money goes, and the name of the rule that says so."""

    target: Target
    rule: str


UNMATCHED: Final = Match(SUSPENSE, "none")
UNNAMED: Final[tuple[int, int]] = (TargetKind.SUSPENSE, 0)


class _Original(NamedTuple):
    day: int
    key: bytes


class Matcher:
    """Matches the entries of one account in the order in which they will be posted.

    It remembers what earlier entries have cleared or reversed, and that later ones can reverse them.
    """

    def __init__(self, view: View, account: int, payers: Payers | None = None) -> None:
        self.view, self.account, self.payers = view, account, payers or Payers()
        self.terms = get_linked(view, account).terms
        self.keys: set[bytes] = set()
        self._originals = defaultdict[tuple[Target, int], list[_Original]](list)
        self._by_mark = defaultdict[tuple[str, str, int], list[tuple[Target, _Original]]](list)
        self._loaded: set[int] = set()
        self._employers: set[int] = set()
        self._reassigned: dict[tuple[int, int], set[Target]] = {}

    def match(self, piece: Piece, key: bytes) -> Match:
        """Match the next entry, or the next part of the entry with this key."""
        found = next(filter(None, (rule(self, piece) for rule in RULES)), UNMATCHED)
        self.keys.add(key)
        if not piece.is_reversal:
            original = _Original(piece.day, key)
            self._originals[found.target, piece.amount].append(original)
            for mark in list_marks(piece, with_payer=found.target == SUSPENSE):
                self._by_mark[*mark, piece.amount].append((found.target, original))
        return found

    def identify(self, piece: Piece) -> Target:
        """Return the target that an entry names by itself, whatever has been posted before it."""
        rules = (_match_payout, _match_reference, _match_payer, _match_account_rule)
        return next(filter(None, (rule(self, piece) for rule in rules)), UNMATCHED).target

    def split_bulk_debit(self, piece: Piece) -> Piece:
        """Give the debit of a bulk batch a part for each part of that batch; leave any other as it is."""
        view, named = self.view, [one.number for one in piece.references if one.letter == "B"]
        batch = PAYOUT_BATCHES.get(view, PAYOUT_BATCHES.key(named[0])) if len(named) == 1 else None
        if batch is None or not (batch.is_bulk and batch.sent) or batch.account != self.account:
            return piece
        debits = {part: list_batch_debits(view, part) for part in list_part_numbers(view, named[0])}
        for choice in (0, -1):  # The bank may or may not have left out the pay-outs that were released.
            parts = [
                Piece(piece.day, -amounts[choice], (Reference("B", part),), text=piece.text)
                for part, amounts in debits.items()
                if amounts
            ]
            if not piece.is_charge and sum(part.amount for part in parts) == piece.amount:
                return replace(piece, parts=tuple(parts))
        return piece

    def is_split(self, piece: Piece) -> bool:
        """Parts stay together if they name nothing, or have both signs, which the chain cannot split."""
        parts = piece.parts
        is_one_sided = all((part.amount > 0) == (piece.amount > 0) for part in parts)
        return is_one_sided and any(part.references or self.identify(part) != SUSPENSE for part in parts)

    def name(self, piece: Piece) -> tuple[int, int]:
        """Return the kind and number of what an entry names as a whole."""
        return name_target(SUSPENSE if self.is_split(piece) else self.identify(piece))

    def order(self, piece: Piece) -> tuple[object, ...]:
        """Return the place of an entry among equal ones. Entries with the same place are posted alike."""
        parts = [(part.amount, self.name(part)) for part in piece.parts] if self.is_split(piece) else []
        reversed_references = sorted(map(str, piece.references)) if piece.is_reversal else []
        name = self.name(piece)
        return (
            piece.is_reversal,
            name[0] in SAVING_KINDS,
            name,
            tuple(sorted(parts)),
            tuple(reversed_references),
        )

    def take_original(self, target: Target, amount: int, day: int) -> bytes | None:
        """Return the key of the newest unreversed entry that brought an amount to a target, only once.

        There is none if officers have given such an entry to another member, since it may be that one.
        """
        self._load_originals(find_holder(self.view, self.terms.asset, target) or 0)
        if target.kind == TargetKind.EMPLOYER:
            self._load_remittances(target)
        known = self._originals[target, amount]
        fitting = [one for one in known if 0 <= day - one.day <= REVERSAL_DAYS_MAX]
        days = range(day - EQUAL_DAYS_MAX, day + 1)
        if not fitting or any(target in self._list_reassigned(one, amount) for one in days):
            return None
        known.remove(newest := max(reversed(fitting), key=lambda one: one.day))
        return newest.key

    def take_marked_original(self, reversal: Piece) -> tuple[Target, bytes] | None:
        """Return the only earlier entry of this statement that has a reversal's bank reference or payer."""
        for mark in list_marks(reversal):
            fitting = [
                (target, one)
                for target, one in self._by_mark[*mark, -reversal.amount]
                if one in self._originals[target, -reversal.amount]
                and reversal.day - one.day <= REVERSAL_DAYS_MAX
            ]
            if len(fitting) == 1:
                target, original = fitting[0]
                self._originals[target, -reversal.amount].remove(original)
                return target, original.key
        return None

    def take_transit_item(self, piece: Piece) -> int | None:
        """Return the oldest item in transit that an entry clears, only once."""
        waiting = self._in_transit.get(-piece.amount, [])
        for at, (number, item) in enumerate(waiting):
            age = piece.day - item.day
            # Money from another own account may be on either statement first.
            if (abs(age) if item.key else age) in range(TRANSIT_DAYS_MAX + 1):
                del waiting[at]
                return number
        return None

    @cached_property
    def awaited_receipts(self) -> dict[tuple[str, int], int]:
        """Return the pay-outs that await their debit, by the operator's receipt and the signed amount."""
        rows = [(number, row) for number, row in list_under_way(self.view) if row.account == self.account]
        return {(row.receipt.upper(), -row.amount): number for number, row in rows}

    @cached_property
    def _in_transit(self) -> dict[int, list[tuple[int, Item]]]:
        found = defaultdict[int, list[tuple[int, Item]]](list)
        for number, item in list_open_items(self.view, self.terms.asset, Chart.IN_TRANSIT):
            if (item.account != self.account) if item.key else (item.account == self.account):
                found[item.left].append((number, item))
        return found

    def _list_reassigned(self, day: int, amount: int) -> set[Target]:
        """List what the equal entries of a day have named, where another member has their money now."""
        view, account = self.view, self.account
        if (day, amount) not in self._reassigned:
            self._reassigned[day, amount] = {
                entry.match
                for key in list_standing(view, account, walk_positions(day, amount))
                if (entry := find_entry(view, account, key))
                and (named := find_holder(view, self.terms.asset, entry.match))
                for _, item in list_entry_items(view, account, key)
                if item.left and item.member not in (0, named)
            }
        return self._reassigned[day, amount]

    def _load_remittances(self, target: Target) -> None:
        """Read an employer's payments that went to schedules, and so have no item of their amount."""
        if target.number not in self._employers:
            self._employers.add(target.number)
            for _, account, key in REMITTANCES.scan_index(self.view, REVERSIBLE, target.number):
                entry = ENTRIES.get(self.view, ENTRIES.key(account, key))
                if account == self.account and entry is not None:
                    self._originals[target, entry.amount].insert(0, _Original(entry.day, key))

    def _load_originals(self, member: int) -> None:
        """Read what the chain has for a member, or for 0 the entries that are still open."""
        if member in self._loaded:
            return
        self._loaded.add(member)
        view, asset = self.view, self.terms.asset
        if member:
            items = [get_item(view, number) for _, number in ITEMS.scan_index(view, ITEMS_BY_MEMBER, member)]
        else:
            classes = (Chart.UNEXPLAINED_DEBITS, Chart.UNIDENTIFIED_RECEIPTS)
            items = [item for one in classes for _, item in list_open_items(view, asset, one)]
        for item in reversed(items):
            if item.account == self.account and item.key and not item.settled:
                self._originals[item.target, item.amount].insert(0, _Original(item.day, item.key))


def name_target(target: Target) -> tuple[int, int]:
    """Return the kind and number of a target, or `UNNAMED` if it follows only from the state of the books."""
    kind = (target.sub or target.kind) if target.kind == TargetKind.REVERSAL else target.kind
    is_unnamed = kind in (TargetKind.SUSPENSE, TargetKind.TRANSIT, TargetKind.REVERSAL)
    return UNNAMED if is_unnamed else (kind, target.number)


def list_open_items(view: View, asset: int, account_class: int) -> list[tuple[int, Item]]:
    """List the open items of class 1030, 1620 or 2180 with their numbers, oldest first."""
    numbers = [found[-1] for found in ITEMS.scan_index(view, OPEN_ITEMS, asset, account_class)]
    return [(number, get_item(view, number)) for number in numbers]


def _match_reversal(matcher: Matcher, piece: Piece) -> Match | None:
    """A reversal without an original waits in suspense, unless it is the return of a pay-out."""
    if not piece.is_reversal or _match_payout(matcher, piece):
        return None
    if piece.linked_receipt and matcher.terms.kind != AccountKind.BANK:
        keys = walk_successors(key_by_receipt(piece.linked_receipt, -piece.amount))
        for key in keys:  # An entry that was moved stands under a later key.
            if key in matcher.keys or is_standing(matcher.view, matcher.account, key):
                return Match(Target(TargetKind.REVERSAL, original=key), "reversal")
            if find_entry(matcher.view, matcher.account, key) is None:
                return UNMATCHED
    target = matcher.identify(make_opposite(piece))
    if target != SUSPENSE:
        return _reverse(target, matcher.take_original(target, -piece.amount, piece.day)) or UNMATCHED
    # Entries that name nothing have no more in common than their amount, which is no evidence.
    marked = matcher.take_marked_original(piece)
    return (marked and _reverse(*marked)) or UNMATCHED


def _match_return(matcher: Matcher, piece: Piece) -> Match | None:
    """An unpaid cheque is often an ordinary debit with the amount and the payment reference of its credit."""
    named = None if piece.is_charge else _match_reference(matcher, make_opposite(piece))
    return named and _reverse(named.target, matcher.take_original(named.target, -piece.amount, piece.day))


def _reverse(target: Target, original: bytes | None) -> Match | None:
    if original is None:
        return None
    return Match(Target(TargetKind.REVERSAL, target.number, target.kind, original), "reversal")


def make_opposite(piece: Piece) -> Piece:
    """Return the entry that a reversal says it takes back."""
    return Piece(
        piece.day, -piece.amount, piece.references, party_account=piece.party_account, text=piece.text
    )


def _match_payout(matcher: Matcher, piece: Piece) -> Match | None:
    """A returned pay-out may name its batch too. A bank's fee that quotes a reference has another amount."""
    if piece.is_charge:
        return None
    for letter in _PAYOUT_LETTERS:
        targets = [one.target for one in piece.references if one.letter == letter]
        if len(targets) == 1 and may_fit(matcher.view, matcher.account, targets[0], piece.amount):
            return Match(targets[0], "payout")
    number = matcher.awaited_receipts.get((piece.receipt.upper(), piece.amount)) if piece.receipt else None
    return None if number is None else Match(Target(TargetKind.PAYOUT, number), "payout")


def _match_reference(matcher: Matcher, piece: Piece) -> Match | None:
    if piece.amount < 0:
        return None
    view, asset = matcher.view, matcher.terms.asset
    targets = [one.target for one in piece.references if find_holder(view, asset, one.target) is not None]
    return Match(targets[0], "reference") if len(targets) == 1 else None


def _match_transit(matcher: Matcher, piece: Piece) -> Match | None:
    item = matcher.take_transit_item(piece)
    return None if item is None else Match(Target(TargetKind.TRANSIT, item), "transit")


def _match_payer(matcher: Matcher, piece: Piece) -> Match | None:
    """A bank's account number is never taken for a phone number, which its last digits might equal."""
    if piece.amount < 0 or not piece.party_account:
        return None
    payers, is_bank = matcher.payers, matcher.terms.kind == AccountKind.BANK
    members = (payers.list_by_account if is_bank else payers.list_by_phone)(piece.party_account)
    if len(members) != 1:
        return None
    if ControlsRules.after(matcher.view).signed_payers:
        limit = get_amounts(matcher.view, matcher.terms.asset).counter
        if piece.amount > limit or not payers.has_signed_contacts(members[0]):
            return UNMATCHED  # The member is only suggested, and no rule of the account takes the money.
    return Match(Target(TargetKind.MEMBER, members[0]), "payer")


def _match_account_rule(matcher: Matcher, piece: Piece) -> Match | None:
    text = fold(f"{piece.party} {piece.text}") if matcher.terms.rules else ""
    for rule in matcher.terms.rules:
        is_small = abs(piece.amount) <= rule.maximum
        if is_small and rule.is_credit == (piece.amount > 0) and fold(rule.text) in text:
            is_transit = rule.class_ == Chart.IN_TRANSIT
            return Match(Target(TargetKind.TRANSIT) if is_transit else _general(rule.class_), "rule")
    return Match(_general(Chart.EXPENSES), "charge") if piece.is_charge else None


def _general(account_class: int) -> Target:
    return Target(TargetKind.GENERAL, int(account_class))


RULES: Final[tuple[Callable[[Matcher, Piece], Match | None], ...]] = (
    _match_reversal,
    _match_payout,
    _match_return,
    _match_reference,
    _match_transit,
    _match_payer,
    _match_account_rule,
)
