"""Collateral: pledged, valued, topped up, given back in part, and what it counts for.

An asset lies in class 2040 of this contract under the number of the loan. What is documented stays where it
is; the chain keeps the commitment to its papers. Who values it holds the role `valuer`.
"""

from typing import Annotated

from protocol.contracts.assets.records import get_moving
from protocol.contracts.ledger.accounts import account_key, open_account
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import leg
from protocol.contracts.registry.records import DECIDERS
from protocol.contracts.security.errors import SecurityError
from protocol.contracts.security.events import Margin, Pledged, Valued
from protocol.contracts.security.records import (
    BASES,
    COLLATERAL_MAX,
    ID,
    KINDS,
    LIMITS,
    MARGIN_DAYS,
    PAPER,
    VALUATION_DAYS,
    VALUATIONS_MAX,
    VALUER,
    Basis,
    Case,
    Collateral,
    CollateralKind,
    CollateralState,
    Limits,
    LoanId,
    PieceId,
    Valuation,
    check_borrower,
    delete_bases,
    delete_collateral,
    escrow_key,
    get_case,
    get_collateral,
    list_collateral,
    list_guarantees,
    put_case,
    put_collateral,
)
from protocol.contracts.security.replaced_loans import list_replaced
from protocol.contracts.security.rules import SecurityRules
from protocol.elections.decision import WHOLE_BP
from protocol.money import Rounding, check_amount, is_within_ratio, mul_div
from protocol.params import AMOUNT_MAX
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import Owner, Role
from protocol.vm.declare import method
from protocol.vm.records import Inline, replace
from protocol.vm.values import Amount, AssetId, Hash, Positive
from protocol.vm.view import View

# --- methods


@method(ID, 1, *DECIDERS, gas=20, zh="设定担保限额和担保物的出售办法")
def set_limits(ctx: Context, limits: Inline[Limits]) -> bool:
    """Set the limits on what members can guarantee, and how collateral is sold."""
    if limits.floor_bp > limits.start_bp:
        fail(SecurityError.TERMS, "security.floor_bp", limits.start_bp, limits.floor_bp)
    LIMITS.put(ctx.view, LIMITS.key(), limits)
    return True


@method(ID, 2, *DECIDERS, gas=20, zh="接受{asset}作担保物")
def set_kind(
    ctx: Context, asset: Annotated[AssetId, "0: what is on paper"], kind: Inline[CollateralKind]
) -> bool:
    """Accept an asset as collateral, and set its haircut and margin.

    What is pledged already keeps its haircut.
    """
    KINDS.put(ctx.view, KINDS.key(asset), kind)
    return True


@method(ID, 7, Owner("owner"), gas=120, zh="用{amount}作{loan}的担保物")
def pledge(ctx: Context, owner: Address, loan: LoanId, asset: AssetId, amount: Positive) -> PieceId:
    """Pledge an asset as collateral for one's own loan; returns the item number."""
    if asset == PAPER:
        fail(SecurityError.TERMS, "security.asset_named", 1, PAPER)
    get_moving(ctx.view, asset)
    number = _add(ctx, owner, loan, asset, amount, b"")
    _keep(ctx, owner, loan, asset, amount)
    ctx.emit(Pledged(loan, number, amount))
    _settle_margin(ctx, loan)
    return number


@method(ID, 8, Owner("owner"), gas=60, zh="用文件写明的财物作{loan}的担保物")
def pledge_document(ctx: Context, owner: Address, loan: LoanId, document: Hash) -> PieceId:
    """Pledge documented property as collateral for one's own loan; returns the item number."""
    number = _add(ctx, owner, loan, PAPER, 1, document)
    ctx.emit(Pledged(loan, number, amount=1))
    return number


