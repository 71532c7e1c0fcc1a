"""What members sign: their destinations, and their requests for pay-outs. No grant can do either."""

from typing import Annotated, Final

from protocol.contracts import sched
from protocol.contracts.assets.records import get_moving
from protocol.contracts.bank import payouts
from protocol.contracts.bank.errors import BankControlError
from protocol.contracts.bank.payees import is_identified
from protocol.contracts.bank.payout_errors import PayoutError
from protocol.contracts.bank.payout_records import (
    BY_OWNER,
    DESTINATION_WAIT_SECONDS,
    DESTINATIONS,
    DESTINATIONS_MAX,
    OPEN_PAYOUTS_MAX,
    PAYOUT_COUNTER,
    PAYOUTS,
    REQUEST_SECONDS,
    UNSENT,
    DestinationAdded,
    DestinationDigest,
    DestinationKind,
    DestinationRemoved,
    Payout,
    PayoutChanged,
    PayoutId,
    PayoutState,
    SignedDestination,
    clearing_key,
    get_payout,
    list_under_way,
)
from protocol.contracts.bank.records import ID, AccountKind, list_channels
from protocol.contracts.bank.references import NUMBER_MAX, format_reference
from protocol.contracts.bank.rules import get_rules
from protocol.contracts.charging.actions import check_accepted, quote_charges, reserve_charges
from protocol.contracts.charging.records import Occasion
from protocol.contracts.ledger import holds
from protocol.contracts.ledger.accounts import account_key, open_account
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.errors import Code
from protocol.params import PAUSE_EXIT_SECONDS_MAX
from protocol.types import Address
from protocol.vm.context import Context, QueryContext, fail
from protocol.vm.contract import Owner, System
from protocol.vm.declare import method, query
from protocol.vm.records import Inline, Record, replace
from protocol.vm.values import After, Amount, AssetId, Page, Positive, Time
from protocol.vm.view import View

EXPIRY_GAS: Final = 20_000


def _check_signed(ctx: Context, owner: Address) -> None:
    if ctx.grant:
        fail(Code.POLICY_UNMET, "bank.signs_itself", None, owner)


def _get_destination(view: View, owner: Address, digest: bytes) -> SignedDestination:
    key = DESTINATIONS.key(owner, digest)
    return DESTINATIONS.need(view, key, PayoutError.NO_DESTINATION, "bank.destination", digest)


@method(ID, 30, Owner("owner"), gas=60, zh="添加一个收款账户，48 小时后可用")
def add_destination(ctx: Context, owner: Address, kind: DestinationKind, digest: DestinationDigest) -> Time:
    """Add a destination for pay-outs, which works after 48 hours; returns that time."""
    _check_signed(ctx, owner)
    view, key, now = ctx.view, DESTINATIONS.key(owner, digest), int(ctx.environment.time)
    if DESTINATIONS.get(view, key) is not None:
        fail(PayoutError.DESTINATION_KNOWN, "bank.destination", None, digest)
    if len(list(DESTINATIONS.scan(view, owner))) == DESTINATIONS_MAX:
        fail(PayoutError.TOO_MANY_OPEN, "bank.destinations", DESTINATIONS_MAX, DESTINATIONS_MAX + 1)
    DESTINATIONS.put(view, key, SignedDestination(kind, now))
    ctx.emit(DestinationAdded(owner, now + DESTINATION_WAIT_SECONDS))
    return now + DESTINATION_WAIT_SECONDS


@method(ID, 31, Owner("owner"), gas=60, pause_seconds_max=0, zh="删除一个收款账户，并撤销尚未发出的付款")
def remove_destination(ctx: Context, owner: Address, digest: DestinationDigest) -> bool:
    """Remove a destination, and cancel the pay-outs to it that have not been sent."""
    _check_signed(ctx, owner)
    _get_destination(ctx.view, owner, digest)
    DESTINATIONS.delete(ctx.view, DESTINATIONS.key(owner, digest))
    ctx.emit(DestinationRemoved(owner))
    for number, payout in list_under_way(ctx.view, owner):
        if payout.destination == digest and payout.state in UNSENT:
            payouts.cancel(ctx, number, payout)
    return True


