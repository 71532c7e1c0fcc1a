"""The daily job: it assesses the periodic charges that have fallen due, and then collects what is owed.

A night on which no charge falls due reads one row for each periodic charge and looks at the members who owe
something. On a due day, a charge for savings products walks their accounts by an index, and only a charge for
everybody walks the members. Both walks store how far they have come, so nobody is assessed twice however many
blocks they take.

Assessing only writes down what is owed. Money moves in the collection, where a member who fails is deferred.
"""

from collections.abc import Iterator
from functools import partial
from typing import Annotated, Final

from protocol.codec import Value
from protocol.contracts import deferrals, sched
from protocol.contracts.activity import is_dormant
from protocol.contracts.charging.owed import (
    OWED_PERIODS_MAX,
    UnpaidPeriod,
    add_owed,
    collect_owed,
    find_free,
    sum_owed,
)
from protocol.contracts.charging.records import ID, MONTHS_OF, Charge, ChargeId, get_charge
from protocol.contracts.ledger.accounts import account_key, get_account
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.lending import records as lending
from protocol.contracts.lending.posting import load_book
from protocol.contracts.members.records import MEMBERS, Member, MemberStatus, get_member
from protocol.contracts.open_book import find_open_book
from protocol.contracts.periods import Period, Unit
from protocol.contracts.savings import records as savings
from protocol.money import compute_midnight
from protocol.params import AMOUNT_MAX
from protocol.types import Address
from protocol.vm.context import Context
from protocol.vm.contract import System
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.keys import uint_key
from protocol.vm.records import Record, replace
from protocol.vm.tables import Table
from protocol.vm.values import Amount, AssetId, Uint16, Uint32, Uint48
from protocol.vm.view import View

RUN_GAS: Final = 500_000
"""A run takes up nobody else once it has used so much; the rest continues in the next block."""
COLLECTION_GAS: Final = 400_000
"""The most that collecting from one member may use."""
START_SECONDS: Final = 600
"""After midnight; later than the jobs that credit interest and collect loans."""
_PERIOD_LIMIT: Final = AMOUNT_MAX >> 16
"""Bounds one assessment far above any real charge, so that the sums of what is owed remain amounts."""

_CHARGED: Final = (MemberStatus.PROBATION, MemberStatus.ACTIVE, MemberStatus.SUSPENDED)
_PURSUED: Final = (*_CHARGED, MemberStatus.EXITING)


class Round(Record):
    """For each periodic charge in force, the next period to assess and how far that has come."""

    periods: Period
    index: Annotated[Uint32, "of the period, from 0"] = 0
    product: Annotated[Uint16, "savings product that is being walked; 0: none"] = 0
    after: Annotated[Uint32, "the last member or savings account that was assessed; 0: none"] = 0

    @property
    def due_day(self) -> int:
        """Return the day on which the period falls due."""
        return self.periods.first_day(self.index)


class Debtor(Record):
    """Members from whom the daily job tries to collect."""


class Collection(Record):
    """The daily job, and how far its collection has come."""

    job: Annotated[Uint48, "0: none is scheduled"] = 0
    asset: Annotated[Uint32, "with the member, the last debtor who was looked at; 0: none"] = 0
    member: Uint32 = 0


ROUNDS: Final = Table(ID, 6, "round", (uint_key("charge", 32),), Round)
DEBTORS: Final = Table(ID, 7, "debtor", (uint_key("asset", 32), uint_key("member", 32)), Debtor)
COLLECTION: Final = Table(ID, 8, "collection", (), Collection)


@event(ID, 4, zh="{member}的{charge}已于{day}到期：{amount}")
class FellDue(EventRecord):
    """A periodic charge fell due for a member, or for one of their savings accounts."""

    member: Address
    charge: ChargeId
    day: Uint32
    asset: AssetId
    amount: Annotated[Amount, "tax included"]


def begin_rounds(ctx: Context, charge: int, on: int, first_day: int) -> None:
    """Note the due days of a new periodic charge, and schedule the daily job unless it is running."""
    view, environment = ctx.view, ctx.environment
    ROUNDS.put(view, ROUNDS.key(charge), Round(Period(Unit.MONTHS, MONTHS_OF[on], first_day)))
    if not _get_collection(view).job:
        due = compute_midnight(environment.day + 1, environment.utc_offset_seconds) + START_SECONDS
        job = sched.schedule(ctx, _make_daily(), (), due, (Unit.DAYS, 1), catches_up=False)
        COLLECTION.put(view, COLLECTION.prefix, Collection(job))


@method(ID, 5, System("sched:charges"), gas=200, zh="办理今天到期的定期收费")
def run_day(ctx: Context) -> bool:
    """Assess the periodic charges that are due and collect what is owed; run by the chain."""
    view = ctx.view
    gas_end, rounds = view.gas_used + RUN_GAS, list(ROUNDS.scan(view))
    is_assessed = all(_assess_due(ctx, ROUNDS.parts(key)[0], row, gas_end) for key, row in rounds)
    if not (is_assessed and _collect_all(ctx, gas_end)):
        sched.schedule_continuation(ctx, _make_daily())
    elif not rounds and not any(True for _ in DEBTORS.scan(view)):
        if job := _get_collection(view).job:
            sched.unschedule(ctx, job)
        COLLECTION.delete(view, COLLECTION.prefix)
    return True


