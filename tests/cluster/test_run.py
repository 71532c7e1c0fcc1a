"""`coopd run` as an operator has it: killed, told to read its settings again, ended with its terminal."""

import json
import os
import pty
import re
import signal
import socket
import subprocess
import urllib.error
import urllib.request
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest

from node.cli.operator.prometheus import make_scrape, read_rules
from node.common.config import CONFIG_FILE, Config, Peer, load, render
from node.common.ipc.messages import Admin
from node.common.ipc.request import send_request
from node.daemon.monitoring.dashboard import make_dashboard
from protocol.crypto import SecretKey, public_key_of
from protocol.errors import Rejected
from tests.cluster.real_cluster import coopd, own_port, wait_until
from tests.cluster.running_node import RunningNode
from tests.system_tools import find_tool

pytestmark = pytest.mark.cluster


@pytest.fixture
def node(tmp_path: Path) -> Iterator[RunningNode]:
    node = RunningNode(tmp_path / "ln", own_port())
    yield node
    node.end()


def is_gone(pid: int) -> bool:
    """Return whether a process that is no child of ours has ended; who waits to be reaped has."""
    try:
        return Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2].startswith("Z")
    except OSError:
        return True


def test_a_killed_node_takes_its_gateway_along_and_the_next_one_has_its_port(node: RunningNode) -> None:
    node.start()
    forked = node.wait_for("gateway_started")["pid"]
    os.kill(forked, signal.SIGKILL)
    wait_until(lambda: len(node.events("gateway_started")) == 2, "another gateway")
    started_anew = node.events("gateway_started")[1]["pid"]
    node.wait_ready()
    node.kill()
    wait_until(lambda: is_gone(started_anew), "the end of the gateway that was started anew")
    node.start()
    forked = node.wait_for("gateway_started")["pid"]
    node.wait_ready()
    node.kill()
    wait_until(lambda: is_gone(forked), "the end of the gateway that was forked")


def test_a_node_tells_its_manager_how_it_is_and_reads_its_settings_again(
    node: RunningNode, tmp_path: Path
) -> None:
    ear = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
    ear.bind(str(tmp_path / "notify"))
    ear.settimeout(60)
    node.start(NOTIFY_SOCKET=str(tmp_path / "notify"), WATCHDOG_USEC="2000000")
    messages = []
    while not messages or "READY=1" not in messages[-1]:
        messages.append(ear.recv(4_096).decode().split("\n"))
    assert "WATCHDOG=1" in messages[-1] and any(line.startswith("STATUS=height") for line in messages[-1])
    ear.close()
    node.wait_for("gateway_started")

    config = load(node.home, environ={})
    stranger = Peer("salt", public_key_of(SecretKey(b"\7" * 32)), "127.0.0.1", 9)
    write(node, replace(config, peers=(stranger,), log_level="debug", past_blocks=200))
    node.process.send_signal(signal.SIGHUP)
    read = node.wait_for("settings.read")
    assert read["taken"] == ["log_level", "peers"] and read["need_restart"] == ["past_blocks"]
    wait_until(lambda: "debug" in {line["level"] for line in node.events()}, "a line of the new level")
    wait_until(lambda: len(node.events("gateway_started")) == 2, "a gateway with the new level")
    assert not node.events("gateway.ended")
    assert node.status()["peers_known"] == 1

    coopd("peers", "remove", "salt", home=node.home)
    assert node.status()["peers_known"] == 0

    (node.home / CONFIG_FILE).write_text("log_level = 'loud'")
    node.process.send_signal(signal.SIGHUP)
    assert "loud" in node.wait_for("settings.refused")["why"]
    with pytest.raises(Rejected, match="loud"):
        send_request(config.socket_path, Admin("reload"))
    node.end()
    assert node.process.returncode == 0 and node.events("node.stopped")


def write(node: RunningNode, config: Config) -> None:
    (node.home / CONFIG_FILE).write_text(render(config), encoding="utf-8")


def test_a_closed_terminal_ends_node_and_gateway_in_order(node: RunningNode) -> None:
    ours, theirs = pty.openpty()
    node.start(terminal=theirs)
    os.close(theirs)
    gateway = node.wait_for("gateway_started")["pid"]
    node.wait_for("node.started")
    os.close(ours)
    assert node.process.wait(60) == 0
    assert is_gone(gateway) and node.events("node.stopped")


def test_prometheus_reads_the_node_and_calls_when_it_is_gone(tmp_path: Path) -> None:
    program = find_tool("prometheus", "prometheus")
    port = own_port()
    node = RunningNode(tmp_path / "ln", port, metrics_port=port + 90)
    node.start()
    (tmp_path / "coopd.rules.yml").write_text(read_rules())
    scrape = make_scrape(load(node.home, environ={})).replace("/etc/prometheus/", "")
    often = "global: {scrape_interval: 1s, scrape_timeout: 1s, evaluation_interval: 1s}\n"
    (tmp_path / "prometheus.yml").write_text(often + scrape)
    url = f"http://127.0.0.1:{port + 91}"
    command = [program, "--config.file=prometheus.yml", f"--web.listen-address={url.removeprefix('http://')}"]
    with (tmp_path / "prometheus.log").open("wb") as log:
        prometheus = subprocess.Popen(command, cwd=tmp_path, stderr=log)
    try:
        wait_until(lambda: "n1" in fetch(f"{url}/api/v1/query?query=coopd_height"), "a first sample")
        node.wait_ready()
        coopd("params", "ls", home=node.home)
        served = set(re.findall(r"^coopd_\w+", fetch(f"http://127.0.0.1:{port + 90}/metrics"), re.MULTILINE))
        asked = set(re.findall(r"coopd_\w+", read_rules() + json.dumps(make_dashboard())))
        assert asked - served <= SERVED_LATER
        node.end()
        wait_until(lambda: "CoopdUnreachable" in fetch(f"{url}/api/v1/alerts"), "an alert that waits")
    finally:
        node.end()
        prometheus.terminate()
        prometheus.wait(60)


SERVED_LATER = {"coopd_backup_age_seconds", "coopd_snapshot_age_seconds", "coopd_limit_crossed_since_seconds"}
"""What a node serves only once it has made a backup or a snapshot, or its co-op is 90 days old."""


def fetch(url: str) -> str:
    """Return what an address answers; nothing while nobody is there."""
    try:
        with urllib.request.urlopen(url, timeout=5) as answer:
            return bytes(answer.read()).decode()
    except (urllib.error.URLError, ConnectionError, TimeoutError):
        return ""
