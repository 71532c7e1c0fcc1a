"""Methods of members: joining, suspension, expulsion, leaving and death.

The transitions and their consequences are in `status.py`.
"""

from typing import Annotated, Final, TypeAlias

from protocol.contracts import auth
from protocol.contracts.ledger.accounts import account_key, open_account
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import leg
from protocol.contracts.members.departures import check_no_claim, check_no_exit_charge
from protocol.contracts.members.errors import MembersError
from protocol.contracts.members.estates import begin_frozen_period, end_frozen_period
from protocol.contracts.members.privacy import check_concerned
from protocol.contracts.members.records import (
    BOARD,
    COUNTER,
    HEARING_SECONDS,
    HEARINGS,
    ID,
    OPEN_STATUSES,
    REGISTRAR,
    RULES,
    SUSPENSION_SECONDS,
    TAGS,
    Hearing,
    KindOfMember,
    KycLevel,
    Member,
    MemberId,
    MemberStatus,
    Rules,
    Status,
    Tag,
    find_by_account,
    get_by_account,
    get_member,
    put_member,
)
from protocol.contracts.members.rules import MembersRules
from protocol.contracts.members.status import (
    admit_applicant,
    admit_if_met,
    begin_history,
    change,
    check_free,
    check_step,
    freeze_free_balance,
    settle_due,
)
from protocol.contracts.members.watching import watch_newcomer
from protocol.contracts.open_book import check_no_open_book
from protocol.errors import Code
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import GOV, Owner, Role, Signed
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.kinds import Data
from protocol.vm.records import Inline, replace
from protocol.vm.values import Amount, Hash, Time, Uint16, Uint32

BY_BOARD: Final = (GOV, Role(BOARD))

DecisionHash: TypeAlias = Annotated[Hash, "of the decision"]
KycCommit: TypeAlias = Annotated[Hash, "salted commitment to personal data"]


@event(ID, 1, zh="{account}已申请入社，登记为{member}")
class Applied(EventRecord):
    """Somebody wants to join."""

    member: MemberId
    account: Address
    kind: KindOfMember


@event(ID, 2, zh="已核对{member}的身份（{level}级）")
class Attested(EventRecord):
    """A registrar has seen who a member is."""

    member: MemberId
    level: KycLevel
    evidence: Hash


@event(ID, 7, zh="{member}已缴入社费{amount}")
class FeePaid(EventRecord):
    """An entry fee was paid."""

    member: MemberId
    amount: Amount


@event(ID, 8, zh="已登记有关{member}的文件{document}")
class DocumentEvent(EventRecord):
    """What a decision rests on."""

    member: MemberId
    document: Hash


@event(ID, 9, zh="已预告{member}的除名，{from_time}起可以决定")
class HearingEvent(EventRecord):
    """An expulsion was announced; it can be decided from that time on."""

    member: MemberId
    from_time: Time
    document: Hash


@event(ID, 10, zh="{member}的遗产已交{executor}管理")
class EstateEvent(EventRecord):
    """An executor acts for the account of a deceased member."""

    member: MemberId
    executor: Address


# --- joining


@method(ID, 1, GOV, gas=20, zh="修改入社规则：入社费{entry_fee}，股金至少{shares}")
def set_rules(ctx: Context, rules: Inline[Rules]) -> bool:
    """Set the admission requirements."""
    RULES.put(ctx.view, RULES.key(), rules)
    return True


@method(ID, 2, Owner("account"), Role(REGISTRAR), GOV, gas=40, zh="为{account}申请以{kind}身份入社")
def apply(
    ctx: Context, kind: KindOfMember, account: Address, kyc_commit: KycCommit, referrer: MemberId | None
) -> MemberId:
    """Apply for membership, opening the account if it is new; returns the member number."""
    view = ctx.view
    check_no_open_book(view)
    held = find_by_account(view, account)
    if held is not None:
        fail(MembersError.HAS_APPLIED, "members.one_for_each_account", held, account)
    if referrer is not None:
        get_member(view, referrer)
    auth.open_account(view, account)
    number = COUNTER.count_up(view, "members")
    new = Member(
        kind,
        account,
        MemberStatus.APPLICANT,
        joined_height=0,
        joined_day=0,
        kyc_commit=kyc_commit,
        referrer=referrer or 0,
    )
    put_member(view, number, new)
    begin_history(view, int(ctx.environment.height), number)
    watch_newcomer(ctx, number, account)
    ctx.emit(Applied(number, account, kind))
    return number


