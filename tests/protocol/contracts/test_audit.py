"""audit: who engages whom, a finding from raising to closing, replies to letters, limits."""

import pytest

from protocol.contracts.audit.contract import CONTRACT
from protocol.contracts.audit.errors import AuditError
from protocol.contracts.audit.readers import list_holding
from protocol.contracts.audit.records import (
    ANSWER_SECONDS,
    ENGAGEMENT_SECONDS_MAX,
    ENGAGEMENTS,
    FINDINGS,
    SUPERVISORS,
    FindingState,
    ReaderKind,
    Weight,
)
from protocol.contracts.policies import compute_address
from protocol.errors import Code
from protocol.vm.records import replace
from protocol.vm.view import View
from tests.bench.gas_cases import TWO, tagged
from tests.protocol.calls import audit, auth, members, multisig
from tests.protocol.contracts.coop_world import BOARD1, DAY, HASH, REGISTRAR, Coop
from tests.protocol.ledger_world import ALICE, BOB, CAROL, NONE, STRANGER, person

SUPERVISOR, READER, LATER, TREASURER = (person(name) for name in ("sol", "reader", "later", "treasurer"))
OPEN, ANSWERED, CLOSED, ACCEPTED = FindingState.words()
raise_ = getattr(audit, "raise")


class Audited(Coop):
    def __init__(self) -> None:
        super().__init__()
        self.gov(*[auth.open(who, actor=NONE) for who in (SUPERVISOR, READER, LATER, TREASURER)])
        self.gov(auth.grant_role(SUPERVISOR, SUPERVISORS), auth.grant_role(TREASURER, "treasurer"))
        self.join(ALICE)

    def terms(self, reader=READER, seconds=30 * DAY, days=(10, 20)):
        return audit.engage(reader, ReaderKind.EXTERNAL, 7, *days, until=self.time + seconds)

    def engage(self, reader=READER, seconds=30 * DAY):
        return self.do(SUPERVISOR, self.terms(reader, seconds))[0]

    def find(self, engagement=1, reader=READER, due=0):
        return self.do(reader, raise_(reader, engagement, Weight.MAJOR, "treasurer", due, HASH))[0]

    def answer(self, finding=1):
        self.do(TREASURER, audit.answer(TREASURER, finding, HASH))

    def finding(self, number=1):
        return FINDINGS.get(View(self.state), FINDINGS.key(number))

    def holding(self, reader=READER):
        return [
            number for number, _ in list_holding(self.running, View(self.state), reader.address, self.time)
        ]


@pytest.fixture
def coop() -> Audited:
    return Audited()


def test_supervisors_and_votes_engage_and_the_board_never(coop):
    assert coop.code(BOARD1, coop.terms()) == Code.ROLE
    assert (coop.engage(), coop.gov(coop.terms())) == (1, (2,))
    coop.gov(auth.grant_role(BOARD1, SUPERVISORS))
    assert coop.code(BOARD1, coop.terms()) == coop.code(BOARD1, audit.end(1)) == AuditError.BOARD


def test_who_signs_for_the_board_neither_reads_nor_engages(coop):
    board = compute_address(TWO)
    coop.gov(auth.open(board, actor=NONE), auth.grant_role(board, "board"))
    coop.do(ALICE, multisig.reveal(board, tagged(TWO)))
    assert coop.code(SUPERVISOR, coop.terms(ALICE)) == AuditError.HOLDS_OFFICE
    coop.gov(auth.grant_role(BOB, SUPERVISORS))
    assert coop.code(BOB, coop.terms()) == AuditError.BOARD


