"""Changes of a member's record, and repeated checks of identity."""

import pytest

from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.directory.entries import find_entry
from protocol.contracts.directory.records import EntryKind
from protocol.vm.view import View
from tests.protocol.contracts.controls.office import list_requests
from tests.protocol.founded import DAY, DOC, c, staffed

NEW = bytes([7]) * 32
EDITS = ("directory.set_record", "directory.set_identity")


def enter(coop):
    member = coop.members[20]
    coop.do(coop.registrar, c("directory.add_record", member, DOC, DOC))
    return member


def read_record(coop, member):
    return find_entry(View(coop.state), member.address, EntryKind.RECORD).commitment


def verify(coop, member):
    return c("members.attest_kyc", coop.number[member], 1, 1 << 30, DOC, NEW)


def test_under_version_1_one_registrar_replaces_an_identity():
    coop = staffed(form=2)
    member = enter(coop)
    coop.do(coop.registrar, c("directory.set_identity", member, DOC, NEW), verify(coop, member))
    assert read_record(coop, member) == coop.ask("members", "member", coop.number[member]).tag == NEW


@pytest.mark.parametrize("method", EDITS)
def test_a_record_changes_with_a_second_officer_and_not_by_waiting(office, method):
    member = enter(office)
    change = c(method, member, DOC, NEW)
    assert office.send(office.registrar, change).code == ControlsError.SIGNATURES
    number, _ = office.file(office.registrar, (), change)
    office.wait(5 * DAY)
    assert read_record(office, member) == DOC
    office.approve(office.till, number)
    assert read_record(office, member) == NEW


def test_the_member_can_reject_a_change(office):
    member = enter(office)
    number, _ = office.file(office.registrar, (), c(EDITS[0], member, DOC, NEW))
    office.do(member, c("controls.reject", number))
    assert (list_requests(office), read_record(office, member)) == ([], DOC)


def test_a_repeated_check_of_identity_takes_two(office):
    member = office.members[20]
    assert office.send(office.registrar, verify(office, member)).code == ControlsError.SIGNATURES
    office.file(office.registrar, [office.manager], verify(office, member))
    assert office.ask("members", "member", office.number[member]).tag == NEW
