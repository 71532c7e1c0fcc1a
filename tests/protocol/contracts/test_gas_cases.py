"""Every method has a calibration case, and every case succeeds, so `scripts/calibrate_gas` sees them all."""

import pytest

from protocol.builtins import LATEST
from protocol.errors import Code
from tests.bench.all_gas_cases import find_keeping_tests, prepare_written_cases
from tests.bench.gas_cases import by, keep_gas_case, list_missing, run_case
from tests.protocol.calls import assets
from tests.protocol.ledger_world import ALICE, BOB, COOP, World


def test_every_method_has_a_case_that_succeeds() -> None:
    written = prepare_written_cases()
    assert list_missing(written | find_keeping_tests()) == [], "call keep_gas_case in its test"
    for key, prepared in written.items():
        outcome, gas = run_case(*prepared)
        assert (outcome.code, outcome.reason) == (Code.OK, None), key
        assert gas > 0


def test_a_case_that_fails_is_not_kept() -> None:
    too_much = by(ALICE, assets.transfer(ALICE, BOB, COOP, amount=1 << 50, memo=None))
    with pytest.raises(AssertionError):
        keep_gas_case(World(), too_much)


def test_a_method_without_a_case_is_seen() -> None:
    every = dict.fromkeys(LATEST.methods)
    del every[16, 7], every[31, 20]
    assert list_missing(every) == ["assets.transfer", "lending.backdate"]
