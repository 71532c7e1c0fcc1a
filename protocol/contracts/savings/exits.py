"""The exit queue: what happens when more is asked for than is liquid.

Liquid is what custodians and cashiers hold beyond what members have free; a product asks that it be a part
of all savings. Below that, or while others wait, a member gets a small amount a day, and the rest of what he
asks waits. Whatever becomes liquid is paid by the day, in equal parts of what was asked: who comes first has
no advantage, so nobody has to run.

*Source*: docs/internals/ledger.md#savings, #d12.
"""

from functools import partial
from typing import Annotated, Final

from protocol.contracts import deferrals
from protocol.contracts.ledger.accounts import account_key, open_account
from protocol.contracts.ledger.books import find_balance as find_class
from protocol.contracts.ledger.books import list_balances
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import leg
from protocol.contracts.members.records import get_by_account, get_member
from protocol.contracts.savings.errors import DepositsError, SavingsError
from protocol.contracts.savings.interest import change_balance, settle
from protocol.contracts.savings.records import (
    EXITS,
    FREE_USED,
    ID,
    Account,
    AccountId,
    Exit,
    FreeUsed,
    Product,
    ProductKind,
    find_balance,
    get_product,
    get_savings,
    ledger_key,
    put_savings,
)
from protocol.contracts.savings.rules import SavingsRules
from protocol.elections.decision import WHOLE_BP
from protocol.errors import Code
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import Owner
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.records import replace
from protocol.vm.values import Amount
from protocol.vm.view import View

EXITS_PER_DAY_MAX: Final = 100
EXITS_GAS: Final = 600_000
"""No more are paid in a day once so many were, or so much was used."""
EXIT_GAS_MAX: Final = 200_000
"""Most that one payment from the queue may use, so that a run that has begun with it ends within its gas."""


@event(ID, 5, zh="{account}有{amount}排队等待取出")
class Waits(EventRecord):
    """A withdrawal waits until enough is liquid."""

    account: AccountId
    amount: Annotated[Amount, "0: no more"]


