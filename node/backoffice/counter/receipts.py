"""What a receipt says. It is read from the journal, so a copy has the same figures as the original."""

from dataclasses import dataclass, replace
from itertools import takewhile
from typing import Final

from node.backoffice.counter.accounts import CLAIM, CURRENT, LOAN, SAVINGS, SHARES, Holder
from node.backoffice.counter.journal import Books, Place, place_of
from node.backoffice.counter.transactions import (
    DEPOSIT,
    OTHER,
    TRANSFER,
    WITHDRAWAL,
    Target,
    Transaction,
    summarise,
)
from node.common.journal.postings import Posting, class_of
from protocol.contracts.assets.deposits import compute_ref
from protocol.contracts.assets.receipts import ReceiptId, ReceiptState, get_receipt
from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.lending.events import Repaid
from protocol.contracts.member_claims import claim_key
from protocol.contracts.shares import records as shares
from protocol.contracts.teller.records import find_debit
from protocol.vm.view import View

_RECEIVED: Final = (PostingCode.CASH_IN, PostingCode.CASH_PENDING)


@dataclass(frozen=True, slots=True)
class Slip:
    """A transaction at the counter.

    Args:
        time: when it was made; of a deposit, when the cash was received.
        lines: what it did. A deposit that has not been credited has none.
        balances: of the accounts that it changed, right after it. That of a loan is its payoff amount.
    """

    time: int
    lines: list[Transaction]
    balances: dict[Target, int]


def read_deposit(books: Books, holder: Holder, receipt: ReceiptId) -> Slip | None:
    """Return a deposit, or None if it lies before this node's snapshot."""
    row = get_receipt(books.view, receipt)
    ref, till = compute_ref(receipt, row), account_key(receipt.teller, Chart.CASH, receipt.asset)
    day = takewhile(lambda one: one.time < books.begin_of(row.day + 1), books.walk_from_day(till, row.day))
    received = next((one for one in day if one.code in _RECEIVED and one.ref == ref), None)
    if received is None:
        return None
    if row.state in (ReceiptState.PENDING, ReceiptState.REFUNDED):
        return Slip(received.time, [], {})
    credited = next(
        one
        for one in books.walk_from_day(holder.current_key, row.day)
        if (one.code, one.ref) == (PostingCode.CASH_IN, ref) and books.find_receipt(one) == receipt
    )
    slip = read_transaction(books, holder, place_of(credited))
    assert slip is not None, "the credit is one of its postings"
    lines = [one for one in slip.lines if one.kind != DEPOSIT or one.posting.sequence == credited.sequence]
    return replace(slip, time=received.time, lines=lines)


def read_transaction(books: Books, holder: Holder, place: Place) -> Slip | None:
    """Return what a transaction did to a member's accounts, or None if it left the current account alone."""
    postings = books.add_remarks(books.load_at(holder.current_key, place))
    if not postings:
        return None
    lines = list(summarise(books.view, holder, postings))
    targets = [target for line in lines if line.kind != OTHER for target in line.parts]
    found = {target: _find_balance(books, holder, target, postings) for target in (*targets, Target(CURRENT))}
    balances = {target: balance for target, balance in found.items() if balance is not None}
    return Slip(postings[0].time, lines, balances)


def _find_balance(books: Books, holder: Holder, target: Target, postings: list[Posting]) -> int | None:
    place = place_of(postings[0])
    if target.kind == LOAN:
        repaid = [one.left for one in Repaid.find_all(books.read_events(place)) if one.loan == target.number]
        return repaid[-1] if repaid else None
    keys = {
        CURRENT: [holder.current_key],
        CLAIM: [claim_key(holder.account, holder.asset)],
        SHARES: [
            shares.capital_key(holder.member, holder.asset),
            account_key(shares.ADDRESS_OF, Chart.ESCROW, holder.asset, holder.member),
        ],
        SAVINGS: list({one.contra: None for one in postings if _is_savings(one.contra, target.number)}),
    }
    return sum([_find_balance_after(books, key, place) for key in keys[target.kind]])


def _is_savings(key: bytes, number: int) -> bool:
    return class_of(key) in (Chart.SAVINGS, Chart.TERM_DEPOSITS) and key[-4:] == number.to_bytes(4, "big")


def _find_balance_after(books: Books, account: bytes, place: Place) -> int:
    following = books.find_first(account, lambda one: place_of(one) > place)
    if last := books.load(account, following - 1, following - 1):
        return last[0].balance
    return sum([one.balance - one.signed for one in books.load(account, following, following)])


def find_kind(view: View, receipt: ReceiptId) -> str:
    """Return whether a receipt is for a deposit, a withdrawal or a transfer."""
    debit = find_debit(view, receipt)
    return DEPOSIT if debit is None else WITHDRAWAL if debit.is_withdrawal else TRANSFER
