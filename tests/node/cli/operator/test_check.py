"""`coopd check` before a start: each thing that keeps a node from running is found, and says what to do."""

import json
import os
import resource
import socket
import sys
import time
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest

from node.cli.operator import check_machine
from node.cli.operator.check import check
from node.cli.operator.check_machine import MEMORY_BYTES_MIN, OPEN_FILES_MIN, check_limits, find_mount
from node.cli.operator.check_public import CERTIFICATE_DAYS_MIN, check_public, judge_certificate
from node.cli.operator.finding import Level
from node.cli.session import session
from node.cli.terminal import Terminal
from node.common.config import CONFIG_FILE, CONSENSUS_KEY, Config, load, render
from node.common.failure import Failure
from node.devtools.localnet.cluster import LocalNet
from node.wallet.keyring import Keyring

FINE, WARNING, REFUSED = Level.FINE.value, Level.WARNING.value, Level.REFUSED.value


class Checked:
    """A node that does not run, beside two peers of which one answers."""

    def __init__(self, folder: Path, capsys: pytest.CaptureFixture[str]) -> None:
        net = LocalNet.create(folder / "ln", nodes=3, base_port=29_000, settings={"gateway_with_node": True})
        self.config, self.capsys = load(Path(net.state.nodes[0].home), environ={}), capsys
        self.config.token_path.write_text("token")
        self.config.token_path.chmod(0o600)
        self.peer = socket.create_server((self.config.peers[0].host, self.config.peers[0].port))

    def set(self, **settings: object) -> None:
        self.write(replace(self.config, **settings))  # type: ignore[arg-type]

    def write(self, config: Config) -> None:
        (config.home / CONFIG_FILE).write_text(render(config), encoding="utf-8")

    def look(self) -> dict[str, list[str]]:
        """Return the levels of what is found by what was looked at."""
        code = 0
        try:
            check()
        except SystemExit as end:
            code = int(str(end.code))
        answer = json.loads(self.capsys.readouterr().out)
        found: dict[str, list[str]] = {}
        for one in answer["findings"]:
            assert bool(one["why"]) is bool(one["do"]) is (one["level"] != FINE)
            found.setdefault(one["about"], []).append(one["level"])
        assert answer["ok"] is (code == 0) is not any(REFUSED in levels for levels in found.values())
        return found


@pytest.fixture
def node(
    tmp_path: Path, capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> Iterator[Checked]:
    node = Checked(tmp_path, capsys)
    monkeypatch.setattr(session, "home", node.config.home)
    monkeypatch.setattr(session, "terminal", Terminal(json=True))
    yield node
    node.peer.close()


def test_a_node_that_can_start_is_refused_nothing(node: Checked) -> None:
    found = node.look()
    for about in ("settings", "program", "record", "chain", "gateway", "ports"):
        assert found[about] == [FINE], about
    assert found["keys"] == [WARNING] and found["peers"] == [WARNING, FINE]


def test_what_is_wrong_with_the_folder_is_found(node: Checked) -> None:
    config = node.config
    config.token_path.chmod(0o644)
    config.guard_path.unlink()
    Keyring(config.keys_path).destroy(CONSENSUS_KEY)
    found = node.look()
    assert found["gateway"] == [REFUSED] and found["record"] == [WARNING] and found["keys"] == [REFUSED]
    config.genesis_path.unlink()
    node.set(passphrase_file=str(config.home / "nowhere"))
    found = node.look()
    assert found["chain"] == [REFUSED] and found["keys"] == [REFUSED]
    (config.home / CONFIG_FILE).write_text("listen_port = 0")
    assert node.look() == {"settings": [REFUSED]}
    (config.home / CONFIG_FILE).unlink()
    assert node.look() == {"settings": [REFUSED]}


def test_what_is_wrong_with_the_machine_is_found(node: Checked, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("node.store.environment.free_disk_bytes", lambda path: 1 << 30)
    monkeypatch.setattr(time, "time", lambda: 1.0)
    monkeypatch.setitem(sys.modules, "node.daemon.app", None)
    monkeypatch.setattr(os, "sysconf", lambda name: 1 << 14)
    monkeypatch.setattr(check_machine, "find_mount", lambda *_: check_machine.Mount(Path("/"), "nfs4"))
    with socket.create_server((node.config.gateway_host, node.config.gateway_port)):
        found = node.look()
    assert found["ports"] == [REFUSED] and found["program"] == [REFUSED] and found["chain"][0] == REFUSED
    assert found["disk"] == [REFUSED, WARNING] and WARNING in found["limits"]


def test_a_node_that_others_cannot_reach_is_found(node: Checked, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(check_machine, "_dial", lambda peer: "no route to it")
    stranger = replace(node.config.peers[0], host="hill.example")
    node.set(peers=(stranger,))
    found = node.look()
    assert found["ports"] == [FINE, WARNING] and found["peers"] == [WARNING]
    assert found["chain"] == [WARNING, FINE], "of one founder there is not a valid address"


@pytest.mark.parametrize(("less", "levels"), [(0, [FINE]), (1, [WARNING, WARNING, FINE])])
def test_a_small_machine_is_told_so(
    node: Checked, less: int, levels: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(os, "sysconf", {"SC_PHYS_PAGES": MEMORY_BYTES_MIN - less, "SC_PAGE_SIZE": 1}.get)
    monkeypatch.setattr(resource, "getrlimit", lambda _: (OPEN_FILES_MIN - less, 0))
    assert [found.level.value for found in check_limits(node.config)] == levels


def test_a_certificate_is_renewed_in_time() -> None:
    assert judge_certificate(CERTIFICATE_DAYS_MIN).level is Level.FINE
    assert judge_certificate(CERTIFICATE_DAYS_MIN - 1).level is Level.WARNING


def test_the_file_system_is_that_of_the_innermost_mount(tmp_path: Path) -> None:
    table = (
        "22 1 8:1 / / rw shared:1 - ext4 /dev/sda1 rw\n"
        "30 22 0:40 / /srv/co\\040op rw,relatime shared:7 master:1 - nfs4 box:/x rw\n"
        "31 22 0:41 / /srv/co rw - xfs /dev/sdb rw\n"
        "32 30 0:42 / /srv/co\\040op/n1 rw - ext4 /dev/sdc rw\n"
    )
    kinds = {"/srv/co op/n2": "nfs4", "/srv/co op/n1/store": "ext4", "/srv/co/x": "xfs", "/srv/coop": "ext4"}
    assert {path: find_mount(Path(path), table).kind for path in kinds} == kinds


@pytest.mark.parametrize(
    "url", ["ftp://a.example", "https://", "https://a.example:x", "https://a.example/books"]
)
def test_what_is_no_public_address_is_asked_nothing(url: str, tmp_path: Path) -> None:
    with pytest.raises(Failure) as refused:
        check_public(url, tmp_path)
    assert refused.value.label == "cli.usage"
