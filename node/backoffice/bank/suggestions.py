"""Suggestions for an open item. None of them is ever posted without two officers."""

import re
from collections import defaultdict
from collections.abc import Iterator
from itertools import islice
from typing import Final, NamedTuple

from node.backoffice.bank.originals import find_reversible, walk_equal
from node.backoffice.bank.payer_notes import PayerNote
from node.backoffice.bank.payers import Payers
from node.backoffice.bank.targets import find_holder
from protocol.contracts.bank.payout_debits import compute_first_day, list_batch_debits
from protocol.contracts.bank.payout_records import AWAITING_BANK, PayoutState, list_under_way
from protocol.contracts.bank.records import ENTRIES, Item, Target, TargetKind
from protocol.contracts.bank.references import LETTERS, find_references, keep_alphanumeric, parse_reference
from protocol.contracts.ledger.chart import Chart
from protocol.vm.view import View

SUGGESTIONS_MAX: Final = 5
_LIKE_A_REFERENCE: Final = re.compile(f"RF[0-9]{{2}}[{LETTERS}][0-9]{{7}}")
_MEMBER_NUMBER: Final = re.compile(
    r"^\s*([0-9]{1,7})\s*$|(?:\b(?:member|acc|account|m)|社员号?)[ .:#-]*(?:no)?[ .]*([0-9]{1,7})(?![0-9])",
    re.IGNORECASE,
)


class Suggestion(NamedTuple):
    """A possible target, and the reason. `item` is the one that a reversal would take back."""

    target: Target
    reason: str
    item: int = 0


class AwaitedDebits:
    """The pay-outs and batches that await their debit, by account and amount. Unknown ones come first."""

    def __init__(self, view: View) -> None:
        self._awaited = defaultdict[tuple[int, int], dict[Target, int]](dict)
        sent = [(number, row) for number, row in list_under_way(view) if row.state in AWAITING_BANK]
        for number, row in sorted(sent, key=lambda one: one[1].state != PayoutState.UNKNOWN):
            target = Target(TargetKind.PAYOUT, number)
            self._awaited[row.account, row.amount][target] = compute_first_day(view, row)
        for batch, row in {row.batch: row for _, row in sent}.items():
            target = Target(TargetKind.PAYOUT_BATCH, batch)
            for amount in list_batch_debits(view, batch):
                if amount != row.amount:  # Otherwise its only pay-out is listed already.
                    self._awaited[row.account, amount][target] = compute_first_day(view, row)

    def list_targets(self, item: Item) -> list[Target]:
        """List those whose debit an unexplained item may be."""
        awaited = self._awaited.get((item.account, -item.left), {})
        is_unexplained = item.open_class == Chart.UNEXPLAINED_DEBITS
        return [target for target, first_day in awaited.items() if is_unexplained and item.day >= first_day]


def suggest(
    view: View, item: Item, notes: list[PayerNote], payers: Payers, opposite: list[int], debits: AwaitedDebits
) -> list[Suggestion]:
    """Suggest targets, the likeliest first. `opposite` are the items in transit that it would clear."""
    found = dict.fromkeys(debits.list_targets(item), "payout")
    entry = ENTRIES.get(view, ENTRIES.key(item.account, item.key)) if item.key and item.amount > 0 else None
    if entry is not None and find_holder(view, item.asset, entry.match):
        found[entry.match] = "statement"  # A signer's own line waits although it was matched.
    for note in notes if item.amount > 0 else ():
        for target, reason in _walk_members(note, payers):
            if find_holder(view, item.asset, target) is not None:
                found.setdefault(target, reason)
    typed = Target(TargetKind.MEMBER, item.target.number)  # A connector keeps no note, only this number.
    if item.target.kind == TargetKind.SUSPENSE and item.amount > 0 and find_holder(view, item.asset, typed):
        found.setdefault(typed, "number")
    found |= {Target(TargetKind.TRANSIT, number): "transit" for number in opposite[:SUGGESTIONS_MAX]}
    evident, equal = _suggest_reversals(view, item, notes)
    return [*evident, *[Suggestion(*one) for one in found.items()], *equal][:SUGGESTIONS_MAX]


def _suggest_reversals(
    view: View, item: Item, notes: list[PayerNote]
) -> tuple[list[Suggestion], list[Suggestion]]:
    """Return the credit that a debit has a bank reference or a payer in common with, or else equal ones."""
    if item.open_class != Chart.UNEXPLAINED_DEBITS or not item.key:
        return [], []

    def reverse(reason: str, number: int, credit: Item) -> Suggestion:
        target = Target(TargetKind.REVERSAL, credit.target.number, credit.target.kind, credit.key)
        return Suggestion(target, reason, number)

    for note in notes:
        if evident := find_reversible(view, item, note.original):
            return [reverse("original", *evident)], []
    return [], [reverse("reversal", *one) for one in islice(walk_equal(view, item), SUGGESTIONS_MAX)]


def _walk_members(note: PayerNote, payers: Payers) -> Iterator[tuple[Target, str]]:
    references = [*find_references(note.text)]
    for mistyped in _LIKE_A_REFERENCE.findall(keep_alphanumeric(note.text)):
        if parse_reference(mistyped) is None:
            references += filter(None, map(parse_reference, _list_slips(mistyped)))
    yield from [(reference.target, "reference") for reference in references]
    masked = dict(islice(payers.walk_by_masked_phone(note.party_account, note.party), SUGGESTIONS_MAX))
    # In a large co-op many phone numbers end alike, and those must not crowd out a name or a member number.
    likely = [member for member, has_name in masked.items() if has_name or len(masked) < SUGGESTIONS_MAX]
    members = (
        ("account", payers.list_by_account(note.party_account)),
        ("phone", payers.list_by_phone(note.party_account) or likely),
        ("name", payers.list_by_name(note.party)),
        ("number", [int(found[1] or found[2]) for found in _MEMBER_NUMBER.finditer(note.text)]),
        ("phone", list(masked)),
    )
    for reason, numbers in members:
        yield from [(Target(TargetKind.MEMBER, number), reason) for number in numbers]


def _list_slips(text: str) -> list[str]:
    """List what a reference was before two neighbours were swapped, or one digit was mistyped."""
    places = range(2, len(text))
    swapped = [text[:at] + text[at + 1] + text[at] + text[at + 2 :] for at in places[:-1]]
    return swapped + [text[:at] + digit + text[at + 1 :] for at in places for digit in "0123456789"]
