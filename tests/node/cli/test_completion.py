"""A shell completes the commands and options of both programs, once they have installed that."""

import subprocess
import sys
from pathlib import Path

import pytest

ASK = '. "$1"; shift; COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1)); "_$1"; echo "${COMPREPLY[@]}"'


@pytest.mark.parametrize(
    ("program", "module", "typed", "completed"),
    [
        (
            "coopd",
            "node.__main__",
            ["backup", ""],
            {"run", "key", "verify", "restore", "restore-history", "unseal"},
        ),
        ("coop", "node.cli.coop", ["pay", "--mem"], {"--memo"}),
    ],
)
def test_bash_completes(
    program: str, module: str, typed: list[str], completed: set[str], tmp_path: Path
) -> None:
    code = f"import sys; from {module} import main; sys.argv[0] = {program!r}; main()"
    environ = {"HOME": str(tmp_path), "PATH": "/usr/bin:/bin"}
    install = [sys.executable, "-c", code, "--install-completion", "--shell", "bash"]
    subprocess.run(install, env=environ, check=True, capture_output=True)
    (script,) = tmp_path.rglob(f"completions/{program}")
    answer = subprocess.run(
        ["bash", "-c", ASK, "bash", script, program, *typed], env=environ, capture_output=True, text=True
    )
    assert set(answer.stdout.split()) == completed, answer.stderr
