"""The files of the folder as the page sees and changes them. A name from the browser is never a path."""

from pathlib import Path
from typing import Final, NamedTuple

from node.backoffice.importer.parsing.answers_file import ANSWERS_FILE
from node.backoffice.importer.parsing.input_files import is_input
from node.common.errors import OperationError, disk_errors
from node.common.files import write_whole
from node.common.i18n.message import _
from node.common.spreadsheets.cell_refs import printable

FILES_MAX: Final = 200
NAME_BYTES_MAX: Final = 230
"""In UTF-8. File systems take 255, and the draft of a file has a longer name."""

_NOT_TAKEN: Final = _("The file was not accepted.")


class Upload(NamedTuple):
    """A file of the folder; equal as long as nobody has changed it."""

    name: str
    size_bytes: int
    changed_ns: int


def list_uploads(folder: Path) -> tuple[Upload, ...]:
    """Return the files on which a reading depends, by name."""
    with disk_errors("books.disk", _("list the files of existing records")):
        paths = sorted(folder.iterdir()) if folder.exists() else []
        stats = {path.name: path.stat() for path in paths if _is_read(path.name) and path.is_file()}
    return tuple(Upload(name, stat.st_size, stat.st_ctime_ns) for name, stat in stats.items())


def save_upload(folder: Path, name: str, content: bytes) -> None:
    """Put a file into the folder, in the place of one of that name; on disk when it returns.

    Raises:
        OperationError: books.file_name, books.too_many, books.disk.
    """
    path = _find_path(folder, name)
    if not _is_read(name):
        raise OperationError(
            "books.file_name",
            _NOT_TAKEN,
            _("files with this name or of this type are never read."),
            _("if it contains records to import, save it as .xlsx or .csv"),
        )
    others = {one.name for one in list_uploads(folder)} - {name, ANSWERS_FILE}
    if name != ANSWERS_FILE and len(others) >= FILES_MAX:
        raise OperationError(
            "books.too_many",
            _NOT_TAKEN,
            _("the folder already contains the maximum of {most} files.", most=FILES_MAX),
            _("remove the files that contain no records to import"),
        )
    with disk_errors("books.disk", _("save the file")):
        folder.mkdir(mode=0o700, parents=True, exist_ok=True)
        write_whole(path, content)


def remove_upload(folder: Path, name: str) -> None:
    """Delete a file of the folder.

    Raises:
        OperationError: books.file_name, books.disk.
    """
    with disk_errors("books.disk", _("remove the file")):
        _find_path(folder, name).unlink(missing_ok=True)


def _is_read(name: str) -> bool:
    """Beside the books, the reader takes its answers and the co-op's own headings from TOML."""
    return is_input(name) or (name.endswith(".toml") and not name.startswith("."))


def _find_path(folder: Path, name: str) -> Path:
    is_plain = name[:1] not in ("", ".") and not any(sign in "/\\" or sign < " " for sign in name)
    if not is_plain or len(name.encode()) > NAME_BYTES_MAX:
        raise OperationError(
            "books.file_name",
            _("This file name cannot be used."),
            _(
                '"{name}" must be 1 to {most} bytes long, must not contain / or \\, and must not start with '
                "a dot.",
                name=printable(name[:80]),
                most=NAME_BYTES_MAX,
            ),
            _("give the file a short, plain name"),
        )
    return folder / name
