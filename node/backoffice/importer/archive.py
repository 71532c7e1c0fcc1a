"""The sealed archive of the old books. Its head says in words how to open it without this program."""

import io
import zipfile
from collections.abc import Iterator, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Final

from node.backoffice.importer.parsing.input_files import list_input
from node.common.errors import OperationError, disk_errors
from node.common.files import wipe, write_new
from node.common.i18n.message import _
from node.common.spreadsheets.cell_refs import printable
from node.wallet import paper_key
from protocol.crypto import sha256

SUFFIX: Final = ".sealed"
HEAD: Final = b"""\
coopd sealed books 1
Open with: coopd books unseal FILE --out FOLDER
Or by hand: after the empty line follow a nonce of 12 bytes, a ZIP file encrypted with AES-256-GCM, and
its tag of 16 bytes. The AES key is the SHA-256 of the 24 signs of the archive key, without hyphens.
The SHA-256 of this whole file is on record in the co-op's ledger: coop query docs find 0xDIGEST

"""
"""Part of the file format: an archive is recognised by these bytes, so they keep the command's former name.
"""
ARCHIVE_BYTES_MAX: Final = 1_000_000_000
"""Of all files together, unpacked; they are held in memory."""

_NOT_OPENED: Final = _("The archive was not opened.")


def pack(files: Mapping[str, bytes], key: str) -> bytes:
    """Return the archive of files, by their relative names."""
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w", zipfile.ZIP_DEFLATED) as archive:
        for name, content in files.items():
            archive.writestr(zipfile.ZipInfo(name), content, zipfile.ZIP_DEFLATED)
    return HEAD + paper_key.seal(key, packed.getvalue())


def unpack(archive: bytes, key: str) -> dict[str, bytes]:
    """Return the files of an archive.

    Raises:
        OperationError: archive.key, archive.malformed, archive.size.
    """
    if not archive.startswith(HEAD):
        raise _malformed()
    packed = paper_key.unseal(key, archive[len(HEAD) :])
    if packed is None:
        raise OperationError(
            "archive.key",
            _NOT_OPENED,
            _("the key belongs to another archive, or the file has been modified."),
            _("find the matching key, or another copy of the archive"),
        )
    try:
        with zipfile.ZipFile(io.BytesIO(packed)) as files:
            check_size(sum(one.file_size for one in files.infolist()))
            found = {name: files.read(name) for name in files.namelist()}
    except zipfile.BadZipFile:
        raise _malformed() from None
    if any(name.startswith("/") or ".." in name.split("/") for name in found):
        raise _malformed()
    return found


def check_size(size: int) -> None:
    """Check the bytes of all files of an archive.

    Raises:
        OperationError: archive.size.
    """
    if size > ARCHIVE_BYTES_MAX:
        raise OperationError(
            "archive.size",
            _("The files are too large for an archive."),
            _("they total {size:,} bytes; the limit is {most:,}.", size=size, most=ARCHIVE_BYTES_MAX),
            _("keep only the records to be imported in the folder"),
        )


def read_files(folder: Path, paths: list[Path]) -> dict[str, bytes]:
    """Read files of a folder by the names that they get in an archive.

    Raises:
        OperationError: archive.disk, archive.size.
    """
    with disk_errors("archive.disk", _("read the existing records")):
        check_size(sum(path.stat().st_size for path in paths))
        files = {}
        for path in paths:
            name = _name_of(path, folder)
            while name in files:  # two names that differ only in signs which cannot be kept
                name += "_"
            files[name] = path.read_bytes()
        return files


def list_open_copies(folder: Path) -> list[Path]:
    """List the files that people have put into a folder; the answers are not among them."""
    return [path for path in list_input(folder) if path.is_file()]


def save_archive(folder: Path, archive: bytes) -> Path:
    """Write an archive under a name of its own.

    Raises:
        OperationError: archive.disk.
    """
    path = folder / f"old-books-{sha256(archive).hex()[:8]}{SUFFIX}"
    with disk_errors("archive.disk", _("write the archive")):
        write_new(path, archive)
    return path


def find_archive(folder: Path, key: str) -> tuple[Path, bytes, dict[str, bytes]]:
    """Return the archive of a folder that a key opens, its bytes and its files.

    Raises:
        OperationError: archive.key, archive.disk.
    """
    for path in sorted(folder.glob(f"*{SUFFIX}")):
        with disk_errors("archive.disk", _("read the archive")):
            archive = path.read_bytes()
        with suppress(OperationError):
            return path, archive, unpack(archive, key)
    raise OperationError(
        "archive.key",
        _NOT_OPENED,
        _("{folder} contains no archive that this key can decrypt.", folder=folder),
        _("restore the archive, or create it again: coopd import archive"),
    )


def write_files(files: Mapping[str, bytes], out: Path) -> None:
    """Write the files of an archive into a folder; none replaces another.

    Raises:
        OperationError: archive.disk.
    """
    with disk_errors("archive.disk", _("write the extracted records")):
        for name, content in files.items():
            (out / name).parent.mkdir(mode=0o700, parents=True, exist_ok=True)
            write_new(out / name, content)


def erase_archived(paths: list[Path], files: Mapping[str, bytes]) -> Iterator[Path]:
    """Destroy each of these files whose content an archive has, and yield it.

    Raises:
        OperationError: archive.disk.
    """
    contents = set(files.values())
    with disk_errors("archive.disk", _("erase the unencrypted copies")):
        for path in paths:
            if path.read_bytes() in contents:
                # Writing over a link would destroy a file elsewhere.
                if path.is_symlink() or path.stat().st_nlink > 1:
                    path.unlink()
                else:
                    path.chmod(0o600)
                    wipe(path)
                yield path


def _name_of(path: Path, folder: Path) -> str:
    return printable(path.relative_to(folder).as_posix())


def _malformed() -> OperationError:
    return OperationError(
        "archive.malformed",
        _NOT_OPENED,
        _("this is not an archive of the previous system's records, or it has been modified."),
        _("specify the file created by: coopd import archive"),
    )
