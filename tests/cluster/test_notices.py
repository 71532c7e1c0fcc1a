"""Three real nodes, a notifier in a process that is killed, a real mail server, and a secret ballot."""

import json
import re
import shlex
import subprocess
import sys
import threading
from collections.abc import Iterator
from pathlib import Path

import pytest

from node.localnet.cluster import LocalNet
from node.notify.notice_book import open_notice_book
from tests.cluster.real_cluster import coopd, own_port, run, wait_equal, wait_served, wait_until
from tests.node.cli.member.test_secret_voting import make_secret
from tests.node.notify.receivers import serve_mail
from tests.patience import PATIENCE_SECONDS
from tests.web.village import FOUNDED_MS

pytestmark = [pytest.mark.cluster, pytest.mark.slow]


@pytest.fixture
def net(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[LocalNet]:
    make_secret(monkeypatch)
    made = LocalNet.create(tmp_path / "ln", base_port=own_port(), scenario="village", founded_ms=FOUNDED_MS)
    try:
        coopd("localnet", "up", "--detach", home=made.home)
        made = LocalNet.open(made.home)
        for node in made.state.nodes:
            wait_served(node, 1)
        yield made
    finally:
        LocalNet.open(made.home).stop()


def type_as(net: LocalNet, name: str, *words: str, check: bool = True) -> subprocess.CompletedProcess[str]:
    options = ("--home", str(net.member_home), "--as", name, "--yes", "--rpc", net.state.nodes[0].url)
    return run("node.cli.coop", *options, *words, check=check)


def start_notifier(home: Path) -> subprocess.Popen[bytes]:
    with (home / "notify.log").open("ab") as log:
        command = [sys.executable, "-m", "node", "--home", str(home), "notify"]
        return subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log)


def advance(net: LocalNet, span: str) -> None:
    coopd("localnet", "advance", span, "--steps", "2", home=net.home)
    wait_served(net.state.nodes[0], wait_equal(net)[0].height)


ROWS = (
    (
        ["ada: cash out till 0.01 slip-1", "till: cash confirm 1"],
        [("dan", "E7 .* 20.00 %, too high"), ("fay", "E7.*20.00%.*偏高")],
    ),
    (
        [
            "eve: treasury request 1 bo 5",
            "dan: multisig propose board 'registry.pause assets transfer 1d'",
            "ada: audit raise 'My slip is missing'",
            "dan: recover start cy other",
            "bo: savings open 3 1000",
            "ada: savings open 1 300",
            "ada: loan apply 1 600 12 480000 shed",
            "ada: loan accept 1",
        ],
        [("fay", "1 号付款"), ("fay", "待签事项 1 "), ("fay", "答复 1 号审计问题"), ("cy", "Another key")],
    ),
    (["ada: propose budget Roof 'treasury.transfer 1 2 200'", "25h"], [("bo", "Roof.*等您投票")]),
    (["ada: vote 1 yes", "100h"], [("bo", "Roof.*还差")]),
    (["2060-08-13T12:00"], [("ada", "next instalment")]),
    (["2060-08-15T12:00"], [("ada", "CNY due since")]),
    (["2061-07-10T12:00"], [("bo", "定期于.*到期")]),
    (["2061-12-20T12:00"], [("dan", "office board of member 4 ends"), ("fay", "6 号社员的职务（board）")]),
)
"""Who types what, or how time passes; and who is then told what. Bo and Fay read Chinese."""


def test_each_matter_comes_once_though_the_notifier_is_killed_after_each(net: LocalNet) -> None:
    home = Path(net.state.nodes[0].home)

    def count(who: str, pattern: str) -> int:
        mails = [mail for mail in box.mails if mail["To"].startswith(who)]
        return sum(len(re.findall(pattern, mail.get_content())) for mail in mails)

    advance(net, "2060-07-15T08:00")
    type_as(net, "ada", "key", "new", "other", "--plain")
    type_as(net, "ada", "shares", "buy", "106")  # 60,600.00 of 303,000.00: a fifth, which is the limit
    with serve_mail() as box:
        server = f'{{ host = "127.0.0.1", port = {box.port}, from = "c@mail.test" }}'
        (home / "notify.toml").write_text(f"mail = {server}\nletters_a_minute = 6000")
        notifier = start_notifier(home)
        try:
            wait_until(lambda: type_as(net, "ada", "notify", "show", check=False).returncode == 0, "it runs")
            for who, language in (("ada", "en"), ("bo", "zh"), ("cy", "en"), ("dan", "en"), ("fay", "zh")):
                type_as(
                    net, who, "--lang", language, "notify", "on", "mail", f"{who}@members.test", "--detail"
                )
            wait_until(
                lambda: count("dan", "E8") and count("fay", "E8"), "the limits that were crossed before"
            )
            assert not count("dan", "E7")
            for steps, told in ROWS:
                for who, _, line in (step.rpartition(": ") for step in steps):
                    type_as(net, who, *shlex.split(line)) if who else advance(net, line)
                wait_until(lambda told=told: all(count(*one) for one in told), f"mail after {steps}")
                notifier.kill()
                notifier.wait()
                coopd("notify", "--once", home=home)
                assert [count(*one) for one in told] == [1] * len(told), steps
                notifier = start_notifier(home)
        finally:
            notifier.kill()
            notifier.wait()
    assert not count("ada", "E7") and not count("ada", "Quorum missing")


def test_a_killed_notifier_repeats_nothing_and_no_file_has_an_address(net: LocalNet) -> None:
    home, has_mail, is_killed = Path(net.state.nodes[0].home), threading.Event(), threading.Event()

    def count(what: str) -> int:
        return sum(what in mail.get_content() for mail in box.mails)

    with serve_mail() as box:
        (home / "notify.toml").write_text(
            f'mail = {{ host = "127.0.0.1", port = {box.port}, from = "c@mail.test" }}'
        )
        box.on_mail = lambda: (has_mail.set(), is_killed.wait(PATIENCE_SECONDS))
        notifier = start_notifier(home)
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
            notifier = start_notifier(home)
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
    def count() -> dict[str, object]:
        return json.loads(type_as(net, "ada", "--json", "vote", "count", "1").stdout)

    type_as(net, "ada", "call-election", "Auditor", "auditor")
    type_as(net, "bo", "vote", "stand", "1")
    type_as(net, "eve", "vote", "clerk", "1")
    advance(net, "7d")
    type_as(net, "ada", "vote", "secret", "1", "bo")
    type_as(net, "eve", "vote", "clerk", "1")
    type_as(net, "ada", "vote", "secret", "1")
    first = net.state.nodes[0]
    (file,) = (Path(first.home) / "ballots").iterdir()
    coopd("localnet", "kill", first.name, home=net.home)
    coopd("localnet", "restart", first.name, home=net.home)
    net = LocalNet.open(net.home)
    advance(net, "6d")
    advance(net, "1h")
    wait_until(lambda: not file.exists(), "the ballot is cast")
    assert count() == {"askers": 1, "ballots": 1, "elected": [2], "hasOwn": True, "isSound": True}
    token = file.name.partition("-")[2][:16]
    logs = list(net.home.rglob("*.log"))
    assert logs and not any(token in log.read_text() for log in logs)
