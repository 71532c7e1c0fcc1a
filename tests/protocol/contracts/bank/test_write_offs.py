"""A loss that is booked in several steps still meets a limit, or stays in sight."""

import pytest

from protocol.contracts.bank.records import Target, TargetKind
from protocol.contracts.controls.errors import ControlsError
from tests.protocol.contracts.bank.banked import (
    assign,
    assign_call,
    by_two,
    import_rows,
    open_items,
    row,
    total,
)
from tests.protocol.contracts.controls.office import enter, open_office, sign
from tests.protocol.founded import c

CLAIMS = (1610, 0, None)


@pytest.fixture
def coop():
    return open_office()


def post_by_two(coop, debit, credit, shillings):
    return sign(coop, enter(coop, coop.bookkeeper, credit, shillings, debit), coop.manager)[0]


@pytest.mark.parametrize("through", [2110, 2190, 1510])
def test_a_claim_that_is_settled_without_money_counts_as_a_payment(coop, through):
    bank, other = (1010, 0, coop.bank.address), (through, 0, None)
    assert post_by_two(coop, CLAIMS, bank, 400_000) and post_by_two(coop, (5020, 0, None), other, 200_000)
    assert post_by_two(coop, other, CLAIMS, 50_000)
    rest = enter(coop, coop.bookkeeper, CLAIMS, 150_000, other)
    assert sign(coop, rest, coop.manager, coop.supervisor) == [False, True]
    assert post_by_two(coop, bank, CLAIMS, 120_000) and post_by_two(coop, (1610, 1, None), CLAIMS, 80_000)
    assert total(coop, 1610) == 80_000_00


def test_banked_cash_is_in_transit_again_when_its_clearing_is_reopened(coop):
    coop.bring_cash(coop.till, coop.members[20], 200_000_00)
    coop.do(coop.bank, c("assets.settle", coop.bank, coop.till, 1, 200_000_00, coop.ref()))
    import_rows(coop, [row(coop, 200_000_00, Target(TargetKind.TRANSIT))])
    before = open_items(coop)
    cash, line = sorted(before)[-2:]
    assign(coop, cash, Target(TargetKind.TRANSIT, line), 200_000_00)
    assert by_two(coop, c("bank.reopen", cash)) == 0
    write_off = assign_call(cash, Target(TargetKind.GENERAL, 5020), 200_000_00)
    assert by_two(coop, write_off) == ControlsError.SIGNATURES
    assert (open_items(coop), total(coop, 1620), total(coop, 5020)) == (before, 0, 0)
    assign(coop, line, Target(TargetKind.TRANSIT, cash), 200_000_00)
    assert not open_items(coop)
