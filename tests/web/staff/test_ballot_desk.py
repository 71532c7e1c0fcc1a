"""Secret, sealed and priority ballots of a member who has only a letter."""

from datetime import UTC, datetime

import pytest

from node.daemon.mempool.ballot_box import HOUR_SECONDS
from protocol.contracts.voting.secret_records import TOKENS_END_SECONDS, BallotKind
from protocol.vm.program import NO_ACTOR
from tests.node.cli.member.test_secret_voting import cast_what_goes, restart_box
from tests.node.staffed_office import PEOPLE, who
from tests.protocol.founded import DAY, DOC, c
from tests.web.browser import WATCH_HASH
from tests.web.staff.counter_steps import CODE, set_value, witness
from tests.web.staff.inspection import inspect
from tests.web.staff.test_counter import leave_only_a_letter

pytestmark = [pytest.mark.cluster, pytest.mark.slow]


def open_ballots(teller, code):
    teller.run(WATCH_HASH)  # Once more, after the listener with which a visit rewrites its links.
    teller.go("members/6")
    teller.click("Ballots")
    teller.fill(CODE, code)
    teller.click("Continue")


def serve_as_clerks(town, motion):
    """Have both clerks register their keys, or sign the tokens that are waiting."""
    for handle in ("treasurer", "treasurer2"):
        town.ok(PEOPLE[handle].key_name, f"--yes vote clerk {motion}")


def count_the_ballot(office, teller, code, motion):
    """The node casts a lone ballot only on the last day, and the member then finds it among those counted."""
    coop = office.coop
    assert cast_what_goes(office.town, HOUR_SECONDS) == []
    assert tuple(coop.ask("voting", "tally", motion))[:3] == (0, 0, 0)
    coop.wait(coop.ask("voting", "proposal", motion).ends - TOKENS_END_SECONDS - coop.time)
    assert len(cast_what_goes(office.town, 1)) == 1
    assert tuple(coop.ask("voting", "tally", motion))[:3] == (0, 1, 0)
    teller.reload()
    open_ballots(teller, code)
    teller.click("A new roof", "Check my ballot")
    teller.see("Your ballot was counted as you marked it.")
    teller.click("OK")


def test_a_secret_ballot_waits_for_a_second_visit_even_if_the_computer_changes_hands(office):
    coop, proposer = office.coop, who("rehema")
    coop.pass_bylaw(c("voting.set_ballot", coop.types["advisory"], BallotKind.SECRET, "treasurer"))
    code, _ = leave_only_a_letter(coop)
    motion = coop.do(proposer, c("voting.propose", proposer, coop.types["advisory"], "A new roof", DOC, b""))
    restart_box(office.town)
    serve_as_clerks(office.town, motion)
    supervisor, teller = office.laptop("supervisor"), office.laptop("teller")
    open_ballots(teller, code)
    agenda = teller.text()
    teller.click("A new roof", "No")
    witness(teller, supervisor)
    teller.sign("Request a secret ballot")
    slip = teller.printed()
    teller.see("You have not voted yet. Clerks who have signed: 0 of 2")
    assert "I have not voted yet" in slip and "I have cast" not in slip
    assert "second visit to this computer" in agenda
    serve_as_clerks(office.town, motion)
    teller.click(teller.text("button.user"), selector="button.user")
    teller.click("Sign out and remove this device", "Sign out")
    teller.wait("location.pathname === '/' && !!document.documentElement.dataset.ready")
    teller.open(f"{office.page}staff#link/{office.address('teller2')}")
    teller.click("Create the key")
    office.add_key("teller2", teller)
    teller.sign_in()
    open_ballots(teller, code)
    teller.click("A new roof", "Submit my ballot")
    teller.see("Your ballot has been submitted.")
    count_the_ballot(office, teller, code, motion)

    teller.go("counter/meeting")
    set_value(teller, "meeting", f"{datetime.fromtimestamp(coop.time + 30 * DAY, UTC):%Y-%m-%d}T20:00")
    teller.see(
        "Petition", "last of its 3 sponsors", "Ballots are secret", "Ballots are sealed", "extended once"
    )
    inspect(teller, "meeting-planner", ("en",))


def test_priorities_count_at_once_and_a_sealed_ballot_is_revealed_at_another_desk(office):
    coop, (code, _), proposer = office.coop, leave_only_a_letter(office.coop), who("rehema")
    contract, method, _, arguments = c("members.revoke_role", who("director3"), "board")
    terms = (
        "Recall Chiku",
        DOC,
        coop.stored((contract, method, NO_ACTOR, arguments)),
        coop.time + 60 * 3_600,
    )
    recall = coop.do(proposer, c("voting.call_hearing", proposer, coop.types["recall"], *terms))
    terms = ("Next year", DOC, ("Roof", "Well"), 25)
    priorities = coop.do(proposer, c("voting.call_priorities", proposer, coop.types["priorities"], *terms))
    coop.wait(3 * DAY + 60)
    supervisor, teller = office.laptop("supervisor"), office.laptop("teller")
    open_ballots(teller, code)
    agenda = teller.text()
    teller.fill("Well", 4)
    teller.click("Yes", "Review ballots")
    witness(teller, supervisor)
    teller.sign("Well 4")
    slip = teller.printed()
    assert coop.ask("voting", "ranking", priorities)[0].name == "Well"
    coop.wait(coop.ask("voting", "proposal", recall).ends + 60 - coop.time)
    supervisor.reload()
    other = office.laptop("teller2")
    open_ballots(other, code)
    other.click("Recall Chiku", "Reveal my ballot")
    witness(other, supervisor)
    other.sign()
    assert tuple(coop.ask("voting", "tally", recall))[:3] == (1, 0, 0)
    assert "counts as an abstention" in agenda and "counts as an abstention" in slip and "Yes" not in slip
