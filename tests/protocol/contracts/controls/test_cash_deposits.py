"""Whose cash one teller may credit, and who gives the second count."""

import pytest

from protocol.contracts.controls.errors import ControlsError
from protocol.errors import Code
from tests.protocol.contracts.controls.office import TILL2, read_shillings
from tests.protocol.founded import DOC, c, staffed
from tests.protocol.ledger_world import person

STRANGER = person("stranger")


def take(coop, owner, shillings):
    return coop.do(coop.till, c("assets.cash_in", coop.till, owner, 1, shillings * 100, coop.ref()))


def test_under_version_1_one_teller_credits_a_stranger():
    coop = staffed(form=2)
    assert (take(coop, STRANGER, 25_000), read_shillings(coop, STRANGER)) == (0, 25_000)


def test_cash_for_a_stranger_waits_for_a_second_officer(office):
    confirm = c("assets.confirm_cash", take(office, STRANGER, 25_000))
    assert office.send(office.till, confirm).code == ControlsError.SIGNATURES
    assert read_shillings(office, STRANGER) == 0
    office.do(TILL2, confirm)
    assert read_shillings(office, STRANGER) == 25_000


def test_an_applicant_is_a_stranger_until_a_registrar_has_verified_them(office):
    number = office.do(office.registrar, c("members.apply", 1, STRANGER, DOC, None))
    assert office.do(office.till, c("teller.deposit", office.till, STRANGER, 1, 700_00, b"", ()))
    office.do(office.registrar, c("members.attest_kyc", number, 1, 1 << 30, DOC, DOC))
    assert (take(office, STRANGER, 3_000), read_shillings(office, STRANGER)) == (0, 3_000)


@pytest.mark.parametrize("method", ["assets.confirm_cash", "teller.confirm"])
def test_the_manager_a_treasurer_or_a_director_gives_the_second_count(office, method):
    member = office.members[20]
    before, confirm = read_shillings(office, member), c(method, take(office, member, 40_000))
    for other in (member, office.members[21], office.bookkeeper, office.registrar, office.bank):
        assert office.send(other, confirm).code == Code.ROLE
    for officer in (office.manager, office.treasurers[0], office.directors[0]):
        coop = office.fork()
        coop.do(officer, confirm)
        assert read_shillings(coop, member) == before + 40_000


def test_the_manager_does_not_count_her_own_deposit(office):
    confirm = c("teller.confirm", take(office, office.manager, 40_000))
    assert office.send(office.manager, confirm).code == ControlsError.SIGNATURES


def test_a_tellers_membership_is_her_own_account(office):
    own = office.members[20]
    office.resolve(c("controls.link_membership", office.till, office.number[own]))
    before, confirm = read_shillings(office, own), c("teller.confirm", take(office, own, 2_000))
    assert office.send(office.till, confirm).code == ControlsError.SIGNATURES
    office.do(TILL2, confirm)
    large = take(office, own, 40_000)
    assert office.send(TILL2, c("teller.confirm", large)).code == ControlsError.SIGNATURES
    office.do(office.till, c("assets.refund_cash", large))
    assert read_shillings(office, own) == before + 2_000
