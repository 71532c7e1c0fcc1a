"""The member directory at one gateway of a founded co-op, where everybody signs in without the token."""

import asyncio
from base64 import b64decode, b64encode
from dataclasses import replace
from functools import partial
from types import SimpleNamespace

import pytest

from node.backoffice.audit import confirmation_rounds
from node.backoffice.directory.details import FIELD_CHARS_MAX, Contacts, Details
from node.backoffice.directory.items import ATTACHMENT_BYTES_MAX, NOTE_CHARS_MAX, RECORD_BYTES_MAX
from node.backoffice.directory.pending import collect_pending_commitments
from node.backoffice.directory.saved_index import encode_index
from node.client.directory_calls import read_calls
from node.client.json_values import from_hex, to_hex
from node.client.signers import sign_proof
from node.common.ipc.directory_messages import AskDirectory, DirectoryState
from node.gateway import directory_access, directory_service, officer_views
from node.gateway.daemon_client import DaemonUnreachable
from node.gateway.directory_service import OWN_UPLOADS_MAX, PAYEE_LOOKUPS_MAX
from node.gateway.methods.directory import DOCUMENTS_PAGE_ROWS
from node.gateway.methods.directory_uploads import PART_BYTES_MAX, RECORDS_AT_ONCE_MAX, TAGS_AT_ONCE_MAX
from node.gateway.methods.staff.people import NAMES_MAX
from node.wallet.kyc_vault import Vault
from protocol.addresses import format_address
from protocol.contracts.audit.records import Scope
from protocol.contracts.directory.errors import DirectoryError
from protocol.contracts.directory.records import DIRECTORY
from protocol.vm.view import View
from tests.node.cli.member.founded_shell import found, key_of
from tests.node.gateway.conftest import open_gateway
from tests.node.gateway.filled_directory import DEFINE_OFFICE, NODE, fill_directory
from tests.protocol.founded import DAY, DOC, TERM, c
from tests.protocol.ledger_world import person

TUMAINI, TWIN, WANG = "m4", "m5", "m6"
"""Members 10, 11 and 12, who hold no office."""
DETAILS = Details("Tumaini Wambiro", "national", "12345678", "1984-03-14", old_number="LS/0077")
PEOPLE = {
    TUMAINI: (DETAILS, Contacts(("0700 000010",), "tumaini@example.org")),
    TWIN: (Details("Tumaini Wambiro", born="1991-01-02"), Contacts(("0700000011", "0711 222333"))),
    WANG: (Details("王小明"), Contacts(("+254711222333",))),
    "reg": "Rehema Cherupai",
    "d0": "Gatoni Tolobe",
}
PNG = b"\x89PNG\r\n\x1a\n"


@pytest.fixture(scope="module")
def adopted(tmp_path_factory):
    coop = found(tmp_path_factory.mktemp("directory") / "store", is_staffed=True)
    coop = coop.copy_to(path := tmp_path_factory.mktemp("adopted") / "store")
    coop.path = path
    coop.do(coop.registrar, c("auth.open", NODE))
    coop.pass_bylaw(DEFINE_OFFICE, c("directory.set_retention", 1))
    coop.checked(coop.directors[-1], c("members.grant_role", NODE, DIRECTORY, 0))
    coop.chain.store.close()
    return coop


