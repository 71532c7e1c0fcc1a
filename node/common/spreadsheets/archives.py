"""Open a zip archive, such as an xlsx workbook or a bank's download, within limits."""

import io
import zipfile
import zlib
from typing import Final

from node.common.i18n.message import _
from node.common.spreadsheets.sheets import Unreadable

ARCHIVE_FILES_MAX: Final = 10_000
DAMAGE: Final = (
    zipfile.BadZipFile,
    zlib.error,
    EOFError,
    LookupError,
    ValueError,
    RuntimeError,
    OSError,
    OverflowError,
)
"""What reading a damaged archive can raise."""

_DIRECTORY_ENTRY: Final = b"PK\x01\x02"


def open_archive(data: bytes) -> zipfile.ZipFile:
    """Return an archive whose files, if they are read in parts, give no more bytes than they state.

    Raises:
        Unreadable: it has too many files, or a compression that cannot be limited. Also any of `DAMAGE`.
    """
    if data.count(_DIRECTORY_ENTRY) > ARCHIVE_FILES_MAX:
        raise Unreadable("file.size", _("it holds more than {most:,} files", most=ARCHIVE_FILES_MAX))
    archive = zipfile.ZipFile(io.BytesIO(data))
    for entry in archive.infolist():
        if entry.flag_bits & 1 or entry.compress_type not in (zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED):
            raise Unreadable("file.kind", _("it has a password or an unusual compression; unpack it first"))
    return archive
