"""members: joining by the rule, every step against every standing, what comes due, the dead, history."""

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from protocol.chain.transaction import SignedTransaction
from protocol.codec import Value
from protocol.contracts.members import records as m
from protocol.contracts.members import status as standing
from protocol.contracts.members.errors import MembersError
from protocol.contracts.members.queries import Obligation, query_hearing, query_obligations, query_rules
from protocol.contracts.members.records import Hearing, MemberStatus, Rules
from protocol.errors import CallFailed, Code, Rejected
from protocol.params import QUERY_ITEMS_MAX
from protocol.vm.program import acted_by
from protocol.vm.records import replace
from protocol.vm.view import View
from tests.protocol.calls import assets, auth, members
from tests.protocol.contracts.coop_world import (
    BOARD1,
    BOARD2,
    DAY,
    HASH,
    REGISTRAR,
    Coop,
    attest,
    check_books,
    tag_of,
)
from tests.protocol.ledger_world import ALICE, BOB, CAROL, COOP, NONE, STRANGER, Person, World, person


def apply_call(who: Person, referrer: int | None = None, kind: int = 1) -> Value:
    return members.apply(kind, who, HASH, referrer)


@pytest.fixture
def coop() -> Coop:
    return Coop()


# --- joining


def test_whoever_meets_the_rule_is_admitted(coop: Coop) -> None:
    (number,) = coop.do(ALICE, apply_call(ALICE))
    coop.ok(coop.cash_in(ALICE, 100))
    assert coop.do(REGISTRAR, attest(number, tag_of(ALICE))) == (MemberStatus.APPLICANT,)
    receipt = coop.ok(coop.tx(members.pay_fee(ALICE)))[0]
    assert receipt.results == (10,)
    changed = [(e.member, e.from_, e.to) for e in standing.Changed.find_all(receipt.events)]
    assert changed == [(number, MemberStatus.APPLICANT, MemberStatus.ACTIVE)]
    member = coop.member(1)
    assert (member.status, member.joined_height, member.fee_paid) == (MemberStatus.ACTIVE, coop.height, 10)
    assert coop.free(ALICE) == 90
    assert coop.ask("members", "eligible_at", coop.height) == 1
    check_books(coop)


@pytest.mark.parametrize(
    "rule, short, enough",
    [
        ("members.kyc_level", {"kyc_level": 1}, {"kyc_level": 2}),
        ("members.kyc_until", {"kyc_until": 20_453}, {"kyc_until": 20_454}),
        ("members.entry_fee", {"fee_paid": 9}, {"fee_paid": 10}),
        ("members.shares", {"shares_paid": 499}, {"shares_paid": 500}),
    ],
)
def test_each_condition_at_its_limit_and_one_below(
    coop: Coop, rule: str, short: dict[str, int], enough: dict[str, int]
) -> None:
    coop.gov(
        members.set_rules(COOP, entry_fee=10, shares=500, kyc_level=2, probation_days=0, by_itself=False)
    )
    coop.do(ALICE, apply_call(ALICE))
    full = replace(coop.member(1), kyc_level=2, kyc_until=20_454, fee_paid=10, shares_paid=500)
    coop.write_member(1, replace(full, **short))  # type: ignore[arg-type]
    refused = coop.failed(coop.tx(members.admit(member=1), actors=(BOARD1,)))
    assert (
        refused.code == MembersError.RULE_NOT_MET
        and refused.reason is not None
        and refused.reason.rule == rule
    )
    coop.write_member(1, replace(full, **enough))  # type: ignore[arg-type]
    assert coop.do(BOARD1, members.admit(member=1)) == (MemberStatus.ACTIVE,)


def test_without_rules_nobody_is_admitted() -> None:
    world = World()
    world.ok(world.tx(apply_call(ALICE)))
    receipt = world.failed(world.tx(members.pay_fee(ALICE)))
    assert receipt.code == MembersError.RULE_NOT_MET
    member = m.find_member(View(world.state), 1)
    assert member is not None
    with pytest.raises(CallFailed) as failure:
        standing.check_rule(View(world.state), member, 0)
    assert failure.value.reason.rule == "members.rules"


