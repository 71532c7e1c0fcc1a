"""Work on a till (version 3): the cash count, the hand-over to another till, and a cancelled withdrawal.

A count makes the books agree with the cash. What is missing becomes a claim on the teller in class 1610,
which only a journal entry of `treasury` settles, and what is over goes to suspense (2190).

*Source*: docs/internals/ledger.md#tills.
"""

from typing import Annotated, Final

from protocol.contracts import auth
from protocol.contracts.acts import Act, Control, DutyKind, Step, is_gated
from protocol.contracts.assets.cash import add_issued, check_float, compute_float
from protocol.contracts.assets.deposits import CASHIER, is_caller_checked
from protocol.contracts.assets.errors import TillError
from protocol.contracts.assets.records import CASHIERS, ID, get_cashier, get_moving
from protocol.contracts.charging.actions import release_charges
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.ledger import holds
from protocol.contracts.ledger.accounts import Account, AccountName, account_key, get_account, open_account
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import post
from protocol.errors import Code
from protocol.params import UINT32_MAX
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import Signed, compute_contract_address
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.keys import data_key, uint_key
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import Amount, AssetId, Balance, HoldId, Positive, Uint48
from protocol.vm.view import View

_TREASURER: Final = "treasurer"
_CHECKERS: Final = (CASHIER, _TREASURER)
_GENERAL_LEDGER: Final = compute_contract_address("ledger")


class Count(Record):
    """The last cash count of each day, newest first."""

    counted: Amount
    sequence: Annotated[Uint48, "of the till's newest journal row after the count"]


COUNTS: Final = Table(
    ID, 30, "count", (data_key("cashier", 20), uint_key("asset", 32), uint_key("day_from_end", 32)), Count
)


@event(ID, 30, zh="出纳{cashier}的现金已盘点：实存{counted}，短款{shortage}，长款{excess}")
class CashCounted(EventRecord):
    """A till was counted."""

    cashier: Address
    asset: AssetId
    counted: Amount
    shortage: Amount
    excess: Amount


@event(ID, 31, zh="出纳{cashier}已把现金{amount}交给{receiver}")
class CashHandedOver(EventRecord):
    """Cash went from one till to another."""

    cashier: Address
    receiver: Address
    asset: AssetId
    amount: Amount


@event(ID, 32, zh="{member}的取现申请（{hold}号）已取消，{amount}恢复可用")
class WithdrawalCancelled(EventRecord):
    """A request for cash was cancelled, and its amount is available again."""

    hold: HoldId
    member: Address
    asset: AssetId
    amount: Amount


def shortage_key(cashier: Address, asset: int) -> bytes:
    """Return the ledger account of what a teller owes for shortages."""
    return account_key(cashier, Chart.OTHER_CLAIMS, asset)


def find_count(view: View, cashier: Address, asset: int, day: int) -> Count | None:
    """Return the last count of a day, or None if the till was not counted then."""
    return COUNTS.get(view, COUNTS.key(cashier, asset, UINT32_MAX - day))


def find_last_count(view: View, cashier: Address, asset: int) -> Count | None:
    """Return the newest count of a till, or None if it was never counted."""
    return next((count for _, count in COUNTS.scan(view, cashier, asset)), None)


def _describe_count(ctx: Context, cashier: Address, asset: int, counted: int, books: int) -> Act:
    """A teller signs for their own count. In a count that a treasurer makes, the teller is a party."""
    parties = () if ctx.actor == cashier else (cashier,)
    if counted < books and ControlsRules.of(ctx).imprest_limits:
        return Act(
            DutyKind.CASH_BANKED, parties, books - counted, asset, least_step=Step.TWO, checkers=_CHECKERS
        )
    return Act(DutyKind.REVIEW, parties, checkers=_CHECKERS)


