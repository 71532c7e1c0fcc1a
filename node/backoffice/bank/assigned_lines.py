"""Lines that an officer assigns in a statement's preview, so that they are approved with the statement.

Only whole entries that no rule has matched can be assigned. An approver's batch therefore takes nothing from
the maker but the targets of those entries.
"""

from collections import Counter
from collections.abc import Container, Mapping, Sequence
from dataclasses import replace as change
from typing import Final

from node.backoffice.bank.assignments import read_target
from node.backoffice.bank.batches import Draft, Known, Line, order_lines
from node.backoffice.bank.list_files import ListFiles
from node.backoffice.bank.matching import UNMATCHED, Match
from node.backoffice.bank.payer_notes import PayerNote, make_note, read_notes
from node.backoffice.bank.targets import MEMBER_KINDS, SUSPENSE
from node.backoffice.directory.reading import Files
from node.client.json_values import to_hex
from node.common.i18n.message import Message, _
from node.common.rpc_errors import RpcFailure
from protocol.contracts.bank.lists import PART_ROWS, make_list
from protocol.contracts.bank.own_rows import list_shares, sum_own
from protocol.contracts.bank.payout_entries import may_fit
from protocol.contracts.bank.records import (
    REVERSAL_DAYS_MAX,
    Item,
    Row,
    Statement,
    Target,
    TargetKind,
    get_item,
    get_linked,
    list_entry_items,
)
from protocol.contracts.bank.rules import get_rules_after
from protocol.contracts.controls.amounts import get_amounts
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.members.records import find_by_account
from protocol.types import Address
from protocol.vm.records import replace
from protocol.vm.view import View

ASSIGNED: Final = "assigned"
"""The rule of a line that an officer has assigned."""
REVERSE_ENTRY: Final = "reverse-entry:"
"""With the key of an earlier entry of the same statement, it names the reversal of that entry."""


def is_assignable(view: View, line: Line) -> bool:
    """Return whether a line can be assigned. The earlier rules judge each assignment by itself."""
    return line.is_unmatched and not line.is_part and ControlsRules.after(view).bank_duties


def make_open_item(view: View, account: int, line: Line) -> Item:
    """Return the item that an unmatched line would become."""
    asset, piece = get_linked(view, account).terms.asset, line.piece
    return Item(account, line.key, asset, piece.day, piece.amount, SUSPENSE, piece.day)


def read_typed(view: View, draft: Draft, typed: Mapping[bytes, str]) -> dict[bytes, Target]:
    """Read the targets that the maker has typed for some entries.

    Raises:
        RpcFailure: assignment.refused.
    """
    targets, earlier = dict[bytes, Target](), dict[str, Line]()
    cleared = Counter[int]()
    for line in draft.lines:
        if line.match.target.kind == TargetKind.TRANSIT:
            cleared[line.match.target.number] += abs(line.piece.amount)
    for number, line in enumerate(_unmatch_reversals(draft.lines, typed), 1):
        if line.key in typed and is_assignable(view, line):
            item, text = make_open_item(view, draft.account, line), typed[line.key]
            if text.startswith(REVERSE_ENTRY):
                target = _read_reversal(item, earlier.pop(text.removeprefix(REVERSE_ENTRY), None), number)
            elif not _take(view, item, target := read_target(view, item, text, abs(item.amount)), cleared):
                raise _refuse(
                    _("The amount or direction of line {n} does not fit {text}", n=number, text=text)
                )
            targets[line.key] = target
        if not line.is_part and targets.get(line.key, line.match.target).kind != TargetKind.REVERSAL:
            earlier[to_hex(line.key)] = line
    if len(targets) < len(typed):
        raise _refuse(
            _("Only a new entry that no rule has matched can be assigned, under version 2 of controls")
        )
    return targets


def _refuse(detail: Message) -> RpcFailure:
    return RpcFailure("assignment.refused", detail=detail)


def _can_reverse(item: Item, day: int, amount: int) -> bool:
    is_opposite = item.amount * amount < 0 and abs(item.amount) <= abs(amount)
    return is_opposite and 0 <= item.day - day <= REVERSAL_DAYS_MAX


