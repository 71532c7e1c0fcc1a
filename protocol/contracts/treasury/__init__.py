"""treasury: funds, budgets, payments that several people approve, streams, and the closing of a year.

A fund is a designated reserve: an equity account of class 3030 that never goes below zero. It is filled from
surplus (Dr 3050, Cr 3030) or by a gift (Dr 2010, Cr 3030). A payment books the cost and frees the reserve:
Dr 5020 of its line, Cr 2010 of the payee, and Dr 3030, Cr 3050. So the books stay whole without a second kind
of cash, and what a fund may still spend is one balance.

The board or gov decides on funds and budgets; only gov may allow a deficit. Who
asks never approves, nor does who is paid; `pay` is for anybody once the payment is due, so that a job can do
it. All sums of a report come from class totals.

*Source*: docs/internals/ledger.md#treasury.

Read `records.py`, `funds.py`, `spending.py`, `years.py`, `closing.py`, `queries.py`, `contract.py`.
"""
