"""The life of a pay-out: each change of its state, with what that does to its hold.

The hold has no expiry in the ledger, so only these functions end it. Once a pay-out has been sent, nothing
but the bank's entry or a definite failure does. None of them asks for authority; their callers do.

*Source*: docs/internals/bank.md#pay-outs.
"""

from typing import Final

from protocol.contracts import sched
from protocol.contracts.bank.payout_errors import PayoutError
from protocol.contracts.bank.payout_records import (
    AWAITING_BANK,
    DESTINATIONS,
    PAYOUTS,
    REQUEST_SECONDS,
    UNSENT,
    Payout,
    PayoutChanged,
    PayoutState,
    get_payout,
)
from protocol.contracts.bank.records import AccountTerms, get_linked
from protocol.contracts.charging.actions import release_charges, take_charges
from protocol.contracts.ledger import holds
from protocol.contracts.ledger.accounts import (
    ACCOUNT,
    FROZEN_BY_ORDER,
    FROZEN_OUT,
    Account,
    account_key,
    get_account,
)
from protocol.contracts.ledger.chart import Chart
from protocol.vm import context
from protocol.vm.context import Context
from protocol.vm.records import replace
from protocol.vm.view import View

_FREEZES: Final = FROZEN_OUT | FROZEN_BY_ORDER


def current_key(payout: Payout) -> bytes:
    """Return the current account from which a pay-out is taken."""
    return account_key(payout.owner, Chart.FREE_BALANCE, payout.asset)


def get_in_state(view: View, number: int, *states: int) -> Payout:
    """Return a pay-out that is in one of some states, or fail with NO_PAYOUT or PAYOUT_STATE."""
    payout, words = get_payout(view, number), PayoutState.words()
    if payout.state not in states:
        context.fail(PayoutError.PAYOUT_STATE, "bank.payout_state", words[states[0]], words[payout.state])
    return payout


def change_state(ctx: Context, number: int, payout: Payout, state: int) -> None:
    """Store a pay-out in a new state. From then on its request no longer expires."""
    if payout.job:
        sched.unschedule(ctx, payout.job)
    changed = replace(payout, state=state, changed=int(ctx.environment.time), job=0)
    PAYOUTS.put(ctx.view, PAYOUTS.key(number), changed)
    ctx.emit(PayoutChanged(number, payout.owner, payout.asset, payout.amount, state))


def is_payable(view: View, payout: Payout, terms: AccountTerms, time: int) -> bool:
    """Return whether a linked account may still send a pay-out.

    It may not once the request has expired, the destination was removed, or the member's account is frozen,
    as it is after a report of death.
    """
    is_expired = payout.state == PayoutState.REQUESTED and payout.requested + REQUEST_SECONDS <= time
    if payout.state not in UNSENT or is_expired or (payout.kind, payout.asset) != (terms.kind, terms.asset):
        return False
    signed = DESTINATIONS.get(view, DESTINATIONS.key(payout.owner, payout.destination))
    is_signed = signed is not None and signed.added <= payout.requested
    return is_signed and not _get_current(view, payout).is_frozen


def send(ctx: Context, number: int, account: int) -> None:
    """Record that a pay-out is about to leave an account. It can happen only once.

    Raises:
        CallFailed: NO_PAYOUT, PAYOUT_STATE, NOT_PAYABLE.
    """
    view, now = ctx.view, int(ctx.environment.time)
    payout = get_in_state(view, number, *UNSENT)
    if payout.account not in (0, account) or not is_payable(
        view, payout, get_linked(view, account).terms, now
    ):
        context.fail(PayoutError.NOT_PAYABLE, "bank.payable", account, number)
    change_state(ctx, number, replace(payout, account=account, sent=now), PayoutState.SENT)


def mark_unknown(ctx: Context, number: int) -> None:
    """Record that the operator has not said what became of a pay-out. Its hold stays."""
    change_state(ctx, number, get_in_state(ctx.view, number, PayoutState.SENT), PayoutState.UNKNOWN)


def note_receipt(ctx: Context, number: int, receipt: str) -> None:
    """Record the operator's receipt, by which a statement's entry finds its pay-out."""
    payout = get_in_state(ctx.view, number, *AWAITING_BANK, PayoutState.FAILED, PayoutState.PAID)
    PAYOUTS.put(ctx.view, PAYOUTS.key(number), replace(payout, receipt=receipt))


def fail(ctx: Context, number: int) -> None:
    """Record that a pay-out that was sent has definitely failed, and release its amount and charges."""
    _release(ctx, number, get_in_state(ctx.view, number, *AWAITING_BANK), PayoutState.FAILED)


def cancel(ctx: Context, number: int, payout: Payout) -> None:
    """Cancel a pay-out that has not been sent, and release its amount and charges."""
    assert payout.state in UNSENT, "what may have left the bank is never cancelled"
    _release(ctx, number, payout, PayoutState.CANCELLED)


def _release(ctx: Context, number: int, payout: Payout, state: int) -> None:
    release_charges(ctx, payout.hold)
    holds.release(ctx, payout.hold)
    change_state(ctx, number, payout, state)


def capture(ctx: Context, number: int, payout: Payout) -> None:
    """Post the hold of a pay-out to the clearing account, and take its charges.

    The money has left the bank, so a freeze that began after it was sent does not stop this.
    """
    view = ctx.view
    frozen = _get_current(view, payout).flags & _FREEZES
    _toggle_flags(view, payout, frozen)
    holds.capture(ctx, payout.hold, None)
    take_charges(ctx, payout.owner, release_charges(ctx, payout.hold))
    _toggle_flags(view, payout, frozen)
    change_state(ctx, number, payout, PayoutState.PAID)


def _toggle_flags(view: View, payout: Payout, flags: int) -> None:
    if flags:
        row = _get_current(view, payout)
        ACCOUNT.put(view, ACCOUNT.prefix + current_key(payout), replace(row, flags=row.flags ^ flags))


def _get_current(view: View, payout: Payout) -> Account:
    row = get_account(view, current_key(payout))
    assert row is not None, "it has had a hold"
    return row
