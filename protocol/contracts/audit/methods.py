"""Methods of audit, and their events."""

from typing import Annotated

from protocol.contracts import auth
from protocol.contracts.audit.errors import AuditError
from protocol.contracts.audit.readers import find_other_office, is_on_board, list_holding
from protocol.contracts.audit.records import (
    ANSWER_SECONDS,
    COUNTER,
    ENGAGEMENT_SECONDS_MAX,
    ENGAGEMENTS,
    FINDINGS,
    ID,
    INDICATORS,
    LIMITS,
    NO_TEXT,
    OBJECTIONS,
    REPLIES,
    SUPERVISORS,
    Engagement,
    EngagementId,
    EngagementOrNone,
    Finding,
    FindingId,
    FindingState,
    Indicator,
    Letter,
    Limit,
    Objection,
    Reply,
    State,
    Terms,
    Weight,
    WeightOfFinding,
    Words,
)
from protocol.contracts.members.records import ROLES, find_by_account
from protocol.contracts.treasury.records import TREASURER
from protocol.errors import Code
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import GOV, Owner, Role, Signed
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.records import Inline, replace
from protocol.vm.values import Time, Uint32


@event(ID, 1, zh="已委托{reader}查账（{engagement}）")
class Engaged(EventRecord):
    """Somebody may read from now on."""

    engagement: EngagementId
    reader: Address


@event(ID, 2, zh="{engagement}已结束")
class Ended(EventRecord):
    """An engagement was ended early."""

    engagement: EngagementId
    reader: Address


@event(ID, 3, zh="{finding}须由{owner}在{due}前答复")
class Raised(EventRecord):
    """A finding waits for its owner."""

    finding: FindingId
    owner: auth.RoleName
    due: Time


@event(ID, 4, zh="{finding}：{state}")
class Moved(EventRecord):
    """A finding is in another state."""

    finding: FindingId
    state: State
    text: Annotated[Words, "of an answer"]


@event(ID, 5, zh="已修改指标{name}的预警限度")
class LimitSet(EventRecord):
    """An indicator has other limits."""

    name: Indicator


# --- engagements


@method(ID, 1, GOV, Role(SUPERVISORS), gas=60, zh="委托{reader}查阅{first_day}至{last_day}的账目")
def engage(ctx: Context, terms: Inline[Terms]) -> EngagementId:
    """Give an auditor temporary access to part of the books for a period; returns the engagement."""
    view, now = ctx.view, int(ctx.environment.time)
    _check_not_board(ctx)
    if terms.first_day > terms.last_day:
        fail(AuditError.TERMS, "audit.first_day", terms.last_day, terms.first_day)
    _check_ahead(now, terms.until, "audit.until")
    if not auth.is_open(view, terms.reader):
        fail(Code.NO_ACCOUNT, "audit.reader", None, terms.reader)
    office = find_other_office(ctx.registry, view, terms.reader)
    if office is not None:
        fail(AuditError.HOLDS_OFFICE, "audit.reader_office", None, office)
    number = COUNTER.count_up(view, "engagements")
    ENGAGEMENTS.put(view, ENGAGEMENTS.key(number), Engagement(terms, began=now))
    ctx.emit(Engaged(number, terms.reader))
    return number


@method(ID, 2, GOV, Signed(), gas=40, pause_seconds_max=0, zh="结束{engagement}")
def end(ctx: Context, engagement: EngagementId) -> bool:
    """End an engagement, as a supervisor or as its auditor."""
    row = _get_holding(ctx, engagement)
    if ctx.environment.system != GOV.name and (ctx.grant or ctx.actor != row.terms.reader):
        if not _acts_as(ctx, SUPERVISORS):
            fail(Code.ROLE, "audit.end", SUPERVISORS, ctx.actor)
        _check_not_board(ctx)
    ENGAGEMENTS.put(ctx.view, ENGAGEMENTS.key(engagement), replace(row, ended=ctx.environment.time))
    ctx.emit(Ended(engagement, row.terms.reader))
    return True


