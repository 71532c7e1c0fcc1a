"""The approval methods of `treasury`, as ways of filing, signing and ending the request of an item.

`treasury` stores and posts its items, and counts no signatures. It still keeps the waiting period of an
approved item, so that the budget is committed meanwhile, and its state and due time keep their meaning.
"""

from collections.abc import Callable
from functools import partial
from typing import Final

from protocol.codec import Value
from protocol.contracts.controls import requests
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.controls.events import Executed
from protocol.contracts.controls.gate import Attempt, judge
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.records import ID, Source
from protocol.contracts.controls.roles import SECOND_OFFICERS, SUPERVISORS
from protocol.contracts.controls.shortages import use_excess
from protocol.contracts.controls.treasury_items import TreasuryItem, describe_item, read_approval
from protocol.contracts.controls.treasury_requests import end_item, may_sign, sign_item
from protocol.contracts.restrictions import is_stopped
from protocol.contracts.stored import read_template
from protocol.contracts.treasury import bookings, spending
from protocol.contracts.treasury.errors import TreasuryError
from protocol.contracts.treasury.records import TREASURER, Payment, PaymentState, get_line
from protocol.errors import CallFailed, Code
from protocol.money import SECONDS_PER_DAY
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import GOV
from protocol.vm.records import from_value


def _request(ctx: Context, line: int, payee: Address, amount: int, document: bytes) -> int:
    officers = Officers(ctx.view)
    number = spending.store_payment(ctx, line, payee, amount, document, _is_preparing(ctx, officers))
    return _file(ctx, officers, TreasuryItem(Source.PAYMENT, number))


def _book(ctx: Context, *fields: Value, day: int | None = None) -> int:
    officers = Officers(ctx.view)
    number = bookings.store_booking(
        ctx, from_value(bookings.Entry, fields), _is_preparing(ctx, officers), day
    )
    return _file(ctx, officers, TreasuryItem(Source.JOURNAL_ENTRY, number))


def _book_dated(
    ctx: Context, asset: int, debit: Value, credit: Value, amount: int, document: bytes, day: int
) -> int:
    return _book(ctx, asset, debit, credit, amount, document, 0, day=day)


def _is_preparing(ctx: Context, officers: Officers) -> bool:
    return officers.may_prepare(ctx.actor) and _is_on_duty(ctx)


def _is_on_duty(ctx: Context) -> bool:
    actor = ctx.actor
    return actor is not None and not is_stopped(ctx.view, actor) and actor not in ctx.environment.at_counter


def _file(ctx: Context, officers: Officers, item: TreasuryItem) -> int:
    """File the request of a new item. The item stays without one if officers could not pass it now."""
    row = item.read(ctx.view)
    act = describe_item(ctx.view, officers, row)
    if act.makers and not _is_on_duty(ctx):
        fail(ControlsError.STOPPED, "controls.stopped", None, row.requester)  # It would count as a signature.
    if _is_on_duty(ctx) and may_sign(officers, act, row.requester) and ctx.environment.attempt is None:
        mark = ctx.view.mark()
        try:
            requests.file(ctx.enter(ID), item.encode_approval(ctx), row.requester, row.requester)
        except CallFailed as refusal:
            if refusal.code == Code.GAS:
                raise
            ctx.view.rewind(mark)
    return item.number


def _approve(source: int, by_vote: Callable[[Context, int], int], ctx: Context, number: int) -> int:
    item, attempt = TreasuryItem(source, number), ctx.environment.attempt
    row = item.read(ctx.view)
    if row.state == PaymentState.REJECTED:
        fail(TreasuryError.STATE, "treasury.approve", PaymentState.REQUESTED, row.state)
    if ctx.environment.system != GOV.name and not isinstance(attempt, Attempt):
        sign_item(ctx, item)
    elif row.state == PaymentState.REQUESTED:
        if isinstance(attempt, Attempt):
            _carry_out(ctx, item, attempt)
        else:
            by_vote(ctx, number)
        if not isinstance(row, Payment):
            use_excess(ctx.view, row.entry)
        if found := item.find_request(ctx.view):  # A vote or another request has overtaken its own.
            requests.delete(ctx.enter(ID), *found)
            ctx.emit(Executed(found[0]))
    return item.read(ctx.view).state


def _carry_out(ctx: Context, item: TreasuryItem, attempt: Attempt) -> None:
    """Approve an item in an attempt of the queue, which takes that back unless the signatures suffice."""
    view, row = ctx.view, item.read(ctx.view)
    assert ctx.actor is not None, "a request runs as an account"
    if not isinstance(row, Payment) and row.entry.debit.class_ in bookings.EQUITY:
        fail(Code.ROLE, "treasury.equity", GOV.name, ctx.actor)
    known, wait = len(attempt.needs), attempt.wait
    refusal = judge(ctx, ctx.actor, describe_item(view, Officers(view), row))
    if refusal is not None:
        raise refusal
    attempt.wait = wait
    days = sum([need.wait_days for need in attempt.needs[known:]])
    delay = max(0, days * SECONDS_PER_DAY - attempt.waited)
    item.note_approvals(view, attempt.signers)
    row = item.read(view)
    if isinstance(row, Payment):
        spending.commit_payment(ctx, item.number, row, get_line(view, row.line), delay)
    else:
        bookings.commit_booking(ctx, item.number, row, delay)


def reject_item(source: int, ctx: Context, number: int) -> int:
    """Reject an item: as its requester, as an officer who could approve it, by a veto or by a vote."""
    item, officers, actor = TreasuryItem(source, number), Officers(ctx.view), ctx.actor
    row = item.read(ctx.view)
    if not row.is_open:
        fail(TreasuryError.STATE, "treasury.reject", PaymentState.APPROVED, row.state)
    if actor is not None and actor != row.requester:
        act = describe_item(ctx.view, officers, row)
        may_veto = actor in officers.list_holders(SUPERVISORS) and actor not in act.parties
        is_approver = actor in officers.list_checkers((*SECOND_OFFICERS, *act.checkers))
        if not may_veto and not ((is_approver or officers.is_founding(actor)) and _is_on_duty(ctx)):
            fail(Code.ROLE, "treasury.reject", TREASURER, actor)
    end_item(ctx, item)
    return PaymentState.REJECTED


def _request_once(ctx: Context, program: bytes, as_founding_board: bool) -> int:
    """File a request, or sign that of the item if it only wraps the item's approval."""
    read_template(ctx, program, 1)
    item = None if as_founding_board else read_approval(program)
    number = 0 if item is None else sign_item(ctx, item)
    return number or requests.request(ctx, program, as_founding_board)


REPLACED: Final[dict[str, Callable[..., Value]]] = {
    "treasury.request": _request,
    "treasury.book": _book,
    "treasury.book_dated": _book_dated,
    "treasury.approve": partial(_approve, Source.PAYMENT, spending.approve),
    "treasury.approve_booking": partial(_approve, Source.JOURNAL_ENTRY, bookings.approve_booking),
    "treasury.reject": partial(reject_item, Source.PAYMENT),
    "treasury.reject_booking": partial(reject_item, Source.JOURNAL_ENTRY),
    "controls.request": _request_once,
}
"""What runs in place of these methods under the rule `one_queue`."""
