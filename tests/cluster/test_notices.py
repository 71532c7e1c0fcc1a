"""Three real nodes, a notifier in a process that is killed, a real mail server, and a secret ballot."""

import json
import subprocess
import sys
import threading
from collections.abc import Iterator
from pathlib import Path

import pytest

from node.localnet.cluster import LocalNet
from node.notify.notice_book import open_notice_book
from tests.cluster.real_cluster import coop, coopd, own_port, wait_equal, wait_served, wait_until
from tests.node.cli.member.test_secret_voting import make_secret
from tests.node.notify.receivers import serve_mail
from tests.patience import PATIENCE_SECONDS

pytestmark = [pytest.mark.cluster, pytest.mark.slow]


@pytest.fixture
def net(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[LocalNet]:
    make_secret(monkeypatch)
    made = LocalNet.create(tmp_path / "ln", base_port=own_port(), scenario="village")
    try:
        for node in made.state.nodes:
            coopd("localnet", "restart", node.name, home=made.home)
        made = LocalNet.open(made.home)
        for node in made.state.nodes:
            wait_served(node, 1)
        yield made
    finally:
        LocalNet.open(made.home).stop()


def type_as(net: LocalNet, name: str, *words: str, check: bool = True) -> subprocess.CompletedProcess[str]:
    return coop(
        "--as", name, "--yes", "--rpc", net.state.nodes[0].url, *words, home=net.member_home, check=check
    )


def test_a_killed_notifier_repeats_nothing_and_no_file_has_an_address(net: LocalNet) -> None:
    home, has_mail, is_killed = Path(net.state.nodes[0].home), threading.Event(), threading.Event()

    def start() -> subprocess.Popen[bytes]:
        with (home / "notify.log").open("ab") as log:
            command = [sys.executable, "-m", "node", "--home", str(home), "notify"]
            return subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def count(what: str) -> int:
        return sum(what in mail.get_content() for mail in box.mails)

    with serve_mail() as box:
        (home / "notify.toml").write_text(
            f'mail = {{ host = "127.0.0.1", port = {box.port}, from = "c@mail.test" }}'
        )
        box.on_mail = lambda: (has_mail.set(), is_killed.wait(PATIENCE_SECONDS))
        notifier = start()
        try:
            subscribe = ("notify", "on", "mail", "fay@members.test", "--detail")
            type_as(net, "eve", "treasury", "request", "1", "bo", "5")
            wait_until(
                lambda: type_as(net, "fay", *subscribe, check=False).returncode == 0, "the notifier runs"
            )
            assert has_mail.wait(PATIENCE_SECONDS)
            notifier.kill()
            notifier.wait()
            is_killed.set()
            notifier = start()
            type_as(net, "eve", "treasury", "request", "1", "bo", "6")
            wait_until(lambda: count("Payment 2") > 0, "the second payment is told")
        finally:
            is_killed.set()
            notifier.kill()
            notifier.wait()
        stages = [name for name, *_ in read_letters(home) if name.startswith("payment 1")]
        assert count("Payment 1") == len(stages), "once a day"
    assert json.loads(coopd("notify", "status", "--json", home=home, check=False).stdout)["unsure"] > 0
    assert not [
        path for path in net.home.rglob("*") if path.is_file() and b"members.test" in path.read_bytes()
    ]


def read_letters(home: Path) -> list[tuple[str]]:
    with open_notice_book(home / "notify", is_copy=True) as book:
        return book.db.execute("SELECT name FROM matters WHERE state != 'waiting'").fetchall()


def test_a_node_keeps_a_secret_ballot_over_a_kill_and_casts_it(net: LocalNet) -> None:
    def advance(span: str) -> None:
        coopd("localnet", "advance", span, home=net.home)
        wait_served(net.state.nodes[0], wait_equal(net)[0].height)

    def count() -> dict[str, object]:
        return json.loads(type_as(net, "ada", "--json", "vote", "count", "1").stdout)

    type_as(net, "ada", "call-election", "Auditor", "auditor")
    type_as(net, "bo", "vote", "stand", "1")
    type_as(net, "eve", "vote", "clerk", "1")
    advance("7d")
    type_as(net, "ada", "vote", "secret", "1", "bo")
    type_as(net, "eve", "vote", "clerk", "1")
    type_as(net, "ada", "vote", "secret", "1")
    first = net.state.nodes[0]
    (file,) = (Path(first.home) / "ballots").iterdir()
    coopd("localnet", "kill", first.name, home=net.home)
    coopd("localnet", "restart", first.name, home=net.home)
    net = LocalNet.open(net.home)
    advance("6d")
    advance("1h")
    wait_until(lambda: not file.exists(), "the ballot is cast")
    assert count() == {"askers": 1, "ballots": 1, "elected": [2], "hasOwn": True, "isSound": True}
    token = file.name.partition("-")[2][:16]
    logs = list(net.home.rglob("*.log"))
    assert logs and not any(token in log.read_text() for log in logs)
