"""What each office reads without the token, what is logged of it, and where it ends."""

import base64
import io

import pytest
from openpyxl import load_workbook

from node.backoffice.list_export import EXPORT_ROWS_MAX
from node.client.signers import sign_proof
from node.common.rpc_errors import RpcFailure
from node.gateway import officer_views
from node.gateway.access import Caller, Trust
from node.gateway.methods.staff.frame import EXPORT_COLUMNS_MAX
from node.gateway.methods.staff.people import PEOPLE_MAX
from node.gateway.officer_views import MEMBER_VIEWS_MAX, REPEAT_SECONDS, VIEW_WINDOW_SECONDS
from node.gateway.permissions import callers, office_reads
from node.gateway.sign_in import Proof
from protocol.contracts.controls.officers import Officers
from protocol.vm.view import View
from tests.node.cli.member.founded_shell import key_of, open_town
from tests.node.gateway.test_read_permissions import ask
from tests.node.staffed_office import PEOPLE, found_office, who
from tests.protocol.founded import c

NOT_YOURS = "rpc.not_yours"
TEXT = [{"heading": "Note"}]


@pytest.fixture(scope="module")
def founded(tmp_path_factory):
    return found_office(tmp_path_factory.mktemp("office") / "store")


@pytest.fixture
def town(founded, tmp_path, monkeypatch):
    yield from open_town(founded, tmp_path, monkeypatch)


def at(town, handle):
    return town.address(PEOPLE[handle].key_name)


def read(town, handle, method, **params):
    key = key_of(PEOPLE[handle].key_name)
    return ask(
        town.gateway,
        method,
        sign_proof(key, town.chain.genesis_hash, "localhost", who(handle).address),
        **params,
    )


def list_readers(town, method, **params):
    """List who is answered, of one holder of each office and an ordinary member."""
    handles = [one for one in PEOPLE if one.isalpha() or one == "loan_officer"]
    return {one for one in handles if read(town, one, method, **params) != NOT_YOURS}


def list_logged(town):
    log = town.gateway.service.read_log
    return [(one.reader, one.method, one.members) for day in log.list_days() for one in log.walk(day)]


def test_p10_each_office_reads_what_its_work_needs_and_no_more(town):
    coop, tumaini = town.coop, who("tumaini")
    coop.do(tumaini, c("savings.open", tumaini, 1, 2 * coop.share))
    coop.do(tumaini, c("lending.apply", tumaini, 1, coop.share, 3, 100 * coop.share, "seeds"))
    read_all = {"director", "supervisor", "manager"}
    lending = {"loan_officer", "committee", *read_all}
    staff = {"teller", "registrar", "treasurer", *lending}
    address = at(town, "tumaini")
    assert list_readers(town, "assets_balance", address=address, asset=1) == {"tumaini", *staff}
    assert list_readers(town, "savings_get", address=address) == {"tumaini", *staff}
    assert list_readers(town, "loan_list", address=address) == {"tumaini", *staff}
    assert list_readers(town, "lending_decision", loan=1) == {"tumaini", *lending}
    assert list_readers(town, "credit_score", member=6) == {"tumaini", *lending}
    assert list_readers(town, "ledger_accounts", owner=address) == {"tumaini", "treasurer", *read_all}
    assert list_readers(town, "members_members", after=0) == read_all
    assert list_readers(town, "voting_ballot", proposal=1, member=6) == {"tumaini"}
    assert list_readers(town, "staff_getPeople", members=[6]) == {"custodian", *staff}
    assert read(town, "teller", "assets_balance", address=address, asset=1)["value"]["posted"] == "900000"


def test_an_officer_cannot_ask_in_the_name_of_another(town):
    assert read(town, "teller", "desk_findMember", officer=at(town, "teller"), member=6)["member"] == 6
    assert read(town, "manager", "desk_findMember", officer=at(town, "teller"), member=6) == NOT_YOURS


def test_a_revoked_or_stopped_officer_is_refused_at_the_next_request(town):
    assert read(town, "loan_officer", "members_member", member=6) != NOT_YOURS
    town.coop.checked(who("director"), c("members.revoke_role", who("loan_officer"), "loan_officer"))
    assert read(town, "loan_officer", "members_member", member=6) == NOT_YOURS
    assert read(town, "teller", "directory_getNames", members=[6]) != NOT_YOURS
    town.ok("m0", f"-y officers stop {at(town, 'teller')}")
    assert read(town, "teller", "directory_getNames", members=[6]) == NOT_YOURS
    assert list_readers(town, "members_member", member=6) & {"teller", "registrar"} == {"registrar"}


