"""A single founder loses the disk, and a restore into an empty directory gives a working co-op."""

import json
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from tests.cluster.real_cluster import coopd
from tests.cluster.test_found_alone import environ_of, running
from tests.node.cli.member.member_shell import type_command

pytestmark = pytest.mark.cluster


def coop(line: str, typed: str = "") -> str:
    code, text = type_command(["--yes", *line.split()], typed.encode())
    assert code == 0, text
    return text


@pytest.fixture
def home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The data directory of a new co-op, whose founder has no other."""
    for name, value in (environ_of(tmp_path) | {"HOME": str(tmp_path)}).items():
        monkeypatch.setenv(name, value)
    for name in ("COOP_HOME", "XDG_DATA_HOME"):
        monkeypatch.delenv(name, raising=False)
    monkeypatch.chdir(tmp_path)
    answers = ("--name", "Lakeside", "--currency", "KES", "--who", "wema", "--plain", "--yes")
    coopd("found", *answers, home=tmp_path / "coopd")
    return tmp_path / "coopd"


def test_the_founder_gets_names_token_and_board_key_back(home: Path, tmp_path: Path) -> None:
    phrase, folder = (home / "recovery-phrase.txt").read_text(), str(tmp_path / "backup")
    Path("passphrase").write_text("correct horse")
    keys = ("--keys-passphrase", str(tmp_path / "passphrase"))
    paper = json.loads(coop("--json recovery-key new key.pub"))["recoveryKey"]
    coopd("backup", "key", str(tmp_path / "key.pub"), home=home)
    with running(home):
        nia = json.loads(coop("--json teller enrol Nia nia.html --id-document 77"))
        coop(f"cash in {nia['address']} 100 R-1")
        assert json.loads(coopd("--json", "backup", "run", folder, *keys, home=home).stdout)["missing"] == []
    founding = (home / "founding" / "founding.toml").read_text()
    shutil.rmtree(home)

    restored = coopd("backup", "restore", folder, *keys, home=home).stdout
    assert "coopd backup unseal" in restored and "rotate" not in restored
    unseal = [sys.executable, "-m", "node", "backup", "unseal"]
    subprocess.run(unseal, input=paper, text=True, check=True)
    assert (home / "founding" / "founding.toml").read_text() == founding
    (adopt,) = [line.split()[1:] for line in restored.splitlines() if "keys adopt" in line]
    coopd("--yes", *adopt, home=home)
    with running(home):
        findings = json.loads(coopd("--json", "check", home=home).stdout)["findings"]
        assert [one["level"] for one in findings if one["about"] in ("backup", "gateway")] == ["fine"] * 2
        assert "never backed up" not in coopd("status", home=home).stdout
        assert "name: Nia" in coop("teller withdraw 30 R-2", nia["code"])
        assert "4,000" in coopd("params", "set", "ready_blocks", "4000", "--yes", home=home).stdout

        shutil.rmtree(home / "coop")  # A backup without a recovery key leaves only the recovery phrase.
        coop("key recover wema --plain", phrase)
        coop("key recover board --board --plain", phrase)
        assert "5,000" in coopd("params", "set", "ready_blocks", "5000", "--yes", home=home).stdout
        coopd("import", "product", "savings", "School", "--rate", "3 %", "--yes", home=home)


def test_a_backup_from_another_container_does_not_blame_the_disk(home: Path, tmp_path: Path) -> None:
    """The first process of every PID namespace has the ID 1, by which the database tells readers apart."""
    contained = ["unshare", "--pid", "--fork", "--kill-child", sys.executable]
    if subprocess.run([*contained, "-c", ""], capture_output=True, check=False).returncode:
        pytest.skip("this machine lets nobody make a PID namespace")
    with running(home):
        pass
    hold = (
        "import pathlib, sys; from node.store.store import Store;"
        "store = Store.open(pathlib.Path(sys.argv[1])); print(store.head().height, flush=True); input()"
    )
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
    commands = (
        ("backup", "run", str(tmp_path / "backup")),
        ("export", "csv", "--out", str(tmp_path / "j.csv")),
    )
    with subprocess.Popen([*contained, "-c", hold, str(home / "store")], **pipes) as node:
        assert node.stdout.readline().strip().isdigit()
        for command in commands:
            beside = subprocess.run(
                [*contained, "-m", "node", *command], capture_output=True, text=True, check=False
            )
            assert beside.returncode == 1 and "store.same_pid" in beside.stderr, beside.stderr
            assert "docker exec" in beside.stderr and "check the disk" not in beside.stderr
            coopd(*command, home=home)  # As under docker exec, it has an ID of its own.
        node.communicate("\n")
