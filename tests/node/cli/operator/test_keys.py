"""Keys of a node under a passphrase, under another one and under none; a crash on the way loses nothing."""

from pathlib import Path

import pytest

from node.cli.operator.keys import keys_seal, keys_show, keys_unseal
from node.cli.session import session
from node.cli.terminal import Terminal
from node.common.config import CONFIG_FILE, CONSENSUS_KEY, NODE_KEY, Config, load
from node.common.errors import OperationError
from node.common.failure import Failure
from node.daemon.consensus.consensus_keys import OwnKeys, read_kept_passphrase
from node.wallet import keystore
from node.wallet.keyring import Keyring

ENCRYPT = keystore.encrypt


class Folder:
    """A node's folder with three keys, one of them of a later epoch."""

    def __init__(self, path: Path) -> None:
        self.config = Config(path / "n", passphrase_file=str(path / "word"))
        self.word = path / "word"
        self.word.write_text("")
        for name in (NODE_KEY, CONSENSUS_KEY):
            Keyring(self.config.keys_path).create(name, None)
        OwnKeys(self.config, lambda: None).create()
        self.config.home.joinpath(CONFIG_FILE).write_text(f"passphrase_file = '{self.word}'")
        self.secrets = self.open(None)

    def open(self, passphrase: str | None) -> list[bytes]:
        """Open all keys as a starting node does."""
        keys = OwnKeys(self.config, lambda: passphrase)
        secrets = [keys.load(key) for key in keys.list()]
        secrets.append(Keyring(self.config.keys_path).load(NODE_KEY, passphrase))
        return [secret.reveal() for secret in secrets]

    def seal(self, passphrase: str) -> None:
        file = self.word.with_name("new")
        file.write_text(passphrase + "\n")
        keys_seal(new_passphrase=file)


@pytest.fixture
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Folder:
    folder = Folder(tmp_path)
    monkeypatch.setattr(session, "home", folder.config.home)
    monkeypatch.setattr(session, "terminal", Terminal(yes=True))
    monkeypatch.setattr(keystore, "encrypt", lambda secret, word, demo: ENCRYPT(secret, word, demo=True))
    return folder


def test_keys_are_sealed_by_the_file_that_the_node_reads_changed_and_opened(folder: Folder) -> None:
    folder.word.write_bytes("\ufeff一 rainy day\r\n".encode())
    keys_seal()
    assert read_kept_passphrase(load(folder.config.home)) == "一 rainy day"
    assert folder.open("一 rainy day") == folder.secrets
    for file in folder.config.home.rglob("*.json"):
        assert not any(secret.hex() in file.read_text() for secret in folder.secrets)
    folder.seal("another")
    assert folder.open("another") == folder.secrets
    folder.word.write_text("another")
    keys_unseal()
    assert folder.open(None) == folder.secrets


@pytest.mark.parametrize("written", [0, 1, 2])
def test_the_same_command_ends_what_a_crash_left_half_done(
    folder: Folder, written: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    replace = Keyring.replace
    for passphrase, kept in (("first", ""), ("second", "first"), (None, "second")):
        folder.word.write_text(kept)
        left = [written]

        def crash(ring: Keyring, *key: object, left: list[int] = left) -> None:
            left[0] -= 1
            if left[0] < 0:
                raise KeyboardInterrupt
            replace(ring, *key)  # type: ignore[arg-type]

        monkeypatch.setattr(Keyring, "replace", crash)
        with pytest.raises(KeyboardInterrupt):
            keys_unseal() if passphrase is None else folder.seal(passphrase)
        monkeypatch.setattr(Keyring, "replace", replace)
        if passphrase == "first":
            folder.word.write_text(passphrase)
            assert folder.open(passphrase) == folder.secrets, "half sealed, the node starts all the same"
        keys_unseal() if passphrase is None else folder.seal(passphrase)
        assert folder.open(passphrase) == folder.secrets


def test_a_wrong_passphrase_changes_nothing(folder: Folder) -> None:
    folder.seal("right")
    before = {file: file.read_bytes() for file in folder.config.home.rglob("*.json")}
    folder.word.write_text("wrong")
    for change in (lambda: folder.seal("another"), keys_unseal):
        with pytest.raises(OperationError) as refused:
            change()
        assert refused.value.slug == "key.wrong_passphrase"
    folder.word.write_text("right")
    with pytest.raises(OperationError) as refused:
        folder.seal("")
    assert refused.value.slug == "key.passphrase"
    assert {file: file.read_bytes() for file in folder.config.home.rglob("*.json")} == before


def test_the_account_of_the_node_is_shown(folder: Folder, capsys: pytest.CaptureFixture[str]) -> None:
    keys_show()
    lines = capsys.readouterr().out.splitlines()
    assert [line.split()[0] for line in lines[:3]] == [CONSENSUS_KEY, NODE_KEY, "address"]
    assert lines[2].split()[1].startswith("coop1") and "unencrypted" in lines[1]


def test_nobody_to_type_a_secret_is_no_fault_of_the_program(monkeypatch: pytest.MonkeyPatch) -> None:
    def ask(prompt: str) -> str:
        raise EOFError

    monkeypatch.setattr("getpass.getpass", ask)
    with pytest.raises(Failure) as refused:
        Terminal().new_passphrase()
    assert "new passphrase" in refused.value.why and refused.value.label == "cli.no_secret"
