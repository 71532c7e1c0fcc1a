"""A member's transactions as a teller reads them: one line for each, whatever accounts it passed through.

All money enters and leaves by the current account, so the journal has several postings for what a member
knows as one deposit or one repayment.
"""

from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from itertools import groupby
from typing import Final, NamedTuple

from node.backoffice.counter.accounts import CLAIM, CURRENT, LOAN, SAVINGS, SHARES, Holder, MemberAccount
from node.backoffice.counter.journal import Books, place_of
from node.client.exports.descriptions import SAVINGS_CLASSES
from node.common.journal.postings import Posting, class_of
from protocol.contracts.ledger.accounts import AccountName
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.lending.product_records import get_product
from protocol.contracts.lending.records import LOANS
from protocol.contracts.member_claims import claim_key
from protocol.contracts.savings import records as savings
from protocol.vm.view import View

TRANSACTIONS_MAX: Final = 8
"""Recent transactions in a member's file."""
POSTINGS_READ_MAX: Final = 60
"""The newest postings of the current account in which they are sought."""

DEPOSIT: Final = "deposit"
WITHDRAWAL: Final = "withdrawal"
REVERSAL: Final = "reversal"
TRANSFER: Final = "transfer"
OTHER: Final = "other"
_CASH_KINDS: Final = {
    PostingCode.CASH_IN: DEPOSIT,
    PostingCode.CASH_OUT: WITHDRAWAL,
    PostingCode.CASH_REVERSED: REVERSAL,
    PostingCode.WITHDRAWAL_REVERSED: REVERSAL,
}
_SAVINGS_CODES: Final = (PostingCode.SAVINGS_IN, PostingCode.SAVINGS_OUT, PostingCode.SAVINGS_REVERSED)
_SHARE_CODES: Final = (PostingCode.SHARES_BOUGHT, PostingCode.SHARES_INSTALMENT)


class Target(NamedTuple):
    """An account or a loan of the member. `name` is that of its product, if it has one."""

    kind: str
    number: int = 0
    name: str = ""


@dataclass(frozen=True, slots=True)
class Transaction:
    """One line.

    Args:
        posting: the first of its postings.
        amount: what came in, or below zero what went out. A transfer between own accounts has its size.
        parts: by how much each account changed; a loan counts what was paid on it.
    """

    kind: str
    posting: Posting
    amount: int
    parts: dict[Target, int]


def list_recent(books: Books, holder: Holder, accounts: list[MemberAccount]) -> list[Transaction]:
    """List the newest transactions first. Cost: a bounded number of postings for each account."""
    current = books.load_newest(holder.current_key, POSTINGS_READ_MAX)
    # The oldest transaction that was read may lack some of its postings.
    cut = place_of(current[0]) if len(current) == POSTINGS_READ_MAX and current[0].sequence > 1 else (-1, 0)
    postings = books.add_remarks(current)
    for key in _list_other_keys(holder, accounts):
        postings += [one for one in books.load_newest(key, TRANSACTIONS_MAX) if _is_outside(one, holder)]
    postings = sorted([one for one in postings if place_of(one) > cut], key=place_of, reverse=True)
    found: list[Transaction] = []
    for _, group in groupby(postings, place_of):
        found += reversed(list(summarise(books.view, holder, list(group))))
        if len(found) >= TRANSACTIONS_MAX:
            break
    return found[:TRANSACTIONS_MAX]


def _list_other_keys(holder: Holder, accounts: list[MemberAccount]) -> Iterable[bytes]:
    keys = [one.key for one in accounts if one.kind != CURRENT]
    return dict.fromkeys([*keys, claim_key(holder.account, holder.asset)])


def _is_outside(posting: Posting, holder: Holder) -> bool:
    """Return whether a posting of another account is not told by the current account already."""
    is_instalment = posting.code == PostingCode.SHARES_BOUGHT and class_of(posting.contra) == Chart.ESCROW
    return posting.contra != holder.current_key and not is_instalment


def summarise(view: View, holder: Holder, postings: list[Posting]) -> Iterator[Transaction]:
    """Turn the postings of one transaction of the ledger into lines."""
    cash = [one for one in postings if one.code in _CASH_KINDS and one.height]
    inner, rest = list[Posting](), list[Posting]()
    parts = Counter[Target]()
    for one in postings:
        if (target := _find_inner_target(view, holder, one)) is not None:
            inner.append(one)
            parts[target] -= one.signed
        elif one not in cash:
            rest.append(one)
    is_one = len({(one.code, one.ref) for one in cash}) == 1
    if is_one:
        amount = sum([_count_inflow(one) for one in cash])
        yield Transaction(_CASH_KINDS[cash[0].code], cash[0], amount, _add_rest(parts, amount))
    else:
        for one in cash:
            yield Transaction(_CASH_KINDS[one.code], one, _count_inflow(one), {Target(CURRENT): one.signed})
    if inner and not is_one:
        moved = _add_rest(parts, 0)
        yield Transaction(TRANSFER, inner[0], sum([part for part in moved.values() if part > 0]), moved)
    for one in rest:
        yield Transaction(OTHER, one, _count_inflow(one), {name_account(view, one.account): one.signed})


def _count_inflow(posting: Posting) -> int:
    return posting.amount if posting.is_credit else -posting.amount


def _add_rest(parts: Counter[Target], amount: int) -> dict[Target, int]:
    every = {**parts, Target(CURRENT): amount - parts.total()}
    return {target: part for target, part in every.items() if part}


def _find_inner_target(view: View, holder: Holder, posting: Posting) -> Target | None:
    """Return the member's other account that a posting of the current account pays into or draws on."""
    if posting.account != holder.current_key:
        return None
    if posting.code in _SAVINGS_CODES:
        return name_account(view, posting.contra)
    if posting.code in _SHARE_CODES:
        return Target(SHARES)
    if posting.code == PostingCode.CLAIM_REPAID:
        return Target(CLAIM)
    is_payment = not posting.is_credit or posting.is_reversal
    if posting.code in (PostingCode.LOAN_MOVED, PostingCode.LOAN_RECOVERED) and is_payment:
        number = int.from_bytes(posting.ref, "big")
        loan = LOANS.get(view, LOANS.key(number))
        if loan is not None and loan.member == holder.member:
            return Target(LOAN, number, get_product(view, loan.product).name)
    return None


def name_account(view: View, key: bytes) -> Target:
    """Name a ledger account of a member, also a savings account that has been closed."""
    name = AccountName.from_key(key)
    if name.class_ in SAVINGS_CLASSES:
        row = savings.ACCOUNTS.get(view, savings.ACCOUNTS.key(name.sub))
        known = row or savings.CLOSED.get(view, savings.CLOSED.key(name.sub))
        return Target(SAVINGS, name.sub, savings.get_product(view, known.product).name if known else "")
    kinds = {Chart.SHARE_CAPITAL: SHARES, Chart.OWED_BY_MEMBERS: CLAIM}
    return Target(kinds.get(name.class_, CURRENT))