@method(ID, 9, Owner("owner"), gas=120, pause_seconds_max=0, zh="给{loan}的{piece}号担保物追加{amount}")
def top_up(ctx: Context, owner: Address, loan: LoanId, piece: PieceId, amount: Positive) -> Amount:
    """Top up pledged collateral; returns the amount now pledged.

    Its valuations grow in proportion.
    """
    record = _find_own(ctx, owner, loan, piece)
    if record.asset == PAPER:
        fail(SecurityError.TERMS, "security.asset_named", 1, PAPER)
    _keep(ctx, owner, loan, record.asset, amount)
    put_collateral(
        ctx.view, loan, piece, _resize(ctx, loan, piece, record, check_amount(record.amount + amount))
    )
    ctx.emit(Pledged(loan, piece, record.amount + amount))
    _settle_margin(ctx, loan)
    return record.amount + amount


@method(ID, 10, Owner("owner"), gas=120, zh="从{loan}的{piece}号担保物取回{amount}")
def take_back(ctx: Context, owner: Address, loan: LoanId, piece: PieceId, amount: Positive) -> Amount:
    """Withdraw collateral that the loan does not need; returns the amount still pledged.

    Rules: 1. what the loan needs stays, once it is disbursed. 2. nothing while something is for sale.
    """
    view = ctx.view
    record = _find_own(ctx, owner, loan, piece)
    case = get_case(view, loan)
    if amount > record.amount:
        fail(SecurityError.COVER, "security.kept", record.amount, amount)
    left = record.amount - amount
    if left:
        put_collateral(view, loan, piece, _resize(ctx, loan, piece, record, left))
    else:
        delete_collateral(ctx, loan, piece)
    cover = compute_cover(view, loan, case, ctx.environment.day, SecurityRules.of(ctx))
    if case.is_bound and cover < case.required:
        fail(SecurityError.COVER, "security.cover", case.required, cover)
    if record.asset != PAPER:
        give(ctx, loan, record.asset, record.owner, amount)
    ctx.emit(Pledged(loan, piece, amount=left))
    return left


@method(ID, 11, Role(VALUER), gas=60, zh="把{loan}的{piece}号担保物估价为{value}")
def value(
    ctx: Context,
    loan: LoanId,
    piece: PieceId,
    value: Annotated[Amount, "in the asset of the loan"],
    document: Hash,
) -> Amount:
    """Record a valuation of an item of collateral; returns the cover that it provides.

    It replaces the valuer's earlier valuation.
    """
    view, today = ctx.view, ctx.environment.day
    valuer, record = ctx.actor, get_collateral(view, loan, piece)
    assert valuer is not None, "somebody holds the role"
    if valuer == record.owner:
        fail(SecurityError.TERMS, "security.valuer", None, valuer)
    others = [known for known in record.valuations if known.valuer != valuer]
    kept = tuple(others[-(VALUATIONS_MAX - 1) :])
    delete_bases(ctx, loan, piece, kept)
    record = replace(record, valuations=(*kept, Valuation(valuer, value, today, document)))
    put_collateral(view, loan, piece, record)
    ctx.emit(Valued(loan, piece, value))
    _settle_margin(ctx, loan)
    return count_for(record, get_case(view, loan), today)


# --- what it counts for


def find_value(piece: Collateral, case: Case, today: int) -> int:
    """Return what a piece is worth: the least that a valuer has said within a year; of the loan's own asset
    its amount."""
    if piece.asset == case.asset:
        return piece.amount
    said = [known.value for known in piece.valuations if today - known.day <= VALUATION_DAYS]
    return min(said, default=0)


def count_for(piece: Collateral, case: Case, today: int) -> int:
    """Return what a piece counts for: its value less the haircut."""
    return mul_div(find_value(piece, case, today), WHOLE_BP - piece.haircut_bp, WHOLE_BP, Rounding.FLOOR)


