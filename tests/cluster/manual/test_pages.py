r"""Run the commands of every tutorial and how-to page as they stand, and compare the output that it shows.

Run one page with `-k operators/backup`. WRITE_TRANSCRIPTS=1 renews the outputs that differ, and copies the
console blocks into the Chinese page; then read what changed.

In a `console` block, the prompt names the person who types: `wema$ coop me`. Each person has a home directory
of their own, shown as `~`, in which their commands run. A line of output that reads `...` stands for
any number of lines. Heights, hashes, addresses, hours and sizes may differ. A command must exit with 0, or
with 5 when it waits for more signatures. Passphrases are typed automatically; for other questions pass
`--yes`, or give the answers with `input`.

`coopd run`, `coopd rejoin` and `sudo systemctl start|stop|restart|reload coopd` control the person's node in
the background. `export` lasts for that person. The gateway of north is `https://north.lakeside.example`.
`sudo systemctl enable --now coopd-notify` starts the person's notifier.

Comments in the English page direct the test. These stand on their own:

    <!-- stage: lakeside -->            the co-op of lakeside.py; add `, 3 nodes` or `, no members`
    <!-- stage: lakeside, elected -->   the same on 17 December, with directors, supervisors and contacts
    <!-- stage: lakeside, directory --> founded with a member directory on north, which is still empty
    <!-- stage: empty -->               nothing but empty home directories, on today's date
    <!-- unseen: bo$ cp ../ada/f . -->  commands that the reader does not see, one on each line
    <!-- until: north$ coopd health --> repeat a command until it succeeds
    <!-- wait: 2d -->                   let days (d) or hours (h) pass
    <!-- date: 2027-01-11 -->           go to noon of that day
    <!-- value: 4821 = code (\d+) -->   4821 stands for the pattern's group in the latest output with it
    <!-- varies: took \d+ -->           this pattern may differ, anywhere on the page
    <!-- mail server -->                serve `"mail.example", port = 587` on this machine

These apply to the next block:

    <!-- not run: the reason -->        required for every console or sh block that is not run
    <!-- fails -->                      its last command must fail, and the others may
    <!-- input: ID 123\nyes -->         the standard input of its commands
    <!-- file: wema fees.toml -->       write it to that person's file; also `prepend` and `append`
"""

import atexit
import os
import re
import shutil
import tempfile
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from datetime import datetime
from difflib import unified_diff
from functools import cache
from pathlib import Path

import pytest

from node.common.failure import Exit
from tests.cluster.manual import lakeside
from tests.cluster.manual.page import (
    BadPage,
    Command,
    Directive,
    copy_blocks,
    get_translation,
    is_shown,
    list_blocks,
    list_pages,
    mask,
    read_page,
    write_outputs,
)
from tests.cluster.manual.stage import OPERATORS, Stage
from tests.cluster.real_cluster import wait_until

pytestmark = [pytest.mark.cluster, pytest.mark.slow]

STAGE = re.compile(
    r"empty|lakeside(?:, (?P<nodes>[2-4]) nodes)?(?P<is_new>, no members)?(?P<elected>, elected)?"
    r"(?P<directory>, directory)?"
)
SECONDS = {"h": 3_600, "d": 86_400}
PAGES = [page for page in list_pages() if "<!-- stage:" in page.read_text(encoding="utf-8")]


@cache
def make_stages() -> Path:
    """Make the directory in which this process keeps its stages; its path is short enough for sockets.

    It is not a shared fixture, because that would put all pages into one shard of the long tier.
    """
    folder = tempfile.mkdtemp()
    atexit.register(shutil.rmtree, folder)
    return Path(folder)


@contextmanager
def open_stage(stages: Path, name: str) -> Iterator[Stage]:
    """Set a stage up the first time, and from then on return it to that state."""
    if not (kind := STAGE.fullmatch(name)):
        raise BadPage(f"there is no stage {name!r}")
    root, nodes = stages / re.sub(r"\B[a-z]|\W", "", name), int(kind["nodes"] or 1)
    kept = root.with_suffix(".kept")
    root.mkdir(exist_ok=True)
    for path in sorted(root.rglob("*"), reverse=True):
        if path.is_dir() and not path.is_symlink():
            with suppress(OSError):
                path.rmdir()
        # A node whose signing state is a new file takes itself to be moved, and listens for ten seconds.
        elif path.name != "sign_state" or not (kept / path.relative_to(root)).exists():
            path.unlink()
    if kept.exists():
        shutil.copytree(kept, root, dirs_exist_ok=True)
    with closing(Stage(root)) as stage:
        if name != "empty":
            if not kept.exists():
                lakeside.set_up(
                    stage,
                    nodes,
                    has_members=not kind["is_new"],
                    directory_nodes=["north"] if kind["directory"] else [],
                )
                if kind["elected"]:
                    lakeside.hold_elections(stage, nodes)
                shutil.copytree(root, kept, ignore=shutil.ignore_patterns("*.sock"))
            begin = lakeside.ELECTED_PAGES_BEGIN if kind["elected"] else lakeside.PAGES_BEGIN
            stage.set_clock(begin.timestamp())
            stage.start_all(list(OPERATORS[:nodes]))
        yield stage


