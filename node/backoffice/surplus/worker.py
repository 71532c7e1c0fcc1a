"""The process that computes the list of one plan and writes its file, so that consensus does not feel it.

    python -m node.backoffice.surplus.worker STORE FOLDER PLAN HEIGHT [LAST_HEIGHT]

Rows up to HEIGHT come from the files of peers; 0: none do. It prints why it failed, as one line.
"""

import sqlite3
import sys
from contextlib import closing
from pathlib import Path
from typing import Final

from node.backoffice.surplus.allocation import Fetched, RowsMissing, compute_list
from node.backoffice.surplus.allocation_file import ListFile
from node.backoffice.surplus.balances import Year
from node.common.errors import OperationError
from node.store.store import Store
from protocol.contracts.members.records import get_member
from protocol.contracts.surplus.records import get_plan, is_dated
from protocol.errors import CallFailed
from protocol.vm.view import View

EXIT_ROWS_MISSING: Final = 3
"""The line is the prefix whose rows must be fetched again."""


def make_list(store: Store, folder: Path, number: int, fetched: Fetched | None = None) -> None:
    """Compute the list of a plan and write its file into a folder.

    Raises:
        RowsMissing, CallFailed: as `compute_list`.
        OSError, sqlite3.Error: the disk refuses.
    """
    with store.view() as state:
        plan = get_plan(View(state), number)
        year = Year(plan.first_day, store.genesis().utc_offset_seconds, is_dated(View(state), number))
    payout = compute_list(store, plan.terms, year, fetched)
    folder.mkdir(mode=0o700, exist_ok=True)
    with store.view() as state:
        ListFile(folder, number, plan).save(payout, lambda member: get_member(View(state), member).account)


def main(store_path: str, folder: str, number: str, height: str, last_height: str = "") -> int:
    """Return the exit code."""
    fetched = Fetched(Path(folder), int(height), int(last_height) if last_height else None)
    try:
        with closing(Store.open(Path(store_path), readonly=True)) as store:
            make_list(store, Path(folder), int(number), fetched if fetched.height else None)
    except RowsMissing as missing:
        sys.stdout.write(str(missing))
        return EXIT_ROWS_MISSING
    except (CallFailed, OperationError, OSError, sqlite3.Error) as failure:
        sys.stdout.write(str(failure))
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
