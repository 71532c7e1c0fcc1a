"""Officers who import the downloads of a simulated bank. They know only what the product shows them."""

from collections import Counter
from contextlib import suppress
from types import SimpleNamespace

from node.backoffice.bank.approval import check_copy, check_rows
from node.backoffice.bank.assigned_lines import assign_lines, list_notes
from node.backoffice.bank.assignments import plan_assignment
from node.backoffice.bank.audit import compare_period
from node.backoffice.bank.batches import build_batch
from node.backoffice.bank.corrections import plan_corrections
from node.backoffice.bank.downloads import Expected, read_files
from node.backoffice.bank.matching import list_open_items
from node.backoffice.bank.payer_notes import PayerNotes
from node.backoffice.bank.payers import Payers
from node.backoffice.bank.periods import find_reconciled_day
from node.backoffice.bank.suggestions import AwaitedDebits, suggest
from node.client.statements.model import Options
from node.common.rpc_errors import RpcFailure
from protocol.contracts.bank.records import Target, TargetKind, get_linked
from protocol.contracts.ledger.chart import Chart
from protocol.vm.program import acted_by
from protocol.vm.view import View
from tests.node.backoffice.bank.simulated.downloads import WRITERS, cut_days
from tests.node.backoffice.bank.simulated.model import name_of
from tests.protocol.contracts.bank.banked import by_two, import_call, post_parts
from tests.protocol.founded import DAY

ATTEMPTS_MAX = 40


class KeptNotes(PayerNotes):
    """Stands for the attachments in the member directory."""

    def __init__(self, view, kept):
        super().__init__(SimpleNamespace(view=view))
        self.kept = kept

    def _load(self, _files, batch):
        return self.kept.get(batch, {})