@method(ID, 3, Role(REGISTRAR), GOV, gas=40, zh="确认{member}的身份核对无误，有效至{until}")
def attest_kyc(
    ctx: Context,
    member: MemberId,
    level: KycLevel,
    until: Annotated[Uint32, "last day on which it counts"],
    evidence: Hash,
    tag: Annotated[
        bytes, Data("tag", 32, 32), "keyed digest of the national number, of a secret of registrars"
    ],
) -> Status:
    """Verify a member's identity (KYC), recording only hashes; returns the resulting status."""
    view = ctx.view
    check_no_open_book(view)  # its tags are not all in yet
    row = get_member(view, member)
    if row.status not in OPEN_STATUSES:
        fail(MembersError.STANDING, "members.attest_kyc", None, row.status)
    if ctx.actor == row.account:
        fail(MembersError.SECOND_PERSON, "members.attest_oneself", None, row.account)
    taken = TAGS.get(view, TAGS.key(tag))
    if taken is not None and taken.member != member:
        fail(MembersError.DUPLICATE, "members.tag", taken.member, member)
    if row.tag and row.tag != tag:
        TAGS.delete(view, TAGS.key(row.tag))
    TAGS.put(view, TAGS.key(tag), Tag(member))
    put_member(view, member, replace(row, kyc_level=level, kyc_until=until, tag=tag))
    ctx.emit(Attested(member, level, evidence))
    return admit_if_met(ctx, member)


@method(ID, 4, Owner("account"), gas=20, zh="登记新的证件，核对后生效")
def update_kyc(ctx: Context, account: Address, kyc_commit: KycCommit) -> MemberId:
    """Commit to updated KYC data, which takes effect after the next verification."""
    number, member = get_by_account(ctx.view, account)
    put_member(ctx.view, number, replace(member, kyc_commit=kyc_commit, kyc_level=0, kyc_until=0))
    return number


@method(ID, 5, Owner("account"), gas=40, zh="从可用余额缴纳入社费")
def pay_fee(ctx: Context, account: Address) -> Amount:
    """Pay the entry fee; returns the amount."""
    view = ctx.view
    number, member = get_by_account(view, account)
    if member.status != MemberStatus.APPLICANT:
        fail(MembersError.STANDING, "members.pay_fee", None, member.status)
    rules = RULES.get(view, RULES.key())
    if rules is None:
        fail(MembersError.RULE_NOT_MET, "members.rules")
    asset, fee = rules.asset, rules.entry_fee
    owed = fee - (member.fee_paid if member.fee_asset in (0, asset) else fee)
    if owed <= 0:
        fail(MembersError.FEE_PAID, "members.entry_fee", fee, member.fee_paid)
    income = account_key(ctx.contract.address, Chart.FEE_INCOME, asset)
    open_account(view, income)
    leg(ctx, account_key(account, Chart.FREE_BALANCE, asset), income, owed, PostingCode.ENTRY_FEE)
    put_member(view, number, replace(member, fee_asset=asset, fee_paid=member.fee_paid + owed))
    ctx.emit(FeePaid(number, amount=owed))
    admit_if_met(ctx, number)
    return owed


@method(ID, 6, *BY_BOARD, gas=40, zh="批准{member}入社")
def admit(ctx: Context, member: MemberId) -> Status:
    """Admit an applicant who meets the admission requirements; returns the member's status."""
    return admit_applicant(ctx, member, get_member(ctx.view, member))


