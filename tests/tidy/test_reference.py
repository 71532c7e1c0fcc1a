"""The generated reference is complete. tests/protocol/contracts/test_docs.py checks that it is current."""

import ast
import re
from pathlib import Path

from scripts.reference_failures import list_constants, list_raised

REFERENCE = Path("docs/reference")


def test_every_error_that_a_command_raises_is_listed(
    texts: dict[Path, str], trees: dict[Path, ast.Module]
) -> None:
    names = {
        part.value.rpartition(" ")[2]
        for path, tree in trees.items()
        if path.parts[0] == "node" and "Failure(" in texts[path]
        for call in ast.walk(tree)
        if isinstance(call, ast.Call) and isinstance(call.func, ast.Name) and call.func.id == "Failure"
        for label in [*call.args[3:4], *[one.value for one in call.keywords if one.arg == "label"]]
        for part in ast.walk(label)
        if isinstance(part, ast.Constant) and re.fullmatch(r"(E\d+ )?\w+\.\w+", str(part.value))
    }
    assert "claim.code" in names
    assert not {name for name in names if f"| `{name}` |" not in texts[REFERENCE / "errors.md"]}


def test_an_error_is_found_with_its_first_line() -> None:
    tree = ast.parse(
        'WHAT = _("Nothing was paid.")\n'
        'Failure(WHAT, why, do, label_of("pay.one"))\n'
        'OperationError("pay.two", _("It is {day}.", day=day), why, do)\n'
        'Failure(what, why, do, "E12 pay.three" if late else label)\n'
        'call("assets.transfer")\n'
    )
    found = [
        (name, lines) for name, lines in list_raised(tree, list_constants(tree)) if name != "pay.one" or lines
    ]
    assert found == [("pay.one", ["Nothing was paid."]), ("pay.two", ["It is {day}."]), ("pay.three", [])]


def test_every_argument_of_a_command_is_described(texts: dict[Path, str]) -> None:
    rows = [line for line in texts[REFERENCE / "commands.md"].splitlines() if line.startswith("| `")]
    assert rows
    assert not [row for row in rows if row.endswith("|  |")], (
        "describe it under Args in the command's docstring"
    )
