"""One person founds a co-op at a terminal; then members join, pay, save and borrow, and the board decides."""

import json
import re
import signal
import stat
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from pathlib import Path

import pytest

from node.client.rpc import RpcClient
from node.common.config import load
from node.common.errors import OperationError
from node.common.failure import Failure
from node.common.ipc.messages import AskStatus, Status
from node.common.ipc.request import send_request
from node.wallet.keyring import Keyring
from tests.cluster.real_cluster import coop, coopd, own_port, run
from tests.cluster.typist import Typist
from tests.node.cli.member.member_shell import type_command

pytestmark = pytest.mark.cluster

PASSPHRASE = "wind over water"
START_SECONDS = 300.0
"""How long a node may take to start before the test gives up; nothing passes or fails by speed."""


def read_status(home: Path) -> Status | None:
    """Return how the node of a folder is; None while it does not answer."""
    try:
        answer = send_request(home / "daemon.sock", AskStatus())
    except OperationError:
        return None
    assert isinstance(answer, Status)
    return answer


def is_serving(home: Path, port: int) -> bool:
    """Return whether a node is ready and its gateway, which starts in its own time, has connected to it."""
    status = read_status(home)
    with suppress(Failure), closing(RpcClient(f"http://127.0.0.1:{port}")) as client:
        return status is not None and status.ready and client.call("page_getSetup")["isLive"]
    return False


@contextmanager
def running(home: Path, *, is_alone: bool = True) -> Iterator[None]:
    """Run the node of a folder until the end of the block.

    Args:
        is_alone: it makes blocks, or follows those who do; else it only has to answer.
    """
    with subprocess.Popen([sys.executable, "-m", "node", "run", "--home", str(home)]) as node:
        try:
            deadline = time.monotonic() + START_SECONDS
            while not (is_serving(home, load(home).gateway_port) if is_alone else read_status(home)):
                assert time.monotonic() < deadline and node.poll() is None, "the node does not start"
                time.sleep(0.2)
            yield
        finally:
            node.send_signal(signal.SIGINT)
            assert node.wait(60) == 0


def environ_of(tmp_path: Path) -> dict[str, str]:
    """Return what the machine of a founder says: its folder, time zone, language and free ports."""
    base = own_port()
    ports = {"COOPD_LISTEN_PORT": str(base + 1), "COOPD_GATEWAY_PORT": str(base + 51)}
    return {"COOPD_HOME": str(tmp_path / "coopd"), "TZ": "Africa/Nairobi", "LANG": "C.UTF-8", **ports}


def sit(founder: Typist) -> list[str]:
    """Answer all questions, the first ones wrongly; returns the words of the recovery phrase."""
    founder.answer("Name of the co-operative: ", "Lakeside Harvest SACCO")
    founder.answer("producers' co-op [2]: ", "7")
    assert "1 to 5" in founder.answer("producers' co-op [2]: ", "")
    founder.answer("Currency (three letters): ", "kes")
    founder.answer("Decimal places [2]: ", "")
    founder.answer("Time zone [Africa/Nairobi]: ", "")
    founder.answer("Price of one share, KES [500]: ", "250.000,00")
    assert "250000.00" in founder.answer("Price of one share, KES [500]: ", "")
    founder.answer("Petty limit, KES [1,000.00]: ", "")
    founder.answer("Counter limit, KES [100,000.00]: ", "")
    founder.answer("Payment limit, KES [50,000.00]: ", "900")
    assert "at least 1,000.00" in founder.answer("Payment limit, KES [50,000.00]: ", "")
    founder.answer("Till limit, KES [250,000.00]: ", "")
    founder.answer("Review limit, KES [500,000.00]: ", "")
    founder.answer("(Enter: decide later): ", "192.0.2.7")
    assert "a domain such as" in founder.answer("(Enter: decide later): ", "")
    founder.answer("Your name (one word)", "wema")
    founder.answer("until others join the board): ", PASSPHRASE)
    founder.answer("Repeat the passphrase: ", PASSPHRASE)
    summary = founder.answer("Found the co-op with these settings? [y/N] ", "y")
    assert "wema is the only board member" in summary and "SACCO, from " in summary
    shown = founder.answer("two of them: ", "")
    words = [word for _, word in sorted((int(n), w) for n, w in re.findall(r"(\d+) ([a-z]+)", shown))]
    assert len(words) == 12
    founder.answer("Word number 3: ", "wrong")
    assert "That word does not match" in founder.answer("Word number 3: ", words[2])
    founder.answer("Word number 9: ", words[8])
    shown = founder.answer("written it down.", "")
    founder.answer("spare code: ", re.search(r"(?:\w{4}-){5}\w{4}", shown)[0])
    return words