class Office:
    """Calls the gateway as one person or another, and signs what an upload returns."""

    def __init__(self, gateway, coop):
        self.gateway, self.coop, self.hrp = gateway, coop, gateway.service.facts.hrp
        self.keeper = fill_directory(gateway, coop, {person(name): entry for name, entry in PEOPLE.items()})

    def at(self, name):
        return format_address(person(name).address, self.hrp)

    def answer(self, who, method, **params):
        proof = sign_proof(key_of(who), self.coop.chain.genesis_hash, "localhost", person(who).address)
        body = {"jsonrpc": "2.0", "method": method, "params": params, "id": 1}
        self.visits = getattr(self, "visits", 0) + 1
        client = f"192.0.2.{self.visits % 250 + 1}"  # so that no rate limit decides a test
        return self.gateway.post(body, headers={"authorization": f"Member {proof}"}, client=client)

    def ask(self, who, method, **params):
        answer = self.answer(who, method, **params)
        return answer["result"] if "result" in answer else answer["error"]["data"]["slug"]

    def sign(self, who, upload, before=(), after=()):
        calls = [*before, *read_calls(upload["calls"], self.hrp), *after]
        if upload["request"]:
            calls.append(
                c("controls.request", self.coop.stored(*read_calls(upload["request"], self.hrp)), False)
            )
        return self.coop.send(person(who), *calls)

    def put_into_effect(self, upload):
        """File a change as the registrar, and approve it as a teller."""
        assert self.coop.approve(person("till"), self.sign("reg", upload).results[-1]).results == (0,)

    def read(self, name, who="till"):
        return self.ask(who, "directory_getRecord", account=self.at(name))

    def edit(self, whose, contacts=None, **changes):
        old = self.read(whose, "reg")
        return self.ask(
            "reg",
            "directory_putRecord",
            account=old["account"],
            details=old["details"] | changes,
            contacts=contacts or old["contacts"],
            previous=old["commitment"],
            previousContacts=old["contactsCommitment"],
        )

    def onboard(self, name, details, phones=()):
        upload = self.ask(
            "reg", "directory_putRecord", account=self.at(name), details=details, contacts={"phones": phones}
        )
        if isinstance(upload, dict):
            apply = c("members.apply", 1, person(name), from_hex(upload["commitment"]), None)
            self.coop.number[person(name)] = self.sign("reg", upload, [apply]).results[0]
        return upload

    def find(self, text):
        return [one["member"] for one in self.ask("till", "directory_search", text=text)["items"]]

    def attach(self, who, data, **params):
        for offset in range(0, len(data), PART_BYTES_MAX):
            part = b64encode(data[offset : offset + PART_BYTES_MAX]).decode()
            params = {"name": "id.png", **params, "size": len(data), "offset": offset, "data": part}
            upload = self.ask(who, "directory_putAttachment", **params)
        return upload


@pytest.fixture
def office(adopted, tmp_path, monkeypatch):
    coop = adopted.copy_to(tmp_path / "store")
    monkeypatch.setattr("time.time", lambda: coop.chain.executor.head.time_ms / 1_000)
    for gateway in open_gateway(coop.chain, trusts_machine=False):
        coop.on_block = gateway.service.on_committed
        yield Office(gateway, coop)


def test_a_teller_finds_a_member_and_tells_two_of_one_name_apart(office):
    for text in ("M-0010", "10", "+254 700 000010", "1234-5678", "ls/0077"):
        assert office.find(text) == [10], text
    found = office.ask("till", "directory_search", text="wambiro tum")
    shown = sorted((one["member"], one["name"], one["phone"], one["bornYear"]) for one in found["items"])
    assert shown == [
        (10, "Tumaini Wambiro", "0700 000010", 1984),
        (11, "Tumaini Wambiro", "0700000011", 1991),
    ]
    assert office.find("rehema") == [None], "staff who are not members have names too"
    names = office.ask("till", "directory_getNames", accounts=[office.at("reg")], members=[12, 2, 999])
    assert [(one["member"], one["name"]) for one in names] == [
        (None, "Rehema Cherupai"),
        (12, "王小明"),
        (2, None),
    ]
    assert office.ask("till", "directory_getNames", members=[1] * (NAMES_MAX + 1)) == "rpc.bad_params"
    assert office.ask("till", "staff_getPeople", members=[10])["items"][0]["name"] == "Tumaini Wambiro"


def test_the_same_id_again_is_refused_and_a_shared_phone_only_warns(office, tmp_path):
    same = {"name": "Somebody Else", "idNumber": "1234 5678"}
    assert office.onboard("new", same) == "directory.duplicate_id"
    assert office.ask("reg", "directory_computeTags", numbers=["1"]) == "directory.no_pepper"
    upload = office.onboard("new", same | {"idNumber": "A-99"}, ["+254700000010"])
    assert [one["member"] for one in upload["sharedPhones"]] == [10]
    assert (office.find("somebody"), upload["copies"]) == ([13], 1)
    assert office.ask("reg", "directory_computeTags", numbers=["a99", "-"]) == [upload["tag"], None]
    assert (
        office.ask("reg", "directory_computeTags", numbers=["1"] * (TAGS_AT_ONCE_MAX + 1)) == "rpc.bad_params"
    )


def test_a_registrars_own_secret_gives_the_same_tags_on_the_node(office, tmp_path):
    laptop = Vault(tmp_path / "laptop", key_of("reg"))
    assert (
        office.sign("reg", office.ask("reg", "directory_putPepper", secret=to_hex(laptop.pepper()))).code == 0
    )
    assert office.ask("reg", "directory_computeTags", numbers=["A-99"]) == [to_hex(laptop.compute_tag("a99"))]
    assert office.ask("reg", "directory_putPepper")["calls"] == []
    other = office.ask("reg", "directory_putPepper", secret=to_hex(DOC))
    assert (other["calls"], [one["method"] for one in other["request"]]) == ([], ["directory.set_pepper"])


