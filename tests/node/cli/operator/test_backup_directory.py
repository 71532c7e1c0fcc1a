"""The member directory in a backup: sealed, restored without what was erased, and gone after 30 days."""

import io
import shutil
import time

import pytest

from node.backoffice.directory.items import Document, make_item
from node.backoffice.directory.reading import Files
from node.common.ipc.directory_messages import AskDirectory
from node.store.backup.sealed_attachments import SealedAttachments
from node.store.backup.sealed_folder import SEALED_DAYS_MAX
from node.store.store import Store
from node.wallet.keyring import Keyring
from node.wallet.paper_key import generate_paper_key
from node.wallet.recovery_key import derive_recovery_key, format_public_half
from node.wallet.sealed_file import DirectoryItem, check_intact, read_header, read_sealed, write_sealed
from protocol.contracts.directory.records import EntryKind
from protocol.vm.view import View
from tests.node.backoffice.notifier.conftest import type_coopd
from tests.node.cli.member.directory_town import PEOPLE, bare_town, directory_coop, serve  # noqa: F401
from tests.node.cli.member.founded_shell import key_of
from tests.node.gateway.filled_directory import LoneKeeper
from tests.protocol.founded import DAY, c
from tests.protocol.ledger_world import person

PAPER = generate_paper_key()


@pytest.fixture
def town(bare_town, monkeypatch):  # noqa: F811
    """The town's folder is the data directory of its node, which also has a record of a visitor."""
    monkeypatch.setattr("os.nice", lambda by: 0)
    monkeypatch.setattr("time.time_ns", lambda: int(time.time() * 1e9))
    ring, home = Keyring(bare_town.folder / "keys"), bare_town.folder
    for name, key in (("node", "node"), ("consensus", "validator")):
        ring.save(name, key_of(key), None)
    (home / "genesis.bin").write_bytes(bare_town.coop.genesis.encode())
    (home / "coopd.toml").write_text('operator = "north"\n')
    # LMDB allows one handle in a process, and the gateway has it.
    open_store, store = Store.open, bare_town.chain.store
    monkeypatch.setattr(
        Store,
        "open",
        lambda path, **how: Shared(store) if path == home / "store" else open_store(path, **how),
    )
    bare_town.coop.do(bare_town.coop.registrar, c("auth.open", person("visitor")))
    return serve(bare_town, PEOPLE | {"visitor": "Zuri Oduvari"})


class Shared:
    def __init__(self, store):
        self._store = store

    def __getattr__(self, name):
        return getattr(self._store, name)

    def close(self):
        """Leave the store to the gateway."""


def back_up(town, backup):
    ran = type_coopd(town.folder, "backup", "run", str(backup))
    assert ran.code == 0, ran.text
    return ran.text


def unseal(monkeypatch, home, *words, paper=PAPER):
    monkeypatch.setattr("sys.stdin", io.StringIO(paper + "\n"))
    return type_coopd(home, "backup", "unseal", *map(str, words)).text


def install_key(town):
    (town.folder / "recovery-key.pub").write_bytes(format_public_half(derive_recovery_key(PAPER).public_key))


def test_a_wiped_directory_comes_back_from_the_backup_which_expires(town, tmp_path_factory, monkeypatch):
    backup = tmp_path_factory.mktemp("backup")
    assert "lacks the member directory" in back_up(town, backup)
    install_key(town)
    said = back_up(town, backup)
    assert "member directory" not in said and "coop kyc backup" not in said
    assert not any(b"Wambiro" in file.read_bytes() for file in backup.rglob("*") if file.is_file())
    (first,) = backup.glob("sealed/*-directory-*")

    town.keeper.vault.wipe_all()
    assert "lacked 8 of its items" in back_up(town, backup), "and it keeps the complete file of that day"
    town.coop.run(seconds=DAY)
    back_up(town, backup)
    assert "backup.wrong_key" in unseal(monkeypatch, town.folder, backup, paper=generate_paper_key())
    assert "directory restored: 8." in unseal(monkeypatch, town.folder, backup)
    assert "Tumaini Wambiro" in town.ok("till", "directory show 4")

    town.coop.run(seconds=(SEALED_DAYS_MAX - 1) * DAY)
    back_up(town, backup)
    assert not first.exists() and len(list(backup.glob("sealed/*-directory-*"))) == 2


