"""Receipts for withdrawals and transfers, and what their reversal posts.

The member's own calls move the money, under all their usual rules. The teller's last call of the same
transaction reads what they have posted to the current account, and keeps it under the till's next number.
"""

from collections.abc import Iterator
from functools import partial
from typing import Final

from protocol.contracts.acts import Act, Control, DutyKind
from protocol.contracts.allocation import Move, Target, reverse_allocation, undo_moves
from protocol.contracts.assets import cash
from protocol.contracts.assets.deposits import CASHIER, compute_ref
from protocol.contracts.assets.receipts import (
    RECEIPTS,
    Receipt,
    ReceiptId,
    ReceiptNumber,
    ReceiptState,
    take_number,
)
from protocol.contracts.assets.records import get_cashier, get_moving
from protocol.contracts.charging.records import Item
from protocol.contracts.ledger.accounts import AccountName, Side, account_key
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import post
from protocol.contracts.lending.events import Repaid
from protocol.contracts.lending.outside_payments import STEP_GAS_MAX, CreditDays
from protocol.contracts.lending.reversals import check_security_held
from protocol.contracts.member_claims import count_collectable
from protocol.contracts.members.records import get_by_account
from protocol.contracts.savings import methods as savings
from protocol.contracts.savings.back_value import back_value_deposit
from protocol.contracts.shares.methods import Instalment
from protocol.contracts.teller.deposits import check_versions
from protocol.contracts.teller.errors import ReceiptError
from protocol.contracts.teller.records import (
    DEBIT_LEGS_MAX,
    DEBITS,
    ID,
    SPLITS,
    Debit,
    Leg,
    Split,
    find_debit_at,
    get_moves,
    get_value_day,
)
from protocol.contracts.treasury import cut_off
from protocol.contracts.treasury.paid_charges import refund_charges
from protocol.types import Address
from protocol.vm import gas
from protocol.vm.context import Context, fail
from protocol.vm.contract import Owner
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.records import replace
from protocol.vm.values import AssetId

_CHARGES: Final = (PostingCode.CHARGE, PostingCode.CHARGE_TAX)
_OUTGOING: Final = (PostingCode.CASH_OUT, PostingCode.PAYMENT)


@event(ID, 121, zh="出纳{teller}已为取款或转账开出{receipt}号收据")
class DebitReceiptIssued(EventRecord):
    """A withdrawal or transfer has got the next receipt number of a till."""

    teller: Address
    receipt: ReceiptNumber


def _describe_receipt(*_: object) -> Act:
    """Name no party, since the calls that have moved the money were judged already."""
    return Act(DutyKind.ROUTINE)


@method(
    ID,
    120,
    Owner("teller"),
    gas=60,
    pause_seconds_max=0,
    control=Control(DutyKind.ROUTINE, _describe_receipt, (CASHIER,)),
    zh="为{member}的这笔取款或转账开具收据",
)
def issue_receipt(ctx: Context, teller: Address, member: Address, asset: AssetId) -> ReceiptNumber:
    """Issue the receipt for the withdrawal or transfer that this transaction has made; returns its number.

    Raises:
        CallFailed: OLD_RULES, NOT_ONE_DEBIT.
    """
    check_versions(ctx)
    get_cashier(ctx.view, teller, asset)
    return record_debit(ctx, teller, member, asset, b"").receipt


def record_debit(ctx: Context, teller: Address, member: Address, asset: int, slip: bytes) -> ReceiptId:
    """Keep what this transaction has done with a member's money under a till's next number."""
    view, environment = ctx.view, ctx.environment
    legs = tuple(_read_legs(ctx, account_key(member, Chart.FREE_BALANCE, asset)))[::-1]
    debit = Debit(member, environment.height, environment.index, legs)
    drawn = debit.list_legs(PostingCode.SAVINGS_OUT)
    paid = [leg for leg in legs if leg.code not in (PostingCode.SAVINGS_OUT, *_CHARGES)]
    is_cash = [(leg.code, leg.contra[:20]) for leg in paid] == [(PostingCode.CASH_OUT, teller)]
    is_transfer = member in environment.actors and not debit.is_withdrawal and bool(paid or drawn)
    is_repeated = find_debit_at(view, member, debit.height, debit.index) is not None
    if not (is_cash or is_transfer) or is_repeated or len(drawn) > 1 or len(legs) > DEBIT_LEGS_MAX:
        fail(ReceiptError.NOT_ONE_DEBIT, "teller.one_debit")
    receipt, amount = take_number(view, teller, asset), sum([leg.amount for leg in paid or drawn])
    if paid and not (len(paid) == 1 and paid[0].code in _OUTGOING):
        SPLITS.put(view, receipt.key_in(SPLITS), Split((), (_find_move(ctx, member, paid),)))
    row = Receipt(member, amount, slip, environment.day, ReceiptState.CREDITED, environment.day)
    RECEIPTS.put(view, receipt.key, row)
    DEBITS.put(view, receipt.key_in(DEBITS), debit)
    ctx.emit(DebitReceiptIssued(teller, receipt.receipt))
    return receipt


