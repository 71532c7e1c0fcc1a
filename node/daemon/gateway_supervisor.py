"""The gateway beside a node: a child process that is started again when it ends, and ends with the node.

The first one is forked by `coopd run` before the node has threads; later ones are started from nothing. What
becomes of the gateway never touches the node.

A killed node can end nobody, so each gateway watches a pipe whose writing end the node alone has. The signal
of `PR_SET_PDEATHSIG` would come already when the thread ends that started the child, and never when the node
had died before the child asked for it.
"""

import os
import signal
import sys
import threading
import time
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Final

from node.common.config import ENVIRONMENT_PREFIX
from node.common.log import get_logger

POLL_SECONDS: Final = 0.5
BACKOFF_SECONDS_MIN: Final = 1.0
BACKOFF_SECONDS_MAX: Final = 30.0

CALM_SECONDS: Final = 60.0
"""Who has run for so long is started again without a longer wait."""

END_SECONDS: Final = 4.0
"""How long a gateway may take to end in order; it gives its callers two."""


class Lifeline:
    """A pipe that is open for as long as this process lives, however it ends."""

    __slots__ = ("_writing", "reading")

    def __init__(self) -> None:
        self.reading, self._writing = os.pipe()
        os.set_inheritable(self.reading, True)

    def cut(self) -> None:
        """Close the end of this process."""
        os.close(self._writing)


class GatewayChild:
    """Know the process of the gateway.

    Args:
        first: starts the first one and returns its pid.
        start: starts another one, which inherits the reading end of the pipe.
    """

    __slots__ = ("_is_renewed", "_lifeline", "_pid", "_start", "starts")

    def __init__(self, first: Callable[[Lifeline], int], start: Callable[[Lifeline], int]) -> None:
        self._lifeline = Lifeline()
        self._pid: int | None = first(self._lifeline)
        self._start = start
        self._is_renewed = False
        self.starts = 0

    @property
    def pid(self) -> int | None:
        """Return its process; None between two."""
        return self._pid

    async def keep(self) -> None:
        """Start the gateway again whenever it ends; for ever."""
        import trio

        log = get_logger("gateway")
        backoff_seconds = BACKOFF_SECONDS_MIN
        began = trio.current_time()
        while True:
            await trio.sleep(POLL_SECONDS)
            if self._is_alive():
                continue
            if trio.current_time() - began >= CALM_SECONDS:
                backoff_seconds = BACKOFF_SECONDS_MIN
            if not self._is_renewed:
                log.error("gateway.ended", starts_again_in_seconds=backoff_seconds)
                await trio.sleep(backoff_seconds)
                backoff_seconds = min(backoff_seconds * 2, BACKOFF_SECONDS_MAX)
            self._is_renewed = False
            began = trio.current_time()
            try:
                self._pid = self._start(self._lifeline)
                self.starts += 1
            except OSError as failure:
                log.error("gateway.not_started", why=str(failure))

    def renew(self) -> None:
        """End the gateway; `keep` starts another one at once, which reads its settings anew."""
        if self._is_alive() and self._pid is not None:
            self._is_renewed = True
            os.kill(self._pid, signal.SIGTERM)

    def end(self) -> None:
        """End the gateway and wait for it."""
        if self._is_alive() and self._pid is not None:
            os.kill(self._pid, signal.SIGTERM)
            self._lifeline.cut()
            os.waitpid(self._pid, 0)
            self._pid = None

    def _is_alive(self) -> bool:
        if self._pid is not None and os.waitpid(self._pid, os.WNOHANG)[0]:
            self._pid = None
        return self._pid is not None


def fork_gateway(serve: Callable[[], None], lifeline: Lifeline) -> int:
    """Serve in a forked child and return its pid; must be called before this process has threads."""
    pid = os.fork()
    if pid == 0:
        code = 1
        try:
            lifeline.cut()
            end_with_node(lifeline.reading)
            serve()
            code = 0
        except BaseException as failure:
            sys.stderr.write(f"gateway: {failure!r}\n")
        finally:
            os._exit(code)
    return pid


def start_gateway(home: Path, settings: Mapping[str, object], lifeline: Lifeline) -> int:
    """Start a gateway from nothing and return its pid.

    Args:
        settings: typed on the command line of the node, by key; None was not typed.

    Raises:
        OSError: the machine starts no process now.
    """
    typed = {
        ENVIRONMENT_PREFIX + key.upper(): str(value).lower() if isinstance(value, bool) else str(value)
        for key, value in settings.items()
        if value is not None
    }
    command = [sys.executable, "-m", "node", "gateway", "--home", str(home)]
    command += ["--lifeline", str(lifeline.reading)]
    return os.posix_spawn(sys.executable, command, {**os.environ, **typed})


def end_with_node(lifeline: int) -> None:
    """Let this process end when its node does, and not by what is typed or closed on the node's terminal.

    Args:
        lifeline: reading end of the node's pipe.
    """
    os.setsid()
    threading.Thread(target=_end_after, args=(lifeline,), name="lifeline", daemon=True).start()


def _end_after(lifeline: int) -> None:
    os.read(lifeline, 1)  # Nothing is ever written: this returns when the other end is closed.
    os.kill(os.getpid(), signal.SIGTERM)
    time.sleep(END_SECONDS)
    os._exit(1)
