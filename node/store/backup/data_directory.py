"""Every kind of file in a node's data directory, and what a backup does with it."""

import tomllib
from collections.abc import Iterator
from contextlib import suppress
from enum import Enum
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any, Final

from node.common.config import Config
from node.common.parsing import BadInput, read_text_file

REGISTERS: Final = "registers"
"""The sealed files that registrars have sent to this node."""
MEMBER_DIRECTORY: Final = "directory"
"""The vault of a node that holds the member directory."""
FINDING_TEXTS: Final = "findings"
"""The envelopes with the texts of audit findings."""
UNOPENED: Final = "unopened.sealed"
"""The node's sealed file, between a restore and `coopd backup unseal`."""
SET_ASIDE: Final = "set-aside-*.sealed"
"""The files that `coopd backup unseal` could not restore, because others had taken their names."""


class Treatment(Enum):
    """What a backup does with a file."""

    COPIED = "copied"
    """It has its own place in the backup, where it is public or has its own encryption."""
    SEALED = "sealed"
    """It goes into the node's sealed file."""
    REBUILT = "rebuilt"
    """A restore or the running node makes it again, or it is of no further use."""
    WITHHELD = "withheld"
    """A copy of it would be dangerous."""


TREATMENTS: Final = {
    "coopd.toml": Treatment.COPIED,
    "genesis.bin": Treatment.COPIED,
    "keys": Treatment.COPIED,
    REGISTERS: Treatment.COPIED,
    "founding": Treatment.SEALED,
    FINDING_TEXTS: Treatment.SEALED,
    "readers": Treatment.SEALED,
    "year-secrets": Treatment.SEALED,
    "lists": Treatment.SEALED,
    "budget-*.toml": Treatment.SEALED,
    "notify.toml": Treatment.SEALED,
    "notify": Treatment.SEALED,
    "bank.toml": Treatment.SEALED,
    "connector-keys": Treatment.SEALED,
    "ballots": Treatment.SEALED,
    "coop": Treatment.SEALED,
    SET_ASIDE: Treatment.SEALED,
    MEMBER_DIRECTORY: Treatment.REBUILT,
    "store": Treatment.REBUILT,
    "store.*": Treatment.REBUILT,
    "snapshots": Treatment.REBUILT,
    "gateway.token": Treatment.REBUILT,
    "recovery-key.pub": Treatment.REBUILT,
    "evidence.bin": Treatment.REBUILT,
    "last_backup.json": Treatment.REBUILT,
    UNOPENED: Treatment.REBUILT,
    "daemon.sock": Treatment.REBUILT,
    "crash.txt": Treatment.REBUILT,
    "faults": Treatment.REBUILT,
    "*.log": Treatment.REBUILT,
    "localnet": Treatment.REBUILT,
    "consensus": Treatment.WITHHELD,
    "connector-state": Treatment.WITHHELD,
    "sign_state*": Treatment.WITHHELD,
    "recovery-phrase.txt": Treatment.WITHHELD,
}
"""By patterns for the names at the top of the data directory."""


def find_treatment(name: str) -> Treatment | None:
    """Return what a backup does with a name at the top of the data directory, or None if it is unknown."""
    return next((one for pattern, one in TREATMENTS.items() if fnmatchcase(name, pattern)), None)


def list_private_files(config: Config) -> list[Path]:
    """List the files that belong in the node's sealed file, without drafts that are being written."""
    found = set(_list_named_files(config))
    for top in config.home.iterdir():
        if find_treatment(top.name) is Treatment.SEALED:
            found.update(top.rglob("*") if top.is_dir() else [top])
    return sorted(path for path in found if path.is_file() and not _is_draft(path))


def list_unknown(config: Config, backup: Path | None) -> list[Path]:
    """List what somebody else has put into the data directory, apart from the backup and the passphrase."""
    known = [*_list_named_files(config), Path(config.passphrase_file), *([backup] if backup else [])]
    return sorted(
        top
        for top in config.home.iterdir()
        if find_treatment(top.name) is None
        and not _is_draft(top)
        and not any(path.is_relative_to(top) for path in known)
    )


def _list_named_files(config: Config) -> Iterator[Path]:
    """List the certificates and secrets in the data directory that the settings refer to."""
    named = list(config.tls_paths)
    for name in ("notify.toml", "bank.toml"):
        with suppress(BadInput, tomllib.TOMLDecodeError):  # Each service reports its own settings.
            top = tomllib.loads(read_text_file(config.home / name))
            named += [config.home / file for file in _list_file_settings(top)]
    for path in named:
        parts = path.relative_to(config.home).parts if path.is_relative_to(config.home) else ()
        if parts and ".." not in parts and find_treatment(parts[0]) is None:
            yield path


def _list_file_settings(table: dict[str, Any]) -> Iterator[str]:
    for key, value in table.items():
        if isinstance(value, dict):
            yield from _list_file_settings(value)
        elif key.endswith("_file"):
            yield str(value)


def _is_draft(path: Path) -> bool:
    return path.name.startswith(".") or path.name.endswith((".part", ".sqlite-journal"))
