"""voting: proposals, votes and elections of the members, and the running of what has passed.

A proposal is a program with a type. The type's policy says who votes with what weight, how long, what
passing takes, and which methods such a program may call at all; policy, program, electorate and weights are
fixed when the proposal is made. Votes are counted as they come, so a tally is always there and costs nothing.
What has passed waits for its time lock and then runs by itself, with the authority `gov`, but only what its
type may.

Sealed ballots are votes that are opened later; delegates carry the votes of members who do not vote
themselves. Elections are `elections.py`. What "may" means is kept in policies, and a policy changes by a vote
of the type that may call `set_policy`, never in favour of the vote that changes it.

*Source*: docs/internals/ledger.md#voting, #d8, #d9.

Read `records.py`, `policies.py`, `weights.py`, `rolls.py`, `tallies.py`, `proposals.py`, `ballots.py`,
`repeat_proposals.py`, `deadlines.py`, `vetoes.py`, `hearings.py`, `dissent.py`, `elections.py`,
`counting.py`, `priorities.py`, `secret_records.py`, `secret_ballots.py`, `queries.py` and `contract.py`.
"""
