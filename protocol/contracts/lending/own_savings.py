"""The borrower's own savings as security (version 3): which of them count, and what stays locked.

A running loan locks the larger of two amounts in the savings that count for its product: the principal
outstanding divided by the multiple, if the product locks savings, and what the borrower has pledged, which
falls in proportion to the principal. Both round up. If less is free, as when the committee has overridden the
multiple, the loan locks what there is and makes up the rest whenever it changes.

A loan without either term reads nothing here that counts gas, so earlier versions cost what they did.
"""

from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from typing import Annotated, Final, NamedTuple, TypeAlias

from protocol.contracts.ledger.chart import PostingCode
from protocol.contracts.lending.errors import LendingError
from protocol.contracts.lending.privacy import check_concerned
from protocol.contracts.lending.product_options import get_options
from protocol.contracts.lending.product_records import Product, get_product
from protocol.contracts.lending.records import (
    BY_MEMBER,
    ID,
    LOANS,
    Loan,
    LoanId,
    LoanStatus,
    get_loan,
    get_state,
)
from protocol.contracts.members.records import MemberId, get_member
from protocol.contracts.savings import records as savings
from protocol.contracts.savings.exits import count_waiting
from protocol.contracts.savings.methods import lock, seize, unlock
from protocol.contracts.security.replaced_loans import list_replaced
from protocol.elections.decision import WHOLE_BP
from protocol.money import Rounding, check_amount, mul_div
from protocol.types import Address
from protocol.vm.context import Context, QueryContext, fail
from protocol.vm.contract import Owner
from protocol.vm.declare import method, query
from protocol.vm.events import EventRecord, event
from protocol.vm.keys import uint_key
from protocol.vm.records import AtMost, Record, replace
from protocol.vm.tables import Table
from protocol.vm.values import Amount
from protocol.vm.view import View


class LockedPart(Record):
    """What a loan locks in one savings account."""

    account: savings.AccountId
    amount: Amount


Parts: TypeAlias = Annotated[tuple[LockedPart, ...], AtMost(savings.ACCOUNTS_MAX)]


class OwnSavings(Record):
    """The borrower's own savings that secure a loan."""

    pledged: Annotated[Amount, "by the borrower, for the whole principal"] = 0
    parts: Annotated[Parts, "locked now"] = ()
    taken: Annotated[Amount, "from the lock by set-off"] = 0

    @property
    def locked(self) -> int:
        """Return what is locked in all accounts."""
        return sum([part.amount for part in self.parts])


OWN_SAVINGS: Final = Table(ID, 60, "own_savings", (uint_key("loan", 32),), OwnSavings)
_NONE: Final = OwnSavings()


@event(ID, 60, zh="{member}现有存款{amount}为{loan}锁定")
class SavingsLocked(EventRecord):
    """So much of the borrower's own savings is now locked for a loan."""

    loan: LoanId
    member: MemberId
    amount: Amount


def get_own_savings(view: View, number: int) -> OwnSavings:
    """Return what secures a loan of its borrower's savings. It counts no gas."""
    return OWN_SAVINGS.peek(view, OWN_SAVINGS.key(number)) or _NONE


def _put(view: View, number: int, own: OwnSavings) -> None:
    if own != _NONE:
        OWN_SAVINGS.put(view, OWN_SAVINGS.key(number), own)
    elif get_own_savings(view, number) != _NONE:
        OWN_SAVINGS.delete(view, OWN_SAVINGS.key(number))


# --- before the disbursement