def test_of_two_simultaneous_edits_the_second_is_refused_and_shows_the_first(office):
    before = office.read(TUMAINI)
    first, second = office.edit(TUMAINI, address="Kisumu"), office.edit(TUMAINI, branch="Lakeside")
    assert office.read(TUMAINI) == before, "an upload changes nothing until it is signed"
    office.put_into_effect(first)
    assert office.sign("reg", second).code == DirectoryError.STALE
    stale = {"previous": before["commitment"], "previousContacts": before["contactsCommitment"]}
    again = office.ask(
        "reg", "directory_putRecord", account=before["account"], details=before["details"], **stale
    )
    assert again == "directory.stale"
    assert [(one["field"], one["new"]) for one in office.read(TUMAINI)["changes"]] == [("address", "Kisumu")]
    assert office.edit(TUMAINI)["calls"] == []


def test_a_changed_phone_shows_its_author_and_the_old_value_and_kyc_stays_valid(office):
    def level():
        return office.coop.ask("members", "member", 10).kyc_level

    upload = office.edit(TUMAINI, {"phones": ["0722 000111"], "email": "tumaini@example.org"})
    request = office.sign("reg", upload).results[-1]
    waiting = office.read(TUMAINI)
    assert (waiting["contacts"]["phones"], waiting["proposedContacts"]["phones"]) == (
        ["0700 000010"],
        ["0722 000111"],
    )
    due = office.ask(TUMAINI, "member_getDue", address=office.at(TUMAINI))["items"]
    assert [(one["kind"], one["facts"]) for one in due if one["isUrgent"]] == [
        ("contact_change", {"request": request})
    ]
    assert [
        one["number"] for one in office.ask("till", "approvals_list", address=office.at("till"))["items"]
    ] == [request]
    office.coop.approve(person("till"), request)
    (change,) = office.read(TUMAINI)["changes"]
    assert (change["authorName"], change["old"], change["new"]) == (
        "Rehema Cherupai",
        "0700 000010",
        "0722 000111",
    )
    assert (office.find("0722000111"), office.find("0700000010"), level()) == ([10], [], 1)
    renamed = office.edit(TUMAINI, name="Tumaini Otieno")
    assert renamed["changesIdentity"]
    office.put_into_effect(renamed)
    assert (office.find("otieno"), level()) == ([10], 0)


def test_a_new_name_waits_for_days_in_sight_of_the_approver_and_the_member_is_told_twice(office):
    coop = office.coop

    def list_warnings():
        due = office.ask(TUMAINI, "member_getDue", address=office.at(TUMAINI))["items"]
        return [one["kind"] for one in due if one["isUrgent"]]

    request = office.sign("reg", office.edit(TUMAINI, name="Tumaini Otieno")).results[-1]
    rejected = office.sign("reg", office.edit(TWIN, name="Somebody Else")).results[-1]
    coop.do(person(TWIN), c("controls.reject", rejected))
    coop.wait(5 * DAY)
    office.keeper.replica.wipe_old_uploads(coop.time, collect_pending_commitments(View(coop.state)))
    (pending,) = office.read(TUMAINI)["pending"]
    assert list(map(to_hex, office.keeper.vault.list_uploads())) == [pending["commitment"]]
    assert pending["changes"] == [{"field": "name", "old": "Tumaini Wambiro", "new": "Tumaini Otieno"}]
    assert (office.find("otieno"), list_warnings()) == ([], ["contact_change"])
    coop.approve(person("till"), request)
    assert (office.find("otieno"), list_warnings(), office.read(TUMAINI)["pending"]) == ([10], ["record"], [])


def test_a_member_cannot_search_and_sees_their_own_record_and_who_opened_it(office):
    assert office.ask(TUMAINI, "directory_search", text="tum") == "rpc.not_yours"
    assert office.ask(TUMAINI, "directory_getNames", members=[11]) == "rpc.not_yours"
    assert office.read(TWIN, TUMAINI) == "rpc.not_yours"
    assert (
        office.ask(TUMAINI, "directory_getRecord", account=office.at(TUMAINI), member=11) == "rpc.bad_params"
    )
    assert (
        office.ask("till", "directory_putRecord", account=office.at(TWIN), details={"name": "X"})
        == "rpc.not_yours"
    )
    assert office.read(TUMAINI, TUMAINI)["details"]["name"] == "Tumaini Wambiro"
    office.read(TUMAINI)
    readings = office.ask(TUMAINI, "audit_listReadings", address=office.at(TUMAINI))["items"]
    assert [(one["reader"], one["method"]) for one in readings] == [
        (office.at("till"), "directory_getRecord")
    ]