def test_a_view_is_logged_once_in_a_while_and_the_member_sees_it(town):
    for wait in (0, REPEAT_SECONDS - 1, 1):
        if wait:
            town.coop.run(seconds=wait)
        read(town, "teller", "savings_get", address=at(town, "tumaini"))
    read(town, "tumaini", "savings_get", address=at(town, "tumaini"))
    assert list_logged(town) == [(at(town, "teller"), "savings_get", (6,))] * 2
    assert "savings_get, 2 x" in town.ok("m2", "audit access-log")
    assert "No auditor or officer" in town.ok("m3", "audit access-log")


def test_nothing_is_shown_that_cannot_be_logged(town):
    (town.gateway.service.home / "readers").write_text("a file in the place of the folder")
    assert [read(town, "teller", "members_member", member=6) for _ in range(2)] == ["reader.no_log"] * 2


def test_an_officer_opens_only_so_many_files_in_an_hour(town, monkeypatch):
    assert MEMBER_VIEWS_MAX == 600
    monkeypatch.setattr(officer_views, "MEMBER_VIEWS_MAX", 2)

    def is_refused(handle, member):
        return read(town, handle, "members_member", member=member) == "staff.too_many_views"

    assert [is_refused("teller", member) for member in (5, 6, 7, 6)] == [False, False, True, False]
    assert not is_refused("teller2", 7)
    town.coop.run(seconds=VIEW_WINDOW_SECONDS - 1)
    assert is_refused("teller", 7)
    town.coop.run(seconds=1)
    assert not is_refused("teller", 7)


def test_a_browser_key_needs_the_setting(town):
    service = town.gateway.service

    def check(first_byte):
        proof = Proof(
            town.chain.genesis_hash, "localhost", who("teller").address, bytes([first_byte]) * 33, 0
        )
        office_reads.check_key(service.open_call(Caller(Trust.MEMBER, proof)))

    check(0x22)
    with pytest.raises(RpcFailure, match=r"staff\.needs_passkey"):
        check(0x12)
    service.site = service.site._replace(staff_browser_keys=True)
    check(0x12)


def test_public_books_do_not_open_the_methods_of_the_back_office(town, monkeypatch):
    monkeypatch.setattr(callers, "_are_books_public", lambda call: True)
    assert read(town, "rehema", "members_member", member=6) != NOT_YOURS
    assert read(town, "rehema", "staff_getPeople", members=[6]) == NOT_YOURS


def test_the_manager_is_an_officer_without_a_vote_on_the_board(town):
    coop, manager = town.coop, who("manager")
    assert read(town, "manager", "staff_getSession", address=at(town, "manager"))["offices"] == ["manager"]
    assert manager.address in Officers(View(coop.state)).list_persons()
    assert manager.address not in Officers(View(coop.state)).list_voters(())


def test_people_are_asked_for_in_parts(town):
    found = read(town, "teller", "staff_getPeople", members=[6, 999], accounts=[at(town, "teller")])["items"]
    assert [one["member"] for one in found] == [None, 6]
    assert read(town, "teller", "staff_getPeople", members=[6] * PEOPLE_MAX)["items"]
    assert read(town, "teller", "staff_getPeople", members=[6] * (PEOPLE_MAX + 1)) == "rpc.bad_params"


def test_an_export_has_no_formula_and_is_logged_each_time(town):
    kinds = ("text", "member", "decimal", "day")
    columns = [{"heading": f"={kind}", "kind": kind} for kind in kinds]
    rows = "=1+1\t6\t-12.50\t2026-03-01\n@cmd\t\t=2\t+3\n"
    for _ in range(2):
        answer = read(town, "teller", "staff_exportList", title="[A/B]", columns=columns, rows=rows)
    sheet = load_workbook(io.BytesIO(base64.b64decode(answer["content"]))).active
    assert ["".join(cell.data_type for cell in row) for row in sheet] == ["ssss", "snnd", "snss"]
    assert (sheet["A2"].value, sheet["C2"].value) == ("=1+1", -12.5)
    assert list_logged(town) == [(at(town, "teller"), "staff_exportList", (6,))] * 2


@pytest.mark.parametrize(
    ("columns", "rows", "slug"),
    [
        (TEXT, "a\n" * (EXPORT_ROWS_MAX + 1), "rpc.too_large"),
        (TEXT, "a\tb\n", "rpc.bad_params"),
        (TEXT * (EXPORT_COLUMNS_MAX + 1), "", "rpc.bad_params"),
    ],
    ids=["rows", "cells", "columns"],
)
def test_an_export_that_does_not_fit_is_refused(town, columns, rows, slug):
    assert read(town, "teller", "staff_exportList", title="A", columns=columns, rows=rows) == slug


def test_coop_prints_the_link_that_adds_a_computer_to_the_back_office(town):
    assert town.ok("till", "device link --staff").strip().endswith(f":1/staff#link/{at(town, 'teller')}")
