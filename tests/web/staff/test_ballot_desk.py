"""Secret, sealed and priority ballots of a member who has only a letter."""

from datetime import UTC, datetime
from unittest.mock import Mock

import pytest

from node.common.ballot_checks import decode_ballot
from node.wallet.ballot_tokens import ClerkKey
from protocol.contracts.voting.secret_records import KEY_BYTES, BallotKind
from protocol.vm.program import NO_ACTOR
from protocol.vm.records import to_value
from tests.node.staffed_office import who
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


def test_a_secret_ballot_waits_for_a_second_visit_even_if_the_computer_changes_hands(office):
    coop, proposer = office.coop, who("rehema")
    coop.pass_bylaw(c("voting.set_ballot", coop.types["advisory"], BallotKind.SECRET, "treasurer"))
    code, _ = leave_only_a_letter(coop)
    motion = coop.do(proposer, c("voting.propose", proposer, coop.types["advisory"], "A new roof", DOC, b""))
    clerks = [(who(handle), ClerkKey.draw()) for handle in ("treasurer", "treasurer2")]
    for clerk, key in clerks:
        coop.do(clerk, c("voting.be_clerk", clerk, motion, key.modulus.to_bytes(KEY_BYTES)))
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
    for place, (clerk, key) in enumerate(clerks):
        (asked,) = coop.ask("voting", "unsigned", motion, place)
        coop.do(clerk, c("voting.sign_tokens", clerk, motion, ((6, key.sign(asked.number)),)))
    teller.click(teller.text("button.user"), selector="button.user")
    teller.click("Sign out and remove this device", "Sign out")
    teller.wait("location.pathname === '/' && !!document.documentElement.dataset.ready")
    teller.open(f"{office.page}staff#link/{office.address('teller2')}")
    teller.click("Create the key")
    office.add_key("teller2", teller)
    teller.sign_in()
    open_ballots(teller, code)
    office.town.gateway.daemon.ballots = box = Mock()
    teller.click("A new roof", "Submit my ballot")
    teller.see("Your ballot has been submitted.")
    ballot = decode_ballot(box.add.call_args.args[0]).ballot
    coop.do(proposer, c("voting.cast_secret", motion, (to_value(ballot),)))
    assert tuple(coop.ask("voting", "tally", motion))[:3] == (0, 1, 0)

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