def test_a_revoked_teller_is_refused_at_the_next_request(office):
    assert office.ask("till2", "directory_search", text="tum")["total"] == 2
    office.coop.checked(office.coop.directors[-1], c("assets.set_cashier", person("till2"), 1, 0, 0, 0))
    assert (
        office.ask("till2", "directory_search", text="tum")
        == office.read(TUMAINI, "till2")
        == "rpc.not_yours"
    )


def test_public_books_do_not_open_the_directory(office, monkeypatch):
    monkeypatch.setattr("node.gateway.permissions.callers._are_books_public", lambda call: True)
    assert (
        office.read(TWIN, TUMAINI) == office.ask(TUMAINI, "directory_search", text="tum") == "rpc.not_yours"
    )
    assert office.ask("stranger", "directory_findPayee", text="10") == "rpc.not_yours"


def test_an_auditor_reads_names_only_with_that_scope(office):
    coop = office.coop
    for name, scope in (("books", Scope.BOOKS), ("names", Scope.NAMES)):
        coop.do(coop.registrar, c("auth.open", person(name)))
        coop.do(person("m0"), c("audit.engage", person(name), 1, scope, 1, 2, coop.time + DAY))
    assert (
        office.read(TUMAINI, "books")
        == office.ask("books", "directory_search", text="tum")
        == "reader.outside"
    )
    assert office.ask("books", "directory_getNames", members=[10])[0]["name"] is None
    assert office.ask("names", "directory_getNames", members=[10])[0]["name"] == "Tumaini Wambiro"
    assert office.read(TUMAINI, "names")["state"] == "found"


def test_balance_confirmations_take_their_names_from_the_directory(office, tmp_path):
    coop, reader = office.coop, person("names")
    coop.do(coop.registrar, c("auth.open", reader))
    coop.do(person("m0"), c("audit.engage", reader, 1, Scope.NAMES, 1, 2, coop.time + DAY))
    auditor = SimpleNamespace(
        wallet=tmp_path,
        address=reader.address,
        account=SimpleNamespace(call=partial(office.ask, "names")),
        find_engagement=lambda: {"terms": {"scope": Scope.NAMES}},
    )
    assert confirmation_rounds._find_names(auditor, [2, 10]) == {10: "Tumaini Wambiro"}


def test_opening_a_record_counts_as_a_member_view(office, monkeypatch):
    monkeypatch.setattr(officer_views, "MEMBER_VIEWS_MAX", 1)
    assert office.read(TUMAINI)["state"] == "found"
    assert office.read(TWIN) == "staff.too_many_views"


def test_a_member_pays_an_exact_number_and_is_shown_a_short_name(office):
    def payee(text, who=WANG):
        found = office.ask(who, "directory_findPayee", text=text)
        return found if isinstance(found, str) else (found["member"], found["name"])

    for text in ("10", "M-0010", "LS/0077", "+254 700 000010"):
        assert payee(text) == (10, "Tumaini W."), text
    assert (payee("12"), payee("2")) == ((12, "*小明"), (2, None))
    assert payee("0711222333") == "directory.ambiguous_payee"
    for text in ("tumaini", "12345678", "070000001", "+255 700 000011 0", "999"):
        assert payee(text) == "directory.no_payee", text
    office.onboard("new", {"name": "An Applicant"})
    assert payee("10", "new") == "rpc.not_yours"
    for number in range(PAYEE_LOOKUPS_MAX):
        assert payee(str(100 + number), TWIN) == "directory.no_payee"
    assert (payee("10", TWIN), payee("100", TWIN)) == ("directory.too_many_lookups", "directory.no_payee")
    office.coop.wait(DAY)
    assert payee("10", TWIN) == (10, "Tumaini W.")


