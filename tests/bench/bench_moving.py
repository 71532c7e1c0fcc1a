"""Old books from their files into a chain, and a new node that then joins by a snapshot.

./scripts/bench moving [MEMBERS [NODES ...]]

Every fourth member has a loan with a guarantor and eleven open instalments: 25,000 of them fit one file.

The goals for 100,000 members are 60 s for `check` and 15 minutes for `load`.
"""

import json
import os
import resource
import subprocess
import sys
import tempfile
import time
from contextlib import contextmanager
from pathlib import Path

from tests.bench.measure import read_cpu_seconds
from tests.cluster.real_cluster import wait_until
from tests.cluster.several_founders import founded_by_several
from tests.node.backoffice.importer.generated_records import invent_books, write_files


@contextmanager
def measured(name, nodes):
    """Print wall time, and the CPU time of the commands and of the nodes with their gateways."""

    def read():
        own = os.times()
        running = [node.process.pid for node in nodes if node.process]
        return time.monotonic(), own.children_user + own.children_system, sum(map(read_cpu_seconds, running))

    before = read()
    yield
    wall, commands, of_nodes = (after - first for after, first in zip(read(), before, strict=True))
    print(
        f"  {name:<22} {wall:7.1f} s   CPU: commands {commands:7.1f} s, nodes {of_nodes:7.1f} s", flush=True
    )


def measure(root, members, operators):
    write_files(invent_books(members), root / "books")
    with founded_by_several(root, operators, members) as coop:
        first, newcomer = coop.nodes[0], coop.newcomer
        coop.answer_cards()
        with measured("read", coop.nodes):
            first.coopd("import", "check", first.folder)
        with measured("make, reading again", coop.nodes):
            made = json.loads(first.coopd(*coop.books("make"), "--json").stdout)
        with measured("trial, board decides", coop.nodes):
            coop.begin_by_the_board()
        with measured(f"load {made['parts']:,} parts", coop.nodes):
            subprocess.run(
                [sys.executable, "-m", "node", "--home", first.home, *coop.books("load")],
                check=True,
                stdout=subprocess.DEVNULL,
            )
        with measured("snapshot", coop.nodes):
            first.coopd("snapshot", "create")
        with measured("a new node joins", [*coop.nodes, newcomer]):
            newcomer.start()
            wait_until(lambda: newcomer.chain.call("opening_state")["value"], "the books at the new node", 1)
        assert newcomer.chain.call("opening_state")["value"] == first.chain.call("opening_state")["value"]
        assert "snapshot.fetched" in (newcomer.home / "run.log").read_text()
        with measured("db check --books", coop.nodes):
            first.coopd("db", "check", "--books")
        status, changes = (
            first.chain.call("node_getStatus"),
            (first.home / "run.log").read_text().count("leader.changed"),
        )
        stored = sum(file.stat().st_blocks for file in (first.home / "store").iterdir()) * 512
        peak = Path(f"/proc/{first.process.pid}/status").read_text().partition("VmHWM:")[2].split()[0]
        command = resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss
        print(
            f"  {status['height']:,} blocks, {changes} leaders, store {stored / 1e6:,.0f} MB; at most: "
            f"node {int(peak) / 1e3:,.0f} MB, command {command / 1e3:,.0f} MB"
        )


def main(members=2_000, *counts):
    for operators in counts or (1, 3):
        print(f"{members:,} members, {members // 4:,} loans, nodes: {operators}")
        with tempfile.TemporaryDirectory() as root:
            measure(Path(root), members, operators)


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
