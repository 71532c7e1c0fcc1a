"""What a reconciliation counts as unidentified while an employer's payment waits for its distribution."""

import pytest

from tests.protocol.contracts.bank.banked import by_two, import_rows, row, total
from tests.protocol.contracts.bank.payroll_coop import (
    EMPLOYER,
    employed,
    join,
    make_deduction_list,
    run_jobs,
    schedule_calls,
)


@pytest.mark.parametrize(
    ("payments", "remitted", "unidentified", "days_ago"),
    [(1, 1_800_00, 700_00, 1), (1, 3_200_00, 900_00, 2), (99, 10_00, 700_00, 1)],
)
def test_only_what_no_schedule_awaits_is_unidentified(payments, remitted, unidentified, days_ago):
    coop = employed()
    join(coop, coop.staff[0], 3_000_00)
    make_deduction_list(coop)
    accept, entering = schedule_calls(coop, [(coop.staff[0], 3_000_00)])
    assert by_two(coop, accept) == 0
    coop.do(coop.bookkeeper, *entering)
    rows = [row(coop, remitted, EMPLOYER, coop.today - 2) for _ in range(payments)]
    import_rows(coop, [*rows, row(coop, 700_00, day=coop.today - 1)])
    found = coop.ask("bank", "reconciliation", 1).unidentified
    assert (found.amount, found.since) == (unidentified, coop.today - days_ago)
    run_jobs(coop)
    assert total(coop, 2180) == 700_00 + max(0, remitted - 3_000_00)
