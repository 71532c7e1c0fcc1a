"""Atomic, durable writes of files, secure erasure, and the lock of a folder.

All files have mode 0600. A failure raises `OSError`; the caller explains what it means.
"""

import fcntl
import os
import stat
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import BinaryIO, Final

REMOTE_FILE_SYSTEMS: Final = frozenset(
    {"9p", "afs", "beegfs", "ceph", "cifs", "fuse.glusterfs", "fuse.sshfs", "gfs2", "lustre", "nfs", "nfs4",
     "ocfs2", "smb3", "smbfs", "virtiofs"}
)  # fmt: skip
"""File systems of other machines: LMDB promises nothing on them (lmdb.h, Caveats)."""


def write_whole(path: Path, data: bytes) -> None:
    """Put content under a name, in the place of what was there; on disk when it returns."""
    draft = _draft_of(path, data)
    try:
        draft.replace(path)
    except OSError:
        draft.unlink()
        raise
    sync(path.parent)


@contextmanager
def open_whole(path: Path) -> Iterator[BinaryIO]:
    """Do what `write_whole` does, for content that is written piece by piece."""
    draft = name_draft(path)
    try:
        with open(os.open(draft, os.O_WRONLY | os.O_CREAT | os.O_EXCL | os.O_CLOEXEC, 0o600), "wb") as file:
            yield file
            file.flush()
            os.fsync(file.fileno())
        draft.replace(path)
    finally:
        draft.unlink(missing_ok=True)
    sync(path.parent)


def write_over(path: Path, data: bytes) -> None:
    """Put content in the place of a secret, which is destroyed as far as the disk really writes over it."""
    with open(path, "r+b", buffering=0) as former:
        write_whole(path, data)
        former.write(bytes(os.fstat(former.fileno()).st_size))
        os.fsync(former.fileno())


def write_new(path: Path, data: bytes) -> None:
    """Put content under a name that nothing has; on disk when it returns.

    Raises:
        FileExistsError: something has that name; it stays as it was.
    """
    draft = _draft_of(path, data)
    try:
        os.link(draft, path)  # Unlike a rename it fails when the name is taken.
    finally:
        draft.unlink()
    sync(path.parent)


def write_part(path: Path, data: bytes) -> None:
    """Write a file that has no reader yet; content on disk when it returns, name after `sync`."""
    with open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC | os.O_CLOEXEC, 0o600), "wb") as file:
        file.write(data)
        file.flush()
        os.fsync(file.fileno())


def write_unsynced(path: Path, data: bytes) -> None:
    """Write one of very many files; on disk only after `os.sync`."""
    with open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC | os.O_CLOEXEC, 0o600), "wb") as file:
        file.write(data)


def write_private(path: Path, data: bytes) -> None:
    """Write to a place that the user has named, which may also be a link, a pipe or a device."""
    with open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC | os.O_CLOEXEC, 0o600), "wb") as file:
        if stat.S_ISREG(os.fstat(file.fileno()).st_mode):
            with suppress(PermissionError):  # The file system of a USB stick may have no modes.
                os.fchmod(file.fileno(), 0o600)
        file.write(data)


def wipe(path: Path) -> None:
    """Destroy a file: its content first, so that half of it is never found under any name."""
    with open(path, "r+b", buffering=0) as file:
        file.write(bytes(path.stat().st_size))
        os.fsync(file.fileno())
    path.unlink()
    sync(path.parent)


def sync(path: Path) -> None:
    """Bring a file, or the names in a folder, to the disk."""
    handle = os.open(path, os.O_RDONLY | os.O_CLOEXEC)
    try:
        os.fsync(handle)
    finally:
        os.close(handle)


@contextmanager
def lock_folder(folder: Path, refusal: Exception) -> Iterator[None]:
    """Keep other processes from locking a folder; raises `refusal` if one has it already."""
    handle = os.open(folder, os.O_RDONLY | os.O_CLOEXEC)
    try:
        try:
            fcntl.flock(handle, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise refusal from None
        yield
    finally:
        os.close(handle)


def find_file_system(path: Path) -> str:
    """Return the type of the file system that holds a path, such as `ext4`; empty when unknown."""
    with suppress(OSError):
        device = path.stat().st_dev
        wanted = f"{os.major(device)}:{os.minor(device)}"
        for line in Path("/proc/self/mountinfo").read_text().splitlines():
            mount, _, kind = line.partition(" - ")
            if mount.split()[2] == wanted:
                return kind.split()[0]
    return ""


def name_draft(path: Path) -> Path:
    """Return a hidden name beside a path that no other process draws."""
    return path.parent / f".{path.name}.{os.urandom(8).hex()}"


def _draft_of(path: Path, data: bytes) -> Path:
    """Write content under a name that no other process draws."""
    draft = name_draft(path)
    try:
        write_part(draft, data)
    except OSError:
        draft.unlink(missing_ok=True)
        raise
    return draft
