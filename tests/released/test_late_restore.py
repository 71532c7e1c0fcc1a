"""A co-op whose only machine took five weeks to replace gets everything back from a released backup."""

import json
import shutil
from contextlib import closing

import pytest

from node.backoffice.directory.backup import _walk_named
from node.store.store import Store
from protocol.contracts.directory.records import OWN_KINDS
from tests.cluster.real_cluster import wait_until
from tests.released.stored_books import DAILY_WORK
from tests.released.stored_coop import StoredCoop

pytestmark = pytest.mark.cluster


@pytest.mark.essential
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
        successors = set(sealed.iterdir()) - {sealed / "attachments"}
        assert len(successors) == 2 and successors.isdisjoint(originals)


@pytest.mark.parametrize("was_backed_up", [True, False])
def test_items_that_members_have_signed_hold_a_file_back_only_if_it_can_have_them(tmp_path, was_backed_up):
    """A member can name an item that never existed, which must not keep erased records in the backup."""
    coop = StoredCoop(DAILY_WORK, tmp_path / "coop")
    with closing(Store.open(coop.home / "node/store", readonly=True)) as store:
        signed = [entry for entry in _walk_named(store) if entry.kind in OWN_KINDS]
    for entry in signed:
        for path in (coop.home / "node/directory").rglob(f"{entry.commitment.hex()}*"):
            path.unlink()
    if not was_backed_up:
        note = coop.home / "node/last_backup.json"
        before = {"made_ms": min(entry.time for entry in signed) * 1_000 - 1}
        note.write_text(json.dumps(json.loads(note.read_text()) | before))
    (original,) = coop.home.glob("backup/sealed/*-directory-*")

    for _ in range(2):
        coop._shift_ms += 37 * 86_400_000
        warnings = coop.read("coopd --home node --json backup run backup")["missing"]
        assert original.exists() == bool(warnings) == was_backed_up
    said = coop.run("coopd --home node backup unseal backup", (coop.home / "recovery-key.txt").read_text())
    assert ("this node lacks nothing" if was_backed_up else "Still missing: 5 of the lists of") in said
