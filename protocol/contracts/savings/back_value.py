"""Interest for the days between the value date of a movement and its posting (version 4).

The money moves today. Missed interest joins what the account has earned, and is credited with the running
period. Interest that was credited wrongly comes out of the balance, and its tax is given back.

*Source*: docs/internals/value-dates.md#savings.
"""

from protocol.contracts.acts import count_back_interest
from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import leg
from protocol.contracts.member_claims import take_back
from protocol.contracts.members.records import get_member
from protocol.contracts.savings.errors import SavingsError
from protocol.contracts.savings.exits import count_waiting
from protocol.contracts.savings.history import (
    DAYS,
    YEAR_FRACTIONS,
    DayMovement,
    YearFraction,
    find_first_day,
    note_movement,
)
from protocol.contracts.savings.interest import (
    change_balance,
    compute_open,
    correct_earned,
    find_posting,
    settle,
)
from protocol.contracts.savings.records import (
    ACCOUNTS,
    ADDRESS_OF,
    CLOSED,
    ID,
    TOTALS,
    Account,
    ProductKind,
    find_balance,
    get_product,
    get_total,
    ledger_key,
    put_savings,
)
from protocol.contracts.savings.replay import Replay, Span
from protocol.contracts.savings.rules import SavingsRules
from protocol.contracts.treasury import cut_off
from protocol.contracts.treasury.general import refund_tax
from protocol.contracts.treasury.rules import TreasuryRules
from protocol.contracts.treasury.taxes import TaxKind, open_tax_account
from protocol.contracts.treasury.value_dates import MovedDate, Reason, find_earliest_day, note_moved
from protocol.contracts.treasury.years import get_calendar
from protocol.elections.decision import WHOLE_BP
from protocol.finance.day_count import ACCRUAL_UNIT
from protocol.money import Rounding, mul_div
from protocol.vm.context import Context
from protocol.vm.records import replace


def has_value_dates(ctx: Context) -> bool:
    """Return whether savings follow value dates, for which they need the cut-off of the books."""
    return SavingsRules.of(ctx).value_dates and TreasuryRules.of(ctx).cut_off


def back_value(ctx: Context, number: int, amount: int, day: int, is_contribution: bool = False) -> None:
    """Let a signed amount that has just moved count from an earlier day. The caller dates its own leg.

    No limit applies, so this is for money that leaves or is given back. If the account cannot repay interest
    that it has been credited, the rest comes from the current account or becomes a claim in class 1630.

    Args:
        is_contribution: it was moved as the member's own deposit or withdrawal.
    """
    correct_interest(ctx, number, DayMovement(amount, amount if is_contribution else 0), day)


def correct_interest(ctx: Context, number: int, moved: DayMovement, day: int) -> None:
    """Do what `back_value` does, for a movement of which any part is a contribution."""
    if has_value_dates(ctx):
        _Correction(ctx, number).apply(moved, day)