def _read_legs(ctx: Context, current: bytes) -> Iterator[Leg]:
    """Walk back through this transaction's postings to a current account. Only savings may have paid in."""
    environment = ctx.environment
    for row in reversed(ctx.view.journal):
        _, height, index, contra, side, amount, code, ref, _ = row.decode()
        if (height, index) != (environment.height, environment.index):
            return
        ctx.view.charge(gas.JOURNAL_ROW)
        if row.account == current:
            is_list = AccountName.from_key(contra).class_ == Chart.CLEARING
            if is_list or (side == Side.CREDIT) != (code == PostingCode.SAVINGS_OUT):
                fail(ReceiptError.NOT_ONE_DEBIT, "teller.one_debit", None, code)
            yield Leg(code, contra, amount, ref)


def _find_move(ctx: Context, account: Address, paid: list[Leg]) -> Move:
    """Return the one savings account, class of shares or loan of the member that some legs have paid."""
    member, _ = get_by_account(ctx.view, account)
    first, amount, events = paid[0], sum([leg.amount for leg in paid]), ctx.view.events
    moves: list[Move] = []
    if first.code == PostingCode.SAVINGS_IN:
        moves = [Move(Target.SAVINGS, AccountName.from_key(first.contra).sub, first.amount)]
    elif first.code == PostingCode.SHARES_INSTALMENT:
        bought = [one for one in Instalment.find_all(events) if one.member == member]
        moves = [Move(Target.SHARES, one.class_, one.amount) for one in bought]
    elif first.code == PostingCode.LOAN_MOVED:
        own = (member, int.from_bytes(first.ref, "big"))
        repaid = [one for one in Repaid.find_all(events) if (one.member, one.loan) == own]
        moves = [Move(Target.LOAN, one.loan, one.amount, one.event) for one in repaid]
    if [move.amount for move in moves] != [amount]:
        fail(ReceiptError.NOT_ONE_DEBIT, "teller.one_debit", None, first.code)
    return moves[0]


def reverse_debit(ctx: Context, receipt: ReceiptId, row: Receipt, debit: Debit) -> int:
    """Post the opposite of a withdrawal or transfer, as of its day; returns what its payee now owes.

    Money that its savings account no longer takes stays in the current account.
    """
    view, member, asset = ctx.view, row.member, receipt.asset
    current, day = account_key(member, Chart.FREE_BALANCE, asset), get_value_day(view, receipt, row)
    before = count_collectable(view, member, asset)
    RECEIPTS.put(view, receipt.key, replace(row, state=ReceiptState.REVERSED, changed=ctx.environment.day))
    code = PostingCode.WITHDRAWAL_REVERSED if debit.is_withdrawal else PostingCode.TRANSFER_REVERSED
    ref, owed = compute_ref(receipt, row), 0
    with cut_off.dated(ctx, day, code):
        if debit.is_withdrawal:
            post(view, ctx.environment, _admit_cash(ctx, receipt, row.amount), current, row.amount, code, ref)
        elif debit.payee is not None:
            owed = reverse_allocation(
                ctx, debit.payee, (), row.amount, current, code, ref, CreditDays(day, row.changed)
            )
        else:
            moves = get_moves(view, receipt)
            for move in moves:
                if move.target == Target.LOAN:
                    check_security_held(ctx, move.number)
            owed = undo_moves(ctx, member, asset, moves, day)
    for leg in debit.list_legs(*_CHARGES):
        ctx.attempt(STEP_GAS_MAX, partial(_refund, ctx, member, leg, day))
    for leg in debit.list_legs(PostingCode.SAVINGS_OUT):
        after, paid = (
            count_collectable(view, member, asset),
            sum([one.amount for one in debit.legs]) - leg.amount,
        )
        missing = max(paid - (after - before), 0)
        if (amount := min(leg.amount - missing, after)) > 0:
            number = AccountName.from_key(leg.contra).sub
            ctx.attempt(STEP_GAS_MAX, partial(_put_back, ctx, member, number, amount, day))
    return owed


def _admit_cash(ctx: Context, receipt: ReceiptId, amount: int) -> bytes:
    """Return the till that takes cash back. Its limit bounds what officers can credit by false reversals."""
    view, till = ctx.view, account_key(receipt.teller, Chart.CASH, receipt.asset)
    limit = get_cashier(view, receipt.teller, receipt.asset).float_limit
    cash.check_float(cash.compute_float(view, till), limit, amount)
    cash.add_issued(view, receipt.asset, get_moving(view, receipt.asset), amount)
    return till


def _refund(ctx: Context, member: Address, leg: Leg, day: int) -> None:
    tax = leg.amount if leg.code == PostingCode.CHARGE_TAX else 0
    with cut_off.dated(ctx, day, PostingCode.CHARGE_REFUNDED, PostingCode.CHARGE_TAX):
        refund_charges(ctx, member, (Item(int.from_bytes(leg.ref, "big"), leg.amount - tax, tax),))


def _put_back(ctx: Context, member: Address, number: int, amount: int, day: int) -> None:
    """Count the missed interest as for any backdated deposit, since the money may have earned meanwhile."""
    with cut_off.dated(ctx, day, PostingCode.SAVINGS_IN):
        savings.deposit.call_as(ctx, member, number, amount)
    back_value_deposit(ctx, number, amount, day)