def _make_daily() -> Value:
    return ((), (run_day.instruction(),))


def _get_collection(view: View) -> Collection:
    return COLLECTION.get(view, COLLECTION.prefix) or Collection()


# --- assessment


def _assess_due(ctx: Context, charge: int, current: Round, gas_end: int) -> bool:
    """Assess every period of a charge that has fallen due; returns whether the gas was enough."""
    view = ctx.view
    while current.due_day <= ctx.environment.day:
        stored = get_charge(view, charge)
        price, asset = stored.get_price(current.due_day), stored.terms.asset
        lapses = current.periods.first_day(current.index + OWED_PERIODS_MAX)
        for product, position, number, account in _walk_accounts(view, stored.terms, current):
            if view.gas_used >= gas_end:
                ROUNDS.put(view, ROUNDS.key(charge), current)
                return False
            current, member = replace(current, product=product, after=position), get_member(view, number)
            if _is_charged(ctx, number, member, current.due_day):
                row = get_account(view, account or account_key(member.account, Chart.FREE_BALANCE, asset))
                amount, tax = price.compute(0 if row is None else max(row.credit_balance, 0))
                due = UnpaidPeriod(
                    current.due_day, lapses, min(amount, _PERIOD_LIMIT), min(tax, _PERIOD_LIMIT)
                )
                _note_due(ctx, number, member.account, asset, charge, due)
        current = Round(current.periods, current.index + 1)
        ROUNDS.put(view, ROUNDS.key(charge), current)
    return True


def list_savings_products(view: View, terms: Charge) -> list[tuple[int, savings.Product]]:
    """List the savings products that a periodic charge names, with their numbers."""
    return [
        (savings.PRODUCTS.parts(key)[0], product)
        for key, product in savings.PRODUCTS.scan(view)
        if product.name in terms.products and product.asset == terms.asset
    ]


def _walk_accounts(view: View, terms: Charge, begun: Round) -> Iterator[tuple[int, int, int, bytes]]:
    """Walk what a round has yet to assess: product, position, member and savings ledger account."""
    if not terms.products:
        for key, _ in MEMBERS.scan(view, start=MEMBERS.key(begun.after) + b"\x00"):
            (member,) = MEMBERS.parts(key)
            yield 0, member, member, b""
        return
    for number, product in list_savings_products(view, terms):
        if number < begun.product:
            continue
        after = (begun.after,) if number == begun.product else ()
        for _, account in savings.ACCOUNTS.scan_index(view, savings.BY_PRODUCT, number, after=after):
            member = savings.get_savings(view, account).member
            yield number, account, member, savings.ledger_key(account, product)


def _is_charged(ctx: Context, number: int, member: Member, due_day: int) -> bool:
    """Return whether a member pays for a period. Dormant ones do not, nor those who are being imported."""
    book = find_open_book(ctx.view)
    if member.status not in _CHARGED or member.joined_day > due_day:
        return False
    is_arriving = book is not None and number in book.reserved.members
    return not is_arriving and not is_dormant(ctx.view, member.account, ctx.environment.time)


def _note_due(
    ctx: Context, number: int, account: Address, asset: int, charge: int, due: UnpaidPeriod
) -> None:
    if due.amount:
        add_owed(ctx.view, account, asset, charge, due)
        DEBTORS.put(ctx.view, DEBTORS.key(asset, number), Debtor())
        ctx.emit(FellDue(account, charge, due.day, asset, due.amount + due.tax))


# --- collection


def _collect_all(ctx: Context, gas_end: int) -> bool:
    """Collect from every debtor once; returns whether the gas was enough."""
    view = ctx.view
    begun = reached = _get_collection(view)
    is_done = True
    for key, _ in DEBTORS.scan(view, start=DEBTORS.key(begun.asset, begun.member) + b"\x00"):
        if view.gas_used >= gas_end:
            is_done = False
            break
        asset, member = DEBTORS.parts(key)
        deferrals.CHARGE.process(ctx, asset, member, (COLLECTION_GAS, partial(_collect, ctx, asset, member)))
        reached = Collection(begun.job, asset, member)
    reached = Collection(begun.job) if is_done else reached
    if reached != begun:
        COLLECTION.put(view, COLLECTION.prefix, reached)
    return is_done


def _collect(ctx: Context, asset: int, number: int) -> None:
    """Take what a member's free balance has left after due loans.

    The job stops looking once nothing is owed, or the member is dormant or gone. What is owed stays owed.
    """
    view, member = ctx.view, get_member(ctx.view, number)
    is_pursued = member.status in _PURSUED and not is_dormant(view, member.account, ctx.environment.time)
    if is_pursued:
        free = find_free(view, member.account, asset)
        spare = max(free - _sum_due_loans(ctx, number, asset), 0) if free else 0
        collect_owed(ctx, member.account, asset, spare)
    if not is_pursued or not sum_owed(view, member.account, asset, ctx.environment.day):
        DEBTORS.delete(view, DEBTORS.key(asset, number))


def _sum_due_loans(ctx: Context, member: int, asset: int) -> int:
    due = 0
    for _, number in lending.LOANS.scan_index(ctx.view, lending.BY_MEMBER, member):
        loan = lending.get_loan(ctx.view, number)
        if loan.status == lending.LoanStatus.ACTIVE:
            book, _ = load_book(ctx, number, loan)
            due += book.count_due() if book.product.asset == asset else 0
    return due
