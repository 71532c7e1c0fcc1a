"""members, offices: delay, term, guardian, number of holders, and what is lost with the standing."""

import pytest

from protocol.codec import Value, encode
from protocol.contracts import auth
from protocol.contracts.members import records as m
from protocol.contracts.members.errors import MembersError
from protocol.contracts.members.queries import query_role
from protocol.contracts.members.records import DefinedRole, RoleTerms
from protocol.contracts.members.status import settle_due
from protocol.contracts.multisig.errors import MultisigError
from protocol.contracts.multisig.records import PendingState
from protocol.contracts.policies import single_key_policy
from protocol.errors import Code, Rejected
from protocol.params import PENDING_DELAY_SECONDS_MAX, QUERY_ITEMS_MAX
from protocol.vm.program import literal
from protocol.vm.view import View
from tests.protocol import calls
from tests.protocol.calls import members
from tests.protocol.contracts.coop_world import BOARD1, DAY, HASH, REGISTRAR, Coop
from tests.protocol.ledger_world import ALICE, BOB, CAROL, STRANGER, Person

TERM = 365 * DAY


def define(
    role: str,
    delay: int = 0,
    term: int = 0,
    holders: int = 3,
    members_only: bool = False,
    admin: str = "board",
) -> Value:
    return members.define_role(role, admin, "registrar", delay, term, holders, members_only)


def grant(who: Person, role: str, term: int = 0) -> Value:
    return members.grant_role(who, role, term)


def cancel(who: Person, role: str) -> Value:
    return members.cancel_role(who, role)


def revoke(who: Person, role: str) -> Value:
    return members.revoke_role(who, role)


def holds(coop: Coop, who: Person, role: str) -> bool:
    return auth.holds_role(View(coop.state), who.address, role)


@pytest.fixture
def coop() -> Coop:
    coop = Coop()
    coop.gov(define("treasurer", 2 * DAY, TERM), define("clerk"), define("chair", members_only=True))
    return coop


def test_an_office_begins_after_its_delay_and_ends_with_its_term(coop: Coop) -> None:
    (effective_at,) = coop.do(BOARD1, grant(ALICE, "treasurer", TERM))
    assert effective_at == coop.time - 1 + 2 * DAY
    assert type(effective_at) is int
    offices = coop.ask("members", "offices", ALICE.address)
    assert offices == (("treasurer", effective_at - 2 * DAY, effective_at, effective_at + TERM, False),)
    coop.wait(2 * DAY - 2)
    assert not holds(coop, ALICE, "treasurer")
    coop.wait(1)
    assert holds(coop, ALICE, "treasurer")
    coop.wait(TERM - 4)
    assert holds(coop, ALICE, "treasurer")
    coop.wait(1)
    assert not holds(coop, ALICE, "treasurer") and coop.ask("members", "offices", ALICE.address) == ()


def test_an_office_that_nobody_began_in_its_term_only_ends(coop: Coop) -> None:
    coop.do(BOARD1, grant(ALICE, "treasurer", 1))
    coop.wait(3 * DAY)
    assert not holds(coop, ALICE, "treasurer") and coop.ask("members", "offices", ALICE.address) == ()


def test_terms_at_the_limit_and_one_beyond(coop: Coop) -> None:
    assert coop.code(BOARD1, grant(ALICE, "treasurer", TERM + 1)) == MembersError.ROLE_TERM
    assert coop.code(BOARD1, grant(ALICE, "treasurer", 0)) == MembersError.ROLE_TERM
    coop.do(BOARD1, grant(ALICE, "treasurer", TERM))
    with pytest.raises(Rejected):
        coop.run(coop.tx(grant(BOB, "clerk", m.ROLE_TERM_SECONDS_MAX + 1), actors=(BOARD1,)))
    coop.do(BOARD1, grant(BOB, "clerk", m.ROLE_TERM_SECONDS_MAX))
    for delay, term, holders in (
        (m.ROLE_DELAY_SECONDS_MAX, m.ROLE_TERM_SECONDS_MAX, m.ROLE_HOLDERS_MAX),
        (m.ROLE_DELAY_SECONDS_MAX + 1, 0, 1),
        (0, m.ROLE_TERM_SECONDS_MAX + 1, 1),
        (0, 0, m.ROLE_HOLDERS_MAX + 1),
        (0, 0, 0),
    ):
        if (delay, term, holders) == (
            m.ROLE_DELAY_SECONDS_MAX,
            m.ROLE_TERM_SECONDS_MAX,
            m.ROLE_HOLDERS_MAX,
        ):
            coop.gov(define("x", delay, term, holders))
            continue
        with pytest.raises(Rejected):
            coop.gov(define("x", delay, term, holders))


