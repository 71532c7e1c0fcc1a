"""Stopping is quick and takes few people, and gives nobody more power."""

from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.controls.stops import STOP_SECONDS
from protocol.contracts.treasury.records import PaymentState
from protocol.errors import Code
from tests.bench.gas_cases import by, gov, keep_gas_case
from tests.protocol.calls import controls
from tests.protocol.founded import DAY, DOC, c
from tests.protocol.ledger_world import person

SIGNATURES, STOPPED = ControlsError.SIGNATURES, ControlsError.STOPPED
NEW_FUND = c("treasury.create_fund", "roof", "a roof", 1, False)
TILL2 = person("till2")


def stop(officer, is_permanent=False):
    return c("controls.stop", officer, is_permanent)


def deposit(coop, teller):
    return coop.send(teller, c("assets.cash_in", teller, coop.members[20], 1, coop.share, coop.ref())).code


def test_one_supervisor_stops_one_teller_at_once_and_the_counter_stays_open(coop):
    keep_gas_case(coop, by(coop.supervisor, controls.stop(coop.till, False)))
    coop.do(coop.supervisor, stop(coop.till))
    assert (deposit(coop, coop.till), deposit(coop, TILL2)) == (STOPPED, 0)
    assert coop.request(coop.till, NEW_FUND).code == STOPPED
    assert coop.send(coop.supervisor, stop(TILL2)).code == SIGNATURES
    coop.wait(STOP_SECONDS - 60)
    assert deposit(coop, coop.till) == STOPPED
    coop.wait(120)
    assert (deposit(coop, coop.till), coop.ask("controls", "stops", None)) == (0, ())


def test_a_resolution_lifts_a_stop_or_makes_it_permanent(sacco):
    director, lift = sacco.directors[0], c("controls.lift", sacco.till)
    assert sacco.request(director, lift).code == ControlsError.NO_STOP
    sacco.do(director, stop(sacco.till))
    keep_gas_case(sacco, gov(controls.lift(sacco.till)))
    assert sacco.send(director, lift).code == SIGNATURES
    assert sacco.resolve(stop(sacco.till, is_permanent=True))[1] == 0
    sacco.wait(2 * STOP_SECONDS)
    assert deposit(sacco, sacco.till) == STOPPED
    assert sacco.resolve(lift)[1] == 0
    assert deposit(sacco, sacco.till) == 0


def test_a_stopped_officer_signs_for_no_role_but_remains_a_member(sacco):
    member, (treasurer, colleague, _) = sacco.members[20], sacco.treasurers
    sacco.do(member, *[c("treasury.request", 1, member, 2 * sacco.share, DOC)] * 2)
    sacco.do(sacco.supervisor, stop(treasurer))
    assert sacco.send(treasurer, c("treasury.approve", 1)).code == STOPPED
    assert sacco.send(treasurer, c("treasury.reject", 1)).code == Code.ROLE
    sacco.do(colleague, c("treasury.approve", 1))
    assert sacco.do(colleague, c("treasury.approve", 2), beside=[treasurer]) == PaymentState.REQUESTED
    sacco.do(treasurer, c("assets.transfer", treasurer, member, 1, 1, None))
    sacco.do(treasurer, c("members.revoke_role", treasurer, "treasurer"))


def test_stopping_directors_takes_two_and_never_shrinks_the_majority(coop):
    first, second, third, fourth, fifth = coop.directors
    assert coop.send(first, stop(fifth)).code == SIGNATURES
    assert [coop.file(first, [second], stop(one))[1] for one in (fifth, fourth)] == [0, SIGNATURES]
    coop.do(coop.supervisor, stop(fourth), beside=[third])
    assert coop.send(first, NEW_FUND, beside=[second, fourth, fifth]).code == SIGNATURES
    assert coop.by_founders(NEW_FUND) == SIGNATURES
    coop.do(first, NEW_FUND, beside=[second, third])


def test_only_the_members_remove_an_elected_officer(sacco):
    director = sacco.directors[-1]
    for attempt in (
        stop(sacco.supervisor, is_permanent=True),
        c("members.revoke_role", sacco.supervisor, "supervisors"),
    ):
        assert sacco.request(director, attempt).code == ControlsError.FOR_MEMBERS
    assert sacco.request(director, stop(sacco.members[20])).code == ControlsError.TERMS


def test_a_stopped_supervisor_keeps_the_veto(sacco):
    sacco.resolve(stop(sacco.supervisor))
    number, _ = sacco.resolve(c("members.grant_role", sacco.members[20], "valuer", 0))
    sacco.do(sacco.supervisor, c("controls.reject", number))
    sacco.wait(3 * DAY)
    assert sacco.offices(sacco.members[20]) == ()


def test_an_election_ends_a_permanent_stop(sacco):
    sacco.resolve(stop(sacco.valuer, is_permanent=True))
    sacco.elect("board", [sacco.valuer])
    assert sacco.ask("controls", "stop", sacco.valuer.address) is None
