"""The running principal in a loan's statement, also where the ledger has stored no split of its payments."""

import pytest

from node.backoffice.counter.loan_statement import Split, read_loan_period
from node.backoffice.terms.products import LOAN
from protocol.vm.view import View
from tests.protocol.contracts.loan_coop import PLAIN, day_of, go_to
from tests.protocol.contracts.settlement import leavers
from tests.protocol.founded import FORM, c, staffed


@pytest.mark.parametrize("form", [2, FORM])
def test_s13_the_principal_runs_through_an_instalment_an_advance_and_its_refund(form):
    coop = staffed(form=form)
    ada, product = coop.members[20], leavers.offer(coop, LOAN, **PLAIN)
    go_to(coop, "2026-06-15")
    loan = leavers.borrow(coop, ada, 120_000_00, product, 12)
    for day, amount in (("2026-07-15", 11_200_00), ("2026-08-10", 11_100_00)):
        go_to(coop, day)
        coop.do(ada, c("lending.repay", ada, loan, amount))
    coop.do(ada, c("lending.refund", ada, loan))

    def read(first, end):
        period = read_loan_period(View(coop.state), loan, range(day_of(first), day_of(end)), coop.today)
        return period.opening, [line[1:] for line in period.lines], period.closing

    assert read("2026-06-01", "2026-07-01") == (120_000_00, [], 120_000_00)
    assert read("2026-07-01", "2026-08-01") == (
        120_000_00,
        [(Split(10_000_00, 1_200_00), 110_000_00)],
        110_000_00,
    )
    lines = [(Split(10_000_00, 1_100_00), 100_000_00), (Split(-10_000_00, -1_100_00), 110_000_00)]
    assert read("2026-08-01", "2026-09-01") == (110_000_00, lines, 110_000_00)