def test_guarantors_and_candidates_are_shown_by_their_full_names(office):
    def names(who, **params):
        found = office.ask(who, "directory_getParties", **params)
        return found if isinstance(found, str) else [one["name"] for one in found]

    coop, borrower, guarantor = office.coop, person(TUMAINI), person(WANG)
    coop.do(borrower, c("savings.open", borrower, 4, coop.share))
    loan = coop.do(borrower, c("lending.apply", borrower, 1, coop.share, 6, 10_000 * coop.share, ""))
    savings = coop.do(guarantor, c("savings.open", guarantor, 1, 2 * coop.share))
    coop.do(guarantor, c("security.offer_guarantee", guarantor, loan, savings, coop.share))
    assert names(WANG, loan=loan) == names(WANG, loan=99) == "rpc.not_yours"  # nobody has asked him
    coop.do(guarantor, c("security.withdraw_guarantee", guarantor, loan))
    coop.do(borrower, c("security.request_guarantee", borrower, loan, 12, coop.share))
    coop.do(guarantor, c("security.offer_guarantee", guarantor, loan, savings, coop.share))
    assert names(WANG, loan=loan) == names(TUMAINI, loan=loan) == ["Tumaini Wambiro", "王小明"]
    call = c(
        "voting.call_election", guarantor, coop.types["election"], "Election", DOC, "supervisors", 1, TERM, 1
    )
    election = coop.do(guarantor, call)
    coop.do(borrower, c("voting.stand", borrower, election))
    assert names(TWIN, election=election) == ["Tumaini Wambiro"]
    assert names(TWIN) == "rpc.bad_params"


def test_notes_are_kept_as_text_and_listed_by_page_and_topic(office):
    about, text = office.at(TUMAINI), "=SUM(A1) <b>promised</b>\nto pay"
    for bad in ("x" * (NOTE_CHARS_MAX + 1), " ", "\x1b[2J"):
        assert office.ask("till", "directory_putNote", account=about, text=bad) == "directory.bad_field"
    first = office.ask("till", "directory_putNote", account=about, text=text, topic="loan 3")
    assert (
        office.ask("till", "directory_getDocument", commitment=first["commitment"]) == "directory.no_document"
    )
    assert office.sign("till", first).code == 0
    more = [
        office.ask("reg", "directory_putNote", account=about, text="账" * NOTE_CHARS_MAX)["calls"][0]
        for _ in range(DOCUMENTS_PAGE_ROWS)
    ]
    assert office.sign("reg", {"calls": more, "request": []}).code == 0
    page = office.ask("till", "directory_listDocuments", account=about)
    assert (len(page["items"]), page["total"]) == (DOCUMENTS_PAGE_ROWS, DOCUMENTS_PAGE_ROWS + 1)
    for params in ({"offset": DOCUMENTS_PAGE_ROWS}, {"topic": "loan 3"}):
        (note,) = office.ask("till", "directory_listDocuments", account=about, **params)["items"]
        assert (note["text"], note["author"]) == (text, office.at("till"))
    assert office.ask(TUMAINI, "directory_listDocuments", account=about) == "rpc.not_yours"


def test_an_attachment_arrives_in_parts_and_must_be_a_small_picture_or_pdf(office):
    largest = PNG.ljust(ATTACHMENT_BYTES_MAX, b"\n")
    upload = office.attach("m1", largest)
    assert office.sign("m1", upload).code == 0
    invoice = office.ask("d1", "directory_getDocument", commitment=upload["commitment"])
    assert (invoice["account"], invoice["mediaType"], b64decode(invoice["data"])) == (
        None,
        "image/png",
        largest,
    )
    assert office.attach("m1", b"<svg onload=alert(1)>") == "directory.bad_field"
    for params, slug in (
        ({"size": ATTACHMENT_BYTES_MAX + 1, "data": ""}, "rpc.too_large"),
        (
            {"size": ATTACHMENT_BYTES_MAX, "data": b64encode(largest[: PART_BYTES_MAX + 1]).decode()},
            "rpc.too_large",
        ),
        ({"size": 20, "offset": 10, "data": "AAAA"}, "directory.bad_field"),
        ({"size": 2, "data": "AAAA"}, "directory.bad_field"),
        ({"size": 3, "data": "!"}, "directory.bad_field"),
    ):
        assert office.ask("m1", "directory_putAttachment", name="a.png", **params) == slug


