"""Run the changelog's upgrade steps on the co-op that 84b5006b founded, as the manual's pages are run."""

import json

import pytest

from node.common.config import load
from node.wallet.keyring import Keyring
from tests.cluster.manual.page import Command, read_page
from tests.cluster.manual.stage import open_stage
from tests.cluster.manual.test_pages import Run
from tests.cluster.real_cluster import own_port, wait_until
from tests.cluster.transcript import ROOT
from tests.released.stored_books import MOVED_IN, read_end, unpack

pytestmark = [pytest.mark.cluster, pytest.mark.slow]


@pytest.fixture
def stage():
    with open_stage() as stage:
        unpack(MOVED_IN, home := stage.root / "stored", own_port())
        stage.shift_ns = read_end(home)[1] * 1_000_000
        config = load(home / "node", environ={})
        stage.exported["wema"] = {"COOP_HOME": str(home / "node/coop")}
        stage.exported["north"] = {
            "COOPD_HOME": str(home / "node"),
            "COOPD_GATEWAY_PORT": str(config.gateway_port),
        }
        # A stage types another passphrase than the founder chose.
        keys, passphrase = home / "node/coop/keys", (home / "passphrase.txt").read_text().strip()
        stored = Keyring(keys.rename(home / "stored-keys"))
        for name in stored.names():
            Keyring(keys).save(name, stored.load(name, passphrase), None)
        stage.start("north")
        yield stage


def type_(stage, who, command):
    code, output = stage.type(who, command)
    assert code == 0, output
    return output


def assert_the_board_cannot_void_a_vote(stage):
    """Have the board decide what the members are voting on, and then follow the advice of the refusal."""
    type_(stage, "wema", "coop --as wema --yes upgrades propose")
    for who, command in (
        ("north", "coopd --yes contract decide 52 2"),
        ("wema", "coop --as board --yes network upgrade"),
    ):
        code, output = stage.type(who, command)
        assert code == 1 and "void proposal 1," in output and "E1118 tx.voids_proposal" in output, output
    assert stage.ask("north", "registry_upgrades")["value"] == []
    type_(stage, "wema", "coop --as wema --yes call voting withdraw 1")


def test_the_steps_adopt_every_correction_and_put_the_rest_to_the_members(stage):
    def is_announced():
        return all(one["installed"] for one in stage.ask("north", "registry_upgrades")["value"])

    assert_the_board_cannot_void_a_vote(stage)
    run = Run(stage)
    for step in read_page((ROOT / "CHANGELOG.md").read_text(encoding="utf-8").split("\n## ")[1]):
        run.type(step) if isinstance(step, Command) else run.follow(step)
        wait_until(is_announced, "the node has announced the decided versions")
    assert not run.list_changed(), "\n".join(map(run.describe, run.list_changed()))

    assert [one["name"] for one in json.loads(type_(stage, "wema", "coop --json upgrades"))] == ["privacy"]
    assert len(stage.ask("north", "gov_list", state="open")["items"]) == 2
    wait_until(lambda: "internal control" not in type_(stage, "north", "coopd status"), "the warning ends")
