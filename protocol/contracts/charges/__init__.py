"""charges: what a co-op charges for an account or an action, beside the entry fee and a loan's own fee.

A charge on an action is shown before signing and posted with the action. A periodic charge begins 30 days
after its decision and takes only the free balance; the rest stays owed, off the books.

The records, and the functions that other contracts call, are in `charging/`. Here, `decisions.py` creates,
changes and ends charges, `daily_job.py` assesses and collects periodic ones, and `waivers.py` waives them.

*Source*: docs/internals/ledger.md#charges.
"""
