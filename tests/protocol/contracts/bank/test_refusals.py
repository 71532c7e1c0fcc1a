"""What an officer is told when an account, a target, an original or a pay-out does not fit."""

import pytest

from protocol.contracts.bank.errors import BankError
from protocol.contracts.bank.payout_errors import PayoutError
from protocol.contracts.bank.records import Target, TargetKind
from tests.protocol.contracts.bank.banked import (
    assign_call,
    banked,
    by_two,
    import_call,
    import_rows,
    make_statement,
    open_items,
    row,
)


def test_a_statement_needs_a_linked_account():
    coop = banked()
    statement, _ = make_statement(coop, [row(coop, 5_00)])
    assert by_two(coop, import_call(statement, account=9)) == BankError.NO_ACCOUNT


@pytest.mark.parametrize(
    ("target", "code"),
    [
        (Target(TargetKind.GENERAL, 2010), BankError.TARGET),
        (Target(TargetKind.REVERSAL, original=bytes(16)), BankError.NO_ORIGINAL),
        (Target(TargetKind.PAYOUT, 1), PayoutError.ENTRY_DIFFERS),
    ],
)
def test_a_debit_stays_open_if_its_target_does_not_fit(target, code):
    coop = banked()
    import_rows(coop, [row(coop, -5_00)])
    before = open_items(coop)
    assert by_two(coop, assign_call(max(before), target, 5_00)) == code
    assert open_items(coop) == before
