"""Every method has a calibration case, and every case succeeds, so `scripts/calibrate_gas` sees them all."""

from protocol.builtins import LATEST
from protocol.errors import Code
from tests.bench.audit_gas_cases import found_audit, make_audit_cases
from tests.bench.coop_gas_cases import make_coop_cases, make_coop_world
from tests.bench.gas_cases import Case, list_missing, make_cases, make_world, prepare, run_case
from tests.bench.lending_gas_cases import make_later_cases
from tests.bench.opening_gas_cases import make_opening_cases, make_opening_world
from tests.bench.secret_gas_cases import make_secret_cases
from tests.bench.surplus_gas_cases import make_calendar_case, make_surplus_cases, make_surplus_world
from tests.protocol.ledger_world import World


def run_all(world: World, cases: dict[tuple[int, int], Case]) -> None:
    for (contract, method), case in cases.items():
        outcome, gas = run_case(world.state, *prepare(case, world))
        assert (outcome.code, outcome.reason) == (Code.OK, None), (contract, method)
        assert gas > 0


def test_every_method_has_a_case_that_succeeds() -> None:
    world, hall = make_world(), make_coop_world()
    cases, of_coop = make_cases(int(world.time)), make_coop_cases(hall) | make_later_cases(hall)
    found_audit(hall)
    of_coop |= make_audit_cases(hall) | make_calendar_case()
    newcomer = make_opening_world()
    of_opening = make_opening_cases(newcomer)
    sharing = make_surplus_world()
    of_surplus = make_surplus_cases(sharing)
    polling, of_polling = make_secret_cases()
    run_all(polling, of_polling)
    assert list_missing(of_polling | cases | of_coop | of_opening | of_surplus) == []
    run_all(world, cases)
    run_all(hall, of_coop)
    run_all(newcomer, of_opening)
    run_all(sharing, of_surplus)


def test_a_method_without_a_case_is_seen() -> None:
    every = dict.fromkeys(LATEST.methods, Case(()))
    del every[16, 7], every[31, 20]
    assert list_missing(every) == ["assets.transfer", "lending.backdate"]
