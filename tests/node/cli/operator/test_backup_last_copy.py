"""A backup keeps its last complete copy, whatever the clock says and whatever the node has lost."""

# ruff: noqa: F811
import shutil
import time

import pytest

from node.cli.operator import backup
from node.store.backup import private_files
from node.store.backup.sealed_folder import SealedFolder
from node.wallet.keyring import Keyring
from tests.node.cli.operator.test_backup import home, list_missing, operator  # noqa: F401
from tests.node.cli.operator.test_backup_private import PRIVATE, site  # noqa: F401

BUDGET = "budget-2027.toml"


@pytest.fixture
def set_day(site, monkeypatch):
    start = time.time()

    def set_day(day):
        monkeypatch.setattr("time.time", lambda: start + day * 86_400)
        monkeypatch.setattr("time.time_ns", lambda: int(time.time() * 1e9))

    set_day(0)
    return set_day


def rebuild(site):
    """Make a data directory with the node's keys and ledger, but none of its private files."""
    for name in ("keys", "store"):
        shutil.copytree(site.home / name, site.new / name)
    shutil.copy(site.home / "recovery-key.pub", site.new)


@pytest.mark.parametrize("day", [-400, 0, 37])
@pytest.mark.parametrize("loss", ["restored", "rebuilt", "no recovery key", "too large"])
def test_a_node_that_cannot_seal_everything_keeps_the_earlier_file(site, set_day, monkeypatch, loss, day):
    site.run()
    (complete,) = site.list_sealed()
    content = complete.read_bytes()
    set_day(day)
    {
        "restored": site.restore,
        "rebuilt": lambda: rebuild(site),
        "no recovery key": (site.home / "recovery-key.pub").unlink,
        "too large": lambda: monkeypatch.setattr(private_files, "PRIVATE_FILE_BYTES_MAX", 20),
    }[loss]()
    for _ in range(2):
        missing = site.run(site.new if site.new.exists() else site.home)
        assert complete.read_bytes() == content
        assert missing and ("successor" in missing) == bool(day)


def test_a_rebuilt_node_takes_over_a_backup_that_it_meets_later(site, set_day):
    site.run()
    (old,) = site.list_sealed()
    set_day(37)
    rebuild(site)
    site.ask(site.new, backup.run, site.folder.with_name("another disk"))
    assert site.run(site.new) == ["unopened", "successor"]
    assert site.unseal()["restored"] == len(PRIVATE)
    assert site.run(site.new) == [] and not old.exists()


@pytest.mark.parametrize("wrong_day", [-400, 400])
def test_a_file_with_a_wrong_date_does_not_hide_later_ones(site, set_day, wrong_day):
    for day in (0, wrong_day, 1):
        set_day(day)
        (site.home / BUDGET).write_text(f"# day {day}")
        assert site.run() == []
    site.restore()
    site.unseal()
    assert (site.new / BUDGET).read_text() == "# day 1"


def test_unsealing_an_older_file_leaves_the_newest_waiting(site, set_day):
    site.run()
    set_day(1)
    (site.home / "budget-2028.toml").write_text("# next year")
    site.run()
    site.restore()
    assert list_missing(site.unseal(site.list_sealed()[0])) == ["unopened"]
    assert site.unseal()["missing"] == [] and (site.new / "budget-2028.toml").exists()


def test_a_file_whose_name_was_taken_outlasts_its_backup_unless_it_was_erased(site, set_day):
    site.run()
    set_day(37)
    site.restore()
    (site.new / BUDGET).write_text("# begun again")
    erased = site.new / "year-secrets/2026.secret"
    erased.parent.mkdir()
    erased.touch()
    assert list_missing(site.unseal()) == site.run(site.new) == ["set_aside"]
    shutil.rmtree(site.new)
    site.restore()
    site.unseal()
    (site.new / BUDGET).unlink()
    erased.unlink()
    site.unseal(*site.new.glob("set-aside-*"))
    assert (site.new / BUDGET).read_bytes() == PRIVATE[BUDGET] and not erased.exists()


def test_a_new_node_keeps_the_keys_and_settings_of_the_old_one(site, tmp_path):
    (passphrase := tmp_path / "passphrase").write_text("correct horse")
    site.ask(site.home, backup.run, site.folder, keys_passphrase=passphrase)
    before = [(site.folder / name).read_bytes() for name in ("coopd.toml", "keys.json")]
    shutil.copytree(site.home / "store", site.new / "store")
    Keyring(site.new / "keys").create("node", None)
    (site.new / "coopd.toml").write_text('operator = "bo"')
    for _ in range(2):
        site.ask(site.new, backup.run, site.folder, keys_passphrase=passphrase)
    assert [path.read_bytes() for path in sorted(site.folder.glob("[ck]*-*"))] == before


@pytest.mark.parametrize("is_restored_again", [True, False])
def test_a_node_restored_from_an_older_disk_takes_over_the_newer_one(site, set_day, is_restored_again):
    older = site.folder.with_name("older disk")
    site.ask(site.home, backup.run, older)
    set_day(5)
    (site.home / "budget-2028.toml").write_text("# next year")
    site.run()
    (newer,) = site.list_sealed()
    registers = [SealedFolder(site.folder / "sealed").locate_today("register", bytes(20))]
    set_day(0)
    registers.append(SealedFolder(older / "sealed").locate_today("register", bytes(20)))
    for path in registers:
        path.touch()
    set_day(42)
    shutil.copytree(site.home / "keys", site.new / "keys")
    site.ask(site.new, backup.restore, older)
    if is_restored_again:
        site.ask(site.new, backup.restore, site.folder)
    else:
        site.unseal()
        site.ask(site.new, backup.run, older)
        assert site.run(site.new) == ["unopened", "successor"]
    assert site.unseal()["missing"] == [] and (site.new / "budget-2028.toml").exists()
    assert (site.new / "registers" / registers[0].name).exists()
    registers[0].unlink()
    assert site.run(site.new) == [] and not newer.exists()
    assert "unopened" not in list_missing(site.ask(site.new, backup.run, older))
