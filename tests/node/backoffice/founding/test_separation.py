"""A founding of form 2 separates duties and says who holds which role; form 1 stays as it was released."""

import pytest

from node.backoffice.founding.cards import OFFICER
from node.backoffice.founding.genesis import make_founding
from node.backoffice.founding.summary import describe_founding
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.members.records import MemberStatus
from protocol.contracts.voting.records import ProposalState, Vote
from protocol.vm.program import NO_ACTOR
from tests.node.backoffice.founding.folders import LATER_MS, make_folder, person_card, secret
from tests.node.backoffice.founding.test_genesis import change, refuse
from tests.protocol.founded import DAY, DOC, Founded, c, staffed
from tests.protocol.ledger_world import person

BOTH = {"cashier": ["till"], "custodian": ["till"]}


def summarise(folder):
    return describe_founding(make_founding(folder, LATER_MS), "en")


@pytest.mark.parametrize(
    ("offices", "pair"),
    [
        (BOTH, "cashier and custodian"),
        ({"cashier": ["till"], "loan_officer": ["till"]}, "cashier and loan_officer"),
        ({"auditor": ["salma"], "registrar": ["salma"]}, "auditor and registrar"),
        ({"auditor": ["wema"]}, "auditor and board"),
        ({"supervisors": ["wema"]}, "board and supervisors"),
    ],
)
def test_incompatible_roles_are_refused_unless_the_file_accepts_the_pair(tmp_path, offices, pair):
    ((slug, place, why),) = refuse(make_folder(tmp_path / "refused", offices=offices))
    assert slug == "found.incompatible" and "line" in place and f"may not hold both {pair}" in why
    accepted = {"accepted_pairs": [pair.split(" and ")[::-1]]}
    summary = summarise(make_folder(tmp_path / "accepted", offices=offices, controls=accepted))
    assert f"Waived control: one person may be both {pair}." in summary
    assert make_founding(make_folder(tmp_path / "old", offices=offices, form=1), LATER_MS)


@pytest.mark.parametrize(
    ("said", "slug"),
    [
        ({"controls": {"accepted_pairs": [["cashier", "desk"]]}}, "found.value"),
        ({"controls": {"accepted_pairs": ["cashier", "custodian"]}}, "found.value"),
        ({"controls": {"accepted_pairs": [["auditor", "casheir"]]}}, "found.role"),
        ({"offices": {"casheir": ["till"]}}, "found.role"),
        (
            {"limits": {"till": "2,501 shares"}, "controls": {"cash_ceiling": "2,500 shares"}},
            "found.cash_ceiling",
        ),
        ({"controls": {"daily_cash_ceiling": "199 shares"}}, "found.cash_ceiling"),
    ],
)
def test_a_mistake_about_roles_or_the_ceiling_is_named_with_its_line(tmp_path, said, slug):
    ((found, place, _),) = refuse(make_folder(tmp_path / "f", **said))
    assert found == slug and "line" in place


def test_only_a_single_founder_may_have_two_keys(tmp_path):
    boards = {"several": {}, "old": {"form": 1}, "alone": {"board": {"threshold": 1, "members": ["omari"]}}}
    for name, said in boards.items():
        folder = make_folder(tmp_path / name, **said)
        (folder / "cards" / "omari.officer.toml").write_text(person_card("omari", OFFICER, secret("second")))
    assert [fault[:2] for fault in refuse(tmp_path / "several")] == [("found.two_keys", "omari.officer.toml")]
    assert make_founding(tmp_path / "old", LATER_MS)
    assert any("omari acts alone" in line for line in summarise(tmp_path / "alone"))
    (tmp_path / "several" / "cards" / "omari.officer.toml").write_text(person_card("omari", OFFICER))
    assert make_founding(tmp_path / "several", LATER_MS), "two cards with one key are one person"


