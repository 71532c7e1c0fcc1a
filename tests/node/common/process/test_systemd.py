"""What a service manager hears over a real socket of its own: started, alive, ending."""

import os
import socket
from collections.abc import Iterator
from pathlib import Path

import pytest
import trio
from trio.testing import MockClock

from node.common.process.systemd import START_SECONDS, TELL_SECONDS, Report, ServiceManager
from tests.patience import PATIENCE_SECONDS

FOLLOWS = Report(follows=True, works=True, text="height 7 of 7")
WAITS = Report(follows=False, works=True, text="catching up")
STUCK = Report(follows=True, works=False, text="height 7 of 7")


class Ear:
    """The manager's end of the socket."""

    def __init__(self, path: str) -> None:
        self.address = path
        self.socket = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        self.socket.bind("\0" + path[1:] if path.startswith("@") else path)
        self.socket.setblocking(False)

    def environ(self, **more: str) -> dict[str, str]:
        return {"NOTIFY_SOCKET": self.address, **more}

    def heard(self) -> list[list[str]]:
        messages = []
        while True:
            try:
                messages.append(self.socket.recv(65_536).decode().split("\n"))
            except BlockingIOError:
                return messages


@pytest.fixture(params=["path", "abstract"])
def ear(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Ear]:
    ear = Ear(str(tmp_path / "notify") if request.param == "path" else f"@coopd-test-{os.getpid()}")
    yield ear
    ear.socket.close()


async def listen(ear: Ear, report: Report, seconds: float, **environ: str) -> list[list[str]]:
    """Return what the manager hears for a while; it reads on the way, since a socket holds ten messages."""
    messages: list[list[str]] = []

    def look() -> Report:
        messages.extend(ear.heard())
        return report

    with trio.move_on_after(seconds):
        await ServiceManager(ear.environ(**environ)).report_periodically(look)
    return messages + ear.heard()


async def test_who_follows_has_started(ear: Ear, autojump_clock: MockClock) -> None:
    heard = await listen(ear, FOLLOWS, TELL_SECONDS * 1.5)
    assert heard == [["STATUS=height 7 of 7", "READY=1", "WATCHDOG=1"]] * 2


async def test_who_waits_for_others_has_started_after_a_while(ear: Ear, autojump_clock: MockClock) -> None:
    *before, last = await listen(ear, WAITS, START_SECONDS + 0.5)
    assert len(before) == START_SECONDS and not any("READY=1" in message for message in before)
    assert last == ["STATUS=catching up", "READY=1", "WATCHDOG=1"]


async def test_a_watchdog_hears_more_often_and_nothing_of_who_is_stuck(
    ear: Ear, autojump_clock: MockClock
) -> None:
    watched = {"WATCHDOG_USEC": "8000000", "WATCHDOG_PID": str(os.getpid())}
    first, *beats = await listen(ear, FOLLOWS, 7, **watched)
    assert first == ["WATCHDOG_USEC=8000000"] and len(beats) == 4
    heard = await listen(ear, STUCK, 7, **watched)
    assert heard and not any("WATCHDOG=1" in message for message in heard)


def test_a_watchdog_waits_longer_for_who_rebuilds_its_database(ear: Ear) -> None:
    ServiceManager(ear.environ(WATCHDOG_USEC="8000000")).on_rebuilding()
    ServiceManager(ear.environ(WATCHDOG_USEC="8000000", WATCHDOG_PID="1")).on_rebuilding()
    ServiceManager(ear.environ()).on_stopping()
    rebuilding, of_another, stopping = ear.heard()
    assert "WATCHDOG_USEC=3600000000" in rebuilding and len(of_another) == 1 and "STOPPING=1" in stopping


async def test_who_is_not_there_or_does_not_read_holds_nobody_up(tmp_path: Path) -> None:
    with trio.fail_after(PATIENCE_SECONDS):
        await ServiceManager({}).report_periodically(lambda: FOLLOWS)
    manager = ServiceManager({"NOTIFY_SOCKET": str(tmp_path / "nobody")})
    manager.on_stopping()
    deaf = Ear(str(tmp_path / "deaf"))
    for _ in range(10_000):
        ServiceManager(deaf.environ()).on_stopping()
    assert 0 < len(deaf.heard()) < 10_000
    deaf.socket.close()