def test_a_part_of_the_directory_never_replaces_the_whole(town, tmp_path_factory, monkeypatch):
    backup = tmp_path_factory.mktemp("backup")
    install_key(town)
    back_up(town, backup)
    (complete,) = backup.glob("sealed/*-directory-*")
    vault, account = town.keeper.vault, person("m0").address
    vault.wipe_filed(account, vault.list_filed(account))
    for _ in range(2):
        town.coop.run(seconds=SEALED_DAYS_MAX * DAY)
        assert f"more than 30 days: 1, beginning with {complete}" in back_up(town, backup)
        (partial,) = set(backup.glob("sealed/*-directory-*")) - {complete}
    assert "Still missing: 2 of the items" in unseal(monkeypatch, town.folder, partial)
    assert "this node lacks nothing" in unseal(monkeypatch, town.folder, backup)
    assert "more than 30 days" not in back_up(town, backup) and not complete.exists()


def test_a_node_that_is_behind_its_backup_does_not_replace_the_directory(town, tmp_path_factory, monkeypatch):
    backup, new = tmp_path_factory.mktemp("backup"), tmp_path_factory.mktemp("new")
    install_key(town)
    back_up(town, backup)
    shutil.copytree(town.folder / "keys", new / "keys")
    type_coopd(new, "backup", "restore", str(backup))
    assert "this node lacks nothing" in unseal(monkeypatch, new)
    town.coop.run(seconds=DAY)
    back_up(town, backup)
    newest = max(backup.glob("sealed/*-directory-*"))
    town.coop.run(seconds=SEALED_DAYS_MAX * DAY)
    assert type_coopd(new, "backup", "run", str(backup)).code == 0 and newest.exists()


def test_a_restore_leaves_out_who_was_erased_after_the_file_was_sealed(town, tmp_path_factory, monkeypatch):
    backup, new = tmp_path_factory.mktemp("backup"), tmp_path_factory.mktemp("new")
    install_key(town)
    town.coop.run(seconds=1_828 * DAY)
    back_up(town, backup)
    town.coop.run(seconds=DAY)
    town.ok("reg", f"--yes directory erase {town.address('visitor')}")
    back_up(town, backup)
    max(backup.glob("sealed/*-directory-*")).write_bytes(b"damaged")

    shutil.copytree(town.folder / "keys", new / "keys")
    assert "coopd backup unseal" in type_coopd(new, "backup", "restore", str(backup)).text
    assert "restored: 6. Left out because they were erased or replaced: 2." in unseal(monkeypatch, new)
    store = Store.open(new / "store")
    vault = LoneKeeper(store, new).vault
    with store.view() as state:
        names = {
            one: Files(View(state), vault).find_details(person(one).address) for one in ("m0", "visitor")
        }
    store.close()
    assert (names["m0"].name, names["visitor"], len(vault.list_uploads())) == ("Tumaini Wambiro", None, 6)


SCAN_BYTES = 100_000


def attach(town, who):
    """File a scan about somebody, and return its item."""
    item = make_item(person(who).address, EntryKind.ATTACHMENT, Document(name="id.png"), bytes(SCAN_BYTES))
    town.keeper.vault.add_uploads([item], town.coop.time)
    town.coop.do(
        town.coop.registrar, c("directory.attach", person(who), item.kind, item.compute_commitment())
    )
    town.keeper(AskDirectory())
    return item


def is_here(town, item):
    return town.keeper.vault.find(item.account, item.compute_commitment()) == item


