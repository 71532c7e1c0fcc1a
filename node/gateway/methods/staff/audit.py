"""RPC methods of the screen Audit: findings with their texts, overrides of loan rules, samples, the access
log.
"""

import asyncio
from typing import Annotated, Any, Final

import msgspec

from node.backoffice.audit import sampling
from node.backoffice.audit.access_log import TOKEN_HOLDER, Reading, ReadLog
from node.backoffice.audit.populations import list_population
from node.backoffice.risk.day_balances import NoJournal
from node.client.json_values import from_hex
from node.common.i18n.message import _
from node.common.journal.model import Days
from node.common.rpc_errors import RpcFailure
from node.gateway.directory_access import find_text
from node.gateway.dispatch import Method, NoParams
from node.gateway.method_access import ANY_OFFICE, Access, Log
from node.gateway.methods import audit_findings, readers
from node.gateway.methods.books import Day, parse_day
from node.gateway.methods.directory import Digest
from node.gateway.methods.param_types import Number, Params
from node.gateway.methods.staff.long_reports import REPORT_ERRORS, TICKET_TEXT, TicketParams, await_report
from node.gateway.permissions import engagements
from node.gateway.permissions.office_reads import log_reading
from node.gateway.permissions.offices import SUPERVISORS
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.contracts.audit.records import FINDINGS
from protocol.contracts.lending.overrides import OVERRIDDEN, REASONS
from protocol.contracts.lending.product_records import get_product
from protocol.contracts.lending.records import get_loan

LOG_PAGE_ROWS_MAX: Final = 10_000
LOG_MEMBERS_SHOWN: Final = 3


class OverridesParams(Params):
    """The days on which the reasons were given."""

    from_day: Day
    to_day: Day


class SampleParams(TicketParams, kw_only=True):
    """An engagement, and a secret that is on record for it."""

    engagement: Number
    secret: Digest


class AccessParams(Params):
    """A day, optionally one member, and which entries."""

    day: Day
    member: Number | None = None
    skip: Annotated[int, msgspec.Meta(ge=0, lt=1 << 31)] = 0
    limit: Annotated[int, msgspec.Meta(ge=1, le=LOG_PAGE_ROWS_MAX)] = 50


class FindingWithTexts(Form):
    """A finding. A text is null unless this node can read it, and the caller is among its readers."""

    finding: audit_findings.FindingForm
    text: str | None
    answer: str | None


class OverrideReason(Form):
    """The reason of one committee member; `text` is null if the directory does not have it."""

    by: str
    day: int
    text: str | None


class Override(Form):
    """A loan that was approved against some `rules` of its product."""

    loan: int
    member: int
    product: str
    asset: int
    principal: str
    rules: list[str]
    reasons: list[OverrideReason]


class SampleRow(Form):
    """A row that was drawn; `hits` is above 1 for an amount of several steps."""

    row: int
    member: int
    amount: str
    hits: int


class SampleResult(Form):
    """The rows that were drawn out of a `population` with a `total`."""

    population: int
    total: str
    rows: list[SampleRow]


class DrawnSample(Form):
    """A sample, or null while it is being drawn."""

    ticket: int
    sample: SampleResult | None


class AccessEntry(Form):
    """One call, with the first of the `count` members whom it showed. `engagement` is 0 for an officer.

    `isToken` says that the reader was a program with the gateway token, which has no account.
    """

    time: int
    reader: str
    engagement: int
    method: str
    members: list[int]
    count: int
    is_token: bool


class AccessPage(Form):
    """Some of a day's `total` entries at this node, newest first."""

    items: list[AccessEntry]
    total: int


async def list_findings(call: Call, params: NoParams) -> list[FindingWithTexts]:
    """List the findings that concern the caller, newest first. The board sees others' without their texts."""
    proof = call.caller.proof
    with call.view() as view:
        rows = [(FINDINGS.parts(key)[0], row) for key, row in FINDINGS.scan(view)]
        sees_all = proof is None or audit_findings.sees_all(call, view, proof.address)
    found = []
    for number, row in reversed(rows):
        with call.view() as view:
            is_reader = proof is None or audit_findings.reads_words(call, view, row, proof.address)
        if is_reader or sees_all:
            text, answer = (
                audit_findings.find_words(call, number, digest) if is_reader else None
                for digest in (row.text, row.answer)
            )
            found.append(FindingWithTexts(audit_findings.write_finding(call, number, row), text, answer))
        await call.work.turn()
    return found


