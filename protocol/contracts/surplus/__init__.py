"""surplus: the result of a closed year goes back to members, by what each contributed.

The board writes a *plan*: lines that each give a rate or a pool for the *points* of one measure. Who gets
what, the *list*, is a pure function of the plan and the chain. Validators compute it each for themselves and
confirm its root, which is all that the chain keeps of it. A vote declares the plan; then anybody may send the
parts of the list, since each is proven and paid once.

*Source*: docs/internals/ledger.md#surplus.

Read `records.py`, the pure `rows.py` and `allocation.py`, then `notes.py`, `plans.py`, `paying.py`,
`queries.py`, `contract.py`.
"""