def test_the_guardian_cancels_what_waits(coop: Coop) -> None:
    coop.do(BOARD1, grant(ALICE, "treasurer", TERM))
    assert coop.code(BOARD1, cancel(ALICE, "treasurer")) == Code.ROLE
    coop.do(REGISTRAR, cancel(ALICE, "treasurer"))
    assert coop.code(REGISTRAR, cancel(ALICE, "treasurer")) == MembersError.ROLE_NOT_HELD
    coop.do(BOARD1, grant(ALICE, "treasurer", TERM))
    coop.run(seconds=2 * DAY - 2)
    assert coop.code(REGISTRAR, cancel(ALICE, "treasurer"), seconds=2) == MembersError.ROLE_HELD


def test_who_gives_and_who_takes(coop: Coop) -> None:
    assert coop.code(ALICE, grant(ALICE, "clerk")) == Code.ROLE
    assert coop.code(BOARD1, grant(ALICE, "nothing")) == MembersError.ROLE_UNKNOWN
    assert coop.code(BOARD1, grant(STRANGER, "clerk")) == Code.NO_ACCOUNT
    coop.do(BOARD1, grant(ALICE, "clerk"))
    assert holds(coop, ALICE, "clerk")
    assert coop.code(BOARD1, grant(ALICE, "clerk")) == MembersError.ROLE_HELD
    assert coop.code(BOB, revoke(ALICE, "clerk")) == Code.ROLE
    coop.do(BOARD1, revoke(ALICE, "clerk"))
    assert not holds(coop, ALICE, "clerk")
    assert coop.code(BOARD1, revoke(ALICE, "clerk")) == MembersError.ROLE_NOT_HELD
    coop.do(BOARD1, grant(ALICE, "clerk"))
    coop.do(ALICE, revoke(ALICE, "clerk"))
    assert not holds(coop, ALICE, "clerk")
    coop.gov(define("locked", admin=""))
    assert coop.code(BOARD1, grant(ALICE, "locked")) == Code.ROLE
    coop.gov(members.grant_role(ALICE, "locked", term_seconds=0))
    assert holds(coop, ALICE, "locked")


def test_holders_at_the_limit_and_one_beyond(coop: Coop) -> None:
    for who in (ALICE, BOB, CAROL):
        coop.do(BOARD1, grant(who, "clerk"))
    assert coop.code(BOARD1, grant(REGISTRAR, "clerk")) == MembersError.ROLE_FULL
    coop.do(BOARD1, revoke(BOB, "clerk"))
    coop.do(BOARD1, grant(REGISTRAR, "clerk"))
    assert coop.read(query_role.question("clerk")) == DefinedRole(
        RoleTerms(
            admin="board",
            guardian="registrar",
            delay_seconds=0,
            term_seconds_max=0,
            holders_max=3,
            members_only=False,
        ),
        holders=3,
    )
    assert coop.ask("members", "role", "nothing") is None


def test_a_member_who_is_suspended_loses_the_offices_of_members(coop: Coop) -> None:
    assert coop.code(BOARD1, grant(ALICE, "chair")) == MembersError.NOT_ACTIVE
    coop.join(ALICE)
    coop.do(BOARD1, grant(ALICE, "chair"), grant(ALICE, "clerk"))
    coop.do(BOARD1, members.suspend(member=1, document=HASH))
    assert not holds(coop, ALICE, "chair") and holds(coop, ALICE, "clerk")


def test_settling_is_bounded_and_goes_on(coop: Coop) -> None:
    coop.gov(define("many", DAY, 0, m.ROLE_HOLDERS_MAX), define("more", DAY, 0, m.ROLE_HOLDERS_MAX))
    people = [Person(ALICE.key, type(ALICE.address)(n.to_bytes(20, "big"))) for n in range(51)]
    for role in ("many", "more"):
        for who in people:
            coop.gov(calls.auth.open(who), members.grant_role(who, role, term_seconds=0))

    def due(seconds: int = 0) -> int:
        return len(settle_due(View(coop.state), coop.height, coop.time + seconds)[1])

    assert due(DAY) == m.DUE_PER_BLOCK_MAX, "a block does this by itself, within a bound"
    coop.run(seconds=DAY + 1)
    assert due() == 2 * len(people) - m.DUE_PER_BLOCK_MAX
    coop.run()
    assert due() == 0
    assert coop.do(BOARD1, members.settle()) == (0,)


def test_offices_are_listed_within_bounds(coop: Coop) -> None:
    for n in range(QUERY_ITEMS_MAX + 1):
        coop.gov(define(f"r{n}"), members.grant_role(ALICE, f"r{n}", term_seconds=0))
    offices = coop.ask("members", "offices", ALICE.address)
    assert isinstance(offices, tuple) and len(offices) == QUERY_ITEMS_MAX


# --- offices that act with a delay


