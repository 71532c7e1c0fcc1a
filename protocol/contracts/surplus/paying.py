"""Paying a declared list part by part, and what waits when a member's accounts take nothing.

No account ever stops a part: what shares or savings refuse goes to the free balance, and what that refuses
stays in class 2050 as a claim.
"""

from collections.abc import Callable
from functools import partial
from typing import Annotated, Final

from protocol.contracts import auth, sched
from protocol.contracts.ledger.accounts import (
    FROZEN_OUT,
    account_key,
    default_flags,
    open_account,
)
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import leg
from protocol.contracts.members.privacy import check_concerned
from protocol.contracts.members.records import (
    BOARD,
    Member,
    MemberId,
    MemberStatus,
    get_by_account,
    get_member,
)
from protocol.contracts.savings import methods as savings
from protocol.contracts.shares import methods as shares
from protocol.contracts.shares.records import CLASS, get_class
from protocol.contracts.surplus.errors import SurplusError
from protocol.contracts.surplus.records import (
    CLAIMS,
    DESTINATIONS,
    FREE_GAS,
    ID,
    PAID_PARTS,
    PLANS,
    PROOF_HASHES_MAX,
    Claim,
    Destination,
    FreeGas,
    PaidPart,
    PartNumber,
    Plan,
    PlanId,
    PlanState,
    Row,
    Rows,
    Where,
    get_plan,
    get_rules,
    make_ref,
    payable_key,
    put_plan,
)
from protocol.contracts.surplus.rows import Part, verify_part
from protocol.contracts.surplus.rules import SurplusRules
from protocol.contracts.treasury.funds import open_fund
from protocol.contracts.treasury.records import TREASURER
from protocol.contracts.treasury.taxes import TaxKind, open_tax_account
from protocol.money import SECONDS_PER_DAY, add_months
from protocol.params import JOB_GAS_MIN
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import GOV, Owner, Signed, System
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.records import AtMost, Inline, replace
from protocol.vm.values import Amount, AssetId, Hash, Uint8
from protocol.vm.view import View

FREE_GAS_SECONDS_MAX: Final = 7 * SECONDS_PER_DAY
PART_GAS: Final = 500_000
"""What a part takes at most when savings were settled within their last period."""
STEP_GAS_MAX: Final = 30_000
"""Of paying into one account; one that takes more counts as refusing."""
END_GAS: Final = 20 * JOB_GAS_MIN


@event(ID, 4, zh="已按{plan}发给{member} {amount}")
class Paid(EventRecord):
    """A member has got a row, less its tax."""

    plan: PlanId
    member: MemberId
    amount: Amount
    waits: Annotated[Amount, "of it, as a claim"]


@event(ID, 5, zh="{member}在{plan}中待领的{amount}已结清")
class Claimed(EventRecord):
    """What waited for a member was fetched, or has lapsed."""

    plan: PlanId
    member: MemberId
    amount: Amount
    has_lapsed: bool


@method(ID, 6, Signed(), gas=400, zh="发放{plan}名单的第{part}部分")
def pay(
    ctx: Context,
    plan: PlanId,
    part: PartNumber,
    rows: Rows,
    proof: Annotated[tuple[Hash, ...], AtMost(PROOF_HASHES_MAX), "their salt, then their path to the root"],
) -> Uint8:
    """Pay one part of a declared allocation, once, in any order; returns its size. Open to all."""
    view, row = ctx.view, get_plan(ctx.view, plan)
    if row.summary is None or row.state < PlanState.DECLARED:
        fail(SurplusError.NOT_READY, "surplus.state", PlanState.DECLARED, row.state)
    if PAID_PARTS.get(view, PAID_PARTS.key(plan, part)) is not None:
        fail(SurplusError.PAID, "surplus.part", None, part)
    if not verify_part(row.summary, Part(part, rows, proof)):
        fail(SurplusError.ROOT, "surplus.proof", None, part)
    with view.touching_nobody():
        for one in rows:
            _pay_row(ctx, plan, row, one)
    PAID_PARTS.put(view, PAID_PARTS.key(plan, part), PaidPart(ctx.environment.day))
    if row.parts_paid + 1 < row.summary.parts:
        PLANS.put(view, PLANS.key(plan), replace(row, parts_paid=row.parts_paid + 1))
    else:
        put_plan(ctx, plan, replace(row, parts_paid=row.parts_paid + 1, state=PlanState.PAID))
        end_free_gas(ctx, plan)
        assert ctx.actor is not None, "the capability asks for an actor"
        auth.refill_gas(view, ctx.actor)
    return len(rows)