async def list_overrides(call: Call, params: OverridesParams) -> list[Override]:
    """List the loans whose approval overrode a rule, with the reasons that were given in some days."""
    days, items = Days.between(parse_day(params.from_day), parse_day(params.to_day)), []
    with call.view() as view:
        rows = [(OVERRIDDEN.parts(key)[0], row.rules) for key, row in OVERRIDDEN.scan(view)]
    for number, rules in reversed(rows):
        with call.view() as view:
            reasons = [(REASONS.parts(key)[1], row) for key, row in REASONS.scan(view, number)]
            loan = get_loan(view, number)
            product = get_product(view, loan.product)
        if told := [
            OverrideReason(call.name(by), row.day, find_text(call, row.reason))
            for by, row in reasons
            if (days.first or 0) <= row.day <= (days.last or 0)
        ]:
            named = {"product": product.name, "asset": product.asset, "rules": list(rules)}
            items.append(Override.of(loan, loan=number, reasons=told, **named))
        await call.work.turn()
    await log_reading(call, "staff_listOverrides", [one.member for one in items], is_repeated=True)
    return items


async def draw_sample(call: Call, params: SampleParams) -> DrawnSample:
    """Draw the sample that a secret determines, as `coopd audit sample` does."""
    secret = from_hex(params.secret)
    with call.view() as view:
        document, __ = sampling.find_recorded(view, secret) or (0, None)
    seeds = await readers.list_seeds(call, readers.SeedsParams(params.engagement))
    found = next((one for one in seeds if one.document == document), None)
    if found is None or found.height is None or found.next_block is None:
        why = _("no such secret is recorded on the ledger.")
        if found is not None:
            why = _(
                "this node does not have the block that follows the one in which the secret was recorded."
            )
        raise RpcFailure("report.refused", detail=why.without_stop())
    draw, seed = sampling.Draw.read(found.kind), sampling.compute_seed(secret, from_hex(found.next_block))
    assert draw is not None, "only seeds are listed"
    moment = readers.find_population_moment(call, draw.day, found.height)

    def make() -> SampleResult:
        try:
            rows = {one.row: one for one in list_population(call.store, draw.of, params.asset, moment).rows}
        except NoJournal:
            raise RpcFailure("reader.unknown_day", day=draw.day) from None
        amounts = {number: one.amount for number, one in rows.items()}
        hits, __ = sampling.draw_rows(seed, amounts, draw)
        drawn = [SampleRow.of(rows[number], hits=count) for number, count in hits.items()]
        return SampleResult(len(rows), str(sum(amounts.values())), drawn)

    ticket, sample = await await_report(call, params, ("sample", seed, draw), make)
    if sample is not None:
        await log_reading(call, "staff_drawSample", [one.member for one in sample.rows])
    return DrawnSample(ticket, sample)


async def list_access(call: Call, params: AccessParams) -> AccessPage:
    """List what officers and auditors have read at this node on a day."""
    day = parse_day(params.day).isoformat()
    try:
        readings = await asyncio.to_thread(_read_log, call.service.read_log, day, params.member)
    except OSError as failure:
        raise RpcFailure("reader.no_log") from failure
    page = readings[params.skip : params.skip + params.limit]
    items = [
        AccessEntry.of(
            one,
            members=list(one.members[:LOG_MEMBERS_SHOWN]),
            count=len(one.members),
            is_token=one.reader == call.name(TOKEN_HOLDER),
        )
        for one in page
    ]
    return AccessPage(items, len(readings))


def _read_log(log: ReadLog, day: str, member: int | None) -> list[Reading]:
    readings = log.walk(day) if log.find_file(day).exists() else ()
    return [one for one in readings if member is None or member in one.members][::-1]


METHODS: tuple[Method[Any], ...] = (
    Method(
        "staff_listFindings",
        NoParams,
        list[FindingWithTexts],
        "The findings that concern an officer or an auditor, with their texts.",
        list_findings,
        ("reader.no_log",),
        access=Access(offices=(ANY_OFFICE,), log=Log.NEVER),
    ),
    Method(
        "staff_listOverrides",
        OverridesParams,
        list[Override],
        "The loans that were approved against a rule, with the reasons.",
        list_overrides,
        ("reader.no_log",),
        access=Access(offices=(SUPERVISORS,), auditor=engagements.OVERRIDES),
    ),
    Method(
        "staff_drawSample",
        SampleParams,
        DrawnSample,
        "The audit sample that a recorded secret determines.",
        draw_sample,
        (*REPORT_ERRORS, "audit.no_engagement", "reader.unknown_day", "reader.no_log"),
        access=Access(offices=(SUPERVISORS,), auditor=engagements.SAMPLE),
        param_texts={**TICKET_TEXT, "secret": "32 bytes as 0x-hex, whose hash the auditor has recorded"},
    ),
    Method(
        "staff_listAccess",
        AccessParams,
        AccessPage,
        "A day of this node's access log.",
        list_access,
        ("reader.no_log",),
        access=Access(offices=(SUPERVISORS,), auditor=engagements.ACCESS_LOG),
        param_texts={
            "member": "only the entries that name this member",
            "skip": "how many entries to leave out",
            "limit": "most entries in the answer",
        },
    ),
)
