"""The worlds of the contract tests run the rules that a new co-op gets, unless a test asks for older ones."""

import pytest

from protocol.builtins import LATEST
from protocol.contracts.lending.contract import VERSION_2
from tests.protocol.contracts.coop_world import Coop
from tests.protocol.founded import Founded
from tests.protocol.ledger_world import ABSENT, CURRENT, FIRST_RELEASE, World


def test_a_world_runs_what_a_newly_founded_co_op_gets_except_controls():
    founded = Founded(members=5).versions
    del founded["controls"]
    assert Coop().versions == World().versions == founded


def test_only_the_named_contracts_begin_older_until_they_are_upgraded():
    coop = Coop(versions={"lending": 1, "shares": 2, "bank": ABSENT})
    assert "bank" not in coop.versions
    coop.upgrade("bank")
    assert coop.versions == CURRENT | {"lending": 1, "shares": 2}
    coop.upgrade()
    assert coop.versions == CURRENT


def test_the_first_release_pins_no_version():
    assert World(versions=FIRST_RELEASE).ask("registry", "versions") == ()


def test_an_upgrade_to_a_version_that_is_not_newer_is_refused():
    world = World()
    for version in (VERSION_2, LATEST.by_name["lending"]):
        with pytest.raises(ValueError, match="lending already runs"):
            world.take(version)
    with pytest.raises(ValueError, match="already runs its newest"):
        world.upgrade()
