"""bank: money that arrives and leaves through a bank, a mobile-money account or a token address.

Two officers approve the list of a statement's entries, and anybody then posts it in parts. The chain keeps a
key for each entry, so none is posted twice, and refuses a statement whose closing balance the books would not
reach. Money that nothing matches waits as an open item until two officers assign it.

*Source*: docs/internals/bank.md.

Read `records.py` with `../bank_links.py`, then `statements.py`, `placing.py` and `targets.py`.
"""