def _read_reversal(item: Item, original: Line | None, number: int) -> Target:
    if original is None or not _can_reverse(item, original.piece.day, original.piece.amount):
        text = _(
            "Line {n} can only reverse an earlier line in the opposite direction, once and up to its amount"
        )
        raise _refuse(text(n=number))
    return Target(TargetKind.REVERSAL, original=original.key)


def _take(view: View, item: Item, target: Target, cleared: Counter[int]) -> bool:
    """Return whether a target can take an entry, and count what the entry clears of an item in transit."""
    match target.kind:
        case TargetKind.TRANSIT if target.number:
            other = get_item(view, target.number)
            cleared[target.number] += abs(item.amount)
            is_waiting = (other.open_class, other.asset) == (Chart.IN_TRANSIT, item.asset)
            return is_waiting and other.left * item.amount < 0 and cleared[target.number] <= abs(other.left)
        case TargetKind.REVERSAL:
            originals = list_entry_items(view, item.account, target.original)
            return any(not one.settled and _can_reverse(item, one.day, one.amount) for __, one in originals)
        case TargetKind.PAYOUT | TargetKind.PAYOUT_BATCH:
            return may_fit(view, item.account, target, item.amount)
        case TargetKind.BUDGET_LINE:
            return item.amount < 0
    return item.amount > 0 or target.kind not in (*MEMBER_KINDS, TargetKind.EMPLOYER)


def read_filed(statement: Statement, files: Files | None, lists: ListFiles) -> dict[bytes, Target]:
    """Return the maker's targets, from the statement's attachments or from its list if that is here."""
    notes = (
        [] if files is None else [note for digest in statement.files for note in read_notes(files, digest)]
    )
    targets = {note.key: target for note in notes if (target := note.read_target()) is not None}
    for number in range(-(-statement.listing.rows // PART_ROWS)):
        if (part := lists.find_part(statement.listing, number, Row)) is None:
            break
        targets |= {row.key: row.target for row in part.rows if not row.is_part}
    return targets


def _unmatch_reversals(lines: list[Line], assigned: Container[bytes]) -> list[Line]:
    """Leave it to the maker what reverses an assigned entry, as the amount alone may name the wrong one."""
    return [
        line._replace(match=UNMATCHED)
        if line.match.target.original in assigned and line.match.target.sub == TargetKind.SUSPENSE
        else line
        for line in lines
    ]


def assign_lines(view: View, draft: Draft, targets: Mapping[bytes, Target]) -> Draft:
    """Return a batch in which unmatched entries have their targets."""
    chosen = {key: target for key, target in targets.items() if target != SUSPENSE}
    lines = [
        line._replace(match=Match(chosen[line.key], ASSIGNED))
        if line.key in chosen and is_assignable(view, line)
        else line
        for line in _unmatch_reversals(draft.lines, chosen)
    ]
    if lines == draft.lines:
        return draft
    lines = order_lines(view, get_linked(view, draft.account).terms.asset, lines)
    listing, parts = make_list([row for line in lines if (row := line.row) is not None])
    return change(draft, statement=replace(draft.statement, listing=listing), parts=parts, lines=lines)


def list_notes(draft: Draft) -> list[PayerNote]:
    """List the assigned lines first, since an approver at another node needs all of their targets."""
    assigned = [one for one in draft.lines if one.match.rule == ASSIGNED]
    waiting: list[Line | Known] = [*[one for one in draft.lines if one.is_unmatched], *draft.still_open]
    return [
        *[make_note(one.key, one.piece, one.match.target) for one in assigned],
        *[make_note(one.key, one.piece, original=draft.originals.get(one.key, b"")) for one in waiting],
    ]


def list_waiting_members(view: View, draft: Draft, signers: Sequence[Address]) -> list[int]:
    """List the member numbers of the signers whose own lines would wait for other officers."""
    if not get_rules_after(view).own_rows_wait:
        return []
    credited = [line for line in draft.lines if line.piece.amount > 0]
    shares = [
        one
        for line in credited
        for one in list_shares(view, draft.account, line.match.target, line.piece.amount)
    ]
    limit = get_amounts(view, get_linked(view, draft.account).terms.asset).counter
    members = [
        find_by_account(view, one) for one, total in sum_own(view, signers, shares).items() if total > limit
    ]
    return [member for member in members if member is not None]
