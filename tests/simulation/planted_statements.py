"""Bugs that give money to the wrong member while the bank agrees. Their form is in `planted.py`."""

from tests.simulation.planted import Mutant

T_MONTHS = "tests/node/backoffice/bank/test_simulated_months.py::test_each_member_has_what_they_paid"
T_RECONCILING = "tests/node/backoffice/bank/test_reconciling.py::test_"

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
    Mutant(
        "pending-row-is-credited",
        "node/client/statements/table_balances.py",
        "return lines if is_covered else lines[:end]",
        "return lines",
        T_RECONCILING + "an_entry_that_is_not_booked_is_not_credited[csv]",
    ),
    Mutant(
        "balances-vouch-for-a-swept-day",
        "node/backoffice/bank/periods.py",
        "if is_swept or any(",
        "if any(",
        T_RECONCILING + "a_missing_day_of_a_swept_account_is_noticed[True-mt940]",
    ),
    Mutant(
        "only-marked-debits-return",
        "node/backoffice/bank/matching.py",
        "    _match_return,\n",
        "",
        T_RECONCILING + "an_ordinary_debit_takes_back_the_credit_whose_reference_it_quotes_and_no_other",
    ),
    Mutant(
        "batch-includes-today",
        "node/backoffice/bank/batches.py",
        "today - 1 if until is None",
        "today if until is None",
        T_RECONCILING + "a_batch_ends_yesterday_so_that_a_later_download_agrees[csv]",
    ),
)