@method(
    ID,
    30,
    Signed(),
    gas=40,
    control=Control(DutyKind.REVIEW, _describe_count, _CHECKERS),
    zh="登记出纳{cashier}的现金盘点：实存{counted}，账面{books}",
)
def count_cash(
    ctx: Context,
    cashier: Address,
    asset: AssetId,
    counted: Amount,
    books: Annotated[Amount, "the balance of the till when it was counted"],
) -> Balance:
    """Record the cash that was counted in a till, and post the difference; returns counted less books.

    Rules: 1. the teller counts, or a treasurer. 2. a count is void once the balance of the till has changed,
        so a late confirmation cannot turn a later deposit into a shortage. 3. without internal control, a
        difference is posted by a treasurer other than the teller, who could otherwise lift the till limit.
    """
    view, actor = ctx.view, ctx.actor
    assert actor is not None, "the capability asks for an actor"
    if actor != cashier and not auth.holds_role(view, actor, _TREASURER):
        fail(Code.ROLE, "assets.counter", _TREASURER, actor)
    till, account = account_key(cashier, Chart.CASH, asset), _get_till(view, cashier, asset)
    if books != account.debit_balance:
        fail(TillError.TILL_MOVED, "assets.till_balance", account.debit_balance, books)
    if account.debits_pending:
        fail(TillError.UNCONFIRMED, "assets.till_unconfirmed")
    if counted != books and actor == cashier and not is_gated(ctx.registry):
        fail(TillError.SECOND_COUNT, "assets.second_count")
    if counted < account.credits_pending:
        fail(TillError.RESERVED, "assets.till_reserved", account.credits_pending, counted)
    shortage, excess = max(books - counted, 0), max(counted - books, 0)
    if shortage:
        open_account(view, shortage_key(cashier, asset))
        post(view, ctx.environment, shortage_key(cashier, asset), till, shortage, PostingCode.CASH_SHORT)
    if excess:
        suspense = account_key(_GENERAL_LEDGER, Chart.SUSPENSE, asset)
        open_account(view, suspense, flags=0)
        post(view, ctx.environment, till, suspense, excess, PostingCode.CASH_OVER)
    if counted != books:
        add_issued(view, asset, get_moving(view, asset), counted - books)
    count = Count(counted, _get_till(view, cashier, asset).sequence)
    COUNTS.put(view, COUNTS.key(cashier, asset, UINT32_MAX - ctx.environment.day), count)
    ctx.emit(CashCounted(cashier, asset, counted, shortage, excess))
    return counted - books


def _describe_hand_over(ctx: Context, cashier: Address, receiver: Address, asset: int, amount: int) -> Act:
    """The receiver always signs: as the second officer, or else as the maker."""
    if ctx.actor == receiver:
        return Act(DutyKind.REVIEW, (), amount, asset, checkers=_CHECKERS)
    return Act(DutyKind.REVIEW, (), amount, asset, checkers=(CASHIER,), countersigner=receiver)


@method(
    ID,
    31,
    Signed(),
    gas=20,
    control=Control(DutyKind.REVIEW, _describe_hand_over, (CASHIER,)),
    zh="出纳{cashier}把现金{amount}交给{receiver}",
)
def hand_over(ctx: Context, cashier: Address, receiver: Address, asset: AssetId, amount: Positive) -> Amount:
    """Move cash from one till to another, as either of their tellers; returns the amount.

    *Rule*: the receiver signs. The teller who gives need not, so the till of one who has left can be emptied.
    """
    view, actor = ctx.view, ctx.actor
    if actor not in (cashier, receiver) and not is_caller_checked(ctx):
        fail(Code.ROLE, "assets.cashier", asset, actor)
    if not is_gated(ctx.registry) and actor != receiver:
        fail(TillError.RECEIVER_SIGNS, "assets.receiver", None, receiver)
    get_moving(view, asset)
    available = _get_till(view, cashier, asset).owed
    if cashier == receiver:
        fail(TillError.SAME_TILL, "assets.same_till", None, receiver)
    _get_till(view, receiver, asset)
    target = account_key(receiver, Chart.CASH, asset)
    check_float(compute_float(view, target), get_cashier(view, receiver, asset).float_limit, amount)
    if amount > available:
        fail(TillError.TOO_LITTLE, "assets.till_available", available, amount)
    source = account_key(cashier, Chart.CASH, asset)
    post(view, ctx.environment, target, source, amount, PostingCode.CASH_HANDED_OVER)
    ctx.emit(CashHandedOver(cashier, receiver, asset, amount))
    return amount


@method(ID, 32, Signed(), gas=20, pause_seconds_max=0, zh="取消{hold}号取现申请")
def cancel_cash(ctx: Context, hold: HoldId) -> Amount:
    """Cancel a request for cash with its charges, as its member or its teller; returns the amount."""
    row = holds.get_hold(ctx.view, hold)
    if (
        row is None
        or (row.keeper, row.code) != (ID, PostingCode.CASH_OUT)
        or not row.is_pending
        or ctx.actor not in (row.debit[:20], row.credit[:20])
    ):
        fail(TillError.NO_WITHDRAWAL, "assets.withdrawal", None, hold)
    holds.release(ctx, hold)
    release_charges(ctx, hold)
    current = AccountName.from_key(row.debit)
    ctx.emit(WithdrawalCancelled(hold, current.owner, current.asset, row.amount))
    return row.amount


def _get_till(view: View, cashier: Address, asset: int) -> Account:
    """Return the ledger account of a till, also of a teller who has been dismissed."""
    CASHIERS.need(view, CASHIERS.key(cashier, asset), TillError.NO_TILL, "assets.till", cashier)
    account = get_account(view, account_key(cashier, Chart.CASH, asset))
    assert account is not None, "set_cashier has opened it"
    return account