def test_the_summary_names_every_officer(tmp_path):
    summary = summarise(make_folder(tmp_path / "f"))
    assert [line for line in summary if "appointed as" in line] == [
        "lulu is not yet appointed as: credit. That needs a member, so it must be decided after the "
        "founding.",
        "omari is appointed as: custodian.",
        "salma is appointed as: registrar.",
        "till is appointed as: cashier.",
    ]
    assert not any(line.startswith("Unusual") for line in summary)


def test_a_file_of_form_1_knows_nothing_of_internal_control(tmp_path):
    folder = make_folder(tmp_path / "f", "village", form=1)
    text = (folder / "founding.toml").read_text()
    assert "\npapers = 0 " in text and "[controls]" not in text
    assert summarise(folder)[-1].startswith("A teller may hold up to")
    change(folder / "founding.toml", "[offices]", "[controls]\n[offices]")
    assert [slug for slug, _, _ in refuse(folder)] == ["found.key"]


@pytest.mark.parametrize(("form", "state"), [(1, ProposalState.EXECUTED), (2, ProposalState.REJECTED)])
def test_two_yes_votes_among_thirty_members_no_longer_appoint_a_teller(form, state):
    coop = staffed(form=form)
    proposer, limits = coop.members[-1], [100 * coop.share] * 3
    call = c("assets.set_cashier", proposer, 1, *limits)
    raw = coop.stored((*call[:2], NO_ACTOR, call[3]))
    number = coop.do(proposer, c("voting.propose", proposer, coop.types["ordinary"], "A till", DOC, raw))
    coop.wait(DAY + 5)
    for one, vote in zip(coop.members[-4:], (Vote.ABSTAIN, Vote.ABSTAIN, Vote.YES, Vote.YES), strict=True):
        coop.do(one, c("voting.vote", one, number, vote))
    coop.wait(20 * DAY)
    assert coop.ask("voting", "proposal", number).state == state


@pytest.mark.parametrize(
    ("is_vetoed", "state"), [(False, ProposalState.EXECUTED), (True, ProposalState.VETOED)]
)
def test_a_supervisor_can_veto_a_vote_that_reaches_money(is_vetoed, state):
    coop = staffed()
    call = c("assets.set_cashier", coop.members[-1], 1, *[100 * coop.share] * 3)
    number = coop.decide("ordinary", call, days=0)
    while coop.ask("voting", "proposal", number).state != ProposalState.PASSED:
        coop.wait(DAY)
    if is_vetoed:
        coop.do(coop.supervisor, c("voting.veto", coop.supervisor, number))
    coop.wait(5 * DAY)
    assert coop.ask("voting", "proposal", number).state == state


def test_the_ceiling_of_the_file_is_that_of_the_chain():
    coop = Founded(members=5, controls={"cash_ceiling": "600 shares"})
    assert tuple(coop.ask("controls", "cash_ceiling", 1)) == (600 * coop.share, 1_000 * coop.share)


def test_the_directors_of_a_village_can_hold_all_staff_roles(tmp_path):
    roles = ("cashier", "custodian", "loan_officer", "desk", "valuer")
    summary = summarise(
        make_folder(
            tmp_path / "f",
            "village",
            offices={"registrar": ["omari"]} | {role: ["wema", "lulu"] for role in roles},
        )
    )
    assert "wema is appointed as: cashier, custodian, desk, loan_officer, valuer." in summary
    assert sum(line.startswith("Waived control") for line in summary) == 2


def test_a_village_admits_three_members_alone_and_none_without_papers():
    coop, codes = Founded("village", members=6), []
    coop.review()
    for name in "abcd":
        one = person(name)
        number = coop.do(coop.registrar, c("members.apply", 1, one, DOC, None))
        coop.bring_cash(coop.till, one, coop.share)
        coop.do(one, c("shares.buy", one, 1, 1))
        assert coop.ask("members", "member", number).status == MemberStatus.APPLICANT
        attest = c("members.attest_kyc", number, 1, 1 << 30, DOC, name.encode() * 32)
        codes.append(coop.send(coop.registrar, attest).code)
    assert codes == [0, 0, 0, ControlsError.SIGNATURES]
