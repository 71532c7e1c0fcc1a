"""The worked examples in `samples/`: each file has a rule, what is given and what is expected."""

import json
from pathlib import Path

import pytest

from node.devtools.testkit.coverage import load_scenarios
from tests.protocol.contracts.coop_world import check_books

CASES = [json.loads(path.read_text("utf-8")) for path in sorted(Path(__file__).parent.glob("samples/*.json"))]


def examples_of(rule):
    """Run a test for each case of a rule, with `given` and `expected`."""
    cases = [
        pytest.param(one["given"], one["expected"], id=one["case"]) for one in CASES if one["rule"] == rule
    ]
    assert cases, rule
    return pytest.mark.parametrize(("given", "expected"), cases)


def check_all(coop, module):
    """Check the books, the purses, and what is always true of a module."""
    check_books(coop)
    coop.check_books()
    load_scenarios(module).check(coop)