def test_who_holds_another_office_is_no_reader_from_then_on(coop):
    assert coop.code(SUPERVISOR, coop.terms(REGISTRAR)) == AuditError.HOLDS_OFFICE
    assert coop.code(SUPERVISOR, coop.terms(STRANGER)) == Code.NO_ACCOUNT
    coop.gov(auth.grant_role(READER, "auditor"))
    coop.engage()
    assert coop.holding() == [1]
    coop.gov(auth.grant_role(READER, "credit"))
    assert coop.holding() == []
    assert coop.code(READER, raise_(READER, 1, 1, "treasurer", 0, HASH)) == AuditError.NOT_READER


def test_an_engagement_lasts_400_days_at_most_and_to_its_last_second(coop):
    for wrong in ({"seconds": ENGAGEMENT_SECONDS_MAX + 1}, {"seconds": 0}, {"days": (11, 10)}):
        assert coop.code(SUPERVISOR, coop.terms(**wrong)) == AuditError.TERMS
    coop.engage(seconds=ENGAGEMENT_SECONDS_MAX)
    coop.run(seconds=ENGAGEMENT_SECONDS_MAX - 1)
    assert coop.holding() == [1]
    coop.run()
    assert coop.holding() == []
    assert coop.code(READER, raise_(READER, 1, 1, "treasurer", 0, HASH)) == AuditError.ENDED


def test_reader_supervisor_or_vote_end_it(coop):
    assert [coop.engage() for _ in range(3)] == [1, 2, 3]
    assert coop.code(TREASURER, audit.end(1)) == Code.ROLE
    coop.do(READER, audit.end(1))
    coop.do(SUPERVISOR, audit.end(2))
    assert coop.holding() == [3]
    coop.gov(audit.end(3))
    assert coop.holding() == []
    assert coop.code(READER, audit.end(3)) == AuditError.ENDED
    assert coop.code(READER, audit.end(4)) == AuditError.NO_ENGAGEMENT


def test_a_finding_from_raising_to_closing(coop):
    coop.engage()
    coop.find(due=coop.time + DAY)
    assert coop.code(READER, audit.settle(READER, 1, CLOSED)) == AuditError.STATE
    assert coop.code(BOARD1, audit.answer(BOARD1, 1, HASH)) == AuditError.NOT_OWNER
    assert coop.code(TREASURER, audit.answer(TREASURER, 2, HASH)) == AuditError.NO_FINDING
    due = coop.finding().due
    assert not coop.finding().is_overdue(due) and coop.finding().is_overdue(due + 1)
    for state in (OPEN, CLOSED):
        coop.answer()
        assert [one.finding for one in coop.ask("audit", "unsettled", None)] == [1]
        assert coop.code(TREASURER, audit.answer(TREASURER, 1, HASH)) == AuditError.STATE
        for who in (TREASURER, BOARD1, SUPERVISOR, ALICE):
            assert coop.code(who, audit.settle(who, 1, CLOSED)) == AuditError.NOT_READER
        assert coop.code(READER, audit.settle(READER, 1, ACCEPTED)) == AuditError.STATE
        coop.do(READER, audit.settle(READER, 1, state))
        assert coop.finding().state == state
    assert coop.code(READER, audit.settle(READER, 1, OPEN)) == AuditError.STATE
    assert coop.gov_outcome(audit.settle(READER, 1, ACCEPTED)).code == AuditError.STATE
    assert not coop.ask("audit", "unsettled", None)


def test_a_later_reader_settles_and_an_earlier_or_dismissed_one_does_not(coop):
    coop.engage(LATER)
    coop.find(coop.engage())
    coop.answer()
    coop.do(SUPERVISOR, audit.end(2))
    for who in (LATER, READER):
        assert coop.code(who, audit.settle(who, 1, CLOSED)) == AuditError.NOT_READER
    coop.engage(LATER)
    coop.do(LATER, audit.settle(LATER, 1, CLOSED))


def test_a_vote_accepts_and_never_closes(coop):
    coop.find(coop.engage())
    assert coop.gov_outcome(audit.settle(READER, 1, CLOSED)).code == AuditError.STATE
    coop.gov(audit.settle(READER, 1, ACCEPTED))
    assert coop.finding().is_settled


