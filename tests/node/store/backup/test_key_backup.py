"""Keys in a backup: sealed with a passphrase of their own, and without a signing record."""

from pathlib import Path

import pytest

from node.common.config import Config
from node.common.errors import OperationError
from node.store.backup.folder import BackupFolder
from node.store.backup.key_backup import NAMES, read_passphrase_file, restore_keys, save_keys
from node.wallet.keyring import Keyring


def test_keys_come_back_by_their_passphrase_alone(tmp_path: Path) -> None:
    old, new = Config(tmp_path / "old"), Config(tmp_path / "new")
    backup = BackupFolder(tmp_path / "backup")
    backup.path.mkdir()
    made = [Keyring(old.keys_path).create(name, None).public_key for name in NAMES]
    save_keys(backup, old, None, "correct horse")
    text = (backup.path / "keys.json").read_text()
    assert not any(Keyring(old.keys_path).load(name, None).reveal().hex() in text for name in NAMES)
    with pytest.raises(OperationError) as caught:
        restore_keys(backup, new, "wrong horse", None)
    assert caught.value.slug == "key.wrong_passphrase"
    restore_keys(backup, new, "correct horse", None)
    assert [Keyring(new.keys_path).entry(name).public_key for name in NAMES] == made
    assert not new.guard_path.exists()


def test_a_backup_without_keys_gives_none(tmp_path: Path) -> None:
    with pytest.raises(OperationError) as caught:
        restore_keys(BackupFolder(tmp_path), Config(tmp_path / "new"), "x", None)
    assert caught.value.slug == "backup.keys"


@pytest.mark.parametrize(
    "data", [b"secret", b"secret\n", b"secret\r\n", b"\xef\xbb\xbfsecret\r\n", "secret".encode("utf-16")]
)
def test_a_passphrase_is_read_as_people_save_it(tmp_path: Path, data: bytes) -> None:
    (tmp_path / "file").write_bytes(data)
    assert read_passphrase_file(tmp_path / "file") == "secret"


@pytest.mark.parametrize("data", [None, b"", b"\n", "密码".encode("gbk")])
def test_a_passphrase_that_cannot_be_read_is_refused(tmp_path: Path, data: bytes | None) -> None:
    if data is not None:
        (tmp_path / "file").write_bytes(data)
    with pytest.raises(OperationError) as caught:
        read_passphrase_file(tmp_path / "file")
    assert caught.value.slug == "backup.keys"
