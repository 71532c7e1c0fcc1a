"""Status of a member: the table of transitions, their consequences, and those that come due with time.

Higher contracts call this module to record obligations and paid shares, and to read a past status.
"""

from typing import Final

from protocol.contracts.directory_files import begin_retention
from protocol.contracts.ledger.accounts import ACCOUNT as LEDGER_ACCOUNT
from protocol.contracts.ledger.accounts import FROZEN_OUT
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.members.departures import note_departure
from protocol.contracts.members.errors import MembersError
from protocol.contracts.members.records import (
    DUE_PER_BLOCK_MAX,
    ELIGIBLE,
    HEIGHT_LAST,
    ID,
    MEMBER_DUE,
    MEMBERS,
    RULES,
    STANDINGS,
    TAGS,
    TIES,
    Eligible,
    Member,
    MemberId,
    MemberStatus,
    Rules,
    Standing,
    Status,
    Tie,
    get_member,
    put_member,
)
from protocol.contracts.members.roles import RoleTurned, settle_roles, strip_roles
from protocol.contracts.open_book import check_arrived
from protocol.errors import CallFailed, Reason
from protocol.money import SECONDS_PER_DAY
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.events import EventRecord, event
from protocol.vm.records import replace
from protocol.vm.view import View

STEPS: Final[dict[str, tuple[tuple[int, ...], int]]] = {
    "admit": ((MemberStatus.APPLICANT,), MemberStatus.ACTIVE),  # or PROBATION, when the rules have one
    "decline": ((MemberStatus.APPLICANT,), MemberStatus.DECLINED),
    "pass": ((MemberStatus.PROBATION,), MemberStatus.ACTIVE),
    "suspend": ((MemberStatus.ACTIVE,), MemberStatus.SUSPENDED),
    "confirm": ((MemberStatus.SUSPENDED,), MemberStatus.SUSPENDED),
    "lift": ((MemberStatus.SUSPENDED,), MemberStatus.ACTIVE),
    "exit": ((MemberStatus.PROBATION, MemberStatus.ACTIVE, MemberStatus.SUSPENDED), MemberStatus.EXITING),
    "leave": ((MemberStatus.EXITING, MemberStatus.DECEASED), MemberStatus.EXITED),
    "expel": ((MemberStatus.PROBATION, MemberStatus.ACTIVE, MemberStatus.SUSPENDED), MemberStatus.EXPELLED),
    "report_death": (
        (MemberStatus.PROBATION, MemberStatus.ACTIVE, MemberStatus.SUSPENDED, MemberStatus.EXITING),
        MemberStatus.DECEASED,
    ),
    "refute_death": ((MemberStatus.DECEASED,), MemberStatus.ACTIVE),  # or what it was before
}
"""Every step: from which standings, and to which. What is not here is refused with STANDING."""


@event(ID, 3, zh="{member}的资格已从“{from}”改为“{to}”")
class Changed(EventRecord):
    """A member is in another standing."""

    member: MemberId
    from_: Status
    to: Status


def check_step(member: Member, step: str) -> int:
    """Return the standing that a step leads to.

    Raises:
        CallFailed: STANDING, with the standing that forbids it.
    """
    before, after = STEPS[step]
    if member.status not in before:
        fail(MembersError.STANDING, f"members.{step}", None, member.status)
    return after


def change(ctx: Context, number: int, member: Member, status: int, until: int = 0, by: bytes = b"") -> Member:
    """Write another standing with everything that follows from it, and emit the event."""
    check_arrived(ctx.view, number)
    changed = _change(ctx.view, ctx.environment.height, number, member, status, until, by)
    if changed.status == MemberStatus.EXITED or changed.status == MemberStatus.DECLINED:
        _free_tag(ctx.view, changed)
        begin_retention(ctx.view, member.account, number, ctx.environment.time)
    note_departure(ctx, number, status)
    ctx.emit(Changed(number, from_=member.status, to=status))
    return changed


def _change(
    view: View, height: int, number: int, member: Member, status: int, until: int, by: bytes
) -> Member:
    changed = replace(member, status=status, until=until, by=by, before=member.status)
    put_member(view, number, changed)
    note_standing(view, height, number, member.status, status)
    if member.status == MemberStatus.ACTIVE and status != MemberStatus.ACTIVE:
        strip_roles(view, member.account)
    return changed


def note_standing(view: View, height: int, number: int, before: int, status: int) -> None:
    """Add to the history of a member's standing, and to that of the number of active members."""
    STANDINGS.put(view, STANDINGS.key(number, HEIGHT_LAST - height), Standing(status))
    step = (status == MemberStatus.ACTIVE) - (before == MemberStatus.ACTIVE)
    if step:
        count = _newest_count(view, height) + step
        ELIGIBLE.put(view, ELIGIBLE.key(HEIGHT_LAST - height), Eligible(count))


def begin_history(view: View, height: int, number: int) -> None:
    """Write the first standing of an application."""
    STANDINGS.put(view, STANDINGS.key(number, HEIGHT_LAST - height), Standing(MemberStatus.APPLICANT))


def _free_tag(view: View, member: Member) -> None:
    if member.tag:
        TAGS.delete(view, TAGS.key(member.tag))


def freeze_free_balance(view: View, account: Address, on: bool) -> None:
    """Stop what leaves the free balance of an account in every asset, or let it leave again."""
    found = list(LEDGER_ACCOUNT.scan(view, account, Chart.FREE_BALANCE))
    for key, row in found:
        flags = row.flags | FROZEN_OUT if on else row.flags & ~FROZEN_OUT
        LEDGER_ACCOUNT.put(view, key, replace(row, flags=flags))


