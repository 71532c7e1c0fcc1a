"""The time of this node's last backup, for health checks."""

from datetime import date

import msgspec

from node.common.config import Config
from node.common.files import write_whole


class LastBackup(msgspec.Struct, frozen=True):
    """A backup that was made whole.

    Args:
        made_ms: Unix time in milliseconds.
        height: of the newest block in it.
        place: folder that it lies in.
        has_keys: whether it has the node's keys; true where an earlier release did not say.
        sealed_to: fingerprint of the recovery key that opens its private files; empty if it has none.
        directory_missing: how many items of the member directory the node lacked.
        sealed_since: the node's sealed files from before this day were written from an earlier data
            directory.
        taken_until: the day of the newest of those that this directory has taken over. Another backup may
            have a newer one.
        never_received: the commitments of items that members have named, but that no backup has had.
        signers: who would ratify a restart after its newest block, as an encoded policy; empty if unknown.
    """

    made_ms: int
    height: int
    place: str
    has_keys: bool = True
    sealed_to: str = ""
    directory_missing: int = 0
    sealed_since: date = date.min
    taken_until: date = date.min
    never_received: frozenset[bytes] = frozenset()
    signers: bytes = b""


def load_last_backup(config: Config) -> LastBackup | None:
    """Return the last backup that this node made; None when there is none, or it is unknown."""
    try:
        return msgspec.json.decode(config.last_backup_path.read_bytes(), type=LastBackup)
    except (OSError, msgspec.MsgspecError, UnicodeDecodeError):
        return None


def save_last_backup(config: Config, backup: LastBackup) -> None:
    """Note a backup that was made."""
    write_whole(config.last_backup_path, msgspec.json.encode(backup))
