"""Dormant members (version 3): the rule, the notices, and reactivation by two officers.

Every watched account has a day on which it is reviewed, which is the first on which a notice can be due. A
review that finds later activity only moves that day, so a member costs about one review in each period of the
rule, and the job sleeps until the next one. After each change of the rule it reviews every member once.

Dormancy itself takes no step: `protocol/contracts/activity.py` derives it from the notice and the last
activity. It is no status, so a dormant member keeps every right of the status that they have.

*Source*: docs/internals/ledger.md#dormancy.
"""

from functools import partial
from itertools import islice, takewhile
from typing import Annotated, Final

from protocol.contracts import deferrals, sched
from protocol.contracts.activity import (
    ACTIVITY,
    REVIEW_DUE,
    Activity,
    find_activity,
    is_dormant,
    note_activity,
)
from protocol.contracts.acts import Act, Control, DutyKind
from protocol.contracts.members.methods import set_rules
from protocol.contracts.members.records import (
    DESK,
    ID,
    MEMBERS,
    REGISTRAR,
    MemberId,
    MemberStatus,
    find_by_account,
    get_member,
)
from protocol.contracts.members.rules import DORMANT_OUT_OF_QUORUM
from protocol.contracts.members.watching import (
    DORMANCY_RULE,
    DORMANT_MONTHS_MIN,
    NOTICE_DAYS,
    DormancyRule,
    find_first_review,
    get_rule,
    start_watching,
)
from protocol.contracts.open_book import Day
from protocol.errors import Code
from protocol.money import add_months, compute_day, compute_midnight
from protocol.types import Address
from protocol.vm.context import Context, QueryContext, fail
from protocol.vm.contract import GOV, Owner, Role, System
from protocol.vm.declare import method, query
from protocol.vm.errors import ContractError, Retry
from protocol.vm.events import EventRecord, event
from protocol.vm.records import Inline, Record, replace
from protocol.vm.tables import Table
from protocol.vm.values import Time, Uint16, Uint48
from protocol.vm.view import View

RUN_REVIEWS_MAX: Final = 200
"""Members whom one run reviews; the rest follows in the next block."""
REVIEW_GAS: Final = 1_000
"""For the part of a review that counts no gas itself."""
REVIEW_GAS_MAX: Final = 3_000

_NEVER_NOTICED: Final = (MemberStatus.APPLICANT, MemberStatus.DECEASED)


class DormancyError(ContractError):
    """Why a call about dormancy fails."""

    # fmt: off
    DORMANCY_RULE = (1716, Retry.CHANGE,
        ("This dormancy rule cannot be used.",
         "Give a period of at least 3 months, or turn dormancy off and keep all members in the quorum."),
        ("不能采用这样的休眠规则。", "期限须至少 3 个月；如不设休眠，法定人数须按全体社员计算。"))
    NOT_DORMANT = (1717, Retry.NEVER,
        ("This account is not dormant.", "No action is needed: the member can be served as usual."),
        ("这个账户没有休眠。", "无需操作：可以照常为这位社员办理。"))
    # fmt: on


class Progress(Record):
    """How far the reviews have come."""

    job: Annotated[Uint48, "of the next run; 0: none"] = 0
    next_member: Annotated[MemberId, "the first whom the rule in force has not reviewed; 0: none"] = 0


PROGRESS: Final = Table(ID, 26, "dormancy_progress", (), Progress)


@event(ID, 21, zh="已通知{member}：如果一直没有业务，账户将从{dormant_from}起休眠")
class DormancyNotice(EventRecord):
    """An account becomes dormant on a day, unless its member acts before."""

    member: MemberId
    dormant_from: Day


@event(ID, 22, zh="已重新启用休眠账户{account}")
class Reactivated(EventRecord):
    """Officers have reactivated a dormant account."""

    account: Address


@method(
    ID,
    41,
    GOV,
    gas=100,
    voted_like=set_rules,
    zh="规定{months}个月没有业务的账户休眠（0 为不休眠）。休眠社员不计入法定人数：{is_out_of_quorum}",
)
def set_dormancy(ctx: Context, rule: Inline[DormancyRule]) -> bool:
    """Set after how many months without activity a member is dormant, and whether they count in a quorum.

    Rules: 1. inactivity counts from the day on which dormancy is turned on. 2. another period leaves the
        notices as they were given. 3. turning it off ends all notices and all dormancy.
    """
    view = ctx.view
    if rule.months < DORMANT_MONTHS_MIN and (rule.months or rule.is_out_of_quorum):
        fail(DormancyError.DORMANCY_RULE, "members.dormant_months", DORMANT_MONTHS_MIN, rule.months)
    if rule.is_out_of_quorum and not DORMANT_OUT_OF_QUORUM.applies_to(ctx.registry.by_name["voting"].version):
        fail(Code.NOT_YET, "members.version", DORMANT_OUT_OF_QUORUM.version, "voting")
    DORMANCY_RULE.put(view, DORMANCY_RULE.key(), rule)
    if job := _get_progress(view).job:
        sched.unschedule(ctx, job)
    _schedule_run(ctx, rule, next_member=1 if any(MEMBERS.scan(view)) else 0)
    return True


@method(ID, 45, Owner("account"), gas=20, pause_seconds_max=0, zh="声明本人仍在使用账户，不让账户休眠")
def stay_active(ctx: Context, account: Address) -> bool:
    """Keep the account active, or reactivate it. Its signature does that, as that of any other call would."""
    if ctx.grant:
        fail(Code.POLICY_UNMET, "members.signs_itself", None, account)
    return True