def compute_budget(view: View, asset: int, reserve_bp: int) -> int:
    """Compute how much can leave savings so that enough stays liquid: the largest x for which
    liquid - x is at least its part of savings - x."""
    balances = list_balances(view, asset)
    liquid = sum([find_class(balances, one) for one in (Chart.BANK, Chart.CASH, Chart.IN_TRANSIT)])
    liquid -= find_class(balances, Chart.FREE_BALANCE) + find_class(balances, Chart.UNIDENTIFIED_RECEIPTS)
    saved = find_class(balances, Chart.SAVINGS) + find_class(balances, Chart.TERM_DEPOSITS)
    return max(0, (WHOLE_BP * liquid - reserve_bp * saved) // (WHOLE_BP - reserve_bp))


def check_liquid(ctx: Context, member: int, product: Product, amount: int) -> None:
    """Check that an amount may leave a member's savings now.

    Raises:
        CallFailed: LIQUIDITY, with what may still leave today.
    """
    left = claim_liquidity(ctx, member, product, amount)
    if left is not None:
        fail(SavingsError.LIQUIDITY, "savings.liquidity", left, amount)


def claim_liquidity(ctx: Context, member: int, product: Product, amount: int) -> int | None:
    """Let an amount leave a member's savings now and return None, or else return what may leave today."""
    view, today = ctx.view, ctx.environment.day
    is_waited = any(True for _ in EXITS.scan(view, product.asset))
    if not product.reserve_bp or (
        not is_waited and amount <= compute_budget(view, product.asset, product.reserve_bp)
    ):
        return None
    key = FREE_USED.key(product.asset, member)
    row = FREE_USED.get(view, key)
    used = row.amount if row is not None and row.day == today else 0
    if used + amount > product.daily_free:
        return product.daily_free - used
    FREE_USED.put(view, key, FreeUsed(today, used + amount))
    return None


def check_not_deposits(product: Product) -> None:
    """Refuse to pay out member deposits, which only the exit settlement does: ONLY_ON_EXIT."""
    if product.kind == ProductKind.DEPOSITS:
        fail(DepositsError.ONLY_ON_EXIT, "savings.deposits")


def count_waiting(view: View, asset: int, number: int) -> int:
    """Return what of an account waits in the queue."""
    row = EXITS.get(view, EXITS.key(asset, number))
    return 0 if row is None else row.amount


def limit_waiting(ctx: Context, asset: int, number: int, most: int) -> None:
    """Shorten what of an account waits in the queue, because set-off leaves no more than so much."""
    view, key = ctx.view, EXITS.key(asset, number)
    if count_waiting(view, asset, number) <= most:
        return
    if most:
        EXITS.put(view, key, Exit(most))
    else:
        EXITS.delete(view, key)
        deferrals.WITHDRAWAL.forget(view, asset, number)
    ctx.emit(Waits(number, most))


def use_notice(ctx: Context, account: Account, product: Product, amount: int) -> Account:
    """Use up the notice that a withdrawal needs.

    Raises:
        CallFailed: NO_NOTICE.
    """
    if product.kind != ProductKind.WITH_NOTICE:
        return account
    if amount > account.notice or ctx.environment.day < account.notice_day:
        fail(SavingsError.NO_NOTICE, "savings.notice", account.notice, amount)
    return replace(account, notice=account.notice - amount)


@method(ID, 9, Owner("from"), gas=60, pause_seconds_max=0, zh="把{account}排队等待取出的金额定为{amount}")
def queue_exit(
    ctx: Context, from_: Address, account: AccountId, amount: Annotated[Amount, "0: wait no more"]
) -> Amount:
    """Queue a withdrawal until there is enough liquidity; returns the amount queued."""
    view = ctx.view
    saved = get_savings(view, account)
    product = get_product(view, saved.product)
    member, _ = get_by_account(view, from_)
    if saved.member != member:
        fail(SavingsError.NO_ACCOUNT, "savings.account_of_member", None, account)
    check_not_deposits(product)
    if product.kind == ProductKind.FOR_A_TERM and ctx.environment.day < saved.matures:
        fail(SavingsError.KIND, "savings.term", saved.matures, ctx.environment.day)
    free = find_balance(view, account, product) - saved.locked
    if amount > free:
        fail(SavingsError.NOT_FREE, "savings.free", free, amount)
    put_savings(view, account, use_notice(ctx, saved, product, amount))
    key = EXITS.key(product.asset, account)
    if amount:
        EXITS.put(view, key, Exit(amount))
    elif EXITS.get(view, key) is None:
        fail(SavingsError.QUEUED, "savings.queue", None, account)
    else:
        EXITS.delete(view, key)
        deferrals.WITHDRAWAL.forget(view, product.asset, account)
    ctx.emit(Waits(account, amount))
    return amount


def pay_exits(ctx: Context, product: Product) -> None:
    """Pay who waits, each the same part of what he asked.

    Rules: 1. when more wait than one day pays, they take turns. 2. whom it cannot be paid to, as when his
        balance is frozen, waits on and holds up nobody.
    """
    view, asset = ctx.view, product.asset
    waiting: list[tuple[int, int]] = []
    for key, row in EXITS.scan(view, asset):
        _, number = EXITS.parts(key)
        waiting.append((number, row.amount))
    if not waiting:
        return
    asked = sum([amount for _, amount in waiting])
    budget = min(asked, compute_budget(view, asset, product.reserve_bp))
    first, begun = ctx.environment.day * EXITS_PER_DAY_MAX % len(waiting), view.gas_used
    for number, amount in (*waiting[first:], *waiting[:first])[:EXITS_PER_DAY_MAX]:
        part = amount * budget // asked
        if not part or view.gas_used - begun >= EXITS_GAS:
            continue
        step = partial(_pay, ctx, number, amount, part)
        if SavingsRules.of(ctx).defers_withdrawals:
            deferrals.WITHDRAWAL.process(ctx, asset, number, (EXIT_GAS_MAX, step), expected=(Code.FROZEN,))
        else:
            ctx.attempt(EXIT_GAS_MAX, step)


def _pay(ctx: Context, number: int, asked: int, amount: int) -> None:
    view = ctx.view
    account = get_savings(view, number)
    product = get_product(view, account.product)
    account = settle(ctx, number, account, product)
    before = find_balance(view, number, product)
    put_savings(view, number, change_balance(ctx, number, account, product, before, before - amount, -amount))
    target = account_key(get_member(view, account.member).account, Chart.FREE_BALANCE, product.asset)
    open_account(view, target)
    leg(ctx, ledger_key(number, product), target, amount, PostingCode.SAVINGS_OUT_QUEUED)
    key = EXITS.key(product.asset, number)
    if amount < asked:
        EXITS.put(view, key, Exit(asked - amount))
    else:
        EXITS.delete(view, key)
    ctx.emit(Waits(number, asked - amount))
