"""The report of a compared day, for people and as JSON."""

import shlex
from datetime import date
from pathlib import Path
from typing import Any, Final, NamedTuple

import msgspec

from node.backoffice.importer.parsing.findings import Finding, Question, list_some, printable
from node.backoffice.importer.reconcile.balances import Item
from node.backoffice.importer.reconcile.differences import Difference, Holder, Total
from node.backoffice.importer.reconcile.exit_criteria import (
    CLEAN_DAYS_NEEDED,
    DAYS_NEEDED,
    DaySummary,
    Line,
    Verdict,
)
from node.common.amounts import format_amount
from node.common.i18n.message import Bilingual, join_messages, verbatim
from node.common.i18n.translation import translate

SHOWN_LINES_MAX: Final = 200
"""Of differences, and of faults, in the text; JSON has all."""

_ITEMS: Final = {
    Item.SHARES: Bilingual("shares", "股金"),
    Item.SAVINGS: Bilingual("savings", "存款"),
    Item.FREE: Bilingual("current account", "可用余额"),
    Item.PRINCIPAL: Bilingual("loan principal", "贷款本金"),
    Item.INTEREST: Bilingual("interest due", "到期利息"),
    Item.PENALTIES: Bilingual("penalties", "罚息"),
    Item.ADVANCE: Bilingual("paid in advance", "预还款"),
    Item.CHARGED_OFF: Bilingual("charged off", "已核销"),
    Item.CASH: Bilingual("cash", "库存现金"),
    Item.BANK: Bilingual("bank", "银行存款"),
}


class Report(NamedTuple):
    """A compared day within its parallel run.

    Args:
        number: its place among the compared days, from 1.
        faults: problems and questions of the export.
        credited_early: savings products that the old system has credited a day ahead of the chain.
        verdict: on all compared days, also later ones.
    """

    number: int
    summary: DaySummary
    lines: list[Line]
    faults: list[Finding]
    has_cash: bool
    credited_early: list[str]
    is_repeated: bool
    is_over: bool
    skipped: list[date]
    verdict: Verdict
    decimals: int
    csv_file: str


def write_json(report: Report, language: str) -> dict[str, Any]:
    """Return the report as plain values; amounts are minor units."""
    summary, verdict = report.summary, report.verdict
    return {
        "day": summary.day,
        "dayNumber": report.number,
        "clean": summary.is_clean,
        "open": summary.open,
        "repeated": report.is_repeated,
        "dayIsOver": report.is_over,
        "differences": [
            {
                **msgspec.structs.asdict(difference),
                "amount": difference.amount,
                "since": since,
                "accepted": acceptance and {"by": acceptance.by, "reason": acceptance.reason},
            }
            for difference, since, acceptance in report.lines
        ],
        "totals": summary.totals,
        "cashCompared": report.has_cash,
        "creditedEarly": report.credited_early,
        "faults": [
            {"code": one.code, **one.place._asdict(), "text": translate(one.text, language)}
            for one in report.faults
        ],
        "skipped": report.skipped,
        "ready": verdict.is_ready,
        "missing": {
            "days": verdict.days,
            "cleanDays": verdict.clean_days,
            "monthEnd": verdict.month_end,
            "crediting": verdict.crediting,
        },
        "file": report.csv_file,
    }


def list_rows(report: Report) -> list[list[Bilingual]]:
    """List the differences that are shown, open ones first, as cells."""
    rows = []
    for line in sorted(report.lines, key=lambda line: line.acceptance is not None)[:SHOWN_LINES_MAX]:
        one = line.difference
        old, chain = (
            "-" if side is None else format_amount(side, report.decimals) for side in (one.old, one.chain)
        )
        history = Bilingual("since {day}", "自 {day} 起", day=line.since)
        if line.acceptance is not None:
            by, reason = line.acceptance.by, line.acceptance.reason
            history = Bilingual("accepted by {by}: {reason}", "{by} 已认可：{reason}", by=by, reason=reason)
        rows.append(
            [
                verbatim(printable(one.number)),
                verbatim(printable(one.product)) if one.product else _ITEMS[one.item],
                *(Bilingual("retired", "旧账"), verbatim(old), Bilingual("chain", "新账"), verbatim(chain)),
                join_messages((_describe_difference(one, report.decimals), history), "; ", "；"),
            ]
        )
    return rows


def describe_head(report: Report) -> Bilingual:
    """Return the first line."""
    summary = report.summary
    head = Bilingual(
        "Day {number} of {days}, {day}: ",
        "第 {number} 天（共需 {days} 天），{day}：",
        number=report.number,
        days=DAYS_NEEDED,
        day=summary.day,
    )
    if not report.lines:
        return head + Bilingual("no differences", "没有差异")
    head += Bilingual(
        "differences: {count:,}, open: {open:,}",
        "{count:,} 处差异，{open:,} 处未解决",
        count=len(report.lines),
        open=summary.open,
    )
    if summary.open_since not in (None, summary.day):
        head += Bilingual(", the oldest since {day}", "，最早的自 {day} 起", day=summary.open_since)
    return head


