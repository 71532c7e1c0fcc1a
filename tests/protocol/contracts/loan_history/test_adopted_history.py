"""What version 3 did to a loan is corrected by a statement that is posted after the upgrade."""

from functools import cache

from tests.protocol.contracts.bank.banked import link, total
from tests.protocol.contracts.loan_coop import go_to, offer_product
from tests.protocol.contracts.loan_history.usual_loan import (
    bounce,
    current,
    savings,
    spend,
    state,
    status,
    transfer,
)
from tests.protocol.contracts.settlement import leavers
from tests.protocol.founded import staffed


@cache
def lend_under_version_3():
    coop = staffed(form=2)
    coop.ada, coop.bo, coop.shop = coop.members[20:23]
    coop.bookkeeper, coop.product = coop.treasurers[1], offer_product(coop, form=2)
    link(coop)
    go_to(coop, "2026-06-15")
    coop.pledged = leavers.save(coop, coop.bo, 60_000_00, leavers.BOOK)
    coop.loan = leavers.borrow(
        coop, coop.ada, 120_000_00, coop.product, 12, [(coop.bo, coop.pledged, 60_000_00)]
    )
    spend(coop, coop.ada)
    return coop


def test_a_loan_that_was_closed_before_runs_again_on_its_schedule_without_its_guarantee():
    coop = lend_under_version_3().fork()
    row = transfer(coop, 121_200_00, "2026-07-15")
    old = coop.fork()
    bounce(old, row, "2026-07-17")
    assert (status(old), total(old, 1630)) == ("closed", 121_200_00)
    coop.adopt_newest()
    bounce(coop, row, "2026-08-14")
    assert (status(coop), state(coop).due, total(coop, 1630)) == ("active", 11_200_00 + 26 * 5_00, 0)
    assert savings(coop, coop.pledged)[1] == 0


def test_a_guarantor_who_was_called_before_is_repaid():
    coop = lend_under_version_3().fork()
    go_to(coop, "2026-10-19")
    coop.adopt_newest()
    go_to(coop, "2026-11-10")
    before = savings(coop, coop.pledged)[0]
    transfer(coop, 45_070_00, "2026-10-16", "2026-11-10")
    balance, locked = savings(coop, coop.pledged)
    assert (locked, current(coop), state(coop).due) == (40_000_00, 0, 0)
    assert 45_100_00 <= balance - before < 45_200_00, "with any interest that has been credited since"
