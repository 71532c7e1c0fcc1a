"""Entries that name a pay-out or a batch: a debit pays it, and a credit returns it."""

from typing import Final

from protocol.contracts.bank import payouts
from protocol.contracts.bank.events import TakenBack
from protocol.contracts.bank.movements import Handler, Movement, Placed, post_against
from protocol.contracts.bank.payout_errors import PayoutError
from protocol.contracts.bank.payout_records import (
    AWAITING_BANK,
    PAYOUT_BATCHES,
    PAYOUTS,
    Payout,
    PayoutState,
    clearing_key,
)
from protocol.contracts.bank.records import Item, Target, TargetKind
from protocol.contracts.bank.references import NUMBER_MAX, format_reference
from protocol.contracts.bank.rules import get_rules
from protocol.contracts.dated_moves import date_claim
from protocol.contracts.ledger.chart import PostingCode
from protocol.contracts.ledger.legs import post
from protocol.contracts.member_claims import take_back
from protocol.contracts.members.records import find_by_account
from protocol.contracts.teller.claims import start_collection
from protocol.contracts.teller.records import ID as TELLER_ID
from protocol.contracts.treasury import cut_off
from protocol.vm.context import Context, fail
from protocol.vm.view import View

_RELEASED: Final = (PayoutState.FAILED, PayoutState.RETURNED)
"""The member has the money again, so the bank's debit for one of these is taken from them."""
_CODES: Final = (PostingCode.PAYOUT, PostingCode.PAYOUT_RETURNED, PostingCode.CHARGE, PostingCode.CHARGE_TAX)


def list_named(view: View, target: Target) -> list[tuple[int, Payout]]:
    """List the pay-out that a target names, or those of the sent batch that it names."""
    if target.number > NUMBER_MAX:
        return []
    numbers: tuple[int, ...] = (target.number,)
    if target.kind == TargetKind.PAYOUT_BATCH:
        batch = PAYOUT_BATCHES.get(view, PAYOUT_BATCHES.key(target.number))
        numbers = () if batch is None or not batch.sent else batch.payouts
    rows = [(number, PAYOUTS.get(view, PAYOUTS.key(number))) for number in numbers]
    return [(number, row) for number, row in rows if row is not None]


def list_fitting(view: View, account: int, target: Target, amount: int) -> list[tuple[int, Payout]]:
    """List the pay-outs that an entry of a signed amount settles; none if it does not fit its target.

    A batch's debit is the sum of its pay-outs that still wait, or of those and the ones that were released.
    """
    named = [(number, row) for number, row in list_named(view, target) if row.account == account]
    choices = [(PayoutState.PAID,)] if amount > 0 else [AWAITING_BANK, (*AWAITING_BANK, *_RELEASED)]
    for states in choices:
        rows = [(number, row) for number, row in named if row.state in states]
        if sum([row.amount for _, row in rows]) == abs(amount):
            return rows
    return []


def may_fit(view: View, account: int, target: Target, amount: int) -> bool:
    """Return whether an entry fits its target now, or could after an earlier entry of the same statement."""
    whole = sum([row.amount for _, row in list_named(view, target) if row.account == account and row.sent])
    return whole == abs(amount) or bool(list_fitting(view, account, target, amount))


def _post(ctx: Context, movement: Movement, target: Target) -> Placed:
    """Settle the pay-outs through the clearing account, so that the bank account shows one entry."""
    view, first = ctx.view, len(ctx.view.journal)
    rows = list_fitting(view, movement.account, target, movement.amount)
    if not rows and movement.amount < 0 and get_rules(ctx).entry_corrections:
        rows = _list_withdrawn(view, movement, target)
    if not rows:
        fail(PayoutError.ENTRY_DIFFERS, "bank.payout_entry", None, target.number)
    clearing = clearing_key(movement.asset, rows[0][1].kind)
    if movement.amount > 0:
        post_against(ctx, movement, clearing)
    for number, payout in rows:
        ref = format_reference("P", number).encode()
        if movement.amount > 0:
            current = payouts.current_key(payout)
            post(view, ctx.environment, clearing, current, payout.amount, PostingCode.PAYOUT_RETURNED, ref)
            payouts.change_state(ctx, number, payout, PayoutState.RETURNED)
        elif payout.state in AWAITING_BANK:
            payouts.capture(ctx, number, payout)
        else:
            _take_after_release(ctx, movement, number, payout)
    if movement.amount < 0:
        post_against(ctx, movement, clearing)
    cut_off.date_legs(ctx, first, movement.day, *_CODES)
    return Placed(_find_member(view, target))


def _list_withdrawn(view: View, movement: Movement, target: Target) -> list[tuple[int, Payout]]:
    """List the pay-outs of a debit that is being moved, which leave out those that had failed before it."""
    named = [(number, row) for number, row in list_named(view, target) if row.account == movement.account]
    rows = [(number, row) for number, row in named if row.state == PayoutState.RETURNED]
    return rows if sum([row.amount for _, row in rows]) == -movement.amount else []


def _take_after_release(ctx: Context, movement: Movement, number: int, payout: Payout) -> None:
    """Take the amount from the current account, and what is missing there as a claim. No charge is taken."""
    clearing, ref = clearing_key(payout.asset, payout.kind), format_reference("P", number).encode()
    owed = take_back(ctx, payout.owner, clearing, payout.amount, PostingCode.PAYOUT, ref)
    if owed:
        start_collection(ctx.enter(TELLER_ID), payout.owner, payout.asset)
        date_claim(ctx, payout.owner, payout.asset, owed, movement.day)
    if (member := find_by_account(ctx.view, payout.owner)) is not None:
        ctx.emit(TakenBack(movement.item, member, payout.asset, payout.amount, owed))
    payouts.change_state(ctx, number, payout, PayoutState.PAID)


def _undo(ctx: Context, movement: Movement, item: Item) -> None:
    """Treat the reversal of a payment as its return, and that of a return as its payment."""
    _post(ctx, movement, item.target)


def _find_member(view: View, target: Target) -> int:
    named = list_named(view, target) if target.kind == TargetKind.PAYOUT else []
    return (find_by_account(view, named[0][1].owner) or 0) if named else 0


HANDLER: Final = Handler(_post, _undo, _find_member)
