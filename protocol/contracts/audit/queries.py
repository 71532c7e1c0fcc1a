"""Queries of audit."""

from itertools import islice

from protocol.contracts.audit.records import (
    ENGAGEMENTS,
    FINDINGS,
    ID,
    LIMITS,
    REPLIES,
    UNSETTLED,
    Engagement,
    EngagementId,
    Finding,
    FindingId,
    Indicator,
    Letter,
    Limit,
    Reply,
)
from protocol.contracts.members.records import MemberId
from protocol.params import QUERY_ITEMS_MAX
from protocol.vm.context import QueryContext
from protocol.vm.declare import query
from protocol.vm.records import Inline, Record
from protocol.vm.values import After, Page


class EngagementAnswer(Record):
    """An engagement with its number."""

    engagement: EngagementId
    record: Inline[Engagement]


class FindingAnswer(Record):
    """A finding with its number."""

    finding: FindingId
    record: Inline[Finding]


class LimitAnswer(Record):
    """An indicator with its limits."""

    name: Indicator
    record: Inline[Limit]


@query(ID)
def query_engagement(ctx: QueryContext, engagement: EngagementId) -> EngagementAnswer | None:
    """Return an engagement."""
    row = ENGAGEMENTS.get(ctx.view, ENGAGEMENTS.key(engagement))
    return None if row is None else EngagementAnswer(engagement, row)


@query(ID)
def query_engagements(ctx: QueryContext, after: After[EngagementId]) -> Page[EngagementAnswer]:
    """List all engagements, oldest first."""
    page = ENGAGEMENTS.page_rows(ctx.view, after=() if after is None else (after,))
    return tuple([EngagementAnswer(number, row) for (number,), row in page])


@query(ID)
def query_finding(ctx: QueryContext, finding: FindingId) -> FindingAnswer | None:
    """Return a finding."""
    row = FINDINGS.get(ctx.view, FINDINGS.key(finding))
    return None if row is None else FindingAnswer(finding, row)


@query(ID)
def query_findings(ctx: QueryContext, after: After[FindingId]) -> Page[FindingAnswer]:
    """List all findings, oldest first."""
    page = FINDINGS.page_rows(ctx.view, after=() if after is None else (after,))
    return tuple([FindingAnswer(number, row) for (number,), row in page])


@query(ID)
def query_unsettled(ctx: QueryContext, after: After[FindingId]) -> Page[FindingAnswer]:
    """List the open and answered findings, by due date."""
    last = None if after is None else query_finding(ctx, after)
    start = () if last is None else (last.record.due, last.finding)
    walk = islice(FINDINGS.scan_index(ctx.view, UNSETTLED, after=start), QUERY_ITEMS_MAX)
    return tuple([row for row in [query_finding(ctx, number) for _, number in walk] if row is not None])


@query(ID)
def query_replied(
    ctx: QueryContext, engagement: EngagementId, member: MemberId, letter: Letter
) -> Reply | None:
    """Return a member's reply to a balance confirmation request."""
    return REPLIES.get(ctx.view, REPLIES.key(engagement, member, letter))


@query(ID)
def query_limits(ctx: QueryContext) -> Page[LimitAnswer]:
    """List the indicator limits that the members have set."""
    return tuple([LimitAnswer(name, row) for (name,), row in LIMITS.page_rows(ctx.view)])
