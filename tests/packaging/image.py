"""Carry out a Dockerfile without Docker: each stage in a root of its own, laid over that of this machine.

The roots live in memory, in a mount namespace that ends with this process, so nothing is left behind. In each
this Python stands below /usr/local, as in the official images, and no compiler is there. It needs root.
It knows the instructions that our Dockerfile has, and refuses any other.
"""

import json
import re
import shlex
import shutil
import subprocess
import sys
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Final

COMPILERS: Final = "cc c++ gcc* g++* c89* c99* clang* *-gcc* *-g++* cargo rustc"
SILENT: Final = ("LABEL", "EXPOSE", "VOLUME", "STOPSIGNAL")
"""Instructions that change no file."""


@dataclass(frozen=True)
class Stage:
    """A root with what its instructions have set."""

    root: Path
    folder: str = "/"
    user: str = "0"
    words: Mapping[str, str] = field(default_factory=dict)
    settings: Mapping[str, str] = field(
        default_factory=lambda: {"PATH": "/usr/local/bin:/usr/bin:/bin:/usr/sbin"}
    )
    entry: tuple[str, ...] = ()
    health: str = ""


def missing() -> str | None:
    """Return what this machine lacks for it; None when all is there."""
    probe = subprocess.run(["unshare", "--mount", "true"], capture_output=True, check=False)
    return "mounting needs root" if probe.returncode else None


def read_instructions(text: str) -> list[tuple[str, str]]:
    """Return the instructions of a Dockerfile, each as its name and the rest."""
    lines = [line for line in text.splitlines() if line.strip() and not line.startswith("#")]
    whole = re.sub(r"\\\n\s*", "", "\n".join(lines))
    return [(name, rest) for name, _, rest in (line.partition(" ") for line in whole.splitlines())]


def expand(text: str, words: Mapping[str, str]) -> str:
    """Put in the variables that the builder itself puts in."""
    return re.sub(r"\$\{?(\w+)\}?", lambda found: words.get(found[1], ""), text)


