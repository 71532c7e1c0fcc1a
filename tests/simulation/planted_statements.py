"""Bugs that give money to the wrong member while the bank agrees. Their form is in `planted.py`."""

from tests.simulation.planted import Mutant

T_MONTHS = "tests/node/backoffice/bank/test_simulated_months.py::test_each_member_has_what_they_paid"

STATEMENTS = (
    Mutant(
        "batch-follows-one-payer",
        "node/client/statements/camt.py",
        "if len(details) > 1 and not parts:",
        "if False:",
        T_MONTHS,
    ),
    Mutant(
        "equal-balances-continue",
        "node/backoffice/bank/runs.py",
        "    if number == next_number and next_page == page + 1:",
        "    if after.first_day >= before.last_day:",
        T_MONTHS,
    ),
    Mutant(
        "reversal-takes-a-stranger",
        "node/backoffice/bank/matching.py",
        "    if target != SUSPENSE:\n        return _reverse(",
        "    if True:\n        return _reverse(",
        T_MONTHS,
    ),
    Mutant(
        "changed-entries-pass",
        "node/backoffice/bank/comparison.py",
        "self.found.discrepancies.append(Discrepancy(kind, booked.posted, listed))",
        "pass",
        T_MONTHS,
    ),
)
