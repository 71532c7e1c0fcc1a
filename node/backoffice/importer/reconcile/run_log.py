"""The files of a parallel run, beside the opening book.

parallel/2026-12-11.json   one compared day; comparing it again replaces the file
parallel/members.json      which members were said to be the same
parallel.csv               a line a day for the board, made anew each time
"""

import csv
import io
from collections.abc import Iterator, Mapping, Sequence
from datetime import date
from pathlib import Path
from typing import Final, TypeVar

import msgspec

from node.backoffice.importer.reconcile.balances import Item
from node.backoffice.importer.reconcile.differences import Total
from node.backoffice.importer.reconcile.exit_criteria import ComparedDay, DaySummary, list_skipped
from node.client.exports.report_table import safe_text
from node.common.errors import OperationError, disk_errors
from node.common.files import write_whole
from node.common.i18n.message import _
from node.common.journal.model import format_amount

T = TypeVar("T")

CSV_FILE: Final = "parallel.csv"
_DAYS_FOLDER: Final = "parallel"
_MEMBERS_FILE: Final = "members.json"
_COLUMNS: Final = ("day", "result", "open", "open_since", "accepted", "export_faults")


class RunLog:
    """Read and write the files; each method raises `OperationError`: compare.disk, compare.damaged."""

    def __init__(self, opening_folder: Path) -> None:
        self.csv_path = opening_folder / CSV_FILE
        self._folder = opening_folder / _DAYS_FOLDER

    def walk_days(self) -> Iterator[ComparedDay]:
        """Walk the compared days in their order."""
        return (_load(path, ComparedDay) for path in sorted(self._folder.glob("????-??-??.json")))

    def load_day(self, day: date) -> ComparedDay | None:
        """Return a day, if it was compared."""
        path = self._folder / f"{day}.json"
        return _load(path, ComparedDay) if path.exists() else None

    def save_day(self, compared: ComparedDay) -> None:
        """Keep a day, in the place of its comparison before."""
        _save(self._folder / f"{compared.day}.json", msgspec.json.encode(compared))

    def load_same_members(self) -> dict[str, int]:
        """Return the chain's numbers that people gave for members of the old system."""
        path = self._folder / _MEMBERS_FILE
        return _load(path, dict[str, int]) if path.exists() else {}

    def save_same_members(self, numbers: Mapping[str, int]) -> None:
        """Keep them."""
        _save(self._folder / _MEMBERS_FILE, msgspec.json.encode(numbers))

    def save_csv(self, days: Sequence[DaySummary], decimals: int) -> None:
        """Write the table for the board, with both totals in place of a difference that could be negative."""
        rows = {day: [str(day), "not compared"] for day in list_skipped(days)}
        for one in days:
            totals = [one.totals.get(item, Total(0, 0)) for item in Item]
            rows[one.day] = [
                *map(str, (one.day, "clean" if one.is_clean else "open", one.open, one.open_since or "")),
                *map(str, (one.accepted, one.faults)),
                *[format_amount(amount, decimals) for total in totals for amount in (total.old, total.chain)],
                "; ".join(dict.fromkeys(f"{given.by}: {given.reason}" for given in one.acceptances)),
            ]
        heads = [*_COLUMNS, *[f"{item}_{side}" for item in Item for side in ("old", "chain")], "accepted_by"]
        text = io.StringIO(newline="")
        writer = csv.writer(text)
        writer.writerow(heads)
        writer.writerows(
            [*map(safe_text, row), *[""] * (len(heads) - len(row))] for _, row in sorted(rows.items())
        )
        _save(self.csv_path, text.getvalue().encode("utf-8-sig"))


def _load(path: Path, shape: type[T]) -> T:
    with disk_errors("compare.disk", _("read the reconciliation log")):
        data = path.read_bytes()
    try:
        return msgspec.json.decode(data, type=shape)
    except (msgspec.DecodeError, UnicodeDecodeError):
        raise OperationError(
            "compare.damaged",
            _("The reconciliation log cannot be read."),
            _("{path} has been modified.", path=path),
            _("restore it, or delete it and reconcile that day again"),
        ) from None


def _save(path: Path, data: bytes) -> None:
    with disk_errors("compare.disk", _("save the reconciliation")):
        path.parent.mkdir(mode=0o700, exist_ok=True)
        write_whole(path, data)
