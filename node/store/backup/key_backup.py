"""Optional backup of a node's keys, encrypted with a passphrase of their own.

No signing record goes with them: a restored key may have signed more than any backup knows, so it signs
nothing until its operator adopts it. Keys that came after the set-up are never kept, else a destroyed one
could come back.
"""

from pathlib import Path

import msgspec

from node.common.config import CONSENSUS_KEY, NODE_KEY, Config
from node.common.errors import OperationError, disk_errors
from node.common.files import write_whole
from node.common.i18n.message import _
from node.common.parsing import BadInput, read_passphrase_text
from node.store.backup.folder import KEYS, BackupFolder
from node.wallet.keyring import Keyring

NAMES = (NODE_KEY, CONSENSUS_KEY)


def save_keys(folder: BackupFolder, config: Config, opened_by: str | None, passphrase: str) -> None:
    """Write the keys of a node into its backup. Those of another node are set aside.

    Args:
        opened_by: passphrase of the node's own key files; None when they lie open.
        passphrase: seals them in the backup.

    Raises:
        OperationError: key.*, backup.disk.
    """
    from node.wallet import keystore

    ring = Keyring(config.keys_path)
    sealed = {
        name: keystore.encrypt(ring.load(name, opened_by), passphrase)
        for name in NAMES
        if name in ring.names()
    }
    with disk_errors("backup.disk", _("write the keys into the backup")):
        path, content = folder.path / KEYS, msgspec.json.encode(sealed)
        if path.exists() and _read_owner(path.read_bytes()) != _read_owner(content):
            folder.set_aside(KEYS)
        write_whole(path, content)


def _read_owner(keys: bytes) -> object:
    """Return the address of the node key, which is not encrypted; None if the file is damaged."""
    try:
        return msgspec.json.decode(keys, type=dict[str, dict[str, object]])[NODE_KEY]["address"]
    except (KeyError, msgspec.MsgspecError, UnicodeDecodeError):
        return None


def restore_keys(folder: BackupFolder, config: Config, passphrase: str, sealed_by: str | None) -> None:
    """Put the keys of a backup into the folder of a node that has none.

    Args:
        sealed_by: passphrase of the node's own key files; None leaves them open.

    Raises:
        OperationError: backup.keys, key.*.
    """
    from node.wallet import keystore

    try:
        found = msgspec.json.decode((folder.path / KEYS).read_bytes(), type=dict[str, msgspec.Raw])
    except (OSError, msgspec.MsgspecError, UnicodeDecodeError) as failure:
        raise OperationError(
            "backup.keys",
            _("Nothing was restored: the backup contains no readable keys."),
            _("{path} is missing or damaged.", path=folder.path / KEYS),
            _("put copies of the node's keys in its `keys` directory, and omit the option"),
        ) from failure
    ring = Keyring(config.keys_path)
    for name in NAMES:
        if name in found:
            ring.save(name, keystore.decrypt(bytes(found[name]), passphrase), sealed_by)


def read_passphrase_file(path: Path) -> str:
    """Read a passphrase from a file as people save them.

    Raises:
        OperationError: backup.keys.
    """
    try:
        text = read_passphrase_text(path)
    except BadInput:
        text = ""
    if not text:
        raise OperationError(
            "backup.keys",
            _("The passphrase for the keys in the backup cannot be read."),
            _("{path} is missing, empty or not UTF-8.", path=path),
            _("write the passphrase in that file, on a single line"),
        )
    return text