# --- admission


def check_rule(view: View, member: Member, day: int) -> int:
    """Check that an applicant meets the rule of admission; returns the days of probation.

    Raises:
        CallFailed: RULE_NOT_MET, with what is asked and what is there.
    """
    rules = RULES.get(view, RULES.key())
    if rules is None:
        fail(MembersError.RULE_NOT_MET, "members.rules")
    unmet = _find_unmet(rules, member, day)
    if unmet is not None:
        raise CallFailed(MembersError.RULE_NOT_MET, unmet)
    return rules.probation_days


def _find_unmet(rules: Rules, member: Member, day: int) -> Reason | None:
    if member.kyc_level < rules.kyc_level:
        return Reason("members.kyc_level", rules.kyc_level, member.kyc_level)
    if rules.kyc_level and member.kyc_until < day:
        return Reason("members.kyc_until", day, member.kyc_until)
    if member.fee_paid < rules.entry_fee:
        return Reason("members.entry_fee", rules.entry_fee, member.fee_paid)
    if member.shares_paid < rules.shares:
        return Reason("members.shares", rules.shares, member.shares_paid)
    return None


def admit_applicant(ctx: Context, number: int, member: Member) -> int:
    """Admit an applicant who meets the rule; returns the new standing.

    Raises:
        CallFailed: STANDING, RULE_NOT_MET.
    """
    after = check_step(member, "admit")
    environment = ctx.environment
    probation_days = check_rule(ctx.view, member, environment.day)
    joined = replace(member, joined_height=int(environment.height), joined_day=environment.day)
    if probation_days:
        until = environment.time + probation_days * SECONDS_PER_DAY
        return change(ctx, number, joined, MemberStatus.PROBATION, until).status
    return change(ctx, number, joined, after).status


def admit_if_met(ctx: Context, number: int) -> int:
    """Admit an applicant when the rules admit by themselves and are met; returns the standing.

    *Rule*: called wherever something changes that the rule asks for.
    """
    view = ctx.view
    member = get_member(view, number)
    rules = RULES.get(view, RULES.key())
    if member.status != MemberStatus.APPLICANT or rules is None or not rules.by_itself:
        return member.status
    if _find_unmet(rules, member, ctx.environment.day) is not None:
        return member.status
    return admit_applicant(ctx, number, member)


# --- called by higher contracts


def set_shares_paid(ctx: Context, number: int, amount: int) -> int:
    """Say how much share capital a member has paid in; returns the standing, which may follow from it."""
    view = ctx.view
    put_member(view, number, replace(get_member(view, number), shares_paid=amount))
    return admit_if_met(ctx, number)


def bind(view: View, number: int, contract: int) -> None:
    """Keep a member from leaving: one more obligation of a contract."""
    key = TIES.key(number, contract)
    tie = TIES.get(view, key)
    TIES.put(view, key, Tie(1 if tie is None else tie.count + 1))


def unbind(view: View, number: int, contract: int) -> None:
    """Take back one `bind`."""
    key = TIES.key(number, contract)
    tie = TIES.get(view, key)
    assert tie is not None, "every unbind has had its bind"
    if tie.count == 1:
        TIES.delete(view, key)
    else:
        TIES.put(view, key, Tie(tie.count - 1))


def check_free(view: View, number: int) -> None:
    """Check that nothing keeps a member from leaving.

    Raises:
        CallFailed: OBLIGED, with the contract that says so.
    """
    for key, _ in TIES.scan(view, number):
        _, contract = TIES.parts(key)
        fail(MembersError.OBLIGED, "members.obligation", 0, contract)


def find_standing(view: View, number: int, height: int) -> int | None:
    """Return the standing of a member after the block of a height, or None before the application.

    Cost: one seek.
    """
    if not 0 <= height <= HEIGHT_LAST:
        return None
    for _, row in STANDINGS.scan(view, number, start=STANDINGS.key(number, HEIGHT_LAST - height)):
        return row.status
    return None


def count_eligible(view: View, height: int) -> int:
    """Return the number of active members after the block of a height. One seek."""
    return _newest_count(view, min(max(height, 0), HEIGHT_LAST))


def _newest_count(view: View, height: int) -> int:
    for _, row in ELIGIBLE.scan(view, start=ELIGIBLE.key(HEIGHT_LAST - height)):
        return row.count
    return 0


# --- what comes due


def settle_due(view: View, height: int, time: int) -> tuple[list[Changed], list[RoleTurned]]:
    """End probations and suspensions whose time has come, and begin and end offices; oldest first.

    *Rule*: at most 100 of each; the rest waits for the next step. It needs no authority, so anybody may
    cause it. A block does the same by itself (`protocol/hooks.py`).

    Returns: the events, which the caller may emit.
    """
    due: list[int] = []
    for until, number in MEMBERS.scan_index(view, MEMBER_DUE):
        if until > time or len(due) == DUE_PER_BLOCK_MAX:
            break
        due.append(number)
    return [settle_member(view, height, number) for number in due], settle_roles(view, time)


def settle_member(view: View, height: int, number: int) -> Changed:
    """End a probation or a suspension whose time has come; returns the event."""
    member = get_member(view, number)
    _change(view, height, number, member, MemberStatus.ACTIVE, 0, b"")
    return Changed(number, from_=member.status, to=MemberStatus.ACTIVE)
