"""Dutch auctions: the price of a piece falls by steps, and the first who bids pays it at once.

An auction ends by the clock: after the last step at the floor its time is over, and the piece is on the
list of the loan, unsold. The money waits in class 2040 until lending collects it; what the loan is not owed
goes to the owner of the piece.
"""

from protocol.contracts.ledger.accounts import account_key, open_account
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import leg
from protocol.contracts.security.collateral import find_value, give
from protocol.contracts.security.errors import SecurityError
from protocol.contracts.security.events import ForSale, Sold
from protocol.contracts.security.records import (
    ID,
    PAPER,
    Case,
    Collateral,
    CollateralState,
    Limits,
    LoanId,
    PieceId,
    delete_collateral,
    escrow_key,
    get_case,
    get_collateral,
    get_limits,
    list_collateral,
    put_case,
    put_collateral,
)
from protocol.elections.decision import WHOLE_BP
from protocol.money import Rounding, check_amount, mul_div
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import Owner
from protocol.vm.declare import method
from protocol.vm.records import replace
from protocol.vm.values import Amount


def find_price(piece: Collateral, time: int) -> int | None:
    """Return the price of a piece now, or None when it is not for sale."""
    if piece.state != CollateralState.FOR_SALE or not piece.begins <= time < piece.ends:
        return None
    step = min((time - piece.begins) // piece.step_seconds, piece.steps)
    return piece.start_price - (piece.start_price - piece.floor_price) * step // piece.steps


@method(ID, 12, Owner("buyer"), gas=120, zh="买下{loan}的{piece}号担保物，最多付{price_most}")
def bid(ctx: Context, buyer: Address, loan: LoanId, piece: PieceId, price_most: Amount) -> Amount:
    """Buy an item of collateral that is for sale, at its current price; returns the price."""
    view, time = ctx.view, int(ctx.environment.time)
    case, record = get_case(view, loan), get_collateral(view, loan, piece)
    price = find_price(record, time)
    if price is None:
        fail(SecurityError.STATE, "security.for_sale", CollateralState.FOR_SALE, record.state)
    if price > price_most:
        fail(SecurityError.PRICE, "security.price", price, price_most)
    kept = min(price, case.to_raise)
    source = account_key(buyer, Chart.FREE_BALANCE, case.asset)
    _move(ctx, source, escrow_key(loan, case.asset), kept, PostingCode.COLLATERAL_SOLD)
    if record.owner != buyer:
        _move(
            ctx,
            source,
            account_key(record.owner, Chart.FREE_BALANCE, case.asset),
            price - kept,
            PostingCode.COLLATERAL_REST,
        )
    if record.asset != PAPER:
        give(ctx, loan, record.asset, buyer, record.amount)
    delete_collateral(ctx, loan, piece)
    case = replace(case, proceeds=case.proceeds + kept)
    put_case(view, loan, case)
    if case.proceeds == case.owed:
        end_sales(ctx, loan)
    ctx.emit(Sold(loan, piece, buyer, price))
    return price


# --- for `api.py`


def begin_sales(ctx: Context, loan: int, amount: int) -> int:
    """Offer what stands for a loan, until an amount has come in; returns how many pieces are for sale.

    Rules: 1. of the loan's own asset so much is taken at once. 2. what was not valued within a year is not
        sold. 3. what is for sale already goes on; what stayed unsold begins anew.
    """
    view, now, today = ctx.view, int(ctx.environment.time), ctx.environment.day
    case = get_case(view, loan)
    case = replace(case, owed=max(amount, case.proceeds))
    limits, count = get_limits(view), 0
    for number, piece in list_collateral(view, loan):
        if piece.asset == case.asset:
            case = _take(ctx, loan, number, piece, case)
        elif find_price(piece, now) is not None:
            count += 1
        elif find_value(piece, case, today) and case.proceeds < case.owed:
            piece = _offer(piece, find_value(piece, case, today), limits, now)
            put_collateral(view, loan, number, piece)
            ctx.emit(ForSale(loan, number, piece.start_price, piece.floor_price, piece.ends))
            count += 1
    put_case(view, loan, case)
    if case.proceeds == case.owed:
        end_sales(ctx, loan)
        return 0
    return count


def end_sales(ctx: Context, loan: int) -> None:
    """Take what is for sale off the market; it goes on standing for the loan."""
    for number, piece in list_collateral(ctx.view, loan):
        if piece.state == CollateralState.FOR_SALE:
            put_collateral(ctx.view, loan, number, replace(piece, state=CollateralState.PLEDGED))


def _offer(piece: Collateral, worth: int, limits: Limits, now: int) -> Collateral:
    start = check_amount(mul_div(worth, limits.start_bp, WHOLE_BP, Rounding.CEIL))
    floor = min(start, check_amount(mul_div(worth, limits.floor_bp, WHOLE_BP, Rounding.CEIL)))
    return replace(
        piece,
        state=CollateralState.FOR_SALE,
        start_price=start,
        floor_price=floor,
        begins=now,
        step_seconds=limits.step_seconds,
        steps=limits.steps,
    )


def _take(ctx: Context, loan: int, number: int, piece: Collateral, case: Case) -> Case:
    """Use what is kept in the loan's own asset, which needs no auction."""
    taken = min(piece.amount, max(case.to_raise, 0))
    if taken == piece.amount:
        delete_collateral(ctx, loan, number)
    else:
        put_collateral(ctx.view, loan, number, replace(piece, amount=piece.amount - taken))
    return replace(case, proceeds=case.proceeds + taken)


def _move(ctx: Context, source: bytes, target: bytes, amount: int, code: int) -> None:
    if amount:
        open_account(ctx.view, target)
        leg(ctx, source, target, amount, code)
