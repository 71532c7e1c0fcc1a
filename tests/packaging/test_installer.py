"""The file that operators install: from an empty folder, with Python and nothing else on the path."""

import json
import os
import subprocess
import sys
import zipfile
from collections.abc import Iterator
from pathlib import Path

import pytest

from node.common.commit import find_commit
from node.common.config import VERSION
from node.gateway.page_files import load_page
from tests.cluster.quick_start import find_block
from tests.cluster.real_cluster import own_port, wait_until
from tests.packaging.conftest import ROOT

pytestmark = pytest.mark.cluster

SAMPLE = ROOT / "tests/plugin_sample"


class Machine:
    """A home folder, and a path on which there is Python and no compiler."""

    def __init__(self, home: Path) -> None:
        self.home = home
        self.prefix = home / ".local"
        self.environ = {"HOME": str(home), "PATH": str(home / "bin"), "LANG": "C.UTF-8"}
        (home / "bin").mkdir()
        (home / "bin/python3").symlink_to(Path(sys.executable).resolve())
        # Folders of these names where somebody works are not taken for the program's own.
        for name in ("node", "protocol"):
            (home / name).mkdir()
            (home / name / "__init__.py").write_text("raise SystemExit('a stranger was imported')\n")

    def run(self, script: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            ["/bin/sh", "-euc", script],
            cwd=self.home,
            env=self.environ,
            capture_output=True,
            text=True,
            timeout=600,
            check=False,
        )

    def install(self, file: Path, *options: str, lang: str = "en") -> subprocess.CompletedProcess[str]:
        return self.run(f"COOP_LANG={lang} python3 {file} --prefix {self.prefix} {' '.join(options)}")

    def in_use(self) -> str:
        return os.readlink(self.prefix / "lib/coopd/current")


@pytest.fixture(scope="module")
def machine(release: Path, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Machine]:
    machine = Machine(tmp_path_factory.mktemp("home"))
    (machine.home / release.name).symlink_to(release)
    yield machine
    machine.run(".local/bin/coopd localnet down || true")


def test_the_commands_of_the_guide_install_it_and_make_blocks(machine: Machine) -> None:
    commands = find_block("docs/operators/install.md", "python3 coopd-*.pyz")
    # Who runs the tests as root shall not find it below /usr/local.
    commands = commands.replace(".pyz", f".pyz --prefix {machine.prefix}")
    done = machine.run(
        f"{commands}\n"
        "coopd localnet up --detach\n"
        "export COOP_HOME=~/.local/share/coopd/localnet/coop\n"
        "coop --as ada --yes pay bo 25\n"
        "coop verify receipt; coop verify page\n"
        "coopd localnet kill n2; coopd localnet restart n2\n"
        "tries=0; until coopd --home ~/.local/share/coopd/localnet/n2 --quiet health\n"
        "do tries=$((tries + 1)); [ $tries -lt 100 ]; done\n"
        "coopd --version; coop --version\n"
        "coopd localnet down\n"
    )
    assert done.returncode == 0, done.stdout + done.stderr
    assert "The receipt is valid. This was verified without trusting any node." in done.stdout
    assert f"serves the page {load_page().digest} of" in done.stdout, (
        "a release has all files of the checkout"
    )
    version = machine.in_use().partition("-")[0]
    assert done.stdout.splitlines()[-3:-1] == [version, version]
    assert done.stderr.count(f"commit {find_commit() or 'unknown'}\n") == 2


def test_it_founds_a_chain_and_runs_its_node(machine: Machine) -> None:
    base = own_port()
    command = f"export COOPD_LISTEN_PORT={base + 1} COOPD_GATEWAY_PORT={base + 51}; exec .local/bin/coopd"
    founded = machine.run(f"{command} found --name Lakeside --currency KES --who wema --plain --yes")
    assert founded.returncode == 0, founded.stderr

    def has_blocks() -> bool:
        shown = machine.run(f"{command} status --json")
        return shown.returncode == 0 and json.loads(shown.stdout)["height"] > 0

    with subprocess.Popen(["/bin/sh", "-c", f"{command} run"], cwd=machine.home, env=machine.environ) as node:
        try:
            wait_until(has_blocks, "the first block")
        finally:
            node.terminate()
    assert node.returncode == 0


