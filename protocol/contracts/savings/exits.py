"""The exit queue: what happens when more is asked for than is liquid.

Liquid is what custodians and cashiers hold beyond what members have free; a product asks that it be a part
of all savings. What is liquid beyond that belongs first to those who wait. If the rest does not cover a
withdrawal, the member gets a small amount a day and can queue the remainder. Once a day, a round pays every
request the same fraction, so coming first gains nothing.

*Source*: docs/internals/ledger.md#savings, #d12.
"""

from functools import partial
from itertools import islice
from typing import Annotated, Final

from protocol.contracts import deferrals, sched
from protocol.contracts.ledger.accounts import account_key, open_account
from protocol.contracts.ledger.books import find_balance as find_class
from protocol.contracts.ledger.books import list_balances
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import leg
from protocol.contracts.members.records import get_member
from protocol.contracts.savings.errors import DepositsError, SavingsError
from protocol.contracts.savings.interest import change_balance, settle
from protocol.contracts.savings.records import (
    EXITS,
    FREE_USED,
    ID,
    PRODUCTS,
    QUEUES,
    RAISED_EXITS,
    Account,
    AccountId,
    Exit,
    FreeUsed,
    Product,
    ProductKind,
    Queue,
    find_balance,
    get_product,
    get_savings,
    get_total,
    ledger_key,
    put_savings,
)
from protocol.contracts.savings.rules import SavingsRules
from protocol.elections.decision import WHOLE_BP
from protocol.errors import Code
from protocol.vm.context import Context, fail
from protocol.vm.contract import System
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.records import replace
from protocol.vm.values import Amount, AssetId
from protocol.vm.view import View

EXITS_PER_RUN_MAX: Final = 100
EXITS_GAS: Final = 600_000
"""A run pays no more requests once it has paid so many, or used so much; the next block continues."""
EXITS_PER_DAY_MAX: Final = 100
"""Before version 4, the rest waits for another day."""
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


def get_queue(view: View, asset: int) -> Queue:
    """Return the queue of a currency. One that version 4 has not changed yet is added up."""
    stored = QUEUES.get(view, QUEUES.key(asset))
    return stored or Queue(sum([row.amount for _, row in EXITS.scan(view, asset)]))


def _find_queue_reserve(view: View, asset: int) -> int:
    """Return the reserve above which the queue is paid: the lowest of the products in which members save."""
    products = [(PRODUCTS.parts(key)[0], row) for key, row in PRODUCTS.scan(view) if row.asset == asset]
    return min([row.reserve_bp for number, row in products if get_total(view, number).job], default=0)


def compute_lendable(view: View, asset: int, waiting: int) -> int:
    """Compute the largest loan after which the queue's total can still be paid in full.

    A loan takes more of the budget than a withdrawal does, because it leaves the savings as they are.
    """
    reserve_bp = _find_queue_reserve(view, asset)
    return max(0, compute_budget(view, asset, reserve_bp) - waiting) * (WHOLE_BP - reserve_bp) // WHOLE_BP


def is_covered(view: View, product: Product, amount: int) -> bool:
    """Return whether enough is liquid for an amount and for the whole queue."""
    waiting = get_queue(view, product.asset).total
    return waiting + amount <= compute_budget(view, product.asset, product.reserve_bp)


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
    if SavingsRules.of(ctx).reserves_queue:
        if not product.reserve_bp or is_covered(view, product, amount):
            return None
    else:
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


def set_waiting(ctx: Context, asset: int, number: int, amount: int) -> None:
    """Set what of an account waits in the queue. Nothing else writes the queue, so its total stays true."""
    view, key = ctx.view, EXITS.key(asset, number)
    if SavingsRules.of(ctx).reserves_queue:
        queue, before = get_queue(view, asset), count_waiting(view, asset, number)
        QUEUES.put(view, QUEUES.key(asset), replace(queue, total=queue.total - before + amount))
        if queue.asked and number > queue.after:
            raised = RAISED_EXITS.key(asset, number)
            if not amount:
                RAISED_EXITS.delete(view, raised)
            elif amount > before and RAISED_EXITS.get(view, raised) is None:
                RAISED_EXITS.put(view, raised, Exit(before))
    if amount:
        EXITS.put(view, key, Exit(amount))
    else:
        EXITS.delete(view, key)
        deferrals.WITHDRAWAL.forget(view, asset, number)


def limit_waiting(ctx: Context, asset: int, number: int, most: int) -> None:
    """Shorten what of an account waits in the queue, because set-off leaves no more than so much."""
    if count_waiting(ctx.view, asset, number) > most:
        set_waiting(ctx, asset, number, most)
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


def pay_exits(ctx: Context, product: Product) -> None:
    """Begin the day's round in the currency of a product, unless another product has begun it."""
    view, asset, today = ctx.view, product.asset, ctx.environment.day
    if not SavingsRules.of(ctx).reserves_queue:
        return _pay_in_turns(ctx, product)
    queue = get_queue(view, asset)
    if not queue.total or queue.asked or queue.day == today:
        return None
    if budget := min(queue.total, compute_budget(view, asset, _find_queue_reserve(view, asset))):
        QUEUES.put(view, QUEUES.key(asset), Queue(queue.total, today, queue.total, budget))
        pay_queue(ctx, asset)
        if ctx.environment.job is not None:
            # The interest may need a job too. These jobs do not multiply, since a day has one round.
            ctx.environment.job.has_scheduled = False
    return None


@method(ID, 16, System("sched:savings"), gas=200, zh="继续支付排队的{asset}取款")
def pay_queue(ctx: Context, asset: AssetId) -> bool:
    """Continue the day's round of the withdrawal queue, run by the chain; returns whether it has ended.

    Rules: 1. a request counts with no more than it had when the round began. 2. one that cannot be paid, as
        when the current account is frozen, keeps waiting while the others are paid.
    """
    view, gas_end, queue = ctx.view, ctx.view.gas_used + EXITS_GAS, get_queue(ctx.view, asset)
    if not queue.asked:
        return True
    rows = EXITS.scan(view, asset, start=EXITS.key(asset, queue.after) + b"\x00")
    for done, (key, row) in enumerate(list(islice(rows, EXITS_PER_RUN_MAX + 1))):
        if done == EXITS_PER_RUN_MAX or view.gas_used >= gas_end:
            sched.schedule_continuation(ctx, ((), (pay_queue.instruction(asset),)))
            return False
        number, counted = EXITS.parts(key)[1], row.amount
        if (raised := RAISED_EXITS.get(view, RAISED_EXITS.key(asset, number))) is not None:
            RAISED_EXITS.delete(view, RAISED_EXITS.key(asset, number))
            counted = min(counted, raised.amount)
        QUEUES.put(view, QUEUES.key(asset), replace(get_queue(view, asset), after=number))
        if part := counted * queue.budget // queue.asked:
            step = (EXIT_GAS_MAX, partial(_pay, ctx, number, row.amount, part))
            deferrals.WITHDRAWAL.process(ctx, asset, number, step, expected=(Code.FROZEN,))
    QUEUES.put(view, QUEUES.key(asset), Queue(get_queue(view, asset).total, queue.day))
    return True


def _pay_in_turns(ctx: Context, product: Product) -> None:
    """Pay as the versions before 4 do: when more wait than one run pays, they take turns by the day."""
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
    set_waiting(ctx, product.asset, number, asked - amount)
    ctx.emit(Waits(number, asked - amount))