def test_probation_ends_in_its_last_second(coop: Coop) -> None:
    coop.gov(members.set_rules(COOP, entry_fee=10, shares=0, kyc_level=1, probation_days=30, by_itself=True))
    number = coop.join(ALICE)
    assert coop.member(number).status == MemberStatus.PROBATION
    coop.wait(30 * DAY - 2)
    assert coop.member(number).status == MemberStatus.PROBATION
    coop.wait(1)
    assert coop.member(number).status == MemberStatus.ACTIVE


def test_probation_days_at_the_limit_and_one_beyond(coop: Coop) -> None:
    coop.gov(
        members.set_rules(
            COOP, entry_fee=10, shares=0, kyc_level=1, probation_days=m.PROBATION_DAYS_MAX, by_itself=True
        )
    )
    with pytest.raises(Rejected):
        coop.gov(
            members.set_rules(
                COOP,
                entry_fee=10,
                shares=0,
                kyc_level=1,
                probation_days=m.PROBATION_DAYS_MAX + 1,
                by_itself=True,
            )
        )


def test_one_application_for_each_account(coop: Coop) -> None:
    number = coop.join(ALICE)
    assert coop.code(ALICE, apply_call(ALICE)) == MembersError.HAS_APPLIED
    coop.do(ALICE, members.exit(ALICE))
    assert coop.code(ALICE, apply_call(ALICE)) == MembersError.HAS_APPLIED
    coop.do(REGISTRAR, members.leave(number))
    assert coop.do(ALICE, apply_call(ALICE)) == (number + 1,)


def test_application_by_others(coop: Coop) -> None:
    assert coop.code(BOB, apply_call(ALICE)) == Code.POLICY_UNMET
    newcomer = person("newcomer")
    coop.do(REGISTRAR, apply_call(newcomer))
    assert coop.ask("auth", "account", newcomer.address) is not None
    assert coop.code(BOB, apply_call(BOB, referrer=9)) == MembersError.UNKNOWN_MEMBER
    coop.do(BOB, apply_call(BOB, referrer=1))
    assert coop.member(2).referrer == 1


def test_the_same_person_twice(coop: Coop) -> None:
    first = coop.join(ALICE)
    (second,) = coop.do(BOB, apply_call(BOB))
    assert coop.code(REGISTRAR, attest(second, tag_of(ALICE))) == MembersError.DUPLICATE
    coop.do(ALICE, members.exit(ALICE), members.leave(first))
    coop.do(REGISTRAR, attest(second, tag_of(ALICE)))
    coop.do(REGISTRAR, attest(second, tag_of(BOB)))  # a corrected tag gives the old one back
    (third,) = coop.do(CAROL, apply_call(CAROL))
    coop.do(REGISTRAR, attest(third, tag_of(ALICE)))


def test_who_attests(coop: Coop) -> None:
    coop.do(REGISTRAR, apply_call(REGISTRAR))
    assert coop.code(REGISTRAR, attest(1, tag_of(REGISTRAR))) == MembersError.SECOND_PERSON
    assert coop.code(ALICE, attest(1, tag_of(ALICE))) == Code.ROLE
    assert coop.code(REGISTRAR, attest(9, tag_of(ALICE))) == MembersError.UNKNOWN_MEMBER
    with pytest.raises(Rejected):
        coop.run(coop.tx(attest(1, tag_of(ALICE), level=m.KYC_LEVEL_MAX + 1), actors=(REGISTRAR,)))