def _check_not_board(ctx: Context) -> None:
    by_vote = ctx.environment.system == GOV.name
    if not by_vote and ctx.actor is not None and is_on_board(ctx.registry, ctx.view, ctx.actor):
        fail(AuditError.BOARD, "audit.not_the_board", None, ctx.actor)


def _check_ahead(now: int, time: int, rule: str) -> None:
    if time <= now:
        fail(AuditError.TERMS, rule, now + 1, time)
    if time > now + ENGAGEMENT_SECONDS_MAX:
        fail(AuditError.TERMS, rule, now + ENGAGEMENT_SECONDS_MAX, time)


def _acts_as(ctx: Context, role: str) -> bool:
    """Return whether the actor uses an office of its own: no grant hands one on."""
    actor = ctx.actor
    return (
        actor is not None and not ctx.grant and auth.has_role(ctx.view, actor, role, ctx.environment.waited)
    )


def _get_holding(ctx: Context, number: int) -> Engagement:
    row = ENGAGEMENTS.need(
        ctx.view, ENGAGEMENTS.key(number), AuditError.NO_ENGAGEMENT, "audit.engagement", number
    )
    if not row.holds_at(ctx.environment.time):
        fail(AuditError.ENDED, "audit.holds", None, row.ended or row.terms.until)
    return row


def _list_engagements(ctx: Context, reader: Address) -> list[int]:
    """List the engagements by which the actor reads now: no grant hands one on."""
    holding = [] if ctx.grant else list_holding(ctx.registry, ctx.view, reader, ctx.environment.time)
    return [number for number, _ in holding]


# --- findings


@method(ID, 3, Owner("from"), gas=60, pause_seconds_max=0, zh="提出{weight}，由{owner}答复")
def raise_(
    ctx: Context,
    from_: Address,
    engagement: EngagementOrNone,
    weight: WeightOfFinding,
    owner: Annotated[auth.RoleName, "the office that must answer; for a member: treasurer"],
    due: Annotated[Time, "last second for the answer; 0, as a member must say: in 14 days"],
    text: Words,
) -> FindingId:
    """Record a finding, with who must respond and by when; returns the finding."""
    view, now = ctx.view, int(ctx.environment.time)
    if engagement:
        _get_holding(ctx, engagement)
        if engagement not in _list_engagements(ctx, from_):
            fail(AuditError.NOT_READER, "audit.reader", None, from_)
        if owner != TREASURER and ROLES.get(view, ROLES.key(owner)) is None:
            fail(AuditError.TERMS, "audit.owner", None, owner)
    else:
        _get_member(ctx, from_)
        if owner != TREASURER:
            fail(AuditError.TERMS, "audit.owner", TREASURER, owner)
        if due:
            fail(AuditError.TERMS, "audit.due", 0, due)
    due = due or now + ANSWER_SECONDS
    _check_ahead(now, due, "audit.due")
    return _add(ctx, Finding(engagement, from_, raised=now, weight=weight, owner=owner, due=due, text=text))


@method(ID, 4, Owner("from"), gas=40, zh="答复{finding}")
def answer(ctx: Context, from_: Address, finding: FindingId, text: Words) -> bool:
    """Respond to a finding, as an officer in the role responsible for it."""
    row = _get_finding(ctx, finding)
    if not _acts_as(ctx, row.owner):
        fail(AuditError.NOT_OWNER, "audit.owner", row.owner, from_)
    if row.state != FindingState.OPEN:
        fail(AuditError.STATE, "audit.state", FindingState.OPEN, row.state)
    _move(ctx, finding, replace(row, answer=text), FindingState.ANSWERED, text)
    return True


