"""Options and output files shared by `coop export` and `coopd export`."""

import datetime
from collections.abc import Collection
from pathlib import Path

from node.common.errors import disk_errors
from node.common.files import write_private
from node.common.i18n.message import Message, _
from node.common.journal.model import Days
from node.common.parsing import BadInput, fold_name, parse_date


def parse_format(text: str, forms: Collection[str]) -> str:
    """Read the name of a form, also as CSV, camt.053 or SAF-T.

    Raises:
        BadInput: it is none of them.
    """
    form = fold_name(text).replace(".", "").replace("-", "")
    if form not in forms:
        raise BadInput(
            "cli.usage",
            _("Nothing was exported."),
            _("there is no format {text!r}.", text=text[:20]),
            _("use {names}", names=", ".join(forms)),
        )
    return form


def parse_days(from_day: str, to_day: str, today: str) -> Days:
    """Read the first and the last day of a statement; either may be left out.

    Raises:
        BadInput: one is no date, or they are the wrong way round.
    """
    first, last = [
        parse_date(text, datetime.date.fromisoformat(today)) if text else None for text in (from_day, to_day)
    ]
    if first and last and first > last:
        raise BadInput(
            "cli.bad_date",
            _("The period ends before it begins."),
            _("it begins on {first}, after its end on {last}.", first=first, last=last),
            _("swap --from-day and --to-day"),
        )
    return Days.between(first, last)


def list_cautions(form: str) -> list[Message]:
    """List what somebody should know before they import a file of this format into another program."""
    if form != "camt053":
        return []
    return [
        _(
            "If you imported any of these days from coopd 0.1.0, leave them out with --from-day. Their "
            "references (AcctSvcrRef) have changed, so an accounting program would post them twice."
        )
    ]


def choose_mark(form: str, *, bom: bool) -> str:
    """Return what an export begins with: the byte order mark if --bom asks for it, and otherwise nothing.

    Raises:
        BadInput: the format is not CSV.
    """
    if bom and form != "csv":
        raise BadInput(
            "cli.usage",
            _("Nothing was exported."),
            _("only CSV can begin with a byte order mark."),
            _("choose the format csv, or omit --bom"),
        )
    return "\ufeff" if bom else ""


def save_export(path: Path, content: str | bytes, mark: str = "") -> None:
    """Write an export with the line ends that it has, for its owner alone to read.

    Raises:
        OperationError: export.disk.
    """
    with disk_errors("export.disk", _("write the export")):
        write_private(path, (mark + content).encode() if isinstance(content, str) else content)
