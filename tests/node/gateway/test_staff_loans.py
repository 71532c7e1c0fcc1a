"""The methods of the screen Loans, as officers call them without the token."""

import pytest

from node.backoffice.loans import applications, arrears
from node.common.failure import Failure, slug_of
from node.gateway.methods.staff.loans import ARREARS_PAGE_MAX
from tests.node.cli.member.founded_shell import open_town
from tests.node.loan_book import apply, make_loan_book, repay
from tests.node.staffed_office import PEOPLE, found_office, who
from tests.protocol.founded import DAY, DOC, c


@pytest.fixture(scope="module")
def lender(tmp_path_factory):
    path = tmp_path_factory.mktemp("lender") / "store"
    coop = found_office(tmp_path_factory.mktemp("office") / "store").copy_to(path)
    coop.path = path
    make_loan_book(coop)
    coop.chain.store.close()
    return coop


@pytest.fixture
def town(lender, tmp_path, monkeypatch):
    yield from open_town(lender, tmp_path, monkeypatch)


def ask(town, handle, method, **params):
    return town.sign_in(PEOPLE[handle].key_name).call(method, **params)


def list_late(town, **params):
    """Return the page, once its bands are seen to add up to the lines of the portfolio at risk."""
    page, risk = ask(town, "loan_officer", "staff_listArrears", **params), ask(town, "subira", "loan_getRisk")
    for at, line in enumerate(risk["atRisk"]):
        older = page["bands"][at:]
        summed = sum(band["loans"] for band in older), sum(int(band["principal"]) for band in older)
        assert summed == (line["loans"], int(line["principal"]))
    assert (page["asOf"], page["loans"], page["principal"]) == (
        risk["asOf"],
        risk["loans"],
        risk["principal"],
    )
    return page


def numbers(page):
    return [row["loan"] for row in page["items"]]


def test_arrears_agree_with_the_portfolio_at_risk_as_loans_are_paid_and_age(town, monkeypatch):
    monkeypatch.setattr(arrears, "LOANS_A_STEP", 2)
    page = list_late(town)
    assert (numbers(page), [band["loans"] for band in page["bands"]]) == ([1, 2, 3], [1, 1, 1, 0])
    assert [page["items"][0][key] for key in ("daysLate", "enforcedIn")] == [72, 23]
    assert numbers(list_late(town, band=1)) == [2]
    assert numbers(list_late(town, sort="principal", isDescending=False, skip=1, limit=1)) == [3]
    repay(town.coop, 2, int(page["items"][1]["overdue"]))
    assert numbers(list_late(town)) == [1, 3]
    town.coop.checked(who("loan_officer"), c("lending.reverse", 2, 1))
    assert numbers(list_late(town)) == [1, 2, 3]
    monkeypatch.setattr(arrears, "FOLLOWED_BLOCKS_MAX", 3)
    town.coop.wait(19 * DAY)
    assert list_late(town, band=3)["items"][0]["daysLate"] == 91
    with pytest.raises(Failure) as refused:
        list_late(town, limit=ARREARS_PAGE_MAX + 1)
    assert slug_of(refused.value) == "rpc.bad_params"


def test_the_arrears_list_opens_only_the_late_loans_and_reads_no_loan_twice(town, monkeypatch):
    ask(town, "manager", "staff_listArrears")
    opened, filed = [], []
    open_loan, file = arrears.open_loan, arrears.ArrearsIndex._file
    monkeypatch.setattr(arrears, "open_loan", lambda *given: opened.append(given[1]) or open_loan(*given))
    monkeypatch.setattr(arrears.ArrearsIndex, "_file", lambda *given: filed.append(given[2]) or file(*given))
    repay(town.coop, 3, 10_00)
    ask(town, "manager", "staff_listArrears")
    assert (opened, filed) == ([1, 2, 3], [3])


