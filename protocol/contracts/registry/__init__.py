"""registry: who may validate next, the change of epoch, parameters, versions of contracts, and pauses.

A future validator calls `ready` with its new consensus key. The role `council` (the founding board) or a vote
of members proposes the next epoch: engine, validators, and when. Members may take methods over from the
council (`authority.py`). Then the old epoch seals, and the next record takes over. One change at a time;
until the seal it is public and can be cancelled. This contract only writes records; consensus acts on them.

The council may also change a parameter inside its bounds, or decide that a contract runs another version from
a height on, which happens when enough validators have it. It may pause one method of a contract above the
kernel, for seven days at most, and what lets members take their money out for three. A pause ends by itself,
cannot be prolonged, and must be followed by seven days without one. A pause moves nothing.

What a block runs under (values, versions, pauses) is what the state before it says, so replay from genesis
finds the same.

*Source*: docs/internals/consensus.md#m1, #m2, #m11, #return-to-raft; docs/internals/ledger.md#versions, #d10.

Read `records.py`, `authority.py`, `epochs.py`, `values.py`, `upgrades.py`, `pauses.py`, `contract.py`.
"""