def test_a_member_keeps_their_nominees_which_officers_read_only_after_a_death(office):
    def put(content, who=TUMAINI):
        return office.ask(who, "directory_putOwnEntry", kind="nominees", content=content)

    def read(who):
        return office.ask(who, "directory_getOwnEntry", account=office.at(TUMAINI), kind="nominees")

    assert read(TUMAINI) is None and put("x", "d1") == "directory.no_file"
    assert put("x" * RECORD_BYTES_MAX) == "rpc.too_large"
    assert office.sign(TUMAINI, put("Amani, 100 %")).code == 0
    assert (read(TUMAINI)["content"], read("d1"), read(TWIN)) == (
        "Amani, 100 %",
        "rpc.not_yours",
        "rpc.not_yours",
    )
    assert [put("x") for _ in range(OWN_UPLOADS_MAX)][-1] == "directory.too_many_uploads"
    office.coop.checked(office.coop.registrar, c("members.report_death", 10, DOC))
    assert read("d1")["content"] == "Amani, 100 %"


def test_a_damaged_record_is_never_shown_and_the_member_appears_by_number(office):
    record = office.read(TUMAINI)
    box = (
        office.keeper.vault.folder
        / "files"
        / person(TUMAINI).address.hex()
        / f"{record['commitment'][2:]}.box"
    )
    box.write_bytes(box.read_bytes()[:-1] + b"?!")
    damaged = office.read(TUMAINI)
    assert (damaged["state"], damaged["member"], damaged["details"]) == ("missing", 10, None)
    assert office.ask("till", "directory_search", text="10")["items"][0]["name"] is None
    assert office.ask("d1", "directory_getStatus")["missing"] == 1
    assert office.keeper.replica.list_missing() == [(person(TUMAINI).address, from_hex(record["commitment"]))]


def test_an_erased_person_is_nowhere_and_keeps_their_number(office):
    coop, gone = office.coop, person("gone")
    office.onboard("gone", {"name": "Zawadi Njeri", "idNumber": "55"}, ["0733000444"])
    office.sign("till", office.ask("till", "directory_putNote", account=office.at("gone"), text="Moved away"))
    coop.do(gone, c("members.decline", 13))
    assert office.find("zawadi") == [13] and office.read("gone")["keepUntil"] > coop.time
    coop.wait(DAY + 5)
    office.ask("till", "directory_putNote", account=office.at("gone"), text="Never signed")
    coop.do(coop.registrar, c("directory.erase", gone))
    assert office.find("zawadi") == office.find("0733000444") == []
    assert (office.read("gone")["state"], office.read("gone")["member"]) == ("erased", 13)
    assert (
        gone.address not in office.keeper.vault.list_accounts() and office.keeper.vault.list_uploads() == {}
    )


def test_without_the_office_a_node_shows_numbers_and_takes_no_upload(office):
    status = office.ask("d1", "directory_getStatus")
    assert (status["isServing"], status["copies"], status["nodes"][0]["operator"]) == (True, 1, "north")
    office.coop.checked(office.coop.directors[-1], c("members.revoke_role", NODE, DIRECTORY))
    assert (office.find("10"), office.find("tumaini"), office.read(TUMAINI)["state"]) == (
        [10],
        [],
        "unavailable",
    )
    assert office.ask("till", "directory_putNote", text="A note") == "directory.not_here"
    assert office.ask(WANG, "directory_findPayee", text="10")["name"] is None
    assert office.ask(WANG, "directory_findPayee", text="0700000010") == "directory.not_here"
    assert office.ask("d1", "directory_getStatus")["isAdopted"] is False
    assert office.gateway.service.directory.index.names == {}


def test_a_search_is_refused_while_a_large_index_loads_in_the_background(office, monkeypatch):
    monkeypatch.setattr(directory_access, "FILES_BEHIND_MAX", 2)
    assert office.ask("till", "directory_search", text="tum") == "directory.loading"
    assert office.ask("till", "directory_getNames", members=[12])[0]["name"] == "王小明"

    async def load():
        directory = office.gateway.service.directory
        task = asyncio.create_task(directory.run(asyncio.Event().wait))
        while not office.keeper.vault.list_indexes() and not task.done():
            await asyncio.sleep(0)
        task.cancel()

    asyncio.run(load())
    assert sorted(office.find("tum")) == [10, 11]


def restart_gateway(office):
    service = office.gateway.service
    service.directory = directory_service.DirectoryService(service.store, office.gateway.daemon, service.home)
    return service.directory


