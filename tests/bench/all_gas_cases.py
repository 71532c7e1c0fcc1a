"""The gas cases of all methods: those that are written out in this folder, and the tests that keep one."""

import ast
from operator import attrgetter
from pathlib import Path

from tests.bench.audit_gas_cases import found_audit, make_audit_cases
from tests.bench.coop_gas_cases import make_coop_cases, make_coop_world
from tests.bench.gas_cases import Prepared, make_cases, make_world, prepare
from tests.bench.opening_gas_cases import make_opening_cases, make_opening_world
from tests.bench.secret_gas_cases import make_secret_cases
from tests.bench.surplus_gas_cases import make_calendar_case, make_surplus_cases, make_surplus_world
from tests.protocol import calls

TESTS = Path(__file__).parents[1] / "protocol" / "contracts"


def prepare_written_cases() -> dict[tuple[int, int], Prepared]:
    """Return each written case in its world, by (contract, method)."""
    world, hall = make_world(), make_coop_world()
    newcomer, sharing = make_opening_world(), make_surplus_world()
    found_audit(hall)
    groups = (
        (world, make_cases(int(world.time))),
        (hall, make_coop_cases(hall) | make_audit_cases(hall) | make_calendar_case()),
        (newcomer, make_opening_cases(newcomer)),
        (sharing, make_surplus_cases(sharing)),
        make_secret_cases(),
    )
    return {key: prepare(case, where) for where, cases in groups for key, case in cases.items()}


def find_keeping_tests() -> dict[tuple[int, int], str]:
    """Return the tests that call `keep_gas_case`, as pytest names them, by (contract, method)."""
    found = {}
    for path in sorted(TESTS.rglob("test_*.py")):
        source = path.read_text(encoding="utf-8")
        for test in ast.parse(source).body if "keep_gas_case(" in source else ():
            for node in ast.walk(test) if getattr(test, "name", "").startswith("test_") else ():
                match node:
                    case ast.Call(ast.Name("keep_gas_case"), [_, ast.Call(args=[*_, ast.Call(method)])]):
                        name = ast.unparse(method).removeprefix("calls.")
                        found[attrgetter(name)(calls).key] = f"{path}::{test.name}"
    return found