def test_other_data_must_be_attested_again(coop: Coop) -> None:
    number = coop.join(ALICE)
    coop.do(ALICE, members.update_kyc(ALICE, kyc_commit=bytes(32)))
    member = coop.member(number)
    assert (member.kyc_commit, member.kyc_level, member.status) == (bytes(32), 0, MemberStatus.ACTIVE)
    assert (
        coop.code(STRANGER_OPEN, members.update_kyc(STRANGER_OPEN.address, kyc_commit=bytes(32)))
        == MembersError.UNKNOWN_MEMBER
    )


STRANGER_OPEN = CAROL
"""An account without a membership."""


def test_fee_once_and_back_when_declined(coop: Coop) -> None:
    (number,) = coop.do(ALICE, apply_call(ALICE))
    coop.ok(coop.cash_in(ALICE, 9))
    assert coop.code(ALICE, members.pay_fee(ALICE)) == Code.FUNDS
    coop.ok(coop.cash_in(ALICE, 1))
    coop.do(ALICE, members.pay_fee(ALICE))
    assert coop.code(ALICE, members.pay_fee(ALICE)) == MembersError.FEE_PAID
    assert coop.code(BOB, members.decline(number)) == Code.ROLE
    coop.gov(
        members.set_rules(asset=7, entry_fee=99, shares=0, kyc_level=1, probation_days=0, by_itself=True)
    )  # other rules do not change what goes back
    coop.do(BOARD1, members.decline(number))
    assert coop.free(ALICE) == 10 and coop.member(1).status == MemberStatus.DECLINED
    assert coop.code(REGISTRAR, attest(number, tag_of(ALICE))) == MembersError.STANDING
    check_books(coop)


def test_an_applicant_withdraws(coop: Coop) -> None:
    (number,) = coop.do(ALICE, apply_call(ALICE))
    coop.do(REGISTRAR, attest(number, tag_of(ALICE)))
    coop.do(ALICE, members.decline(number))
    assert coop.member(1).status == MemberStatus.DECLINED
    (second,) = coop.do(ALICE, apply_call(ALICE))
    coop.do(REGISTRAR, attest(second, tag_of(ALICE)))


# --- every step against every standing

GOV_STEPS = {
    "admit": members.admit(member=1, actor=NONE),
    "decline": members.decline(member=1, actor=NONE),
    "suspend": members.suspend(member=1, document=HASH, actor=NONE),
    "confirm": members.confirm_suspension(member=1, document=HASH, actor=NONE),
    "lift": members.lift_suspension(member=1, actor=NONE),
    "expel": members.expel(member=1),
    "leave": members.leave(member=1, actor=NONE),
    "report_death": members.report_death(member=1, document=HASH, actor=NONE),
}
OWN_STEPS = {"exit": members.exit(ALICE), "refute_death": members.refute_death(ALICE)}


@pytest.mark.parametrize("status", range(MemberStatus.APPLICANT, MemberStatus.DECLINED + 1))
@pytest.mark.parametrize("step", sorted(standing.STEPS.keys() - {"pass"}))
def test_steps(coop: Coop, step: str, status: int) -> None:
    coop.join(ALICE)
    until = coop.time if status == MemberStatus.DECEASED else 0
    coop.write_member(1, replace(coop.member(1), status=status, until=until, before=MemberStatus.ACTIVE))
    if step == "leave" and status == MemberStatus.DECEASED:
        coop.write_member(1, replace(coop.member(1), until=0))
    if step == "expel" and status in standing.STEPS[step][0]:
        coop.gov(members.announce_expulsion(member=1, document=HASH))
        coop.run(seconds=m.HEARING_SECONDS)
    if step in OWN_STEPS:
        code = coop.code(ALICE, OWN_STEPS[step])
        allowed = MembersError.UNKNOWN_MEMBER if status not in m.OPEN_STATUSES else MembersError.STANDING
    else:
        code, allowed = coop.gov_outcome(GOV_STEPS[step]).code, MembersError.STANDING
    before, after = standing.STEPS[step]
    assert code == (Code.OK if status in before else allowed)
    assert coop.member(1).status == (after if status in before else status)


# --- suspension, expulsion


