"""finance: the mathematics of interest and repayment, in exact integers, for anybody to recompute.

Pure functions of dates, amounts and rates. Read `day_count.py` (how long is a period), `schedule.py` (what is
due when), `allocation.py` (what a repayment pays), `provisioning.py` (classes and allowances),
`annual_rate.py` (what a loan costs a year, for disclosure).

*Source*: docs/internals/ledger.md#rounding, #lending, #d3, #d4, #d19.
"""
