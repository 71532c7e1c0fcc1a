"""The rules of the contract directory on a founded co-op, and what one registrar can do alone."""

from functools import cache

import pytest

from protocol import crypto
from protocol.contracts.acts import ANY, DutyKind
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.directory.entries import find_entry, walk_changed, walk_entries
from protocol.contracts.directory.errors import DirectoryError
from protocol.contracts.directory.records import (
    ATTACHMENTS_MAX,
    COOP,
    NOTES_MAX,
    RETENTION_DAYS,
    RETENTION_DAYS_MAX,
    EntryKind,
)
from protocol.contracts.members.records import MemberStatus
from protocol.errors import Code, Rejected
from protocol.vm.view import View
from tests.bench.gas_cases import by, by_both, gov, keep_gas_case
from tests.protocol.calls import directory
from tests.protocol.founded import DAY, DOC, FORM, c, staffed
from tests.protocol.ledger_world import person

RECORD, CONTACTS, NEW, NEWER = (crypto.sha256(bytes([n])) for n in range(4))
NOTE, ATTACHMENT = EntryKind.NOTE, EntryKind.ATTACHMENT


@cache
def _with_records(form=FORM):
    coop = staffed(form=form)
    coop.ada, coop.applicant = coop.members[20], person("applicant")
    coop.number[coop.applicant] = coop.do(coop.registrar, c("members.apply", 1, coop.applicant, DOC, None))
    people = (coop.ada, coop.applicant, coop.registrar, coop.till)
    coop.do(coop.registrar, *[c("directory.add_record", one, RECORD, CONTACTS) for one in people])
    return coop


@pytest.fixture
def coop():
    return _with_records().fork()


def counting(coop, one, kind):
    entry = find_entry(View(coop.state), one.address, kind)
    return entry and entry.commitment


def ask_for_contacts(coop, one, commitment=NEW):
    coop.do(coop.registrar, c("directory.propose_contacts", one, commitment))
    return coop.file(coop.registrar, (), c("directory.set_contacts", one, CONTACTS, commitment))


def attach_many(coop, account, kind, count):
    calls = [c("directory.attach", account, kind, crypto.sha256(b"%d %d" % (kind, n))) for n in range(count)]
    for first in range(0, count, 60):
        coop.do(coop.registrar, *calls[first : first + 60])


def test_each_method_succeeds_for_whom_it_is_meant(coop):
    registrar, ada = coop.registrar, coop.ada
    coop.do(registrar, c("directory.propose_contacts", ada, NEW), c("directory.attach", ada, NOTE, NEW))
    keep_gas_case(coop, by(registrar, directory.add_record(coop.members[21], NEW, NEWER)))
    keep_gas_case(coop, by_both(registrar, coop.till, directory.set_record(ada, RECORD, NEWER)))
    keep_gas_case(coop, by_both(registrar, coop.till, directory.set_identity(ada, RECORD, NEWER)))
    keep_gas_case(coop, by(registrar, directory.propose_contacts(ada, NEWER)))
    keep_gas_case(coop, by_both(registrar, coop.till, directory.set_contacts(ada, CONTACTS, NEW)))
    keep_gas_case(coop, by(ada, directory.set_own_entry(ada, EntryKind.NOMINEES, None, NEWER)))
    keep_gas_case(coop, by(coop.till, directory.attach(ada, NOTE, NEWER)))
    keep_gas_case(coop, by_both(registrar, coop.directors[0], directory.detach(NEW)))
    keep_gas_case(coop, by(registrar, directory.set_pepper(None, NEW)))
    keep_gas_case(coop, gov(directory.set_retention(RETENTION_DAYS_MAX)))
    coop.do(coop.applicant, c("members.decline", coop.number[coop.applicant]))
    keep_gas_case(coop, by(registrar, directory.erase(coop.applicant), after=(RETENTION_DAYS + 1) * DAY))
    assert counting(coop, ada, EntryKind.RECORD) == RECORD


def test_of_two_edits_of_one_version_the_second_is_refused(coop):
    coop.file(coop.registrar, [coop.till], c("directory.set_record", coop.ada, RECORD, NEW))
    assert (
        coop.send(coop.registrar, c("directory.set_record", coop.ada, RECORD, NEWER)).code
        == DirectoryError.STALE
    )
    entry = find_entry(View(coop.state), coop.ada.address, EntryKind.RECORD)
    assert (entry.commitment, entry.author) == (NEW, coop.registrar.address)
    assert coop.time - 5 < entry.time < coop.time


def test_a_second_first_record_cannot_replace_the_contact_details(coop):
    assert (
        coop.send(coop.registrar, c("directory.add_record", coop.ada, NEW, NEW)).code == DirectoryError.STALE
    )


