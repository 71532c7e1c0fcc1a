"""Members and offices of an old system (version 2), which parts of an opening book bring in."""

from typing import Annotated, Final

from protocol.contracts import auth
from protocol.contracts.activity import ACTIVITY, Activity, find_activity
from protocol.contracts.ledger.accounts import account_key, open_account
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.members.errors import MembersError
from protocol.contracts.members.methods import KycCommit
from protocol.contracts.members.records import (
    ID,
    OFFICES,
    TAGS,
    KindOfMember,
    Member,
    MemberId,
    MemberStatus,
    RoleName,
    Status,
    Tag,
    TermSeconds,
    find_by_account,
    find_member,
    get_member,
    put_member,
)
from protocol.contracts.members.roles import give_office
from protocol.contracts.members.status import freeze_free_balance, note_standing
from protocol.contracts.members.watching import watch_newcomer
from protocol.contracts.open_book import (
    Day,
    OpeningError,
    check_past,
    check_reserved,
    get_open_book,
    take_over_method,
)
from protocol.money import compute_midnight
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.kinds import Data
from protocol.vm.records import replace
from protocol.vm.values import Time
from protocol.vm.view import View

OLD_STATUSES: Final = (
    MemberStatus.ACTIVE,
    MemberStatus.SUSPENDED,
    MemberStatus.EXITING,
    MemberStatus.EXITED,
    MemberStatus.DECEASED,
    MemberStatus.EXPELLED,
)


@take_over_method(ID, 24, gas=100, zh="从旧账转入{member}，账号{account}，{joined}入社，资格为{status}")
def take_over(
    ctx: Context,
    member: MemberId,
    kind: KindOfMember,
    account: Annotated[Address, "opened if it is new; its first policy is revealed when it first acts"],
    joined: Day,
    status: Status,
    kyc_commit: KycCommit,
    tag: Annotated[Annotated[bytes, Data("tag", 32, 32)] | None, "keyed digest of the national number"],
) -> MemberId:
    """Import an existing member, ignoring the admission requirements; returns the member number.

    Rules: 1. a suspension lasts until it is lifted. 2. a death counts as reported today.
    """
    view, environment = ctx.view, ctx.environment
    book = get_open_book(view)
    check_reserved(book.reserved.members, member, is_taken=find_member(view, member) is not None)
    check_past(book, joined)
    if status not in OLD_STATUSES:
        fail(OpeningError.ROW, "opening.standing", None, status)
    held = find_by_account(view, account)
    if held is not None:
        fail(MembersError.HAS_APPLIED, "members.one_for_each_account", held, account)
    is_dead = status == MemberStatus.DECEASED
    new = Member(
        kind,
        account,
        status,
        joined_height=int(environment.height),
        joined_day=max(joined, 1),  # 0 stands for one who was never admitted
        kyc_commit=kyc_commit,
        tag=tag or b"",
        until=int(environment.time) if is_dead else 0,
        before=MemberStatus.ACTIVE if is_dead else 0,
    )
    if tag is not None and status != MemberStatus.EXITED:
        _take_tag(view, tag, member)
    auth.open_account(view, account)
    put_member(view, member, new)
    note_standing(view, environment.height, member, 0, status)
    watch_newcomer(ctx, member, account)
    if is_dead:
        open_account(view, account_key(account, Chart.FREE_BALANCE, book.asset))
        freeze_free_balance(view, account, True)
    return member


def _take_tag(view: View, tag: bytes, member: int) -> None:
    taken = TAGS.get(view, TAGS.key(tag))
    if taken is not None:
        fail(MembersError.DUPLICATE, "members.tag", taken.member, member)
    TAGS.put(view, TAGS.key(tag), Tag(member))


@take_over_method(ID, 25, gas=40, zh="按旧账让{holder}担任{role}")
def take_office(
    ctx: Context, holder: Address, role: RoleName, term_seconds: Annotated[TermSeconds, "0: no end"]
) -> Time:
    """Import an officer's role, however many hold it; returns the time at which it takes effect.

    *Rule*: who holds it already keeps it as it is.
    """
    held = OFFICES.get(ctx.view, OFFICES.key(holder, role))
    if held is not None:
        return held.effective_at
    return give_office(ctx, holder, role, term_seconds, is_old=True)


@take_over_method(ID, 44, gas=100, zh="按旧账把{member}记为休眠，最后一笔业务在{last_active}")
def take_over_dormant(ctx: Context, member: MemberId, last_active: Day) -> bool:
    """Keep an imported member dormant, as the old system had them, without a new notice (version 3)."""
    view, environment = ctx.view, ctx.environment
    account = get_old_member(view, member).account
    check_past(get_open_book(view), last_active)
    now, active_at = environment.time, compute_midnight(last_active, environment.utc_offset_seconds)
    row = find_activity(view, account) or Activity(member)
    dormant = replace(row, active_at=max(1, min(active_at, now - 1)), noticed_at=now, dormant_from=now)
    ACTIVITY.put(view, ACTIVITY.key(account), dormant)
    return True


def get_old_member(view: View, number: int) -> Member:
    """Return a member of the open book who can own and owe something.

    Raises:
        CallFailed: NUMBER, UNKNOWN_MEMBER, ROW.
    """
    check_reserved(get_open_book(view).reserved.members, number)
    member = get_member(view, number)
    if member.status == MemberStatus.EXITED:
        fail(OpeningError.ROW, "opening.member_left", None, number)
    return member
