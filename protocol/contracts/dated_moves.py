"""The moves of incoming money to a claim, savings and shares as of a value date, and their inverses.

Each move returns the day that it was given, which its inverse needs.

*Source*: docs/internals/value-dates.md.
"""

from protocol.contracts.ledger.accounts import account_key, open_account
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import post
from protocol.contracts.ledger.liens import update_lien_flag
from protocol.contracts.member_claims import (
    DEBTORS,
    Debtor,
    allowance_key,
    claim_key,
    compute_allowance,
    provision_key,
    repay_claim,
)
from protocol.contracts.members.records import get_by_account
from protocol.contracts.savings import methods as savings
from protocol.contracts.savings.back_value import back_value_deposit
from protocol.contracts.shares import methods as shares
from protocol.contracts.shares.reversals import reverse_purchase
from protocol.contracts.shares.rules import SharesRules
from protocol.contracts.treasury import cut_off
from protocol.contracts.treasury.rules import TreasuryRules
from protocol.contracts.treasury.value_dates import (
    REPAID_CLAIMS,
    MovedDate,
    Reason,
    RepaidClaim,
    find_earliest_day,
    note_moved,
)
from protocol.contracts.treasury.years import find_year_end, get_calendar
from protocol.types import Address
from protocol.vm.context import Context


def pay_claim(ctx: Context, account: Address, asset: int, at_most: int, day: int) -> tuple[int, int]:
    """Repay a claim in class 1630; returns the amount and its day. An ended year must have had the claim.

    A claim that arose after the value date is left to the next night, so the money first does what it would
    have done on its own day.
    """
    view, first = ctx.view, len(ctx.view.journal)
    debtor = DEBTORS.peek(view, DEBTORS.key(asset, account))
    if debtor is not None and day < debtor.since and cut_off.is_backdated(ctx, day):
        return 0, day
    amount = repay_claim(ctx, account, asset, at_most)
    years = cut_off.list_years(ctx, asset, day) if amount else ()
    if any(find_year_end(view, asset, Chart.OWED_BY_MEMBERS, year) < amount for year in years):
        member, today = get_by_account(view, account)[0], ctx.environment.day
        note_moved(ctx, MovedDate(asset, amount, day, today, Reason.LATER_CLAIM, member))
        day = today
    cut_off.date_legs(ctx, first, day, PostingCode.CLAIM_REPAID)
    if amount and debtor is not None and not debtor.job and TreasuryRules.of(ctx).whole_reversals:
        REPAID_CLAIMS.put(view, REPAID_CLAIMS.key(asset, account), RepaidClaim(debtor.since))
        _note_allowance(ctx, asset, -amount, debtor.since, day)
    return amount, day


def restore_claim(ctx: Context, account: Address, asset: int, amount: int, day: int) -> None:
    """Return the repayment of a claim to the current account. The caller starts its collection again."""
    current = account_key(account, Chart.FREE_BALANCE, asset)
    with cut_off.dated(ctx, day, PostingCode.CLAIM_RESTORED):
        post(
            ctx.view, ctx.environment, claim_key(account, asset), current, amount, PostingCode.CLAIM_RESTORED
        )
    update_lien_flag(ctx.view, current)
    if (repaid := REPAID_CLAIMS.get(ctx.view, REPAID_CLAIMS.key(asset, account))) is not None:
        DEBTORS.put(ctx.view, DEBTORS.key(asset, account), Debtor(0, repaid.since))
        _note_allowance(ctx, asset, amount, repaid.since, day)


def date_claim(ctx: Context, account: Address, asset: int, amount: int, day: int) -> None:
    """Let an amount that a reversal has just added to a claim age from the bank's day of that reversal."""
    key = DEBTORS.key(asset, account)
    debtor = DEBTORS.peek(ctx.view, key)
    if amount and debtor is not None and not debtor.job and cut_off.is_backdated(ctx, day):
        since = min(debtor.since, day)
        DEBTORS.put(ctx.view, key, Debtor(0, since))
        _note_allowance(ctx, asset, amount, since, day)


def _note_allowance(ctx: Context, asset: int, change: int, since: int, day: int) -> None:
    """Let the allowance of each ended year follow a signed change of a claim, at that claim's age then."""
    for year in cut_off.list_years(ctx, asset, day):
        size = compute_allowance(abs(change), get_calendar(ctx.view).compute_last_day(year) - since)
        more = size if change > 0 else -size
        for account, debit in ((provision_key(asset), more), (allowance_key(asset), -more)) if size else ():
            open_account(ctx.view, account)
            cut_off.note_for_year(ctx, year, account, debit)


def pay_savings(ctx: Context, account: Address, number: int, amount: int, day: int) -> int:
    """Deposit an amount into a savings account."""
    first = len(ctx.view.journal)
    savings.deposit.call_as(ctx, account, number, amount)
    given = back_value_deposit(ctx, number, amount, day)
    cut_off.date_legs(ctx, first, given, PostingCode.SAVINGS_IN)
    return given


def pay_shares(ctx: Context, account: Address, asset: int, class_: int, amount: int, day: int) -> int:
    """Pay an amount towards shares, which count from the member's admission at the earliest."""
    given = ctx.environment.day
    if cut_off.is_backdated(ctx, day) and SharesRules.of(ctx).value_dates:
        member, record = get_by_account(ctx.view, account)
        given, reason = find_earliest_day(ctx, day, record.joined_day)
        note_moved(ctx, MovedDate(asset, amount, day, given, reason, member))
    with cut_off.dated(
        ctx, given, PostingCode.SHARES_INSTALMENT, PostingCode.SHARES_BOUGHT, share_class=class_
    ):
        shares.pay_instalment.call_as(ctx, account, class_, amount)
    return given


def take_shares(ctx: Context, account: Address, class_: int, amount: int, day: int) -> None:
    """Return a payment for shares to the current account, as far as the member still has them."""
    with cut_off.dated(ctx, day, PostingCode.SHARES_REVERSED, share_class=class_):
        reverse_purchase(ctx, get_by_account(ctx.view, account)[0], class_, amount)
