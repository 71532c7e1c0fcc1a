"""Code asks for a named rule, and never compares the version of a built-in contract with a number."""

import ast
import re

import pytest

VERSION_IN_FORCE = re.compile(r"(\bcontract|\]|\brunning)\.version$|(versions|running)\b.*(\.get\(.*\)|\])$")
FIXED_VERSION = re.compile(r"\d+$|.*VERSION")


def list_comparisons(tree):
    """List the lines that compare a version that a chain runs with a fixed one."""
    for node in ast.walk(tree):
        if isinstance(node, ast.Compare):
            sides = [ast.unparse(side) for side in (node.left, *node.comparators)]
            if any(map(VERSION_IN_FORCE.search, sides)) and any(map(FIXED_VERSION.match, sides)):
                yield node.lineno


@pytest.mark.parametrize(
    "source",
    [
        "ctx.contract.version >= 2",
        "ctx.registry.by_id[ID].version < LIEN_VERSION",
        "dict(get_versions(view)).get(ID, 1) == 1",
        "versions[ID] >= VERSION_3.version",
    ],
)
def test_a_comparison_is_found(source):
    assert list(list_comparisons(ast.parse(source))) == [1]


def test_the_source_compares_no_contract_version(texts, trees):
    found = [
        f"{path}:{line}"
        for path, tree in trees.items()
        if path.parts[0] in ("protocol", "node") and "version" in texts[path]
        for line in list_comparisons(tree)
    ]
    assert not found, "Declare a rule in the contract's rules.py, and ask for it by name."
