"""Three real nodes, a notifier in a process that is killed, and a real mail server."""

import json
import re
import shlex
import subprocess
import sys
import threading
from collections import Counter
from collections.abc import Iterable, Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import NamedTuple

import pytest

from node.backoffice.founding.programs import call
from node.backoffice.notifier.database import open_notice_book
from node.client.rpc import RpcClient
from node.devtools.localnet.cluster import LocalNet
from node.devtools.localnet.demo_coop import BOARD, NAMES, TREASURERS
from node.devtools.localnet.demo_genesis import demo_address
from protocol.contracts.ledger.accounts import FROZEN_IN
from protocol.contracts.ledger.chart import Chart
from tests.cluster.real_cluster import coopd, own_port, run, wait_equal, wait_served, wait_until
from tests.demo_versions import add_founding_calls, list_demo_versions
from tests.node.backoffice.notifier.receivers import Mailbox, serve_mail
from tests.patience import PATIENCE_SECONDS
from tests.web.village import FOUNDED_MS, at

pytestmark = [pytest.mark.cluster, pytest.mark.slow]


@pytest.fixture
def net(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[LocalNet]:
    frozen = call("ledger.freeze", (demo_address("tao"), Chart.FREE_BALANCE, 1, 0), FROZEN_IN)
    add_founding_calls(monkeypatch, frozen)
    versions = list_demo_versions(has_controls=False)
    made = LocalNet.create(
        tmp_path / "ln", base_port=own_port(), scenario="village", founded_ms=FOUNDED_MS, versions=versions
    )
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


def advance(net: LocalNet, span: str) -> None:
    coopd("localnet", "advance", span, "--steps", "2", home=net.home)
    wait_served(net.state.nodes[0], wait_equal(net)[0].height)


def write_settings(home: Path, box: Mailbox, more: str = "") -> None:
    server = f'{{ host = "127.0.0.1", port = {box.port}, from = "c@mail.test" }}'
    (home / "notify.toml").write_text(f"mail = {server}\n{more}")


def list_files_with(net: LocalNet, text: bytes) -> list[Path]:
    """Search blocks, state, logs and all else but the operator's own settings."""
    files = [path for path in net.home.rglob("*") if path.is_file() and path.name != "notify.toml"]
    return [path for path in files if text in path.read_bytes()]


class Told(NamedTuple):
    """Who gets a letter, and a pattern for its line in each language.

    Args:
        recurs: by the day, the week, or each notice of a late loan; else it comes as often as `ROWS` has it.
    """

    who: str
    en: str
    zh: str
    recurs: bool = False


AT_THE_LIMIT = "ada: shares buy 106"
"""Shares are then 60,600.00 of 303,000.00: a fifth."""
ONE_UNIT_BEYOND = ["ada: cash out till 0.01 slip-1", "till: cash confirm 1"]
LIMIT = Told("dan", r"E7 .* 20.00 %, too high", "E7.*20.00%.*偏高", recurs=True)
PAYMENT = Told("fay", "Payment 1 .* is awaiting", "1 号付款.*等您审批", recurs=True)
PENDING = Told("fay", "Board resolution 1 is awaiting", "1 号理事会决议等您审批", recurs=True)
FINDING = Told("fay", "Answer finding 1", "答复 1 号审计问题", recurs=True)
APPLICATION = Told("ivo", "Loan 1 is awaiting", "1 号贷款等您审批", recurs=True)
VOTE = Told("bo", 'Vote on "Roof"', "“Roof”等您投票")
QUORUM = Told("bo", 'Quorum not reached for "Roof"', "“Roof”的投票人数还不够")
OWED = Told("ada", "Loan 2: .* due since", "2 号贷款：应还", recurs=True)
PAID = ("surplus of 2060 has been paid", "2060 年的盈余已经发放")
OFFICE = ("role supervisors of member 19 ends", "19 号社员的职务（supervisors）")
PLAN = 'year = 2060\n[[line]]\nname = "Dividend"\npoints = "shares 1, month end"\npool = "50.00"\n'

ROWS = (
    (ONE_UNIT_BEYOND, [LIMIT]),
    (
        [
            "eve: treasury request 1 bo 5",
            "dan: multisig propose board 'registry.pause assets transfer 1d'",
            "ada: audit raise 'My slip is missing'",
            "lin: loan apply 1 600 12 480000 shed",
        ],
        [PAYMENT, PENDING, FINDING, APPLICATION],
    ),
    (["dan: recover start cy other"], [Told("cy", "Another key takes over", "改用新密钥")]),
    (
        ["cy: recover stop", "jun: key rotate fresh"],
        [Told("jun", "keys of this account were changed", "密钥已经更换")],
    ),
    (
        [
            *("bo: savings open 1 500", "bo: savings open 3 1000", "ada: savings open 1 300"),
            *("ada: loan apply 2 600 12 480000 shed", "bo: loan guarantee 2 1 300"),
            *("ada: loan decide 2", "ada: loan accept 2"),
            *("cy: savings open 2 500", "cy: savings notice 4 200"),
            "ada: propose budget Roof 'treasury.transfer 1 2 200'",
            "coopd: localnet advance 25h --steps 1",
        ],
        [VOTE, PAYMENT, PENDING, FINDING, APPLICATION],
    ),
    (
        ["ada: vote 1 yes", "coopd: localnet advance 100h --steps 1"],
        [QUORUM],
    ),
    (["coopd: localnet advance 24h --steps 1"], [VOTE]),
    (
        [
            "dan: treasury request 1 tao 1001",
            *(f"{who}: treasury approve 2" for who in TREASURERS),
            "cy: order create bo 60000 +1h",
            "coopd: localnet advance 5d",
        ],
        [
            Told("ops", "treasury payment 2, is quarantined", "号定时任务（2 号付款）因出错停用"),
            Told("cy", "Standing order .* has failed", "自动转账因出错停用"),
        ],
    ),
    (
        ["coopd: localnet kill n3"],
        [Told("ops", "node of n3 is unreachable", "连不上 n3 的节点", recurs=True)],
    ),
    (
        ["coopd: localnet restart n3", "coopd: localnet advance 2060-08-07T12:00 --steps 1"],
        [Told("cy", "the amount you gave notice for is available", "通知的钱.*起可取")],
    ),
    (
        ["ada: savings deposit 3 ALL", "coopd: localnet advance 2060-08-12T12:00 --steps 1"],
        [Told("ada", "Loan 2: next instalment .* on 2060-08-15", "2 号贷款：下一期.*2060年8月15日")],
    ),
    (["coopd: localnet advance 2060-08-15T12:00 --steps 1"], [OWED]),
    (
        ["coopd: localnet advance 2060-08-16T12:00"],
        [OWED, Told("bo", "which you guarantee, is overdue", "您担保的 2 号贷款", recurs=True)],
    ),
    (
        [
            "coopd: localnet advance 2061-01-10T08:00 --steps 1",
            "coopd: --yes year close 2060 --as dan",
            "coopd: --yes year plan plan.toml --as dan",
            "bo: year propose 1",
            "coopd: localnet advance 25h --steps 1",
            *(f"{who}: vote 2 yes" for who in NAMES[:5]),
            "coopd: localnet advance 2061-01-20T12:00 --steps 4",
        ],
        [
            Told("bo", *PAID),
            Told("tao", *PAID),
            Told("tao", "of the surplus is waiting for you to collect", "盈余等您领取"),
        ],
    ),
    (["coopd: localnet advance 2061-07-08T12:00 --steps 1"], [Told("bo", "the term ends", "定期于.*到期")]),
    (["coopd: localnet advance 2061-12-20T12:00 --steps 1"], [Told("sol", *OFFICE), Told("dan", *OFFICE)]),
)
"""Who types what, and who is then told what. The balance of Tao takes nothing."""


def type_step(net: LocalNet, step: str) -> None:
    who, _, line = step.partition(": ")
    if line.endswith(" ALL"):  # Set-off would otherwise pay a loan from the current account.
        with closing(RpcClient(net.state.nodes[0].url)) as client:
            found = client.call("assets_balance", address=at(who), asset=1)["value"]
        line = line.replace("ALL", f"{int(found['posted']) / 100:.2f}")
    if who != "coopd":
        type_as(net, who, *shlex.split(line))
        return
    coopd(*shlex.split(line), home=net.home)
    if " kill " not in line:
        wait_served(net.state.nodes[0], wait_equal(LocalNet.open(net.home))[0].height)


@contextmanager
def run_notifier(home: Path) -> Iterator[None]:
    """Run a notifier, and kill it."""
    with (home / "notify.log").open("ab") as log:
        command = [sys.executable, "-m", "node", "--home", str(home), "notify"]
        notifier = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
    try:
        yield
    finally:
        notifier.kill()
        notifier.wait()


def subscribe(net: LocalNet, language: str, names: Iterable[str]) -> None:
    wait_until(lambda: type_as(net, "ada", "notify", "show", check=False).returncode == 0, "a notifier")
    for who in names:
        type_as(net, who, "--lang", language, "notify", "on", "mail", f"{who}@members.test", "--detail")


@pytest.mark.parametrize("language", ["en", "zh"])
def test_each_matter_comes_once_though_the_notifier_is_killed_after_each(
    net: LocalNet, language: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    home, every = Path(net.state.nodes[0].home), Counter(one for _, told in ROWS for one in told)

    def count(one: Told, first: int = 0) -> int:
        mails = [mail for mail in box.mails[first:] if mail["To"] == f"{one.who}@members.test"]
        return sum(len(re.findall(getattr(one, language), mail.get_content())) for mail in mails)

    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("COOP_HOME", str(net.member_home))
    Path("plan.toml").write_text(PLAN)
    advance(net, "2060-07-15T08:00")
    for name in ("other", "fresh"):
        type_as(net, "ada", "key", "new", name, "--plain")
    type_step(net, AT_THE_LIMIT)
    with serve_mail() as box:
        # The clock of the chain leaps, so a minute of it says nothing.
        more = f'letters_a_minute = 6000\noperator = "ops@members.test"\nlanguage = "{language}"'
        write_settings(home, box, more)
        with run_notifier(home):
            subscribe(net, language, sorted({one.who for one in every} - {"ops"}))
            wait_until(lambda: count(Told("dan", "E8", "E8")) > 0, "the limits that were crossed before")
        for steps, told in ROWS:
            first = len(box.mails)
            with run_notifier(home):
                for step in steps:
                    type_step(net, step)
                for one in told:
                    wait_until(lambda one=one, first=first: count(one, first) > 0, f"a mail: {one}")
            coopd("notify", "--once", home=home)
            assert {one: count(one, first) for one in told} == dict.fromkeys(told, 1)
    once = {one: times for one, times in every.items() if not one.recurs}
    assert {one: count(one) for one in once} == once
    others = [LIMIT._replace(who="ada"), PAYMENT._replace(who="bo"), QUORUM._replace(who="ada")]
    assert not any(map(count, others))
    assert not list_files_with(net, b"members.test")


def test_with_default_settings_each_of_the_board_hears_once_of_a_limit_crossed_by_one_unit(
    net: LocalNet,
) -> None:
    home = Path(net.state.nodes[0].home)

    def list_told(name: str) -> list[str]:
        return sorted(mail["To"].partition("@")[0] for mail in box.mails if name in mail.get_content())

    type_step(net, AT_THE_LIMIT)
    with serve_mail() as box:
        write_settings(home, box)
        with run_notifier(home):
            subscribe(net, "en", BOARD)
            wait_until(lambda: len(list_told("E8")) >= len(BOARD), "the limits that were crossed before")
            assert not list_told("E7")
            for step in ONE_UNIT_BEYOND:
                type_step(net, step)
            wait_until(lambda: len(list_told("E7")) >= len(BOARD), "the warning")
        advance(net, "2m")
        coopd("notify", "--once", home=home)
    assert list_told("E7") == sorted(BOARD)


def test_a_killed_notifier_repeats_nothing_and_no_file_has_an_address(net: LocalNet) -> None:
    home, has_mail, is_killed = Path(net.state.nodes[0].home), threading.Event(), threading.Event()

    def count(what: str) -> int:
        return sum(what in mail.get_content() for mail in box.mails)

    with serve_mail() as box:
        write_settings(home, box)
        box.on_mail = lambda: (has_mail.set(), is_killed.wait(PATIENCE_SECONDS))
        try:
            with run_notifier(home):
                type_as(net, "eve", "treasury", "request", "1", "bo", "5")
                subscribe(net, "en", ["fay"])
                assert has_mail.wait(PATIENCE_SECONDS)
        finally:
            is_killed.set()
        with run_notifier(home):
            type_as(net, "eve", "treasury", "request", "1", "bo", "6")
            wait_until(lambda: count("Payment 2") > 0, "the second payment is told")
        stages = [name for name, *_ in read_letters(home) if name.startswith("payment 1")]
        assert count("Payment 1") == len(stages), "once a day"
    assert json.loads(coopd("notify", "status", "--json", home=home, check=False).stdout)["unsure"] > 0
    assert not list_files_with(net, b"members.test")


def read_letters(home: Path) -> list[tuple[str]]:
    with open_notice_book(home / "notify", is_copy=True) as book:
        return book.db.execute("SELECT name FROM matters WHERE state != 'waiting'").fetchall()
