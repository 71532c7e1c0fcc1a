"""Whatever the source puts into a node's data directory is backed up, or is listed as not needing it."""

import ast
import re
from collections.abc import Iterator
from importlib import import_module
from pathlib import Path

import pytest

from node.store.backup.data_directory import TREATMENTS, find_treatment

ROOT = Path(__file__).parents[4]
NODE_CODE = ("backoffice", "cli/operator", "common", "daemon", "gateway", "store")
"""In these packages, `home` is a node's data directory."""
OTHER_HOMES = {
    ("node.cli.operator.localnet", "localnet.json"),
    ("node.cli.operator.import_page", ""),
}
"""Where `home` is the directory of a local cluster."""


def list_names(tree: ast.AST, module: str) -> Iterator[str]:
    """List each constant name that a module joins to a `home`, with 1 for what varies in it."""
    for node in ast.walk(tree):
        is_joined = isinstance(node, ast.BinOp) and isinstance(node.op, ast.Div)
        if not is_joined or not re.search(r"(\b|_)home$", ast.unparse(node.left)):
            continue
        match node.right:
            case ast.Constant(value=name):
                yield name
            case ast.JoinedStr(values=parts):
                yield "".join(
                    [getattr(part, "value", "") if isinstance(part, ast.Constant) else "1" for part in parts]
                )
            case ast.Name(id=name) | ast.Call(func=ast.Attribute(value=ast.Name(id=name))) if name.isupper():
                yield re.sub(r"\{\w*\}", "1", getattr(import_module(module), name))


def find_names() -> dict[str, str]:
    found = {}
    for file in [file for package in NODE_CODE for file in (ROOT / "node" / package).rglob("*.py")]:
        module, text = (
            ".".join(file.relative_to(ROOT).with_suffix("").parts),
            file.read_text(encoding="utf-8"),
        )
        for name in list_names(ast.parse(text), module) if "home / " in text else ():
            if (module, name) not in OTHER_HOMES:
                found[name.split("/")[0]] = module
    return found


def test_every_kind_of_file_has_a_treatment() -> None:
    names = find_names()
    assert {"findings", "readers", "year-secrets", "budget-1.toml", "ballots", "sign_state"} <= names.keys()
    unknown = {name: module for name, module in names.items() if find_treatment(name) is None}
    assert not unknown, "add them to TREATMENTS in node/store/backup/data_directory.py"


def test_a_new_kind_of_file_is_noticed() -> None:
    source = "a = config.home / 'photos'; b = self._home / f'memo-{day}.txt'; c = folder / 'other'"
    names = list(list_names(ast.parse(source), ""))
    assert names == ["photos", "memo-1.txt"] and not any(map(find_treatment, names))


@pytest.mark.parametrize("page", ["docs/operators/service.md", "docs/zh/operators/service.md"])
def test_the_manual_lists_every_kind_of_file(page: str) -> None:
    rows = [line for line in (ROOT / page).read_text(encoding="utf-8").splitlines() if line.startswith("| `")]
    listed = {name.rstrip("/") for row in rows for name in re.findall("`([^`]+)`", row.split("|")[1])}
    assert not TREATMENTS.keys() - listed
