"""The two-operator rule from the terminal, from its beginning to the loss of an operator."""

import pytest

from tests.node.cli.member.founded_shell import StoredCoop, open_town
from tests.protocol.contracts.controls.two_operators import MEMBER, A, begin_rule, staff_board_of_three
from tests.protocol.founded import DAY, DOC, c
from tests.protocol.ledger_world import person
from tests.protocol.officer_keys import any_of

WAIVER = "One operator serves all officers, and can act as all of them."


@pytest.fixture(scope="module")
def founded(tmp_path_factory):
    coop = staff_board_of_three(StoredCoop(tmp_path_factory.mktemp("sites") / "store", members=12, board=3))
    coop.chain.store.close()
    return coop


@pytest.fixture
def town(founded, tmp_path, monkeypatch):
    yield from open_town(founded, tmp_path, monkeypatch)


def resolve(town, line):
    number = town.file("d0", f"controls sites {line}")
    town.ok("d1", f"--yes approvals approve {number}")
    return number


def test_the_board_begins_the_rule_and_loses_an_operator(town):
    assert WAIVER in town.ok("d0", "controls")
    assert "has not listed the site" in town.run("d0", "--yes controls sites assign south.example 3")[1]
    resolve(town, "assign https://South.example/staff 3 7 --operator South")
    assert "directors at two operators" in town.run("d0", "--yes controls sites begin")[1]
    resolve(town, "assign north.example --rest --operator North")
    resolve(town, "begin")
    assert "in force.\nhttps://south.example (South): member 3, member 7\n" in town.ok("m6", "controls sites")
    assert WAIVER not in town.ok("d0", "controls")
    waiting = resolve(town, "assign installed 6")
    assert "It needs the approval of member 3." in town.ok("d0", f"approvals show {waiting}")

    number = resolve(town, "move South north.example")
    for name in ("d2", "m0"):
        assert f"Request {number} declares an operator lost" in town.ok(name, "due")
    town.ok("d2", f"--yes approvals reject {number}")
    resolve(town, "move South north.example")
    town.coop.wait(7 * DAY + 5)
    assert WAIVER in town.ok("d0", "controls")
    resolve(town, "remove south.example")
    assert "south" not in town.ok("d0", "controls sites")


def test_a_recovery_asks_for_a_director_of_the_other_operator(town):
    begin_rule(town.coop).do(A, c("recovery.attest", MEMBER, any_of(person("new")), DOC))
    confirm = f"--yes recover confirm {town.address('m6')}"
    assert "a director of another operator must confirm" in " ".join(town.run("d1", confirm)[1].split())
    town.ok("d2", confirm)
