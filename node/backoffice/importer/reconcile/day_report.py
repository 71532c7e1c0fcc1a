"""The report of a compared day, for people and as JSON."""

import shlex
from datetime import date
from pathlib import Path
from typing import Any, Final, NamedTuple

import msgspec

from node.backoffice.importer.parsing.findings import Finding, Question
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
from node.common.i18n.message import Message, _, join_messages, verbatim
from node.common.i18n.translation import translate
from node.common.spreadsheets.cell_refs import list_some, printable

SHOWN_LINES_MAX: Final = 200
"""Of differences, and of faults, in the text; JSON has all."""

_ITEMS: Final = {
    Item.SHARES: _("shares"),
    Item.SAVINGS: _("savings"),
    Item.FREE: _("current account"),
    Item.PRINCIPAL: _("loan principal"),
    Item.INTEREST: _("interest due"),
    Item.PENALTIES: _("penalties"),
    Item.ADVANCE: _("paid in advance"),
    Item.CHARGED_OFF: _("charged off"),
    Item.CASH: _("cash"),
    Item.BANK: _("bank"),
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


def list_rows(report: Report) -> list[list[Message]]:
    """List the differences that are shown, open ones first, as cells."""
    rows = []
    for line in sorted(report.lines, key=lambda line: line.acceptance is not None)[:SHOWN_LINES_MAX]:
        one = line.difference
        old, chain = (
            "-" if side is None else format_amount(side, report.decimals) for side in (one.old, one.chain)
        )
        history = _("since {day}", day=line.since)
        if line.acceptance is not None:
            by, reason = line.acceptance.by, line.acceptance.reason
            history = _("accepted by {by}: {reason}", by=by, reason=reason)
        rows.append(
            [
                verbatim(printable(one.number)),
                verbatim(printable(one.product)) if one.product else _ITEMS[one.item],
                *(_("old", "the previous system"), verbatim(old), _("chain"), verbatim(chain)),
                join_messages((_describe_difference(one, report.decimals), history), _("; ", "separator")),
            ]
        )
    return rows


def describe_head(report: Report) -> Message:
    """Return the first line."""
    summary = report.summary
    head = _("Day {number} of {days}, {day}: ", number=report.number, days=DAYS_NEEDED, day=summary.day)
    if not report.lines:
        return head + _("no differences")
    head += _("differences: {count:,}, open: {open:,}", count=len(report.lines), open=summary.open)
    if summary.open_since not in (None, summary.day):
        head += _(", the oldest since {day}", day=summary.open_since)
    return head


def list_remarks(report: Report, export: Path) -> list[Message]:
    """List what follows the differences: totals, what was not compared, and the verdict."""
    said = []
    if (more := len(report.lines) - SHOWN_LINES_MAX) > 0:
        said.append(_("  and {more:,} more; --json lists all", more=more))
    totals = [_describe_total(item, total, report.decimals) for item, total in report.summary.totals.items()]
    said.append(_("  Totals: {totals}", totals=join_messages(totals, _("; ", "separator"))))
    if any(
        None in (line.difference.old, line.difference.chain) and line.difference.holder is Holder.MEMBER
        for line in report.lines
    ):
        said.append(_("If a new member has two numbers, pair them: --same OLD=NEW"))
    if not report.has_cash:
        said.append(_("Cash was not reconciled: the export has no trial balance."))
    said += _list_faults(report, export)
    if report.credited_early:
        said.append(
            _(
                "Includes the interest that the chain will credit tomorrow: {products}",
                products=list_some(report.credited_early),
            )
        )
    if report.is_repeated:
        said.append(_("This replaces the earlier reconciliation of this day."))
    if not report.is_over:
        said.append(_("The day is not over: reconcile again if further entries are posted."))
    if report.skipped:
        said.append(_("Not reconciled, and not counted: {days}", days=list_some(report.skipped)))
    said.append(_describe_verdict(report.verdict))
    return [*said, _("For the board: {file}", file=report.csv_file)]


def _list_faults(report: Report, export: Path) -> list[Message]:
    said = []
    if report.faults:
        said.append(
            _("The export has errors, so the day does not count as clean. The readable part was reconciled.")
        )
        said += [verbatim("  ") + one.describe() for one in report.faults[:SHOWN_LINES_MAX]]
    if any(isinstance(one, Question) for one in report.faults):
        command = f"coopd import resolve {shlex.quote(str(export))} --cut-over {report.summary.day}"
        said.append(_("Answer the questions about the export: {command}", command=command))
    return said


def _describe_difference(one: Difference, decimals: int) -> Message:
    if one.chain is None:
        return _("only in the export")
    if one.old is None:
        return _("only on the chain")
    return _describe_gap(one.amount, decimals)


def _describe_gap(lacking: int, decimals: int) -> Message:
    amount = format_amount(abs(lacking), decimals)
    if lacking > 0:
        return _("{amount} less on the chain", amount=amount)
    return _("{amount} more on the chain", amount=amount)


def _describe_total(item: Item, total: Total, decimals: int) -> Message:
    gap = _describe_gap(total.old - total.chain, decimals) if total.old != total.chain else _("equal")
    return join_messages((_ITEMS[item], gap), " ")


def _describe_verdict(verdict: Verdict) -> Message:
    if verdict.is_ready:
        return _(
            "The previous system can be retired: {days} days have been reconciled, the last {clean} with no "
            "open differences.",
            days=DAYS_NEEDED,
            clean=CLEAN_DAYS_NEEDED,
        )
    missing = (
        _("days to reconcile: {count}", count=verdict.days),
        _("consecutive clean days: {count}", count=verdict.clean_days),
        _("a day after the month end on {day}", day=verdict.month_end),
        _("the crediting of interest on {day}", day=verdict.crediting),
    )
    listed = join_messages(
        [text for text, value in zip(missing, verdict, strict=True) if value], _("; ", "separator")
    )
    return _("Keep the previous system running. Still required: {listed}.", listed=listed)