@method(ID, 60, Owner("from"), gas=100, zh="用自己的存款{amount}为{loan}作保，放款时锁定")
def pledge_savings(
    ctx: Context, from_: Address, loan: LoanId, amount: Annotated[Amount, "in all; 0: nothing"]
) -> bool:
    """Offer one's own savings as cover for an application; they are locked when the loan is paid out."""
    check_concerned(ctx, loan)
    view, record = ctx.view, get_loan(ctx.view, loan, LoanStatus.APPLIED, LoanStatus.APPROVED)
    if get_member(view, record.member).account != from_:
        fail(LendingError.NO_LOAN, "lending.loan_of_member", None, loan)
    most = min(record.principal, _sum_free(view, loan, record, get_product(view, record.product)))
    if amount > most:
        fail(LendingError.TERMS, "lending.own_savings", most, amount)
    _put(view, loan, OwnSavings(amount))
    return True


@query(ID)
def query_own_savings(ctx: QueryContext, loan: LoanId) -> OwnSavings:
    """Return what the borrower has pledged of their own savings for a loan, and what is locked for it."""
    return get_own_savings(ctx.view, loan)


class Counted(NamedTuple):
    """What the borrower's savings contribute to a decision: to the multiple, and to the cover."""

    savings: int
    cover: int


def count_for_decision(view: View, number: int, loan: Loan, product: Product, debt: int) -> Counted:
    """Count the savings of an applicant.

    Args:
        debt: all principal that the member would owe, that of the application included.
    """
    saved: int = check_amount(sum([balance for _, _, balance in _walk_counting(view, loan, product)]))
    needed = _compute_needed(view, number, loan, product, loan.principal)
    if not needed:
        return Counted(saved, 0)
    free = _sum_free(view, number, loan, product)
    if get_options(view, loan.product).lock_savings:
        # Only what can be locked carries the new loan, so savings that guarantee others do not count twice.
        saved = min(saved, free + _divide(debt - loan.principal, product))
    return Counted(saved, min(needed, free))


def _walk_counting(view: View, loan: Loan, product: Product) -> Iterator[tuple[int, savings.Account, int]]:
    """Walk the borrower's accounts that count for a product, as (number, account, balance)."""
    named = get_options(view, loan.product).multiple_of
    for _, number in savings.ACCOUNTS.scan_index(view, savings.BY_MEMBER, loan.member):
        account = savings.get_savings(view, number)
        kept = savings.get_product(view, account.product)
        if kept.asset == product.asset and (not named or account.product in named):
            yield number, account, savings.find_balance(view, number, kept)


def _list_free(view: View, loan: Loan, product: Product) -> list[tuple[int, int]]:
    """List (account, what can still be locked in it), in the order in which the product names them."""
    named, found = get_options(view, loan.product).multiple_of, []
    for number, account, balance in _walk_counting(view, loan, product):
        free = balance - account.locked - count_waiting(view, product.asset, number)
        found.append((named.index(account.product) if named else 0, number, max(free, 0)))
    return [(number, free) for _, number, free in sorted(found)]


def _sum_free(view: View, number: int, loan: Loan, product: Product) -> int:
    """Sum what can be locked for an application, including what the loans that it replaces will release."""
    accounts = _list_free(view, loan, product)
    released = [part for old in list_replaced(view, number) for part in get_own_savings(view, old).parts]
    return sum([free + sum([one.amount for one in released if one.account == n]) for n, free in accounts])


