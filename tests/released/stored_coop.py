"""Run a stored co-op with real processes, and use it through the command line as its release spelled it."""

import csv
import json
import os
import shlex
import subprocess
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing, contextmanager, suppress
from pathlib import Path
from typing import Any

from node.client.rpc import RpcClient
from node.common.config import load
from node.common.errors import OperationError
from node.common.failure import Failure
from node.common.ipc.messages import AskStatus
from node.common.ipc.request import send_request
from node.devtools.localnet.cluster import LocalNet
from node.devtools.localnet.processes import is_alive, spawn, stop_all
from tests.cluster.real_cluster import own_port, wait_ready, wait_until
from tests.patience import PATIENCE_SECONDS
from tests.released.stored_books import (
    CURRENCY,
    DEMOS,
    REPORT_NAMES,
    list_nodes,
    name_of,
    read_end,
    read_report,
    unpack,
)
from tests.warm_start import get_command

LAUNCHER = "tests.released.shifted_clock"


class StoredCoop:
    """An unpacked co-op. The clocks of its nodes and commands start at the time of its last block.

    Attributes:
        height: the height of the last stored block.
        reports: each recorded command with its recorded answer and today's, taken before any test pays.
    """

    def __init__(self, archive: Path, home: Path, coopd: str = "node.__main__") -> None:
        unpack(archive, home, own_port())
        self.archive, self.home, self.nodes = archive, home, list_nodes(home)
        self.height, self._shift_ms = read_end(home)
        self.client = RpcClient(f"http://127.0.0.1:{load(self.nodes[0], environ={}).gateway_port}")
        self.reports: list[tuple[str, Any, Any]] = []
        self._modules = {"coop": "node.cli.coop", "coopd": coopd}

    @contextmanager
    def running(self, with_reports: bool = True, is_live: bool = True) -> Iterator["StoredCoop"]:
        """Start the nodes, wait until they commit blocks, and repeat the recorded reports."""
        with ExitStack() as stack:
            if self.archive in DEMOS:
                self._start_demo(stack)
            else:
                self._start_node(stack)
            stack.enter_context(closing(self.client))
            if is_live:
                wait_until(self._is_live, "the gateway reaches its node", 0.25)
            if with_reports:
                self.repeat_reports()
            yield self

    def repeat_reports(self) -> None:
        for file in self.archive.parent.glob(f"{name_of(self.archive)}.reports.json"):
            for report in json.loads(file.read_text(encoding="utf-8")):
                answer = self._answer(report["run"], report.get("exit", 0))
                self.reports.append((report["run"], report["answer"], answer))

    def attempt(self, command: str, typed: str = "") -> subprocess.CompletedProcess[str]:
        """Run `coop` or `coopd` in the co-op's folder, away from the settings of whoever runs the tests."""
        program, *words = shlex.split(command)
        environment = {key: value for key, value in os.environ.items() if not key.startswith("COOP")}
        return subprocess.run(
            [*get_command(LAUNCHER), str(self._shift_ms), self._modules[program], *words],
            cwd=self.home,
            env=environment | {"COOP_LANG": "en", "COOP_HOME": "unused", "COOPD_HOME": "unused"},
            input=typed,
            capture_output=True,
            text=True,
            timeout=PATIENCE_SECONDS,
        )

    def run(self, command: str, typed: str = "") -> str:
        """Return what a command prints; it must succeed."""
        done = self.attempt(command, typed)
        assert not done.returncode, f"{command}: exit {done.returncode}\n{done.stdout}\n{done.stderr}"
        return done.stdout

    def read(self, command: str, typed: str = "") -> Any:
        """Return the JSON that a command prints; it must succeed."""
        return json.loads(self.run(command, typed))

    def _start_demo(self, stack: ExitStack) -> None:
        stack.callback(lambda: LocalNet.open(self.home).stop())
        self.run("coopd --home . localnet up --detach")
        net = LocalNet.open(self.home)
        for node in net.state.nodes:
            wait_ready(net, node.name)

    def _start_node(self, stack: ExitStack) -> None:
        (node,), log = self.nodes, self.home / "node.log"
        process = spawn(
            [str(self._shift_ms), self._modules["coopd"], "--home", str(node), "run"], log, LAUNCHER
        )
        stack.callback(stop_all, [process])

        def is_leading() -> bool:
            assert is_alive(process), log.read_text()
            with suppress(OperationError):
                return send_request(node / "daemon.sock", AskStatus(), 2.0).role == "leader"
            return False

        wait_until(is_leading, "the node signs again", 0.25)

    def _is_live(self) -> bool:
        with suppress(Failure):
            return bool(self.client.call("page_getSetup")["isLive"])
        return False

    def _answer(self, command: str, exit_code: int) -> Any:
        """Return the JSON that a command prints, the rows of its CSV file OUT, or its error."""
        done, out = self.attempt(command), self.home / "OUT"
        if done.returncode != exit_code:
            return f"exit {done.returncode}: {done.stdout}{done.stderr}"
        if not out.exists():
            return json.loads(done.stdout)
        rows = list(csv.DictReader(out.read_text(encoding="utf-8-sig").splitlines()))
        out.unlink()
        return rows


