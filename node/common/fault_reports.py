"""Reports of contained faults, `faults/HEIGHT-ID.txt`, which an operator can send to the maintainers.

A report names the code that ran, and nothing that it ran on: the text of an exception can hold a member's
data, so only its type is written.
"""

import os
import traceback
from collections import OrderedDict
from hashlib import sha256
from pathlib import Path
from typing import Final

from node.common.config import VERSION
from node.common.files import write_unsynced
from node.common.log import get_logger
from protocol.vm.faults import Fault

FOLDER: Final = "faults"
REPORTS_MAX: Final = 200
"""Files in the folder; the oldest make room."""
REPORTS_OF_A_BUG_MAX: Final = 10
"""Reports that one process writes of one bug, so that a flood of it cannot push out those of another."""


class FaultReports:
    """Write the reports of one process into a node's data directory."""

    def __init__(self, home: Path) -> None:
        self._folder = home / FOLDER
        self._reported: OrderedDict[tuple[str, str], set[bytes]] = OrderedDict()
        self._log = get_logger("faults")

    def write(self, height: int, fault: Fault) -> None:
        """Report a fault in the block of a height. A disk that refuses is logged, and stops nothing."""
        bug = identify_bug(fault.error)
        ids = self._reported.setdefault((bug, fault.place.partition(" ")[0]), set())
        if fault.id in ids or len(ids) == REPORTS_OF_A_BUG_MAX:
            return
        ids.add(fault.id)
        if len(self._reported) > REPORTS_MAX:
            self._reported.popitem(last=False)
        path = self._folder / f"{height}-{fault.id.hex()}.txt"
        try:
            self._folder.mkdir(0o700, exist_ok=True)
            # Several steps of one job can fault, and they share its id.
            earlier = path.read_bytes() if path.exists() else b""
            if f"bug: {bug}\n".encode() not in earlier:
                write_unsynced(path, earlier + _describe(height, fault, bug).encode())
            for old in sorted(self._folder.glob("*.txt"), key=os.path.getmtime)[:-REPORTS_MAX]:
                old.unlink(missing_ok=True)
        except OSError as failure:
            self._log.error("fault.not_reported", place=fault.place, why=str(failure))
        else:
            self._log.error("fault.contained", place=fault.place, height=height, report=str(path))


def identify_bug(error: BaseException) -> str:
    """Return a short name that all exceptions of one type from the same lines of code share."""
    frames = [(frame.f_code.co_qualname, line) for frame, line in traceback.walk_tb(error.__traceback__)]
    return sha256(repr((type(error).__qualname__, frames)).encode()).hexdigest()[:12]


def _describe(height: int, fault: Fault, bug: str) -> str:
    error = fault.error
    lines = [
        f"coopd {VERSION}",
        f"height: {height}",
        f"in: {fault.place}",
        f"id: {fault.id.hex()}",
        *[f"running: {name}" for name in reversed(getattr(error, "__notes__", []))],
        f"exception: {type(error).__qualname__}",
        f"bug: {bug}",
        "",
        "".join(traceback.format_tb(error.__traceback__)),
    ]
    return "\n".join(lines) + "\n"
