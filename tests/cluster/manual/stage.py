"""The people of a manual page: each has a home directory and an environment, and may run a node."""

import os
import re
import shlex
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path

from node.cli.operator.target_node import client_of
from node.common.config import Config, find_home, load
from node.common.failure import Failure
from node.devtools.localnet.cluster import STATE_FILE, LocalNet
from node.testing.ports import claim_ports
from tests.cluster.manual.launch import SHIFTED_CLOCK
from tests.cluster.real_cluster import own_port, wait_until
from tests.cluster.transcript import ROOT
from tests.node.backoffice.notifier.receivers import serve_mail
from tests.patience import PATIENCE_SECONDS
from tests.warm_start import get_command

OPERATORS = ("north", "south", "east", "west")
DOMAIN = "lakeside.example"
DATA = ".local/share/coopd"
FIRST_PORT = 900
"""Within the thousand ports of this process, above those that a demo takes."""

_FOREGROUND = re.compile(r"coopd (?:-y |--yes )?(?:run|rejoin)\b.*")
_NOTIFIER = "sudo systemctl enable --now coopd-notify"
_SERVICE = re.compile(r"sudo systemctl (start|stop|restart|reload) coopd")


@dataclass
class Stage:
    """Runs commands as people type them on their own machines.

    Args:
        values: what stands in this run for each example value of the page.
    """

    root: Path
    shift_ns: int = 0
    values: dict[str, str] = field(default_factory=dict)
    exported: dict[str, dict[str, str]] = field(default_factory=dict)
    nodes: dict[str, subprocess.Popen] = field(default_factory=dict)
    helpers: ExitStack = field(default_factory=ExitStack)

    def __post_init__(self) -> None:
        (self.root / "bin").mkdir(exist_ok=True)
        launch = get_command("tests.cluster.manual.launch")
        programs = {"coop": [*launch, "node.cli.coop"], "coopd": [*launch, "node.__main__"]}
        for name, words in {**programs, "python": [sys.executable]}.items():
            (self.root / "bin" / name).write_text(f'#!/bin/sh\nexec {shlex.join(words)} "$@"\n')
            (self.root / "bin" / name).chmod(0o755)
        self.values['listen_host = "0.0.0.0"'] = 'listen_host = "127.0.0.1"'
        for name in OPERATORS:
            port, gateway = get_ports(name)
            self.values[f"https://{name}.{DOMAIN}"] = f"http://127.0.0.1:{gateway}"
            self.values[f"{name}.{DOMAIN} --port 9400"] = f"127.0.0.1 --port {port}"
            self.values[f"{name}.{DOMAIN}:9400"] = f"127.0.0.1:{port}"
            self.values[f'"{name}.{DOMAIN}"\nport = 9400'] = f'"127.0.0.1"\nport = {port}'

    @property
    def now(self) -> float:
        return (time.clock_gettime_ns(time.CLOCK_REALTIME) + self.shift_ns) / 1e9

    def set_clock(self, moment: float) -> None:
        """Set the clock of the commands and nodes that start from now on."""
        self.shift_ns += int((moment - self.now) * 1e9)

    def get_home(self, who: str) -> Path:
        (self.root / who).mkdir(exist_ok=True)
        return self.root / who

    def get_environment(self, who: str) -> dict[str, str]:
        port, gateway = get_ports(who)
        return {
            **{name: value for name, value in os.environ.items() if name.startswith("PYTHONDONT")},
            "HOME": str(self.get_home(who)),
            "PATH": f"{self.root / 'bin'}:{os.environ['PATH']}",
            "CHECKOUT": str(ROOT),
            "COOPD_LISTEN_PORT": str(port),
            "COOPD_GATEWAY_PORT": str(gateway),
            "SHIFTED_CLOCK_NS": str(self.shift_ns),
            "NO_COLOR": "1",
            "LANG": "C.UTF-8",
            "TZ": "Africa/Nairobi",
            "COLUMNS": "110",
            **self.exported.get(who, {}),
        }

    def to_run(self, who: str, text: str) -> str:
        """Replace the page's example values with those of this run."""
        return _replace_all(text, self._list_values(who))

    def to_page(self, who: str, text: str) -> str:
        examples = {real: example for example, real in self._list_values(who).items()}
        return _replace_all(text, {**examples, str(self.root / who): "~"})

    def _list_values(self, who: str) -> dict[str, str]:
        port, gateway = get_ports(who)
        own = {"http://127.0.0.1:9500": f"http://127.0.0.1:{gateway}", "9400": str(port)}
        return {"/home": str(self.root), "9500": str(gateway), **self.values, **own}

    def type(self, who: str, command: str, typed: str = "") -> tuple[int, str]:
        """Run a command; returns its exit code and its output."""
        command = self.to_run(who, command)
        if service := _SERVICE.fullmatch(command):
            self._control(who, service[1])
            return 0, ""
        if command == _NOTIFIER:
            self.helpers.callback(self.helpers.enter_context(self.spawn(who, "coopd notify")).terminate)
            return 0, ""
        if _FOREGROUND.fullmatch(command):
            self.start(who, command)
            return 0, ""
        if command.startswith("export "):
            names = re.findall(r" (\w+)=", command)
            printed = self._run(who, f"{command}; printenv {' '.join(names)}", "").stdout
            self.exported.setdefault(who, {}).update(zip(names, printed.splitlines(), strict=True))
            return 0, ""
        if command.startswith("coopd localnet up"):
            command = f"{command.replace(' --detach', '')} --detach --port {own_port()}"
        if "localnet" in command:
            command = f"unset COOPD_LISTEN_PORT COOPD_GATEWAY_PORT; {command}"
        done = self._run(who, command, self.to_run(who, typed))
        self.settle()
        return done.returncode, self.to_page(who, done.stdout)

    def _run(self, who: str, command: str, typed: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            ["bash", "-c", command],
            cwd=self.get_home(who),
            env=self.get_environment(who),
            input=typed,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=PATIENCE_SECONDS,
        )

    def _control(self, who: str, action: str) -> None:
        """Do what systemd does with the unit, whose own test is test_systemd_unit.py."""
        if action == "reload":
            self.nodes[who].send_signal(signal.SIGHUP)
        if action in ("stop", "restart"):
            self.stop(who)
        if action in ("start", "restart"):
            self.start(who)

    def spawn(self, who: str, command: str) -> subprocess.Popen:
        """Start a command of `coopd` that keeps running, with its output in the person's log."""
        with (self.root / f"{who}.log").open("ab") as log:
            return subprocess.Popen(
                [sys.executable, "-m", "node", *shlex.split(command)[1:]],
                cwd=self.get_home(who),
                env={**self.get_environment(who), "PYTHONPATH": f"{SHIFTED_CLOCK}:{ROOT}"},
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
            )

    def start(self, who: str, command: str = "coopd run", *, waits: bool = True) -> None:
        """Start a node, and wait until it answers or, if it has no peers to wait for, until it is ready."""
        assert who not in self.nodes, f"the node of {who} is running already"
        self.nodes[who] = self.spawn(who, command)
        if waits:
            wait_until(lambda: self.ask(who, "node_getStatus") is not None, f"the gateway of {who}", 0.2)
            if not self._load(who).peers:
                wait_until(lambda: self.is_ready(who), f"the node of {who} is ready", 0.2)

    def start_all(self, names: list[str]) -> None:
        """Start nodes together, and wait until they have run the jobs that are due."""
        for who in names:
            self.start(who, waits=False)
        moment = self.now
        for who in names:
            wait_until(lambda who=who: self.is_ready(who), f"the node of {who} is ready", 0.2)
            wait_until(lambda who=who: not self._has_jobs(who, moment), "the jobs that are due", 0.2)
        self.settle()

    def _has_jobs(self, who: str, moment: float) -> bool:
        return any(int(job["due"]) <= moment for job in self.ask(who, "sched_due")["value"])

    def go_to(self, moment: float) -> None:
        """Let time pass while the nodes are stopped, and wait for a block of the new time."""
        assert moment > self.now, "the clock cannot go back"
        names = list(self.nodes)
        self.stop(*names)
        self.set_clock(moment)
        self.start_all(names)
        wait_until(lambda: all(self._has_reached(who, moment) for who in names), "a new block", 0.2)

    def _has_reached(self, who: str, moment: float) -> bool:
        header = self.ask(who, "chain_getHeader")
        return header is not None and header["time"] >= int(moment) * 1_000

    def stop(self, *names: str) -> None:
        stopped = [self.nodes.pop(who) for who in names if who in self.nodes]
        for process in stopped:
            process.terminate()
        for process in stopped:
            process.wait(PATIENCE_SECONDS)

    def kill(self, who: str) -> None:
        """Kill a node, and wait until its gateway has noticed and ended too."""
        process = self.nodes.pop(who)
        process.kill()
        process.wait(PATIENCE_SECONDS)
        wait_until(lambda: not self.is_listening(who), f"the gateway of {who} has ended")

    def start_mail_server(self) -> None:
        box = self.helpers.enter_context(serve_mail())
        self.values['"mail.example", port = 587'] = f'"127.0.0.1", port = {box.port}'

    def close(self) -> None:
        self.helpers.close()
        self.stop(*self.nodes)
        for state in self.root.glob(f"*/{DATA}/localnet/{STATE_FILE}"):
            LocalNet.open(state.parent).stop()

    def _load(self, who: str) -> Config:
        environment = self.get_environment(who)
        named = find_home("coopd", environment) if "COOPD_HOME" in environment else None
        return load(named or self.root / who / DATA, environ=environment)

    def ask(self, who: str, method: str, **params: object) -> dict | None:
        """Call a person's gateway with its token; returns None if it does not answer."""
        assert self.nodes[who].poll() is None, (self.root / f"{who}.log").read_text()[-3_000:]
        with suppress(Failure), closing(client_of(self._load(who))) as client:
            return client.call(method, **params)
        return None

    def is_listening(self, who: str) -> bool:
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", get_ports(who)[1])) == 0

    def is_ready(self, who: str) -> bool:
        return bool((self.ask(who, "node_getStatus") or {}).get("ready"))

    def settle(self) -> None:
        """Wait until the nodes that are ready serve the newest block, as they do before anyone types."""

        def list_heights() -> list[int]:
            headers = [self.ask(who, "chain_getHeader") for who in self.nodes if self.is_ready(who)]
            return [header["height"] for header in headers if header]

        if len(self.nodes) > 1:
            newest = max(list_heights(), default=0)
            wait_until(lambda: min(list_heights(), default=newest) >= newest, "all nodes")


@contextmanager
def open_stage() -> Iterator[Stage]:
    """Open a stage in a temporary folder. The path of pytest's own is too long for a node's socket."""
    with tempfile.TemporaryDirectory() as root, closing(Stage(Path(root))) as stage:
        yield stage


def get_ports(who: str) -> tuple[int, int]:
    """Return the ports of a person's node and gateway; those who are not operators share one pair."""
    port = claim_ports()[0] + FIRST_PORT + (OPERATORS.index(who) if who in OPERATORS else len(OPERATORS))
    return port, port + 50


def _replace_all(text: str, instead: dict[str, str]) -> str:
    longest_first = "|".join(map(re.escape, sorted(instead, key=len, reverse=True)))
    return re.sub(rf"(?<!\w)(?:{longest_first})(?!\w)", lambda found: instead[found[0]], text)
