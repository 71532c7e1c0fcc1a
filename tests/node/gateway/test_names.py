"""Whose names each office is given, and when that is logged."""

import pytest

from node.gateway import officer_views
from node.gateway.permissions import callers
from tests.node.cli.member.founded_shell import open_town
from tests.node.gateway.test_office_permissions import NOT_YOURS, at, founded, list_logged, read  # noqa: F401
from tests.node.gateway.test_read_permissions import ask
from tests.node.staffed_office import MEMBERS, enter_people, who
from tests.protocol.founded import DOC, c

EVERYBODY = set(range(1, MEMBERS + 1))
OFFICERS = EVERYBODY - set(range(5, 11))
METHODS = ("staff_getPeople", "directory_getNames")


@pytest.fixture
def town(founded, tmp_path, monkeypatch):  # noqa: F811
    for town in open_town(founded, tmp_path, monkeypatch):
        enter_people(town)
        yield town


def list_named(town, handle, method, members=EVERYBODY):
    answer = read(town, handle, method, members=sorted(members))
    return {one["member"] for one in (answer if isinstance(answer, list) else answer["items"]) if one["name"]}


@pytest.mark.parametrize("method", METHODS)
def test_a_custodian_gets_the_names_of_officers_and_of_the_parties_to_their_work(town, method):
    coop = town.coop
    coop.join(who("custodian"))  # Only a member requests a payment.
    coop.do(who("treasurer"), c("treasury.request", 1, who("subira"), 4_000_00, DOC))
    assert list_named(town, "custodian", method) == OFFICERS
    payment = coop.do(who("custodian"), c("treasury.request", 1, who("rehema"), 100_00, DOC))
    assert list_named(town, "custodian", method) == {7, *OFFICERS}
    coop.do(who("treasurer"), c("treasury.approve", payment))
    history = read(town, "custodian", "staff_listApprovals", officer=at(town, "custodian"), tab="history")
    assert history["items"][0]["item"] == f"payment-{payment}"
    assert list_named(town, "custodian", method) == {7, *OFFICERS}


def test_a_custodian_names_the_tills_and_can_file_a_note_about_a_member(town):
    found = read(town, "custodian", "staff_getPeople", accounts=[at(town, "teller"), at(town, "tumaini")])
    assert [(one["name"], one["hasRecord"]) for one in found["items"]] == [
        ("Gatoni Tolobe", True),
        (None, True),
    ]


def test_the_offices_that_serve_members_get_every_name(town):
    roles = {"subira": "bookkeeper", "rehema": "valuer"}
    town.coop.checked(
        who("director"), *[c("members.grant_role", who(h), role, 0) for h, role in roles.items()]
    )
    for handle in ("teller", "registrar", "treasurer", "committee", "loan_officer", "manager", "subira"):
        assert list_named(town, handle, "staff_getPeople") == EVERYBODY, handle
    assert list_named(town, "rehema", "staff_getPeople") == {5, 7, *OFFICERS}


@pytest.mark.parametrize("method", METHODS)
def test_more_names_than_a_screen_holds_are_logged_even_if_asked_for_in_parts(town, monkeypatch, method):
    monkeypatch.setattr(officer_views, "UNLOGGED_NAMES_MAX", 3)
    for members in ((5, 6), (6, 7), (5, 999)):
        list_named(town, "teller", method, members)
    assert list_logged(town) == []
    list_named(town, "teller", method, (8,))
    list_named(town, "teller", method, (9,))
    list_named(town, "registrar", method)
    assert list_logged(town) == [
        (at(town, "teller"), method, (5, 6, 7, 8)),
        (at(town, "registrar"), method, tuple(sorted(EVERYBODY))),
    ]


def test_public_books_publish_no_borrowers_name_and_no_access_log(town, monkeypatch):
    borrower, address = who("tumaini"), at(town, "rehema")
    loan = town.coop.do(borrower, c("lending.apply", borrower, 2, 3_000_00, 6, 90_000_00, "seeds"))
    town.coop.do(borrower, c("security.request_guarantee", borrower, loan, 7, 1_000_00))
    monkeypatch.setattr(callers, "_are_books_public", lambda call: True)
    assert "Tumaini" in str(read(town, "rehema", "loan_listGuarantees", address=address))
    assert "Tumaini" not in str(read(town, "subira", "loan_listGuarantees", address=address))
    assert "Tumaini" not in str(ask(town.gateway, "loan_listGuarantees", address=address))
    assert read(town, "rehema", "audit_listReadings", address=address)["items"] == []
    assert ask(town.gateway, "audit_listReadings", address=address) == NOT_YOURS
