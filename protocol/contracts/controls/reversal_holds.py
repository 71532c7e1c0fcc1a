"""Money that is held while the request to reverse its credit waits for approval.

The request holds what the reversal would take: savings by a lock, and the current account by a hold of the
ledger. Each attempt frees both before it runs, and an attempt that is taken back restores them.
"""

from collections.abc import Sequence
from typing import Annotated, Final

from protocol.contracts.acts import Reclaim
from protocol.contracts.allocation import PARTS_MAX
from protocol.contracts.controls.records import ID
from protocol.contracts.ledger import holds
from protocol.contracts.ledger.accounts import account_key, get_account, open_account
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.ledger.liens import compute_spendable
from protocol.contracts.savings import methods as savings
from protocol.contracts.savings.records import ACCOUNTS
from protocol.contracts.savings.reversals import count_free_savings
from protocol.crypto import sha256
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.errors import ContractError, Retry
from protocol.vm.keys import data_key, uint_key
from protocol.vm.records import AtMost, Record
from protocol.vm.tables import Index, Table
from protocol.vm.values import Amount, AssetId, Hash, Uint32, Uint48
from protocol.vm.view import View


class ReversalError(ContractError):
    """Why a reversal cannot be filed."""

    # fmt: off
    REVERSAL_FILED = (5250, Retry.NEVER,
        ("The reversal of this credit is already waiting for approval.",
         "Ask a second officer to approve or decline that request."),
        ("这笔款项的冲正已在等待审批。", "请另一位任职人员审批那项申请。"))
    # fmt: on


class SavingsLock(Record):
    """An amount that is locked in a savings account."""

    account: Uint32
    amount: Amount


class ReversalHold(Record):
    """What open requests hold for each credit that they would reverse."""

    credit: Annotated[Hash, "of the state key of what is reversed"]
    owner: Address
    asset: AssetId
    amount: Annotated[Amount, "in all; less than the credit if the rest was spent"]
    hold: Annotated[Uint48, "on the current account; 0: none"]
    locks: Annotated[tuple[SavingsLock, ...], AtMost(PARTS_MAX)]


BY_CREDIT: Final = Index(61, "by_credit", (data_key("credit", 32),), lambda _, row: (row.credit,))
REVERSAL_HOLDS: Final = Table(
    ID, 60, "reversal_hold", (uint_key("request", 48), uint_key("position", 16)), ReversalHold, (BY_CREDIT,)
)


def check_not_filed(view: View, reclaim: Reclaim) -> None:
    """Refuse a second reversal of one credit, which would find its money held by the first."""
    for _, request, _ in REVERSAL_HOLDS.scan_index(view, BY_CREDIT, sha256(reclaim.credit)):
        fail(ReversalError.REVERSAL_FILED, "controls.reversal_filed", None, request)


def place_holds(ctx: Context, request: int, reclaims: Sequence[Reclaim]) -> None:
    """Hold what the reversals of a request would take, as far as it is there and is not held already."""
    for position, reclaim in enumerate(reclaims):
        key = REVERSAL_HOLDS.key(request, position)
        if REVERSAL_HOLDS.get(ctx.view, key) is None:
            locks = _lock_savings(ctx, reclaim)
            locked = sum([lock.amount for lock in locks])
            hold, held = _hold_current(ctx, reclaim, reclaim.amount - locked)
            row = ReversalHold(
                sha256(reclaim.credit), reclaim.owner, reclaim.asset, locked + held, hold, locks
            )
            REVERSAL_HOLDS.put(ctx.view, key, row)
            ctx.view.touched[reclaim.owner] = None


def _lock_savings(ctx: Context, reclaim: Reclaim) -> tuple[SavingsLock, ...]:
    locks = []
    for number, credited in reclaim.savings:
        is_open = ACCOUNTS.get(ctx.view, ACCOUNTS.key(number)) is not None
        if is_open and (amount := min(credited, count_free_savings(ctx.view, number))) > 0:
            savings.lock(ctx, number, amount)
            locks.append(SavingsLock(number, amount))
    return tuple(locks)


def _hold_current(ctx: Context, reclaim: Reclaim, at_most: int) -> tuple[int, int]:
    """Return the hold and its amount. It names no till, because that would reserve the till's cash too."""
    view, current = ctx.view, account_key(reclaim.owner, Chart.FREE_BALANCE, reclaim.asset)
    row = get_account(view, current)
    amount = 0 if row is None or row.is_frozen else min(at_most, compute_spendable(view, current, row))
    if amount <= 0:
        return 0, 0
    as_owner = Context(view, ctx.registry, ctx.environment, ctx.registry.by_id[ID], reclaim.owner, ctx.depth)
    clearing = account_key(as_owner.contract.address, Chart.CLEARING, reclaim.asset)
    open_account(view, clearing)
    return holds.hold(as_owner, current, clearing, amount, 0, reclaim.code), amount


def free_holds(ctx: Context, request: int) -> None:
    """Free everything that a request holds. It costs no gas if that is nothing."""
    view = ctx.view
    for key, stored in list(view.scan(REVERSAL_HOLDS.key(request))):
        row = REVERSAL_HOLDS.read(stored)
        if row.hold:
            holds.release(ctx.enter(ID), row.hold)
        for lock in row.locks:
            savings.unlock(ctx, lock.account, lock.amount)
        REVERSAL_HOLDS.delete(view, key)
        view.touched[row.owner] = None