def compute_cover(view: View, loan: int, case: Case, today: int, rules: SecurityRules) -> int:
    """Compute what stands for a loan in its asset: what guarantors hold, and what collateral counts for.

    *Rule*: an offer for a top-up counts in full, because the replaced loans lock what it does not hold.
    """
    counting = [g for _, g in list_guarantees(view, loan) if g.is_active or not case.is_bound]
    is_top_up_offer = not case.is_bound and bool(list_replaced(view, loan))
    held = sum([g.amount if is_top_up_offer else g.held for g in counting])
    pieces = [piece for _, piece in list_collateral(view, loan)]
    if not rules.rounds_once:
        return held + sum([count_for(piece, case, today) for piece in pieces])
    exact = sum([find_value(piece, case, today) * (WHOLE_BP - piece.haircut_bp) for piece in pieces])
    return min(held + exact // WHOLE_BP, AMOUNT_MAX)


def _settle_margin(ctx: Context, loan: int) -> None:
    """Ask for more cover when there is too little of it, and take that back when there is enough.

    Rules: 1. too little: below the part of what is needed that the strictest kind pledged names.
    """
    view, today = ctx.view, ctx.environment.day
    case = get_case(view, loan)
    if not case.is_bound:
        return
    cover = compute_cover(view, loan, case, today, SecurityRules.of(ctx))
    kinds = [KINDS.get(view, KINDS.key(piece.asset)) for _, piece in list_collateral(view, loan)]
    margin = max([kind.margin_bp for kind in kinds if kind is not None], default=0)
    if cover < case.required and not is_within_ratio(margin, WHOLE_BP, cover, case.required):
        if not case.margin_day:
            case = replace(case, margin_day=today + MARGIN_DAYS)
            put_case(view, loan, case)
            ctx.emit(Margin(loan, missing=case.required - cover, until_day=case.margin_day))
    elif case.margin_day:
        put_case(view, loan, replace(case, margin_day=0))
        ctx.emit(Margin(loan, missing=0, until_day=0))


# --- moving it


def _add(ctx: Context, owner: Address, loan: int, asset: int, amount: int, document: bytes) -> int:
    view = ctx.view
    case = get_case(view, loan)
    check_borrower(ctx, case, owner)
    kind = KINDS.get(view, KINDS.key(asset))
    if kind is None or (case.kinds and asset not in case.kinds):
        fail(SecurityError.TERMS, "security.kind", None, asset)
    used = [number for number, _ in list_collateral(view, loan)]
    free = [number for number in range(1, COLLATERAL_MAX + 1) if number not in used]
    if not free:
        fail(SecurityError.TOO_MANY, "security.pieces", COLLATERAL_MAX, COLLATERAL_MAX + 1)
    piece = Collateral(owner, asset, amount, document, kind.haircut_bp)
    put_collateral(view, loan, free[0], piece)
    return free[0]


def _find_own(ctx: Context, owner: Address, loan: int, number: int) -> Collateral:
    piece = get_collateral(ctx.view, loan, number)
    if piece.owner != owner:
        fail(SecurityError.NO_COLLATERAL, "security.owner", None, number)
    if piece.state != CollateralState.PLEDGED or get_case(ctx.view, loan).owed:
        fail(SecurityError.STATE, "security.pledged", CollateralState.PLEDGED, piece.state)
    return piece


def _resize(ctx: Context, loan: int, number: int, piece: Collateral, amount: int) -> Collateral:
    """Return a piece of another size, which is worth as much for each unit.

    *Rule*: version 2 scales what the valuer said; version 1 scales its own last result, and rounds again.
    """
    valuations = []
    for known in piece.valuations:
        basis = Basis(known.value, piece.amount)
        if SecurityRules.of(ctx).rounds_once:
            key = BASES.key(loan, number, known.valuer)
            basis = BASES.get(ctx.view, key) or basis
            BASES.put(ctx.view, key, basis)
        worth = check_amount(mul_div(basis.value, amount, basis.amount, Rounding.FLOOR))
        valuations.append(replace(known, value=worth))
    return replace(piece, amount=amount, valuations=tuple(valuations))


def _keep(ctx: Context, owner: Address, loan: int, asset: int, amount: int) -> None:
    target = escrow_key(loan, asset)
    open_account(ctx.view, target)
    leg(ctx, account_key(owner, Chart.FREE_BALANCE, asset), target, amount, PostingCode.COLLATERAL_PLEDGED)


def give(ctx: Context, loan: int, asset: int, owner: Address, amount: int) -> None:
    """Give an amount that is kept for a loan to a free balance."""
    target = account_key(owner, Chart.FREE_BALANCE, asset)
    open_account(ctx.view, target)
    leg(ctx.enter(ID), escrow_key(loan, asset), target, amount, PostingCode.COLLATERAL_BACK)
