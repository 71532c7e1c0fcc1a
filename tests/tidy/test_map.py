"""The architecture page names every package and contract."""

import ast
import re
from pathlib import Path

from protocol.builtins import FIRST_VERSIONS

PAGE = Path("docs/internals/architecture.md")


def test_the_map_names_every_package(texts: dict[Path, str]) -> None:
    source = [path for path in texts if path.parts[0] in ("node", "protocol") and len(path.parts) > 2]
    packages = {path.parents[-3] for path in source}
    assert packages
    assert not sorted(str(package) for package in packages if f"`{package}/`" not in texts[PAGE])


def test_the_map_has_a_line_for_each_contract(texts: dict[Path, str]) -> None:
    named = re.findall(r"^\| `(\w+)` \|", texts[PAGE], re.MULTILINE)
    assert named == [contract.name for contract in FIRST_VERSIONS]


def test_the_paths_of_the_map_exist(root: Path, texts: dict[Path, str]) -> None:
    paths = re.findall(r"`(\w+/[\w/.]*)`", texts[PAGE])
    assert paths
    assert not [path for path in paths if not (root / path).exists()]


def test_the_functions_of_the_payment_stand_where_the_map_says(
    texts: dict[Path, str], trees: dict[Path, ast.Module]
) -> None:
    steps = re.findall(r"\| (`[\w.`, ]+`) \| `([\w/]+\.py)` \|$", texts[PAGE], re.MULTILINE)
    assert steps
    for functions, file in steps:
        defined = {getattr(node, "name", "") for node in ast.walk(trees[Path(file)])}
        assert set(re.findall(r"\w+", functions)) <= defined, file