@method(
    ID,
    32,
    Owner("owner"),
    gas=200,
    pause_seconds_max=PAUSE_EXIT_SECONDS_MAX,
    zh="申请把{amount}付到自己的收款账户，另付收费{charges}",
)
def request_payout(
    ctx: Context,
    owner: Address,
    asset: AssetId,
    amount: Positive,
    destination: DestinationDigest,
    charges: Annotated[Amount, "tax included, as `charges.quote` says"],
) -> PayoutId:
    """Ask for money to be sent to a destination; the amount and its charges are on hold until then."""
    _check_signed(ctx, owner)
    view, now = ctx.view, int(ctx.environment.time)
    if get_rules(ctx).identified_payees and not is_identified(view, owner):
        fail(BankControlError.UNKNOWN_PAYEE, "bank.payee", None, owner)
    signed = _get_destination(view, owner, destination)
    if now < signed.added + DESTINATION_WAIT_SECONDS:
        fail(PayoutError.DESTINATION_NEW, "bank.usable_from", signed.added + DESTINATION_WAIT_SECONDS, now)
    _check_channel(view, signed.kind, asset, amount)
    if len(list_under_way(view, owner)) == OPEN_PAYOUTS_MAX:
        fail(PayoutError.TOO_MANY_OPEN, "bank.open_payouts", OPEN_PAYOUTS_MAX, OPEN_PAYOUTS_MAX + 1)
    items = quote_charges(view, Occasion.PAY_OUT, asset, amount)
    check_accepted(items, charges)
    number = count_up(view, "payouts")
    current, clearing = account_key(owner, Chart.FREE_BALANCE, asset), clearing_key(asset, signed.kind)
    open_account(view, current)
    open_account(view, clearing)
    ref = format_reference("P", number).encode()
    hold = holds.hold(ctx, current, clearing, amount, 0, PostingCode.PAYOUT, ref)
    reserve_charges(ctx, hold, items)
    job = sched.schedule(
        ctx, ((), (expire_payout.instruction(number),)), (), now + REQUEST_SECONDS, gas=EXPIRY_GAS
    )
    state = PayoutState.REQUESTED
    payout = Payout(owner, asset, amount, charges, signed.kind, destination, state, hold, now, now, job)
    PAYOUTS.put(view, PAYOUTS.key(number), payout)
    ctx.emit(PayoutChanged(number, owner, asset, amount, state))
    return number


def count_up(view: View, field: str) -> int:
    """Return the number of a new pay-out or batch, which must fit into a payment reference: LIMIT."""
    number = PAYOUT_COUNTER.count_up(view, field)
    if number > NUMBER_MAX:
        fail(Code.LIMIT, "bank.reference_number", NUMBER_MAX, number)
    return number


def _check_channel(view: View, kind: int, asset: int, amount: int) -> None:
    unit = 10 ** get_moving(view, asset).decimals
    if (kind, asset) not in list_channels(view):
        fail(PayoutError.NO_CHANNEL, "bank.channel", None, AccountKind.words()[kind])
    if kind == AccountKind.MPESA and amount % unit:
        fail(PayoutError.WHOLE_UNITS, "bank.whole_units", unit, amount)


@method(ID, 33, Owner("owner"), gas=60, pause_seconds_max=0, zh="撤销{payout}")
def cancel_payout(ctx: Context, owner: Address, payout: PayoutId) -> bool:
    """Cancel a request for a pay-out that has not been approved yet."""
    _check_signed(ctx, owner)
    if get_payout(ctx.view, payout).owner != owner:
        fail(PayoutError.NO_PAYOUT, "bank.payout", None, payout)
    payouts.cancel(ctx, payout, payouts.get_in_state(ctx.view, payout, PayoutState.REQUESTED))
    return True


@method(ID, 34, System("sched:bank"), gas=60, pause_seconds_max=0, zh="撤销满 7 天仍未批准的{payout}")
def expire_payout(ctx: Context, payout: PayoutId) -> bool:
    """Cancel a request that nobody has approved within 7 days; run by the chain."""
    row = payouts.get_in_state(ctx.view, payout, PayoutState.REQUESTED)
    payouts.cancel(ctx, payout, replace(row, job=0))
    return True


class DestinationAnswer(Record):
    """A destination, and when it begins to work."""

    digest: DestinationDigest
    kind: DestinationKind
    usable_from: Time


class PayoutAnswer(Record):
    """A pay-out with its number."""

    payout: PayoutId
    row: Inline[Payout]


@query(ID)
def query_destinations(ctx: QueryContext, owner: Address) -> Page[DestinationAnswer]:
    """List the destinations that a member has signed."""
    rows = DESTINATIONS.page_rows(ctx.view, owner)
    return tuple(
        [DestinationAnswer(key[1], row.kind, row.added + DESTINATION_WAIT_SECONDS) for key, row in rows]
    )


@query(ID)
def query_payouts(ctx: QueryContext, owner: Address, after: After[PayoutId]) -> Page[PayoutAnswer]:
    """List the pay-outs of a member, oldest first."""
    rows = PAYOUTS.page(ctx.view, BY_OWNER, owner, after=() if after is None else (after,))
    return tuple([PayoutAnswer(number, row) for (number,), row in rows])


@query(ID)
def query_payout(ctx: QueryContext, payout: PayoutId) -> Payout | None:
    """Return a pay-out."""
    return PAYOUTS.get(ctx.view, PAYOUTS.key(payout))
