"""`coopd backup` with a recovery key: the private files come back, expire, and are reported when missing."""

import io
import shutil
import sqlite3
import time
from contextlib import closing
from pathlib import Path

import pytest

from node.cli.operator import backup
from node.cli.operator.check_machine import check_backup
from node.cli.operator.finding import Level
from node.cli.session import session
from node.cli.terminal import Terminal
from node.common.config import Config
from node.common.errors import OperationError
from node.common.failure import Failure
from node.store.backup import private_files
from node.store.backup.sealed_folder import SEALED_DAYS_MAX
from node.wallet.paper_key import generate_paper_key
from node.wallet.recovery_key import compute_fingerprint, derive_recovery_key, format_public_half
from node.wallet.sealed_file import Pepper, PrivateFile, read_header, write_sealed
from tests.node.cli.operator.test_backup import Operator, home, list_missing, operator  # noqa: F401

PAPER = generate_paper_key()
PRIVATE = {
    "founding/cards/wema.board.toml": b"a private card",
    "findings/1/text": b"a private finding",
    "readers/2026-12-01.log": b"a private reading",
    "year-secrets/2026.secret": b"a private secret",
    "year-secrets/2025.secret": b"",
    "lists/plan-1.list": b"a private list",
    "budget-2027.toml": b"# a private budget",
    "notify.toml": b'[mail]\npassword_file = "secrets/smtp"',
    "secrets/smtp": b"a private password",
    "notify/notifier.key": b"a private key",
    "ballots/1-00": b"a private ballot",
    "coop/account.json": b"a private board",
}
WITHHELD = ("sign_state", "consensus/next.json", "recovery-phrase.txt", "lists/plan-2.7.part")


class Site:
    """A node with private files and a recovery key, its backup, and an empty directory to restore into."""

    def __init__(self, operator: Operator, home: Path, monkeypatch: pytest.MonkeyPatch) -> None:  # noqa: F811
        self.ask, self.home, self._monkeypatch = operator.ask, home, monkeypatch
        self.folder, self.new = home.with_name("backup"), home.with_name("new")
        for name, content in (PRIVATE | dict.fromkeys(WITHHELD, b"withheld")).items():
            (home / name).parent.mkdir(parents=True, exist_ok=True)
            (home / name).write_bytes(content)
        self.install(PAPER)

    def install(self, paper: str) -> None:
        key, file = derive_recovery_key(paper).public_key, self.home.with_name("key.pub")
        file.write_bytes(format_public_half(key))
        assert self.ask(self.home, backup.install_key, file) == {"fingerprint": compute_fingerprint(key)}

    def run(self, node: Path | None = None) -> list[str]:
        """Make a backup and return what it lacks, apart from the keys."""
        made = self.ask(node or self.home, backup.run, self.folder)
        return [kind for kind in list_missing(made) if kind != "keys"]

    def restore(self) -> None:
        shutil.copytree(self.home / "keys", self.new / "keys")
        assert self.ask(self.new, backup.restore, self.folder)["isSealed"]

    def unseal(self, *file: Path, paper: str = PAPER):
        self._monkeypatch.setattr("sys.stdin", io.StringIO(paper + "\n"))
        return self.ask(self.new, backup.unseal, *file)

    def list_sealed(self) -> list[Path]:
        return sorted((self.folder / "sealed").iterdir())


@pytest.fixture
def site(operator: Operator, home: Path, monkeypatch: pytest.MonkeyPatch) -> Site:  # noqa: F811
    now = time.time()
    monkeypatch.setattr("time.time", lambda: now)  # No test runs past midnight.
    return Site(operator, home, monkeypatch)


def test_the_private_files_come_back_and_are_unreadable_in_the_backup(site: Site) -> None:
    with closing(sqlite3.connect(site.home / "notify/book.sqlite")) as book:
        book.executescript("CREATE TABLE notes (name); INSERT INTO notes VALUES ('a private address');")
        book.execute("INSERT INTO notes VALUES ('not committed')")
        assert site.run() == []
    assert not any(b"private" in file.read_bytes() for file in site.folder.rglob("*") if file.is_file())
    site.restore()
    assert site.unseal() == {"restored": len(PRIVATE) + 1, "erased": 0, "kept": [], "missing": []}
    assert {name: (site.new / name).read_bytes() for name in PRIVATE} == PRIVATE
    assert not any(
        path.stat().st_mode & 0o077
        for name in PRIVATE
        for path in (site.new / name, (site.new / name).parent)
        if path != site.new
    )
    assert not any((site.new / name).exists() for name in WITHHELD)
    with closing(sqlite3.connect(site.new / "notify/book.sqlite")) as book:
        assert book.execute("SELECT name FROM notes").fetchall() == [("a private address",)]
    assert site.run(site.new) == [], "the restored node goes on with the same recovery key"
    with pytest.raises(Failure, match="nothing to unseal"):
        site.unseal()


