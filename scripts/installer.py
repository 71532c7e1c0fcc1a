#!/usr/bin/env python3
"""Install coopd from the one file that this program lies in; scripts/package makes that file.

    python3 coopd-VERSION-linux-MACHINE.pyz                 installs, upgrades, or goes back to this release
    python3 coopd-VERSION-linux-MACHINE.pyz --back          goes back to the release that was in use before

It needs Python with its standard library; no network, no compiler, no pip. As root it installs below
/usr/local, else below ~/.local, or where `--prefix DIR` says:

    bin/coopd, bin/coop           lead to the release in use
    lib/coopd/0.1.0-1f2e3d4c/     one release: a virtual environment, never changed once it is complete
    lib/coopd/current             leads to the one in use, `previous` to the one before
    lib/coopd/plugins/            wheels of the co-op's own contracts, put there by the operator; each release
                                  is installed with them, and is another one when they change
    lib/coopd/python/             a Python that the operator put there, if the system's is too old or too new

Under a Python that it has no wheels for, it runs again under one of that folder or of PATH.
A node that runs keeps its own release until it is started again.
"""

from __future__ import annotations  # a Python that is too old comes as far as the message that says so

import argparse
import hashlib
import json
import lzma
import os
import platform
import shutil
import subprocess
import sys
import tarfile
import venv
import zipfile
from pathlib import Path

ARCHIVE = Path(__file__).absolute().parent
PYTHON = (str(sys.version_info[0]), str(sys.version_info[1]))
WHEELS = "wheels.tar.xz"
PROGRAMS = ("coopd", "coop")
COMPLETE = "complete"
"""File in a release that is written last: without it the folder is what an interrupted installation left."""

LOCALE = [os.environ.get(name, "") for name in ("COOP_LANG", "LC_ALL", "LC_MESSAGES", "LANG")]
IS_CHINESE = next(filter(None, LOCALE), "").lower().startswith("zh")


def say(english: str, chinese: str) -> str:
    """Return what is said in the language of this machine."""
    return chinese if IS_CHINESE else english


UNCHANGED = say(
    "Nothing was installed, and what was in use is in use as before.", "没有安装，原来使用的版本不变。"
)


class Failure(Exception):
    """Say what was not done, why, and what to do."""

    def __init__(self, what: str, why: str, do: str) -> None:
        super().__init__(f"{what}\n{say('  Why: ', '  原因：')}{why}\n{say('  Do:  ', '  办法：')}{do}")


def check_machine(release: dict[str, str]) -> None:
    """Refuse a machine that this file has no programs for."""
    here, wanted = f"{platform.system().lower()}-{platform.machine()}", release["platform"]
    if here != wanted:
        raise Failure(
            UNCHANGED,
            say(
                f"this file is for {wanted}, this machine is {here}.",
                f"这个文件用于 {wanted}，本机是 {here}。",
            ),
            say(f"take the file whose name ends with {here}.pyz", f"请改用名称以 {here}.pyz 结尾的文件"),
        )


def find_python(versions: list[str], own: Path) -> str | None:
    """Return a Python of one of these versions: that of the installation's own folder, or one on PATH."""
    names = [f"python{version}" for version in reversed(versions)]
    found = [shutil.which(name, path=path) for path in (str(own / "bin"), None) for name in names]
    asking = ["-I", "-c", "import sys; print(*sys.version_info[:2], sep='.')"]
    for python in filter(None, found):
        # A version manager's shim has the name, but may not run.
        answer = subprocess.run([python, *asking], capture_output=True, text=True, check=False)
        if answer.stdout.strip() in versions:
            return python
    return None


def switch_python(release: dict[str, str], own: Path) -> None:
    """Run this file again under another Python, unless it has wheels for this one."""
    python, versions = ".".join(PYTHON), release["pythons"].split()
    if python in versions:
        return
    if other := find_python(versions, own):
        os.execv(other, [other, str(ARCHIVE), *sys.argv[1:]])
    pythons = ", ".join(versions)
    raise Failure(
        UNCHANGED,
        say(
            f"{sys.executable} is Python {python}; this file is for Python {pythons}.",
            f"{sys.executable} 是 Python {python}；这个文件用于 Python {pythons}。",
        ),
        say("install one and run this file again, for example: ", "请装好其中一个再运行这个文件，例如：")
        + f"micromamba create --yes --prefix {own} --channel conda-forge python={versions[-1]}",
    )