def test_applications_move_through_their_stages(town, monkeypatch):
    def stage(name):
        return numbers(ask(town, "committee", "staff_listApplications", stage=name))

    coop = town.coop
    in_arrears, unsecured = apply(coop, "tumaini", 2_000_00), apply(coop, "faraji", 1_000_00)
    coop.do(who("faraji"), c("savings.open", who("faraji"), 4, 400_00))
    first = ask(town, "committee", "staff_listApplications")
    assert (first["stage"], numbers(first), first["items"][0]["exceptions"]) == ("committee", [in_arrears], 3)
    assert stage("guarantors") == [unsecured]
    coop.do(who("committee"), c("lending.give_reason", unsecured, DOC), c("lending.approve", unsecured))
    assert stage("committee") == [in_arrears, unsecured]
    coop.do(who("committee2"), c("lending.approve", unsecured), c("lending.reject", in_arrears))
    coop.do(who("rehema"), c("lending.ask_plan", who("rehema"), 2, 18))
    assert [stage(name) for name in ("committee", "approved", "rescheduling")] == [[], [unsecured], [2]]
    assert stage("decided") == [in_arrears, 4, 3, 2, 1]
    monkeypatch.setattr(applications, "DECIDED_LOANS_MAX", 3)
    assert stage("decided") == [in_arrears, 4]
    pages = [
        ask(town, "committee", "staff_listApplications", stage="decided", before=n) for n in (None, 5, 4)
    ]
    assert [(numbers(page), page["next"]) for page in pages] == [
        ([in_arrears, 4], 4),
        ([4, 3, 2], 2),
        ([3, 2, 1], None),
    ]


def test_a_file_offers_each_officer_only_their_own_work(town):
    own, other = apply(town.coop, "committee", 1_000_00), apply(town.coop, "faraji", 1_000_00)
    offered = {
        ("committee", own): [],
        ("committee", other): ["reject", "approve"],
        ("committee", 1): ["reschedule", "write_off"],
        ("committee", 4): ["reschedule"],
        ("loan_officer", 1): ["reverse", "waive"],
        ("loan_officer", other): [],
        ("manager", 1): [],
    }
    assert {key: ask(town, key[0], "staff_getLoan", loan=key[1])["actions"] for key in offered} == offered
    for handle in ("tumaini", "teller", "treasurer"):
        for method, params in (("getLoan", {"loan": 1}), ("listArrears", {}), ("listApplications", {})):
            with pytest.raises(Failure) as refused:
                ask(town, handle, f"staff_{method}", **params)
            assert slug_of(refused.value) == "rpc.not_yours"


def test_the_preview_is_the_schedule_that_is_granted(town):
    preview = ask(town, "loan_officer", "staff_previewSchedule", loan=1, rows=18)["rows"]
    assert len(ask(town, "loan_officer", "staff_getLoan", loan=1)["schedule"]) == 12
    town.coop.do(who("tumaini"), c("lending.ask_plan", who("tumaini"), 1, 18))
    town.coop.checked(who("committee"), c("lending.reschedule", 1))
    assert ask(town, "loan_officer", "staff_getLoan", loan=1)["schedule"] == preview
    for loan, rows, slug in ((1, 49, "lending.terms"), (99, 12, "lending.no_loan")):
        with pytest.raises(Failure) as refused:
            ask(town, "loan_officer", "staff_previewSchedule", loan=loan, rows=rows)
        assert slug_of(refused.value) == slug
        assert str(refused.value.why).startswith("Rule lending.")


def test_officers_see_the_security_that_a_reversal_could_not_lock_again(town):
    officer = PEOPLE["loan_officer"].key_name
    assert "No loan lacks security" in town.ok(officer, "loan missing-security")
    repay(town.coop, 4, 3_000_00)
    assert not ask(town, "loan_officer", "staff_getLoan", loan=4)["entries"][0]["isReversible"]
    repay(town.coop, 2, 600_00)
    town.coop.checked(who("loan_officer"), c("lending.reverse", 2, 1))
    (row,) = list_late(town)["missingCover"]
    assert (row["loan"], row["missing"]) == (2, "160000"), "a third of the principal should be locked"
    assert "lacks 1,600.00 KES of security" in town.ok(officer, "loan missing-security")