def _pay_row(ctx: Context, number: int, plan: Plan, row: Row) -> None:
    view, asset = ctx.view, plan.terms.asset
    member, payable = get_member(view, row.member), payable_key(number, asset)
    ref = make_ref(number, row.member, row.line)

    def move(code: int, amount: int, target: bytes) -> None:
        leg(ctx, payable, target, amount, code, ref)

    def takes(step: Callable[[], None]) -> bool:
        return ctx.attempt(STEP_GAS_MAX, step) is None

    if row.tax:
        move(PostingCode.SURPLUS_TAX, row.tax, open_tax_account(ctx, TaxKind.DIVIDENDS, asset))
    rest, keep = row.kept + row.paid, partial(move, PostingCode.SURPLUS_KEPT, row.kept)
    if row.kept and takes(lambda: shares.take_in(ctx, row.member, plan.kept_class, row.kept, keep, True)):
        rest = row.paid
    hand_over = partial(move, PostingCode.SURPLUS_PAID, rest)
    chosen = DESTINATIONS.get(view, DESTINATIONS.key(row.member))
    if rest and chosen is not None:
        take_in = savings.take_in if chosen.where == Where.SAVINGS else shares.take_in
        if takes(lambda: take_in(ctx, row.member, chosen.number, rest, hand_over)):
            rest = 0
    if rest and takes(lambda: hand_over(_open_free_balance(view, member, asset))):
        rest = 0
    if rest:
        key = CLAIMS.key(member.account, asset, number)
        old = CLAIMS.get(view, key)
        CLAIMS.put(
            view, key, Claim(row.member, rest + (0 if old is None else old.amount), ctx.environment.day)
        )
    ctx.emit(Paid(number, row.member, row.kept + row.paid, waits=rest))


def _open_free_balance(view: View, member: Member, asset: int) -> bytes:
    """Return the free balance of a member; a new one is frozen like the rest until an estate is opened."""
    account = account_key(member.account, Chart.FREE_BALANCE, asset)
    is_frozen = member.status == MemberStatus.DECEASED and member.until
    open_account(view, account, default_flags(Chart.FREE_BALANCE) | (FROZEN_OUT if is_frozen else 0))
    return account


@method(ID, 7, Owner("from"), gas=40, zh="选择今后的盈余返还转入{where}")
def choose(ctx: Context, from_: Address, destination: Inline[Destination]) -> bool:
    """Choose where one's own surplus is paid, for all future years."""
    view, number = ctx.view, destination.number
    member, _ = get_by_account(view, from_)
    if destination.where == Where.SAVINGS:
        savings.find_for_deposit(ctx, from_, number)
    elif destination.where == Where.SHARES and CLASS.holds(number):
        get_class(view, number)
    elif number:
        fail(SurplusError.RULES, "surplus.destination", None, number)
    if destination.where == Where.FREE_BALANCE:
        DESTINATIONS.delete(view, DESTINATIONS.key(member))
    else:
        DESTINATIONS.put(view, DESTINATIONS.key(member), destination)
    return True


# --- claims


