"""Reaching the current account of a deceased borrower, which the report of death has frozen (version 4).

*Source*: docs/internals/ledger.md#collection.
"""

from collections.abc import Iterator
from contextlib import contextmanager

from protocol.contracts.ledger.accounts import ACCOUNT, FROZEN_OUT
from protocol.contracts.lending.debts import find_current_account
from protocol.contracts.lending.outages import ESTATE_PAUSE_DAYS_MAX
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.members.estates import list_frozen_periods
from protocol.contracts.members.records import MemberStatus, get_member
from protocol.vm.context import Context
from protocol.vm.records import replace
from protocol.vm.view import View


def is_pause_over(ctx: Context, member: int) -> bool:
    """Return whether a member's estate is still frozen, and collection no longer waits for it."""
    return LendingRules.of(ctx).estate_pause_ends and any(
        not period.last_day and period.first_day + ESTATE_PAUSE_DAYS_MAX <= ctx.environment.day
        for period in list_frozen_periods(ctx.view, member)
    )


def find_freeze_day(ctx: Context, member: int) -> int:
    """Return the day since which a member's estate is frozen, or 0. It counts no gas."""
    return next((one.first_day for one in list_frozen_periods(ctx.view, member) if not one.last_day), 0)


@contextmanager
def reaching_estate(ctx: Context, member: int, asset: int, *, when: bool = True) -> Iterator[None]:
    """Let what runs inside debit a current account that a death has frozen. A freeze by order stays.

    If it fails, the flag is restored with the rest of the failed step.
    """
    view = ctx.view
    if when and LendingRules.of(ctx).estate_pause_ends:
        is_deceased = get_member(view, member).status == MemberStatus.DECEASED
        if is_deceased and _set_frozen(view, member, asset, is_frozen=False):
            yield
            _set_frozen(view, member, asset, is_frozen=True)
            return
    yield


def _set_frozen(view: View, member: int, asset: int, *, is_frozen: bool) -> bool:
    """Set or clear the flag; returns whether that changed it."""
    key = ACCOUNT.prefix + find_current_account(view, member, asset)
    row = ACCOUNT.get(view, key)
    if row is None or bool(row.flags & FROZEN_OUT) == is_frozen:
        return False
    ACCOUNT.put(view, key, replace(row, flags=row.flags ^ FROZEN_OUT))
    return True
