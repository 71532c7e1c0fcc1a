"""The only node of a chain, run with its gateway by `coopd run` as an operator has it."""

import json
import os
import subprocess
import sys
import urllib.error
import urllib.request
from pathlib import Path
from typing import Any

from node.devtools.localnet.cluster import LocalNet
from tests.cluster.real_cluster import coopd, wait_until

ON_TERMINAL = (
    "import fcntl, signal, termios; fcntl.ioctl(0, termios.TIOCSCTTY, 0); "
    "signal.signal(signal.SIGHUP, signal.SIG_DFL)"
)
"""Makes standard input the terminal of the session, as a shell has it, also when tests run under nohup."""

IN_SANDBOX = "import ctypes; ctypes.CDLL(None).prctl(65, 1, 0, 0, 0)"
"""Forbids what `MemoryDenyWriteExecute=` of the systemd unit does (PR_SET_MDWE); older kernels cannot."""


class RunningNode:
    """A node's process and what it logs."""

    def __init__(self, folder: Path, port: int, **settings: object) -> None:
        net = LocalNet.create(folder, nodes=1, base_port=port, settings=settings)
        self.node = net.state.nodes[0]
        self.home = Path(self.node.home)
        self.log = folder / "run.log"
        self.process: subprocess.Popen[bytes]

    def start(self, terminal: int | None = None, **environ: str) -> None:
        """Start it, on a terminal or as a service."""
        before = IN_SANDBOX if terminal is None else ON_TERMINAL
        program = f"import os, sys; {before}; os.execv(sys.executable, [sys.executable, *sys.argv[1:]])"
        command = [sys.executable, "-c", program, "-m", "node", "run", "--gateway", "--home", self.node.home]
        with self.log.open("wb") as out:
            self.process = subprocess.Popen(
                command,
                stdin=subprocess.DEVNULL if terminal is None else terminal,
                stdout=out,
                stderr=out,
                env={**os.environ, **environ},
                start_new_session=True,
            )

    def events(self, name: str = "") -> list[dict[str, Any]]:
        """Return what was logged since the start, under one name or all."""
        whole = self.log.read_text().rpartition("\n")[0].splitlines()
        lines = [json.loads(line) for line in whole if line.startswith("{")]
        return [line for line in lines if line["event"] == name or not name]

    def status(self) -> dict[str, Any]:
        return dict(json.loads(coopd("status", "--json", home=self.home).stdout))

    def wait_for(self, name: str) -> dict[str, Any]:
        """Wait for the first event of a name."""
        wait_until(lambda: bool(self.events(name)) or self.process.poll() is not None, name)
        assert self.events(name), self.log.read_text()
        return self.events(name)[0]

    def is_ready(self) -> bool:
        try:
            with urllib.request.urlopen(f"{self.node.url}/readyz", timeout=5) as answer:
                return bool(answer.status == 200)
        except (urllib.error.URLError, ConnectionError, TimeoutError):
            return False

    def wait_ready(self) -> None:
        wait_until(self.is_ready, "the gateway says that the node is ready")

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    def end(self) -> None:
        if self.process.poll() is None:
            self.process.terminate()
            self.process.wait(60)
