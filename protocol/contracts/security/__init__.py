"""security: guarantees and collateral for loans, and auctions of collateral.

It knows of a loan its number, its borrower, its asset, and what `lending` passes to `api.py`. A guarantee
locks a part of the guarantor's savings from the offer on, so a promise is always worth its amount. Collateral
is an asset that this contract keeps, or something on paper that valuers have valued; what it counts for is
its value less a haircut.

A ring of members who stand for one another is worth less than it looks: who would close one of up to three
members, whichever way each promise points, is refused. The co-op may allow rings; then credit counts them
half.

When a loan is not paid, the guarantors pay in equal parts of what they hold, by largest remainder, out of
what is locked; collateral is sold by an auction whose price falls by the hour or the day, to the first who
bids. What is unsold at the floor goes back to the list of the loan, from which it can be offered again.

A guarantee locks savings instead of holding them in the ledger, so they go on earning. Kept collateral lies
in class 2040 under the number of its loan, because a hold cannot be released in part. An auction without a
buyer ends by the clock, without a job.

*Source*: docs/internals/ledger.md#lending, #security.

Read `records.py`, `guarantees.py`, `collateral.py`, `auctions.py`, `api.py`, `events.py`, `queries.py`,
`contract.py`.
"""
