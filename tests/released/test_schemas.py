"""No version of a contract changes its fingerprint, keys, fields, bounds, gas or error codes."""

import json
from pathlib import Path

import pytest

from protocol.builtins import BUILTINS, LATER_VERSIONS
from tests.released.schemas import describe

HERE = Path(__file__).parent
RECORDED = [
    section.splitlines()
    for path in (*sorted(HERE.glob("*/schemas.txt")), HERE / "later_schemas.txt")
    for section in path.read_text().strip().split("\n\n")
    if section
]
CONTRACTS = {f"contract {c.name} version {c.version}": c for c in (*BUILTINS, *LATER_VERSIONS)}


def test_every_version_is_recorded() -> None:
    assert sorted(lines[0] for lines in RECORDED) == sorted(CONTRACTS), "see tests/released/README.md"


def test_no_released_version_is_in_the_file_that_gets_rewritten() -> None:
    released = {name for path in HERE.glob("*/surface.json") for name in json.loads(path.read_bytes())}
    lines = (HERE / "later_schemas.txt").read_text().splitlines()
    unfrozen = released & {line.removesuffix(" version 1") for line in lines}
    assert not unfrozen, "move these from later_schemas.txt to the schemas.txt of their release"


@pytest.mark.parametrize("recorded", RECORDED, ids=lambda lines: lines[0])
def test_a_version_keeps_its_schema(recorded: list[str]) -> None:
    assert describe(CONTRACTS[recorded[0]]).splitlines() == recorded
