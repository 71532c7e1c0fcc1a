"""A directory of sealed files, one for each owner and day, and the rule by which they expire.

    2027-01-31-node-ADDRESS.sealed        the private files of a node
    2027-01-31-register-ADDRESS.sealed    the register of a registrar
    2027-01-31-directory-ADDRESS.sealed   the member directory, as a node has it

The day is the one in UTC on which the content was sealed, and a copy keeps it. An incomplete file ends in
`.lacks-DIGEST.sealed`, with a digest of what it lacks, so that it never takes the place of a complete one.

Age alone deletes nothing. A file is deleted only in favour of a successor that has all of its content.
"""

import filecmp
import hashlib
import re
import shutil
import time
from collections.abc import Collection
from contextlib import suppress
from datetime import UTC, date, datetime
from pathlib import Path
from typing import Final, Literal, NamedTuple, TypeAlias

from node.common.files import name_draft, open_whole, sync
from protocol.money import SECONDS_PER_DAY
from protocol.types import Address

SEALED_DAYS_MAX: Final = 30
UPLOAD_SUFFIX: Final = ".part"

Kind: TypeAlias = Literal["node", "register", "directory"]
_NAME: Final = re.compile(
    r"(\d{4}-\d\d-\d\d)-(node|register|directory)-([0-9a-f]{40})(?:\.lacks-([0-9a-f]{16}))?\.sealed", re.ASCII
)
_DRAFT: Final = re.compile(rf"\.+{_NAME.pattern}\.[\w.]+", re.ASCII)


class DatedFile(NamedTuple):
    """A sealed file, and what its name says.

    Args:
        lacks: The digest of what is missing from it; empty if it is complete.
    """

    day: date
    kind: str
    owner: Address
    path: Path
    lacks: str

    @property
    def age_days(self) -> int:
        """Return how many days ago it was sealed."""
        return (read_today() - self.day).days


class SealedFolder:
    """The directory `sealed` of a backup, or `registers` of a node. What the disk refuses is an `OSError`."""

    def __init__(self, path: Path) -> None:
        self.path = path

    def list_files(self) -> list[DatedFile]:
        """List the files, oldest first. Within a day, an owner's complete file comes last."""
        return self._list(_NAME)

    def find_newest(self, kind: Kind) -> dict[Address, DatedFile]:
        """Return the newest file of each owner."""
        return {file.owner: file for file in self.list_files() if file.kind == kind}

    def locate_today(self, kind: Kind, owner: Address) -> Path:
        """Return the path for an owner's file of today, and create the directory."""
        self.path.mkdir(mode=0o700, exist_ok=True)
        return self.path / f"{read_today()}-{kind}-{owner.hex()}.sealed"

    def locate_draft(self, kind: Kind, owner: Address) -> Path:
        """Return the path at which to write a file before `publish` names it."""
        return name_draft(self.locate_today(kind, owner))

    def publish(self, draft: Path, missing: Collection[bytes]) -> DatedFile:
        """Give a draft of the node's present data its name, and delete the files that it supersedes.

        Args:
            missing: An identifier for each thing that the draft lacks.
        """
        (file,) = [one for one in self._list(_DRAFT) if one.path == draft]
        lacks = hashlib.sha256(b"\0".join(sorted(missing))).hexdigest()[:16] if missing else ""
        name = f"{file.day}-{file.kind}-{file.owner.hex()}{lacks and '.lacks-'}{lacks}.sealed"
        file = file._replace(path=draft.replace(self.path / name), lacks=lacks)
        sync(self.path)
        self.delete_expired(file)
        for earlier in self._list_superseded(file):
            if earlier.age_days < 0:  # A clock was wrong, and a restore would take this file for the newest.
                earlier.path.unlink(missing_ok=True)
        return file

    def add_copy(self, file: DatedFile) -> None:
        """Copy a file from another directory, unless the same one is here."""
        self.path.mkdir(mode=0o700, exist_ok=True)
        target = self.path / file.path.name
        if not (target.exists() and filecmp.cmp(file.path, target, shallow=False)):
            copy_whole(file.path, target)

    def delete_expired(self, successor: DatedFile) -> None:
        """Delete the files that have reached `SEALED_DAYS_MAX` and that a file of this folder supersedes."""
        for file in self._list_superseded(successor):
            if file.day < successor.day and file.age_days >= SEALED_DAYS_MAX:
                file.path.unlink(missing_ok=True)

    def delete_drafts(self) -> None:
        """Delete what interrupted writers have left."""
        for draft in self._list(_DRAFT):
            if abs(draft.age_days) > 1:
                draft.path.unlink(missing_ok=True)
        for upload in self.path.glob(f"*{UPLOAD_SUFFIX}"):
            with suppress(FileNotFoundError):
                if upload.stat().st_mtime < time.time() - SECONDS_PER_DAY:
                    upload.unlink()

    def _list_superseded(self, successor: DatedFile) -> list[DatedFile]:
        """A complete file supersedes all of its kind and owner; another only those that lack the same."""
        return [
            file
            for file in self.list_files()
            if (file.kind, file.owner) == (successor.kind, successor.owner)
            and successor.lacks in ("", file.lacks)
            and file.path.name != successor.path.name
        ]

    def _list(self, pattern: re.Pattern[str]) -> list[DatedFile]:
        found = []
        for path in self.path.iterdir() if self.path.is_dir() else ():
            if match := pattern.fullmatch(path.name):
                with suppress(ValueError):  # There is no such day, so the file is not ours.
                    owner = Address(bytes.fromhex(match[3]))
                    found.append(
                        DatedFile(date.fromisoformat(match[1]), match[2], owner, path, match[4] or "")
                    )
        return sorted(found)


def copy_whole(source: Path, target: Path) -> None:
    """Copy a file of any size completely or not at all."""
    with source.open("rb") as original, open_whole(target) as copy:
        shutil.copyfileobj(original, copy)


def read_today() -> date:
    """Return the day in UTC, by which sealed files are dated."""
    return datetime.fromtimestamp(time.time(), UTC).date()