def test_a_suspension_ends_unless_confirmed(coop: Coop) -> None:
    coop.join(ALICE)
    (until,) = coop.do(BOARD1, members.suspend(member=1, document=HASH))
    assert until == coop.time - 1 + m.SUSPENSION_SECONDS
    coop.wait(m.SUSPENSION_SECONDS - 2)
    assert coop.member(1).status == MemberStatus.SUSPENDED
    coop.wait(1)
    assert coop.member(1).status == MemberStatus.ACTIVE


def test_a_second_person_confirms(coop: Coop) -> None:
    coop.join(ALICE)
    coop.do(BOARD1, members.suspend(member=1, document=HASH))
    assert (
        coop.code(BOARD1, members.confirm_suspension(member=1, document=HASH)) == MembersError.SECOND_PERSON
    )
    assert coop.code(ALICE, members.confirm_suspension(member=1, document=HASH)) == Code.ROLE
    coop.do(BOARD2, members.confirm_suspension(member=1, document=HASH))
    coop.wait(m.SUSPENSION_SECONDS + 1)
    assert coop.member(1).status == MemberStatus.SUSPENDED
    coop.do(BOARD2, members.lift_suspension(member=1))
    assert coop.member(1).status == MemberStatus.ACTIVE


def test_expulsion_after_its_hearing(coop: Coop) -> None:
    coop.join(ALICE)
    assert coop.gov_outcome(members.expel(member=1)).code == MembersError.TOO_EARLY
    (from_time,) = coop.do(BOARD1, members.announce_expulsion(member=1, document=HASH))
    assert coop.read(query_hearing.question(1)) == Hearing(from_time, document=HASH)
    assert type(from_time) is int
    coop.run(seconds=from_time - coop.time - 1)
    assert coop.gov_outcome(members.expel(member=1)).code == MembersError.TOO_EARLY
    coop.run()
    coop.gov(members.expel(member=1))
    assert coop.member(1).status == MemberStatus.EXPELLED
    assert coop.code(BOARD1, members.expel(member=1, actor=0)) == Code.ROLE


# --- leaving


def test_obligations_keep_a_member(coop: Coop) -> None:
    coop.join(ALICE)
    coop.do(ALICE, members.exit(ALICE))
    view = View(coop.state)
    standing.bind(view, 1, 31)
    standing.bind(view, 1, 31)
    coop.state.apply(view.collect_writes())
    assert coop.read(query_obligations.question(1, after=None)) == (Obligation(contract=31, count=2),)
    receipt = coop.failed(coop.tx(members.leave(member=1)))
    assert receipt.code == MembersError.OBLIGED and receipt.reason is not None and receipt.reason.actual == 31
    view = View(coop.state)
    standing.unbind(view, 1, 31)
    standing.unbind(view, 1, 31)
    coop.state.apply(view.collect_writes())
    coop.do(REGISTRAR, members.leave(member=1))
    assert coop.member(1).status == MemberStatus.EXITED


def test_a_death_and_the_estate(coop: Coop) -> None:
    coop.join(ALICE)
    coop.do(REGISTRAR, members.report_death(member=1, document=HASH))
    assert coop.code(ALICE, assets.transfer(ALICE, BOB, COOP, amount=1, memo=None)) == Code.FROZEN
    assert coop.code(REGISTRAR, members.leave(member=1)) == MembersError.TOO_EARLY
    coop.run(seconds=m.ESTATE_SECONDS - 4)
    estate = members.open_estate(member=1, executor=CAROL, document=HASH)
    assert coop.code(BOARD1, estate) == MembersError.TOO_EARLY
    assert coop.code(REGISTRAR, estate) == Code.ROLE
    assert (
        coop.code(BOARD1, members.open_estate(member=1, executor=STRANGER, document=HASH)) == Code.NO_ACCOUNT
    )
    coop.do(BOARD1, estate)
    with pytest.raises(Rejected):  # the old key signs no more
        coop.run(coop.pay(ALICE, BOB, 1))
    coop.ok(as_executor(coop, assets.transfer(ALICE, CAROL, COOP, amount=1_000, memo=None)))
    assert coop.free(CAROL) == 1_000
    assert (
        coop.gov_outcome(members.open_estate(member=1, executor=CAROL, document=HASH)).code
        == MembersError.STANDING
    )
    coop.do(REGISTRAR, members.leave(member=1))
    assert coop.member(1).status == MemberStatus.EXITED
    check_books(coop)


