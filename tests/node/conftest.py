"""What the tests of the node share: the day on which they run, logged events, and a co-op in this process."""

import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any, Final

import pytest
import structlog
from structlog.testing import capture_logs

from tests.node.cli.member.founded_shell import StoredCoop, Town, found, open_town
from tests.node.cli.member.member_shell import Village, open_village

NOON_NS: Final = 1_768_449_600 * 10**9
"""2026-01-15 12:00 where the demo co-operative is."""
_AHEAD_NS: Final = NOON_NS - time.time_ns()


@pytest.fixture(scope="module", autouse=True)
def same_day() -> Iterator[None]:
    """Let each run begin at noon of one day, whenever it is made: what is due at midnight decides no test."""
    machine_ns = time.time_ns
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(time, "time_ns", lambda: machine_ns() + _AHEAD_NS)
        patch.setattr(time, "time", lambda: (machine_ns() + _AHEAD_NS) / 10**9)
        yield


@pytest.fixture
def logged() -> Iterator[list[Any]]:
    """Yield the events logged from now on, oldest first; how the log was set up is put back."""
    before = structlog.get_config()
    structlog.reset_defaults()
    with capture_logs() as events:
        yield events
    structlog.configure(**before)


@pytest.fixture
def typed(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Village]:
    """At a gateway that shows rows to their member alone, as real ones do."""
    yield from open_village(tmp_path, monkeypatch, is_private=True)


@pytest.fixture
def typed_at_node(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Village]:
    """At a gateway that shows everything."""
    yield from open_village(tmp_path, monkeypatch, is_private=False)


@pytest.fixture(scope="session")
def staffed_coop(tmp_path_factory: pytest.TempPathFactory) -> StoredCoop:
    return found(tmp_path_factory.mktemp("staffed") / "store", is_staffed=True)


@pytest.fixture(scope="session")
def new_coop(tmp_path_factory: pytest.TempPathFactory) -> StoredCoop:
    return found(tmp_path_factory.mktemp("new") / "store", is_staffed=False)


@pytest.fixture
def town(staffed_coop: StoredCoop, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Town]:
    """A founded co-op with an elected board, at a gateway for which nobody has the token."""
    yield from open_town(staffed_coop, tmp_path, monkeypatch)


@pytest.fixture
def new_town(new_coop: StoredCoop, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Town]:
    """The same before its first election."""
    yield from open_town(new_coop, tmp_path, monkeypatch)