def test_the_owner_is_an_office_and_the_day_is_ahead(coop):
    coop.engage()
    assert coop.code(READER, raise_(READER, 1, 1, "credit", 0, HASH)) == AuditError.TERMS
    coop.gov(members.define_role("credit", "", "", 0, 0, holders_max=3, members_only=True))
    assert coop.code(READER, raise_(READER, 1, 1, "credit", coop.time, HASH)) == AuditError.TERMS
    coop.do(READER, raise_(READER, 1, 1, "credit", 0, HASH))


def test_a_member_raises_one_for_the_treasurer_and_closes_it(coop):
    assert coop.code(CAROL, raise_(CAROL, 0, 1, "treasurer", 0, HASH)) == AuditError.NOT_MEMBER
    assert coop.code(ALICE, raise_(ALICE, 0, 1, "board", 0, HASH)) == AuditError.TERMS
    assert coop.code(ALICE, raise_(ALICE, 0, 1, "treasurer", coop.time + 9, HASH)) == AuditError.TERMS
    coop.find(0, ALICE)
    assert coop.finding().due - coop.finding().raised == ANSWER_SECONDS
    coop.answer()
    coop.do(ALICE, audit.settle(ALICE, 1, CLOSED))


def test_replies_count_once_and_a_no_is_a_finding(coop):
    coop.engage()
    assert coop.code(CAROL, audit.reply(CAROL, 1, 7, True)) == AuditError.NOT_MEMBER
    assert coop.do(ALICE, audit.reply(ALICE, 1, 7, True), audit.reply(ALICE, 1, 8, False)) == (0, 1)
    assert coop.code(ALICE, audit.reply(ALICE, 1, 8, True)) == AuditError.REPLIED
    row = coop.ask("audit", "engagement", 1)
    assert (row.agreed, row.differed) == (1, 1)
    assert (coop.finding().raised_by, coop.finding().owner) == (ALICE.address, "treasurer")
    coop.answer()
    coop.do(ALICE, audit.settle(ALICE, 1, CLOSED))


def test_unsettled_findings_are_listed_by_their_time(coop):
    coop.engage()
    for days in (3, 1, 2):
        coop.find(due=coop.time + days * DAY)
    assert [one.finding for one in coop.ask("audit", "unsettled", None)] == [2, 3, 1]
    assert [one.finding for one in coop.ask("audit", "unsettled", 2)] == [3, 1]


def test_only_a_vote_sets_limits(coop):
    assert coop.code(BOARD1, audit.set_limit("A1", None, None, actor=0)) == Code.ROLE
    assert coop.gov_outcome(audit.set_limit("A9", None, 1)).code == AuditError.NO_INDICATOR
    assert coop.gov_outcome(audit.set_limit("E5", 2, 1)).code == AuditError.TERMS
    coop.gov(audit.set_limit("E5", 7_000, 7_000), audit.set_limit("A1", None, None))
    limits = [(one.name, one.low_bp, one.high_bp) for one in coop.ask("audit", "limits")]
    assert limits == [("A1", None, None), ("E5", 7_000, 7_000)]


def test_the_invariants_refuse_what_no_method_does(coop):
    coop.find(coop.engage())
    of_findings, of_engagements = (one.holds for one in CONTRACT.invariants)
    found, engaged = coop.finding(), ENGAGEMENTS.get(View(coop.state), ENGAGEMENTS.key(1))
    closed, longer = replace(found, state=CLOSED), replace(engaged.terms, until=engaged.terms.until + 1)
    for old, new in ((found, None), (found, replace(found, due=1)), (closed, found)):
        assert not of_findings([(b"", old, new)])
    for old, new in (
        (engaged, None),
        (engaged, replace(engaged, terms=longer)),
        (replace(engaged, ended=1), engaged),
    ):
        assert not of_engagements([(b"", old, new)])
