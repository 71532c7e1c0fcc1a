"""The events of a reference year at the bank: statements and payroll check-off.

A statement is written as the CSV file that a bank would give, and goes through the back office's reader and
its matching rules. The staff assign only the lines that have no reference.
"""

from node.backoffice.bank.assigned_lines import assign_lines, make_open_item
from node.backoffice.bank.assignments import read_target
from node.backoffice.bank.batches import build_batch
from node.backoffice.bank.downloads import Download, Expected, read_files
from node.backoffice.bank.payers import Payers
from node.client.statements.model import Options
from node.common.amounts import format_amount
from node.common.journal.postings import format_day
from protocol.contracts.bank.lists import PART_ROWS
from protocol.contracts.bank.records import AccountKind, BatchState, Target, TargetKind, get_linked
from protocol.contracts.bank.references import format_reference
from protocol.contracts.ledger.chart import Chart
from protocol.vm.records import replace
from tests.protocol.contracts.bank.banked import batch_of, import_call, items_of, post_parts
from tests.protocol.contracts.bank.payroll_coop import run_jobs, schedule_calls
from tests.protocol.founded import DOC, c
from tests.reference_year.office import Refused

_ACCOUNT = _EMPLOYER = 1


class Bank:
    def __init__(self, office, year):
        self._office, self._deductions = office, {}
        self._last_rows = {one.refers_to: one for one in year.events if one.kind == "payroll_deduction"}
        self._keys = {}
        self.lines = []

    def _format(self, amount):
        return format_amount(amount, self._office.facts.currency.decimals)

    # --- statements

    def _add_line(self, event):
        """Keep a line for the next statement. It stays on it even if it names something unknown."""
        self.lines.append((event, ""))
        self.lines[-1] = (event, self._find_reference(event))

    bank_receipt = bank_return = bank_payroll = bank_cash = bank_other = _add_line

    def _find_reference(self, event):
        office = self._office
        if event.kind != "bank_receipt":
            return format_reference("E", _EMPLOYER) if event.kind == "bank_payroll" else ""
        if event.account in ("current", "shares"):
            return format_reference("M" if event.account == "current" else "C", office.number[event.member])
        if event.account in office.savings_products:
            return format_reference("S", office.find_savings(event.member, event.account))
        return format_reference("L", office.loans[event.account])

    def statement(self, closing):
        """Import the lines. If that is refused, they are part of the next download."""
        office = self._office
        draft = build_batch(
            office.view, _ACCOUNT, self._download(closing), Payers(), office.today, closing.day
        )
        if draft.gap:
            raise Refused(
                f"The closing balance differs from the books by {self._format(draft.gap.difference)}."
            )
        events = {line.key: self.lines[int(line.piece.text.split()[-1])][0] for line in draft.lines}
        self._keys.update({event.id: key for key, event in events.items()})
        targets = {line.key: self._choose_target(events[line.key], line) for line in draft.lines}
        draft = assign_lines(office.view, draft, targets)
        filing = import_call(replace(draft.statement, files=(DOC,)))
        office.act(office.bookkeeper, filing, interested=self._list_payees(events.values()))
        self.lines = []
        post_parts(office, get_linked(office.view, _ACCOUNT).batch, draft.parts, office.bookkeeper)
        run_jobs(office)
        if unplaced := [events[line.key].id for line in draft.lines if self._is_unplaced(line)]:
            raise Refused(f"The money of these events is in suspense: {', '.join(unplaced)}.")

    def _download(self, closing):
        if not self.lines:
            return Download([], closing.day, closing.day, closing.amount)
        rows = [
            f'{format_day(event.day)},{reference} line {at},"{self._format(event.amount)}"'
            for at, (event, reference) in enumerate(self.lines)
        ]
        data, currency = (
            "\n".join(["Date,Description,Amount", *rows, ""]).encode(),
            self._office.facts.currency,
        )
        account = Expected("bank", AccountKind.BANK, (), currency.symbol, currency.decimals)
        return read_files([data], Options(), account, closing.amount)._replace(last_day=closing.day)

    def _choose_target(self, event, line):
        view = self._office.view
        if event.kind == "bank_other" and event.account in self._office.accounts:
            return Target(TargetKind.GENERAL, *self._office.accounts[event.account])
        if event.kind == "bank_return" and event.refers_to in self._keys:
            return Target(TargetKind.REVERSAL, original=self._keys[event.refers_to])
        if event.kind == "bank_cash":
            item = make_open_item(view, _ACCOUNT, line)
            return read_target(view, item, str(Chart.IN_TRANSIT), abs(event.amount))
        return line.match.target

    def _is_unplaced(self, line):
        items = items_of(self._office, line).values()
        return any(item.is_open and item.target.kind == TargetKind.SUSPENSE for item in items)

    def _list_payees(self, events):
        people = self._office.people
        return {people[one.member].address for one in events if one.member in people}

    # --- payroll

    def payroll_list(self, event):
        office, month = self._office, _read_month(event)
        office.act(office.bookkeeper, c("bank.make_deduction_list", _EMPLOYER, month))
        run_jobs(office)
        total = office.ask("bank", "deduction_list", _EMPLOYER, month).total
        if total != event.amount:
            raise Refused(f"The list asks for {self._format(total)}, and not {self._format(event.amount)}.")

    def payroll_deduction(self, event):
        """Collect a month's rows, and file them with the last one."""
        office, month = self._office, _read_month(event)
        rows = self._deductions.setdefault(month, [])
        rows.append(event)
        if event != self._last_rows[event.refers_to]:
            return
        accept, parts = schedule_calls(office, [(row.member, row.amount) for row in rows], month)
        office.act(office.bookkeeper, accept, interested=self._list_payees(rows))
        batch = office.ask("bank", "schedule", _EMPLOYER, month).batch
        while (found := batch_of(office, batch)).state == BatchState.POSTING:
            office.do(office.bookkeeper, parts[found.done // PART_ROWS])
        run_jobs(office)


def _read_month(event):
    return int(event.refers_to.replace("-", ""))
