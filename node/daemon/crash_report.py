"""The end of a node that met a bug which it cannot contain: `crash.txt`, and what its operator is told."""

import traceback
from collections.abc import Iterable
from pathlib import Path
from typing import Final

from node.common.errors import OperationError, first_of
from node.common.fault_reports import identify_bug
from node.common.files import write_private
from node.common.i18n.message import _

CRASH_FILE: Final = "crash.txt"


def report_crash(
    home: Path, height: int, group: BaseExceptionGroup[Exception], inputs: Iterable[object]
) -> OperationError:
    """Write the traceback and the last inputs of consensus; returns the error with which the node ends.

    Args:
        height: of the head.
    """
    path, bug = home / CRASH_FILE, first_of(group)
    heading = f"crash {identify_bug(bug)} at height {height}\n"
    text = heading + "".join(traceback.format_exception(group)) + "".join(f"{one!r}\n" for one in inputs)
    what = _("The node stopped because of an internal error.")
    try:
        is_repeated = path.exists() and path.read_bytes().startswith(heading.encode())
        write_private(path, text.encode(errors="replace"))
    except OSError as failure:
        why = _(
            "{kind} at height {height}; {path} could not be written: {failure}.",
            kind=type(bug).__name__,
            height=height,
            path=path,
            failure=failure.strerror or type(failure).__name__,
        )
        return OperationError(
            "node.crashed", what, why, _("check the path, its owner and the free disk space")
        )
    if is_repeated:
        why = _(
            "{kind} at height {height}. The node stopped with the same error at the same height before.",
            kind=type(bug).__name__,
            height=height,
        )
        do = _(
            "send {path} to the maintainers and install a corrected release; another start will probably not "
            "help",
            path=path,
        )
    else:
        why = _(
            "{kind} at height {height}. The committed books are not affected.",
            kind=type(bug).__name__,
            height=height,
        )
        do = _("send {path} to the maintainers, then start the node again", path=path)
    return OperationError("node.crashed", what, why, do)