class Run:
    """The steps of one page on its stage, and the outputs that they gave."""

    def __init__(self, stage: Stage) -> None:
        self.stage = stage
        self.outputs: dict[Command, str] = {}
        self.varying: list[str] = []

    def type(self, command: Command) -> None:
        code, output = self.stage.type(command.who, command.text, command.typed)
        said = f"line {command.line}: {command.who}$ {command.text}\nexit {code}\n{output}"
        print(said)
        assert command.may_fail or code in (0, Exit.MORE_SIGNATURES), said
        assert code or not command.must_fail, said
        self.outputs[command] = output

    def follow(self, directive: Directive) -> None:
        stage, argument = self.stage, directive.argument
        match directive.name:
            case "until":
                who, command = argument.split("$ ", 1)
                wait_until(lambda: stage.type(who, command)[0] == 0, argument, 0.5)
            case "wait":
                stage.go_to(stage.now + int(argument[:-1]) * SECONDS[argument[-1]])
            case "date":
                stage.go_to(datetime.fromisoformat(f"{argument}T12:00+03:00").timestamp())
            case "value":
                self._bind(*argument.split(" = ", 1))
            case "mail server":
                stage.start_mail_server()
            case "varies":
                self.varying.append(argument)
            case "file" | "prepend" | "append":
                who, name = argument.split()
                path, new = stage.get_home(who) / name, stage.to_run(who, directive.body)
                old = "" if directive.name == "file" else path.read_text(encoding="utf-8")
                path.parent.mkdir(parents=True, exist_ok=True)
                path.write_text(new + old if directive.name == "prepend" else old + new, encoding="utf-8")
            case _:
                raise BadPage(f"line {directive.line}: a page has one stage, before its first command")

    def _bind(self, example: str, pattern: str) -> None:
        for command, output in reversed(self.outputs.items()):
            if found := re.search(pattern, output, re.MULTILINE):
                self.stage.values[example] = found[1]
                self.outputs[command] = output.replace(found[1], example)
                return
        raise BadPage(f"no output has {pattern!r}")

    def list_changed(self) -> dict[Command, str]:
        return {
            command: output
            for command, output in self.outputs.items()
            if command.output and not is_shown(command.shown, output, self.varying)
        }

    def describe(self, command: Command) -> str:
        sides = [mask(text, self.varying).splitlines() for text in (command.shown, self.outputs[command])]
        lines = unified_diff(*sides, "the page", "the run", lineterm="", n=0)
        return "\n".join([f"line {command.line}: {command.who}$ {command.text}", *lines])


def renew(page: Path, changed: dict[Command, str]) -> None:
    page.write_text(text := write_outputs(page.read_text(encoding="utf-8"), changed), encoding="utf-8")
    if (twin := get_translation(page)).exists():
        translation = twin.read_text(encoding="utf-8")
        assert len(list_blocks(translation)) == len(list_blocks(text)), f"{twin} has other console blocks"
        twin.write_text(copy_blocks(text, translation), encoding="utf-8")


@pytest.mark.parametrize("page", PAGES, ids=lambda page: f"{page.parent.name}/{page.stem}")
def test_a_page_shows_what_its_commands_show(page: Path) -> None:
    text = page.read_text(encoding="utf-8")
    first, *steps = read_page(text)
    assert isinstance(first, Directive) and first.name == "stage", "name the stage before anything else"
    with open_stage(make_stages(), first.argument) as stage:
        run = Run(stage)
        for step in steps:
            run.type(step) if isinstance(step, Command) else run.follow(step)
    if os.environ.get("WRITE_TRANSCRIPTS"):
        assert page.read_text(encoding="utf-8") == text, "the page was edited during the run"
        renew(page, run.list_changed())
    else:
        assert not run.list_changed(), "\n".join(map(run.describe, run.list_changed()))