@method(ID, 7, Signed(), GOV, gas=40, zh="终止{member}的入社申请，退还入社费")
def decline(ctx: Context, member: MemberId) -> Status:
    """Decline or withdraw an application, as the board or the applicant; any entry fee is refunded."""
    view = ctx.view
    row = get_member(view, member)
    if MembersRules.of(ctx).private_status:
        check_concerned(ctx, row, BOARD)
    after = check_step(row, "decline")
    if ctx.actor != row.account or ctx.grant:
        _check_board(ctx)
    check_free(view, member)
    if row.fee_paid:
        income = account_key(ctx.contract.address, Chart.FEE_INCOME, row.fee_asset)
        payee = account_key(row.account, Chart.FREE_BALANCE, row.fee_asset)
        leg(ctx, income, payee, row.fee_paid, PostingCode.ENTRY_FEE_BACK)
    return change(ctx, member, replace(row, fee_paid=0), after).status


# --- suspension and expulsion


@method(ID, 8, *BY_BOARD, gas=40, zh="暂停{member}的资格")
def suspend(ctx: Context, member: MemberId, document: DecisionHash) -> Time:
    """Suspend a member; returns the time at which it ends unless it is confirmed."""
    row = get_member(ctx.view, member)
    after = check_step(row, "suspend")
    until = ctx.environment.time + SUSPENSION_SECONDS
    change(ctx, member, row, after, until, ctx.actor or b"")
    ctx.emit(DocumentEvent(member, document))
    return until


@method(ID, 9, *BY_BOARD, gas=20, zh="确认继续暂停{member}的资格")
def confirm_suspension(ctx: Context, member: MemberId, document: DecisionHash) -> bool:
    """Confirm a suspension so that it continues, as a second board member."""
    row = get_member(ctx.view, member)
    check_step(row, "confirm")
    check_second(ctx, row)
    put_member(ctx.view, member, replace(row, until=0))
    ctx.emit(DocumentEvent(member, document))
    return True


@method(ID, 10, *BY_BOARD, gas=40, pause_seconds_max=0, zh="恢复{member}的资格")
def lift_suspension(ctx: Context, member: MemberId) -> Status:
    """Lift a suspension."""
    row = get_member(ctx.view, member)
    return change(ctx, member, row, check_step(row, "lift")).status


@method(ID, 11, *BY_BOARD, gas=20, zh="预告{member}的除名，并安排申辩")
def announce_expulsion(ctx: Context, member: MemberId, document: DecisionHash) -> Time:
    """Announce a hearing; returns the time from which the expulsion can be decided."""
    row = get_member(ctx.view, member)
    check_step(row, "expel")
    from_time = ctx.environment.time + HEARING_SECONDS
    HEARINGS.put(ctx.view, HEARINGS.key(member), Hearing(from_time, document))
    ctx.emit(HearingEvent(member, from_time, document))
    return from_time


@method(ID, 12, GOV, gas=40, zh="把{member}除名")
def expel(ctx: Context, member: MemberId) -> Status:
    """Expel a member after the hearing."""
    view, now = ctx.view, int(ctx.environment.time)
    row = get_member(view, member)
    after = check_step(row, "expel")
    hearing = HEARINGS.get(view, HEARINGS.key(member))
    if hearing is None or now < hearing.from_time:
        fail(MembersError.TOO_EARLY, "members.hearing", None if hearing is None else hearing.from_time, now)
    HEARINGS.delete(view, HEARINGS.key(member))
    return change(ctx, member, row, after).status


# --- leaving


@method(ID, 13, Owner("account"), gas=40, zh="申请退社，今后不再参加表决")
def exit_(ctx: Context, account: Address) -> Status:
    """Start leaving the co-op: voting rights end, and all shares can be redeemed."""
    number, member = get_by_account(ctx.view, account)
    return change(ctx, number, member, check_step(member, "exit")).status


@method(ID, 14, Signed(), GOV, gas=40, zh="办结{member}的退社")
def leave(ctx: Context, member: MemberId) -> Status:
    """End a membership that has no remaining obligations.

    *Rule*: only the member, a registrar, a director or a vote may do so.
    """
    row = get_member(ctx.view, member)
    if MembersRules.of(ctx).private_status:
        check_concerned(ctx, row, REGISTRAR, BOARD)
    after = check_step(row, "leave")
    check_free(ctx.view, member)
    check_no_claim(ctx.view, row.account)
    if ctx.actor == row.account:
        check_no_exit_charge(ctx)
    if row.status == MemberStatus.DECEASED and row.until:
        fail(MembersError.TOO_EARLY, "members.estate", row.estate_from, int(ctx.environment.time))
    return change(ctx, member, row, after).status