@method(ID, 5, Owner("from"), GOV, gas=60, zh="把{finding}改为{state}")
def settle(ctx: Context, from_: Address, finding: FindingId, state: State) -> bool:
    """Close or reopen an answered finding, as an auditor or its member; or accept it by vote."""
    row = _get_finding(ctx, finding)
    if ctx.environment.system == GOV.name:
        is_allowed = state == FindingState.ACCEPTED and not row.is_settled
    else:
        if not _may_settle(ctx, from_, row):
            fail(AuditError.NOT_READER, "audit.reader", None, from_)
        is_allowed = state in (FindingState.CLOSED, FindingState.OPEN) and row.state == FindingState.ANSWERED
    if not is_allowed:
        fail(AuditError.STATE, "audit.state", row.state, state)
    _move(ctx, finding, row, state, NO_TEXT)
    return True


def _may_settle(ctx: Context, account: Address, row: Finding) -> bool:
    if any(number >= row.engagement for number in _list_engagements(ctx, account)):
        return True
    return _is_of_member(ctx, row) and account == row.raised_by and not ctx.grant


def _is_of_member(ctx: Context, row: Finding) -> bool:
    engagement = ENGAGEMENTS.get(ctx.view, ENGAGEMENTS.key(row.engagement))
    return engagement is None or engagement.terms.reader != row.raised_by


def _get_member(ctx: Context, account: Address) -> int:
    member = find_by_account(ctx.view, account)
    if member is None:
        fail(AuditError.NOT_MEMBER, "audit.member", None, account)
    return member


def _get_finding(ctx: Context, number: int) -> Finding:
    return FINDINGS.need(ctx.view, FINDINGS.key(number), AuditError.NO_FINDING, "audit.finding", number)


def _put(ctx: Context, number: int, row: Finding) -> None:
    FINDINGS.put(ctx.view, FINDINGS.key(number), row)
    if _is_of_member(ctx, row):
        due = row.due if row.state == FindingState.OPEN else 0
        OBJECTIONS.put(ctx.view, OBJECTIONS.key(number), Objection(due))


def _add(ctx: Context, row: Finding) -> int:
    number = COUNTER.count_up(ctx.view, "findings")
    _put(ctx, number, row)
    ctx.emit(Raised(number, row.owner, row.due))
    return number


def _move(ctx: Context, number: int, row: Finding, state: int, text: bytes) -> None:
    _put(ctx, number, replace(row, state=state, changed=ctx.environment.time))
    ctx.emit(Moved(number, state, text))


# --- letters and limits


@method(ID, 6, Owner("from"), gas=60, pause_seconds_max=0, zh="回复{engagement}的{letter}号对账函")
def reply(ctx: Context, from_: Address, engagement: EngagementId, letter: Letter, agrees: bool) -> Uint32:
    """Answer a balance confirmation request; returns the finding that a dispute raises, or 0."""
    view, now = ctx.view, int(ctx.environment.time)
    row = _get_holding(ctx, engagement)
    key = REPLIES.key(engagement, _get_member(ctx, from_), letter)
    if REPLIES.get(view, key) is not None:
        fail(AuditError.REPLIED, "audit.reply_once", None, letter)
    if agrees:
        finding, row = 0, replace(row, agreed=row.agreed + 1)
    else:
        due = now + ANSWER_SECONDS
        found = Finding(engagement, from_, now, Weight.MINOR, owner=TREASURER, due=due, text=NO_TEXT)
        finding, row = _add(ctx, found), replace(row, differed=row.differed + 1)
    REPLIES.put(view, key, Reply(now, finding))
    ENGAGEMENTS.put(view, ENGAGEMENTS.key(engagement), row)
    return finding


@method(ID, 7, GOV, gas=20, zh="设定指标{name}的预警限度")
def set_limit(ctx: Context, name: Indicator, limit: Inline[Limit]) -> bool:
    """Set the limits of a prudential indicator; one with no limits never raises a warning."""
    if name not in INDICATORS:
        fail(AuditError.NO_INDICATOR, "audit.indicator", None, name)
    if limit.low_bp is not None and limit.high_bp is not None and limit.low_bp > limit.high_bp:
        fail(AuditError.TERMS, "audit.low_bp", limit.high_bp, limit.low_bp)
    LIMITS.put(ctx.view, LIMITS.key(name), limit)
    ctx.emit(LimitSet(name))
    return True
