"""multisig: programs that wait for the signers of an account, who need not sign one envelope together.

Anybody whom an account's policy names may propose a program in its name. The others approve, each bound to
the hash of the program; the approval that meets the policy runs it at once, with the authority of the
account, as a program of its own inside the approver's transaction: all of it or nothing. A run that fails
leaves the program open for another try until it expires. When the policy changes, what is open becomes void.

An account may have rules for a method: up to so much, another policy and a delay of its own; the first tier
that is large enough counts. So "2 of 5 up to 10,000, above 3 of 5 and a day" is an account whose own policy
asks for all five, and two tiers; its own policy changes them, and is what one envelope needs
(docs/internals/decisions.md#role-delays).

From version 2 on, a tier's amount limits the sum of 30 days, and each approver meets at most one leaf.

A role that acts with a delay is used by a program that waits here: proposed by its holder, seen by everybody,
and run when it has waited as long as the role asks for. Until then it fails and stays open, and the guardian
of the role can cancel it.

A key of the policy is met by the account that this key alone controls, an account by itself, a role by any
approver who holds it now. Spending limits are grants.

*Source*: docs/developers/transactions.md#key-policies; docs/internals/ledger.md#multisig.

Read `records.py`, `rule_limits.py`, `signers.py`, `methods.py`, `queries.py`, `contract.py`.
"""
