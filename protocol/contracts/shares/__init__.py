"""shares: classes of share capital, holdings, instalments, pledges, and the queue of those who want out.

A share is paid from the free balance (Dr 2010, Cr 3010). The capital of a member is the contract's own ledger
account with the member's number as `sub`, so a redemption needs no authority of the member when its turn
comes. An instalment waits in class 2040 until it makes a whole share; so the sum of holdings times par is the
total of class 3010, exactly.

Redemption is first come, first served, within a yearly cap and a solvency test, at par less the member's
part of losses: when equity, reserves included, is less than share capital, shares bring
`floor(count * par * equity / capital)` (version 1 rounds each share), and the rest is credited to the surplus
account. Reserves are never paid out.
What is owed to the co-op comes first through pledges: a pledged share cannot be redeemed.

The redemption period counts from the newest purchase. An applicant takes share capital back at par and at
once, since it never was at risk. A member who leaves over a vote is paid ahead of the queue.

*Source*: docs/internals/ledger.md#shares.

Read `records.py`, `methods.py` (buying), `queue.py` (leaving), `queries.py`, `contract.py`.
"""
