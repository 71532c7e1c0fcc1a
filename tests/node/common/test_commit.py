"""The commit that a checkout or an installation reports."""

import subprocess

import pytest

from node.common.commit import STAMP, find_commit, read_commit
from node.common.config import VERSION
from tests.system_tools import find_tool
from tests.warm_start import get_command


def git(folder, *words):
    command = [find_tool("git", "git"), "-c", "user.name=Test", "-c", "user.email=test@example.org", *words]
    return subprocess.run(command, cwd=folder, capture_output=True, text=True, check=True).stdout


def test_a_checkout_reports_its_own_commit_and_whether_it_was_edited(tmp_path, monkeypatch):
    git(tmp_path, "init")
    assert read_commit(tmp_path) == ""
    (tmp_path / "source").write_text("first")
    git(tmp_path, "add", "source")
    git(tmp_path, "commit", "--no-gpg-sign", "--message", "Test")
    commit = git(tmp_path, "rev-parse", "HEAD")[:8]
    (tmp_path / "export").mkdir()
    (tmp_path / "export/source").write_text("another project")
    assert (read_commit(tmp_path), read_commit(tmp_path / "export")) == (commit, "")
    (tmp_path / "source").write_text("edited")
    assert read_commit(tmp_path) == f"{commit}-dirty"
    monkeypatch.setenv("PATH", str(tmp_path))
    assert read_commit(tmp_path) == ""


@pytest.mark.parametrize(
    ("stamp", "commit"),
    [(b"5fc1b821\n", "5fc1b821"), (b"5fc1b821aa-dirty", "5fc1b821-dirty"), (b"", ""), (b"\xff\x1b[2J", "")],
)
def test_an_installation_reports_what_its_build_recorded(tmp_path, stamp, commit):
    (tmp_path / STAMP).parent.mkdir(parents=True)
    (tmp_path / STAMP).write_bytes(stamp)
    assert read_commit(tmp_path) == commit


@pytest.mark.parametrize("program", ["node.__main__", "node.cli.coop"])
def test_a_script_reads_the_bare_version_and_a_person_sees_the_commit(program):
    done = subprocess.run([*get_command(program), "--version"], capture_output=True, text=True, check=True)
    assert (done.stdout, done.stderr) == (f"{VERSION}\n", f"commit {find_commit() or 'unknown'}\n")
