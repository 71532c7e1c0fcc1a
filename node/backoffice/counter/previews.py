"""What a deposit or a reversal would do. The contracts' own functions run on a state that is thrown away."""

from collections import Counter
from collections.abc import Iterator
from typing import Final, NamedTuple

from node.backoffice.counter.accounts import (
    CLAIM,
    LOAN,
    SAVINGS,
    SHARES,
    Holder,
    list_accounts,
    list_loans,
)
from node.backoffice.counter.journal import Books
from node.backoffice.counter.transactions import Target
from node.backoffice.reminders.reminder import StateAtTime
from node.common.journal.postings import decode_posting
from protocol.contracts import allocation
from protocol.contracts.allocation import Moves, Parts
from protocol.contracts.assets.deposits import Deposit, receive
from protocol.contracts.assets.receipts import PENDING, ReceiptId, ReceiptState, get_receipt, list_indexed
from protocol.contracts.controls.reversal_holds import BY_CREDIT, REVERSAL_HOLDS, free_holds
from protocol.contracts.ledger.accounts import AccountName
from protocol.contracts.ledger.chart import PostingCode
from protocol.contracts.member_claims import count_claim
from protocol.contracts.teller.deposits import check_deposit
from protocol.contracts.teller.records import ID, find_debit, get_moves
from protocol.contracts.teller.reversals import check_reversible, post_reversal
from protocol.crypto import sha256
from protocol.params import TX_GAS_MAX
from protocol.types import Address
from protocol.vm.context import Context
from protocol.vm.view import View

CHARGES: Final = "charges"
_KINDS: Final = {
    allocation.Target.LOAN: LOAN,
    allocation.Target.SAVINGS: SAVINGS,
    allocation.Target.SHARES: SHARES,
    allocation.Target.CHARGES: CHARGES,
}
_REFUNDS: Final = (PostingCode.CHARGE_REFUNDED, PostingCode.CHARGE_TAX)


class ReversalEffect(NamedTuple):
    """What a reversal leaves.

    Args:
        balances: before and after, of each account that changes. That of a loan is its payoff amount.
        unreversed: what cannot be taken back from an account, or put back into it.
        owed: by the member, or by the payee of a transfer.
    """

    balances: dict[Target, tuple[int, int]]
    unreversed: dict[Target, int]
    owed: int


def _open_context(at: StateAtTime, teller: Address) -> Context:
    assert at.make_block is not None, "a gateway makes previews"
    at.view.gas_used, at.view.gas_limit = 0, TX_GAS_MAX
    return Context(at.view, at.registry, at.make_block(at), at.registry.by_id[ID], teller)


def preview_deposit(at: StateAtTime, cash: Deposit, parts: Parts, day: int) -> Moves:
    """Return where counted cash would go as of a day.

    Raises:
        CallFailed: as `teller.deposit`.
    """
    ctx = _open_context(at, cash.teller)
    check_deposit(ctx, cash, parts)
    receive(ctx, cash, must_wait=False)
    return allocation.allocate(ctx, cash.member, cash.asset, cash.amount, parts, day)


def list_equal_deposits(books: Books, holder: Holder, amount: int, day: int) -> Iterator[ReceiptId]:
    """List a member's deposits of an amount that any till has posted since a day, or that are pending."""
    credits = [
        books.find_receipt(one)
        for one in books.walk_from_day(holder.current_key, day)
        if (one.code, one.amount) == (PostingCode.CASH_IN, amount)
    ]
    for receipt in filter(None, (*credits, *list_indexed(books.view, PENDING))):
        row = get_receipt(books.view, receipt)
        is_equal = (row.member, receipt.asset, row.amount) == (holder.account, holder.asset, amount)
        if is_equal and row.state in (ReceiptState.PENDING, ReceiptState.CREDITED):
            yield receipt


def preview_reversal(at: StateAtTime, holder: Holder, receipt: ReceiptId) -> ReversalEffect:
    """Return what the reversal of a receipt would leave, also while a request for it holds the money.

    Raises:
        CallFailed: as `teller.reverse`.
    """
    view, ctx = at.view, _open_context(at, receipt.teller)
    row = get_receipt(view, receipt)
    check_reversible(ctx, receipt, row)
    for _, request, _ in list(REVERSAL_HOLDS.scan_index(view, BY_CREDIT, sha256(receipt.key))):
        free_holds(ctx, request)
    before, owed, after = (
        _read_balances(at, holder),
        post_reversal(ctx, receipt, row),
        _read_balances(at, holder),
    )
    every = {one: (before.get(one, 0), after.get(one, 0)) for one in (*before, *after)}
    named = {Target(one.kind, one.number): one for one in every}
    postings = [decode_posting(one.account, one.sequence, one.raw) for one in view.journal]
    unreversed = {}
    for target, amount in _sum_moved(view, receipt).items():
        old, new = every.get(named.get(target, target), (0, 0))
        if target.kind == CHARGES:
            undone = sum(
                [
                    one.amount
                    for one in postings
                    if one.code in _REFUNDS and one.account == one.credit == holder.current_key
                ]
            )
        elif target.kind == LOAN:
            undone = 0 if new == old else amount  # The payoff amount changes by interest too.
        else:
            undone = abs(new - old)
        if undone < amount:
            unreversed[named.get(target, target)] = amount - undone
    return ReversalEffect({one: pair for one, pair in every.items() if pair[0] != pair[1]}, unreversed, owed)


def _read_balances(at: StateAtTime, holder: Holder) -> dict[Target, int]:
    accounts, loans = list_accounts(at.view, holder, at.today), list_loans(at.view, holder, at.today)
    return {
        **{Target(one.kind, one.number, one.name): one.balance for one in accounts},
        **{Target(LOAN, one.loan, one.name): one.payoff for one in loans},
        Target(CLAIM): count_claim(at.view, holder.account, holder.asset),
    }


def _sum_moved(view: View, receipt: ReceiptId) -> Counter[Target]:
    """Sum what a receipt has paid into or drawn on each account besides the current one."""
    moved = Counter[Target]()
    for move in get_moves(view, receipt):
        if kind := _KINDS.get(move.target):
            moved[Target(kind, 0 if kind == CHARGES else move.number)] += move.amount
    if debit := find_debit(view, receipt):
        for leg in debit.list_legs(PostingCode.SAVINGS_OUT):
            moved[Target(SAVINGS, AccountName.from_key(leg.contra).sub)] += leg.amount
        for leg in debit.list_legs(PostingCode.CHARGE, PostingCode.CHARGE_TAX):
            moved[Target(CHARGES)] += leg.amount
    return moved