@method(ID, 15, Role(REGISTRAR), GOV, gas=40, zh="登记{member}已故，并冻结可用余额")
def report_death(ctx: Context, member: MemberId, document: DecisionHash) -> bool:
    """Record a death; the current account is frozen until the estate is opened."""
    row = get_member(ctx.view, member)
    after = check_step(row, "report_death")
    change(ctx, member, row, after, int(ctx.environment.time), ctx.actor or b"")
    freeze_free_balance(ctx.view, row.account, True)
    begin_frozen_period(ctx, member)
    ctx.emit(DocumentEvent(member, document))
    return True


@method(ID, 16, Owner("account"), gas=40, pause_seconds_max=0, zh="声明本人健在，撤销已故登记")
def refute_death(ctx: Context, account: Address) -> Status:
    """Refute a mistaken report of one's own death."""
    number, member = get_by_account(ctx.view, account)
    after = check_step(member, "refute_death")
    if not member.until:
        fail(MembersError.STANDING, "members.estate_open", None, member.status)
    now = int(ctx.environment.time)
    freeze_free_balance(ctx.view, account, False)
    end_frozen_period(ctx, number)
    if member.before == MemberStatus.SUSPENDED:
        return change(ctx, number, member, MemberStatus.SUSPENDED, now + SUSPENSION_SECONDS).status
    if member.before == MemberStatus.PROBATION:
        return change(ctx, number, member, MemberStatus.PROBATION, now + 1).status
    if member.before == MemberStatus.EXITING:
        after = member.before
    return change(ctx, number, member, after).status


@method(ID, 17, *BY_BOARD, gas=60, zh="让{executor}管理{member}的遗产")
def open_estate(ctx: Context, member: MemberId, executor: Address, document: DecisionHash) -> bool:
    """Let an executor act for the account of the deceased."""
    view, now = ctx.view, int(ctx.environment.time)
    row = get_member(view, member)
    if row.status != MemberStatus.DECEASED or not row.until:
        fail(MembersError.STANDING, "members.open_estate", None, row.status)
    check_second(ctx, row)
    if now < row.estate_from:
        fail(MembersError.TOO_EARLY, "members.estate", row.estate_from, now)
    if executor == row.account or not auth.is_open(view, executor):
        fail(Code.NO_ACCOUNT, "members.executor", None, executor)
    auth.replace_policy(view, row.account, (1, ((1, executor, 1),)))  # whatever the executor signs
    freeze_free_balance(view, row.account, False)
    end_frozen_period(ctx, member)
    put_member(view, member, replace(row, until=0))
    ctx.emit(EstateEvent(member, executor))
    ctx.emit(DocumentEvent(member, document))
    return True


# --- what comes due


@method(ID, 22, Signed(), GOV, gas=100, zh="办理已经到期的资格和职务变动")
def settle(ctx: Context) -> Uint16:
    """Apply due changes: probations and suspensions that end, roles that start or end. Open to all."""
    changes, roles = settle_due(ctx.view, int(ctx.environment.height), int(ctx.environment.time))
    for change_event in (*changes, *roles):
        ctx.emit(change_event)
    return len(changes) + len(roles)


# --- who may


def _check_board(ctx: Context) -> None:
    from_gov = ctx.environment.system == GOV.name
    actor = ctx.actor
    if not from_gov and (actor is None or not auth.has_role(ctx.view, actor, BOARD, ctx.environment.waited)):
        fail(Code.ROLE, "members.board", BOARD, actor)


def check_second(ctx: Context, member: Member) -> None:
    """Check that a second person decides, not the one who began nor the one it is about."""
    if ctx.environment.system != GOV.name and ctx.actor in (member.by, member.account):
        fail(MembersError.SECOND_PERSON, "members.second_person", None, ctx.actor)