def as_executor(coop: Coop, call: Value) -> SignedTransaction:
    ordered = sorted((ALICE, CAROL), key=lambda p: p.address)
    tx = coop.tx(acted_by(ordered.index(ALICE), call), actors=(ALICE, CAROL))
    return coop.sign(tx.tx, (ordered.index(CAROL), CAROL.key))


def test_the_living_say_so(coop: Coop) -> None:
    coop.join(ALICE)
    coop.do(REGISTRAR, members.report_death(member=1, document=HASH))
    assert coop.ask("members", "eligible_at", coop.height) == 0
    coop.do(ALICE, members.refute_death(ALICE))
    assert coop.member(1).status == MemberStatus.ACTIVE
    coop.do(ALICE, assets.transfer(ALICE, BOB, COOP, amount=1, memo=None))


@pytest.mark.parametrize(
    "before", [MemberStatus.PROBATION, MemberStatus.ACTIVE, MemberStatus.SUSPENDED, MemberStatus.EXITING]
)
def test_a_refuted_death_gives_back_what_was(coop: Coop, before: int) -> None:
    coop.join(ALICE)
    coop.write_member(1, replace(coop.member(1), status=before))
    coop.do(REGISTRAR, members.report_death(member=1, document=HASH))
    coop.do(ALICE, members.refute_death(ALICE))
    assert coop.member(1).status == before


def test_who_reported_the_death_does_not_open_the_estate(coop: Coop) -> None:
    coop.join(ALICE)
    coop.gov(auth.grant_role(REGISTRAR, "board"))
    coop.do(REGISTRAR, members.report_death(member=1, document=HASH))
    coop.run(seconds=m.ESTATE_SECONDS)
    assert (
        coop.code(REGISTRAR, members.open_estate(member=1, executor=CAROL, document=HASH))
        == MembersError.SECOND_PERSON
    )


def test_an_open_estate_is_not_refuted(coop: Coop) -> None:
    coop.join(ALICE)
    coop.do(REGISTRAR, members.report_death(member=1, document=HASH))
    coop.run(seconds=m.ESTATE_SECONDS)
    coop.do(BOARD1, members.open_estate(member=1, executor=CAROL, document=HASH))
    (receipt,) = coop.run(as_executor(coop, members.refute_death(ALICE))).receipts
    assert receipt.code == MembersError.STANDING


# --- history


def test_standing_at_a_height(coop: Coop) -> None:
    coop.run()
    coop.join(ALICE)
    joined = coop.height
    for _ in range(3):
        coop.run()
    coop.do(BOARD1, members.suspend(member=1, document=HASH))
    suspended = coop.height
    coop.do(BOARD1, members.lift_suspension(member=1))

    def at(height: int) -> Value:
        return coop.ask("members", "standing_at", 1, height)

    assert [at(0), at(joined - 1), at(joined)] == [None, MemberStatus.APPLICANT, MemberStatus.ACTIVE]
    assert [at(suspended - 1), at(suspended), at(suspended + 1)] == [
        MemberStatus.ACTIVE,
        MemberStatus.SUSPENDED,
        MemberStatus.ACTIVE,
    ]
    assert at(m.HEIGHT_LAST) == MemberStatus.ACTIVE and at(m.HEIGHT_LAST + 1) is None
    heights = (joined - 1, joined, suspended, suspended + 1, 1 << 50)
    assert [coop.ask("members", "eligible_at", height) for height in heights] == [0, 1, 0, 1, 1]