def test_a_restored_node_does_not_hide_its_files_before_they_are_unsealed(site: Site) -> None:
    site.run()
    (sealed,) = site.list_sealed()
    before = sealed.read_bytes()
    site.restore()
    site.ask(site.new, backup.install_key, site.home / "recovery-key.pub")
    assert site.run(site.new) == ["unopened"] and sealed.read_bytes() == before
    (site.new / "budget-2027.toml").write_text("# newer")
    assert site.unseal()["kept"] == ["budget-2027.toml"]
    assert (site.new / "budget-2027.toml").read_text() == "# newer"


def test_a_node_that_lost_only_its_database_has_nothing_to_unseal(site: Site) -> None:
    site.run()
    shutil.rmtree(site.home / "store")
    (site.home / "consensus/next.json").unlink()  # It is no real key, and a restore looks for an unused one.
    assert not site.ask(site.home, backup.restore, site.folder)["isSealed"]


def test_a_wrong_key_or_a_foreign_file_restores_nothing(site: Site) -> None:
    site.run()
    site.restore()
    for paper, slug in ((generate_paper_key(), "backup.wrong_key"), (PAPER[:-1], "backup.recovery_key")):
        with pytest.raises(OperationError) as caught:
            site.unseal(paper=paper)
        assert caught.value.slug == slug
    header, foreign = read_header(site.list_sealed()[0]), site.home.with_name("foreign")
    names = (
        "../outside",
        str(foreign.with_name("outside")),
        "findings/../sign_state",
        "keys/x.json",
        "sign_state",
    )
    for entry in (Pepper(b""), *[PrivateFile(name, b"") for name in names]):
        write_sealed(foreign, header, [PrivateFile("findings/1/text", b""), entry])
        with pytest.raises(OperationError) as caught:
            site.unseal(foreign)
        assert caught.value.slug == "backup.sealed"
    assert not (site.new / "findings").exists() and site.unseal()["restored"] == len(PRIVATE)


def test_verify_finds_a_damaged_sealed_file_without_the_key(site: Site) -> None:
    site.run()
    site.ask(site.home, backup.verify, site.folder)
    (sealed,) = site.list_sealed()
    sealed.write_bytes(sealed.read_bytes()[:-200])
    with pytest.raises(OperationError) as caught:
        site.ask(site.home, backup.verify, site.folder)
    assert caught.value.slug == "backup.sealed"


def test_sealed_files_are_deleted_after_30_days(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    now = time.time()
    site.run()
    (first,) = site.list_sealed()
    draft = first.with_name(f".{first.name}.00ff")
    draft.write_bytes(b"of an interrupted run")
    (site.home / "year-secrets/2026.secret").write_bytes(b"")  # as `coopd audit erase-pseudonyms` does
    for days, is_kept in ((SEALED_DAYS_MAX - 1, True), (SEALED_DAYS_MAX, False)):
        monkeypatch.setattr("time.time", lambda days=days: now + days * 86_400)
        site.run()
        assert (first.exists(), draft.exists(), len(site.list_sealed())) == (is_kept, False, 2)
        if is_kept:
            site.restore()
            site.unseal()
            assert (site.new / "year-secrets/2026.secret").read_bytes() == b""


def test_run_and_check_say_what_the_backup_lacks(
    site: Site, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    def check() -> str:
        findings = list(check_backup(Config(site.home)))
        assert {finding.level for finding in findings if finding.about == "backup"} == {Level.WARNING}
        return "\n".join([finding.to_text("en") for finding in findings])

    assert "never been backed up" in check()
    largest = max(PRIVATE, key=lambda name: len(PRIVATE[name]))
    monkeypatch.setattr(private_files, "PRIVATE_FILE_BYTES_MAX", len(PRIVATE[largest]))
    assert site.run() == []
    monkeypatch.setattr(private_files, "PRIVATE_FILE_BYTES_MAX", len(PRIVATE[largest]) - 1)
    (site.home / "minutes.odt").touch()
    assert site.run() == ["file", "file"]
    assert all(text in check() for text in (largest, "minutes.odt", "--keys-passphrase"))
    site.restore()
    assert site.unseal(*site.folder.glob("sealed/*.lacks-*"))["restored"] == len(PRIVATE) - 1
    assert site.unseal()["restored"] == len(PRIVATE), "the complete file of that day was not overwritten"
    site.install(generate_paper_key())
    assert "no backup has been made with the current recovery key" in check()
    (site.home / "recovery-key.pub").unlink()
    monkeypatch.setattr(session, "terminal", Terminal(quiet=True))
    backup.run(site.folder)
    assert "coopd backup key FILE" in capsys.readouterr().err, "a quiet nightly run says it too"


def test_a_recovery_key_is_not_replaced_without_consent(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(session, "terminal", Terminal(json=True))
    site.install(PAPER)
    with pytest.raises(Failure) as caught:
        site.install(generate_paper_key())
    assert caught.value.label == "cli.not_confirmed"
    fingerprint = compute_fingerprint(derive_recovery_key(PAPER).public_key)
    assert site.ask(site.home, backup.install_key) == {"fingerprint": fingerprint}
