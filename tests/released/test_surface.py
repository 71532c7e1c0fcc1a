"""What programs of others use of a release is there, with the arguments that it took."""

import json
from pathlib import Path

import pytest
from cyclopts import App
from packaging.version import Version

from node.common.config import VERSION
from node.gateway.methods.table import build_methods
from node.gateway.openrpc import describe
from protocol.builtins import REGISTRY
from tests.released.stored_books import RELEASES, VERSIONS
from tests.released.surface import find_commands, find_lost, is_kept

NAME_COUNTS = {"798e143": 2_468, "84b5006b": 4_932, "5fc1b821": 9_331}


def test_the_program_has_a_later_version_number_than_every_release() -> None:
    assert {file.parent.name for file in RELEASES.glob("*/surface.json")} == VERSIONS.keys()
    for release, version in VERSIONS.items():
        assert Version(VERSION) > Version(version), f"{release} is {version}; raise VERSION in config.py"


@pytest.mark.essential
@pytest.mark.parametrize("file", sorted(RELEASES.glob("*/surface.json")), ids=lambda file: file.parent.name)
def test_nothing_that_others_use_is_gone(file: Path) -> None:
    released = json.loads(file.read_text(encoding="utf-8"))
    assert len(released) == NAME_COUNTS[file.parent.name]
    lost = find_lost(released)
    assert not lost, "\n".join(["released names are gone or changed; add, but keep these", *lost])


@pytest.mark.parametrize(
    ("name", "old", "new", "kept"),
    [
        ("rpc a", [["x", False]], [["x", False], ["y", False]], True),
        ("rpc a", [["x", False]], [["x", True]], False),
        ("rpc a", [["x", True]], [["x", False]], True),
        ("rpc a", [], [["y", True]], False),
        ("rpc a", [["x", False]], [], False),
        ("command a", [["x", "KEYWORD_ONLY", True]], [["x", "KEYWORD_ONLY", False]], False),
        ("command a", [], [["rest", "VAR_POSITIONAL", False]], True),
        ("rpc a", [["x", False]], [["y", False], ["x", False]], False),
        ("command a", [["x", "POSITIONAL_ONLY", True]], [["x", "KEYWORD_ONLY", True]], False),
        (
            "python a",
            [["x", "KEYWORD_ONLY", True]],
            [["y", "KEYWORD_ONLY", True], ["x", "KEYWORD_ONLY", True]],
            True,
        ),
        ("python a", [], [["options", "VAR_KEYWORD", False]], True),
        ("answer a", ["x"], ["w", "x"], True),
        ("answer a", ["x", "y"], ["x"], False),
        ("flags a", ["--out"], ["--out", "-o"], True),
        ("flags a", ["--out"], ["--output"], False),
        ("error a", 7, 8, False),
    ],
)
def test_what_counts_as_kept(name: str, old: object, new: object, kept: bool) -> None:
    assert is_kept(name, old, new) is kept


def test_a_missing_and_a_changed_name_are_reported() -> None:
    lost = find_lost({"command coop juggle": [], "exit code USAGE": 99, "setting gateway_port": None})
    assert lost == ['command coop juggle: [] -> "gone"', "exit code USAGE: 99 -> 2"]


def test_hidden_and_lazily_registered_commands_are_found() -> None:
    def pay(amount: int, /) -> None: ...

    app, hidden = App(), App(name="old-group", show=False)
    app.command(hidden)
    hidden.command(pay, name="old-name", alias="older-name", show=False)
    app.command("shlex:quote", name="lazy")
    hidden.command("shlex:quote", name="lazy", show=False)
    assert find_commands(app, "a") == {
        "command a old-group old-name": [["amount", "POSITIONAL_ONLY", False]],
        "command a old-group older-name": [["amount", "POSITIONAL_ONLY", False]],
        "command a old-group lazy": [["s", "POSITIONAL_OR_KEYWORD", False]],
        "command a lazy": [["s", "POSITIONAL_OR_KEYWORD", False]],
        "flags a old-group lazy": ["--s"],
        "flags a lazy": ["--s"],
    }


def test_only_two_openrpc_components_are_named_after_a_module() -> None:
    """msgspec names classes that share a name after their modules, so moving a file would rename them."""
    names = describe(build_methods(REGISTRY))["components"]["schemas"]
    assert {name for name in names if "." in name} == {
        "node.rpc.methods.books.RowForm",
        "node.rpc.methods.loan.RowForm",
    }