def test_one_person_founds_a_chain_at_a_terminal(tmp_path: Path) -> None:
    environ, home = environ_of(tmp_path), tmp_path / "coopd"
    founder = Typist("found", environ=environ)
    words = sit(founder)
    assert founder.wait() == 0, founder.seen
    assert re.search(r"number +(\d{5} ){7}\d{5}", founder.seen) and "Next: coopd run" in founder.seen
    wallet = home / "coop"
    for file in (wallet / "keys").iterdir():
        assert stat.S_IMODE(file.stat().st_mode) == 0o600 and "sealed" in file.read_text()
    for file in home.rglob("*"):
        assert not file.is_file() or words[0] + " " + words[1] not in file.read_text(errors="replace")

    plain = ("--name", "Lakeside", "--currency", "KES", "--who", "wema", "--plain", "--yes")
    coopd("found", "--again", *plain, home=home)
    keys = [
        (folder / "keys" / "consensus.json").read_text() for folder in (home, tmp_path / "coopd.before-1")
    ]
    assert keys[0] != keys[1], "who founds anew signs with a fresh key"


def test_a_founder_takes_members_in_and_they_pay_save_and_borrow(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    for name, value in environ_of(tmp_path).items():
        monkeypatch.setenv(name, value)
    home, wallet = tmp_path / "coopd", tmp_path / "coopd" / "coop"
    answers = ("--name", "湖边社", "--currency", "CNY", "--who", "wema", "--plain", "--yes", "--json")
    found = json.loads(coopd("found", *answers, home=home).stdout)
    assert Path(found["phraseFile"]).stat().st_mode & 0o077 == 0

    phrase, again = Path(found["phraseFile"]).read_text(), tmp_path / "recovered"
    for who, option in (("wema", "--no-board"), ("board", "--board")):
        code = "from node.cli.coop import main; main()"
        typed = ("--home", str(again), "key", "recover", who, "--plain", option)
        subprocess.run([sys.executable, "-c", code, *typed], input=phrase, text=True, check=True)
        assert Keyring(again / "keys").entry(who) == Keyring(wallet / "keys").entry(who)

    def member(who: str, *words: str) -> str:
        return run("node.cli.coop", "--home", str(wallet), "--as", who, "--yes", *words).stdout

    with running(home):
        coop("key", "new", "omari", "--plain", home=wallet)
        for number, (who, registrar) in enumerate((("omari", "wema"), ("wema", "omari")), 1):
            assert "No money yet" in member(who, "me")
            member("wema", "cash", "in", who, "50000", f"receipt {who}"[:16])
            assert "To join: coop apply" in member(who, "me")
            member(who, "apply")
            if registrar == "omari":  # Nobody verifies their own identity, so the founder needs a registrar.
                member("board", "call", "members", "grant_role", "omari", "registrar", "0")
            typed = ["--home", str(wallet), "--as", registrar, "--yes", "attest", str(number)]
            assert type_command(typed, b"ID %d\n" % number)[0] == 0
            assert "Next: coop join" in member(who, "me")
            assert "to active" in member(who, "join")
            # Joining leaves no step open. The founder is also the teller, and is reminded to count her till.
            assert "coop " not in member(who, "me").replace("coop cash count AMOUNT", "")
            assert "savings.opened" in member(who, "savings", "open", "3", "10000")
        member("omari", "call", "members", "revoke_role", "omari", "registrar")  # for an automatic loan
        member("wema", "pay", "omari", "25.50")
        assert "lending.decided" in member("omari", "loan", "apply", "1", "1000", "6", "100000", "seeds")
        member("omari", "loan", "accept", "1")
        assert "1,000.00 CNY" in member("omari", "loan", "show", "1")
        assert "state open" in member("omari", "propose", "advisory", "A well")
        assert "4,000" in coopd("params", "set", "ready_blocks", "4000", "--yes", home=home).stdout
        refused = coopd("found", "--again", *answers, home=home, check=False)
        assert refused.returncode == 1 and "its node is running" in refused.stdout
    refused = coopd("found", *answers, home=home, check=False)
    assert "found.exists" in refused.stdout and re.search(r"with \d+ blocks", refused.stdout)