def _divide(principal: int, product: Product) -> int:
    return -(-principal * WHOLE_BP // product.savings_multiple_bp)


def _compute_needed(view: View, number: int, loan: Loan, product: Product, principal_out: int) -> int:
    by_multiple = _divide(principal_out, product) if get_options(view, loan.product).lock_savings else 0
    pledged = get_own_savings(view, number).pledged
    return max(by_multiple, mul_div(pledged, principal_out, loan.principal, Rounding.CEIL))


# --- while the loan runs


def adjust_lock(ctx: Context, number: int, loan: Loan, product: Product, principal_out: int) -> None:
    """Lock or release savings until they fit the principal outstanding, as far as savings are free."""
    view = ctx.view
    own, needed = get_own_savings(view, number), _compute_needed(view, number, loan, product, principal_out)
    if needed == own.locked:
        return
    if needed > own.locked:
        parts = _lock_more(ctx, own.parts, _list_free(view, loan, product), needed - own.locked)
    else:
        parts = _release_last(ctx, own.parts, own.locked - needed)
    new = replace(own, parts=parts)
    if new != own:
        _put(view, number, new)
        ctx.emit(SavingsLocked(number, loan.member, check_amount(new.locked)))


def _lock_more(ctx: Context, parts: Parts, accounts: list[tuple[int, int]], more: int) -> Parts:
    for account, free in accounts:
        if amount := min(more, free):
            lock(ctx, account, amount)
            more -= amount
            if all(part.account != account for part in parts):
                parts = (*parts, LockedPart(account, 0))
            parts = tuple(
                [LockedPart(account, one.amount + amount) if one.account == account else one for one in parts]
            )
    return parts


def _release_last(ctx: Context, parts: Parts, excess: int) -> Parts:
    """Release an amount, beginning with the account that was locked last."""
    while excess:
        *others, last = parts
        amount = min(excess, last.amount)
        unlock(ctx, last.account, amount)
        excess -= amount
        parts = (
            (*others, replace(last, amount=last.amount - amount)) if amount < last.amount else tuple(others)
        )
    return parts


def count_used_up(view: View, number: int, loan: Loan, product: Product, principal_out: int) -> int:
    """Return the cover that set-off has used up. Guarantees must go on covering it as the principal falls."""
    own = get_own_savings(view, number)
    return min(own.taken, _compute_needed(view, number, loan, product, principal_out) - own.locked)


def count_unlocked(view: View, number: int, loan: Loan, product: Product, principal_out: int) -> int:
    """Return by how much a loan's lock falls short, apart from what set-off has taken."""
    own = get_own_savings(view, number)
    return max(_compute_needed(view, number, loan, product, principal_out) - own.locked - own.taken, 0)


def locks_savings(view: View, number: int, loan: Loan) -> bool:
    """Return whether a loan's terms lock any of the borrower's savings."""
    return get_options(view, loan.product).lock_savings or get_own_savings(view, number).pledged > 0


def note_given_back(view: View, number: int, amount: int) -> None:
    """Note that savings which set-off had taken are in their account again."""
    own = get_own_savings(view, number)
    _put(view, number, replace(own, taken=max(own.taken - amount, 0)))


def release_lock(ctx: Context, number: int) -> None:
    """Release all that a loan locks, because it is charged off or about to be paid off."""
    own = get_own_savings(ctx.view, number)
    for part in own.parts:
        unlock(ctx, part.account, part.amount)
    if own.parts:
        _put(ctx.view, number, replace(own, parts=()))


def take_locked(ctx: Context, number: int, at_most: int, target: bytes) -> int:
    """Set off what is locked for a loan, up to an amount, into a ledger account; returns what was taken."""
    own, taken, left = get_own_savings(ctx.view, number), 0, []
    for part in own.parts:
        amount = min(at_most - taken, part.amount)
        if amount:
            seize(ctx, part.account, amount, target, PostingCode.LOAN_SET_OFF)
            taken += amount
        if amount < part.amount:
            left.append(replace(part, amount=part.amount - amount))
    if taken:
        _put(ctx.view, number, replace(own, parts=tuple(left), taken=check_amount(own.taken + taken)))
    return taken


@contextmanager
def giving_way(ctx: Context, members: Iterable[int]) -> Iterator[None]:
    """Release the locks of some members' loans for a moment, and then lock again what is still free."""
    view, numbers = ctx.view, []
    for member in members:
        loans = [number for _, number in LOANS.scan_index(view, BY_MEMBER, member)]
        numbers += [number for number in loans if get_own_savings(view, number).parts]
    for number in numbers:
        release_lock(ctx, number)
    yield
    for number in numbers:
        loan = get_loan(view, number)
        adjust_lock(ctx, number, loan, get_product(view, loan.product), get_state(view, number).principal_out)
