"""`coopd top` shows the network in a real terminal, at any width, without colour and in Chinese."""

import json
import os
import pty
import re
import subprocess
import sys
import termios
from pathlib import Path

import pytest
import trio
from rich.cells import cell_len
from rich.console import Console

from node.cli.operator.top import (
    BLOCKS_SHOWN_MAX,
    RATE_SECONDS,
    WIDE,
    NetworkStatus,
    compute_rate,
    draw,
    mark_blocks,
)
from node.common.commit import find_commit
from node.common.config import VERSION
from node.common.i18n.daemon_texts import NO_LEADER
from node.common.ipc.messages import BLOCKS_LISTED_MAX, BlockState, Network, NodeState, Status
from protocol.types import Height, TimeMs
from tests.node.daemon.test_app import PATIENCE_SECONDS, Cluster, cluster

NOW = 1_800_000_000_000


def block(height: int, age_ms: int, transactions: int = 0, *signers: str) -> BlockState:
    return BlockState(height, NOW - age_ms, transactions, signers[0] if signers else "", signers)


def picture(names: tuple[str, ...], *warnings: str) -> NetworkStatus:
    height = Height(12_345_678)
    nodes = tuple(
        NodeState(name, bytes(33), at == 0, at != 1, "candidate", "10.11.12", height, height, 1_234_567)
        for at, name in enumerate(names)
    )
    blocks = tuple(
        block(height - 63 + at, 1_000 * (63 - at), 1, *names[:2]) for at in range(BLOCKS_LISTED_MAX)
    )
    status = Status(
        names[0], VERSION, height, TimeMs(NOW - 2_000), height, "leader", names[0], 3, 2, 2, 4, 0, 0, 9,
        False, warnings, (), 5, "bft",
    )  # fmt: skip
    return NetworkStatus(status, Network(nodes, blocks), NOW)


def lines_of(shown: NetworkStatus, width: int, language: str) -> list[str]:
    console = Console(width=width, highlight=False, color_system=None)
    with console.capture() as text:
        console.print(draw(shown, width, language))
    return [line.rstrip() for line in text.get().splitlines()]


@pytest.mark.parametrize("language", ["en", "zh"])
@pytest.mark.parametrize("width", [80, WIDE - 1, WIDE, 120, 200])
def test_the_picture_fits_and_says_all_without_colour(width: int, language: str) -> None:
    names = ("北区分社联合运营中心", "riverbend-savings-and-credit", "n3", "n4")
    lines = lines_of(picture(names, NO_LEADER), width, language)
    text = "\n".join(lines)
    assert max(map(cell_len, lines)) <= width and "\x1b" not in text
    rows = [line for line in lines if "12,345,678" in line and "10.11.12" in line]
    assert len(rows) == len(names), "no row is cut before its version"
    marks = [row.rpartition(" ")[2] for row in rows]
    assert {len(mark) for mark in marks} == {len(marks[0])} and 18 <= len(marks[0]) <= BLOCKS_SHOWN_MAX
    assert [mark[0] for mark in marks] == ["P", "+", ".", "."]
    expected = (
        ("未就绪", "未连接", "! 没有领导者") if language == "zh" else ("not ready", "away", "! no leader is")
    )
    assert all(word in text for word in expected)
    assert (("已签" if language == "zh" else " signed ") in text.splitlines()[3]) == (width >= WIDE)


def test_each_block_has_one_mark() -> None:
    blocks = [block(1, 3, 0, "n1", "n2"), block(2, 2, 0, "n2", "n3"), block(3, 1, 0, "n3", "n1")]
    assert [mark_blocks(name, blocks) for name in ("n1", "n2", "n3", "n4")] == ["P.+", "+P.", ".+P", "..."]


def test_transactions_a_second_are_those_of_the_last_minute() -> None:
    assert compute_rate((), NOW) == 0
    old = block(1, RATE_SECONDS * 1_000, 600)
    assert compute_rate([old], NOW) == 0
    assert compute_rate([old, block(2, RATE_SECONDS * 1_000 - 1, 30), block(3, 0, 30)], NOW) == 1
    # A busy chain: all blocks that are known are of the last ten seconds.
    assert compute_rate([block(1, 10_000, 999), block(2, 5_000, 60), block(3, 0, 40)], NOW) == 10
    assert compute_rate([block(1, -5_000, 5)], NOW) == 0, "the clock of the chain is ahead"


async def run(net: Cluster, *words: str) -> str:
    command = [sys.executable, "-m", "node", "--home", str(net.configs[0].home), *words]
    done = await trio.run_process(command, capture_stdout=True)
    return done.stdout.decode()


async def test_a_terminal_shows_the_network_until_q(tmp_path: Path) -> None:
    async with cluster(tmp_path) as net:
        await net.until(lambda: all(node.executor.head.height >= 1 for node in net.nodes.values()))
        shown = json.loads(await run(net, "--json", "top"))
        assert [node["self"] for node in shown["nodes"]] == [True, False, False]
        assert {node["operator"]: node["version"] for node in shown["nodes"]} == dict.fromkeys(
            ("n0", "n1", "n2"), VERSION
        )
        assert sorted(shown["blocks"][0]) == ["height", "proposer", "signers", "time_ms", "transactions"]
        release = f"{VERSION} (commit {find_commit() or 'unknown'})"
        assert f"software: {release}\nnodes: n1 {release}, n2 {release}" in await run(net, "status")
        status = json.loads(await run(net, "--json", "status"))
        reported = [(one["version"], one["commit"]) for one in (status, *status["nodes"])]
        assert reported == [(VERSION, find_commit() or None)] * 4
        ours, theirs = pty.openpty()
        termios.tcsetwinsize(theirs, (24, 80))
        before = termios.tcgetattr(theirs)
        command = [sys.executable, "-m", "node", "--home", str(net.configs[0].home), "top"]
        environment = {**os.environ, "TERM": "xterm", "LC_ALL": "C.UTF-8"}
        process = await trio.lowlevel.open_process(
            command, stdin=theirs, stdout=theirs, stderr=subprocess.STDOUT, env=environment
        )
        seen = b""
        with trio.fail_after(PATIENCE_SECONDS):
            while seen.count(b"last blocks") < 2:  # it draws anew
                await trio.lowlevel.wait_readable(ours)
                seen += os.read(ours, 65_536)
            os.write(ours, b"q")
            await process.wait()
        assert process.returncode == 0 and termios.tcgetattr(theirs) == before
        text = re.sub(r"\x1b\[[0-9;?]*[A-Za-z]", "", seen.decode())
        assert "leader" in text and "n2" in text and "q ends" in text
        os.close(ours)
        os.close(theirs)