def back_value_deposit(ctx: Context, number: int, amount: int, day: int) -> int:
    """Let a deposit that has just been made earn from its value date; returns the day that it is given.

    That day is today if the missed interest does not fit into the sum of payments. Any change is reported.
    """
    today, moved = ctx.environment.day, DayMovement(amount, amount)
    if day >= today or not has_value_dates(ctx):
        return today
    correction = _Correction(ctx, number)
    replay, account, asset = correction.replay(), correction.account, correction.product.asset
    given, reason = find_earliest_day(ctx, day, account.opened)
    missed = -(-replay.sum_earned(replay.shift(moved, given).spans, today) // ACCRUAL_UNIT)
    if missed > 0 and not count_back_interest(ctx, correction.owner, asset, missed):
        given, reason = today, Reason.INTEREST_LIMIT
    if given < today:
        correction.apply(moved, given)
    note_moved(ctx, MovedDate(asset, amount, day, given, reason, account.member))
    return given


class _Correction:
    """The correction of one account. A closed account is treated as an empty one, and is not stored again."""

    def __init__(self, ctx: Context, number: int) -> None:
        view, today = ctx.view, ctx.environment.day
        self.ctx, self.number, self.spans = ctx.enter(ID), number, list[Span]()
        account = ACCOUNTS.get(view, ACCOUNTS.key(number))
        self.is_open = account is not None
        if account is None:
            closed = CLOSED.need(view, CLOSED.key(number), SavingsError.NO_ACCOUNT, "savings.account", number)
            account = Account(
                closed.member,
                closed.product,
                earned=0,
                as_of=today,
                locked=0,
                notice=0,
                notice_day=0,
                opened=find_first_day(view, number, today),
                matures=0,
                base=0,
                put_in=0,
            )
        self.product, self.owner = (
            get_product(view, account.product),
            get_member(view, account.member).account,
        )
        self.account = settle(self.ctx, number, account, self.product)
        self.payable = account_key(ADDRESS_OF, Chart.INTEREST_PAYABLE, self.product.asset, account.product)

    def replay(self) -> Replay:
        """Return the account as it stands."""
        view, number, product = self.ctx.view, self.number, self.product
        return Replay(view, number, self.account, product, find_balance(view, number, product))

    def apply(self, moved: DayMovement, day: int) -> None:
        """Move a movement of today to a day, and store the account with its corrected interest."""
        ctx, day = self.ctx, min(max(day, self.account.opened), self.account.as_of)
        self._shift(moved, day)
        if moved.amount < 0:
            self._take_credited(day)
        self._note_years()
        if self.is_open:
            put_savings(ctx.view, self.number, self.account)
        else:
            correct_earned(ctx, self.account, self.product, -self.account.earned, 0)

    def _shift(self, moved: DayMovement, day: int) -> None:
        ctx, number, product, replay = self.ctx, self.number, self.product, self.replay()
        today, (spans, base, put_in) = self.account.as_of, replay.shift(moved, day)
        note_movement(ctx, number, product, today, DayMovement(-moved.amount, -moved.put_in))
        note_movement(ctx, number, product, day, replace(moved, posted=today if moved.amount > 0 else 0))
        more = replay.sum_earned(spans, today)
        self.account = replace(correct_earned(ctx, self.account, product, more, base), put_in=put_in)
        self.spans += spans

    def _take_credited(self, day: int) -> None:
        """Take back what each crediting since a day has paid too much, as of that crediting."""
        view, product, today = self.ctx.view, self.product, self.account.as_of
        posted = (DAYS.get(view, DAYS.key(self.number, day)) or DayMovement()).posted
        crediting, taken = find_posting(product, max(day, posted), 1), 0
        while crediting <= today and product.kind != ProductKind.FOR_A_TERM:
            lost = -self.replay().sum_earned(self.spans, crediting)
            taken += self._take(lost - taken * ACCRUAL_UNIT, crediting)
            crediting = find_posting(product, crediting, 1)
        self._take(compute_open(view, self.account, product) - self.account.earned, today)

    def _take(self, exact: int, day: int) -> int:
        """Undo the crediting of some interest; returns the amount before tax."""
        ctx, view, number, product = self.ctx, self.ctx.view, self.number, self.product
        gross = mul_div(max(exact, 0), 1, ACCRUAL_UNIT, Rounding.HALF_EVEN)
        if not gross:
            return 0
        tax = mul_div(gross, product.withholding_bp, WHOLE_BP, Rounding.HALF_EVEN)
        saved, balance = ledger_key(number, product), find_balance(view, number, product)
        net = max(
            min(gross - tax, balance - self.account.locked - count_waiting(view, product.asset, number)), 0
        )
        code = PostingCode.SAVINGS_INTEREST_BACK
        with cut_off.dated(ctx, day, code, PostingCode.SAVINGS_TAX):
            if tax:
                refund_tax(
                    ctx,
                    open_tax_account(ctx, TaxKind.INTEREST, product.asset),
                    saved,
                    tax,
                    PostingCode.SAVINGS_TAX,
                )
            if net + tax:
                leg(ctx, saved, self.payable, net + tax, code)
            take_back(ctx, self.owner, self.payable, gross - tax - net, code, b"")
        total = get_total(view, self.account.product)
        TOTALS.put(view, TOTALS.key(self.account.product), replace(total, booked=total.booked + gross))
        self.account = change_balance(
            ctx, number, self.account, product, balance, balance - net, credited=-gross
        )
        self._shift(DayMovement(tax - gross), day)
        return gross

    def _note_years(self) -> None:
        """Count the interest of each ended year that is still open for that year."""
        ctx, view, asset, noted = self.ctx, self.ctx.view, self.product.asset, 0
        calendar, cost = (
            get_calendar(view),
            account_key(ADDRESS_OF, Chart.INTEREST_COST, asset, self.account.product),
        )
        first_day = min([span.first_day for span in self.spans], default=self.account.as_of)
        for year in cut_off.list_years(ctx, asset, first_day):
            key, last_day = YEAR_FRACTIONS.key(self.account.product, year), calendar.compute_last_day(year)
            earned = (YEAR_FRACTIONS.get(view, key) or YearFraction()).earned
            amount, fraction = divmod(
                earned + self.replay().sum_earned(self.spans, last_day + 1), ACCRUAL_UNIT
            )
            YEAR_FRACTIONS.put(view, key, YearFraction(fraction))
            cut_off.note_leg(ctx, last_day, cost, self.payable, amount - noted)
            noted = amount
