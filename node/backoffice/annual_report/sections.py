"""The annual report in plain words: its sections, and their rows with last year beside each number."""

from collections.abc import Callable, Iterator, Sequence
from functools import reduce
from typing import Final, NamedTuple, TypeAlias

from node.backoffice.annual_report.figures import Figures, Sharing, Year
from node.backoffice.controls import loss_texts, power_texts
from node.backoffice.controls.powers import Powers
from node.backoffice.disclosure import FEWER
from node.backoffice.risk.indicators import Ratio
from node.common.i18n.message import Message, _, computed, verbatim
from node.common.i18n.percent import PPM, write_percent
from node.common.i18n.vocabulary import LICENSED
from node.common.journal.model import format_amount
from node.common.journal.postings import format_day
from protocol.contracts.audit.records import Finding, FindingState, Weight
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.surplus import records as surplus
from protocol.contracts.voting.records import ProposalKind, ProposalState
from protocol.money import compute_day

NOTHING: Final = "—"
STATED: Final = "†"
"""Ends the label of numbers that have no proof."""
_STATED: Final = f"\N{NO-BREAK SPACE}{STATED}"

_INCOME: Final = (
    (_("Interest on loans"), (Chart.INTEREST_INCOME,)),
    (_("Fees"), (Chart.FEE_INCOME,)),
    (_("Penalties for paying late"), (Chart.PENALTY_INCOME,)),
    (_("Lost loans that came back"), (Chart.RECOVERIES,)),
)
_OTHER_INCOME: Final = _("Other income")
_ALL_INCOME: Final = _("All income")
_COSTS: Final = (
    (_("Interest to savers and lenders"), (Chart.INTEREST_COST,)),
    (_("Running the co-op"), (Chart.EXPENSES,)),
    (_("Newly set aside for bad loans"), (Chart.PROVISIONS,)),
)
_COSTS_WITH_FEW_SAVERS: Final = (
    (
        _("Interest, and running the co-op"),
        (Chart.INTEREST_COST, Chart.EXPENSES),
    ),
    _COSTS[-1],
)
_ASSETS: Final = (
    (_("At the bank and in the tills"), (Chart.BANK, Chart.CASH, Chart.IN_TRANSIT)),
    (_("Lent to members"), (Chart.LOANS,)),
    (
        _("Interest still to come in"),
        (Chart.INTEREST_RECEIVABLE, Chart.PENALTIES_RECEIVABLE),
    ),
    (_("Less: set aside for bad loans"), (Chart.LOSS_ALLOWANCE,)),
    (_("Investments"), (Chart.INVESTMENTS,)),
    (_("Buildings and equipment"), (Chart.EQUIPMENT,)),
)
_DEBTS: Final = (
    (
        _("Members' balances, savings"),
        (Chart.FREE_BALANCE, Chart.SAVINGS, Chart.TERM_DEPOSITS, Chart.INTEREST_PAYABLE),
    ),
    (_("To be paid out to members"), (Chart.DUE_TO_MEMBERS,)),
    (_("Tax"), (Chart.TAX_PAYABLE,)),
    (_("Bills"), (Chart.PAYABLES,)),
    (_("Borrowed from others"), (Chart.BORROWINGS,)),
)
_SUSPENSE_ASSETS: Final = (
    (_("Unexplained bank debits", "annual report"), (Chart.UNEXPLAINED_DEBITS,)),
    (_("Owed by members for reversed payments", "annual report"), (Chart.OWED_BY_MEMBERS,)),
)
_SUSPENSE_DEBTS: Final = (
    (_("Unidentified receipts", "annual report"), (Chart.UNIDENTIFIED_RECEIPTS,)),
    (_("Suspense account", "annual report"), (Chart.SUSPENSE,)),
)
_OWED_TO_MEMBERS: Final = (*_DEBTS[0][1], *_DEBTS[1][1])
_EQUITY: Final = (
    (_("Members' shares"), (Chart.SHARE_CAPITAL,)),
    (_("The reserve"), (Chart.RESERVES,)),
    (_("Funds for a purpose"), (Chart.FUNDS,)),
)
_OUTCOMES: Final[dict[int, Message]] = {
    ProposalState.PASSED: _("passed, waits"),
    ProposalState.EXECUTED: _("passed"),
    ProposalState.REJECTED: _("rejected"),
    ProposalState.NO_QUORUM: _("too few voted"),
    ProposalState.VETOED: _("stopped by a veto"),
    ProposalState.LAPSED: _("not carried out"),
    ProposalState.COUNTING: _("being counted"),
}
_WEIGHTS: Final[dict[int, Message]] = {
    Weight.REMARK: _("a remark"),
    Weight.MINOR: _("minor"),
    Weight.MAJOR: _("major"),
}
_FINDING_STATES: Final[dict[int, Message]] = {
    FindingState.OPEN: _("open"),
    FindingState.ANSWERED: _("answered"),
    FindingState.CLOSED: _("closed"),
    FindingState.ACCEPTED: _("members accept it"),
}
_ROLES: Final = {
    "board": _("board", "role in the annual report"),
    "treasurer": _("treasurer", "role in the annual report"),
    "registrar": _("registrar", "role in the annual report"),
    "credit": _("credit", "role in the annual report"),
}

