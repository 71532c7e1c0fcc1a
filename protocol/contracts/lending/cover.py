"""Fitting a loan's security to its principal, in both directions (version 4).

Security covers the principal and the payments that have not cleared. A closed loan keeps its case while a
payment may bounce or a guarantor is owed money. Its guarantees are then remembered for a reversal.

*Source*: docs/internals/loan-history.md#clearing.
"""

from typing import Annotated, Final

from protocol.contracts.lending.book import Book
from protocol.contracts.lending.clearing import count_secured, list_uncleared
from protocol.contracts.lending.debts import count_recourse, note_debt
from protocol.contracts.lending.guarantee_calls import count_lockable
from protocol.contracts.lending.own_savings import adjust_lock, count_unlocked, count_used_up, locks_savings
from protocol.contracts.lending.product_records import Product
from protocol.contracts.lending.records import ID, Loan, LoanStatus
from protocol.contracts.members.records import OPEN_STATUSES, get_member
from protocol.contracts.members.status import bind, unbind
from protocol.contracts.security import api as security
from protocol.contracts.security.collateral import compute_cover
from protocol.contracts.security.guarantees import end_guarantee, lock_again, restore_guarantee
from protocol.contracts.security.records import (
    CASES,
    Case,
    Guarantee,
    get_case,
    list_collateral,
    list_guarantees,
)
from protocol.contracts.security.rules import SecurityRules
from protocol.contracts.treasury.value_dates import VALUE_DAYS_MAX
from protocol.money import Rounding, mul_div, split_by_weight
from protocol.vm.context import Context
from protocol.vm.keys import uint_key
from protocol.vm.records import Inline, Record, replace
from protocol.vm.tables import Index, Table
from protocol.vm.values import Amount, Uint32
from protocol.vm.view import View

KEPT_DAYS: Final = VALUE_DAYS_MAX
"""Days after the end of a loan in which a reversal restores its guarantees."""


class EndedLoan(Record):
    """Loans that were repaid in the last 180 days."""

    day: Uint32
    required: Annotated[Amount, "cover that its whole principal needed"]
    was_secured: bool


class KeptGuarantee(Record):
    """A guarantee as it was before repayments freed it. The record locks nothing and binds nobody."""

    guarantee: Inline[Guarantee]
    has_ended: Annotated[bool, "with its loan"] = False


class MissingCover(Record):
    """Loans whose security could not be locked again in full after a reversal."""

    day: Uint32


BY_END: Final = Index(88, "by_end", (uint_key("day", 32),), lambda _, row: (row.day,))
ENDED_LOANS: Final = Table(
    ID, 87, "ended_loan", (uint_key("member", 32), uint_key("loan", 32)), EndedLoan, (BY_END,)
)
KEPT_GUARANTEES: Final = Table(
    ID, 89, "kept_guarantee", (uint_key("loan", 32), uint_key("guarantor", 32)), KeptGuarantee
)
MISSING_COVER: Final = Table(ID, 90, "missing_cover", (uint_key("loan", 32),), MissingCover)


def follow(ctx: Context, number: int, book: Book, repaid: int = 0) -> None:
    """Fit the lien and the security to a running or closed loan, whose principal has fallen by an amount."""
    view, loan, principal = ctx.view, book.loan, book.state.principal_out
    note_debt(
        ctx, number, loan, book.product.asset, book.count_collectable() if book.days_in_default() else 0
    )
    is_short = MISSING_COVER.peek(view, MISSING_COVER.key(number)) is not None
    if repaid < 0 and book.state.events and not is_short:  # without events, it has just been paid out
        MISSING_COVER.put(view, MISSING_COVER.key(number), MissingCover(ctx.environment.day))
    if repaid or is_short or loan.status != LoanStatus.ACTIVE:
        fit(ctx, number, loan, book.product, principal)
    else:
        adjust_lock(
            ctx,
            number,
            loan,
            book.product,
            count_secured(principal, list_uncleared(view, number, ctx.environment.day)),
        )


def fit(
    ctx: Context, number: int, loan: Loan, product: Product, principal: int, may_grow: bool = False
) -> None:
    """Lock or free security until it fits a running or repaid loan, as far as savings are free."""
    view, today = ctx.view, ctx.environment.day
    case = CASES.get(view, CASES.key(number))
    if case is None:
        return
    uncleared, key = list_uncleared(view, number, today), MISSING_COVER.key(number)
    secured, is_short = count_secured(principal, uncleared), MISSING_COVER.peek(view, key) is not None
    if loan.status != LoanStatus.RECOVERED:
        adjust_lock(ctx, number, loan, product, secured)
        wanted = []
        for guarantor, guarantee in list_guarantees(view, number):
            if guarantee.is_active:
                lacking = _count_lacking(
                    guarantee, keep_guarantee(view, number, guarantor, guarantee), loan, secured
                )
                if lacking and (may_grow or is_short):
                    wanted.append((guarantor, guarantee, lacking))
        _lock_again(ctx, number, wanted)
        security.shrink(
            ctx, number, secured, loan.principal, count_used_up(view, number, loan, product, secured)
        )
    if is_short and not count_missing(view, SecurityRules.of(ctx), number, loan, product, principal, today):
        MISSING_COVER.delete(view, key)
    if loan.status != LoanStatus.ACTIVE:
        _note_ended(ctx, number, loan, case)
        if not uncleared:
            _release(ctx, number, loan)


def _lock_again(ctx: Context, number: int, wanted: list[tuple[int, Guarantee, int]]) -> None:
    """Lock what guarantees lack, or each one's part of what calls have left of them."""
    weights = tuple([lacking for _, _, lacking in wanted])
    if wanted and (amount := min(sum(weights), count_lockable(ctx.view, number))):
        for (guarantor, guarantee, _), part in zip(wanted, split_by_weight(amount, weights), strict=True):
            lock_again(ctx, number, guarantor, guarantee, part)