@pytest.mark.parametrize("has_answered", [False, True])
def test_a_node_that_is_starting_never_says_that_somebody_does_not_exist(office, has_answered):
    def starting(request):
        if not has_answered:
            raise DaemonUnreachable("starting", sent=False)
        return DirectoryState(NODE)

    def has_directory():
        return office.ask("till", "staff_getSession", address=office.at("till"))["hasDirectory"]

    restart_gateway(office)
    office.gateway.daemon.directory = starting
    assert office.ask("till", "directory_search", text="tumaini") == "directory.loading"
    assert office.ask(WANG, "directory_findPayee", text="LS/0077") == "directory.loading"
    payees = [{"member": 10, "name": "Somebody Else"}]
    assert office.ask(WANG, "directory_checkPayees", payees=payees) == "directory.loading"
    assert office.ask("till", "directory_putNote", text="A note") == "directory.loading"
    assert has_directory(), "the page keeps this answer"
    office.gateway.daemon.directory = lambda request: DirectoryState(bytes(20))
    assert office.find("10") == [10] and not has_directory()
    office.gateway.daemon.directory = office.keeper
    assert sorted(office.find("tumaini")) == [10, 11]


def save_index(office):
    """Do what the gateway does in the background, and return the saved files."""
    office.find("anybody")
    asyncio.run(office.gateway.service.directory.save_index())
    return list(office.keeper.vault.folder.glob("index/*"))


def count_read_at_start(office):
    directory = restart_gateway(office)
    assert sorted(office.find("tumaini")) == [10, 11] and office.find("小明") == [12]
    return directory.index.unsaved


def test_a_start_reads_only_the_files_that_changed_since_the_index_was_saved(office, monkeypatch):
    assert count_read_at_start(office) == len(PEOPLE)
    (file,) = save_index(office)
    assert b"umaini" not in file.read_bytes()
    assert count_read_at_start(office) == 0 and office.find("0711 222333") != []
    monkeypatch.setattr(directory_service, "UNSAVED_FILES_MAX", 1)
    office.onboard("first", {"name": "Zawadi Njeri"})
    assert save_index(office) == [file]
    assert count_read_at_start(office) == 1 and office.find("zawadi") == [13]
    office.onboard("second", {"name": "Baraka Njeri"})
    assert file not in save_index(office) and count_read_at_start(office) == 0


def test_an_item_that_was_missing_from_the_saved_index_is_read_when_it_has_arrived(office):
    vault, account = office.keeper.vault, person(WANG).address
    items = [vault.find(account, one) for one in vault.list_filed(account)]
    vault.wipe_filed(account, vault.list_filed(account))
    assert save_index(office) and office.find("小明") == []
    vault.store(items)
    assert count_read_at_start(office) == 1


@pytest.mark.parametrize("fault", ["flipped", "cut", "empty", "renamed", "release", "block", "height"])
def test_a_damaged_or_stale_index_is_rebuilt(office, monkeypatch, fault):
    (file,), data = save_index(office), b""
    if fault in ("flipped", "cut"):
        data = file.read_bytes()[:-1] + (bytes([file.read_bytes()[-1] ^ 1]) if fault == "flipped" else b"")
    if fault == "renamed":
        file.rename(file.with_name("999"))
    elif fault == "release":
        monkeypatch.setattr("node.backoffice.directory.vault.VERSION", "9.9.9")
    elif fault in ("block", "height"):  # It has followed a block that was given up.
        index, head = office.gateway.service.directory.index, office.gateway.service.store.head()
        lost = replace(head, block_id=bytes(32), height=head.height + (fault == "height"))
        office.keeper.vault.save_index(index.revision, encode_index(index, lost))
    else:
        file.write_bytes(data)
    assert count_read_at_start(office) == len(PEOPLE)
    assert len(save_index(office)) == 1 and count_read_at_start(office) == 0


def test_an_erasure_destroys_the_saved_index_even_without_a_gateway(office, tmp_path):
    coop, vault = office.coop, office.keeper.vault
    office.onboard("gone", {"name": "Zawadi Njeri"})
    coop.do(person("gone"), c("members.decline", 13))
    coop.wait(DAY + 5)
    (file,), before = save_index(office), vault.load_index()
    assert b"Zawadi" in before
    (tmp_path / "same blocks").hardlink_to(file)
    coop.do(coop.registrar, c("directory.erase", person("gone")))
    office.keeper(AskDirectory())
    assert vault.list_indexes() == [] and not any((tmp_path / "same blocks").read_bytes())
    asyncio.run(office.gateway.service.directory.save_index())
    assert vault.list_indexes() == [], "the index in memory has not followed the erasure yet"
    vault.save_index(int(file.name), before)  # A gateway was saving at that moment.
    office.keeper(AskDirectory())
    assert vault.list_indexes() == []
    assert len(save_index(office)) == 1 and b"awadi" not in vault.load_index()
    assert count_read_at_start(office) == 0 and office.find("zawadi") == []