def list_remarks(report: Report, export: Path) -> list[Bilingual]:
    """List what follows the differences: totals, what was not compared, and the verdict."""
    said = []
    if (more := len(report.lines) - SHOWN_LINES_MAX) > 0:
        said.append(
            Bilingual(
                "  and {more:,} more; --json lists all", "  另有 {more:,} 处；加 --json 可列出全部", more=more
            )
        )
    totals = [_describe_total(item, total, report.decimals) for item, total in report.summary.totals.items()]
    said.append(Bilingual("  Totals: {totals}", "  合计：{totals}", totals=join_messages(totals, "; ", "；")))
    if any(
        None in (line.difference.old, line.difference.chain) and line.difference.holder is Holder.MEMBER
        for line in report.lines
    ):
        said.append(
            Bilingual(
                "If a new member has two numbers, pair them: --same OLD=NEW",
                "新社员两边编号不同的，请配对：--same 旧编号=新编号",
            )
        )
    if not report.has_cash:
        said.append(
            Bilingual(
                "Cash was not reconciled: the export has no trial balance.",
                "没有核对现金：导出文件中没有科目余额表。",
            )
        )
    said += _list_faults(report, export)
    if report.credited_early:
        said.append(
            Bilingual(
                "Includes the interest that the chain will credit tomorrow: {products}",
                "已计入新账明天才入账的利息：{products}",
                products=list_some(report.credited_early),
            )
        )
    if report.is_repeated:
        said.append(
            Bilingual(
                "This replaces the earlier reconciliation of this day.", "本次结果已替换这一天先前的结果。"
            )
        )
    if not report.is_over:
        said.append(
            Bilingual(
                "The day is not over: reconcile again if further entries are posted.",
                "这一天还没有结束：如果还有入账，请再核对一次。",
            )
        )
    if report.skipped:
        said.append(
            Bilingual(
                "Not reconciled, and not counted: {days}",
                "没有核对、不计天数：{days}",
                days=list_some(report.skipped),
            )
        )
    said.append(_describe_verdict(report.verdict))
    return [*said, Bilingual("For the board: {file}", "供理事会查看：{file}", file=report.csv_file)]


def _list_faults(report: Report, export: Path) -> list[Bilingual]:
    said = []
    if report.faults:
        said.append(
            Bilingual(
                "The export has errors, so the day does not count as clean. The readable part was "
                "reconciled.",
                "导出文件本身有问题。能读出的部分已经核对；这一天不算账目相符。",
            )
        )
        said += [verbatim("  ") + one.describe() for one in report.faults[:SHOWN_LINES_MAX]]
    if any(isinstance(one, Question) for one in report.faults):
        command = f"coopd books answer {shlex.quote(str(export))} --cut-over {report.summary.day}"
        said.append(
            Bilingual(
                "Answer the questions about the export: {command}",
                "请回答其中的问题：{command}",
                command=command,
            )
        )
    return said


def _describe_difference(one: Difference, decimals: int) -> Bilingual:
    if one.chain is None:
        return Bilingual("only in the export", "只在旧账中")
    if one.old is None:
        return Bilingual("only on the chain", "只在新账中")
    return _describe_gap(one.amount, decimals)


def _describe_gap(lacking: int, decimals: int) -> Bilingual:
    amount = format_amount(abs(lacking), decimals)
    if lacking > 0:
        return Bilingual("{amount} less on the chain", "新账少 {amount}", amount=amount)
    return Bilingual("{amount} more on the chain", "新账多 {amount}", amount=amount)


def _describe_total(item: Item, total: Total, decimals: int) -> Bilingual:
    gap = (
        _describe_gap(total.old - total.chain, decimals)
        if total.old != total.chain
        else Bilingual("equal", "相符")
    )
    return join_messages((_ITEMS[item], gap), " ", " ")


def _describe_verdict(verdict: Verdict) -> Bilingual:
    if verdict.is_ready:
        return Bilingual(
            "The previous system can be retired: {days} days have been reconciled, the last {clean} with no "
            "open differences.",
            "可以停用旧系统：已核对满 {days} 天，最近 {clean} 天没有未解决的差异。",
            days=DAYS_NEEDED,
            clean=CLEAN_DAYS_NEEDED,
        )
    missing = (
        Bilingual("days to reconcile: {count}", "再核对 {count} 天", count=verdict.days),
        Bilingual("consecutive clean days: {count}", "再连续 {count} 天账目相符", count=verdict.clean_days),
        Bilingual("a day after the month end on {day}", "跨过 {day} 的月末", day=verdict.month_end),
        Bilingual("the crediting of interest on {day}", "经过 {day} 的利息入账", day=verdict.crediting),
    )
    listed = join_messages([text for text, value in zip(missing, verdict, strict=True) if value], "; ", "；")
    return Bilingual(
        "Keep the previous system running. Still required: {listed}.",
        "请继续使用旧系统。还须：{listed}。",
        listed=listed,
    )
