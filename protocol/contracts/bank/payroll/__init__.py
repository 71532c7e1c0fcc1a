"""Payroll check-off: employers deduct members' payments from their pay, and remit them in one sum.

Read `employers.py`, `deduction_lists.py`, `schedules.py` and `distribution.py`. What the posting of entries
needs stands below this package, in `payroll_records.py` and `payroll_payments.py`.

*Source*: docs/internals/bank.md#payroll.
"""
