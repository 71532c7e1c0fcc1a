"""Collection and security: each corrected rule beside what version 1 makes of the same history."""

from typing import Any

import pytest

from protocol.builtins import LATER_VERSIONS
from protocol.contracts.lending.records import LoanStatus
from tests.protocol.calls import lending
from tests.protocol.contracts.coop_world import DAY
from tests.protocol.contracts.lending_world import check_lending
from tests.protocol.contracts.test_lending_enforcement import Strict
from tests.protocol.ledger_world import ALICE

PENALTIES_LAST = (3, 2, 1, 0, 7, 6, 5, 4, 8, 9, 10, 11)


def open_bank(version: int, **changes: Any) -> Strict:
    bank = Strict(**changes)
    if version == 2:
        bank.take(*LATER_VERSIONS)
    return bank


def go_late(bank: Strict, days: int) -> None:
    """Leap to noon of the day on which the first row of loan 1 is so late."""
    bank.run(seconds=(bank.rows_of(1)[0].due_day + days) * DAY + DAY // 2 - bank.time)


@pytest.mark.parametrize("version", [1, 2])
def test_a_penalty_alone_is_charged_off_and_recovered(version: int) -> None:
    bank = open_bank(version, enforce_days=120, penalty_flat=500, order=PENALTIES_LAST)
    bank.borrow(ALICE, 4_900, 1)
    go_late(bank, 120)
    assert (bank.loan(1).status, bank.lost(1)) == (LoanStatus.CHARGED_OFF, 4_949 + 500 - 5_000)
    assert bank.do(ALICE, lending.recover(ALICE, loan=1, amount=1_000)) == (449,)
    assert bank.loan(1).status == LoanStatus.RECOVERED
    check_lending(bank)
