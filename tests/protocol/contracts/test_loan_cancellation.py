"""Two officers cancel a loan that was paid out by mistake, and the board releases a written-off claim."""

from functools import cache

import pytest

from node.backoffice.terms.products import LOAN, SAVINGS
from protocol.contracts.charging.records import Destination, Occasion, Price
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.lending.cancellation import CANCEL_DAYS_MAX
from protocol.contracts.lending.errors import CancellationError, LendingError
from protocol.contracts.lending.records import LoanStatus
from tests.bench.gas_cases import gov, keep_gas_case
from tests.protocol.calls import lending
from tests.protocol.contracts.bank.banked import total
from tests.protocol.contracts.charges.charging import balance, change, decide, set_balance
from tests.protocol.contracts.lending_world import check_sums
from tests.protocol.contracts.loan_coop import PLAIN, go_to
from tests.protocol.contracts.settlement import leavers
from tests.protocol.founded import DAY, DOC, c, staffed

CLASSES = (1110, 1120, 1130, 1190, 2080, 2090, 2110, 4010, 4020, 4030, 5030)


@cache
def _lend(pledge):
    coop = staffed()
    coop.ada, coop.bo = coop.members[20:22]
    coop.product = leavers.offer(coop, LOAN, **PLAIN | {"fee_rate": "1 %"})
    book = leavers.offer(coop, SAVINGS, like="book", name="Plain book", rate="0 %")
    coop.charge = decide(
        coop, Occasion.DISBURSEMENT, Price(rate_ppm=10_000, tax_bp=2_000), to=Destination.PAYABLES
    )
    go_to(coop, "2026-12-15")
    coop.bring_cash(coop.till, coop.bo, 120_000_00)
    coop.pledged = coop.do(coop.bo, c("savings.open", coop.bo, book, 120_000_00))
    set_balance(coop, coop.ada, 0)
    guarantees = [(coop.bo, coop.pledged, pledge)] if pledge else []
    coop.loan = leavers.borrow(coop, coop.ada, 120_000_00, coop.product, 12, guarantees)
    return coop


def lend(pledge=20_000_00):
    """Return a co-op that has just lent Ada 120,000, less a fee of 1 % and insurance of 1 % plus 20 % tax."""
    return _lend(pledge).fork()


def cancel(coop, *second):
    call = c("lending.cancel_disbursement", coop.loan, DOC)
    return coop.send(coop.loan_officers[0], call, beside=second or coop.treasurers[:1]).code


@pytest.mark.parametrize("days", [0, CANCEL_DAYS_MAX])
def test_m19_a_cancelled_loan_leaves_nothing_in_either_year(days):
    coop = lend()
    assert balance(coop, coop.ada) == 117_360_00
    keep_gas_case(coop, gov(lending.cancel_disbursement(coop.loan, DOC)))
    coop.wait(days * DAY)
    assert cancel(coop, coop.ada) == ControlsError.SIGNATURES
    assert cancel(coop) == 0
    assert cancel(coop) == LendingError.STATUS
    assert balance(coop, coop.ada) == coop.ask("savings", "account", coop.pledged).locked == 0
    go_to(coop, "2027-02-20")
    assert [total(coop, one) for one in CLASSES] == [0] * len(CLASSES)
    year = coop.ask("treasury", "year", 1, 2026).classes
    assert [one for one in year if one.class_ in CLASSES and one.closing] == []
    check_sums(coop, coop.product)


def test_a_loan_is_not_cancelled_once_it_is_spent_paid_on_old_or_charged_otherwise():
    spent, paid, old, repriced = (lend() for _ in range(4))
    set_balance(spent, spent.ada, 117_359_99)
    paid.do(paid.ada, c("lending.repay", paid.ada, paid.loan, 100_00))
    old.wait((CANCEL_DAYS_MAX + 1) * DAY)
    change(repriced, repriced.charge, Price(rate_ppm=5_000))
    assert cancel(spent) == CancellationError.MONEY_GONE
    assert cancel(paid) == cancel(old) == cancel(repriced) == CancellationError.NOT_CANCELLABLE
    paid.checked(paid.loan_officers[0], c("lending.reverse", paid.loan, 1))
    assert cancel(paid) == 0 == balance(paid, paid.ada)


@pytest.mark.parametrize("pledge", [0, 20_000_00])
def test_m19_the_board_releases_the_rest_of_its_own_claim_and_not_a_guarantors(pledge):
    coop = lend(pledge)
    ada, loan = coop.ada, coop.loan
    set_balance(coop, ada, 0)
    go_to(coop, "2027-02-20")
    coop.checked(coop.committee[0], c("lending.write_off", loan, DOC))
    claim = coop.ask("lending", "claim", loan)
    set_balance(coop, ada, 50_000_00)
    coop.do(ada, c("lending.recover", ada, loan, 50_000_00))
    release, too_much = (c("lending.release_claim", loan, claim.owed - 50_000_00 + more) for more in (0, 1))
    assert coop.send(coop.directors[0], release, beside=coop.directors[1:2]).code == ControlsError.SIGNATURES
    assert coop.request(coop.directors[0], too_much).code == CancellationError.ABOVE_CLAIM
    keep_gas_case(coop, gov(lending.release_claim(loan, claim.owed - 50_000_00)))
    assert coop.resolve(release)[1] == 0
    bos = balance(coop, coop.bo)
    set_balance(coop, ada, 30_000_00)
    coop.wait(2 * DAY)
    assert (balance(coop, ada), balance(coop, coop.bo)) == (30_000_00 - pledge, bos + pledge)
    assert (total(coop, 4040), coop.ask("lending", "loan", loan).status) == (50_000_00, LoanStatus.RECOVERED)
