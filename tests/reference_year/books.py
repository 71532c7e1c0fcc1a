"""The events of a reference year in the books: vouchers, write-offs, the closing and the dividend."""

import json

from node.backoffice.importer.opening_balances import count_days
from node.backoffice.surplus.allocation_file import ListFile
from node.backoffice.surplus.worker import make_list
from node.backoffice.terms.form import BadTerms
from node.backoffice.terms.surplus_files import read_plan
from node.backoffice.terms.templates import list_usual
from node.common.toml_file import TomlFile
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.surplus.paying import pay
from protocol.contracts.surplus.plans import confirm
from protocol.contracts.surplus.records import PlanState, get_plan
from protocol.contracts.treasury.years import get_calendar
from protocol.vm.program import NO_ACTOR, acted_by
from protocol.vm.records import to_value
from tests.protocol.founded import DOC, c
from tests.protocol.ledger_world import person
from tests.reference_year.figures import sum_penalties
from tests.reference_year.office import ASSET, Refused

_PLAN = _YES = 1


class Books:
    """A method that has to wait yields once for each day."""

    def __init__(self, office, year):
        self._office, self._dividend = office, year.terms.get("dividend", {})
        self.year = get_calendar(office.view).compute_year(count_days(year.terms["cut_over"]) + 1)
        self.penalties = None
        """What each member had paid on the day of the closing."""

    def review(self):
        self._office.act(self._office.bookkeeper, c("controls.review", self._office.height, DOC))

    def cash_expense(self, event):
        self._post_voucher(event, (Chart.CASH, 0, self._office.till.address))

    def journal(self, event):
        self._post_voucher(event, (*self._office.accounts[event.refers_to], None))

    def _post_voucher(self, event, credit):
        office, debit = self._office, (*self._office.accounts[event.account], None)
        voucher = c("treasury.book_dated", ASSET, debit, credit, event.amount, DOC, event.day)
        office.act(office.staff["treasurer"][0], voucher)

    def write_off(self, event):
        office = self._office
        office.act(office.staff["credit"][0], c("lending.write_off", office.loans[event.account], DOC))

    def close_year(self, _event):
        self.penalties = sum_penalties(self._office)
        self._office.act_as_board(c("treasury.close_year", ASSET, self.year))

    def dividend(self, _event):
        office, node = self._office, person("node")
        office.act_as_board(c("surplus.plan", *to_value(self._read_plan())))
        folder = office.chain.home / "lists"
        make_list(office.chain.store, folder, _PLAN)
        file = ListFile(folder, _PLAN, get_plan(office.view, _PLAN))
        summary = file.load_summary()
        office.do(node, confirm.instruction(node.address, node.key, _PLAN, summary))
        yield from self._vote(c("surplus.declare", _PLAN, 1))
        while get_plan(office.view, _PLAN).state != PlanState.DECLARED:
            yield
        for part in range(summary.parts):
            office.do(node, pay.instruction(_PLAN, *file.load_part(summary, part)))

    def _read_plan(self):
        keys = [
            f"{key} = {json.dumps(value)}" for key, value in ({"name": "Dividend"} | self._dividend).items()
        ]
        text = "\n".join([f"year = {self.year}", "[[line]]", *keys])
        try:
            return read_plan(TomlFile("coop.toml", text), self._office.facts.make_coop())
        except BadTerms as bad:
            raise Refused(f"The table dividend of coop.toml cannot be used: {bad}") from None

    def _vote(self, call):
        office, type_ = self._office, list_usual("vote", "sacco").index("surplus") + 1
        proposer, program = next(iter(office.people.values())), office.stored(acted_by(NO_ACTOR, call))
        proposal = office.serve(proposer, c("voting.propose", proposer, type_, "Dividend", DOC, program))
        while office.ask("voting", "proposal", proposal).starts > office.time:
            yield
        for member in office.people.values():
            office.serve(member, c("voting.vote", member, proposal, _YES))
