"""A process that starts the nodes for a test process, and kills them when that one ends, however it ends.

A test process has threads, so it must not fork, and when it is killed it can stop nothing. The supervisor
loads the code once, which also makes every start after the first one cheap.
"""

import atexit
import json
import os
import select
import signal
import subprocess
import sys
from collections.abc import Sequence
from contextlib import suppress
from functools import cache
from pathlib import Path
from typing import Final

from node.common.errors import OperationError
from node.common.i18n.message import _
from node.devtools.localnet.cluster import LocalNet
from node.devtools.localnet.processes import kill_all, reap

_POLL_SECONDS: Final = 0.2


def start(net: LocalNet, names: Sequence[str] = (), misbehaviour: str = "") -> None:
    """Have the supervisor do `LocalNet.start`.

    Raises:
        OperationError: localnet.not_running.
    """
    supervisor = _spawn()
    assert supervisor.stdin is not None and supervisor.stdout is not None
    try:
        with suppress(BrokenPipeError):
            supervisor.stdin.write(json.dumps([str(net.home), names, misbehaviour]).encode() + b"\n")
        if not supervisor.stdout.readline():
            raise OperationError(
                "localnet.not_running",
                _("The cluster did not start."),
                _("the process that starts its nodes has ended."),
                _("read the error output of the test"),
            )
    except BaseException:  # After an interrupt, too: the supervisor may still be starting nodes.
        _spawn.cache_clear()
        _dismiss(supervisor)
        raise
    net.state = LocalNet.open(net.home).state


@cache
def _spawn() -> subprocess.Popen[bytes]:
    """Start the supervisor in a session of its own, where signals to the tests' group do not reach it."""
    code = f"import sys; sys.path[:] = {sys.path!r}; from {__name__} import serve; serve({os.getpid()})"
    supervisor = subprocess.Popen(
        [sys.executable, "-c", code], 0, stdin=subprocess.PIPE, stdout=subprocess.PIPE, start_new_session=True
    )
    atexit.register(_dismiss, supervisor)
    return supervisor


def _dismiss(supervisor: subprocess.Popen[bytes]) -> None:
    with supervisor:
        supervisor.terminate()


def serve(parent: int) -> None:
    """Start nodes for each line of the standard input, until the parent has ended or asks to end."""
    nets: dict[str, LocalNet] = {}
    signals: list[int] = []
    signal.signal(signal.SIGTERM, lambda number, frame: signals.append(number))
    try:
        # The end of the input is not enough: a fork of the parent may hold the pipe open.
        while os.getppid() == parent and not signals:
            reap()
            if select.select([sys.stdin], [], [], _POLL_SECONDS)[0]:
                if not (line := sys.stdin.readline()):
                    break
                home, names, misbehaviour = json.loads(line)
                nets[home] = LocalNet.open(Path(home))
                nets[home].start(names, misbehaviour)
                with suppress(BrokenPipeError):
                    os.write(sys.stdout.fileno(), b"\n")
    finally:
        for net in nets.values():
            kill_nodes(net)


def kill_nodes(net: LocalNet) -> None:
    """Kill all processes of a cluster, including those that `coopd localnet` has started in the meantime."""
    processes = net.processes
    with suppress(OperationError):  # The directory has been removed.
        processes += LocalNet.open(net.home).processes
    kill_all(processes)