def test_a_full_disk_leaves_the_index_unsaved_and_the_search_working(office, monkeypatch):
    monkeypatch.setattr("node.backoffice.directory.vault.free_disk_bytes", lambda _: 1_000)
    assert save_index(office) == [] and office.find("小明") == [12]


def test_many_records_are_uploaded_at_once_unless_the_disk_is_almost_full(office, monkeypatch):
    names = [f"person {n}" for n in range(RECORDS_AT_ONCE_MAX + 1)]
    records = [{"account": office.at(name), "details": {"name": name}} for name in names]
    assert office.ask("reg", "directory_putRecords", records=records) == "rpc.bad_params"
    office.coop.do(person("reg"), *[c("auth.open", person(name)) for name in names])
    assert office.sign("reg", office.ask("reg", "directory_putRecords", records=records[:-1])).code == 0
    found = office.ask("till", "directory_search", text="person")
    assert (len(found["items"]), found["total"]) == (20, RECORDS_AT_ONCE_MAX)
    monkeypatch.setattr("node.backoffice.directory.vault.free_disk_bytes", lambda _: 1_000)
    assert office.ask("reg", "directory_putRecords", records=records[-1:]) == "directory.no_space"


def test_an_officer_uploads_only_so_much_in_a_day(office, monkeypatch):
    def put_note(who):
        return office.ask(who, "directory_putNote", text="Called")

    limits = (directory_service.OFFICER_UPLOAD_BYTES_MAX, directory_service.REGISTRAR_UPLOAD_BYTES_MAX)
    assert limits == (256 << 20, 4 << 30)
    monkeypatch.setattr(directory_service, "OFFICER_UPLOAD_BYTES_MAX", 3 * directory_service.ITEM_BYTES_MIN)
    monkeypatch.setattr(directory_service, "REGISTRAR_UPLOAD_BYTES_MAX", 4 * directory_service.ITEM_BYTES_MIN)
    for who, count in (("till", 3), ("reg", 4)):
        assert [put_note(who) == "directory.upload_quota" for _ in range(count + 1)] == [False] * count + [
            True
        ]
    assert (
        office.attach("till2", PNG + bytes(3 * directory_service.ITEM_BYTES_MIN)) == "directory.upload_quota"
    )
    assert put_note("till2")["calls"]
    office.coop.run(seconds=DAY)
    assert put_note("till")["calls"]


def file_attachment(office, who, name, data, **params):
    upload = office.attach(who, data, name=name, account=office.at(TUMAINI), **params)
    assert office.sign(who, upload).code == 0
    return office.ask("d0", "directory_getDocument", commitment=upload["commitment"])


def test_an_attachment_gets_the_extension_of_its_type(office):
    for given, data, expected in (
        ("id.html", b"%PDF-<p>This is a web page.", "id.pdf"),
        ("id.png.exe", PNG, "id.png.png"),
        ("Payslip 2026.03", b"%PDF-1.7", "Payslip 2026.03.pdf"),
        ("身份证.JPEG", b"\xff\xd8\xff", "身份证.JPEG"),
        ("x" * FIELD_CHARS_MAX, PNG, "x" * (FIELD_CHARS_MAX - 4) + ".png"),
    ):
        found = file_attachment(office, "till", given, data)
        assert found["name"] == expected
        assert (found["fileName"], b64decode(found["data"])) == (expected, data)


def test_an_attachment_that_was_stored_with_another_extension_is_saved_with_that_of_its_type(
    office, monkeypatch
):
    monkeypatch.setattr("node.backoffice.directory.drafts.fit_extension", lambda name, media_type: name)
    found = file_attachment(office, "till", "id.html", b"%PDF-<p>This is a web page.")
    assert (found["name"], found["fileName"]) == ("id.html", "id.pdf")


def test_only_a_registrar_files_an_attachment_of_any_type_as_a_kyc_record(office):
    original = {"commitment": to_hex(DOC), "salt": to_hex(DOC)}
    assert office.attach("till", b"MZ", name="id.exe", original=original) == "directory.bad_field"
    found = file_attachment(office, "reg", "id.tiff", b"II*\0", original=original)
    assert (found["name"], found["fileName"]) == ("id.tiff", "id.tiff.bin")
