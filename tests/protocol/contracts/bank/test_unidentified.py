"""What a reconciliation counts as unidentified while an employer's payment waits for its distribution."""

import pytest

from protocol.contracts.bank import reconciliation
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
    ("remitted", "looked_at", "unidentified", "days_ago"),
    [
        (1_800_00, (1, 1), 700_00, 1),
        (3_200_00, (1, 1), 900_00, 2),
        (1_800_00, (0, 1), 2_500_00, 2),
        (1_800_00, (1, 0), 2_500_00, 2),
    ],
)
def test_only_what_no_schedule_awaits_is_unidentified(
    monkeypatch, remitted, looked_at, unidentified, days_ago
):
    monkeypatch.setattr(reconciliation, "REMITTANCES_MAX", looked_at[0])
    monkeypatch.setattr(reconciliation, "SCHEDULES_MAX", looked_at[1])
    coop = employed()
    join(coop, coop.staff[0], 3_000_00)
    make_deduction_list(coop)
    accept, entering = schedule_calls(coop, [(coop.staff[0], 3_000_00)])
    assert by_two(coop, accept) == 0
    coop.do(coop.bookkeeper, *entering)
    import_rows(coop, [row(coop, remitted, EMPLOYER, coop.today - 2), row(coop, 700_00, day=coop.today - 1)])
    found = coop.ask("bank", "reconciliation", 1).unidentified
    assert (found.amount, found.since) == (unidentified, coop.today - days_ago)
    run_jobs(coop)
    assert total(coop, 2180) == 700_00 + max(0, remitted - 3_000_00)
