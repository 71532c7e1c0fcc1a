"""audit: who may read the books and for how long, what they found, and the limits that members have set.

An engagement names a reader, what he may read and of which days. The chain only keeps it: gateways ask
`readers.py` at every call. Who holds an office other than that of an auditor, or signs for the board, is no
reader, from the moment in which he does.

A finding has an owner, which is an office, and a time by which it must be answered. Its words never come
here, only their digest. No finding is deleted, and none is closed by those whom it concerns.

*Source*: docs/board/audit.md.

Read `records.py`, `readers.py`, `methods.py`, `queries.py`, `contract.py`.
"""