@pytest.fixture
def slow(coop: Coop) -> Coop:
    """Found a co-op whose registrar acts with a delay of a day, guarded by the clerk, who is Carol."""
    coop.gov(
        members.define_role(
            "registrar",
            admin="",
            guardian="clerk",
            delay_seconds=0,
            term_seconds_max=0,
            holders_max=3,
            members_only=False,
        ),
        calls.auth.grant_role(CAROL, "clerk"),
        members.delay_role("registrar", DAY),
    )
    coop.ok(coop.tx(calls.multisig.reveal(REGISTRAR, literal(single_key_policy(REGISTRAR.key)))))
    assert coop.ask("members", "role_delay", "registrar") == DAY
    return coop


def propose(coop: Coop) -> Value:
    raw = encode((((calls.auth.id, 1),), (calls.auth.open(STRANGER),)))
    (done,) = coop.do(
        REGISTRAR, calls.multisig.propose(REGISTRAR, REGISTRAR, raw, expires=coop.time + 5 * DAY)
    )
    return done


def test_an_office_with_a_delay_acts_by_what_has_waited_alone(slow: Coop) -> None:
    opening: Value = calls.auth.open(STRANGER)
    receipt = slow.failed(slow.tx(opening, actors=(REGISTRAR,)))
    assert receipt.code == Code.ROLE and receipt.reason is not None
    assert receipt.reason.rule == "vm.role_delay" and receipt.reason.limit == "registrar"
    assert propose(slow) == (1, PendingState.OPEN, Code.ROLE)
    execute: Value = calls.multisig.execute(REGISTRAR, pending=1)
    slow.wait(DAY - 3)
    assert slow.do(REGISTRAR, execute) == ((PendingState.OPEN, Code.ROLE),)
    assert slow.do(REGISTRAR, execute) == ((PendingState.EXECUTED, Code.OK),)
    assert auth.is_open(View(slow.state), STRANGER.address)
    slow.gov(members.delay_role("registrar", seconds=0))
    slow.do(REGISTRAR, opening)


def test_the_guardian_stops_what_waits_and_nobody_else(slow: Coop) -> None:
    propose(slow)
    for who in (BOB, BOARD1):
        assert slow.code(who, calls.multisig.cancel(who, pending=1)) == MultisigError.NOT_SIGNER
    assert slow.do(CAROL, calls.multisig.cancel(CAROL, pending=1)) == ((PendingState.CANCELLED, 0),)
    slow.wait(DAY)
    assert slow.code(REGISTRAR, calls.multisig.execute(REGISTRAR, pending=1)) == MultisigError.NOT_OPEN


def test_a_guardian_has_no_say_over_an_office_that_acts_at_once(slow: Coop) -> None:
    propose(slow)
    slow.gov(members.delay_role("registrar", seconds=0))
    assert slow.code(CAROL, calls.multisig.cancel(CAROL, pending=1)) == MultisigError.NOT_SIGNER


def test_a_role_with_a_delay_meets_no_policy_and_no_check_inside_a_method(slow: Coop) -> None:
    slow.gov(define("board", admin=""), members.delay_role("board", seconds=1))
    assert slow.code(BOARD1, grant(ALICE, "clerk")) == Code.ROLE
    view = View(slow.state)
    assert auth.holds_role(view, BOARD1.address, "board")
    assert not auth.has_role(view, BOARD1.address, "board") and auth.has_role(
        view, BOARD1.address, "board", 1
    )


def test_delay_of_an_office_at_the_limit_and_one_beyond(coop: Coop) -> None:
    coop.gov(members.delay_role("clerk", PENDING_DELAY_SECONDS_MAX))
    with pytest.raises(Rejected):
        coop.gov(members.delay_role("clerk", seconds=PENDING_DELAY_SECONDS_MAX + 1))
    with pytest.raises(AssertionError):
        coop.gov(members.delay_role("nothing", seconds=1))


@pytest.mark.parametrize(("term", "later"), [(2 * TERM, 2 * TERM), (DAY, TERM), (0, 0)])
def test_from_version_3_a_vote_extends_a_term_without_a_free_seat_and_the_admin_does_not(term, later):
    coop = Coop(versions={"members": 2})
    coop.gov(define("clerk", holders=1), grant(ALICE, "clerk", TERM))
    (before,) = coop.ask("members", "offices", ALICE.address, None)
    assert coop.gov_outcome(grant(ALICE, "clerk", term)).code == MembersError.ROLE_HELD
    coop.upgrade("members")
    assert coop.code(BOARD1, grant(ALICE, "clerk", term)) == MembersError.ROLE_HELD
    end = {0: 0, TERM: before.term_end}.get(later, coop.time + later)
    coop.gov(grant(ALICE, "clerk", term))
    (office,) = coop.ask("members", "offices", ALICE.address, None)
    assert (office.term_end, office.in_effect, coop.ask("members", "role", "clerk").holders) == (end, True, 1)
