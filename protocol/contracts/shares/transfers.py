"""Transfers of shares between members (version 3): the holder asks, and the board approves or declines.

The request looks only at the holder, so it tells nothing about the receiver. It reserves no shares: the
approval checks everything again. The capital stays in the co-op, so neither the yearly cap nor solvency
limits a transfer. What the receiver pays for the shares is between the two.

*Source*: docs/internals/ledger.md#shares.
"""

from typing import Annotated, Final

from protocol.contracts.acts import Act, Control, DutyKind
from protocol.contracts.ledger.accounts import FROZEN_BY_ORDER, account_key, get_account, open_account
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import leg
from protocol.contracts.ledger.liens import LENDING_ID, count_owed
from protocol.contracts.members.records import BOARD, TIES, MemberId, get_by_account, get_member
from protocol.contracts.members.status import set_shares_paid
from protocol.contracts.shares.errors import TransferError
from protocol.contracts.shares.methods import check_buyer
from protocol.contracts.shares.queue import STAYING, check_disposal
from protocol.contracts.shares.records import (
    ID,
    ClassId,
    Shares,
    SomeShares,
    capital_key,
    get_class,
    get_holding,
    put_holding,
)
from protocol.errors import Code
from protocol.money import check_amount
from protocol.types import Address
from protocol.vm.context import Context, QueryContext, fail
from protocol.vm.contract import Owner, Role
from protocol.vm.declare import method, query
from protocol.vm.events import EventRecord, event
from protocol.vm.keys import uint_key
from protocol.vm.records import Inline, Record, replace
from protocol.vm.tables import Table
from protocol.vm.values import After, Page, Uint32
from protocol.vm.view import View


class Transfer(Record):
    """Transfers that wait for the board. A member has at most one in each class."""

    receiver: MemberId
    shares: SomeShares
    day: Annotated[Uint32, "of the request"]


TRANSFERS: Final = Table(ID, 20, "transfer", (uint_key("member", 32), uint_key("class", 16)), Transfer)


class TransferEvent(EventRecord):
    """What all events of a transfer say."""

    member: MemberId
    class_: ClassId
    shares: Shares
    receiver: MemberId


@event(ID, 20, zh="{member}已申请把{shares}股转让给{receiver}")
class TransferRequested(TransferEvent):
    """A transfer of shares waits for the board."""


@event(ID, 21, zh="{member}的{shares}股已转让给{receiver}")
class Transferred(TransferEvent):
    """Shares have passed to another member."""


@event(ID, 22, zh="{member}向{receiver}转让{shares}股的申请已终止")
class TransferDropped(TransferEvent):
    """A transfer was cancelled by the holder, or declined by a director."""


@method(ID, 20, Owner("from"), gas=40, zh="申请把{shares}股转让给{receiver}（{class}）")
def request_transfer(
    ctx: Context, from_: Address, class_: ClassId, shares: SomeShares, receiver: MemberId
) -> Shares:
    """Ask the board for a transfer of shares, in place of any earlier request; returns how many."""
    view = ctx.view
    member, _ = get_by_account(view, from_)
    get_member(view, receiver)
    if receiver == member:
        fail(TransferError.OWN_SHARES, "shares.receiver", None, receiver)
    _check_holder(view, member, class_, shares)
    TRANSFERS.put(view, TRANSFERS.key(member, class_), Transfer(receiver, shares, ctx.environment.day))
    ctx.emit(TransferRequested(member, class_, shares, receiver))
    return shares


@method(ID, 21, Owner("from"), gas=20, pause_seconds_max=0, zh="撤回股金转让申请（{class}）")
def cancel_transfer(ctx: Context, from_: Address, class_: ClassId) -> Shares:
    """Cancel one's own request to transfer shares; returns how many it was for."""
    return _drop(ctx, get_by_account(ctx.view, from_)[0], class_)