def run(command: list[str], **settings: str) -> None:
    """Run a program without the settings that this machine has for pip and Python."""
    kept = {name: text for name, text in os.environ.items() if not name.startswith(("PIP_", "PYTHON"))}
    done = subprocess.run(
        command, env={**kept, **settings}, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False
    )
    if done.returncode != 0:
        sys.stderr.write("".join(done.stdout.decode(errors="replace").splitlines(keepends=True)[-15:]))
        raise Failure(
            UNCHANGED,
            say("the last lines above say it.", "见上面最后几行。"),
            say(
                "see that the disk has 500 MB free and the C library is glibc 2.34 or newer: ldd --version",
                "请检查磁盘有 500 MB 空间，并且 glibc 是 2.34 或更新的版本：ldd --version",
            ),
        )


def fits(wheel: str) -> bool:
    """Return whether a wheel is for this Python, by its name."""
    python, abi = wheel.split("-")[-3:-1]
    return abi in ("none", "abi3") or python == "cp" + "".join(PYTHON)


def unpack(folder: Path) -> None:
    """Write the wheels for this Python into a folder."""
    folder.mkdir()
    with zipfile.ZipFile(ARCHIVE) as file, file.open(WHEELS) as raw, tarfile.open(None, "r|xz", raw) as tar:
        for wheel in tar:
            content = tar.extractfile(wheel)
            if content is not None and fits(wheel.name):
                with (folder / Path(wheel.name).name).open("wb") as out:
                    shutil.copyfileobj(content, out)


def install(folder: Path, version: str, plugins: list[Path]) -> None:
    """Make the environment of a release, and see that the node can start in it."""
    shutil.rmtree(folder, ignore_errors=True)
    venv.create(folder, symlinks=True)
    python, wheels = str(folder / "bin/python"), folder / "wheels"
    unpack(wheels)
    pip = next(wheels.glob("pip-*.whl"))
    wanted = ["--no-index", "--find-links", str(wheels), f"coopd=={version}", *map(str, plugins)]
    run(
        [python, "-m", "pip", "install", "--no-cache-dir", "--disable-pip-version-check", *wanted],
        PYTHONPATH=str(pip),
        PIP_CONFIG_FILE=os.devnull,
    )
    run([python, "-P", "-c", "import node.daemon.app, node.gateway.app"])
    shutil.rmtree(wheels)
    (folder / COMPLETE).touch()


def link(place: Path, target: str) -> None:
    """Let a symbolic link lead to its target, at once."""
    fresh = place.with_name(f".{place.name}.new")
    fresh.unlink(missing_ok=True)
    fresh.symlink_to(target)
    fresh.replace(place)


def is_complete(folder: Path) -> bool:
    """Return whether a release can run; its Python may be gone since the system was upgraded."""
    return (folder / COMPLETE).exists() and (folder / "bin/python").exists()


def find_previous(releases: Path) -> str:
    """Return the name of the release that was in use before."""
    previous = releases / "previous"
    if not previous.is_symlink() or not is_complete(previous):
        raise Failure(
            UNCHANGED,
            say(f"{previous} leads to no release that can run.", f"{previous} 没有指向可以运行的版本。"),
            say("run the file of the release that you want", "请运行所需版本的安装文件"),
        )
    return os.readlink(previous)


def use(prefix: Path, name: str) -> None:
    """Let the programs lead to a release, and remember the one before."""
    releases = prefix / "lib/coopd"
    current = releases / "current"
    before = os.readlink(current) if current.is_symlink() else name
    if before != name:
        link(releases / "previous", before)
    link(current, name)
    (prefix / "bin").mkdir(exist_ok=True)
    for program in PROGRAMS:
        link(prefix / "bin" / program, f"../lib/coopd/current/bin/{program}")


