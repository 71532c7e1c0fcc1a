"""An officer's work shows other members' business: it is logged, and it ends when the officer is stopped."""

import pytest

from node.gateway.permissions import office_reads
from tests.node.gateway.test_office_permissions import NOT_YOURS, at, founded, list_logged, read, town  # noqa: F401
from tests.node.staffed_office import who
from tests.protocol.founded import DAY, DOC, c

# ruff: noqa: F811
MEMBER, TELLER = who("tumaini"), who("teller")


def stop(town, handle, is_permanent=False):
    assert town.coop.resolve(c("controls.stop", who(handle), is_permanent))[1] == 0


def as_officer(town, handle, method, **params):
    return read(town, handle, method, officer=at(town, handle), **params)


def list_own(town, handle, method):
    return read(town, handle, method, address=at(town, handle))["items"]


def list_due(town, handle):
    return {one["kind"] for one in list_own(town, handle, "member_getDue")}


def apply(town):
    town.coop.do(MEMBER, c("lending.apply", MEMBER, 2, 3_000_00, 6, 987_654_00, "an operation"))


@pytest.mark.parametrize("is_permanent", [True, False])
def test_only_a_committee_member_on_duty_sees_an_application(town, is_permanent):
    stop(town, "committee", is_permanent)
    apply(town)
    assert as_officer(town, "committee", "desk_getWork")["loans"] == []
    assert "loan" not in list_due(town, "committee") and "loan" in list_due(town, "committee2")
    for _ in range(2):
        assert as_officer(town, "committee2", "desk_getWork")["loans"][0]["purpose"] == "an operation"
    assert list_logged(town) == [(at(town, "committee2"), "desk_getWork", (6,))]


def test_the_work_returns_when_the_stop_ends(town):
    stop(town, "committee")
    town.coop.wait(15 * DAY)
    apply(town)
    assert len(as_officer(town, "committee", "desk_getWork")["loans"]) == 1


def test_a_browser_key_signs_an_officer_in_as_a_member_without_the_work(town, monkeypatch):
    apply(town)
    monkeypatch.setattr(office_reads, "_is_key_allowed", lambda call: False)
    work = as_officer(town, "committee", "desk_getWork")
    assert (work["roles"], work["loans"]) == (["credit"], [])


def test_a_dismissed_teller_sees_no_deposits_but_the_totals_of_their_own_till(town):
    town.coop.do(TELLER, c("teller.deposit", TELLER, MEMBER, 1, 30_000_00, b"", ()))
    till = at(town, "teller")
    assert len(as_officer(town, "teller", "teller_listReceipts", teller=till)["items"]) == 1
    assert len(list_own(town, "teller", "assets_waiting")) == 1
    stop(town, "teller", True)
    assert as_officer(town, "teller", "desk_getWork")["ownPending"] == []
    assert list_own(town, "teller", "assets_waiting") == []
    assert as_officer(town, "teller", "teller_listReceipts", teller=till) == NOT_YOURS
    assert "cash" not in list_due(town, "teller") and "cash" in list_due(town, "teller2")
    assert as_officer(town, "teller", "teller_getDay", teller=till)["owed"] == "0"
    assert len(list_own(town, "tumaini", "assets_waiting")) == 1
    assert list_logged(town) == [(till, "teller_listReceipts", (6,)), (till, "assets_waiting", (6,))]
    assert len(as_officer(town, "teller2", "desk_getWork")["cash"]) == 1


def test_a_suspended_director_oversees_nothing(town):
    payment = town.coop.do(who("treasurer"), c("treasury.request", 1, MEMBER, 4_000_00, DOC))
    request, _ = town.coop.file(who("director2"), (), c("members.grant_role", MEMBER, "valuer", 0))

    def list_refusals(handle):
        answers = [
            as_officer(town, handle, "teller_getDay", teller=at(town, "teller")),
            as_officer(town, handle, "teller_listClaims"),
            as_officer(town, handle, "desk_listServed"),
            read(town, handle, "treasury_payment", payment=payment),
            read(town, handle, "controls_program", request=request),
        ]
        return [one for one in answers if isinstance(one, str)]

    stop(town, "director")
    assert (list_refusals("director"), list_refusals("director3")) == ([NOT_YOURS] * 5, [])
    assert [len(list_own(town, one, "approvals_list")) for one in ("director", "director3")] == [0, 2]


def test_a_suspended_supervisor_sees_only_the_requests_that_they_can_still_veto(town):
    stop(town, "supervisor")
    apply(town)
    request, _ = town.coop.file(who("director"), (), c("members.grant_role", MEMBER, "valuer", 0))
    assert [one["item"] for one in list_own(town, "supervisor", "approvals_list")] == [str(request)]
    assert "veto" in list_due(town, "supervisor")
    town.ok("m0", f"-y approvals reject {request}")
    assert town.coop.ask("controls", "request", request) is None
