"""A co-op of eight members that was founded with a member directory, behind its only node's gateway."""

import pytest

from node.backoffice.directory.details import Contacts, Details
from tests.node.cli.member.founded_shell import StoredCoop, open_town
from tests.node.gateway.filled_directory import fill_directory
from tests.protocol.ledger_world import person

PEOPLE = {
    "m0": (
        Details("Tumaini Wambiro", "ID card", "12345678"),
        Contacts(("0700 000010",), "tumaini@members.test"),
    ),
    "m1": (Details("Subira Mutwendo"), Contacts(("+254 700 000011",))),
    "reg": "Salma Kiptavo",
}
"""m0 to m4 are the members 4 to 8."""


@pytest.fixture(scope="session")
def directory_coop(tmp_path_factory):
    path = tmp_path_factory.mktemp("directory") / "store"
    coop = StoredCoop(path, members=8, board=3, directory={"nodes": ["north"]})
    coop.elect("board", coop.directors)
    coop.chain.store.close()
    return coop


@pytest.fixture
def bare_town(directory_coop, tmp_path, monkeypatch):
    """The gateway does not serve the directory until `serve` is called."""
    yield from open_town(directory_coop, tmp_path, monkeypatch)


def serve(town, people=PEOPLE):
    town.keeper = fill_directory(town.gateway, town.coop, {person(name): one for name, one in people.items()})
    return town


@pytest.fixture
def town(bare_town):
    return serve(bare_town)
