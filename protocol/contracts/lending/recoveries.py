"""Dating and reversing what is paid on a charged-off loan, or to guarantors who have paid (version 4).

*Source*: docs/internals/loan-history.md#reversals.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Annotated, Final

from protocol.contracts.credit import api as credit
from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import post
from protocol.contracts.lending import clearing, cover
from protocol.contracts.lending.debts import find_current_account, note_claim
from protocol.contracts.lending.errors import LendingError
from protocol.contracts.lending.job_start import start_daily_job
from protocol.contracts.lending.payments import count_left
from protocol.contracts.lending.posting import load_book
from protocol.contracts.lending.product_records import get_product, ledger_key
from protocol.contracts.lending.records import (
    CLAIMS,
    ID,
    Claim,
    Loan,
    LoanStatus,
    get_instalment,
    get_loan,
    get_state,
    put_loan,
)
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.member_claims import count_collectable
from protocol.contracts.members.records import OPEN_STATUSES, get_member
from protocol.contracts.members.status import unbind
from protocol.contracts.security import api as security
from protocol.contracts.security.records import list_guarantees, put_guarantee
from protocol.contracts.treasury import cut_off
from protocol.contracts.treasury.funds import bear_loss
from protocol.vm.context import Context, fail
from protocol.vm.keys import uint_key
from protocol.vm.records import Record, replace
from protocol.vm.tables import Table
from protocol.vm.values import Amount, Uint32
from protocol.vm.view import View


class OwnRecovery(Record):
    """What the co-op or a guarantor recovered on a day from money that the borrower held with the co-op."""

    amount: Amount = 0
    posted: Annotated[Uint32, "the day on which the newest part was posted"] = 0
    left: Annotated[Amount, "in the borrower's current account afterwards"] = 0


THE_COOP: Final = 0
"""The creditor that is no guarantor."""
OWN_RECOVERIES: Final = Table(
    ID,
    91,
    "own_recovery",
    (uint_key("loan", 32), uint_key("day", 32), uint_key("creditor", 32)),
    OwnRecovery,
)


def get_claim(view: View, number: int) -> Claim:
    """Return the claim of a loan that was charged off."""
    claim = CLAIMS.get(view, CLAIMS.key(number))
    assert claim is not None, "what was charged off is owed"
    return claim


@contextmanager
def noting_own(ctx: Context, number: int, day: int) -> Iterator[None]:
    """Record whom the block repays with the borrower's money, so that a reversal can follow that money."""
    before = _read_owed(ctx.view, number) if LendingRules.of(ctx).value_dates else {}
    yield
    after = _read_owed(ctx.view, number) if before else {}
    for creditor in sorted(before):
        if amount := before[creditor] - after.get(creditor, 0):
            key = OWN_RECOVERIES.key(number, day, creditor)
            earlier = OWN_RECOVERIES.get(ctx.view, key) or OwnRecovery()
            loan = get_loan(ctx.view, number)
            left = count_left(ctx.view, loan.member, get_product(ctx.view, loan.product).asset)
            OWN_RECOVERIES.put(ctx.view, key, OwnRecovery(earlier.amount + amount, ctx.environment.day, left))


def _read_owed(view: View, number: int) -> dict[int, int]:
    """Return what the borrower owes to each guarantor, and to the co-op after a charge-off."""
    owed = {guarantor: one.called for guarantor, one in list_guarantees(view, number) if one.called}
    claim = CLAIMS.get(view, CLAIMS.key(number))
    return owed if claim is None else {THE_COOP: claim.left, **owed}


def end_claim(ctx: Context, number: int, borrower: int) -> None:
    """Free the borrower and the security of a recovered loan, once the borrower's money has cleared."""
    if not LendingRules.of(ctx).clearing_period:
        unbind(ctx.view, borrower, ID)
        security.release(ctx, number)
        return
    view, today, loan = ctx.view, ctx.environment.day, get_loan(ctx.view, number)
    owner, product = get_member(view, loan.member).account, get_product(view, loan.product)
    clears = clearing.find_clearing_day(view, owner, product.asset, today)
    amount = clearing.count_uncleared(view, owner, product.asset, today)
    clearing.note_payment(ctx, number, 0, clearing.UnclearedPayment(loan.product, clears, amount, 0))
    if amount:
        start_daily_job(ctx, loan.product)
    cover.fit(ctx, number, loan, product, 0)


def note_cut_off(ctx: Context, number: int, loan: Loan, account_class: int, amount: int, day: int) -> None:
    """Count what the borrower's current account has paid to a class today for the year of an earlier day."""
    product = get_product(ctx.view, loan.product)
    current = account_key(get_member(ctx.view, loan.member).account, Chart.FREE_BALANCE, product.asset)
    for year in cut_off.list_years(ctx, product.asset, day):
        cut_off.note_for_year(ctx, year, current, amount)
        cut_off.note_for_year(ctx, year, ledger_key(account_class, product, loan.product), -amount, number)