def test_lists_and_absences(coop: Coop) -> None:
    assert coop.ask("members", "member", 1) is None
    assert coop.ask("members", "by_account", ALICE.address) is None
    assert coop.ask("members", "hearing", 1) is None
    assert coop.read(query_rules.question()) == Rules(
        asset=COOP, entry_fee=10, shares=0, kyc_level=1, probation_days=0, by_itself=True
    )
    assert World().ask("members", "rules") is None
    for number in range(QUERY_ITEMS_MAX + 2):
        coop.gov(members.apply(kind=1, account=person(f"m{number}").address, kyc_commit=HASH, referrer=None))
    first = coop.ask("members", "members", 0)
    assert isinstance(first, tuple) and len(first) == QUERY_ITEMS_MAX
    last = coop.ask("members", "members", QUERY_ITEMS_MAX)
    assert isinstance(last, tuple) and len(last) == 2
    assert coop.ask("members", "members", (1 << 32) - 1) == ()
    found = coop.ask("members", "by_account", person("m0").address)
    assert found == coop.ask("members", "member", 1)


# --- whatever is called

PEOPLE = (ALICE, BOB, CAROL)
actors = st.sampled_from((*PEOPLE, BOARD1, BOARD2, REGISTRAR))
numbers = st.integers(1, 4)


@st.composite
def drawn_calls(draw: st.DrawFn) -> Value:
    who, other = draw(st.sampled_from(PEOPLE)), draw(st.sampled_from(PEOPLE))
    number = draw(numbers)
    choices = [
        *[members.apply(kind=1, account=who, kyc_commit=HASH, referrer=None)] * 2,
        *[members.attest_kyc(number, level=1, until=1 << 31, evidence=HASH, tag=tag_of(other))] * 3,
        members.update_kyc(who, HASH),
        *[members.pay_fee(who)] * 3,
        members.admit(number),
        members.decline(number),
        members.suspend(number, HASH),
        members.confirm_suspension(number, HASH),
        members.lift_suspension(number),
        members.announce_expulsion(number, HASH),
        members.exit(who),
        *[members.leave(number)] * 2,
        members.report_death(number, HASH),
        members.refute_death(who),
        members.open_estate(number, other, HASH),
        members.settle(),
    ]
    return draw(st.sampled_from(choices))


@settings(max_examples=60, deadline=None)
@given(
    st.lists(st.tuples(actors, st.lists(drawn_calls(), min_size=1, max_size=2)), min_size=20, max_size=60),
    st.sampled_from([1, 10 * DAY]),
)
def test_invariants(drafts: list[tuple[Person, list[Value]]], pause: int) -> None:
    coop = Coop()
    for who in PEOPLE:
        coop.ok(coop.cash_in(who, 100))
    for who, instructions in drafts:
        coop.run(seconds=pause)
        try:
            coop.run(coop.tx(*instructions, actors=(who,)))
        except Rejected:
            continue  # a deceased member's old key
        check_members(coop)
    check_books(coop)


def check_members(coop: Coop) -> None:
    """Check tags, accounts, the count of voters and the newest checkpoints against the records."""
    view = View(coop.state)
    found = {m.MEMBERS.parts(key)[0]: row for key, row in m.MEMBERS.scan(view)}
    active = [member for member in found.values() if member.status == MemberStatus.ACTIVE]
    assert standing.count_eligible(view, coop.height) == len(active)
    opened = [member for member in found.values() if member.status in m.OPEN_STATUSES]
    assert len({member.account for member in opened}) == len(opened)
    tags = [member.tag for member in opened if member.tag]
    assert len(set(tags)) == len(tags)
    assert sorted(tags) == [m.TAGS.parts(key)[0] for key, _ in m.TAGS.scan(view)]
    for number, member in found.items():
        assert type(number) is int
        assert standing.find_standing(view, number, coop.height) == member.status