def find_differences(old: Any, new: Any, path: str) -> Iterator[str]:
    """Yield each place where a new answer lacks or changes part of the old one. It may have more keys."""
    if isinstance(old, dict) and isinstance(new, dict):
        for key, item in old.items():
            yield from find_differences(item, new.get(key, "(missing)"), f"{path}.{key}")
    elif isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
        for at, (before, now) in enumerate(zip(old, new, strict=True)):
            yield from find_differences(before, now, f"{path}[{at}]")
    elif old != new:
        yield f"{path}: {json.dumps(old)[:100]} -> {json.dumps(new)[:400]}"


def assert_reports_kept(coop: StoredCoop, count: int) -> None:
    """Check the treasury report at the last stored block, and the answers of `count` recorded commands."""
    kept = coop.client.call("treasury_report", asset=CURRENCY, at=coop.height)["value"]
    assert tuple(int(kept[name]) for name in REPORT_NAMES) == read_report(coop.archive)
    assert_answers_kept(coop, count)


def assert_answers_kept(coop: StoredCoop, count: int) -> None:
    assert len(coop.reports) == count
    differences = [line for run, old, new in coop.reports for line in find_differences(old, new, f"{run}: ")]
    assert not differences, "\n".join(differences)


def assert_pays(coop: StoredCoop, payer: str, payee: str, typed: str = "") -> None:
    """Pay as the member whom the options in `payer` name, and verify the receipt."""
    paid = coop.read(f"coop {payer} --yes --json pay {payee} 25", typed)
    verified = coop.read(f"coop {payer} --json verify receipt")
    assert (verified["id"], verified["valid"], verified["ok"]) == (paid["id"], True, True)
    assert verified["height"] > coop.height


def assert_sound(coop: StoredCoop) -> None:
    """Check that the books balance, and every running node's database from its first block on."""
    assert coop.client.call("treasury_report", asset=CURRENCY)["value"]["isBalanced"]
    for node in coop.nodes:
        report = coop.read(f"coopd --home {node.name} --json db check --books")
        assert report["sound"] and not report["base"] and report["height"] > coop.height, report


def adopt_controls(coop: StoredCoop, home: str, make_block: Callable[[], object]) -> None:
    """Adopt internal control by the board's decision, as the operator of the folder `home` is told to."""

    def is_warned() -> bool:
        status = coop.read(f"coopd --home {coop.nodes[0].name} --json status")
        return any("internal control is not running" in warning for warning in status["warnings"])

    def is_installed() -> bool:
        upgrades = coop.client.call("registry_upgrades")["value"]
        return all(len(one["installed"]) >= validators for one in upgrades)

    validators = len(coop.client.call("chain_getMigration")["epoch"]["validators"])
    wait_until(is_warned, "the node warns", 0.25)
    assert "coopd contract decide 52 2" in coop.run(f"coopd --home {home} contract upgrades")
    coop.run(f"coopd --home {home} --yes contract decide 52 2")
    wait_until(is_installed, "every node has said by itself that it has the contract", 0.25)

    def is_adopted() -> bool:
        make_block()
        return not is_warned()

    wait_until(is_adopted, "internal control runs", 0.25)
    assert "coopd contract decide 52" not in coop.run(f"coopd --home {home} contract upgrades")
    assert coop.read(f"coopd --home {home} --yes --json params set ready_blocks 999")["value"] == 999