def check_place(prefix: Path) -> None:
    """Refuse to write over programs of the same name that somebody else put there."""
    for program in PROGRAMS:
        place = prefix / "bin" / program
        ours = f"../lib/coopd/current/bin/{program}"
        if os.path.lexists(place) and not (place.is_symlink() and os.readlink(place) == ours):
            raise Failure(
                UNCHANGED,
                say(f"another program put {place} there.", f"{place} 属于另一个程序。"),
                say("remove it, or install elsewhere: ", "请先移走它，或装到别处：") + "--prefix DIR",
            )


def read_release(file: Path) -> dict[str, str]:
    """Return what a file of coopd says of its release."""
    with zipfile.ZipFile(file) as archive:
        release: dict[str, str] = json.loads(archive.read("release.json"))
    return release


def find_newest(files: list[Path]) -> Path:
    """Return the file of the newest release: `coopd-*.pyz` can be several in one folder."""
    return max(files, key=lambda file: [int(part) for part in read_release(file)["version"].split(".")])


def main() -> None:
    """Install, upgrade or go back."""
    release = read_release(ARCHIVE)
    version = release["version"]
    default = Path("/usr/local") if os.geteuid() == 0 else Path.home() / ".local"
    parser = argparse.ArgumentParser(prog=f"python3 {ARCHIVE.name}", description=f"Install coopd {version}.")
    parser.add_argument("--prefix", type=Path, default=default, help=f"where; {default} without it")
    parser.add_argument("--back", action="store_true", help="use the release again that was in use before")
    parser.add_argument("others", metavar="FILE", nargs="*", type=Path, help="the newest file is installed")
    typed = parser.parse_args()
    newest = find_newest([ARCHIVE, *typed.others])
    if newest != ARCHIVE:
        options = ["--prefix", str(typed.prefix), *(["--back"] if typed.back else [])]
        os.execv(sys.executable, [sys.executable, str(newest), *options])
    prefix = typed.prefix.expanduser().absolute()
    releases = prefix / "lib/coopd"
    os.umask(0o022)
    check_place(prefix)
    if typed.back:
        name = find_previous(releases)
    else:
        check_machine(release)
        switch_python(release, releases / "python")
        plugins = sorted((releases / "plugins").glob("*.whl"))
        contents = [release["digest"].encode(), *(plugin.read_bytes() for plugin in plugins)]
        name = f"{version}-{hashlib.sha256(b''.join(contents)).hexdigest()[:8]}"
        if not is_complete(releases / name):
            print(
                say(
                    f"Installing coopd {version} below {prefix}; this takes a minute.",
                    f"正在把 coopd {version} 安装到 {prefix}，约需一分钟。",
                ),
                flush=True,
            )
            releases.mkdir(parents=True, exist_ok=True)
            install(releases / name, version, plugins)
    use(prefix, name)
    version, bin_folder = name.partition("-")[0], prefix / "bin"
    print(
        say(f"coopd {version} is in use: ", f"现在使用 coopd {version}：")
        + f"{bin_folder}/coopd, {bin_folder}/coop"
    )
    if str(bin_folder) not in os.environ.get("PATH", "").split(os.pathsep):
        print(
            say("  Your shell does not look there yet: ", "  终端还找不到它，请先输入：")
            + f"export PATH={bin_folder}:$PATH"
        )
    print(say("  A node that runs changes when it is restarted.", "  正在运行的节点，重启后才换到这个版本。"))


if __name__ == "__main__":
    try:
        main()
    except Failure as failure:
        sys.exit(str(failure))
    except OSError as error:
        cure = say(
            "see who owns that folder, and that the disk has 500 MB free",
            "请检查文件夹的权限，以及磁盘有 500 MB 空间",
        )
        sys.exit(str(Failure(UNCHANGED, f"{error}", cure)))
    except (EOFError, lzma.LZMAError, tarfile.TarError, zipfile.BadZipFile) as error:
        why = say(f"{ARCHIVE.name} is damaged: {error}", f"{ARCHIVE.name} 已损坏：{error}")
        sys.exit(str(Failure(UNCHANGED, why, say("fetch it again", "请重新下载"))))
