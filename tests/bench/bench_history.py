"""What years of history cost: the export of one month's journal, and the disk.

The export is measured in CPU time after one year and after ten, each time for the latest full month and for
a month of the first year. The disk is measured on a chain of three validators.
"""

import tempfile
import time
from collections.abc import Callable
from contextlib import closing
from functools import partial
from pathlib import Path

from node.cli.operator.export import write_books
from node.cli.session import session
from node.cli.terminal import Terminal
from node.common.journal.postings import format_day
from node.store.environment import DATA_FILE
from node.store.state import PAST_BLOCKS
from tests.bench.bench_node import Node
from tests.node.small_chain import SmallChain

ACCOUNTS = 2_000
TRANSFERS_A_DAY = 100
MONTH_DAYS = 28
DAY_MS = 86_400_000
BLOCKS = 4_000
IDLE_BLOCKS_A_YEAR = 365 * 24 * 12


def live(node: Node, days: int) -> None:
    for _ in range(days):
        node.commit(node.build([], later_ms=DAY_MS - 100))
        node.commit(node.build([node.pay() for _ in range(TRANSFERS_A_DAY)]))


def measure_export(node: Node, first_day: int) -> float:
    """Return the CPU seconds of the fastest of five exports of a month's journal."""
    days, seconds = (format_day(first_day), format_day(first_day + MONTH_DAYS - 1)), []
    for _ in range(5):
        began = time.process_time()
        _, rows = write_books(node.store, "csv", *days, "journal")
        seconds.append(time.process_time() - began)
        assert rows == MONTH_DAYS * TRANSFERS_A_DAY, rows
    return min(seconds)


def measure_journal(folder: Path) -> None:
    with closing(Node(folder, ACCOUNTS)) as node:
        founded = node.genesis.time_ms // DAY_MS
        live(node, 365)
        young = measure_export(node, founded + 330)
        print(f"a month of {MONTH_DAYS * TRANSFERS_A_DAY:,} entries after one year: {young:.3f} s of CPU")
        live(node, 9 * 365)
        for name, day in (("the same month", 330), ("the latest month", 9 * 365 + 330)):
            old = measure_export(node, founded + day)
            print(f"{name} after ten years: {old:.3f} s, {old / young:.2f} times as much (goal: at most 2)")


def measure_growth(folder: Path, commit: Callable[[], object]) -> float:
    """Return the bytes that a block adds, once the replaced values of earlier blocks are being reused."""
    sizes = []
    for count in (PAST_BLOCKS, BLOCKS):
        for _ in range(count):
            commit()
        sizes.append((folder / DATA_FILE).stat().st_size)
    return (sizes[1] - sizes[0]) / BLOCKS


def measure_disk(folder: Path) -> None:
    chain = SmallChain(folder, int(time.time() - 3_600) * 1_000)

    def pay() -> None:
        chain.commit_later(1_000)  # refills the payer's free gas
        chain.commit(chain.pay_until("ada", "bo", chain.executor.head.time_ms // 1_000 + 60))

    with closing(chain.store):
        empty = measure_growth(folder, partial(chain.commit_later, 300))
        yearly = empty * IDLE_BLOCKS_A_YEAR / (1 << 20)
        print(f"an empty block: {empty / 1_024:.2f} KiB; one every five minutes: {yearly:.0f} MiB a year")
        print(f"a transfer alone in its block: {(measure_growth(folder, pay) - empty) / 1_024:.2f} KiB")


def main() -> None:
    session.terminal = Terminal()
    with tempfile.TemporaryDirectory() as folder:
        measure_journal(Path(folder, "years"))
        measure_disk(Path(folder, "disk"))


if __name__ == "__main__":
    main()
