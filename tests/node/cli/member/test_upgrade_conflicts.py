"""No decision voids the members' vote on upgrades, and a passed proposal that fails is reported."""

import pytest

from node.daemon.monitoring.stalled_work import StalledWork
from protocol.builtins import NEWEST, REGISTRY
from protocol.contracts.voting.records import ProposalState, Vote
from tests.node.cli.member.founded_shell import found, open_town
from tests.protocol.founded import DAY, TERM, c
from tests.protocol.ledger_world import person

CONTROLS = REGISTRY.find(52, dict(NEWEST)[52])


@pytest.fixture(scope="module")
def first_form(tmp_path_factory):
    return found(tmp_path_factory.mktemp("old") / "store", is_staffed=False, form=1)


@pytest.fixture
def old(first_form, tmp_path, monkeypatch):
    """A co-op with the rules of release 84b5006b, whose five founders decide by `multisig`."""
    for town in open_town(first_form, tmp_path, monkeypatch):
        board = town.open_home("d0").format_address(town.coop.board)
        town.ok("d0", f"contacts add board {board}")
        yield town


def install(coop):
    """Declare what a validator declares by itself, and wait until those versions run."""
    node = person("node")
    for one in coop.ask("registry", "upgrades"):
        coop.do(node, c("registry.installed", node, node.key, one.contract, one.version, one.fingerprint))
    for _ in range(3):
        coop.wait(DAY)


def adopt_controls(coop):
    """Decide it on the ledger, as a program of an earlier release does."""
    assert (
        coop.by_founders(c("registry.upgrade", 52, CONTROLS.version, CONTROLS.compute_fingerprint(), "", 0))
        == 0
    )
    install(coop)


def propose(town):
    return int(town.json("m4", "--yes upgrades propose")["results"][0])


def hold_vote(coop, number, choice=Vote.YES):
    coop.wait(coop.ask("voting", "proposal", number).starts - coop.time + 5)
    for one in coop.members:
        coop.do(one, c("voting.vote", one, number, choice))
    coop.wait(14 * DAY)


def assert_refused(town, who, line, proposal):
    height = town.coop.height
    code, text = town.run(who, f"--yes {line}")
    assert code == 1 and f"This would void proposal {proposal}," in text, text
    assert f"coop call voting withdraw {proposal}" in text and town.coop.height == height


def list_warnings(town):
    watcher = StalledWork(town.chain.store)
    watcher.look()
    return watcher.proposal_warnings


def list_left(town):
    return [one["name"] for one in town.json("m4", "upgrades")]


def test_the_vote_takes_effect_whatever_the_board_and_other_members_try(old):
    number = propose(old)
    raw = f"'registry.upgrade 52 {CONTROLS.version} 0x{CONTROLS.compute_fingerprint().hex()} \"\" 0'"
    for line in ("network upgrade", "network upgrade controls", f"multisig propose board {raw}"):
        assert_refused(old, "d0", line, number)
    assert_refused(old, "m5", "network upgrade lending", number)
    assert_refused(old, "m5", f"propose upgrade Again {raw}", number)
    old.ok("d0", "network upgrade privacy --dry-run")
    old.ok("m5", "upgrades propose --private-proofs --dry-run")

    hold_vote(old.coop, number)
    assert old.coop.ask("voting", "proposal", number).state == ProposalState.PASSED
    assert_refused(old, "d0", "network upgrade controls", number)
    assert not list_warnings(old)
    old.coop.wait(14 * DAY)
    install(old.coop)
    assert list_left(old) == ["privacy"]


@pytest.mark.parametrize("has_controls", [False, True])
def test_an_earlier_request_of_the_board_waits_until_the_proposal_is_withdrawn(old, has_controls):
    if has_controls:
        adopt_controls(old.coop)
        item = old.file("d0", "network upgrade")
    else:
        old.ok("d0", "--yes network upgrade")
        item = "program-1"
    old.ok("d1", f"--yes approvals approve {item}")
    number = propose(old)
    assert_refused(old, "d2", f"approvals approve {item}", number)
    assert_refused(old, "d0", "network upgrade lending", number)
    old.ok("m4", f"--yes call voting withdraw {number}")
    old.ok("d2", f"--yes approvals approve {item}")
    install(old.coop)
    assert list_left(old) == ["privacy"]


def test_nothing_is_proposed_that_an_approved_request_will_decide_after_its_waiting_period(old):
    coop, lending = old.coop, REGISTRY.by_name["lending"].id
    adopt_controls(coop)
    newest = REGISTRY.find(lending, dict(NEWEST)[lending])
    upgrade = c("registry.upgrade", lending, newest.version, newest.compute_fingerprint(), "", 0)
    appointment = c("members.grant_role", person("m1"), "treasurer", TERM)
    request, _ = coop.file(
        coop.directors[0], coop.directors[1:3], upgrade, appointment, as_founding_board=True
    )
    code, text = old.run("m4", "--yes upgrades propose")
    assert code == 1 and f"already approved request {request}, which upgrades lending" in text
    coop.wait(2 * DAY + 5)
    assert propose(old)


def test_a_rejected_proposal_no_longer_holds_the_board_back(old):
    hold_vote(old.coop, propose(old), Vote.NO)
    assert "program-1" in old.ok("d0", "--yes network upgrade")


def test_a_vote_that_an_earlier_release_has_voided_is_reported_until_the_board_repairs_it(old):
    number = propose(old)
    adopt_controls(old.coop)
    hold_vote(old.coop, number)
    old.coop.wait(15 * DAY)
    (warning,) = list_warnings(old)
    assert warning.startswith(f"Proposal {number} passed, but cannot take effect")
    assert warning.endswith(": coop network upgrade")
    assert warning in old.ok("d0", "due") and warning in old.ok("m4", "due")

    request = old.file("d0", "network upgrade")
    for name in ("d1", "d2"):
        old.ok(name, f"--yes approvals approve {request}")
    install(old.coop)
    assert list_left(old) == ["privacy"]
    assert not list_warnings(old) and "Proposal" not in old.ok("d0", "due")


@pytest.mark.parametrize("is_repaired", [True, False])
def test_any_failed_proposal_is_reported_until_it_runs_or_expires(new_town, is_repaired):
    town, coop, giver = new_town, new_town.coop, person("m4")
    number = coop.decide("budget", c("treasury.transfer", 2, 1, 10 * coop.share), days=15)
    (warning,) = list_warnings(town)
    assert warning.endswith(f"Remove the cause and run it again: coop call voting execute {number}")
    assert warning in town.ok("d0", "due") and warning not in town.ok("m5", "due")
    assert f"{number} 号提案已通过，但执行失败" in town.ok("d0", "--lang zh due")
    if is_repaired:
        coop.do(giver, c("treasury.contribute", giver, 2, 10 * coop.share))
        town.ok("d0", f"--yes call voting execute {number}")
    else:
        coop.wait(coop.ask("voting", "proposal", number).expires - coop.time + 5)
    assert not list_warnings(town) and "Proposal" not in town.ok("d0", "due")
