"""Whole command lines of `coopd`: what is mistyped is named, and with --lang zh it speaks Chinese."""

import io
import re
import shlex
from collections.abc import Callable
from contextlib import redirect_stderr, redirect_stdout
from pathlib import Path

import pytest

from node.cli import main
from node.cli.session import session
from tests.cluster.real_cluster import coopd, own_port
from tests.node.cli.operator.test_backup import make_node

LONG = "x" * 300
NAMES = (
    r"coopd? [ -~]*|[!-~]*[/\d_][!-~]*"
    r"|\b(riverbend-demo|genesis.bin|node|consensus|address|bft|raft|gas|blocks?)\b"
)


@pytest.fixture
def typed(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Callable[[str], tuple[int, str]]:
    def run(line: str) -> tuple[int, str]:
        monkeypatch.setattr("sys.argv", ["coopd", *shlex.split(line)])
        with redirect_stdout(io.StringIO()) as out, redirect_stderr(out), pytest.raises(SystemExit) as ended:
            main.main()
        return int(ended.value.code or 0), out.getvalue()

    for owner, name in ((session, "terminal"), (session, "home"), (main.app, "help_formatter")):
        monkeypatch.setattr(owner, name, getattr(owner, name))
    monkeypatch.setattr(main.app.meta, "help_formatter", None)
    for app in (main.app, main.app.meta):
        monkeypatch.setattr(app, "help_format", app.help_format)
    monkeypatch.setattr("os.nice", lambda more: more)
    monkeypatch.setenv("PYTHONSAFEPATH", "1")
    monkeypatch.chdir(tmp_path)
    make_node(tmp_path / "n1", 2)
    return run


def list_english(text: str) -> list[str]:
    return [line for line in text.splitlines() if re.search("[a-z]{3}", re.sub(NAMES, "", line, flags=re.A))]


@pytest.mark.parametrize(
    ("line", "cause"),
    [
        (f"--home n1 backup verify {LONG}", "File name too long"),
        (f"--home n1 snapshot verify --source {LONG}", "File name too long"),
        ("--home n1/coopd.toml localnet status", "Not a directory"),
        ("--home new init --name \udcff", "not UTF-8"),
    ],
    ids=["long backup", "long source", "file as folder", "another encoding"],
)
def test_what_is_mistyped_is_no_fault_of_the_program(typed, line, cause):
    code, text = typed(line)
    assert code == 2 and cause in text and "unknown" not in text
    assert not Path("new").exists()


def test_a_node_is_looked_after_in_chinese(typed):
    lines = "keys show; keys token; db check --books; snapshot create; snapshot ls; snapshot verify; "
    lines += "backup run copy; backup verify copy --books; -y backup restore copy"
    said = [typed(f"--lang zh --home n1 {line}") for line in lines.split(";")]
    said.append(typed("--lang zh --home n2 init"))
    assert [(code, list_english(text)) for code, text in said] == [(0, [])] * len(said)
    assert typed("backup --lang zh --help")[1].startswith("用法：coopd backup")


@pytest.mark.cluster
def test_the_council_reads_in_chinese_what_it_signs(tmp_path):
    lines = "validator ready; consensus migrate dry-run --engine raft --remove n3; params show block_gas; "
    lines += "params set block_gas 3000000; consensus migrate propose --engine raft --remove n3 --delay 1h; "
    lines += "consensus status; consensus migrate cancel; validator evidence; validator ls"
    home, board = tmp_path / "ln", r"密钥 [a-z, ]+，|决定人 \w+"
    coopd("localnet", "up", "--detach", "--scenario", "plain", "--port", str(own_port()), home=home)
    try:
        runs = [coopd("--lang", "zh", "--yes", *line.split(), home=home) for line in lines.split(";")]
        runs.append(coopd("--lang", "zh", "status", home=home / "n1"))
    finally:
        coopd("localnet", "down", home=home)
    assert list_english(re.sub(board, "", "".join(run.stderr + run.stdout for run in runs))) == []