class Office:
    """The bookkeeper, a treasurer and a supervisor of a co-op from `banked()`. `seen` counts troubles."""

    def __init__(self, coop, account, bank, formats):
        self.coop, self.account, self.bank, self.formats, self.draw = coop, account, bank, formats, bank.draw
        self.terms = get_linked(self.view, account).terms
        self.names = {name_of(member): member for member in bank.members}
        self.kept, self.seen = {}, Counter()

    @property
    def view(self):
        return View(self.coop.state)

    @property
    def notes(self):
        return KeptNotes(self.view, self.kept)

    def catch_up(self):
        """Let the co-op's calendar reach the bank's."""
        self.coop.run(seconds=max(1, (self.bank.today - self.coop.today) * DAY))

    def read(self, form, *cuts):
        account = Expected("main", self.terms.kind, self.terms.numbers, "KES", 2)
        # The bank's website shows the balance that an OFX file lacks.
        closing = max(cuts, key=lambda cut: cut.last).closing if form == "ofx" else None
        return read_files([WRITERS[form](cut) for cut in cuts], Options(), account, closing)

    def download(self, form, first, last, *, is_careful=False):
        """Download some days, often as two files that overlap; returns None if they hold nothing."""
        first, periods = max(first, self.bank.start_day + 1), []
        if not is_careful and last > first and self.draw.random() < 0.4:
            middle = self.draw.randint(first, last - 1)
            periods = [(first, middle), (max(first, middle + 1 - self.draw.randint(0, 2)), last)]
        cuts = [cut_days(self.bank, *period) for period in periods or [(first, last)]]
        cuts = [cut for cut in cuts if cut.bookings or form in ("mt940", "camt", "ofx")]
        self.draw.shuffle(cuts)
        if not cuts:
            return None
        # The monthly review would mend a day that is counted twice, and so hide it from the final check.
        download, listed = self.read(form, *cuts), {one for cut in cuts for one in cut.bookings}
        assert Counter((one.day, one.amount) for one in download.entries) == Counter(
            (one.day, one.amount) for one in listed
        ), "The files were not joined to what the bank has listed."
        return download

    def build(self, download, until=None):
        return build_batch(self.view, self.account, download, Payers(), self.coop.today, until, self.notes)

    def import_days(self, first=None):
        """Import up to yesterday or today, and follow each piece of advice until a batch is posted."""
        draw, form, is_careful, until = self.draw, self.draw.choice(self.formats), first is not None, None
        last = self.bank.today - draw.randint(0, 1)
        first = first or min(
            last, find_reconciled_day(self.view, self.account) + draw.choice((-4, -1, 0, 1, 1, 2))
        )
        for _ in range(ATTEMPTS_MAX):
            try:
                if (download := self.download(form, first, last, is_careful=is_careful)) is None:
                    return
                draft = self.build(download.cover_since(first if is_careful else None), until)
            except RpcFailure as refusal:
                self.seen[problem := refusal.params["problem"]] += 1
                if problem == "days" and (until or "--until" not in str(refusal.params["detail"])):
                    return
                assert problem in ("days", "missing"), refusal.params
                first, is_careful = min(first, find_reconciled_day(self.view, self.account)), True
                until = self.bank.today - 1
                continue
            if draft.to_correct:
                self.correct(draft.to_correct)
            elif draft.gap:
                self.seen["gap"] += 1
                first, is_careful = min(first - 1, draft.gap.day), True
            elif draft.warnings and not until:
                first, is_careful = min(first, find_reconciled_day(self.view, self.account)), True
                until = self.bank.today - 1
            elif not draft.is_needed or self._approve(self._assign_lines(draft), form, first, is_careful):
                return
            else:
                first, is_careful = first - 4, True
        raise AssertionError("The advice leads nowhere.")

    def correct(self, discrepancies):
        self.seen.update(one.kind for one in discrepancies)
        calls = plan_corrections(self.view, self.account, discrepancies)
        assert by_two(self.coop, *[acted_by(0, one) for one in calls]) == 0

    def _assign_lines(self, draft):
        """Assign some unmatched credits to the member whose name the line shows."""
        lines = [one for one in draft.lines if one.is_unmatched and not one.is_part and one.piece.amount > 0]
        named = [one for one in lines if one.piece.party in self.names and not one.piece.references]
        self.targets = {
            one.key: Target(TargetKind.MEMBER, self.names[one.piece.party])
            for one in named
            if self.draw.random() < 0.4
        }
        return assign_lines(self.view, draft, self.targets)

    def _approve(self, draft, form, first, is_careful):
        """Check a batch against other downloads, at first in any format; returns whether it was posted."""
        filed = draft.statement
        tries = [(self.draw.choice(self.formats), first - self.draw.randint(0, 3)), (form, first)]
        for other, start in tries[is_careful:]:
            with suppress(RpcFailure):
                last = self.draw.randint(filed.last_day, self.bank.today)
                if (download := self.download(other, start, last)) is None:
                    continue
                own = self.build(download.cover_since(start if is_careful else None), filed.last_day)
                if own.to_correct:
                    return False
                check_copy(filed, assign_lines(self.view, own, self.targets).statement, 2)
                assert check_rows(filed, [row for part in draft.parts for row in part.rows], download) == []
                self.post(draft)
                return True
        self.seen["differs"] += 1
        return False

    def post(self, draft):
        assert not draft.to_correct and not draft.gap
        assert by_two(self.coop, import_call(draft.statement, self.account)) == 0
        batch = get_linked(self.view, self.account).batch
        for note in list_notes(draft):
            self.kept.setdefault(batch, {}).setdefault(note.key, []).append(note)
        post_parts(self.coop, batch, draft.parts)
        self.seen["batches"] += 1

    def list_open(self):
        """List the account's open items with their numbers and notes, as the screen shows them."""
        view, notes = self.view, self.notes
        classes = (Chart.UNEXPLAINED_DEBITS, Chart.UNIDENTIFIED_RECEIPTS)
        items = [one for found in classes for one in list_open_items(view, self.terms.asset, found)]
        return [(number, item, notes.find(item)) for number, item in items if item.account == self.account]

    def assign_open_items(self):
        """Take the suggestions that rest on evidence, and assign some credits by their payer's name."""
        for number, item, notes in self.list_open():
            suggested = suggest(self.view, item, notes, Payers(), [], AwaitedDebits(self.view))
            evident = [one for one in suggested if one.reason == "original"]
            is_plain = len(notes) == 1 and notes[0].amount == item.left > 0 and notes[0].text == "savings"
            if evident:
                self.seen["suggested"] += 1
                self._assign(number, f"reverse:{evident[0].item}")
            elif is_plain and notes[0].party in self.names and self.draw.random() < 0.3:
                self._assign(number, f"M{self.names[notes[0].party]}")

    def _assign(self, number, target):
        if any(found == number for found, *_ in self.list_open()):
            calls = plan_assignment(self.view, number, [(target, None)]).calls
            assert by_two(self.coop, *[acted_by(0, one) for one in calls]) == 0

    def review(self):
        """Compare the whole month with the supervisor's download, and put right what that shows."""
        first, last = self.bank.start_day + 1, self.bank.today - 1
        for _ in range(ATTEMPTS_MAX):
            if (download := self.download(self.draw.choice(self.formats), first, last)) is None:
                return
            found = compare_period(
                self.view, self.account, download, Payers(), self.notes, self.coop.today, first, last
            )
            strangers = [
                one
                for one in found.discrepancies
                if one.kind == "unconfirmed" and one.listed.party != name_of(one.posted.entry.match.number)
            ]
            if found.agrees and not strangers:
                return
            self.seen["review"] += 1
            if strangers:
                self.correct(strangers)
            self.import_days(first)
        raise AssertionError(f"The books never agree with the bank: {found}")
