"""The daily job's work on security (version 4): freeing it once payments clear, and forgetting ended loans.

*Source*: docs/internals/loan-history.md#clearing.
"""

from collections.abc import Callable
from functools import partial
from itertools import islice, takewhile
from typing import Final

from protocol.contracts.lending import checkpoints, cover
from protocol.contracts.lending.clearing import BY_CLEARING_DAY, UNCLEARED_PAYMENTS
from protocol.contracts.lending.cover import BY_END, ENDED_LOANS, KEPT_DAYS, KEPT_GUARANTEES
from protocol.contracts.lending.events import PutOff
from protocol.contracts.lending.guarantee_calls import GUARANTEE_CALLS
from protocol.contracts.lending.product_records import get_product
from protocol.contracts.lending.records import LoanStatus, get_loan, get_state, put_state
from protocol.contracts.lending.rules import LendingRules
from protocol.vm.context import Context
from protocol.vm.records import replace

RELEASE_GAS: Final = 120_000
"""The most that freeing the security of one loan may use."""


def list_due(ctx: Context, product: int, most: int) -> list[Callable[[], None]]:
    """List up to so many of each kind of today's steps. Any product's job forgets the ended loans of all."""
    view, today = ctx.view, ctx.environment.day
    if not LendingRules.of(ctx).clearing_period:
        return []
    cleared = takewhile(
        lambda key: key[1] <= today, UNCLEARED_PAYMENTS.scan_index(view, BY_CLEARING_DAY, product)
    )
    expired = takewhile(lambda key: key[0] + KEPT_DAYS < today, ENDED_LOANS.scan_index(view, BY_END))
    return [
        *[partial(_clear, ctx, number, event) for _, _, number, event in islice(cleared, most)],
        *[partial(_forget, ctx, member, number) for _, member, number in islice(expired, most)],
    ]


def is_waiting(ctx: Context, product: int) -> bool:
    """Return whether a payment on one of a product's loans has yet to clear."""
    return LendingRules.of(ctx).clearing_period and any(
        UNCLEARED_PAYMENTS.scan_index(ctx.view, BY_CLEARING_DAY, product)
    )


def _clear(ctx: Context, number: int, event: int) -> None:
    view, key = ctx.view, UNCLEARED_PAYMENTS.key(number, event)
    loan, payment = get_loan(view, number), UNCLEARED_PAYMENTS.get(view, key)
    if payment is None or payment.clears > ctx.environment.day:  # an earlier step of this run has changed it
        return
    UNCLEARED_PAYMENTS.delete(view, key)
    if loan.status == LoanStatus.CHARGED_OFF:
        return
    product, principal = get_product(view, loan.product), get_state(view, number).principal_out
    with view.touching_nobody():
        failure = ctx.attempt(RELEASE_GAS, partial(cover.fit, ctx, number, loan, product, principal))
    if failure is not None:
        UNCLEARED_PAYMENTS.put(view, key, replace(payment, clears=ctx.environment.day + 1))
        ctx.emit(PutOff(number, loan.member, int(failure.code)))


def _forget(ctx: Context, member: int, number: int) -> None:
    view, key = ctx.view, ENDED_LOANS.key(member, number)
    ended = ENDED_LOANS.get(view, key)
    ENDED_LOANS.delete(view, key)
    for kept_key, _ in list(KEPT_GUARANTEES.scan(view, number)):
        KEPT_GUARANTEES.delete(view, kept_key)
    for call_key, _ in list(GUARANTEE_CALLS.scan(view, number)):
        GUARANTEE_CALLS.delete(view, call_key)
    if ended is not None and (ended.was_secured or checkpoints.list_checkpoints(view, number)):
        state = get_state(view, number)
        put_state(view, number, get_loan(view, number).product, replace(state, sealed=state.events))
        checkpoints.delete_all(view, number)