class Builder:
    """Build the stages of one Dockerfile.

    Args:
        context: folder that COPY takes from.
        caches: folder of this machine for each cache that RUN mounts, by its target.
        words: values of ARG that are not the default.
    """

    def __init__(
        self, namespace: int, context: Path, caches: Mapping[str, Path], words: Mapping[str, str]
    ) -> None:
        self.enter = ["nsenter", f"--mount=/proc/{namespace}/ns/mnt", "--"]
        self._context = context
        self._caches = caches
        self._words = dict(words)
        self._stages: dict[str, Stage] = {}

    def build(self, text: str) -> Stage:
        """Carry out every instruction; return the last stage."""
        stage = None
        for name, rest in read_instructions(text):
            if name == "FROM":
                stage = self._begin(expand(rest, self._words))
            elif stage is None:
                assert name == "ARG", f"{name} stands before FROM"
                self._words = dict([rest.split("=", 1)]) | self._words
            elif name not in SILENT:
                stage = self._step(stage, name, rest)
                self._stages[stage.root.name] = stage
        assert stage is not None
        return stage

    def inside(self, stage: Stage, command: str, **settings: str) -> list[str]:
        """Return the command that runs a line of shell as a container of this image would."""
        return [*self.enter, *self.change_root(stage, command, **settings)]

    def change_root(self, stage: Stage, command: str, **settings: str) -> list[str]:
        """Return the same command, for a process that already sees the roots."""
        environment = [f"{name}={value}" for name, value in {**stage.settings, **settings}.items()]
        ids = f"--userspec={stage.user}:{stage.user}"
        shell = ["sh", "-c", f"cd {shlex.quote(stage.folder)} && {command}"]
        return ["chroot", ids, "--groups=", str(stage.root), "env", "-i", *environment, *shell]

    def run(self, *command: str) -> None:
        """Run a command of this machine that sees the roots."""
        done = subprocess.run([*self.enter, *command], capture_output=True, text=True, check=False)
        assert done.returncode == 0, f"{shlex.join(command)}\n{done.stdout}{done.stderr}"

    def _begin(self, rest: str) -> Stage:
        image, _, name = rest.partition(" AS ")
        assert re.fullmatch(r"python:[\d.]+-slim", image), f"no root for {image}"
        root = Path("/mnt") / (name or "last")
        python = f"mount --bind {sys.base_prefix} {root}/usr/local"
        if sys.base_prefix == "/usr":  # A distribution's Python has no folder of its own, and no pip.
            python = (
                f"mount -t tmpfs -o mode=755 tmpfs {root}/usr/local\n"
                f"chroot {root} {Path(sys.executable).resolve()} -m venv /usr/local"
            )
        self.run(
            *("sh", "-ec"),
            f"mkdir -p {root}.upper {root}.work {root}\n"
            f"mount -t overlay overlay -o lowerdir=/,upperdir={root}.upper,workdir={root}.work {root}\n"
            f"mount --rbind /dev {root}/dev; mount --rbind /proc {root}/proc\n"
            f"{python}\n"
            f"cd {root}/usr/bin; rm -f {COMPILERS}\n"
            f"chroot {root} ldconfig",
        )
        return Stage(root)

    def _step(self, stage: Stage, name: str, rest: str) -> Stage:
        match name:
            case "ARG":
                return replace(stage, words={**stage.words, rest: self._words[rest]})
            case "ENV":
                pairs = (word.split("=", 1) for word in shlex.split(expand(rest, stage.settings)))
                return replace(stage, settings={**stage.settings, **dict(pairs)})
            case "WORKDIR":
                self.run("mkdir", "-p", f"{stage.root}{rest}")
                return replace(stage, folder=rest)
            case "USER":
                return replace(stage, user=rest)
            case "COPY":
                self._copy(stage, *shlex.split(rest))
            case "RUN":
                self._run(stage, rest)
            case "ENTRYPOINT":
                return replace(stage, entry=tuple(json.loads(rest)))
            case "CMD":
                return replace(stage, entry=(*stage.entry, *json.loads(rest)))
            case "HEALTHCHECK":
                return replace(stage, health=rest.partition(" CMD ")[2])
            case _:
                raise AssertionError(f"{name} is not known here")
        return stage

    def _copy(self, stage: Stage, *words: str) -> None:
        *sources, target = words
        place = f"{stage.root}{Path(stage.folder, target)}"
        if sources[0].startswith("--from="):
            origin = self._stages[sources.pop(0).removeprefix("--from=")].root
            sources = [f"{origin}{source}" for source in sources]
        else:
            sources = [str(self._context / source) for source in sources]
        if target.endswith("/"):
            self.run("cp", "-a", "-t", place, *sources)
        else:  # of a folder its content is copied
            self.run("cp", "-a", "-T", *sources, place)

    def _run(self, stage: Stage, rest: str) -> None:
        while found := re.match(r"--mount=type=cache,target=(\S+)\s+", rest):
            place = f"{stage.root}{found[1]}"
            self.run("mkdir", "-p", place)
            self.run("mount", "--bind", str(self._caches[found[1]]), place)
            rest = rest[found.end() :]
        command = self.inside(stage, rest, **stage.words)
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        assert done.returncode == 0, f"RUN {rest}\n{done.stdout}{done.stderr}"


@contextmanager
def private_mounts() -> Iterator[int]:
    """Hold a mount namespace with an empty /mnt in memory; yield the process that has it."""
    holder = ["unshare", "--mount", "--propagation", "private", "sh", "-c"]
    script = "mount -t tmpfs tmpfs /mnt && echo ready && exec sleep infinity"
    with subprocess.Popen([*holder, script], stdout=subprocess.PIPE, text=True) as process:
        assert process.stdout is not None
        try:
            assert process.stdout.readline() == "ready\n"
            yield process.pid
        finally:
            process.kill()


def export_context(root: Path, folder: Path) -> Path:
    """Copy what .dockerignore lets in, which is all that a builder sees."""
    for line in (root / ".dockerignore").read_text().splitlines():
        if line.startswith("!"):
            source, target = root / line[1:], folder / line[1:]
            if source.is_dir():
                shutil.copytree(source, target, ignore=shutil.ignore_patterns("__pycache__"))
            else:
                shutil.copy(source, target)
    return folder
