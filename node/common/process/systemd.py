"""Notifications to systemd or a compatible service manager: ready, watchdog, stopping.

Without `NOTIFY_SOCKET` in the environment nothing is sent. *Source*: sd_notify(3), sd_watchdog_enabled(3).
"""

import os
import socket
from collections.abc import Callable, Mapping
from contextlib import suppress
from typing import Final, NamedTuple

import trio

TELL_SECONDS: Final = 5.0
"""How often the manager is told how the node is, unless its watchdog wants to hear more often."""

START_SECONDS: Final = 60.0
"""A node that does not follow by then counts as started all the same: that others are away is no fault of
this service, and only what has started can be told to read its settings again."""

REBUILD_SECONDS: Final = 3_600
"""How long a watchdog waits while the node puts a snapshot in the place of its database."""


class Report(NamedTuple):
    """How the process is.

    Args:
        follows: whether it does what it was started for.
        works: whether its loop goes round; a watchdog that hears so no more starts the process anew.
        text: one line for people.
    """

    follows: bool
    works: bool
    text: str


class ServiceManager:
    """Tell the manager of this process how it is."""

    __slots__ = ("_address", "_watchdog_usec")

    def __init__(self, environ: Mapping[str, str] = os.environ) -> None:
        address = environ.get("NOTIFY_SOCKET", "")
        self._address = "\0" + address[1:] if address.startswith("@") else address
        watches_us = environ.get("WATCHDOG_PID") in (None, str(os.getpid()))
        self._watchdog_usec = int(environ.get("WATCHDOG_USEC") or 0) if watches_us else 0

    async def report_periodically(self, look: Callable[[], Report]) -> None:
        """Tell how the process is, for ever."""
        if not self._address:
            return
        began = trio.current_time()
        has_started = False
        if self._watchdog_usec:
            self._say(f"WATCHDOG_USEC={self._watchdog_usec}")
        while True:
            report = look()
            has_started |= report.follows or trio.current_time() >= began + START_SECONDS
            self._say(
                f"STATUS={report.text}",
                *(["READY=1"] if has_started else []),
                *(["WATCHDOG=1"] if report.works else []),
            )
            await trio.sleep(self._pause_seconds if has_started else 1.0)

    def on_rebuilding(self) -> None:
        """Say that the process goes on, and is busy for long."""
        patience = [f"WATCHDOG_USEC={REBUILD_SECONDS * 1_000_000}"] if self._watchdog_usec else []
        self._say("STATUS=puts a snapshot in the place of its database", *patience)

    def on_stopping(self) -> None:
        """Say that the process ends."""
        self._say("STOPPING=1", "STATUS=ends")

    @property
    def _pause_seconds(self) -> float:
        return min(TELL_SECONDS, self._watchdog_usec / 4_000_000 or TELL_SECONDS)

    def _say(self, *lines: str) -> None:
        if not self._address:
            return
        # A manager that does not read shall not hold the node up; what it misses is said again soon.
        with suppress(OSError), socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM | socket.SOCK_CLOEXEC) as to:
            to.setblocking(False)
            to.sendto("\n".join(lines).encode(), self._address)
