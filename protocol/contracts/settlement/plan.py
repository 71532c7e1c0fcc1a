"""What a settlement would do on a day. The query shows it, and the settlement follows it."""

from dataclasses import dataclass
from typing import Annotated, NamedTuple

from protocol.contracts.charging.actions import quote_charges
from protocol.contracts.charging.owed import sum_owed
from protocol.contracts.charging.records import Item, Occasion, sum_items
from protocol.contracts.ledger.accounts import ACCOUNT, account_key, get_account
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.lending import records as lending
from protocol.contracts.lending.debts import count_recourse, list_recourse
from protocol.contracts.lending.overpayments import OVERPAYMENTS
from protocol.contracts.lending.posting import open_book
from protocol.contracts.lending.product_records import get_product as get_loan_product
from protocol.contracts.lending.records import LoanStatus
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.member_claims import count_claim
from protocol.contracts.members.departures import find_departure_day
from protocol.contracts.members.records import Member, MemberId, MemberStatus, Status, get_member
from protocol.contracts.savings import records as savings
from protocol.contracts.savings.queries import describe_account
from protocol.contracts.savings.records import ProductKind
from protocol.contracts.security.records import list_given, list_guarantees
from protocol.contracts.settlement.records import ID, SETTLED
from protocol.contracts.shares import records as shares
from protocol.elections.decision import WHOLE_BP
from protocol.money import Rounding, check_amount, compute_day, mul_div
from protocol.types import Address
from protocol.vm.context import QueryContext
from protocol.vm.declare import query
from protocol.vm.records import Record
from protocol.vm.values import Amount, AssetId, Page, Uint32
from protocol.vm.view import View


class Saved(NamedTuple):
    """A savings account of the member."""

    number: int
    product: savings.Product
    balance: int
    is_released: bool
    """False for a term deposit that has not matured, which the settlement leaves alone."""


class Debt(NamedTuple):
    """A running or charged-off loan of the member, and what pays it off."""

    loan: int
    asset: int
    amount: int
    is_charged_off: bool


@dataclass(frozen=True, slots=True)
class Position:
    """What a member has and owes in one currency."""

    asset: int
    accounts: tuple[Saved, ...]
    debts: tuple[Debt, ...]
    claim: int
    owed_charges: int
    exit_charges: tuple[Item, ...]
    recourse: tuple[Debt, ...]
    """What guarantors have paid for running and closed loans."""

    @property
    def owed(self) -> int:
        """Return all that the settlement takes."""
        loans = sum([debt.amount for debt in (*self.debts, *self.recourse)])
        return check_amount(loans + self.claim + self.owed_charges + sum_items(self.exit_charges))


def list_positions(view: View, member: int, record: Member, day: int, rules: LendingRules) -> list[Position]:
    """List a member's position in each currency that they have used."""
    accounts, debts = _list_saved(view, member, day), _list_debts(view, member, day, rules)
    assets = [ACCOUNT.parts(key)[2] for key, _ in ACCOUNT.scan(view, record.account, Chart.FREE_BALANCE)]
    assets += [one.product.asset for one in accounts] + [debt.asset for debt in debts]
    assets += [share_class.asset for share_class, _ in _list_holdings(view, member)]
    recourse = [
        Debt(n, debt.asset, count_recourse(view, n), False) for n, debt in list_recourse(view, member)
    ]
    positions = []
    for asset in sorted(dict.fromkeys(assets)):
        own = tuple([one for one in accounts if one.product.asset == asset])
        is_first = SETTLED.get(view, SETTLED.key(member, asset)) is None
        saved = sum([one.balance for one in own])
        positions.append(
            Position(
                asset,
                own,
                tuple([debt for debt in debts if debt.asset == asset]),
                count_claim(view, record.account, asset),
                sum_owed(view, record.account, asset, day),
                quote_charges(view, Occasion.EXIT, asset, saved) if is_first else (),
                tuple([debt for debt in recourse if debt.asset == asset]),
            )
        )
    return positions


def _list_saved(view: View, member: int, day: int) -> list[Saved]:
    found = []
    for (number,), account in savings.ACCOUNTS.page(view, savings.BY_MEMBER, member):
        product = savings.get_product(view, account.product)
        is_released = product.kind != ProductKind.FOR_A_TERM or account.matures <= day
        found.append(Saved(number, product, savings.find_balance(view, number, product), is_released))
    return found


def _list_debts(view: View, member: int, day: int, rules: LendingRules) -> list[Debt]:
    found = []
    for (number,), loan in lending.LOANS.page(view, lending.BY_MEMBER, member):
        product = get_loan_product(view, loan.product)
        if loan.status == LoanStatus.ACTIVE:
            book = open_book(view, number, loan, product, lending.get_state(view, number), day, rules)
            found.append(Debt(number, product.asset, book.count_payoff(), is_charged_off=False))
        elif loan.status == LoanStatus.CHARGED_OFF:
            claim = lending.CLAIMS.get(view, lending.CLAIMS.key(number))
            assert claim is not None, "what was charged off is owed"
            to_guarantors = sum([guarantee.called for _, guarantee in list_guarantees(view, number)])
            found.append(Debt(number, product.asset, claim.left + to_guarantors, is_charged_off=True))
    return found


