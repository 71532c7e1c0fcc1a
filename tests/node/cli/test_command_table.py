"""Both programs list their commands by task and load them lazily, and every former spelling still works."""

import hashlib
import inspect
import subprocess
import sys
from functools import reduce
from operator import getitem
from typing import Any

import pytest
from cyclopts import App

from node.cli import coop, main
from node.cli.command_table import CommandTable
from node.cli.member.commands import TABLE as COOP
from node.cli.member.member_session import Session, session
from node.cli.operator.commands import TABLE as COOPD
from node.cli.session import session as operator_session
from node.cli.terminal import QUIET

PROGRAMS = {"coop": (coop.app, COOP), "coopd": (main.app, COOPD)}
ALIASES = [
    pytest.param(app, table, table.to_original(new), new, id=f"{program} {' '.join(old)}")
    for program, (app, table) in PROGRAMS.items()
    for old, new in table.aliases.items()
]


@pytest.fixture(autouse=True)
def fresh_sessions(monkeypatch: pytest.MonkeyPatch, tmp_path_factory: pytest.TempPathFactory) -> None:
    monkeypatch.setenv("COOP_HOME", str(tmp_path_factory.getbasetemp() / "no-profile"))
    for name, value in vars(Session()).items():
        monkeypatch.setattr(session, name, value)
    for name, value in vars(operator_session).items():
        monkeypatch.setattr(operator_session, name, value)


def find(app: App, words: tuple[str, ...]) -> App:
    return reduce(getitem, [word for word in words if not word.startswith("--")], app)


def complete(app: App, words: tuple[str, ...]) -> list[str]:
    """Return what must follow the words to make a command line that can be run."""
    command = find(app, words)
    if command.default_command is None:
        first = next(name for name in command if not name.startswith("-"))
        return [first, *complete(app, (*words, first))]
    rest = ["csv" if words[-1] == "--format" else "7"] if words[-1].startswith("--") else []
    for argument in command.assemble_argument_collection():
        if argument.required:
            rest += [argument.name, "1"] if argument.name.startswith("--") else ["1"]
    return rest


def record_call(app: App, words: list[str]) -> tuple[Any, ...]:
    """Run a command line, and return the function that it selects and the arguments, without calling it."""

    def parse(self: App, tokens: Any, **_: Any) -> tuple[Any, ...]:
        function, bound, _ignored = self.parse_args(tokens, exit_on_error=False)
        return function, bound.args, bound.kwargs

    run = App.__call__
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(App, "__call__", parse)
        return tuple(run(app.meta, words, **QUIET))


@pytest.mark.parametrize(("app", "table", "old", "new"), ALIASES)
def test_a_former_spelling_makes_the_same_call_silently_and_is_hidden(
    app: App,
    table: CommandTable,
    old: tuple[str, ...],
    new: tuple[str, ...],
    capsys: pytest.CaptureFixture[str],
) -> None:
    rest = complete(app, new)
    assert table.to_current(old) == new != old
    assert record_call(app, [*old, *rest]) == record_call(app, [*new, *rest])
    assert capsys.readouterr() == ("", "")
    assert find(app, old).default_command is find(app, new).default_command
    if old[-1].startswith("--"):
        assert all(old[-1] not in one.names for one in find(app, new).assemble_argument_collection())
    else:
        assert not find(app, old).show and find(app, new).show


@pytest.mark.parametrize(
    ("released", "current"),
    [
        ("loan order 1 --most=600", "loan autopay 1 --max=600"),
        ("desk group Bees 1 2 --needed 2", "teller enrol-group Bees 1 2 --threshold 2"),
        ("attest 7", "kyc verify 7"),
        ("pay order 5 --memo claim", "pay order 5 --memo claim"),
    ],
)
def test_the_outbox_knows_a_command_by_the_hash_that_earlier_releases_saved(
    released: str, current: str
) -> None:
    for line in (released, current):
        record_call(coop.app, line.split())
        assert session.command == hashlib.sha256(released.replace(" ", "\0").encode()).hexdigest()


def test_only_the_options_of_the_renamed_command_are_rewritten() -> None:
    for line in ("product new admission --papers yes", "teller enrol -- --papers letter.html"):
        assert COOP.to_current(tuple(line.split())) == tuple(line.split())


@pytest.mark.parametrize("table", [COOP, COOPD], ids=PROGRAMS)
def test_the_help_read_from_source_is_that_of_the_loaded_command(table: CommandTable) -> None:
    for name in table.commands:
        assert table.read_help(name) == inspect.cleandoc(table.load(name).help).partition("\n\nArgs:")[0]


@pytest.mark.parametrize(
    ("words", "shown", "loaded"),
    [
        (["--help"], ["Set up", "─ Run", "Back office", "Network changes", "Testing"], {"commands"}),
        (["config", "default"], ["listen_port"], {"commands", "settings"}),
    ],
)
def test_coopd_imports_only_the_command_that_is_run(
    words: list[str], shown: list[str], loaded: set[str]
) -> None:
    code = (
        "import atexit, sys; atexit.register(lambda: print(*sys.modules, file=sys.stderr));"
        "from node.__main__ import main; main()"
    )
    ran = subprocess.run(
        [sys.executable, "-c", code, "--lang", "en", *words], capture_output=True, text=True, check=True
    )
    prefix = "node.cli.operator."
    assert {name.removeprefix(prefix) for name in ran.stderr.split() if name.startswith(prefix)} == loaded
    assert sorted(shown, key=ran.stdout.index) == shown
