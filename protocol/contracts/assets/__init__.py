"""assets: currencies, cashiers, custody, payments and escrow.

A member's free balance is class 2010, a teller's float class 1020, what lies with a custodian (a bank) class
1010: cash that comes in debits the float and credits the member, so what all members can claim is always what
somebody holds. Above a teller's own limit the movement is a hold that a second teller confirms. A custodian
says what really lies with him; when that is less than the books say, nothing more is issued until an auditor
has seen that it is enough.

Every account may receive, member or not, and a teller opens accounts for those who bring cash.

Money is issued by cashing in. An escrow is a hold with an arbiter, so its deadline releases it without a job.
A frozen balance still receives.

*Source*: docs/internals/ledger.md#assets.

Read `records.py`, `issue.py`, `cash.py`, `receipts.py`, `deposits.py`, `till_work.py`, `custody.py`,
`payments.py`, `escrow.py`, `freezes.py`, `queries.py`.
"""
