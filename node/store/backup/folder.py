"""The layout of a backup: the genesis document, and every block with its certificate.

    genesis.bin                         founding document
    coopd.toml                          settings of the node that made it
    blocks-000000000001-000000000193.gz blocks of these heights
    snapshot/<height>/                  only where the node has no blocks below it
    recent/<height>/                    snapshots from which a restore can open the counter early
    keys.json                           only when asked for, and sealed
    sealed/                             what the chain cannot rebuild (`sealed_folder.py`)

All else in a database follows from the blocks, so a backup serves every later version of it. A file of blocks
never changes once it is there: a copy to another town carries each block once. What is read here is proved by
certificates and hashes (`restore.py`), so nothing needs a checksum of its own.

A file of blocks is compressed by gzip. For each block it has block, certificate and, where an epoch begins,
its record, each as length u32 and bytes.
"""

import gzip
import hashlib
import re
import struct
import zlib
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Final, NamedTuple

from node.common.errors import OperationError, disk_errors
from node.common.files import write_whole
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import ABOUT, SENTENCE
from node.common.i18n.translation import as_message
from node.store.backup.sealed_folder import SealedFolder
from node.store.blocks import find_block_fault
from node.store.snapshot_files import SnapshotFolder
from protocol.chain.certificate import CERTIFICATE_BYTES_MAX
from protocol.chain.validators import EPOCH_BYTES_MAX
from protocol.params import BLOCK_BYTES_MAX
from protocol.types import Height

GENESIS: Final = "genesis.bin"
SETTINGS: Final = "coopd.toml"
KEYS: Final = "keys.json"
SNAPSHOT: Final = "snapshot"
RECENT: Final = "recent"
SEALED: Final = "sealed"

FILE_BYTES_MAX: Final = 16 << 20
"""A file of blocks ends when its blocks have so many bytes, before they are compressed."""

_NAME: Final = re.compile(r"blocks-(\d{12})-(\d{12})\.gz", re.ASCII)
_LENGTH: Final = struct.Struct(">I")
_PARTS_BYTES_MAX: Final = (BLOCK_BYTES_MAX, CERTIFICATE_BYTES_MAX, EPOCH_BYTES_MAX)


class StoredBlock(NamedTuple):
    """A block as it was committed, all encoded.

    Args:
        record: of the epoch that begins with this block; empty for all other blocks.
    """

    block: bytes
    certificate: bytes
    record: bytes


class BlockRange(NamedTuple):
    """Heights whose blocks are stored in one file."""

    first: int
    last: int


class BackupFolder:
    """A folder with the backup of one chain."""

    __slots__ = ("path",)

    def __init__(self, path: Path) -> None:
        self.path = path

    @property
    def snapshots(self) -> SnapshotFolder:
        """Return the folder of the snapshot with which it begins, where the first blocks are missing."""
        return SnapshotFolder(self.path / SNAPSHOT)

    @property
    def recent(self) -> SnapshotFolder:
        """Return the folder of the snapshots of some of its newest blocks."""
        return SnapshotFolder(self.path / RECENT)

    @property
    def sealed(self) -> SealedFolder:
        """Return the folder of the files that are encrypted to the recovery key."""
        return SealedFolder(self.path / SEALED)

    def stretches(self) -> tuple[BlockRange, ...]:
        """List which blocks are there, ascending."""
        names = [entry.name for entry in self.path.iterdir()] if self.path.is_dir() else []
        found = [
            BlockRange(int(match[1]), int(match[2])) for name in names if (match := _NAME.fullmatch(name))
        ]
        return tuple(sorted(found))

    def last_height(self) -> int:
        """Return the height of the newest block, or 0 if there is none."""
        return max((stretch.last for stretch in self.stretches()), default=0)

    def walk(self, above: int, until: int | None = None) -> Iterator[StoredBlock]:
        """Read the blocks that follow a height, up to another one or to the first gap; none is proved yet.

        Raises:
            OperationError: backup.damaged.
        """
        for stretch in self.stretches():
            if stretch.first > above + 1 or (until is not None and above >= until):
                return
            for at, stored in enumerate(self.read(stretch), stretch.first) if stretch.last > above else ():
                if at > above:
                    yield stored
                    above = at
                if at == until:
                    return

    def has_block(self, height: int, block_id: bytes) -> bool:
        """Return whether the block of a height is here and has this ID.

        Raises:
            OperationError: backup.damaged.
        """
        return any(find_block_fault(one.block, block_id) is None for one in self.walk(height - 1, height))

    def set_aside(self, name: str) -> None:
        """Keep a copy of a file that another data directory wrote, before this one overwrites it."""
        content, path = (self.path / name).read_bytes(), self.path / name
        write_whole(path.with_stem(f"{path.stem}-{hashlib.sha256(content).hexdigest()[:8]}"), content)

    def save(self, first: Height, blocks: Iterable[StoredBlock]) -> None:
        """Write blocks that follow each other, in as many files as they need; each is there whole or not."""
        waiting, size, at = list[bytes](), 0, first
        for height, stored in enumerate(blocks, first):
            for part in stored:
                waiting += [_LENGTH.pack(len(part)), part]
                size += _LENGTH.size + len(part)
            if size >= FILE_BYTES_MAX:
                self._write(BlockRange(at, height), waiting)
                waiting, size, at = [], 0, Height(height + 1)
        if waiting:
            self._write(BlockRange(at, height), waiting)

    def read(self, stretch: BlockRange) -> Iterator[StoredBlock]:
        """Read the blocks of a file; nothing of it is proved yet.

        Raises:
            OperationError: backup.damaged.
        """
        path = self.path / _name(stretch)
        try:
            with gzip.open(path) as file:
                for __ in range(stretch.first, stretch.last + 1):
                    yield StoredBlock(*[_read_part(file, most) for most in _PARTS_BYTES_MAX])
                if file.read(1):
                    raise ValueError("it has more blocks than its name says")
        except (OSError, EOFError, ValueError, zlib.error) as failure:
            raise damaged(ABOUT(subject=path.name, text=as_message(failure))) from failure

    def _write(self, stretch: BlockRange, parts: list[bytes]) -> None:
        with disk_errors("backup.disk", _("write the backup")):
            write_whole(self.path / _name(stretch), gzip.compress(b"".join(parts), mtime=0))


def missing(folder: BackupFolder) -> OperationError:
    """Return the error of a folder that has no backup."""
    return OperationError(
        "backup.missing",
        _("There is no backup here."),
        _("{path} contains no blocks.", path=folder.path),
        _("specify the folder of an existing backup, or create one: coopd backup run FOLDER"),
    )


def damaged(why: Message) -> OperationError:
    """Return the error of a backup that is not what was committed."""
    return OperationError(
        "backup.damaged",
        _("The backup is incomplete."),
        SENTENCE(text=why),
        _("delete that file and run coopd backup run, which writes whatever is missing; or use another copy"),
    )


def _name(stretch: BlockRange) -> str:
    return f"blocks-{stretch.first:012}-{stretch.last:012}.gz"


def _read_part(file: gzip.GzipFile, bytes_max: int) -> bytes:
    length = _LENGTH.unpack(_read_exactly(file, _LENGTH.size))[0]
    if length > bytes_max:
        raise ValueError(f"a part of {length:,} bytes")
    return _read_exactly(file, length)


def _read_exactly(file: gzip.GzipFile, count: int) -> bytes:
    data = file.read(count)
    if len(data) != count:
        raise EOFError("it ends too early")
    return data
