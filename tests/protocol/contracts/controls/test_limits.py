"""The named limits of controls, each at its value and one above."""

import pytest

from protocol.contracts.acts import WAIT_DAYS_MAX, Act, DutyKind
from protocol.contracts.controls import requests
from protocol.contracts.controls.bylaws import set_limits
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.controls.gate import Attempt, judge
from protocol.contracts.controls.records import APPROVALS_MAX, CHECKERS_MAX, PARTIES_MAX
from protocol.errors import Code
from protocol.vm.context import Context, Environment
from protocol.vm.view import View
from tests.protocol.founded import DAY, DOC, c, staffed

NEW_FUND = c("treasury.create_fund", "roof", "a roof", 1, False)


def test_a_bylaw_sets_a_waiting_period_of_at_most_so_many_days():
    (kind,) = [field.kind for field in set_limits.arguments if field.name == "wait_days"]
    assert (kind.holds(WAIT_DAYS_MAX), kind.holds(WAIT_DAYS_MAX + 1)) == (True, False)


def test_a_request_holds_so_many_approvals():
    coop = staffed(size=15 + APPROVALS_MAX + 1)
    tellers = coop.members[15:]
    coop.checked(coop.directors[-1], *[c("assets.set_cashier", one, 1, 9, 9, 9) for one in tellers[:16]])
    coop.checked(coop.directors[-1], *[c("assets.set_cashier", one, 1, 9, 9, 9) for one in tellers[16:]])
    # Any teller may approve the deposit, while the fund waits for the board.
    coop.checked(coop.directors[-1], c("assets.set_cashier", coop.directors[0], 1, 9, 9, 9))
    maker = coop.directors[0]
    hold = coop.do(maker, c("assets.cash_in", maker, maker, 1, 1, b"own"))
    number, _ = coop.file(maker, tellers[:-1], c("assets.confirm_cash", hold), NEW_FUND)
    assert len(coop.ask("controls", "request", number).approvals) == APPROVALS_MAX
    assert coop.approve(tellers[-1], number).code == Code.LIMIT


@pytest.mark.parametrize("more", [0, 1])
def test_a_request_records_so_many_parties_and_roles_but_all_of_them_count(sacco, more):
    maker, *others = sacco.directors
    members = [one.address for one in sacco.members[20 : 19 + PARTIES_MAX + more]]
    roles = (*[f"role {n}" for n in range(CHECKERS_MAX - 1 + more)], "valuer")
    act = Act(DutyKind.REVIEW, (*members, others[0].address), checkers=roles)

    def find_need(*approvers):
        environment = Environment(sacco.time, sacco.today, sacco.height + 1, 0, DOC, (maker.address,))
        environment.attempt = Attempt(tuple(one.address for one in (maker, *approvers)), 0, False)
        context = Context(
            View(sacco.state), sacco.running, environment, sacco.running.by_name["controls"], maker.address
        )
        assert judge(context, maker.address, act) is None
        return environment.attempt.needs[0]

    need = find_need(others[0])
    assert (len(need.parties), len(need.checkers), need.is_signed) == (PARTIES_MAX, CHECKERS_MAX, False)
    assert find_need(sacco.valuer).is_signed


def test_a_request_uses_no_more_gas_than_its_job_can_spare(sacco, monkeypatch):
    maker, appointment = sacco.directors[-1], c("members.grant_role", sacco.members[20], "valuer", 0)
    monkeypatch.setattr(requests, "REQUEST_GAS_MAX", 0)
    gas = sacco.request(maker, appointment).reason.actual
    monkeypatch.setattr(requests, "REQUEST_GAS_MAX", gas - 1)
    assert sacco.request(maker, appointment).code == Code.LIMIT
    monkeypatch.setattr(requests, "REQUEST_GAS_MAX", gas)
    assert sacco.resolve(appointment)[1] == ControlsError.WAIT
    sacco.wait(3 * DAY)
    assert sacco.offices(sacco.members[20]) == ("valuer",)
