"""The SACCO that 5fc1b821 stored adopts today's rules by one resolution, and its pending work survives."""

import pytest

from tests.cluster.real_cluster import wait_until
from tests.released.stored_books import DAILY_WORK
from tests.released.stored_coop import StoredCoop, assert_sound
from tests.released.test_daily_work import read_balance

pytestmark = pytest.mark.cluster


def act(sacco, name, command):
    return sacco.read(f"coop --home people/{name} --yes --json {command}")


def list_waiting(sacco):
    return [one["number"] for one in act(sacco, "wema", "approvals")]


def adopt(sacco):
    def is_announced():
        return all(one["installed"] for one in sacco.client.call("registry_upgrades")["value"])

    filed = sacco.attempt("coop --home people/wema --yes network upgrade")
    assert "coop approvals approve 10" in filed.stdout, filed
    act(sacco, "omari", "approvals approve 10")
    wait_until(is_announced, "the node has announced the decided versions", 0.25)
    act(sacco, "ada", "pay 2 1")
    assert act(sacco, "wema", "upgrades") == []


def test_its_pending_requests_are_completed_under_the_new_rules(tmp_path):
    with StoredCoop(DAILY_WORK, tmp_path / "sacco").running(with_reports=False) as sacco:
        adopt(sacco)
        assert list_waiting(sacco) == [7, 8, 9]
        cy, ada = read_balance(sacco, "cy"), read_balance(sacco, "ada")
        act(sacco, "wema", "approvals approve 7")
        act(sacco, "baraka", "cash confirm 5")
        assert (read_balance(sacco, "cy"), read_balance(sacco, "ada")) == (cy - 500_00, ada + 30_000_00)
        act(sacco, "kamau", "approvals approve 9")  # A treasurer could not confirm a phone number before.
        assert list_waiting(sacco) == [8]
        assert_sound(sacco)
