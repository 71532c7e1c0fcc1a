"""Before the first election, a founder's resolution runs as the founding board."""

import pytest

from tests.node.cli.member.founded_shell import StoredCoop
from tests.web.staff.counter_steps import ask

pytestmark = [pytest.mark.cluster, pytest.mark.slow]


@pytest.fixture(scope="module")
def office_coop(tmp_path_factory):
    coop = StoredCoop(tmp_path_factory.mktemp("founders") / "store", members=4, board=3)
    coop.chain.store.close()
    return coop


def test_a_founder_sends_a_resolution_to_the_founding_board(office_without_names):
    office = office_without_names
    founder = office.laptop("director", "governance/budgets")
    founder.click("New fund")
    founder.fill("Name", "Hall")
    founder.fill("Purpose", "a new roof")
    founder.click("Review")
    founder.sign("Create the fund “Hall”", "It needs 1 more signature", button="Send to the board")
    founder.go("governance")
    founder.see("The founding board", "Create a fund", "1 of 2 signed")
    [item] = ask(founder, "approvals_list", address=office.address("director"))["items"]
    office.coop.approve(office.who("director2"), item["number"])
    founder.go("governance/budgets")
    founder.see("Hall a new roof")
