"""Dating and reversing what is paid on a charged-off loan (version 4).

*Source*: docs/internals/loan-history.md#reversals.
"""

from typing import Final

from protocol.contracts.credit import api as credit
from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import post
from protocol.contracts.lending import clearing, cover
from protocol.contracts.lending.debts import note_claim
from protocol.contracts.lending.job_start import start_daily_job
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
from protocol.contracts.members.records import OPEN_STATUSES, get_member
from protocol.contracts.members.status import unbind
from protocol.contracts.security import api as security
from protocol.contracts.treasury import cut_off
from protocol.contracts.treasury.funds import bear_loss
from protocol.vm.context import Context
from protocol.vm.keys import uint_key
from protocol.vm.records import Record, replace
from protocol.vm.tables import Table
from protocol.vm.values import Amount
from protocol.vm.view import View


class OwnRecovery(Record):
    """What the co-op recovered on a day from money that the borrower held with it."""

    amount: Amount = 0


OWN_RECOVERIES: Final = Table(
    ID, 91, "own_recovery", (uint_key("loan", 32), uint_key("day", 32)), OwnRecovery
)


def get_claim(view: View, number: int) -> Claim:
    """Return the claim of a loan that was charged off."""
    claim = CLAIMS.get(view, CLAIMS.key(number))
    assert claim is not None, "what was charged off is owed"
    return claim


def add_own(view: View, number: int, day: int, amount: int) -> None:
    """Add to what a day has recovered from the borrower's money, so that a reversal can follow it."""
    key = OWN_RECOVERIES.key(number, day)
    amount += (OWN_RECOVERIES.get(view, key) or OwnRecovery()).amount
    if amount > 0:
        OWN_RECOVERIES.put(view, key, OwnRecovery(amount))
    else:
        OWN_RECOVERIES.delete(view, key)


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


def reverse_recovery(ctx: Context, number: int, amount: int, day: int) -> None:
    """Return a recovery of a day to the borrower's current account. Guarantors keep what they were repaid."""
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
        put_loan(view, number, replace(loan, status=LoanStatus.CHARGED_OFF))
        start_daily_job(ctx, loan.product)
        cover.restore(ctx, number, loan, product)
        security.mark_late(ctx, number, True)
        lost, last = min(claim.left, loan.principal), loan.rows - 1
        oldest = get_instalment(view, number, min(get_state(view, number).unpaid_n, last)).due_day
        term = get_instalment(view, number, last).due_day - loan.start
        credit.note_loan(ctx, loan.member, number, product.asset, loan.principal, lost, term, lost, oldest)
    note_claim(ctx, number)
