"""A transfer, start and memory by the size of state and history. Takes half an hour and 6 GB."""

import subprocess
import sys
import tempfile
import time
from contextlib import closing
from pathlib import Path

from tests.bench.bench_node import FOLLOWER, Node

SIZES = ((1_000, 10), (100_000, 10), (1_000_000, 10), (1_000, 1_000_000))
"""Accounts, and blocks of one transfer each."""

START = """
import sys, pathlib, node.daemon.app as daemon
executor = daemon.Executor(daemon.Store.open(pathlib.Path(sys.argv[1])))
print(pathlib.Path("/proc/self/status").read_text().partition("RssAnon:")[2].split()[0], flush=True)
"""


def measure(accounts, blocks):
    with tempfile.TemporaryDirectory() as folder:
        store = Path(folder, "store")
        with closing(Node(store, accounts)) as node:
            for _ in range(blocks):
                node.commit(node.build([node.pay()], later_ms=10_000))
            found = node.measure()
        began = time.perf_counter()
        with subprocess.Popen([sys.executable, "-c", START, store], stdout=subprocess.PIPE) as started:
            kib, seconds = int(started.stdout.readline()), time.perf_counter() - began
    us = sum(found[stage] for stage in FOLLOWER)
    print(
        f"{accounts:>9,} accounts, {blocks:>9,} blocks: "
        f"a transfer {us:.0f} us = {us / found['signature']:.2f} signatures; "
        f"program and books loaded in {seconds:.1f} s, {kib * 1.024e-3:.0f} MB beside mapped files",
        flush=True,
    )


if __name__ == "__main__":
    for size in SIZES:
        measure(*size)
