"""A co-op whose only machine took five weeks to replace gets everything back from a released backup."""

import shutil

import pytest

from tests.cluster.real_cluster import wait_until
from tests.released.stored_books import DAILY_WORK
from tests.released.stored_coop import StoredCoop

pytestmark = [pytest.mark.cluster, pytest.mark.essential]


def test_a_backup_between_restore_and_unseal_loses_nothing(tmp_path):
    coop = StoredCoop(DAILY_WORK, tmp_path / "coop")
    coop._shift_ms += 37 * 86_400_000
    shutil.rmtree(coop.home / "node")
    sealed = coop.home / "backup/sealed"
    originals = {path: path.read_bytes() for path in sealed.iterdir()}

    restored = coop.run("coopd --home node backup restore backup --keys-passphrase passphrase.txt")
    coop.run("coopd --home node --yes keys adopt --after 68")
    with coop.running(with_reports=False):
        coop.run("coopd --home node backup run backup")
        assert {path: path.read_bytes() for path in sealed.iterdir()} == originals
        assert "Still missing: the private files." in restored
        assert "Still missing: 10 of the items of the member directory." in restored

        paper = (coop.home / "recovery-key.txt").read_text()
        unsealed = coop.read("coopd --home node --json backup unseal", paper)
        assert (unsealed["restored"], unsealed["directory"]["restored"], unsealed["missing"]) == (26, 15, [])
        search = "coop --home people/salma directory search example"
        wait_until(lambda: coop.attempt(search).stdout.count("Example") == 3, "the names are back", 1)

        assert coop.read("coopd --home node --json backup run backup")["missing"] == []
        successors = set(sealed.iterdir())
        assert len(successors) == 2 and successors.isdisjoint(originals)