def reverse_own(ctx: Context, number: int, day: int, creditor: int, amount: int) -> None:
    """Return so much of what `noting_own` has recorded to the borrower's current account."""
    if creditor == THE_COOP:
        reverse_recovery(ctx, number, amount, day)
    else:
        amount = _reverse_repayment(ctx.enter(ID), number, creditor, amount, day)
    key = OWN_RECOVERIES.key(number, day, creditor)
    own = OWN_RECOVERIES.get(ctx.view, key) or OwnRecovery()
    if own.amount > amount:
        OWN_RECOVERIES.put(ctx.view, key, replace(own, amount=own.amount - amount))
    else:
        OWN_RECOVERIES.delete(ctx.view, key)


def _reverse_repayment(ctx: Context, number: int, guarantor: int, amount: int, day: int) -> int:
    """Take a repayment back as far as the guarantor's current account covers it; returns the amount.

    Raises:
        CallFailed: NOT_REVERSIBLE if the guarantor's claim cannot be restored.
    """
    view, loan, code = ctx.view, get_loan(ctx.view, number), PostingCode.GUARANTOR_REPAYMENT_REVERSED
    product = get_product(view, loan.product)
    amount = min(amount, count_collectable(view, get_member(view, guarantor).account, product.asset))
    if not amount or get_member(view, loan.member).status not in OPEN_STATUSES:
        return 0
    if loan.status == LoanStatus.RECOVERED:
        _charge_off_again(ctx, number, loan, get_claim(view, number))
    elif loan.status == LoanStatus.CLOSED:
        start_daily_job(ctx, loan.product)
        cover.restore(ctx, number, loan, product)
    guarantee = dict(list_guarantees(view, number)).get(guarantor)
    if guarantee is None:
        fail(LendingError.NOT_REVERSIBLE, "lending.replay", None, number)
    put_guarantee(view, number, guarantor, replace(guarantee, called=guarantee.called + amount))
    source, target = [find_current_account(view, one, product.asset) for one in (guarantor, loan.member)]
    with cut_off.dated(ctx, day, code):
        post(view, ctx.environment, source, target, amount, code, number.to_bytes(5, "big"), past_lien=True)
    if loan.status in (LoanStatus.CHARGED_OFF, LoanStatus.RECOVERED):
        note_claim(ctx, number)
    else:
        cover.follow(ctx, number, load_book(ctx, number, loan)[0])
    return amount


def reverse_recovery(ctx: Context, number: int, amount: int, day: int) -> None:
    """Return what the co-op recovered on a day to the borrower's current account."""
    loan, claim = get_loan(ctx.view, number), get_claim(ctx.view, number)
    amount = min(amount, claim.recovered)
    if amount and get_member(ctx.view, loan.member).status in OPEN_STATUSES:
        new = replace(claim, recovered=claim.recovered - amount)
        if restored := min(claim.recovered, claim.borne) - min(new.recovered, claim.borne):
            borne = bear_loss(ctx, get_product(ctx.view, loan.product).fund, restored)
            new = replace(new, borne=claim.borne - restored + borne)
        _owe_again(ctx.enter(ID), number, new, Chart.RECOVERIES, amount, day)


def raise_claim(ctx: Context, number: int, amount: int) -> None:
    """Return a payment from before the charge-off to the borrower's current account, as a further loss."""
    claim = get_claim(ctx.view, number)
    _owe_again(ctx, number, replace(claim, owed=claim.owed + amount), Chart.PROVISIONS, amount, 0)


def _owe_again(ctx: Context, number: int, claim: Claim, account_class: int, amount: int, day: int) -> None:
    view, loan, code = ctx.view, get_loan(ctx.view, number), PostingCode.LOAN_CLAIM_RAISED
    product, day = get_product(view, loan.product), max(day, get_state(view, number).as_of)
    current = account_key(get_member(view, loan.member).account, Chart.FREE_BALANCE, product.asset)
    with cut_off.stamped(ctx, day, code):
        post(
            view,
            ctx.environment,
            ledger_key(account_class, product, loan.product),
            current,
            amount,
            code,
            number.to_bytes(5, "big"),
        )
    note_cut_off(ctx, number, loan, account_class, -amount, day)
    CLAIMS.put(view, CLAIMS.key(number), claim)
    if loan.status == LoanStatus.RECOVERED:
        _charge_off_again(ctx, number, loan, claim)
    note_claim(ctx, number)


def _charge_off_again(ctx: Context, number: int, loan: Loan, claim: Claim) -> None:
    """Let a loan that counted as recovered be owed again."""
    view, product = ctx.view, get_product(ctx.view, loan.product)
    put_loan(view, number, replace(loan, status=LoanStatus.CHARGED_OFF))
    start_daily_job(ctx, loan.product)
    cover.restore(ctx, number, loan, product)
    security.mark_late(ctx, number, True)
    lost, last = min(claim.left, loan.principal), loan.rows - 1
    oldest = get_instalment(view, number, min(get_state(view, number).unpaid_n, last)).due_day
    term = get_instalment(view, number, last).due_day - loan.start
    credit.note_loan(ctx, loan.member, number, product.asset, loan.principal, lost, term, lost, oldest)
