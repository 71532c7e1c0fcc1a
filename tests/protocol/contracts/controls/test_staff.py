"""What the manager may do, and an employee who is also a member."""

import pytest

from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.lending.errors import LendingError
from protocol.errors import Code
from tests.bench.gas_cases import gov, keep_gas_case
from tests.protocol.calls import controls
from tests.protocol.contracts.controls.jobs import apply_for_loan, deposit
from tests.protocol.contracts.controls.office import open_office
from tests.protocol.founded import TERM, c


@pytest.mark.parametrize(("form", "code"), [(2, ControlsError.SIGNATURES), (3, 0)])
def test_the_manager_signs_a_count(form, code):
    coop = open_office(form)
    assert (
        coop.send(coop.till, c("assets.count_cash", coop.till, 1, 0, 0), beside=[coop.manager]).code == code
    )


def test_the_manager_stops_staff_but_not_those_who_oversee_her(office):
    stop_supervisor = c("controls.stop", office.supervisor, False)
    assert office.send(office.manager, stop_supervisor, beside=office.directors[:1]).code == Code.ROLE
    assert (
        office.send(office.directors[0], stop_supervisor, beside=[office.manager]).code
        == ControlsError.SIGNATURES
    )
    office.do(office.manager, c("controls.stop", office.till, False))
    assert office.send(office.till, deposit(office, office.members[20], 1)).code == ControlsError.STOPPED


def test_the_manager_has_no_vote_even_beside_the_last_director(office):
    last, *others = office.directors
    for one in others:
        office.do(one, c("members.revoke_role", one, "board"))
    fund = c("treasury.create_fund", "Roof", "", 1, False)
    assert office.send(last, fund, beside=[office.manager]).code == ControlsError.SIGNATURES
    office.do(last, fund, beside=[office.supervisor])


def test_the_manager_and_the_registrar_keep_away_from_the_counter(office):
    for appointment in (
        c("members.grant_role", office.manager, "bookkeeper", TERM),
        c("assets.set_cashier", office.manager, 1, 100, 100, 100),
        c("members.grant_role", office.bank, "manager", TERM),
        c("members.grant_role", office.registrar, "desk", TERM),
    ):
        assert office.request(office.directors[0], appointment).code == ControlsError.INCOMPATIBLE


def test_a_tellers_two_accounts_are_one_person(office):
    till, own = office.till, office.members[20]
    assert office.fork().do(till, deposit(office, own, 10)) == 0
    keep_gas_case(office, gov(controls.link_membership(till, office.number[own])))
    assert office.resolve(c("controls.link_membership", till, office.number[own]))[1] == 0
    assert office.do(till, deposit(office, own, 10)) != 0, "it is pending under a hold"
    decided = office.send(own, c("lending.decide", apply_for_loan(office, own)))
    assert (decided.code, decided.reason.rule) == (LendingError.COMMITTEE, "lending.insider")
    office.checked(office.directors[0], c("members.grant_role", own, "treasurer", TERM))
    count = c("assets.count_cash", till, 1, 5_000_00, 5_000_00)
    assert office.send(till, count, beside=[own]).code == ControlsError.SIGNATURES
    office.do(till, count, beside=[office.manager])
