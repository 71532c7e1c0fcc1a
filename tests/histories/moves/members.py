"""Joining, standing, death and leaving, and the offices."""

from protocol.contracts.activity import ACTIVITY
from protocol.contracts.members.records import MEMBERS, ROLES, MemberKind, MemberStatus
from protocol.contracts.shares.records import HOLDINGS
from protocol.contracts.voting.records import DORMANT_LISTS, DORMANT_VOTERS
from protocol.vm.view import View
from tests.histories.authority import BY_VOTE, list_holders
from tests.histories.declare import Moves
from tests.histories.values import OFFICES
from tests.protocol.contracts.test_members import check_members
from tests.protocol.founded import DAY

moves = Moves("members", weight=2)
moves.add_drawn("update_kyc", "pay_fee", "settle", "certify", "stay_active", weight=0.5)


@moves.invariant
def check_register(world):
    check_members(world.coop)


@moves.add("apply", "attest_kyc", "admit", "decline", weight=4)
def join(history):
    account, registrar = history.add_person(), history.officer("registrar")
    kind = history.pick(MemberKind.PERSON, *MemberKind.words())
    if not (member := history.call("members.apply", by=registrar, kind=kind, account=account, referrer=None)):
        return
    if history.chance(0.1):
        history.call("members.decline", by=history.pick(account, history.officer("board")), member=member)
        return
    history.call("members.attest_kyc", by=registrar, member=member, level=1, until=1 << 30)
    yield DAY
    history.fund(account, 25 * history.coop.share)
    history.call("members.pay_fee", account=account)
    history.call("shares.buy", from_=account, class_=1, shares=5)
    history.call("members.admit", member=member)


@moves.add("suspend", "confirm_suspension", "lift_suspension")
def suspend(history):
    member = history.number_of(history.member())
    history.call("members.suspend", member=member)
    yield history.pick(1, 5) * DAY
    history.call("members.confirm_suspension", member=member)
    yield history.pick(1, 40) * DAY
    history.call("members.lift_suspension", member=member)


@moves.add("announce_expulsion", "expel", weight=0.4)
def expel(history):
    member = history.number_of(history.member())
    history.call("members.announce_expulsion", member=member)
    yield 35 * DAY
    history.call("members.expel", member=member)


@moves.add("exit", "leave")
def give_notice(history):
    account = history.member()
    member = history.number_of(account)
    history.call("members.exit", account=account)
    for (_, share_class), holding in history.rows(HOLDINGS, member).items():
        history.call("shares.request", from_=account, class_=share_class, shares=holding.count)
    yield 35 * DAY
    history.call("members.leave", by=account, member=member)


@moves.add("leave", weight=2)
def leave(history):
    leaving = (MemberStatus.EXITING, MemberStatus.DECEASED, MemberStatus.EXPELLED)
    if found := history.pick_row(MEMBERS, where=lambda member: member.status in leaving):
        number, member = found
        history.call(
            "members.leave", by=history.pick(member.account, history.officer("registrar")), member=number
        )


@moves.add("report_death", "refute_death", "open_estate")
def report_death(history):
    account = history.member()
    member = history.number_of(account)
    history.call("members.report_death", member=member)
    yield 3 * DAY
    if history.chance(0.4):
        history.call("members.refute_death", account=account)
        return
    yield 35 * DAY
    history.call("members.open_estate", member=member, executor=history.member())


@moves.add("grant_role", "cancel_role", weight=5, at_first=3)
def fill_vacancy(history):
    roles = history.rows(ROLES)
    vacant = [role for role in OFFICES if (role,) in roles and len(list_holders(history, role)) < 2]
    role = history.pick(*vacant or [role for role in OFFICES if (role,) in roles])
    office, holder = roles[role,].terms, history.member()
    by = history.officer(office.admin) if office.admin else BY_VOTE
    history.call("members.grant_role", by=by, holder=holder, role=role, term_seconds=office.term_seconds_max)
    if office.guardian and history.chance(0.5):
        history.call("members.cancel_role", by=history.officer(office.guardian), holder=holder, role=role)


@moves.add("revoke_role", weight=0.5)
def dismiss(history):
    role = history.pick(*OFFICES)
    holder = history.officer(role)
    history.call(
        "members.revoke_role", by=history.pick(holder, history.officer("board")), holder=holder, role=role
    )


@moves.add("define_role", "delay_role", weight=0.4, at_first=1)
def define_office(history):
    history.call(
        "members.define_role",
        role="assessor",
        admin="board",
        guardian="supervisors",
        delay_seconds=history.pick(0, 3 * DAY, 20 * DAY),
        term_seconds_max=0,
        holders_max=3,
        members_only=False,
    )
    if history.chance(0.3):
        history.call("members.delay_role", role="valuer", seconds=history.pick(0, DAY))


@moves.add("set_rules", weight=0.1)
def change_admission(history):
    share = history.coop.share
    history.call(
        "members.set_rules",
        asset=1,
        entry_fee=history.pick(0, share // 10),
        shares=share,
        kyc_level=1,
        probation_days=history.pick(0, 30),
    )


@moves.add("set_dormancy", weight=0.3, at_first=1)
def change_dormancy(history):
    months = history.pick(3, 3, 12, 0)
    history.call("members.set_dormancy", months=months, is_out_of_quorum=bool(months) and history.chance(0.7))


@moves.add("reactivate", weight=0.5)
def reactivate(history):
    if found := history.pick_row(ACTIVITY, where=lambda row: row.is_dormant(history.time)):
        history.call("members.reactivate", by=history.officer("desk"), account=found[0])


@moves.invariant
def check_dormancy(world):
    """Nobody is dormant without a notice of 30 days, and the quorum leaves out what its list holds."""
    view = View(world.coop.state)
    for _, row in ACTIVITY.scan(view):
        assert row.is_imported_dormant or not row.has_notice or row.dormant_from - row.noticed_at > 29 * DAY
    for key, listed in DORMANT_LISTS.scan(view):
        voters = DORMANT_VOTERS.scan(view, *DORMANT_LISTS.parts(key))
        assert listed.weight == sum(voter.weight for _, voter in voters)
