"""What a member owes for a reversed deposit is held and collected, however money reaches their account."""

import pytest

from protocol.contracts import sched
from protocol.contracts.ledger.accounts import UNDER_LIEN, account_key, get_account
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.ledger.liens import LienError
from protocol.contracts.lending.debtors_job import DEBTORS_JOB
from protocol.contracts.members.errors import MembersError
from protocol.contracts.members.records import MemberStatus
from protocol.contracts.teller.contract import CONTRACT
from protocol.vm.view import View
from tests.bench.gas_cases import Case, keep_gas_case
from tests.protocol.calls import teller
from tests.protocol.contracts.teller.counter import (
    assert_refused,
    current,
    open_savings,
    owed,
    reverse,
    spend,
    take,
)
from tests.protocol.founded import DAY, DOC, c, staffed
from tests.protocol.ledger_world import NONE


@pytest.fixture
def coop():
    return staffed()


@pytest.fixture
def member(coop):
    """Return a member who has nothing in the current account."""
    spend(coop, coop.members[20])
    return coop.members[20]


def leave_owing(coop, member, amount):
    number, _ = take(coop, member, amount)
    spend(coop, member, amount)
    reverse(coop, number)


def pay_to(coop, member, amount):
    coop.do(coop.members[21], c("assets.transfer", coop.members[21], member, 1, amount, None))


def pay_away(coop, member, amount):
    return c("assets.transfer", member, coop.members[29], 1, amount, None)


def as_job(call):
    return Case((call,), (), "sched:teller")


def list_jobs(coop):
    view = View(coop.state)
    return [*sched.JOBS.scan_index(view, sched.BY_OWNER, CONTRACT.address), *DEBTORS_JOB.scan(view)]


def is_flagged(coop, member):
    row = get_account(View(coop.state), account_key(member.address, Chart.FREE_BALANCE, 1))
    return bool(row.flags & UNDER_LIEN)


def test_money_that_arrives_by_transfer_is_held_for_the_claim_and_repays_it_that_night(coop, member):
    leave_owing(coop, member, 700_00)
    pay_to(coop, member, 1_000_00)
    for call in (pay_away(coop, member, 300_01), c("assets.cash_out", member, coop.till, 1, 300_01, b"w")):
        assert_refused(coop, member, call, LienError.UNDER_LIEN)
    assert coop.ask("assets", "balance", member.address, 1).available == 300_00
    coop.do(member, pay_away(coop, member, 100_00))
    keep_gas_case(coop, as_job(teller.collect_claim(member.address, 1, actor=NONE)))
    coop.wait(DAY)
    assert (current(coop, member), owed(coop, member)) == (200_00, 0)
    assert not list_jobs(coop) and not is_flagged(coop, member)


def test_one_job_collects_all_claims_on_a_member_in_parts(coop, member):
    first, second = (take(coop, member, 300_00)[0] for _ in range(2))
    spend(coop, member)
    reverse(coop, first)
    reverse(coop, second)
    for left in (400_00, 200_00, 0):
        assert len(list_jobs(coop)) == 1
        pay_to(coop, member, 200_00)
        coop.wait(2 * DAY)
        assert (current(coop, member), owed(coop, member)) == (0, left)
    assert not list_jobs(coop)


def test_a_claim_from_before_the_upgrade_keeps_its_age_and_gives_up_its_own_job():
    coop = staffed(form=2)
    member = coop.members[20]
    open_savings(coop, member, 1_000_00)
    spend(coop, member)
    leave_owing(coop, member, 700_00)
    coop.wait(30 * DAY)
    assert owed(coop, member) == 700_00
    coop.adopt_newest()
    coop.wait(2 * DAY)
    assert (owed(coop, member), list_jobs(coop)) == (0, [])


def test_a_mistaken_deposit_is_not_kept_by_parking_it_in_savings(coop, member):
    number, _ = take(coop, member, 5_000_00)
    account = open_savings(coop, member, 5_000_00)
    reverse(coop, number)
    borrower = coop.members[22]
    loan = coop.do(borrower, c("lending.apply", borrower, 1, 2_500_00, 12, 1_000_000_00, ""))
    guarantee = c("security.offer_guarantee", member, loan, account, 1_000_00)
    assert_refused(coop, member, guarantee, LienError.UNDER_LIEN)
    coop.do(member, c("savings.close", member, account))
    assert_refused(coop, member, pay_away(coop, member, 1), LienError.UNDER_LIEN)


def test_a_mistaken_deposit_is_not_kept_by_putting_it_on_hold(coop, member):
    take(coop, coop.members[22], 5_000_00)
    number, _ = take(coop, member, 5_000_00)
    hold = coop.do(member, c("assets.cash_out", member, coop.till, 1, 5_000_00, b"w"))
    reverse(coop, number)
    coop.do(member, c("assets.cancel_cash", hold))
    assert_refused(coop, member, pay_away(coop, member, 1), LienError.UNDER_LIEN)


def test_a_frozen_account_repays_the_claim_once_it_is_open_again(coop, member):
    coop.elect("compliance", [coop.members[25]])
    number, _ = take(coop, member, 100_00)
    coop.do(coop.members[25], c("assets.freeze", member, 1, DOC, coop.time + DAY))
    reverse(coop, number)
    coop.wait(DAY)
    assert_refused(coop, member, pay_away(coop, member, 1), LienError.UNDER_LIEN)
    coop.wait(DAY)
    assert (current(coop, member), owed(coop, member)) == (0, 0)


def test_a_write_off_ends_the_lien_and_the_job(coop, member):
    leave_owing(coop, member, 700_00)
    assert coop.resolve(c("teller.write_off", member, 1, 700_00))[1] == 0
    assert not is_flagged(coop, member)
    coop.wait(DAY)
    assert not list_jobs(coop)


def test_a_membership_does_not_end_while_a_claim_is_open(coop, member):
    buyer = coop.number[coop.members[22]]
    coop.do(member, c("members.exit", member), c("shares.request_transfer", member, 1, 5, buyer))
    coop.checked(coop.directors[0], c("shares.approve_transfer", coop.number[member], 1, 5, buyer))
    leave_owing(coop, member, 700_00)
    leave = c("members.leave", coop.number[member])
    assert_refused(coop, member, leave, MembersError.OBLIGED)
    take(coop, member, 700_00)
    assert coop.do(member, leave) == MemberStatus.EXITED
