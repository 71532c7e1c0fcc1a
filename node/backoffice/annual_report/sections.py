"""The annual report in plain words: its sections, and their rows with last year beside each number."""

from collections.abc import Callable, Iterator, Sequence
from typing import Final, NamedTuple, TypeAlias

from node.backoffice.annual_report.figures import Figures, Sharing, Year
from node.backoffice.disclosure import FEWER
from node.backoffice.risk.indicators import Ratio
from node.common.i18n.message import Bilingual, join_messages, verbatim
from node.common.i18n.percent import PPM, write_percent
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
    (Bilingual("Interest on loans", "贷款利息收入"), (Chart.INTEREST_INCOME,)),
    (Bilingual("Fees", "入社费和手续费"), (Chart.FEE_INCOME,)),
    (Bilingual("Penalties for paying late", "罚息收入"), (Chart.PENALTY_INCOME,)),
    (Bilingual("Lost loans that came back", "收回已核销的贷款"), (Chart.RECOVERIES,)),
)
_OTHER_INCOME: Final = Bilingual("Other income", "其他收入")
_ALL_INCOME: Final = Bilingual("All income", "收入合计")
_COSTS: Final = (
    (Bilingual("Interest to savers and lenders", "付出的利息"), (Chart.INTEREST_COST,)),
    (Bilingual("Running the co-op", "日常开支"), (Chart.EXPENSES,)),
    (Bilingual("Newly set aside for bad loans", "本年提取的贷款损失准备"), (Chart.PROVISIONS,)),
)
_COSTS_WITH_FEW_SAVERS: Final = (
    (
        Bilingual("Interest, and running the co-op", "付出的利息和日常开支"),
        (Chart.INTEREST_COST, Chart.EXPENSES),
    ),
    _COSTS[-1],
)
_ASSETS: Final = (
    (Bilingual("At the bank and in the tills", "银行存款和库存现金"), (Chart.BANK, Chart.CASH)),
    (Bilingual("Lent to members", "社员贷款"), (Chart.LOANS,)),
    (
        Bilingual("Interest still to come in", "还没收到的利息"),
        (Chart.INTEREST_RECEIVABLE, Chart.PENALTIES_RECEIVABLE),
    ),
    (Bilingual("Less: set aside for bad loans", "减：贷款损失准备"), (Chart.LOSS_ALLOWANCE,)),
    (Bilingual("Investments", "对外投资"), (Chart.INVESTMENTS,)),
    (Bilingual("Buildings and equipment", "房屋和设备"), (Chart.EQUIPMENT,)),
)
_DEBTS: Final = (
    (
        Bilingual("Members' balances, savings", "社员的余额和存款"),
        (Chart.FREE_BALANCE, Chart.SAVINGS, Chart.TERM_DEPOSITS, Chart.INTEREST_PAYABLE),
    ),
    (Bilingual("To be paid out to members", "还没付给社员的款"), (Chart.DUE_TO_MEMBERS,)),
    (Bilingual("Tax", "应交税费"), (Chart.TAX_PAYABLE,)),
    (Bilingual("Bills", "应付款"), (Chart.PAYABLES,)),
    (Bilingual("Borrowed from others", "向外借入的钱"), (Chart.BORROWINGS,)),
)
_OWED_TO_MEMBERS: Final = (*_DEBTS[0][1], *_DEBTS[1][1])
_EQUITY: Final = (
    (Bilingual("Members' shares", "股金"), (Chart.SHARE_CAPITAL,)),
    (Bilingual("The reserve", "公积金"), (Chart.RESERVES,)),
    (Bilingual("Funds for a purpose", "专项资金"), (Chart.FUNDS,)),
)
_OUTCOMES: Final[dict[int, Bilingual]] = {
    ProposalState.PASSED: Bilingual("passed, waits", "已通过待执行"),
    ProposalState.EXECUTED: Bilingual("passed", "已通过"),
    ProposalState.REJECTED: Bilingual("rejected", "未通过"),
    ProposalState.NO_QUORUM: Bilingual("too few voted", "投票人数不足"),
    ProposalState.VETOED: Bilingual("stopped by a veto", "被叫停"),
    ProposalState.LAPSED: Bilingual("not carried out", "过期未执行"),
    ProposalState.COUNTING: Bilingual("being counted", "计票中"),
}
_WEIGHTS: Final[dict[int, Bilingual]] = {
    Weight.REMARK: Bilingual("a remark", "建议"),
    Weight.MINOR: Bilingual("minor", "一般问题"),
    Weight.MAJOR: Bilingual("major", "重大问题"),
}
_FINDING_STATES: Final[dict[int, Bilingual]] = {
    FindingState.OPEN: Bilingual("open", "等待答复"),
    FindingState.ANSWERED: Bilingual("answered", "已答复"),
    FindingState.CLOSED: Bilingual("closed", "已了结"),
    FindingState.ACCEPTED: Bilingual("members accept it", "社员表决接受"),
}
_OFFICES: Final = {
    "board": "理事会",
    "treasurer": "财务审批人",
    "registrar": "登记员",
    "credit": "贷款审批小组",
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

    title: Bilingual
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
    ]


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
        return Bilingual("shared by each member's part", "按每位社员的份额分配")
    return Bilingual("at {rate}", "按 {rate} 计", rate=write_percent(line.rate_ppm, PPM, decimals=0))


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
        named: Sequence[tuple[Bilingual, tuple[int, ...]]],
        columns: Sequence[dict[int, int] | None],
        other: Bilingual,
        total: Bilingual,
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
        owed = Bilingual("{sum} of it to members", "其中社员的钱 {sum}", sum=self._write(to_members))
        if to_members and to_members == -_sum_closing(self._year, 2):
            owed = Bilingual("all of it is members' money", "全部是社员的钱")
        undecided = Bilingual("not decided yet", "还没有表决")
        got = Bilingual("together, before tax", "合计，含税") if self._year.sharing else undecided
        earned = (
            Bilingual("a loss", "本年亏损")
            if self._year.result < 0
            else Bilingual("the surplus", "收入减去全部支出")
        )
        members = Bilingual("Members", "正式社员人数")
        is_stated = any(year and year.are_members_stated for year in self._figures.years)
        rows = [
            self._row(Bilingual("Earned after all costs", "本年盈余"), lambda year: year.result, earned),
            self._row(Bilingual("Members got", "分给社员"), _shared(_sum_gross), got),
            self._row(Bilingual("The co-op owes", "本社负债合计"), lambda year: -_sum_closing(year, 2), owed),
            self._row(
                members + _STATED if is_stated else members,
                _format_members,
                Bilingual("active, on the last day", "年末人数"),
            ),
        ]
        return Section(Bilingual("The year in short", "一年概况"), self._years, rows)

    def describe_income(self) -> Section:
        """Income and cost."""
        rows = [
            *self._rows_by_class(
                _INCOME, self._by_year(lambda year: _select_results(year, 4)), _OTHER_INCOME, _ALL_INCOME
            ),
            *self._rows_by_class(
                _COSTS_WITH_FEW_SAVERS if self._figures.basis.has_few_savers else _COSTS,
                self._by_year(lambda year: _select_results(year, 5)),
                Bilingual("Other costs", "其他支出"),
                Bilingual("All costs", "支出合计"),
            ),
            self._row(
                Bilingual("Left over: the surplus", "收入减支出：本年盈余"),
                lambda year: year.result,
                style="total",
            ),
        ]
        loss = Bilingual("A number below zero is a loss.", "负数表示亏损。")
        is_loss = any(year and year.result < 0 for year in self._figures.years)
        return Section(
            Bilingual("What did we earn?", "我们赚了多少？"), self._years, rows, loss if is_loss else ""
        )

    def describe_distribution(self) -> Section:
        """The way of the surplus."""
        title = Bilingual("Who got it?", "盈余分给了谁？")
        text = (
            Bilingual(
                "Your own part is on the members' page, or: coop year",
                "您自己分到多少，请看社员网页，或输入：coop year",
            )
            if self._year.sharing
            else Bilingual(
                "Members have not decided on this year's surplus.", "社员还没有表决本年盈余怎样分配。"
            )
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
            self._row(Bilingual("The surplus", "本年盈余"), lambda year: year.result),
            *self._row_if_any(
                Bilingual("Members' part among the costs", "已列入支出、分给社员的部分"),
                sum_lines(lambda line, sums: sums.gross * line.cost),
            ),
            *self._row_if_any(
                Bilingual("From earlier years and funds", "以前年度结转和动用的专项资金"),
                _shared(lambda one: one.steps.carried),
            ),
            self._row(
                Bilingual("To share out", "可以分配的"),
                _shared(lambda one: one.steps.result + one.steps.carried),
                style="total",
            ),
            *[self._row(name, of_name(name), note) for name, note in (names | notes).items()],
            self._row(Bilingual("Members got in all", "分给社员合计"), _shared(_sum_gross), style="total"),
            *self._row_if_any(
                Bilingual("of it tax, kept back", "其中：代扣的税"),
                sum_lines(lambda _, sums: sums.tax),
                "part",
            ),
            *self._row_if_any(
                Bilingual("of it as new shares", "其中：转为股金"),
                sum_lines(lambda _, sums: sums.kept),
                "part",
            ),
            *self._row_if_any(
                Bilingual("Into the reserve and funds", "提取公积金和专项资金"),
                _shared(lambda one: one.steps.result + one.steps.carried - _sum_gross(one) - one.steps.left),
            ),
            self._row(
                Bilingual("Stays for later years", "留到以后年度"), _shared(lambda one: one.steps.left)
            ),
        ]

    def describe_assets(self) -> Section:
        """The assets."""
        rows = self._rows_by_class(
            _ASSETS,
            self._by_year(
                lambda year: {one: balance for one, balance in year.closing.items() if one // 1_000 == 1}
            ),
            Bilingual("Other things", "其他资产"),
            Bilingual("We own in all", "资产合计"),
        )
        return Section(Bilingual("What do we own?", "本社有多少资产？"), self._years, list(rows))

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
                _DEBTS,
                credited(2),
                Bilingual("Other debts", "其他负债"),
                Bilingual("We owe in all", "负债合计"),
            ),
            *self._rows_by_class(
                _EQUITY,
                credited(3, 4, 5),
                Bilingual("Surplus not yet shared out", "当时还没分配的盈余"),
                Bilingual("Ours, if all debts were paid", "还清负债后剩下的"),
            ),
            self._row(Bilingual("Owned for each 100 owed", "每 100 负债对应的资产"), cover),
        ]
        return Section(
            Bilingual("What do we owe, and what is ours?", "本社欠多少，剩多少？"), self._years, rows
        )

    def describe_arrears(self) -> Section:
        """Late loans beside the allowance."""
        title = Bilingual("Who pays late, and what is set aside?", "逾期多少，准备了多少？")
        if not any(year and year.closing.get(Chart.LOANS) for year in self._figures.years):
            return Section(
                title, (), [], Bilingual("No loan was out at the end of the year.", "年末没有贷款。")
            )

        def part(year: Year) -> str | None:
            bp = (
                None
                if year.stated.late is None
                else Ratio(year.stated.late, year.closing.get(Chart.LOANS, 0)).bp
            )
            return None if bp is None else write_percent(bp)

        rows = [
            self._row(
                Bilingual("Lent to members", "社员贷款"), lambda year: year.closing.get(Chart.LOANS, 0)
            ),
            self._row(
                Bilingual("of it over 30 days late", "其中：逾期 30 天以上") + _STATED,
                lambda year: FEWER if year.stated.is_late_of_few else year.stated.late,
                style="part",
            ),
            *self._row_if_any(Bilingual("as a part of all loans", "占全部贷款") + _STATED, part, "part"),
            self._row(
                Bilingual("Set aside for bad loans", "贷款损失准备"),
                lambda year: -year.closing.get(Chart.LOSS_ALLOWANCE, 0),
            ),
        ]
        few = Bilingual("What fewer than 5 members owe is not told.", "不足 5 位社员的欠款不公布。")
        return Section(title, self._years, rows, few if any(FEWER in row.cells for row in rows) else "")

    def describe_budget(self) -> Section:
        """Planned income, and the lines of the budget."""
        title, planned = (
            Bilingual("What did we plan, and what came?", "计划多少，实际多少？"),
            self._figures.planned_income,
        )
        rows, texts = list[Row](), list[str]()
        if planned:
            rows += self._list_planned_income(planned.amounts)
            day = format_day(planned.day)
            texts.append(
                Bilingual("Planned income was put on record on {day}.", "计划收入于 {day} 登记。", day=day)
            )
        if self._year.budget:
            rows += self._list_budget_lines()
            texts.append(
                Bilingual(
                    "Spending counts for the year of its budget. "
                    "What was given back no longer counts as planned.",
                    "支出计入所属预算的年度。已收回的额度不计入预算。",
                )
            )
        if not rows:
            return Section(title, (), [], Bilingual("The year had no budget.", "本年没有预算。"))
        heads = (Bilingual("planned", "计划"), Bilingual("actual", "实际"), self._years[1])
        return Section(title, heads, rows, join_messages(texts, " ", ""))

    def _list_planned_income(self, planned: dict[int, int]) -> Iterator[Row]:
        columns = [planned, *self._by_year(lambda year: _select_results(year, 4))]
        return self._rows_by_class(_INCOME, columns, _OTHER_INCOME, _ALL_INCOME)

    def _list_budget_lines(self) -> list[Row]:
        year, before = self._figures.years
        earlier = before.budget if before else {}
        spent_earlier = [name for name, (_, spent) in earlier.items() if spent]
        rows = [
            Row(
                Bilingual("Spent on {name}", "支出：{name}", name=name),
                tuple(map(self._write, (*amounts, earlier.get(name, (0, None))[1]))),
            )
            for name, amounts in (dict.fromkeys(spent_earlier, (None, None)) | year.budget).items()
        ]
        planned, spent = map(sum, zip(*year.budget.values(), strict=True))
        spent_before = sum(spent for _, spent in earlier.values()) if earlier else None
        totals = tuple(map(self._write, (planned, spent, spent_before)))
        return [*rows, Row(Bilingual("All spending by budget", "预算支出合计"), totals, style="total")]

    def describe_decisions(self) -> Section:
        """The votes that ended in the year."""
        title, rows = Bilingual("What did we decide?", "我们决定了什么？"), []
        for proposal, tally in self._figures.decisions:
            is_yes_or_no = proposal.kind == ProposalKind.PROGRAM
            votes = (f"{tally.yes:,}", f"{tally.no:,}") if is_yes_or_no else (NOTHING, NOTHING)
            is_counted = not is_yes_or_no and proposal.state == ProposalState.EXECUTED
            outcome = Bilingual("counted", "已计票") if is_counted else _OUTCOMES[proposal.state]
            rows.append(
                Row(proposal.title, votes, verbatim(f"{self._format_day(proposal.ends)} · ") + outcome)
            )
        heads = (Bilingual("yes", "赞成"), Bilingual("no", "反对"))
        return Section(
            title, heads, rows, "" if rows else Bilingual("No vote ended in the year.", "本年没有表决。")
        )

    def describe_findings(self) -> Section:
        """Findings as they stand on the day of the report."""
        objections = self._figures.objections
        rows = [self._describe_finding(*one) for one in self._figures.findings.items()]
        if objections:
            label = Bilingual("Members' objections, all years", "社员对本人账目的异议，历年合计")
            rows.append(Row(label, (f"{len(objections):,}",)))
        if overdue := sum(0 < one.due < self._figures.time for one in objections):
            label = Bilingual("of them not answered in time", "其中：过期未答复")
            rows.append(Row(label, (f"{overdue:,}",), style="warning"))
        none = Bilingual(
            "No finding of an auditor is on record for the year.", "本年没有登记审计员发现的问题。"
        )
        title = Bilingual("What did auditors find, and what was done?", "审计发现了什么，处理得怎样？")
        where = Bilingual(
            "The supervisors can tell you what a finding says.", "问题的具体内容，请向监事会查询。"
        )
        return Section(title, ("",), rows, where if self._figures.findings else none)

    def _describe_finding(self, number: int, finding: Finding) -> Row:
        is_overdue = finding.is_overdue(self._figures.time)
        note = Bilingual(
            "raised {raised}; {owner} to answer by {due}",
            "{raised} 提出，{owner}应在 {due} 前答复",
            raised=self._format_day(finding.raised),
            owner=verbatim(finding.owner, _OFFICES.get(finding.owner, f"{finding.owner} ")),
            due=self._format_day(finding.due),
        )
        return Row(
            Bilingual(
                "Finding {n}, {weight}", "第 {n} 项，{weight}", n=number, weight=_WEIGHTS[finding.weight]
            ),
            (Bilingual("overdue", "过期未答复") if is_overdue else _FINDING_STATES[finding.state],),
            note,
            "warning" if is_overdue else "",
        )
