"""settlement: what a member who leaves receives, and who receives it after a death.

`members` decides who is leaving. This contract then does in one call what the member could otherwise do only
piece by piece: it releases the savings, repays the debts, queues the shares for redemption, and ends the
membership once nothing is left. Only it pays out member deposits. What cannot be paid yet, such as savings
that guarantee a loan, stays where it is, and a later call pays it.

A member signs only the digest of a list of nominees. Those who settle an estate reveal the list and cannot
change it. No name is in it: each nominee is a salted digest, with an account if they have one.

*Source*: docs/internals/ledger.md#exit-settlement.

Read `records.py`, `plan.py`, `exits.py`, `nominees.py`, `contract.py`.
"""