def _describe_reactivation(_ctx: Context, account: Address) -> Act:
    return Act(DutyKind.REVIEW, (account,), checkers=(DESK, REGISTRAR))


@method(
    ID,
    42,
    Role(DESK),
    gas=200,
    control=Control(DutyKind.REVIEW, _describe_reactivation),
    zh="重新启用休眠账户{account}",
)
def reactivate(ctx: Context, account: Address) -> bool:
    """Reactivate the dormant account of a member who has come to the counter without a device."""
    if not is_dormant(ctx.view, account, ctx.environment.time):
        fail(DormancyError.NOT_DORMANT, "members.dormant", None, account)
    note_activity(ctx.view, ctx.environment, account)
    ctx.view.touched[account] = None  # so that the member sees who did it
    ctx.emit(Reactivated(account))
    return True


# --- the job


@method(ID, 43, System("sched:members"), gas=200, zh="检查长期没有业务的账户，并发出休眠通知")
def review_dormancy(ctx: Context) -> Uint16:
    """Review the members who are due, and give notice to the inactive ones; returns how many."""
    view = ctx.view
    rule, next_member = get_rule(view), _get_progress(view).next_member
    if next_member:
        rows = islice(MEMBERS.scan(view, start=MEMBERS.key(next_member)), RUN_REVIEWS_MAX + 1)
        found = [(MEMBERS.parts(key)[0], member.account) for key, member in rows]
        next_member = found.pop()[0] if len(found) > RUN_REVIEWS_MAX else 0
    else:
        found = _list_due(view, ctx.environment.day)
    for number, account in found:
        view.charge(REVIEW_GAS)
        step = (REVIEW_GAS_MAX, partial(_review, ctx, rule, account))
        if deferrals.DORMANCY.process(ctx, 0, number, step) is not None:
            row = find_activity(view, account) or Activity(number, watched_from=ctx.environment.day)
            ACTIVITY.put(view, ACTIVITY.key(account), replace(row, review_day=ctx.environment.day + 1))
    _schedule_run(ctx, rule, next_member)
    return len(found)


def _get_progress(view: View) -> Progress:
    return PROGRESS.get(view, PROGRESS.key()) or Progress()


def _list_due(view: View, today: int) -> list[tuple[int, Address]]:
    """List the first members whose review is due, each with their account."""
    due = takewhile(lambda row: row[0] <= today, ACTIVITY.scan_index(view, REVIEW_DUE))
    rows = [(find_activity(view, account), account) for _, account in islice(due, RUN_REVIEWS_MAX)]
    return [(row.member, account) for row, account in rows if row is not None]


def _schedule_run(ctx: Context, rule: DormancyRule, next_member: int) -> None:
    """Schedule the next run: in the next block if work is left, or else on the first day with a review."""
    view, today = ctx.view, ctx.environment.day
    days = [day for day, _ in islice(ACTIVITY.scan_index(view, REVIEW_DUE), 1)]
    if rule.months:
        days.append(find_first_review(rule, today))  # whoever joins meanwhile is not due before it
    program, job = ((), (review_dormancy.instruction(),)), 0
    if next_member or (days and min(days) <= today):
        job = sched.schedule_continuation(ctx, program)
    elif days:
        job = sched.schedule(
            ctx, program, (), compute_midnight(min(days), ctx.environment.utc_offset_seconds)
        )
    PROGRESS.put(view, PROGRESS.key(), Progress(job, next_member))


def _review(ctx: Context, rule: DormancyRule, account: Address) -> None:
    """Give notice to a member if it is due, and set the day of the next review."""
    view = ctx.view
    row, number = find_activity(view, account), find_by_account(view, account)
    if row is not None and not (row.has_notice and rule.months):
        row = replace(row, noticed_at=0, dormant_from=0)
    if rule.months and number is not None:
        row = _give_notice_if_due(ctx, rule, start_watching(row, number, rule, ctx.environment.day))
    elif row is not None:
        row = replace(row, review_day=0)
    if row is not None:
        ACTIVITY.put(view, ACTIVITY.key(account), row)


def _give_notice_if_due(ctx: Context, rule: DormancyRule, row: Activity) -> Activity:
    """Return the record with a notice, or with the day on which one is due unless the member acts."""
    environment, member = ctx.environment, get_member(ctx.view, row.member)
    if row.has_notice or member.status in _NEVER_NOTICED:
        return row
    today, offset = environment.day, environment.utc_offset_seconds
    since = max(compute_day(row.active_at, offset), row.watched_from, member.joined_day)
    due = add_months(since, rule.months) - NOTICE_DAYS
    if today < due:
        return replace(row, review_day=due)
    ctx.view.touched[member.account] = None  # so that the notice stands among the member's transactions
    ctx.emit(DormancyNotice(row.member, today + NOTICE_DAYS))
    return replace(
        row, noticed_at=environment.time, dormant_from=compute_midnight(today + NOTICE_DAYS, offset)
    )


# --- queries


class DormancyAnswer(Record):
    """Whether an account is dormant, or has been given notice."""

    is_dormant: bool
    dormant_from: Annotated[Time | None, "as the notice announced; nil: no notice stands"]


@query(ID)
def query_dormancy(ctx: QueryContext, account: Address) -> DormancyAnswer:
    """Return whether an account is dormant, and from when it is or will be."""
    row = find_activity(ctx.view, account)
    if row is None or not row.has_notice:
        return DormancyAnswer(is_dormant=False, dormant_from=None)
    return DormancyAnswer(row.is_dormant(ctx.time), row.dormant_from)


@query(ID)
def query_dormancy_rule(ctx: QueryContext) -> DormancyRule:
    """Return the dormancy rule."""
    return get_rule(ctx.view)
