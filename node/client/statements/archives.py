"""Unpack the zip archive in which a bank delivers several statements. Nothing is written to disk."""

import re
from collections.abc import Iterator
from typing import Final

from node.common.i18n.message import _
from node.common.spreadsheets.archives import DAMAGE, open_archive
from node.common.spreadsheets.sheets import Unreadable

_LITTER: Final = re.compile(r"(?i)(?:^|/)(?:__MACOSX/|\.[^/]*$|thumbs\.db$|desktop\.ini$)|/$")
"""Folders, and what a system adds when somebody packs one."""
_OFFICE_PARTS: Final = ("[content_types].xml", "xl/workbook.xml", "mimetype")


def unpack(data: bytes, room: int) -> Iterator[tuple[str, bytes]]:
    """Yield the name and content of each file in an archive, or else the data itself without a name.

    Args:
        room: the bytes that may be unpacked. The sizes are checked before anything is.

    Raises:
        Unreadable: the archive is damaged, encrypted, empty or too large.
    """
    if not data.startswith((b"PK\x03\x04", b"PK\x05\x06")):
        yield "", data
        return
    try:
        with open_archive(data) as archive:
            if any(name.lower() in _OFFICE_PARTS for name in archive.namelist()):
                yield "", data
                return
            entries = [one for one in archive.infolist() if not _LITTER.search(one.filename)]
            if not entries:
                raise Unreadable("file.kind", _("the archive is empty"))
            if sum(one.file_size for one in entries) > room:
                text = _("it unpacks to more than {most:,} bytes; download a shorter period", most=room)
                raise Unreadable("file.size", text)
            for entry in sorted(entries, key=lambda one: one.filename):
                with archive.open(entry) as file:
                    content = file.read(entry.file_size + 1)
                yield entry.filename or "?", content
    except DAMAGE:
        raise Unreadable("file.kind", _("the archive or workbook is damaged; download it again")) from None
