"""The members vote on two upgrades, and the board decides one of them meanwhile."""

import pytest

from protocol.builtins import LATEST
from protocol.contracts.registry.errors import RegistryError
from protocol.modules import MODULES
from tests.protocol.founded import DAY, DOC, c, staffed
from tests.protocol.ledger_world import person

NODE, CONTROLS, OTHER = person("node"), LATEST.by_name["controls"], MODULES[0]


def upgrade(contract, first_height=0):
    return c(
        "registry.upgrade", contract.id, contract.version, contract.compute_fingerprint(), "", first_height
    )


def install(coop, contract):
    named = (contract.id, contract.version, contract.compute_fingerprint())
    coop.do(NODE, c("registry.installed", NODE, NODE.key, *named))
    coop.wait(DAY + 5)
    for _ in range(3):
        coop.run()
    assert coop.running.by_id[contract.id].version == contract.version


def open_vote(*, has_rule):
    coop = staffed(form=2)
    if has_rule:
        coop.resolve(upgrade(LATEST.by_name["registry"]))
        install(coop, LATEST.by_name["registry"])
    return coop, coop.decide("upgrade", upgrade(CONTROLS), upgrade(OTHER), discussion=7, days=0)


def test_under_version_2_the_boards_decision_voids_the_vote():
    coop, proposal = open_vote(has_rule=False)
    coop.resolve(upgrade(CONTROLS))
    install(coop, CONTROLS)
    coop.wait(28 * DAY)
    assert coop.ask("voting", "proposal", proposal).code == RegistryError.SAME_VERSION


def test_the_vote_takes_effect_although_one_of_its_versions_runs_already():
    coop, _ = open_vote(has_rule=True)
    coop.resolve(upgrade(CONTROLS))
    install(coop, CONTROLS)
    coop.wait(28 * DAY)
    install(coop, OTHER)


@pytest.mark.parametrize("is_same", [True, False])
def test_the_vote_replaces_what_the_board_has_scheduled_for_a_distant_block(is_same):
    coop, _ = open_vote(has_rule=True)
    distant = coop.height + 5_000
    coop.resolve(
        upgrade(CONTROLS, distant) if is_same else c("registry.upgrade", CONTROLS.id, 99, DOC, "", distant)
    )
    coop.wait(29 * DAY)
    assert coop.resolve(upgrade(CONTROLS, distant))[1] == 0
    refused = coop.request(coop.directors[0], c("registry.cancel_upgrade", CONTROLS.id))
    assert refused.code == RegistryError.FOR_MEMBERS
    install(coop, CONTROLS)
