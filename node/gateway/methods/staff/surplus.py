"""The RPC method that tries a distribution plan before the board submits it, as `coopd year preview` does."""

from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from typing import Any

import msgspec

from node.backoffice.risk.descriptions import MEANINGS
from node.backoffice.surplus.preview import Trial, choose_examples, describe_refusal, try_terms
from node.client.json_values import kind_value
from node.common.amounts import format_amount
from node.common.i18n.message import Translator
from node.gateway.dispatch import Method
from node.gateway.method_access import Access
from node.gateway.methods.staff.long_reports import (
    REPORT_ERRORS,
    TICKET_TEXT,
    TicketParams,
    await_report,
    open_books,
)
from node.gateway.permissions.office_reads import log_reading
from node.gateway.permissions.offices import ACCOUNTING
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.contracts.assets.records import get_asset
from protocol.contracts.surplus.records import Terms
from protocol.errors import CallFailed
from protocol.vm.records import from_value, shape_of


class PlanPreviewParams(TicketParams, kw_only=True):
    """The arguments of `surplus.plan`, as the query `surplus_plan` writes them."""

    year: int
    lines: list[dict[str, Any]]
    funds: list[dict[str, Any]] = msgspec.field(default_factory=list)


class PreviewSums(Form):
    """What all members, or one `member`, would get in the line of a name."""

    name: str
    member: int | None
    rows: int
    gross: str
    tax: str
    kept: str
    paid: str


class PreviewBreach(Form):
    """A prudential limit that holds today, and that paying the plan would breach."""

    meaning: str
    limit_bp: int
    now_bp: int | None
    then_bp: int | None


class PlanOutcome(Form):
    """What a plan would give, and where the year's `result` and what was `carried` forward would go."""

    lines: list[PreviewSums]
    examples: list[PreviewSums]
    result: str
    carried: str
    reserves: str
    funds: str
    left: str
    breaches: list[PreviewBreach]
    notes: list[str]


class PlanRefusal(Form):
    """Why the rules refuse a plan. `line` counts from 0, and is null if no single line is at fault."""

    line: int | None
    what: str
    why: str


class PlanPreview(Form):
    """What a plan would give, or why it is refused; both are null while it is being calculated."""

    ticket: int
    outcome: PlanOutcome | None
    refusal: PlanRefusal | None


class _Refused(Exception):
    def __init__(self, failed: CallFailed, line: int | None) -> None:
        super().__init__(failed.code)
        self.failed, self.line = failed, line


@contextmanager
def _refusing(line: int | None) -> Iterator[None]:
    try:
        yield
    except CallFailed as failed:
        raise _Refused(failed, line) from None


async def preview_plan(call: Call, params: PlanPreviewParams) -> PlanPreview:
    """Calculate every member's part of a plan, and check the rules."""
    given = {"asset": params.asset, "year": params.year, "lines": params.lines, "funds": params.funds}
    terms, tr = (
        from_value(Terms, kind_value(shape_of(Terms).kind, given, call.facts.hrp, "plan")),
        Translator(call.language),
    )
    with open_books(call, params.asset) as books:
        money = partial(format_amount, decimals=get_asset(books.view, params.asset).decimals)

    def calculate() -> PlanOutcome | PlanRefusal:
        try:
            return _write_outcome(try_terms(call.store, terms, money, _refusing), tr)
        except _Refused as refused:
            said = describe_refusal(refused.failed, money, call.language)
            return PlanRefusal(refused.line, tr(said.what), tr(said.why))

    ticket, made = await await_report(call, params, terms, calculate)
    if not isinstance(made, PlanOutcome):
        return PlanPreview(ticket, None, made)
    await log_reading(call, "staff_previewPlan", [one.member for one in made.examples if one.member])
    return PlanPreview(ticket, made, None)


def _write_outcome(trial: Trial, tr: Translator) -> PlanOutcome:
    lines, chosen = trial.terms.lines, choose_examples(trial.payout)
    sums = zip(lines, trial.payout.summary.sums, strict=True)
    return PlanOutcome.of(
        trial.steps,
        lines=[PreviewSums.of(one, name=line.name, member=None) for line, one in sums],
        examples=[
            PreviewSums.of(row, name=lines[row.line - 1].name, rows=1)
            for row in trial.payout.rows
            if row.member in chosen
        ],
        reserves=sum(share.amount for share in trial.steps.reserves),
        breaches=[PreviewBreach.of(one, meaning=tr(MEANINGS[one.name])) for one in trial.crossed],
        notes=[tr(note) for note in trial.notes],
    )


METHODS: tuple[Method[Any], ...] = (
    Method(
        "staff_previewPlan",
        PlanPreviewParams,
        PlanPreview,
        "What a distribution plan would give, or why the rules refuse it.",
        preview_plan,
        (*REPORT_ERRORS, "reader.no_log"),
        access=Access(offices=ACCOUNTING),
        param_texts={
            **TICKET_TEXT,
            "year": "the newest closed business year",
            "lines": "what members get, each line by one measure",
            "funds": "what funds get",
        },
    ),
)
