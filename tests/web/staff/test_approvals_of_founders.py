"""Approvals before the first election, when only the founders' joint account holds the board's roles."""

import pytest

from tests.node.cli.member.founded_shell import StoredCoop
from tests.protocol.founded import DAY, c
from tests.protocol.ledger_world import person

pytestmark = [pytest.mark.cluster, pytest.mark.slow]


@pytest.fixture(scope="module")
def office_coop(tmp_path_factory):
    coop = StoredCoop(tmp_path_factory.mktemp("founders") / "store", members=6, board=3)
    coop.chain.store.close()
    return coop


def test_p15_two_founders_replace_a_lost_letter_and_p13_sign_for_their_joint_account(office_without_names):
    office, coop = office_without_names, office_without_names.coop
    first = office.laptop("director", "members/6/details")
    first.click("Replace lost letter")
    first.sign("Member 6", button="File for approval")
    second = office.laptop("director2", "approvals")
    second.see("Board resolution", "letter or key of Member 6", "Yours is the last signature needed.")
    second.click("Approve and sign")
    second.sign()
    assert coop.ask("recovery", "recovery", person("m2").address).confirmed

    pause = coop.stored(c("registry.pause", 16, 7, DAY))
    third = office.who("director3")
    number, *_ = coop.do(third, c("multisig.propose", third, coop.board, pause, coop.time + DAY))
    second.go(f"approvals/program-{number}")
    second.see(f"Board resolution {number}", "proposed by Member 3", "The test run succeeded.")
    second.click("Approve and sign")
    second.sign()
    second.see("Approved by Member 2")
    assert coop.ask("registry", "paused")
