"""What oversight costs by the number of loans that are out: [LOANS], as in 50000."""

import sys
import tempfile
import time
from functools import partial
from pathlib import Path

from node.backoffice.risk.limits import Watcher
from node.store.state import save_first_state
from protocol.contracts.lending.records import INSTALMENTS, LOANS, STATES
from protocol.vm.records import replace
from protocol.vm.view import View
from tests.node.backoffice.risk.village_years import Village


def copy_loan(village, count):
    """Give so many members a loan like the first, behind the back of the chain."""
    with village.store.view() as state:
        view = View(state)
        loan, stored = LOANS.get(view, LOANS.key(1)), STATES.get(view, STATES.key(1))
        rows = [row for _, row in INSTALMENTS.scan(view, 1)]
        for number in range(2, count + 1):
            LOANS.put(view, LOANS.key(number), replace(loan, member=number))
            view.put(STATES.key(number), STATES.write(stored))
            for at, row in enumerate(rows):
                INSTALMENTS.put(view, INSTALMENTS.key(number, at), row)
        writes = view.collect_writes()
    village.store.environment.write(partial(save_first_state, writes=writes))


def measure(name, village, work):
    with village.books() as books:
        began = time.process_time()
        work(books)
        print(f"{name:<44} {(time.process_time() - began) * 1_000:>8,.1f} ms")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as folder:
        village, watcher = Village(Path(folder, "store"), "2025-01-06"), Watcher(1)
        village.borrow("lin", 1_200, 12)
        for month in range(2, 8):
            village.go_to(f"2025-{month:02}-06")
            village.pay_due({"lin": 1})
        count = int(sys.argv[1]) if len(sys.argv) > 1 else 5_000
        copy_loan(village, count)
        measure(f"the first walk of {count:,} loans", village, watcher.loans.catch_up)
        measure("dating the alarms, half a year back", village, lambda one: watcher.look(one, one.last_day))
        village.commit()
        measure("another look, as for /metrics", village, lambda one: watcher.look(one, one.last_day))
        village.store.close()