@method(
    ID,
    22,
    Role(BOARD),
    gas=80,
    control=Control(DutyKind.REVIEW),
    zh="批准{member}把{shares}股转让给{receiver}（{class}）",
)
def approve_transfer(
    ctx: Context, member: MemberId, class_: ClassId, shares: SomeShares, receiver: MemberId
) -> Shares:
    """Approve and make a transfer exactly as it was requested; returns how many shares the receiver holds."""
    view, asked = ctx.view, _get_transfer(ctx.view, member, class_)
    if (asked.shares, asked.receiver) != (shares, receiver):
        fail(TransferError.NO_TRANSFER, "shares.transfer", None, member)
    _check_holder(view, member, class_, shares)
    share, giver, taker = get_class(view, class_), get_member(view, member), get_member(view, receiver)
    if ctx.actor in (giver.account, taker.account):
        fail(TransferError.PARTY, "shares.party", None, ctx.actor)
    given, taken = get_holding(view, member, class_), get_holding(view, receiver, class_)
    check_buyer(taker, share, taken, shares)
    amount, target = check_amount(shares * share.par), capital_key(receiver, share.asset)
    open_account(view, target)
    leg(ctx, capital_key(member, share.asset), target, amount, PostingCode.SHARES_TRANSFERRED)
    put_holding(ctx, member, class_, given, replace(given, count=given.count - shares))
    # The later of the two dates counts, so that a transfer cannot shorten the wait for a redemption.
    since = max(given.since_day, taken.since_day)
    put_holding(ctx, receiver, class_, taken, replace(taken, count=taken.count + shares, since_day=since))
    TRANSFERS.delete(view, TRANSFERS.key(member, class_))
    ctx.emit(Transferred(member, class_, shares, receiver))
    if share.membership:
        set_shares_paid(ctx, member, giver.shares_paid - amount)
        set_shares_paid(ctx, receiver, check_amount(taker.shares_paid + amount))
    return taken.count + shares


@method(
    ID,
    23,
    Role(BOARD),
    gas=20,
    control=Control(DutyKind.ROUTINE, lambda *_: Act(DutyKind.ROUTINE)),
    zh="驳回{member}的股金转让申请（{class}）",
)
def decline_transfer(ctx: Context, member: MemberId, class_: ClassId) -> Shares:
    """Decline a request to transfer shares, as a director; returns how many it was for."""
    return _drop(ctx, member, class_)


def _check_holder(view: View, member: int, class_: int, shares: int) -> None:
    """Check that a member may part with shares, and escapes neither a debt nor a freeze by it."""
    record, share = get_member(view, member), get_class(view, class_)
    check_disposal(record, share, get_holding(view, member, class_), shares)
    owes = count_owed(view, record.account, share.asset)
    leaves_with_loan = record.status not in STAYING and TIES.get(view, TIES.key(member, LENDING_ID))
    if owes or leaves_with_loan:
        fail(TransferError.IN_DEBT, "shares.debt", None, member)
    current = get_account(view, account_key(record.account, Chart.FREE_BALANCE, share.asset))
    if current is not None and current.flags & FROZEN_BY_ORDER:
        fail(Code.FROZEN, "ledger.frozen_by_order")


def _drop(ctx: Context, member: int, class_: int) -> int:
    asked = _get_transfer(ctx.view, member, class_)
    TRANSFERS.delete(ctx.view, TRANSFERS.key(member, class_))
    ctx.emit(TransferDropped(member, class_, asked.shares, asked.receiver))
    return asked.shares


def _get_transfer(view: View, member: int, class_: int) -> Transfer:
    key = TRANSFERS.key(member, class_)
    return TRANSFERS.need(view, key, TransferError.NO_TRANSFER, "shares.transfer", member)


class TransferKey(Record):
    """Whose transfer it is, and in which class."""

    member: MemberId
    class_: ClassId


class TransferAnswer(TransferKey):
    """A transfer that waits for the board."""

    record: Inline[Transfer]


@query(ID)
def query_transfers(ctx: QueryContext, member: MemberId, after: After[ClassId]) -> Page[TransferAnswer]:
    """List a member's own requests to transfer shares."""
    page = TRANSFERS.page_rows(ctx.view, member, after=() if after is None else (after,))
    return tuple([TransferAnswer(member, class_, row) for (_, class_), row in page])


@query(ID)
def query_pending_transfers(ctx: QueryContext, after: After[TransferKey]) -> Page[TransferAnswer]:
    """List all transfers of shares that wait for the board."""
    page = TRANSFERS.page_rows(ctx.view, after=(after.member, after.class_) if after else ())
    return tuple([TransferAnswer(member, class_, row) for (member, class_), row in page])
