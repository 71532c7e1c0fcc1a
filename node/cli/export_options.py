"""Options and output files shared by `coop export` and `coopd export`."""

import datetime
from collections.abc import Collection
from pathlib import Path

from node.common.errors import disk_errors
from node.common.i18n.message import Bilingual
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
            Bilingual("Nothing was exported.", "没有导出。"),
            Bilingual("there is no format {text!r}.", "没有 {text!r} 这种格式。", text=text[:20]),
            Bilingual("use {names}", "请用 {names}", names=", ".join(forms)),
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
            Bilingual("The period ends before it begins.", "起止日期颠倒了。"),
            Bilingual(
                "it begins on {first}, after its end on {last}.",
                "开始日期 {first} 晚于结束日期 {last}。",
                first=first,
                last=last,
            ),
            Bilingual("swap --from-day and --to-day", "请对调 --from-day 和 --to-day"),
        )
    return Days.between(first, last)


def save_export(path: Path, content: str | bytes) -> None:
    """Write an export with the line ends that it has.

    Raises:
        OperationError: export.disk.
    """
    with disk_errors("export.disk", Bilingual("write the export", "写入导出文件")):
        path.write_bytes(content.encode() if isinstance(content, str) else content)