_Value: TypeAlias = Callable[[Year], int | str | None]
"""An amount, or words; None: there is no such figure."""


class Row(NamedTuple):
    """A line of a table. Its texts are messages, or what members typed.

    Args:
        style: empty, `total`, `part` of the row above, or `warning`.
    """

    label: str
    cells: tuple[str, ...]
    note: str = ""
    style: str = ""


class Section(NamedTuple):
    """A question with its answer.

    Args:
        text: stands under the rows, or in their place.
    """

    title: Message
    heads: tuple[str, ...]
    rows: list[Row]
    text: str = ""


def list_sections(figures: Figures) -> list[Section]:
    """List the sections; the first has the four numbers that are shown large."""
    report = _Report(figures)
    return [
        report.describe_summary(),
        report.describe_income(),
        report.describe_distribution(),
        report.describe_budget(),
        report.describe_assets(),
        report.describe_liabilities(),
        report.describe_arrears(),
        report.describe_decisions(),
        report.describe_findings(),
        *report.describe_controls(),
    ]


def _name_role(role: str) -> Message:
    """Name a role. Issued reports name it alike in every vocabulary."""
    name = _ROLES.get(role) or _("{role}", "untranslated role in the annual report", role=role)
    return computed(lambda language: name.render(f"{language.partition('@')[0]}@{LICENSED}"))


def _join_sentences(first: str, second: str) -> str:
    return _("{first} {second}", "two sentences", first=first, second=second)


def _format_members(year: Year) -> str | None:
    return None if year.members is None else f"{year.members:,}"