@pytest.mark.parametrize("account", [person("nobody").address, COOP])
def test_a_record_needs_an_account(coop, account):
    assert coop.send(coop.registrar, c("directory.add_record", account, NEW, NEW)).code == Code.NO_ACCOUNT


def test_only_a_registrar_edits_a_record_and_not_their_own_alone(coop):
    for who in (coop.ada, coop.till, coop.directors[0]):
        assert coop.send(who, c("directory.set_record", coop.ada, RECORD, NEW)).code == Code.ROLE
    own = c("directory.set_record", coop.registrar, RECORD, NEW)
    assert coop.send(coop.registrar, own).code == ControlsError.SIGNATURES
    assert coop.checked(coop.registrar, own) == (2, 0)


def test_a_new_name_or_id_ends_the_verification_and_other_changes_keep_it(coop):
    def level():
        return coop.ask("members", "member", coop.number[coop.ada]).kyc_level

    coop.file(coop.registrar, [coop.till], c("directory.set_record", coop.ada, RECORD, NEW))
    number, _ = ask_for_contacts(coop, coop.ada)
    coop.approve(coop.till, number)
    assert (counting(coop, coop.ada, EntryKind.CONTACTS), level()) == (NEW, 1)
    coop.file(coop.registrar, [coop.till], c("directory.set_identity", coop.ada, NEW, NEWER))
    assert level() == 0


def test_under_controls_1_one_registrar_changes_a_phone_after_48_hours_in_the_queue():
    coop = _with_records(2).fork()
    change = c("directory.set_contacts", coop.ada, CONTACTS, NEW)
    proposal = c("directory.propose_contacts", coop.ada, NEW)
    assert coop.send(coop.registrar, proposal, change, beside=[coop.members[21]]).code == ControlsError.WAIT
    assert ask_for_contacts(coop, coop.ada)[1] == ControlsError.WAIT
    coop.wait(2 * DAY - 60)
    assert counting(coop, coop.ada, EntryKind.CONTACTS) == CONTACTS
    coop.wait(120)
    assert counting(coop, coop.ada, EntryKind.CONTACTS) == NEW
    assert counting(coop, coop.ada, EntryKind.PROPOSED_CONTACTS) is None


def test_under_controls_1_a_bylaw_can_ask_for_a_second_officer():
    coop = _with_records(2).fork()
    coop.pass_bylaw(c("controls.set_limits", DutyKind.CONTACT_CHANGE, 0, 0, ANY, 0, 0, 0))
    assert ask_for_contacts(coop, coop.ada)[1] == ControlsError.SIGNATURES


@pytest.mark.parametrize("form", [2, FORM])
def test_a_second_officer_puts_a_new_phone_into_effect(form):
    coop = _with_records(form).fork()
    number, _ = ask_for_contacts(coop, coop.ada)
    (need,) = coop.ask("controls", "needs", number)
    assert {coop.till.address, coop.directors[0].address} <= set(need.eligible)
    assert coop.approve(coop.members[21], number).code == Code.ROLE
    assert coop.approve(coop.till, number).results == (0,)
    assert counting(coop, coop.ada, EntryKind.CONTACTS) == NEW


def test_an_officer_is_no_second_person_for_their_own_phone(coop):
    number, _ = ask_for_contacts(coop, coop.till)
    assert coop.approve(coop.till, number).code == ControlsError.NOT_APPROVER
    assert ask_for_contacts(coop, coop.registrar)[1] == ControlsError.SIGNATURES


def test_the_member_rejects_a_phone_that_they_did_not_ask_for(coop):
    number, _ = ask_for_contacts(coop, coop.ada)
    coop.do(coop.ada, c("controls.reject", number))
    coop.wait(3 * DAY)
    assert counting(coop, coop.ada, EntryKind.CONTACTS) == CONTACTS


def test_a_newer_proposal_voids_the_request_for_the_older_one(coop):
    number, _ = ask_for_contacts(coop, coop.ada)
    ask_for_contacts(coop, coop.ada, NEWER)
    assert coop.approve(coop.till, number).results == (DirectoryError.NOT_PROPOSED,)


def test_only_the_member_signs_their_nominees(coop):
    def sign(one, previous, commitment, kind=EntryKind.NOMINEES):
        return c("directory.set_own_entry", one, kind, previous, commitment)

    assert coop.send(coop.registrar, sign(coop.ada, None, NEW)).code != 0
    assert coop.send(coop.members[21], sign(coop.members[21], None, NEW)).code == DirectoryError.NO_FILE
    with pytest.raises(Rejected):
        coop.send(coop.ada, sign(coop.ada, CONTACTS, NEW, EntryKind.CONTACTS))
    coop.do(coop.ada, sign(coop.ada, None, NEW))
    assert coop.send(coop.ada, sign(coop.ada, None, NEWER)).code == DirectoryError.STALE
    coop.do(coop.ada, sign(coop.ada, NEW, None))
    assert counting(coop, coop.ada, EntryKind.NOMINEES) is None


