"""Processes we started: only they are ever signalled, paused ones are told from running ones."""

import os
import signal
import socket
import subprocess
import sys
import time
from pathlib import Path

import pytest

from node.common.errors import OperationError
from node.devtools.localnet import cluster, processes
from node.devtools.localnet.cluster import PORT_MAX, PORT_STEP, LocalNet, find_ports, is_free
from node.devtools.localnet.processes import (
    Started,
    cpu_seconds,
    is_alive,
    is_paused,
    resident_bytes,
    send_signal,
    spawn,
    stop_all,
    wait_gone,
)
from tests.cluster.real_cluster import own_port, wait_until
from tests.patience import PATIENCE_SECONDS


@pytest.fixture
def sleeper(tmp_path: Path) -> Started:
    return spawn(["gateway", "--home", str(tmp_path / "nothing")], tmp_path / "log")  # waits for a store


def wait_for(condition: object) -> None:
    deadline = time.monotonic() + PATIENCE_SECONDS
    while not condition():  # type: ignore[operator]
        assert time.monotonic() < deadline
        time.sleep(0.01)


def test_a_process_is_paused_resumed_and_ended(sleeper: Started) -> None:
    assert is_alive(sleeper) and not is_paused(sleeper)
    assert send_signal(sleeper, signal.SIGSTOP)
    wait_for(lambda: is_paused(sleeper))
    assert send_signal(sleeper, signal.SIGCONT)
    wait_for(lambda: not is_paused(sleeper))
    assert cpu_seconds(sleeper) >= 0 and resident_bytes(sleeper) > 0
    stop_all([sleeper])
    assert not is_alive(sleeper) and not send_signal(sleeper, signal.SIGTERM)
    assert wait_gone([sleeper], 0)


def test_a_recycled_id_is_never_signalled() -> None:
    me = Started(os.getpid(), 1)
    assert not is_alive(me) and not send_signal(me, signal.SIGKILL)
    assert not is_alive(None) and not send_signal(None, signal.SIGKILL)


def test_a_paused_process_can_be_ended(sleeper: Started) -> None:
    send_signal(sleeper, signal.SIGSTOP)
    stop_all([sleeper], seconds=0.2)
    assert not is_alive(sleeper)


def test_a_busy_port_moves_the_whole_block() -> None:
    base = own_port()
    with socket.socket() as busy:
        busy.bind(("127.0.0.1", base + 53))
        busy.listen()
        assert not is_free(base + 53)
        moved = find_ports(base, 3)
    assert moved > base and (moved - base) % 100 == 0


def test_where_ports_can_begin() -> None:
    assert find_ports(PORT_MAX - PORT_STEP, 0) == PORT_MAX - PORT_STEP
    for wrong in (-1, 0, PORT_MAX - PORT_STEP + 1):
        with pytest.raises(OperationError) as refused:
            find_ports(wrong, 0)
        assert refused.value.slug == "localnet.ports" and str(wrong) in refused.value.why


def test_no_free_ports_at_all_is_said(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(cluster, "is_free", lambda port: False)
    with pytest.raises(OperationError) as refused:
        find_ports(23_000, 3)
    assert refused.value.slug == "localnet.ports" and "has a port in use" in refused.value.why


def test_a_cluster_is_made_once_and_found_again(tmp_path: Path) -> None:
    made = LocalNet.create(tmp_path / "ln", 2, 23_000, load_members=3)
    found = LocalNet.open(tmp_path / "ln")
    assert found.state == made.state and found.processes == []
    assert (tmp_path / "ln/n1/coopd.toml").stat().st_mode & 0o777 == 0o600
    assert found.genesis.epoch.quorum == 2 and (found.member_home / "contacts.json").exists()
    for bad, slug in (
        (lambda: LocalNet.create(tmp_path / "ln"), "localnet.exists"),
        (lambda: LocalNet.create(tmp_path / "x", 21), "localnet.nodes"),
        (lambda: LocalNet.create(tmp_path / "x", 0), "localnet.nodes"),
        (lambda: LocalNet.open(tmp_path / "y"), "localnet.missing"),
        (lambda: found.node("n9"), "localnet.no_node"),
    ):
        with pytest.raises(OperationError) as refused:
            bad()
        assert refused.value.slug == slug
    found.clean()
    assert not (tmp_path / "ln").exists()


def test_a_process_is_alive_until_its_last_thread_has_ended():
    code = (
        "import ctypes, os, threading\n"
        "threading.Thread(target=lambda: (os.read(0, 1), os._exit(0))).start()\n"
        "ctypes.CDLL(None).pthread_exit(None)"
    )
    with subprocess.Popen([sys.executable, "-c", code], stdin=subprocess.PIPE) as child:
        began = int(processes._stat(child.pid)[19])
        wait_until(lambda: processes._state(child.pid) == "Z", "the main thread to end")
        assert is_alive(Started(child.pid, began))
        child.stdin.close()
        assert wait_gone([Started(child.pid, began)], PATIENCE_SECONDS)
