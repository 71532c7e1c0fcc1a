"""The lines of a statement's preview, with suggestions for those that an officer can assign."""

import msgspec

from node.backoffice.bank.assigned_lines import ASSIGNED, REVERSE_ENTRY, is_assignable, make_open_item
from node.backoffice.bank.batches import Draft, Line
from node.backoffice.bank.matching import list_open_items
from node.backoffice.bank.payer_notes import make_note
from node.backoffice.bank.payers import Payers
from node.backoffice.bank.suggestions import SUGGESTIONS_MAX, AwaitedDebits, suggest
from node.client.json_values import to_hex
from node.common.i18n.message import _
from node.common.journal.postings import format_day
from node.gateway.methods.staff.bank_forms import BankTarget, SuggestedTarget, write_suggestion, write_target
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol import codec
from protocol.contracts.bank.records import TargetKind, get_linked
from protocol.contracts.ledger.chart import Chart
from protocol.vm.records import to_value
from protocol.vm.view import View


class StatementLine(Form):
    """A new entry, or a part of the entry before it.

    `rule` is reversal, payout, reference, transit, payer, rule or charge; assigned for the choice of the
    officer who imports; parts for an entry that is split; and none or undecided for money that waits in
    suspense. `row` is its encoded row in the list, if it has one, and the rows stand there in the order of
    `place`. `entry` is the key by which an assignment names it.
    """

    place: int
    row: str | None
    day: int
    amount: str
    is_part: bool
    party: str
    text: str
    rule: str
    target: BankTarget
    entry: str
    is_assignable: bool
    suggestions: list[SuggestedTarget]


class LineWriter:
    """Writes the lines of one batch."""

    def __init__(self, call: Call, view: View, draft: Draft, payers: Payers) -> None:
        self._call, self._view, self._draft, self._payers = call, view, draft, payers
        self._debits = AwaitedDebits(view)
        targets = {line.match.target for line in draft.lines}
        cleared = {target.number for target in targets if target.kind == TargetKind.TRANSIT}
        reversed_keys = {target.original for target in targets}
        self._in_transit: dict[int, list[int]] = {}
        for number, item in list_open_items(
            view, get_linked(view, draft.account).terms.asset, Chart.IN_TRANSIT
        ):
            if number not in cleared:
                self._in_transit.setdefault(item.left, []).append(number)
        self._reversible: dict[int, list[int]] = {}
        for place, line in enumerate(draft.lines):
            if not (line.is_part or line.key in reversed_keys or line.match.target.original):
                self._reversible.setdefault(line.piece.amount, []).append(place)

    def write(self, place: int, line: Line) -> StatementLine:
        """Write a line that has this place in the batch."""
        can_assign = is_assignable(self._view, line)
        return StatementLine.of(
            line.piece,
            place=place,
            row=None if (row := line.row) is None else codec.encode(to_value(row)),
            is_part=line.is_part,
            rule=line.match.rule,
            target=self._write_target(line),
            entry=line.key,
            is_assignable=can_assign,
            suggestions=self._suggest(place, line) if can_assign else [],
        )

    def _write_target(self, line: Line) -> BankTarget:
        """Name the line that an assigned reversal takes back, which the chain does not know yet."""
        target, draft = line.match.target, self._draft
        written = write_target(self._call, self._view, draft.account, target, line.piece.amount)
        for original in draft.lines if line.match.rule == ASSIGNED and target.original else ():
            if original.key == target.original:
                return msgspec.structs.replace(written, text=self._suggest_reversal(original).text)
        return written

    def _suggest(self, place: int, line: Line) -> list[SuggestedTarget]:
        view, opposite = self._view, -line.piece.amount
        item, original = make_open_item(view, self._draft.account, line), self._draft.originals.get(line.key)
        note = make_note(line.key, line.piece, original=original or b"")
        suggested = suggest(
            view, item, [note], self._payers, self._in_transit.get(opposite, []), self._debits
        )
        earlier = [self._draft.lines[at] for at in self._reversible.get(opposite, []) if at < place]
        if evident := [one for one in earlier if one.key == original]:
            return [msgspec.structs.replace(self._suggest_reversal(evident[0]), reason="original")]
        return [
            *[write_suggestion(self._call, view, item, one) for one in suggested],
            *map(self._suggest_reversal, earlier[-SUGGESTIONS_MAX:]),
        ]

    def _suggest_reversal(self, original: Line) -> SuggestedTarget:
        piece = original.piece
        text = _("reversal of “{text}” of {day}", text=piece.text or piece.party, day=format_day(piece.day))
        return SuggestedTarget(
            REVERSE_ENTRY + to_hex(original.key), None, "reversal", text.render(self._call.language)
        )
