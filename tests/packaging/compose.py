"""Carry out `docker compose` commands without Docker, on an image that `image.py` has built.

A container has the mounts, directory and environment of compose.yaml, a read-only root and its own process
IDs. Published ports and the bridge are not imitated.
"""

import os
import re
import shlex
import signal
import subprocess
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

from tests.cluster.real_cluster import wait_until
from tests.netns.namespaces import Namespaces
from tests.packaging.conftest import ROOT
from tests.packaging.image import Builder, Stage
from tests.patience import PATIENCE_SECONDS


class Compose:
    """The service of compose.yaml.

    Attributes:
        mounts: the directory that stands for each volume, by its path in the container.
    """

    def __init__(self, builder: Builder, image: Stage, net: Namespaces, folder: Path) -> None:
        text = (ROOT / "docs/operators/compose.yaml").read_text()
        settings = dict(re.findall(r"^ +(COOPD_\w+): (\S+)", text, re.MULTILINE))
        (directory,) = re.findall(r"working_dir: (\S+)", text)
        self._image = replace(image, folder=directory, settings={**image.settings, **settings})
        self._builder, self._net, self._log = builder, net, folder / "container.log"
        self._running: subprocess.Popen[bytes] | None = None
        self.mounts = {path: folder / Path(path).name for path in re.findall(r"- \S+:(/\S+)", text)}
        for path, source in self.mounts.items():
            builder.run("install", "-d", "-o", image.user, "-g", image.user, "-m", "700", str(source))
            builder.run("mkdir", "-p", f"{image.root}{path}")

    def type(self, lines: str) -> str:
        """Carry out commands that must all succeed, and return what they print."""
        return "".join(self._carry_out(shlex.split(line)) for line in lines.splitlines())

    def stop(self) -> None:
        """End the container, if it runs, and all of its processes."""
        if self._running is not None:
            self._running.kill()
            self._running.wait()

    def _carry_out(self, words: list[str]) -> str:
        match words:
            case ["docker", "compose", "run", "--rm", "coopd", *arguments]:
                return _run(self._create([self._image.entry[0], *arguments]))
            case ["docker", "compose", "exec", "-T", "coopd", *command] | [
                "docker",
                "compose",
                "exec",
                "coopd",
                *command,
            ]:
                return _run(self._enter(f"exec {shlex.join(command)}"))
            case ["docker", "compose", "up", "--detach", "--wait"]:
                with self._log.open("ab") as log:
                    self._running = subprocess.Popen(self._create(self._image.entry), stdout=log, stderr=log)
                wait_until(self._is_healthy, "a healthy container")
            case ["docker", "compose", "down"]:
                assert self._running is not None
                os.kill(int(self._find_first_process()), signal.SIGTERM)
                assert self._running.wait(PATIENCE_SECONDS) == 0
            case _:
                raise AssertionError(f"{shlex.join(words)} is not known here")
        return ""

    def _create(self, command: Sequence[str]) -> list[str]:
        root = self._image.root
        steps = [
            *[f"mount --bind {source} {root}{path}" for path, source in self.mounts.items()],
            f"mount -t tmpfs tmpfs {root}/tmp",
            f"mount -t proc proc {root}/proc",
            f"mount -o remount,bind,ro {root}",
            'exec "$@"',
        ]
        inside = self._builder.change_root(self._image, f"exec {shlex.join(command)}")
        apart = ["unshare", "--mount", "--pid", "--fork", "--kill-child", "sh", "-ec", "\n".join(steps), "sh"]
        return self._net.inside(0, [*self._builder.enter, *apart, *inside])

    def _enter(self, line: str) -> list[str]:
        enter = ["nsenter", "--mount", "--pid", "--net", "--target", self._find_first_process()]
        return [*enter, *self._builder.change_root(self._image, line)]

    def _find_first_process(self) -> str:
        assert self._running is not None and self._running.poll() is None, self._log.read_text()
        return Path(f"/proc/{self._running.pid}/task/{self._running.pid}/children").read_text().strip()

    def _is_healthy(self) -> bool:
        check = self._find_first_process() and self._enter(self._image.health)
        return bool(check) and subprocess.run(check, capture_output=True, check=False).returncode == 0


def _run(command: list[str]) -> str:
    done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    assert done.returncode == 0, f"{command[-1]}\n{done.stdout}{done.stderr}"
    return done.stdout
