"""A directory of sealed files, one for each owner and day, which are deleted after 30 days.

    2027-01-31-node-ADDRESS.sealed        the private files of a node
    2027-01-31-register-ADDRESS.sealed    the register of a registrar
    2027-01-31-directory-ADDRESS.sealed   the member directory, as a node has it

The day is the one in UTC on which the content was sealed, and a copy keeps it. So a record that was erased is
in no such file 30 days later.
"""

import filecmp
import re
import shutil
import time
from contextlib import suppress
from datetime import UTC, date, datetime
from pathlib import Path
from typing import Final, Literal, NamedTuple, TypeAlias

from node.common.files import open_whole
from protocol.money import SECONDS_PER_DAY
from protocol.types import Address

SEALED_DAYS_MAX: Final = 30
UPLOAD_SUFFIX: Final = ".part"

Kind: TypeAlias = Literal["node", "register", "directory"]
_NAME: Final = re.compile(r"(\d{4}-\d\d-\d\d)-(node|register|directory)-([0-9a-f]{40})\.sealed", re.ASCII)
_DRAFT: Final = re.compile(rf"\.+{_NAME.pattern}\.[\w.]+", re.ASCII)


class DatedFile(NamedTuple):
    """A sealed file, and what its name says."""

    day: date
    kind: str
    owner: Address
    path: Path

    @property
    def age_days(self) -> int:
        """Return how many days ago it was sealed."""
        return (_today() - self.day).days


class SealedFolder:
    """The directory `sealed` of a backup, or `registers` of a node. What the disk refuses is an `OSError`."""

    def __init__(self, path: Path) -> None:
        self.path = path

    def list_files(self) -> list[DatedFile]:
        """List the files, oldest first."""
        return self._list(_NAME)

    def find_newest(self, kind: Kind) -> dict[Address, DatedFile]:
        """Return the newest file of each owner."""
        return {file.owner: file for file in self.list_files() if file.kind == kind}

    def locate_today(self, kind: Kind, owner: Address) -> Path:
        """Return the path for an owner's file of today, and create the directory."""
        self.path.mkdir(mode=0o700, exist_ok=True)
        return self.path / f"{_today()}-{kind}-{owner.hex()}.sealed"

    def add_copy(self, file: DatedFile) -> None:
        """Copy a file from another directory, unless the same one is here."""
        self.path.mkdir(mode=0o700, exist_ok=True)
        target = self.path / file.path.name
        if not (target.exists() and filecmp.cmp(file.path, target, shallow=False)):
            copy_whole(file.path, target)

    def delete_expired(self) -> None:
        """Delete the files that have reached `SEALED_DAYS_MAX`, and what interrupted writers have left."""
        expired = [file for file in self.list_files() if file.age_days >= SEALED_DAYS_MAX]
        for file in (*expired, *[draft for draft in self._list(_DRAFT) if draft.age_days > 1]):
            file.path.unlink(missing_ok=True)
        for upload in self.path.glob(f"*{UPLOAD_SUFFIX}"):
            with suppress(FileNotFoundError):
                if upload.stat().st_mtime < time.time() - SECONDS_PER_DAY:
                    upload.unlink()

    def _list(self, pattern: re.Pattern[str]) -> list[DatedFile]:
        found = []
        for path in self.path.iterdir() if self.path.is_dir() else ():
            if match := pattern.fullmatch(path.name):
                with suppress(ValueError):  # There is no such day, so the file is not ours.
                    owner = Address(bytes.fromhex(match[3]))
                    found.append(DatedFile(date.fromisoformat(match[1]), match[2], owner, path))
        return sorted(found)


def copy_whole(source: Path, target: Path) -> None:
    """Copy a file of any size completely or not at all."""
    with source.open("rb") as original, open_whole(target) as copy:
        shutil.copyfileobj(original, copy)


def _today() -> date:
    return datetime.fromtimestamp(time.time(), UTC).date()