def keep_guarantee(view: View, number: int, guarantor: int, guarantee: Guarantee) -> Guarantee:
    """Remember the most for which a guarantor has stood, since a reversal locks no more; returns that."""
    key = KEPT_GUARANTEES.key(number, guarantor)
    kept = KEPT_GUARANTEES.get(view, key)
    if kept is None or kept.has_ended or kept.guarantee.held < guarantee.held + guarantee.called:
        kept = KeptGuarantee(replace(guarantee, held=guarantee.held + guarantee.called, called=0))
        KEPT_GUARANTEES.put(view, key, kept)
    return kept.guarantee


def _count_lacking(guarantee: Guarantee, kept: Guarantee, loan: Loan, secured: int) -> int:
    share = mul_div(guarantee.amount, secured, loan.principal, Rounding.CEIL)
    return max(min(share, kept.held - guarantee.called) - guarantee.held, 0)


def count_missing(
    view: View, rules: SecurityRules, number: int, loan: Loan, product: Product, principal: int, today: int
) -> int:
    """Return by how much a loan's guarantees, collateral and locked savings fall short of its terms."""
    if loan.status != LoanStatus.ACTIVE:
        return 0
    case, guarantees, lacking = get_case(view, number), dict(list_guarantees(view, number)), 0
    for key, kept in KEPT_GUARANTEES.scan(view, number):
        now = (
            replace(kept.guarantee, held=0)
            if kept.has_ended
            else guarantees.get(KEPT_GUARANTEES.parts(key)[1])
        )
        if now is not None and now.is_active:
            lacking += _count_lacking(now, kept.guarantee, loan, principal)
    lacking = min(lacking, count_lockable(view, number))
    uncovered = case.required - compute_cover(view, number, case, today, rules) - count_recourse(view, number)
    return min(max(lacking, uncovered) + count_unlocked(view, number, loan, product, principal), principal)


# --- the end of a loan, and its return


def has_security(view: View, number: int, loan: Loan) -> bool:
    """Return whether guarantees, collateral or locked savings stand for a loan, or did when it ended."""
    ended = ENDED_LOANS.get(view, ENDED_LOANS.key(loan.member, number))
    return bool(
        (ended is not None and ended.was_secured)
        or list_guarantees(view, number)
        or any(piece.asset or piece.valuations for _, piece in list_collateral(view, number))
        or locks_savings(view, number, loan)
    )


def is_released(view: View, number: int, loan: Loan, today: int) -> bool:
    """Return whether a loan is closed, and had security that it no longer holds."""
    if loan.status != LoanStatus.CLOSED or _holds_security(view, number, today):
        return False
    return has_security(view, number, loan)


def _holds_security(view: View, number: int, today: int) -> bool:
    """Return whether a closed loan still waits for clearing. A payment that is posted late locks nothing."""
    if not list_uncleared(view, number, today) or CASES.get(view, CASES.key(number)) is None:
        return False
    return not any(kept.has_ended for _, kept in KEPT_GUARANTEES.scan(view, number))


def _note_ended(ctx: Context, number: int, loan: Loan, case: Case) -> None:
    view, key = ctx.view, ENDED_LOANS.key(loan.member, number)
    if ENDED_LOANS.get(view, key) is None:
        was_secured = bool(case.required_first) or has_security(view, number, loan)
        ENDED_LOANS.put(view, key, EndedLoan(ctx.environment.day, case.required_first, was_secured))
        security.mark_late(ctx, number, False)
        security.limit_sales(ctx, number, 0)


def _release(ctx: Context, number: int, loan: Loan) -> None:
    end_guarantees(ctx, number)
    if not count_recourse(ctx.view, number):
        security.release(ctx, number)
        unbind(ctx.view, loan.member, ID)


def end_guarantees(ctx: Context, number: int) -> None:
    """End and remember the guarantees of a loan, except those whose guarantors are owed money."""
    view = ctx.view
    for guarantor, guarantee in list_guarantees(view, number):
        if guarantee.called:
            continue
        if guarantee.is_active:
            kept = KeptGuarantee(keep_guarantee(view, number, guarantor, guarantee), has_ended=True)
            KEPT_GUARANTEES.put(view, KEPT_GUARANTEES.key(number, guarantor), kept)
        end_guarantee(ctx, number, guarantor, guarantee)


def restore(ctx: Context, number: int, loan: Loan, product: Product) -> None:
    """Give a loan that is owed again its case, and the guarantees of those who are still members."""
    view, key = ctx.view, ENDED_LOANS.key(loan.member, number)
    ended = ENDED_LOANS.get(view, key)
    ENDED_LOANS.delete(view, key)
    if CASES.get(view, CASES.key(number)) is None:
        bind(view, loan.member, ID)
        security.register(ctx, number, loan.member, product.asset, product.guarantors_max, product.collateral)
        security.bind(ctx, number, 0 if ended is None else ended.required)
    if ended is None or ctx.environment.day - ended.day > KEPT_DAYS:
        return
    for kept_key, kept in list(KEPT_GUARANTEES.scan(view, number)):
        guarantor = KEPT_GUARANTEES.parts(kept_key)[1]
        is_liable = kept.has_ended and get_member(view, guarantor).status in OPEN_STATUSES
        if is_liable and restore_guarantee(ctx, number, guarantor, kept.guarantee):
            KEPT_GUARANTEES.put(view, kept_key, replace(kept, has_ended=False))