def _sum_closing(year: Year, *digits: int) -> int:
    return sum(balance for one, balance in year.closing.items() if one // 1_000 in digits)


def _select_results(year: Year, digit: int) -> dict[int, int] | None:
    return year.results and {one: amount for one, amount in year.results.items() if one // 1_000 == digit}


def _list_lines(sharing: Sharing | None) -> list[tuple[surplus.Line, surplus.Sums]]:
    summary = sharing and sharing.plan.summary
    return list(zip(sharing.plan.terms.lines, summary.sums, strict=True)) if sharing and summary else []


def _sum_gross(sharing: Sharing) -> int:
    return sum(sums.gross for _, sums in _list_lines(sharing))


def _shared(value: Callable[[Sharing], int]) -> _Value:
    return lambda year: None if year.sharing is None else value(year.sharing)


def _describe_line(line: surplus.Line) -> str:
    if not line.rate_ppm:
        return _("shared by each member's part")
    return _("at {rate}", rate=write_percent(line.rate_ppm, PPM, decimals=0))


class _Report:
    def __init__(self, figures: Figures) -> None:
        self._figures, self._year = figures, figures.years[0]
        self._years = (str(self._year.number), str(self._year.number - 1))

    def _write(self, value: int | str | None) -> str:
        if isinstance(value, int):
            return format_amount(value, self._figures.decimals, is_grouped=True)
        return NOTHING if value is None else value

    def _row(self, label: str, value: _Value, note: str = "", style: str = "") -> Row:
        cells = tuple(self._write(None if year is None else value(year)) for year in self._figures.years)
        return Row(label, cells, note, style)

    def _row_if_any(self, label: str, value: _Value, style: str = "") -> list[Row]:
        is_any = any(year and value(year) for year in self._figures.years)
        return [self._row(label, value, style=style)] if is_any else []

    def _by_year(self, amounts: Callable[[Year], dict[int, int] | None]) -> list[dict[int, int] | None]:
        return [amounts(year) if year else None for year in self._figures.years]

    def _rows_by_class(
        self,
        named: Sequence[tuple[Message, tuple[int, ...]]],
        columns: Sequence[dict[int, int] | None],
        other: Message,
        total: Message,
    ) -> Iterator[Row]:
        """Yield the rows that have a name, one for all other classes, and their total."""
        every = {one for column in columns for one in column or ()}
        unnamed = every - {one for _, classes in named for one in classes}
        for label, classes in (*named, (other, unnamed), (total, every)):
            sums = [None if one is None else sum(one.get(n, 0) for n in classes) for one in columns]
            if any(sums) or label is total:
                yield Row(label, tuple(map(self._write, sums)), style="total" if label is total else "")

    def _format_day(self, time: int) -> str:
        return format_day(compute_day(time, self._figures.genesis.utc_offset_seconds))

    def describe_summary(self) -> Section:
        """Four numbers."""
        to_members = -sum(self._year.closing.get(one, 0) for one in _OWED_TO_MEMBERS)
        owed = _("{sum} of it to members", sum=self._write(to_members))
        if to_members and to_members == -_sum_closing(self._year, 2):
            owed = _("all of it is members' money")
        undecided = _("not decided yet")
        got = _("together, before tax") if self._year.sharing else undecided
        earned = _("a loss") if self._year.result < 0 else _("the surplus")
        members = _("Members")
        is_stated = any(year and year.are_members_stated for year in self._figures.years)
        rows = [
            self._row(_("Earned after all costs"), lambda year: year.result, earned),
            self._row(_("Members got"), _shared(_sum_gross), got),
            self._row(_("The co-op owes"), lambda year: -_sum_closing(year, 2), owed),
            self._row(
                members + _STATED if is_stated else members,
                _format_members,
                _("active, on the last day"),
            ),
        ]
        return Section(_("The year in short"), self._years, rows)

    def describe_income(self) -> Section:
        """Income and cost."""
        rows = [
            *self._rows_by_class(
                _INCOME, self._by_year(lambda year: _select_results(year, 4)), _OTHER_INCOME, _ALL_INCOME
            ),
            *self._rows_by_class(
                _COSTS_WITH_FEW_SAVERS if self._figures.basis.has_few_savers else _COSTS,
                self._by_year(lambda year: _select_results(year, 5)),
                _("Other costs"),
                _("All costs"),
            ),
            self._row(
                _("Left over: the surplus"),
                lambda year: year.result,
                style="total",
            ),
        ]
        loss = _("A number below zero is a loss.")
        is_loss = any(year and year.result < 0 for year in self._figures.years)
        return Section(_("What did we earn?"), self._years, rows, loss if is_loss else "")

    def describe_distribution(self) -> Section:
        """The way of the surplus."""
        title = _("Who got it?")
        text = (
            _("Your own part is on the members' page, or: coop year")
            if self._year.sharing
            else _("Members have not decided on this year's surplus.")
        )
        if not any(year and year.sharing for year in self._figures.years):
            return Section(title, (), [], text)
        return Section(title, self._years, self._list_shared(), text)

    def _list_shared(self) -> list[Row]:
        def sum_lines(value: Callable[[surplus.Line, surplus.Sums], int]) -> _Value:
            return _shared(lambda sharing: sum(value(*pair) for pair in _list_lines(sharing)))

        def of_name(name: str) -> _Value:
            return sum_lines(lambda line, sums: sums.gross * (line.name == name))

        notes = {line.name: _describe_line(line) for line, _ in _list_lines(self._year.sharing)}
        names = {
            line.name: "" for year in self._figures.years if year for line, _ in _list_lines(year.sharing)
        }
        return [
            self._row(_("The surplus"), lambda year: year.result),
            *self._row_if_any(
                _("Members' part among the costs"),
                sum_lines(lambda line, sums: sums.gross * line.cost),
            ),
            *self._row_if_any(
                _("From earlier years and funds"),
                _shared(lambda one: one.steps.carried),
            ),
            self._row(
                _("To share out"),
                _shared(lambda one: one.steps.result + one.steps.carried),
                style="total",
            ),
            *[self._row(name, of_name(name), note) for name, note in (names | notes).items()],
            self._row(_("Members got in all"), _shared(_sum_gross), style="total"),
            *self._row_if_any(
                _("of it tax, kept back"),
                sum_lines(lambda _, sums: sums.tax),
                "part",
            ),
            *self._row_if_any(
                _("of it as new shares"),
                sum_lines(lambda _, sums: sums.kept),
                "part",
            ),
            *self._row_if_any(
                _("Into the reserve and funds"),
                _shared(lambda one: one.steps.result + one.steps.carried - _sum_gross(one) - one.steps.left),
            ),
            self._row(_("Stays for later years"), _shared(lambda one: one.steps.left)),
        ]

    def describe_assets(self) -> Section:
        """The assets."""
        rows = self._rows_by_class(
            (*_ASSETS, *_SUSPENSE_ASSETS) if self._figures.basis.names_suspense else _ASSETS,
            self._by_year(
                lambda year: {one: balance for one, balance in year.closing.items() if one // 1_000 == 1}
            ),
            _("Other things"),
            _("We own in all"),
        )
        return Section(_("What do we own?"), self._years, list(rows))

    def describe_liabilities(self) -> Section:
        """Debts, and what is left when they are paid."""

        def credited(*digits: int) -> list[dict[int, int] | None]:
            return self._by_year(
                lambda year: {
                    one: -balance for one, balance in year.closing.items() if one // 1_000 in digits
                }
            )

        def cover(year: Year) -> str | None:
            bp = Ratio(_sum_closing(year, 1), -_sum_closing(year, 2)).bp
            return None if bp is None else format_amount(bp, 2, is_grouped=True)

        rows = [
            *self._rows_by_class(
                (*_DEBTS, *_SUSPENSE_DEBTS) if self._figures.basis.names_suspense else _DEBTS,
                credited(2),
                _("Other debts"),
                _("We owe in all"),
            ),
            *self._rows_by_class(
                _EQUITY,
                credited(3, 4, 5),
                _("Surplus not yet shared out"),
                _("Ours, if all debts were paid"),
            ),
            self._row(_("Owned for each 100 owed"), cover),
        ]
        return Section(_("What do we owe, and what is ours?"), self._years, rows)

    def describe_arrears(self) -> Section:
        """Late loans beside the allowance."""
        title = _("Who pays late, and what is set aside?")
        if not any(year and year.closing.get(Chart.LOANS) for year in self._figures.years):
            return Section(title, (), [], _("No loan was out at the end of the year."))

        def part(year: Year) -> str | None:
            bp = (
                None
                if year.stated.late is None
                else Ratio(year.stated.late, year.closing.get(Chart.LOANS, 0)).bp
            )
            return None if bp is None else write_percent(bp)

        rows = [
            self._row(_("Lent to members"), lambda year: year.closing.get(Chart.LOANS, 0)),
            self._row(
                _("of it over 30 days late") + _STATED,
                lambda year: FEWER if year.stated.is_late_of_few else year.stated.late,
                style="part",
            ),
            *self._row_if_any(_("as a part of all loans") + _STATED, part, "part"),
            *self._row_if_any(
                _("Rescheduled loans", "annual report") + _STATED,
                lambda year: FEWER if year.stated.rescheduled is None else year.stated.rescheduled or 0,
            ),
            self._row(
                _("Set aside for bad loans"),
                lambda year: -year.closing.get(Chart.LOSS_ALLOWANCE, 0),
            ),
        ]
        few = _("What fewer than 5 members owe is not told.")
        return Section(title, self._years, rows, few if any(FEWER in row.cells for row in rows) else "")

    def describe_budget(self) -> Section:
        """Planned income, and the lines of the budget."""
        title, planned = (
            _("What did we plan, and what came?"),
            self._figures.planned_income,
        )
        rows, texts = list[Row](), list[str]()
        if planned:
            rows += self._list_planned_income(planned.amounts)
            day = format_day(planned.day)
            texts.append(_("Planned income was put on record on {day}.", day=day))
        if self._year.budget:
            rows += self._list_budget_lines()
            texts.append(
                _(
                    "Spending counts for the year of its budget. "
                    "What was given back no longer counts as planned."
                )
            )
        if not rows:
            return Section(title, (), [], _("The year had no budget."))
        heads = (_("planned"), _("actual"), self._years[1])
        return Section(title, heads, rows, reduce(_join_sentences, texts))

    def _list_planned_income(self, planned: dict[int, int]) -> Iterator[Row]:
        columns = [planned, *self._by_year(lambda year: _select_results(year, 4))]
        return self._rows_by_class(_INCOME, columns, _OTHER_INCOME, _ALL_INCOME)

    def _list_budget_lines(self) -> list[Row]:
        year, before = self._figures.years
        earlier = before.budget if before else {}
        spent_earlier = [name for name, (_, spent) in earlier.items() if spent]
        rows = [
            Row(
                _("Spent on {name}", name=name),
                tuple(map(self._write, (*amounts, earlier.get(name, (0, None))[1]))),
            )
            for name, amounts in (dict.fromkeys(spent_earlier, (None, None)) | year.budget).items()
        ]
        planned, spent = map(sum, zip(*year.budget.values(), strict=True))
        spent_before = sum(spent for _, spent in earlier.values()) if earlier else None
        totals = tuple(map(self._write, (planned, spent, spent_before)))
        return [*rows, Row(_("All spending by budget"), totals, style="total")]

    def describe_decisions(self) -> Section:
        """The votes that ended in the year."""
        title, rows = _("What did we decide?"), []
        for proposal, tally in self._figures.decisions:
            is_yes_or_no = proposal.kind == ProposalKind.PROGRAM
            votes = (f"{tally.yes:,}", f"{tally.no:,}") if is_yes_or_no else (NOTHING, NOTHING)
            is_counted = not is_yes_or_no and proposal.state == ProposalState.EXECUTED
            outcome = _("counted") if is_counted else _OUTCOMES[proposal.state]
            rows.append(
                Row(proposal.title, votes, verbatim(f"{self._format_day(proposal.ends)} · ") + outcome)
            )
        heads = (_("yes", "sections"), _("no", "sections"))
        return Section(title, heads, rows, "" if rows else _("No vote ended in the year."))

    def describe_findings(self) -> Section:
        """Findings as they stand on the day of the report."""
        objections = self._figures.objections
        rows = [self._describe_finding(*one) for one in self._figures.findings.items()]
        if objections:
            label = _("Members' objections, all years")
            rows.append(Row(label, (f"{len(objections):,}",)))
        if overdue := sum(0 < one.due < self._figures.time for one in objections):
            label = _("of them not answered in time")
            rows.append(Row(label, (f"{overdue:,}",), style="warning"))
        none = _("No finding of an auditor is on record for the year.")
        title = _("What did auditors find, and what was done?")
        where = _("The supervisors can tell you what a finding says.")
        return Section(title, ("",), rows, where if self._figures.findings else none)

    def describe_controls(self) -> list[Section]:
        """What each office can do alone on the day of the report; no section without `controls`."""
        powers = self._figures.basis.controls
        if not isinstance(powers, Powers):
            return []
        rows = []
        for office in powers.offices:
            name, alone, loss = power_texts.describe_office(office, self._write)
            note = _("Alone: {alone}. Largest loss: {loss}.", alone=alone, loss=loss)
            rows.append(Row(name + _STATED, (), note))
        for control, remedy in map(power_texts.describe_waiver, powers.waivers):
            rows.append(Row(control + _STATED, (), remedy, "warning"))
        found = [Section(power_texts.TITLE, (), rows, power_texts.UNSEEN)]
        if powers.losses:
            losses = [loss_texts.describe_loss(loss, self._write) for loss in powers.losses]
            rows = [Row(who + _STATED, (), loss) for who, loss in losses]
            found.append(Section(loss_texts.TITLE, (), rows, loss_texts.NOTE))
        return found

    def _describe_finding(self, number: int, finding: Finding) -> Row:
        is_overdue = finding.is_overdue(self._figures.time)
        note = _(
            "raised {raised}; {owner} to answer by {due}",
            raised=self._format_day(finding.raised),
            owner=_name_role(finding.owner),
            due=self._format_day(finding.due),
        )
        return Row(
            _("Finding {n}, {weight}", n=number, weight=_WEIGHTS[finding.weight]),
            (_("overdue") if is_overdue else _FINDING_STATES[finding.state],),
            note,
            "warning" if is_overdue else "",
        )
