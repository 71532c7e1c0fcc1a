"""teller: the receipts of the counter, their reversal, and the write-off of what a reversal leaves owed.

The cash, the receipt and the second count are those of `assets/deposits.py`, and the way from the current
account to loans, savings and shares is `allocation.py`. This contract joins the two, and remembers where each
deposit went so that it can be reversed.

*Source*: docs/internals/ledger.md#teller.

Read `records.py`, `deposits.py`, `debits.py`, `paper.py`, `reversals.py`.
"""
