"""Invariants of the accounts and holds that a program has touched.

The rules of `legs.py` and `holds.py` say the same in another way; here they are looked at from outside, after
a program, so that a mistake in a contract above aborts the program that would use it.

*Source*: docs/internals/ledger.md#books, #d7.
"""

from typing import Final

from protocol.contracts.ledger.accounts import (
    ACCOUNT,
    HOLDS,
    NONNEG_CREDIT,
    NONNEG_DEBIT,
    Account,
    Hold,
    HoldState,
)
from protocol.params import AMOUNT_MAX
from protocol.vm.contract import Change, Invariant
from protocol.vm.records import replace

_UNOPENED: Final = Account(flags=0)
_ASSET_IN_KEY: Final = slice(25, 29)  # after prefix 3, owner 20, class 2


def are_flags_kept(changes: list[Change[Account]]) -> bool:
    """Return whether every account keeps its flags and its counters their bounds."""
    for _, _, new in changes:
        if new is None:
            return False  # an account is closed, never deleted
        debits, credits = new.debits_pending + new.debits_posted, new.credits_pending + new.credits_posted
        if (
            new.debits_pending < 0
            or new.credits_pending < 0
            or debits > AMOUNT_MAX
            or credits > AMOUNT_MAX
            or (new.flags & NONNEG_CREDIT and debits > new.credits_posted)
            or (new.flags & NONNEG_DEBIT and credits > new.debits_posted)
        ):
            return False
    return True


def are_books_balanced(changes: list[Change[Account]]) -> bool:
    """Return whether as much was debited as credited of each asset, pending and posted."""
    while changes:
        first, _, _ = changes[0]
        asset = first[_ASSET_IN_KEY]
        pending = posted = 0
        others = []
        for change in changes:
            key, old, new = change
            if key[_ASSET_IN_KEY] != asset:
                others.append(change)
                continue
            old, new = old or _UNOPENED, new or _UNOPENED
            pending += new.debits_pending - old.debits_pending - new.credits_pending + old.credits_pending
            posted += new.debits_posted - old.debits_posted - new.credits_posted + old.credits_posted
        if pending or posted:
            return False
        changes = others
    return True


def are_journals_gapless(changes: list[Change[Account]]) -> bool:
    """Return whether no journal went back, and none changed its hash without a new row."""
    for _, old, new in changes:
        if old is None or new is None:
            continue
        added = new.sequence - old.sequence
        if added < 0 or (added == 0) != (new.journal_hash == old.journal_hash):
            return False
    return True


def are_holds_resolved_once(changes: list[Change[Hold]]) -> bool:
    """Return whether holds were resolved once at most, and nothing else of them changed."""
    return all(
        new is not None and old in (None, new, replace(new, state=HoldState.PENDING))
        for _, old, new in changes
    )


INVARIANTS: Final = (
    Invariant("ledger.flags", ACCOUNT, are_flags_kept, "Flags and bounds of every account hold."),
    Invariant("ledger.balance", ACCOUNT, are_books_balanced, "Debits are credits for each asset."),
    Invariant("ledger.journal", ACCOUNT, are_journals_gapless, "A journal only grows."),
    Invariant("ledger.holds", HOLDS, are_holds_resolved_once, "A hold is resolved once."),
)