def count_scans(backup):
    """Count the scans for which the sealed files have room."""
    return sum(file.stat().st_size // SCAN_BYTES for file in backup.glob("sealed/**/*.sealed"))


def test_an_attachment_is_sealed_once_and_comes_back(town, tmp_path_factory, monkeypatch):
    backup, scans = tmp_path_factory.mktemp("backup"), [attach(town, "m0")]
    install_key(town)
    town.keeper.vault.save_index(1, b"names")
    back_up(town, backup)
    (first,) = backup.glob("sealed/attachments/*")
    sealed = first.read_bytes()
    scans.append(attach(town, "visitor"))
    for _ in range(3):
        town.coop.run(seconds=DAY)
        back_up(town, backup)
    assert count_scans(backup) == 2 and first.read_bytes() == sealed
    (private, *_) = backup.glob("sealed/*-node-*")
    files = read_sealed(private, town.coop.genesis.compute_hash(), derive_recovery_key(PAPER))
    assert not any(one.path.startswith("directory") for one in files), "the search index is in no backup"
    town.keeper.vault.wipe_all()
    assert "backup.wrong_key" in unseal(monkeypatch, town.folder, backup, paper=generate_paper_key())
    assert "directory restored: 10." in unseal(
        monkeypatch, town.folder, max(backup.glob("sealed/*-directory-*"))
    )
    assert all(is_here(town, scan) for scan in scans)


def test_an_attachment_is_sealed_again_if_it_is_damaged_or_the_key_is_replaced(
    town, tmp_path_factory, monkeypatch
):
    backup, scan, paper = tmp_path_factory.mktemp("backup"), attach(town, "m0"), generate_paper_key()
    install_key(town)
    back_up(town, backup)
    (file,) = backup.glob("sealed/attachments/*")
    file.write_bytes(file.read_bytes()[:-200])
    assert "backup.sealed" in type_coopd(town.folder, "backup", "verify", str(backup)).text
    header, days = read_header(file), 0
    while SealedAttachments(backup / "sealed").has(scan.compute_commitment(), header):
        town.coop.run(seconds=DAY)
        assert (days := days + 1) < SEALED_DAYS_MAX
    back_up(town, backup)
    check_intact(file)
    (town.folder / "recovery-key.pub").write_bytes(format_public_half(derive_recovery_key(paper).public_key))
    back_up(town, backup)
    town.keeper.vault.wipe_all()
    assert "lacks nothing" in unseal(monkeypatch, town.folder, backup, paper=paper) and is_here(town, scan)


def test_only_an_attachment_that_the_ledger_no_longer_names_expires(town, tmp_path_factory, monkeypatch):
    backup, behind = tmp_path_factory.mktemp("backup"), tmp_path_factory.mktemp("behind")
    install_key(town)
    town.coop.run(seconds=1_828 * DAY)
    back_up(town, backup)
    shutil.copytree(town.folder / "keys", behind / "keys")
    type_coopd(behind, "backup", "restore", str(backup))
    kept, erased = attach(town, "m0"), attach(town, "visitor")
    back_up(town, backup)
    assert type_coopd(behind, "backup", "run", str(backup)).code == 0
    assert not list(backup.glob("sealed/attachments/*removed*")), "a node that is behind cannot tell"
    town.coop.run(seconds=DAY)
    town.ok("reg", f"--yes directory erase {town.address('visitor')}")
    back_up(town, backup)
    town.keeper.vault.wipe_all()
    for days, scans in ((SEALED_DAYS_MAX - 2, 2), (1, 1), (SEALED_DAYS_MAX, 1)):
        town.coop.run(seconds=days * DAY)
        back_up(town, backup)
        assert count_scans(backup) == scans
    assert "lacks nothing" in unseal(monkeypatch, town.folder, backup)
    assert is_here(town, kept) and not is_here(town, erased)


def test_a_daily_file_of_an_earlier_release_brings_its_attachments(town, tmp_path_factory, monkeypatch):
    backup, scan = tmp_path_factory.mktemp("backup"), attach(town, "m0")
    install_key(town)
    back_up(town, backup)
    (file,) = backup.glob("sealed/*-directory-*")
    with town.chain.store.view() as state:
        items = [DirectoryItem(one.raw) for one in Files(View(state), town.keeper.vault).walk_items()]
    write_sealed(file, read_header(file), items)
    shutil.rmtree(backup / "sealed" / "attachments")
    town.keeper.vault.wipe_all()
    assert "lacks nothing" in unseal(monkeypatch, town.folder, backup) and is_here(town, scan)


def test_a_restore_reports_a_finding_whose_text_is_nowhere(town, tmp_path_factory, monkeypatch):
    backup = tmp_path_factory.mktemp("backup")
    install_key(town)
    town.ok("m0", "-y audit raise 'My slip is missing'")
    back_up(town, backup)
    assert "this node lacks nothing" in unseal(monkeypatch, town.folder, backup)
    shutil.rmtree(town.folder / "findings")
    assert "Still missing: 1 of the texts of audit findings." in unseal(monkeypatch, town.folder, backup)


def test_an_export_takes_its_names_from_the_directory(town):
    out = town.folder / "balances.csv"
    ran = type_coopd(town.folder, "export", "csv", "--report", "balances", "--names", "--out", str(out))
    assert ran.code == 0 and "Tumaini Wambiro" in out.read_text(encoding="utf-8"), ran.text


def test_a_restore_with_new_keys_says_that_it_has_no_directory(town, tmp_path_factory):
    backup, new = tmp_path_factory.mktemp("backup"), tmp_path_factory.mktemp("new")
    back_up(town, backup)
    for name in ("node", "consensus"):
        Keyring(new / "keys").create(name, None)
    assert "member directory was not restored" in type_coopd(new, "backup", "restore", str(backup)).text