@method(ID, 8, Owner("from"), gas=40, pause_seconds_max=0, zh="把待领的盈余返还领到可用余额")
def claim(ctx: Context, from_: Address, asset: AssetId) -> Amount:
    """Collect all unclaimed surplus into the current account; returns the amount."""
    target = account_key(from_, Chart.FREE_BALANCE, asset)
    return _settle_claims(ctx, _list_claims(ctx.view, from_, asset), target, PostingCode.SURPLUS_CLAIMED)


@method(ID, 9, Signed(), GOV, gas=40, zh="按规则转出{member}逾期未领的盈余返还")
def lapse(ctx: Context, member: MemberId, asset: AssetId) -> Amount:
    """Forfeit surplus not collected in time, as the rules direct; returns the amount.

    *Rule*: only the member, a treasurer, a director or a vote may do so.
    """
    view, today = ctx.view, ctx.environment.day
    if SurplusRules.of(ctx).private_claims:
        check_concerned(ctx, get_member(view, member), TREASURER, BOARD)
    rules, claims = get_rules(view, asset), _list_claims(view, get_member(view, member).account, asset)
    ends = [add_months(row.day, rules.wait_months) for _, row in claims]
    if not rules.wait_months or today < min(ends):
        fail(SurplusError.TOO_EARLY, "surplus.lapse_day", min(ends) if rules.wait_months else None, today)
    if rules.then.account is None:
        target = open_fund(view, rules.then.fund, asset)
    else:
        target = account_key(rules.then.account, Chart.FREE_BALANCE, asset)
    lapsed = [one for one, end in zip(claims, ends, strict=True) if end <= today]
    return _settle_claims(ctx, lapsed, target, PostingCode.SURPLUS_LAPSED)


def _list_claims(view: View, account: Address, asset: int) -> list[tuple[bytes, Claim]]:
    claims = list(CLAIMS.scan(view, account, asset))
    if not claims:
        fail(SurplusError.NOTHING, "surplus.claim")
    return claims


def _settle_claims(ctx: Context, claims: list[tuple[bytes, Claim]], target: bytes, code: int) -> int:
    open_account(ctx.view, target)
    for key, row in claims:
        _, asset, plan = CLAIMS.parts(key)
        leg(ctx, payable_key(plan, asset), target, row.amount, code, make_ref(plan, row.member))
        CLAIMS.delete(ctx.view, key)
        ctx.emit(Claimed(plan, row.member, row.amount, has_lapsed=code == PostingCode.SURPLUS_LAPSED))
    return sum([row.amount for _, row in claims])


# --- free gas


def begin_paying(ctx: Context, plan: int, asset: int) -> None:
    """Let gas be free until the last part of a plan is paid, unless it is free already."""
    view = ctx.view
    fee = auth.FEE.get(view, auth.FEE.key())
    if (fee is None or fee.price) and FREE_GAS.get(view, FREE_GAS.key()) is None:
        until = int(ctx.environment.time) + FREE_GAS_SECONDS_MAX
        job = sched.schedule(ctx, ((), (end_free_gas.instruction(plan),)), (), until, gas=END_GAS)
        FREE_GAS.put(view, FREE_GAS.key(), FreeGas(plan, job, fee))
        auth.FEE.put(view, auth.FEE.key(), auth.Fee(asset, price=0))


@method(ID, 10, System("sched:surplus"), gas=40, pause_seconds_max=0, zh="结束发放{plan}期间的免费计算量")
def end_free_gas(ctx: Context, plan: PlanId) -> bool:
    """End the period of free gas, run by the chain; the remaining parts can still be paid."""
    view = ctx.view
    row = FREE_GAS.get(view, FREE_GAS.key())
    if row is None or row.plan != plan:
        return False
    if ctx.environment.system != "sched:surplus":
        sched.unschedule(ctx, row.job)
    FREE_GAS.delete(view, FREE_GAS.key())
    fee = auth.FEE.get(view, auth.FEE.key())
    if fee is not None and not fee.price:  # else a vote has set one since
        auth.put_fee(view, row.fee)
    return True