def _list_holdings(view: View, member: int) -> list[tuple[shares.ShareClass, shares.Holding]]:
    rows = shares.HOLDINGS.page_rows(view, member)
    return [(shares.get_class(view, number), holding) for (_, number), holding in rows]


def find_notice_end(view: View, member: int, record: Member, positions: list[Position], day: int) -> int:
    """Return the day on which the longest notice period ends; for one who has not resigned, if they did now.

    An estate needs no notice, and neither does a member who left before the day of leaving was recorded.
    """
    days = max([one.product.notice_days for position in positions for one in position.accounts], default=0)
    if record.status not in (MemberStatus.EXITING, MemberStatus.EXPELLED):
        return day if record.status in (MemberStatus.DECEASED, MemberStatus.EXITED) else day + days
    left_on = find_departure_day(view, member)
    return day if left_on is None else left_on + days


def count_current(view: View, record: Member, asset: int) -> int:
    """Return a member's free balance, less what is on hold."""
    row = get_account(view, account_key(record.account, Chart.FREE_BALANCE, asset))
    return 0 if row is None else row.available


class Statement(Record):
    """A settlement in one currency, with today's amounts."""

    asset: AssetId
    current: Annotated[Amount, "in the current account, with what was overpaid on closed loans"]
    savings: Annotated[Amount, "without term deposits that have not matured"]
    interest: Annotated[Amount, "not credited yet, after tax"]
    loans: Annotated[Amount, "the payoff of all loans, with charged-off ones and debts to guarantors"]
    reversals: Annotated[Amount, "owed for reversed payments"]
    owed_charges: Amount
    exit_charge: Annotated[Amount, "with its tax; it is taken once"]
    guaranteed: Annotated[Amount, "of the savings, stays locked for the loans of others"]
    free: Annotated[Amount, "in the current account afterwards"]
    shortfall: Annotated[Amount, "must be paid in before the settlement can run"]
    term_deposits: Annotated[Amount, "stay until they mature"]
    shares: Annotated[Amount, "paid in; they follow the redemption queue"]


class Plan(Record):
    """The settlement of a member."""

    account: Address
    status: Status
    from_day: Annotated[Uint32, "first day on which it can run; before a resignation, if that were today"]
    statements: Page[Statement]


@query(ID)
def query_plan(ctx: QueryContext, member: MemberId) -> Plan:
    """Show what a settlement would pay a member today, and from which day it can run."""
    view, record = ctx.view, get_member(ctx.view, member)
    positions = list_positions(view, member, record, ctx.day, LendingRules.after(view))
    from_day = find_notice_end(view, member, record, positions, ctx.day)
    if record.status == MemberStatus.DECEASED and record.until:
        from_day = compute_day(record.estate_from, ctx.utc_offset_seconds)
    statements = tuple([_describe(ctx, member, record, one) for one in positions])
    return Plan(record.account, record.status, from_day, statements)


def _describe(ctx: QueryContext, member: int, record: Member, position: Position) -> Statement:
    view, asset = ctx.view, position.asset
    released = [one for one in position.accounts if one.is_released]
    numbers = [one.number for one in released]
    saved = sum([one.balance for one in released])
    interest = sum([_count_net_interest(ctx, one) for one in released])
    guaranteed = sum([g.held for _, g in list_given(view, member) if g.is_active and g.account in numbers])
    overpaid = sum([row.amount for _, row in OVERPAYMENTS.scan(view, member) if row.asset == asset])
    current = count_current(view, record, asset) + overpaid
    left = current + saved + interest - guaranteed - position.owed
    holdings = [(row, holding) for row, holding in _list_holdings(view, member) if row.asset == asset]
    return Statement(
        asset,
        current,
        saved,
        interest,
        loans=sum([debt.amount for debt in (*position.debts, *position.recourse)]),
        reversals=position.claim,
        owed_charges=position.owed_charges,
        exit_charge=sum_items(position.exit_charges),
        guaranteed=guaranteed,
        free=max(left, 0),
        shortfall=max(-left, 0),
        term_deposits=sum([one.balance for one in position.accounts]) - saved,
        shares=sum([holding.count * row.par + holding.instalment for row, holding in holdings]),
    )


def _count_net_interest(ctx: QueryContext, saved: Saved) -> int:
    """Return what closing an account credits. On the lowest balance, an unfinished period earns nothing."""
    if saved.product.basis == savings.Basis.MINIMUM:
        return 0
    interest = describe_account(ctx, saved.number).interest
    return interest - mul_div(interest, saved.product.withholding_bp, WHOLE_BP, Rounding.HALF_EVEN)