def test_any_officer_files_a_note_and_two_remove_it(coop):
    assert coop.send(coop.members[21], c("directory.attach", coop.ada, NOTE, NEW)).code == Code.ROLE
    for at, who in enumerate(
        (coop.till, coop.bank, coop.loan_officers[0], coop.treasurers[0], coop.supervisor)
    ):
        coop.do(who, c("directory.attach", coop.ada, NOTE, crypto.sha256(b"note %d" % at)))
    coop.do(coop.till, c("directory.attach", coop.ada, NOTE, NEW))
    assert coop.send(coop.till, c("directory.attach", None, NOTE, NEW)).code == DirectoryError.ATTACHED
    assert coop.send(coop.registrar, c("directory.detach", NEW)).code == ControlsError.SIGNATURES
    assert coop.file(coop.registrar, coop.directors[:1], c("directory.detach", NEW))[1] == 0
    assert coop.ask("directory", "file", coop.ada.address).notes == 5
    assert coop.send(coop.registrar, c("directory.detach", NEW)).code == DirectoryError.NO_DOCUMENT


def test_the_limit_of_attachments_is_for_members_only(coop):
    attach_many(coop, coop.ada, ATTACHMENT, ATTACHMENTS_MAX)
    assert coop.send(coop.till, c("directory.attach", coop.ada, ATTACHMENT, NEW)).code == DirectoryError.FULL
    invoices = [crypto.sha256(b"invoice %d" % n) for n in range(ATTACHMENTS_MAX + 1)]
    coop.do(coop.till, *[c("directory.attach", None, ATTACHMENT, one) for one in invoices])


def test_replacing_the_secret_of_the_duplicate_check_takes_a_resolution(coop):
    coop.do(coop.registrar, c("directory.set_pepper", None, NEW))
    assert coop.send(coop.registrar, c("directory.set_pepper", None, NEWER)).code == DirectoryError.STALE
    replacement = c("directory.set_pepper", NEW, NEWER)
    assert coop.file(coop.registrar, coop.directors[:2], replacement)[1] == ControlsError.SIGNATURES
    assert coop.file(coop.registrar, coop.directors[:3], replacement)[1] == 0


def test_the_fullest_file_is_erased_once_the_retention_period_after_leaving_has_passed(coop):
    who, erase = coop.applicant, c("directory.erase", coop.applicant)
    attach_many(coop, who, NOTE, NOTES_MAX)
    assert coop.send(coop.till, c("directory.attach", who, NOTE, NEW)).code == DirectoryError.FULL
    assert coop.ask("directory", "retention") == RETENTION_DAYS
    with pytest.raises(Rejected):
        coop.send(coop.registrar, c("directory.set_retention", RETENTION_DAYS_MAX + 1))
    assert coop.send(coop.directors[0], c("directory.set_retention", 0)).code != 0
    coop.pass_bylaw(c("directory.set_retention", 3))
    for in_use in (who, coop.till):
        assert coop.send(coop.registrar, c("directory.erase", in_use)).code == DirectoryError.IN_USE
    coop.do(who, c("members.decline", coop.number[who]))
    assert coop.ask("members", "member", coop.number[who]).status == MemberStatus.DECLINED
    coop.wait(3 * DAY - 60)
    assert coop.send(coop.registrar, erase).code == DirectoryError.RETAINED
    coop.wait(120)
    before = max(revision for revision, _ in walk_changed(View(coop.state), 0))
    coop.do(coop.registrar, erase)
    assert list(walk_entries(View(coop.state), who.address)) == []
    assert list(walk_changed(View(coop.state), before)) == [(before + 1, who.address)]
    assert coop.ask("directory", "file", who.address).former_member == coop.number[who]
    assert coop.send(coop.registrar, erase).code == DirectoryError.NO_FILE


def test_the_co_ops_own_notes_such_as_the_text_of_a_finding_are_never_removed(coop):
    finding = c("audit.raise", coop.supervisor, 0, 2, "treasurer", 0, NEW)
    papers = [c("directory.attach", None, kind, one) for kind, one in ((NOTE, NEW), (ATTACHMENT, NEWER))]
    coop.do(coop.supervisor, finding, *papers)
    by_two = coop.send(coop.registrar, c("directory.detach", NEW), beside=coop.directors[:1])
    assert (
        by_two.code
        == coop.request(coop.registrar, c("directory.detach", NEW)).code
        == DirectoryError.PERMANENT
    )
    assert coop.file(coop.registrar, coop.directors[:1], c("directory.detach", NEWER))[1] == 0
    assert [entry.commitment for entry in walk_entries(View(coop.state), COOP)] == [NEW]
