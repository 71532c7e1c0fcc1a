"""Savings of an old system (version 2), which parts of an opening book bring in.

An account comes in as it stood on the cut-over day and is then settled like any other, so it earns, and is
credited, the same on whichever day its part runs.
"""

from typing import Annotated

from protocol.contracts.ledger.accounts import account_key, open_account
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.members.records import MemberId
from protocol.contracts.members.status import bind
from protocol.contracts.members.take_over import get_old_member
from protocol.contracts.open_book import (
    Day,
    OpeningError,
    bring_in,
    check_asset,
    check_past,
    check_reserved,
    get_open_book,
    take_over_method,
)
from protocol.contracts.savings.history import DayMovement, note_movement
from protocol.contracts.savings.interest import find_posting, join_total, skip_today
from protocol.contracts.savings.methods import start_daily_job
from protocol.contracts.savings.rates import extend_rates, keep_own_rates
from protocol.contracts.savings.records import (
    ACCOUNTS,
    ACCOUNTS_MAX,
    ADDRESS_OF,
    BY_MEMBER,
    ID,
    Account,
    AccountId,
    Basis,
    ProductId,
    ProductKind,
    Rate,
    count_months,
    get_product,
    ledger_key,
    put_savings,
)
from protocol.finance.day_count import ACCRUAL_UNIT
from protocol.params import AMOUNT_MAX
from protocol.vm.context import Context, fail
from protocol.vm.values import Amount


@take_over_method(
    ID, 14, gas=200, zh="从旧账转入{member}的{account}（{product}），余额{balance}，应付利息{interest}"
)
def take_over(
    ctx: Context,
    account: AccountId,
    member: MemberId,
    product: ProductId,
    balance: Amount,
    interest: Annotated[Amount, "earned and not credited; class 2060"],
    opened: Day,
    matures: Annotated[Day, "of a term deposit, also in the past; else 0"],
    rate_ppm: Annotated[Rate | None, "that a term deposit keeps; nil: the product's at the cut-over"],
) -> AccountId:
    """Import a savings account or term deposit, even below the minimum; returns its number."""
    view = ctx.view
    book, terms = get_open_book(view), get_product(view, product)
    get_old_member(view, member)
    check_past(book, opened)
    check_asset(book, terms.asset)
    is_term = terms.kind == ProductKind.FOR_A_TERM
    if is_term != (matures > opened) or (not is_term and (matures or rate_ppm is not None)):
        fail(OpeningError.ROW, "opening.term", None, account)
    count = sum([1 for _ in ACCOUNTS.scan_index(view, BY_MEMBER, member)])
    if count >= ACCOUNTS_MAX:
        fail(OpeningError.ROW, "savings.accounts", ACCOUNTS_MAX, count + 1)
    is_taken = ACCOUNTS.get(view, ACCOUNTS.key(account)) is not None
    check_reserved(book.reserved.accounts, account, is_taken=is_taken)
    # Where no interest is owed at the end of a period, the old system has paid for the cut-over day, too.
    is_paid = not is_term and not interest and find_posting(terms, book.day, 1) == book.day + 1
    since = min(book.day + is_paid, ctx.environment.day)
    is_new_month = since > book.day and terms.kind == ProductKind.REGULAR
    # What was expected up to the running month counts as deposited.
    months = count_months(book.day) - count_months(opened) + 1 if terms.kind == ProductKind.DEPOSITS else 1
    old = Account(
        member,
        product,
        earned=interest * ACCRUAL_UNIT,
        as_of=since,
        locked=0,
        notice=0,
        notice_day=0,
        # A fall of the lowest balance takes back what was earned since this day, so never the old system's.
        opened=since if terms.basis == Basis.MINIMUM else opened,
        matures=matures,
        base=0 if is_new_month else balance,
        put_in=0 if is_new_month else min(terms.monthly * months, AMOUNT_MAX),
    )
    rates = extend_rates(view, product, book.day)
    if is_term:
        keep_own_rates(view, account, old, rates if rate_ppm is None else (rate_ppm,) * len(rates))
    open_account(view, ledger_key(account, terms))
    bring_in(ctx, ledger_key(account, terms), -balance)
    bring_in(ctx, account_key(ADDRESS_OF, Chart.INTEREST_PAYABLE, terms.asset, product), -interest)
    if terms.kind == ProductKind.REGULAR:
        note_movement(ctx, account, terms, since, DayMovement(put_in=old.put_in))
    joined = join_total(ctx, account, old, terms)
    put_savings(view, account, skip_today(ctx, joined, terms) if is_paid and since == book.day else joined)
    bind(view, member, ID)
    start_daily_job(ctx, product)
    return account