def test_of_several_files_the_newest_is_installed(machine: Machine, release: Path) -> None:
    older = machine.home / "coopd-0.0.9-linux-x86_64.pyz"
    with zipfile.ZipFile(release) as whole, zipfile.ZipFile(older, "w") as file:
        file.writestr("__main__.py", whole.read("__main__.py"))
        file.writestr("release.json", json.dumps({"version": "0.0.9"}))
    try:
        done = machine.run(f"python3 coopd-*.pyz --prefix {machine.prefix}")
    finally:
        older.unlink()
    assert done.returncode == 0, done.stderr
    assert f"coopd {VERSION} is in use: {machine.prefix}/" in done.stdout


def test_what_is_installed_is_whole_and_has_its_licence(machine: Machine, release: Path) -> None:
    pip = next(release.with_name("wheels").glob("pip-*.whl"))
    python = f"{machine.prefix}/lib/coopd/current/bin/python"
    done = machine.run(f"PYTHONPATH={pip} {python} -P -m pip check; PYTHONPATH={pip} {python} -P -m pip list")
    assert done.returncode == 0, done.stdout + done.stderr
    names = {line.split()[0] for line in done.stdout.splitlines()}
    assert {"coopd", "libp2p", "httpx"} <= names
    assert not names & {"pytest", "mypy", "hypothesis", "ruff", "hatchling"}
    licence = (ROOT / "LICENSE").read_bytes()
    assert zipfile.ZipFile(release).read("LICENSE") == licence
    found = (machine.prefix / "lib/coopd/current").glob("lib/python*/site-packages/coopd-*/licenses/LICENSE")
    assert [path.read_bytes() for path in found] == [licence]


def test_a_plugin_comes_with_each_release_and_the_way_back_is_open(machine: Machine, release: Path) -> None:
    before = machine.in_use()
    plugins = machine.prefix / "lib/coopd/plugins"
    options = ["--quiet", "--no-deps", "--no-build-isolation", "--no-index", "--wheel-dir", str(plugins)]
    subprocess.run([sys.executable, "-m", "pip", "wheel", *options, str(SAMPLE)], check=True)
    done = machine.install(release)
    assert done.returncode == 0, done.stdout + done.stderr
    fresh = machine.in_use()
    assert fresh != before
    folder = machine.prefix / "lib/coopd/current/lib"
    assert list(folder.glob("python*/site-packages/coop_rosca"))
    assert machine.install(release, "--back").returncode == 0
    assert machine.in_use() == before
    assert "Installing" not in machine.install(release).stdout
    assert machine.in_use() == fresh


def make_file(folder: Path, release: Path, **changes: str) -> Path:
    """Write a release with other words about it and nothing to install."""
    with zipfile.ZipFile(release) as source, zipfile.ZipFile(folder / release.name, "w") as target:
        target.writestr("__main__.py", source.read("__main__.py"))
        target.writestr("release.json", json.dumps(json.loads(source.read("release.json")) | changes))
        target.writestr("wheels.tar.xz", b"cut off")
    return folder / release.name


@pytest.mark.parametrize(
    ("changes", "option", "why"),
    [
        ({"platform": "linux-riscv64"}, "", "this file is for linux-riscv64"),
        ({"pythons": "3.7 3.8"}, "", "this file is for Python 3.7, 3.8"),
        ({}, "--back", "leads to no release that can run"),
        ({}, "", "is damaged"),
    ],
)
def test_what_cannot_be_installed_says_why_and_what_to_do(
    release: Path, tmp_path: Path, changes: dict[str, str], option: str, why: str
) -> None:
    machine = Machine(tmp_path)
    file = make_file(tmp_path, release, **changes)
    done = machine.install(file, option)
    assert done.returncode == 1
    what, reason, cure = done.stderr.splitlines()
    assert (
        what.startswith("Nothing was installed")
        and reason.startswith("  Why: ")
        and cure.startswith("  Do:  ")
    )
    assert why in reason
    chinese = machine.install(file, option, lang="zh").stderr.splitlines()
    assert [line[:5] for line in chinese] == ["没有安装，", "  原因：", "  办法："]
    assert not (machine.prefix / "bin").exists()


def test_a_program_of_somebody_else_is_not_written_over(release: Path, tmp_path: Path) -> None:
    machine = Machine(tmp_path)
    other = machine.prefix / "bin/coopd"
    other.parent.mkdir(parents=True)
    other.write_text("mine")
    done = machine.install(make_file(tmp_path, release))
    assert done.returncode == 1 and f"another program put {other} there" in done.stderr
    assert other.read_text() == "mine"
