"""members: who belongs to the co-op, in which standing, and who holds which office.

A membership begins as an application and moves along one table of transitions (`status.py`); every other
step has a code. Personal data never come here: an applicant leaves a salted commitment, a registrar attests a
level and posts a tag that is the same for the same person, so that nobody joins twice.

Rules that span layers: members lies below shares, loans and guarantees, so it does not ask them. They write
down here what it must know: `set_shares_paid` for admission, `bind` and `unbind` for every obligation that
keeps somebody from leaving. Standing reaches the ledger, which lies lower still, by the flags of accounts:
the free balance of the dead is frozen until the estate is opened. A transfer therefore asks nothing of
members: who has an account can receive, and everybody may keep, withdraw and repay what is theirs.

After a delay, the executor of an estate replaces the deceased in the key policy. DECLINED ends an application
that did not become a membership.

*Source*: docs/internals/ledger.md#members.

Read `records.py`, `status.py`, `roles.py`, `methods.py`, `dormancy.py`, `queries.py`, `contract.py`.
"""
