"""Products, deposits, withdrawals, notice and terms, and crediting interest.

What waits because too little is liquid is `exits.py`.
"""

from collections.abc import Callable, Iterable
from functools import partial
from itertools import islice
from typing import Annotated, Final

from protocol.codec import Value
from protocol.contracts import deferrals, sched
from protocol.contracts.ledger.accounts import account_key, open_account
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import leg
from protocol.contracts.members.records import (
    Member,
    MemberId,
    MemberKind,
    MemberStatus,
    get_by_account,
    get_member,
)
from protocol.contracts.members.status import bind, unbind
from protocol.contracts.periods import Unit
from protocol.contracts.registry.pauses import paused_until
from protocol.contracts.registry.records import DECIDERS
from protocol.contracts.savings.errors import SavingsError
from protocol.contracts.savings.exits import (
    Waits,
    check_liquid,
    check_not_deposits,
    count_waiting,
    is_covered,
    limit_waiting,
    pay_exits,
    set_waiting,
    use_notice,
)
from protocol.contracts.savings.interest import change_balance, credit, find_posting, settle, settle_total
from protocol.contracts.savings.rates import fix_rates, take_change
from protocol.contracts.savings.records import (
    ACCOUNTS,
    ACCOUNTS_MAX,
    BY_MEMBER,
    BY_PRODUCT,
    CLOSED,
    COUNTER,
    DAY_LAST,
    ID,
    OWN_RATES,
    PRODUCTS,
    RATE_HISTORY,
    TOTALS,
    Account,
    AccountId,
    Basis,
    Closed,
    Product,
    ProductId,
    ProductKind,
    RateChange,
    Rates,
    Total,
    find_balance,
    get_product,
    get_savings,
    get_total,
    ledger_key,
    note_deposit,
    put_savings,
)
from protocol.contracts.savings.rules import SavingsRules
from protocol.elections.decision import WHOLE_BP
from protocol.money import Rounding, compute_midnight, mul_div
from protocol.params import PAUSE_EXIT_SECONDS_MAX
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import Owner, System
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.records import Inline, replace
from protocol.vm.values import Amount, Positive, Uint16, Uint32

MAY_DEPOSIT: Final = (MemberStatus.ACTIVE, MemberStatus.PROBATION, MemberStatus.SUSPENDED)
CREDIT_ITEMS: Final = 40
CREDIT_GAS: Final = 500_000
"""A run credits no more accounts once it has credited so many, or used so much; the rest waits a second."""
BATCH_ITEMS_MAX: Final = 250
"""Replaces `CREDIT_ITEMS` from version 3 on, where the rest waits only for the next block."""
ACCOUNT_GAS_MAX: Final = 400_000
"""Most that crediting one account may use, so that a run that has begun with it ends within its gas."""


@event(ID, 1, zh="已开办{product}")
class ProductMade(EventRecord):
    """Members can save in a new way."""

    product: ProductId


@event(ID, 2, zh="已开立{account}（{product}）")
class Opened(EventRecord):
    """A member has a savings account."""

    account: AccountId
    member: MemberId
    product: ProductId


@event(ID, 3, zh="{account}已存入{paid_in}，取出{paid_out}")
class Moved(EventRecord):
    """Money was put aside, or taken back."""

    account: AccountId
    member: MemberId
    paid_in: Amount
    paid_out: Amount


# --- products


@method(ID, 1, *DECIDERS, gas=200, zh="开办存款{name}，年利率{rates}")
def create_product(
    ctx: Context, rates: Annotated[Rates, "one for each band"], product: Inline[Product]
) -> ProductId:
    """Create a product; returns its number."""
    view, environment = ctx.view, ctx.environment
    floors = product.floors
    _check_terms(product)
    number = COUNTER.count_up(view, "products")
    PRODUCTS.put(view, PRODUCTS.key(number), product)
    none, today = (0,) * len(floors), environment.day
    total = Total(
        bands=none,
        earned=0,
        as_of=today,
        booked=0,
        job=0,
        balances=none,
        credited=find_posting(product, today),
    )
    TOTALS.put(view, TOTALS.key(number), total)
    _put_rates(ctx, number, get_product(view, number), rates)
    ctx.emit(ProductMade(number))
    return number


def _check_terms(product: Product) -> None:
    """Check that the terms fit the kind. Member deposits may have a notice period and a monthly amount."""
    floors, kind = product.floors, product.kind
    if floors[0] != 0 or list(floors) != sorted(set(floors)):
        fail(SavingsError.TERMS, "savings.floors", 0, floors[0])
    is_deposits = kind == ProductKind.DEPOSITS
    fits_notice = is_deposits or (kind == ProductKind.WITH_NOTICE) == (product.notice_days > 0)
    if (kind == ProductKind.FOR_A_TERM) != (product.term_days > 0) or not fits_notice:
        fail(SavingsError.TERMS, "savings.kind", kind, product.term_days or product.notice_days)
    if not is_deposits and (kind == ProductKind.REGULAR) != (product.monthly > 0):
        fail(SavingsError.TERMS, "savings.monthly", kind, product.monthly)
    is_daily_only = is_deposits or kind in (ProductKind.FOR_A_TERM, ProductKind.REGULAR)
    if (product.basis != Basis.DAILY and is_daily_only) or (
        product.basis == Basis.AVERAGE and len(floors) > 1
    ):
        fail(SavingsError.TERMS, "savings.basis", Basis.DAILY, product.basis)
    if product.reserve_bp >= WHOLE_BP:
        fail(SavingsError.TERMS, "savings.reserve_bp", WHOLE_BP - 1, product.reserve_bp)


@method(ID, 2, *DECIDERS, gas=40, zh="把{product}的年利率改为{rates}")
def set_rates(ctx: Context, product: ProductId, rates: Rates) -> bool:
    """Set a product's interest rates, effective from today.

    Rules: 1. term deposits keep theirs until they mature.
    """
    terms = get_product(ctx.view, product)
    if terms.kind == ProductKind.FOR_A_TERM and SavingsRules.of(ctx).fixed_rates:
        fix_rates(ctx.view, product, ctx.environment.day)
    _put_rates(ctx, product, terms, rates)
    return True


def _put_rates(ctx: Context, number: int, product: Product, rates: tuple[int, ...]) -> None:
    if len(rates) != len(product.floors):
        fail(SavingsError.TERMS, "savings.rates", len(product.floors), len(rates))
    key = RATE_HISTORY.key(number, DAY_LAST - ctx.environment.day)
    RATE_HISTORY.put(ctx.view, key, RateChange(rates))


# --- accounts


@method(ID, 3, Owner("from"), gas=100, zh="从可用余额存入{amount}，开立{product}的账户")
def open_(ctx: Context, from_: Address, product: ProductId, amount: Positive) -> AccountId:
    """Open a savings account with an initial deposit; returns its number."""
    view, today = ctx.view, ctx.environment.day
    terms = get_product(view, product)
    member, record = get_by_account(view, from_)
    if record.status not in (MemberStatus.ACTIVE, MemberStatus.PROBATION):
        fail(SavingsError.STANDING, "savings.open", MemberStatus.ACTIVE, record.status)
    if terms.kind == ProductKind.OF_A_GROUP and record.kind != MemberKind.GROUP:
        fail(SavingsError.KIND, "savings.group", MemberKind.GROUP, record.kind)
    count = sum([1 for _ in ACCOUNTS.scan_index(view, BY_MEMBER, member)])
    if count >= ACCOUNTS_MAX:
        fail(SavingsError.TERMS, "savings.accounts", ACCOUNTS_MAX, count + 1)
    if amount < max(terms.minimum, 1):
        fail(SavingsError.BELOW_MINIMUM, "savings.minimum", max(terms.minimum, 1), amount)
    new = COUNTER.count_up(view, "accounts")
    matures = today + terms.term_days if terms.kind == ProductKind.FOR_A_TERM else 0
    account = Account(
        member,
        product,
        earned=0,
        as_of=today,
        locked=0,
        notice=0,
        notice_day=0,
        opened=today,
        matures=matures,
        base=0,
        put_in=0,
    )
    put_savings(view, new, account)
    open_account(view, ledger_key(new, terms))
    bind(view, member, ID)
    ctx.emit(Opened(new, member, product))
    _pay_in(ctx, from_, new, account, terms, amount)
    return new


@method(ID, 4, Owner("from"), gas=100, zh="从可用余额向{account}存入{amount}")
def deposit(ctx: Context, from_: Address, account: AccountId, amount: Positive) -> Amount:
    """Deposit money into a savings account; returns the balance."""
    saved, product = find_for_deposit(ctx, from_, account)
    _pay_in(ctx, from_, account, saved, product, amount)
    return find_balance(ctx.view, account, product)


def find_for_deposit(ctx: Context, from_: Address, account: int) -> tuple[Account, Product]:
    """Return an account of a member that takes deposits, with its product.

    Raises:
        CallFailed: NO_ACCOUNT, KIND, STANDING.
    """
    saved, product = _find(ctx, from_, account)
    if product.kind == ProductKind.FOR_A_TERM:
        fail(SavingsError.KIND, "savings.term", None, account)
    _, record = get_by_account(ctx.view, from_)
    if record.status not in MAY_DEPOSIT:
        fail(SavingsError.STANDING, "savings.deposit", MemberStatus.ACTIVE, record.status)
    return saved, product


@method(
    ID,
    5,
    Owner("from"),
    gas=100,
    pause_seconds_max=PAUSE_EXIT_SECONDS_MAX,
    zh="从{account}取出{amount}，转入可用余额",
)
def withdraw(ctx: Context, from_: Address, account: AccountId, amount: Positive) -> Amount:
    """Withdraw money from a savings account; returns the balance.

    Rules: 1. what is locked or waits in the queue stays. 2. the minimum stays, unless all is taken. 3. with
        notice only what notice was given for, from its day on. 4. when too little is liquid for it and for
        the queue, only what is always free in a day.
    """
    view = ctx.view
    saved, product = _find(ctx, from_, account)
    if product.kind == ProductKind.FOR_A_TERM:
        fail(SavingsError.KIND, "savings.term", saved.matures, ctx.environment.day)
    check_not_deposits(product)
    saved = settle(ctx, account, saved, product)
    balance = find_balance(view, account, product)
    _check_free(ctx, account, saved, product, balance, amount)
    saved = use_notice(ctx, saved, product, amount)
    check_liquid(ctx, saved.member, product, amount)
    pay_out(ctx, account, saved, product, from_, amount)
    return balance - amount


@method(ID, 6, Owner("from"), gas=40, pause_seconds_max=0, zh="预约从{account}取出{amount}")
def give_notice(ctx: Context, from_: Address, account: AccountId, amount: Positive) -> Uint32:
    """Give notice of a withdrawal; returns the first day on which it can be made."""
    saved, product = _find(ctx, from_, account)
    check_not_deposits(product)
    if product.kind != ProductKind.WITH_NOTICE:
        fail(SavingsError.KIND, "savings.notice", ProductKind.WITH_NOTICE, product.kind)
    day = ctx.environment.day + product.notice_days
    put_savings(ctx.view, account, replace(saved, notice=amount, notice_day=day))
    return day


@method(
    ID,
    7,
    Owner("from"),
    gas=200,
    pause_seconds_max=PAUSE_EXIT_SECONDS_MAX,
    zh="取出{account}的全部本息；没到期的会损失利息",
)
def end_term(ctx: Context, from_: Address, account: AccountId) -> Amount:
    """Withdraw a term deposit; returns the amount.

    Rules: 1. ended early, it loses a part of its interest. 2. interest that was credited already stays.
    """
    view, today = ctx.view, ctx.environment.day
    saved, product = _find(ctx, from_, account)
    if product.kind != ProductKind.FOR_A_TERM:
        fail(SavingsError.KIND, "savings.term", ProductKind.FOR_A_TERM, product.kind)
    bound = saved.locked + count_waiting(view, product.asset, account)
    if bound:
        fail(SavingsError.NOT_FREE, "savings.locked", 0, bound)
    saved = settle(ctx, account, saved, product)
    if today < saved.matures:
        kept = mul_div(max(saved.earned, 0), WHOLE_BP - product.break_bp, WHOLE_BP, Rounding.FLOOR)
        lost = saved.earned - kept
        saved = replace(saved, earned=kept)
        _forget_earned(ctx, saved.product, lost)
    saved = credit(ctx, account, saved, product)
    balance = find_balance(view, account, product)
    check_liquid(ctx, saved.member, product, balance)
    pay_out(ctx, account, saved, product, from_, balance)
    end_account(ctx, account)
    return balance


@method(
    ID, 8, Owner("from"), gas=200, pause_seconds_max=PAUSE_EXIT_SECONDS_MAX, zh="关闭{account}，取出全部本息"
)
def close(ctx: Context, from_: Address, account: AccountId) -> Amount:
    """Close a savings account, paying its balance and all interest earned; returns the amount."""
    view = ctx.view
    saved, product = _find(ctx, from_, account)
    if product.kind == ProductKind.FOR_A_TERM and find_balance(view, account, product):
        fail(SavingsError.KIND, "savings.term", saved.matures, ctx.environment.day)
    saved = settle(ctx, account, saved, product)
    put_savings(view, account, saved)
    saved = credit(ctx, account, saved, product)
    balance = find_balance(view, account, product)
    if balance:
        check_not_deposits(product)
        _check_free(ctx, account, saved, product, balance, balance)
        saved = use_notice(ctx, saved, product, balance)
        check_liquid(ctx, saved.member, product, balance)
        pay_out(ctx, account, saved, product, from_, balance)
    end_account(ctx, account)
    return balance


@method(ID, 9, Owner("from"), gas=60, pause_seconds_max=0, zh="把{account}排队等待取出的金额定为{amount}")
def queue_exit(
    ctx: Context, from_: Address, account: AccountId, amount: Annotated[Amount, "0: wait no more"]
) -> Amount:
    """Queue a withdrawal until there is enough liquidity; returns the amount queued.

    *Rule*: from version 4 on, it is paid at once if enough is liquid for it and for the rest of the queue.
    """
    view = ctx.view
    saved = get_savings(view, account)
    product = get_product(view, saved.product)
    member, _ = get_by_account(view, from_)
    if saved.member != member:
        fail(SavingsError.NO_ACCOUNT, "savings.account_of_member", None, account)
    check_not_deposits(product)
    if product.kind == ProductKind.FOR_A_TERM and ctx.environment.day < saved.matures:
        fail(SavingsError.KIND, "savings.term", saved.matures, ctx.environment.day)
    balance = find_balance(view, account, product)
    if amount > balance - saved.locked:
        fail(SavingsError.NOT_FREE, "savings.free", balance - saved.locked, amount)
    saved = use_notice(ctx, saved, product, amount)
    put_savings(view, account, saved)
    if not amount and not count_waiting(view, product.asset, account):
        fail(SavingsError.QUEUED, "savings.queue", None, account)
    if amount and SavingsRules.of(ctx).reserves_queue:
        _check_minimum(product, balance - amount)
        waiting = count_waiting(view, product.asset, account)
        if is_covered(view, product, amount - waiting) and not _is_paused(ctx, product):
            limit_waiting(ctx, product.asset, account, 0)
            pay_out(ctx, account, settle(ctx, account, saved, product), product, from_, amount)
            return 0
    set_waiting(ctx, product.asset, account, amount)
    ctx.emit(Waits(account, amount))
    return amount


def _is_paused(ctx: Context, product: Product) -> bool:
    """Return whether the ordinary way to withdraw from a product is paused."""
    ordinary = end_term if product.kind == ProductKind.FOR_A_TERM else withdraw
    return ctx.environment.time < paused_until(ctx.view, ID, ordinary.id)


def end_account(ctx: Context, number: int) -> None:
    """Forget an account that is empty, with the part of a unit that it has earned."""
    account = get_savings(ctx.view, number)
    _forget_earned(ctx, account.product, account.earned)
    ACCOUNTS.delete(ctx.view, ACCOUNTS.key(number))
    if SavingsRules.of(ctx).keeps_closed_accounts:
        CLOSED.put(ctx.view, CLOSED.key(number), Closed(account.member, account.product))
    if OWN_RATES.peek(ctx.view, OWN_RATES.key(number)) is not None:
        OWN_RATES.delete(ctx.view, OWN_RATES.key(number))
    deferrals.INTEREST.forget(ctx.view, account.product, number)
    unbind(ctx.view, account.member, ID)


def _find(ctx: Context, owner: Address, number: int) -> tuple[Account, Product]:
    account = get_savings(ctx.view, number)
    member, record = get_by_account(ctx.view, owner)
    if account.member != member:
        fail(SavingsError.NO_ACCOUNT, "savings.account_of_member", None, number)
    if not _may_withdraw(ctx, record):
        fail(SavingsError.STANDING, "savings.owner", MemberStatus.ACTIVE, record.status)
    return account, get_product(ctx.view, account.product)


def _may_withdraw(ctx: Context, member: Member) -> bool:
    """Return whether a member's status allows it. After a death it does once the estate has been opened."""
    is_estate = member.status == MemberStatus.DECEASED and not member.until
    if is_estate or member.status == MemberStatus.EXPELLED:
        return SavingsRules.of(ctx).estates_withdraw
    return member.status in (
        MemberStatus.ACTIVE,
        MemberStatus.PROBATION,
        MemberStatus.SUSPENDED,
        MemberStatus.EXITING,
    )


def _check_free(
    ctx: Context, number: int, account: Account, product: Product, balance: int, amount: int
) -> None:
    waiting = count_waiting(ctx.view, product.asset, number)
    free = balance - account.locked - waiting
    if amount > free:
        fail(SavingsError.NOT_FREE, "savings.free", max(free, 0), amount)
    _check_minimum(product, balance - amount)


def _check_minimum(product: Product, left: int) -> None:
    if 0 < left < product.minimum:
        fail(SavingsError.BELOW_MINIMUM, "savings.minimum", product.minimum, left)


def _pay_in(
    ctx: Context, owner: Address, number: int, account: Account, product: Product, amount: int
) -> None:
    view = ctx.view
    account = settle(ctx, number, account, product)
    before = find_balance(view, number, product)
    put_savings(view, number, change_balance(ctx, number, account, product, before, before + amount, amount))
    source = account_key(owner, Chart.FREE_BALANCE, product.asset)
    leg(ctx, source, ledger_key(number, product), amount, PostingCode.SAVINGS_IN)
    start_daily_job(ctx, account.product)
    note_deposit(view, account.member, ctx.environment.day)
    ctx.emit(Moved(number, account.member, paid_in=amount, paid_out=0))


def pay_out(
    ctx: Context, number: int, account: Account, product: Product, owner: Address, amount: int
) -> None:
    """Move an amount from a settled account to its owner's free balance, without any check."""
    view = ctx.view
    before = find_balance(view, number, product)
    put_savings(view, number, change_balance(ctx, number, account, product, before, before - amount, -amount))
    target = account_key(owner, Chart.FREE_BALANCE, product.asset)
    open_account(view, target)
    leg(ctx, ledger_key(number, product), target, amount, PostingCode.SAVINGS_OUT)
    ctx.emit(Moved(number, account.member, paid_in=0, paid_out=amount))


def _forget_earned(ctx: Context, number: int, lost: int) -> None:
    """Take exact interest that nobody will get from the sum of a product."""
    view = ctx.view
    product = get_product(view, number)
    settle_total(ctx, number, product)
    row = get_total(view, number)
    TOTALS.put(view, TOTALS.key(number), replace(row, earned=row.earned - lost))
    settle_total(ctx, number, product)


# --- by the chain itself


def start_daily_job(ctx: Context, number: int) -> None:
    """Let a product be brought up every day from now on, as long as somebody saves in it."""
    row = get_total(ctx.view, number)
    if row.job:
        return
    midnight = compute_midnight(ctx.environment.day + 1, ctx.environment.utc_offset_seconds)
    daily = ((), (run_day.instruction(number),))
    job = sched.schedule(ctx, daily, (), midnight + 60, (Unit.DAYS, 1), catches_up=False)
    TOTALS.put(ctx.view, TOTALS.key(number), replace(row, job=job))


def _sleep(ctx: Context, number: int) -> None:
    """Run no more when nothing is saved and no whole unit is owed."""
    row = get_total(ctx.view, number)
    if not any(row.balances) and not row.booked and row.job:
        sched.unschedule(ctx, row.job)
        TOTALS.put(ctx.view, TOTALS.key(number), replace(row, job=0))


@method(ID, 12, System("sched:savings"), gas=200, zh="把{product}的利息算到今天")
def run_day(ctx: Context, product: ProductId) -> bool:
    """Process a product up to today; run by the chain.

    Rules: 1. a product in which nobody saves rests until somebody does. 2. term deposits are settled once
        after a change of rates, so that the books follow the rates that they keep.
    """
    view = ctx.view
    terms = get_product(view, product)
    settle_total(ctx, product, terms)
    pay_exits(ctx, terms)
    row = get_total(view, product)
    turn = find_posting(terms, ctx.environment.day)
    if row.credited < turn and terms.kind != ProductKind.FOR_A_TERM:
        TOTALS.put(view, TOTALS.key(product), replace(row, credited=turn))
        _credit_later(ctx, product, 0)
    elif take_change(view, product, ctx.environment.day):
        _credit_later(ctx, product, 0)
    elif SavingsRules.of(ctx).defers_interest and any(deferrals.INTEREST.walk(view, product)):
        sched.schedule_continuation(ctx, ((), (credit_deferred.instruction(product, 0),)))
    _sleep(ctx, product)
    return True


@method(ID, 13, System("sched:savings"), gas=200, zh="把{product}的利息入账，从{after}号账户之后开始")
def credit_some(
    ctx: Context, product: ProductId, after: Annotated[Uint32, "number of the last account that was credited"]
) -> Uint16:
    """Credit interest to a batch of accounts, run by the chain; returns the number of accounts."""
    view, begun = ctx.view, ctx.view.gas_used
    if SavingsRules.of(ctx).defers_interest:
        rows = ACCOUNTS.scan_index(view, BY_PRODUCT, product, after=(after,))
        return _credit_batch(ctx, product, (number for _, number in rows), credit_some.instruction)
    terms = get_product(view, product)
    found: list[int] = []
    for _, account in ACCOUNTS.scan_index(view, BY_PRODUCT, product, after=(after,)):
        found.append(account)
        if len(found) > CREDIT_ITEMS:
            break
    done = 0
    while done < min(len(found), CREDIT_ITEMS) and view.gas_used - begun < CREDIT_GAS:
        _credit_account(ctx, found[done], terms)
        done += 1
    if done < len(found):
        _credit_later(ctx, product, found[done - 1])
    return done


@method(ID, 15, System("sched:savings"), gas=200, zh="补记{product}被推迟的利息，从{after}号账户之后开始")
def credit_deferred(
    ctx: Context, product: ProductId, after: Annotated[Uint32, "number of the last account that was tried"]
) -> Uint16:
    """Retry a batch of accounts whose interest was deferred, run by the chain; returns their number."""
    accounts = deferrals.INTEREST.walk(ctx.view, product, after)
    return _credit_batch(ctx, product, accounts, credit_deferred.instruction)


def _credit_batch(
    ctx: Context, product: int, accounts: Iterable[int], make_rest: Callable[[int, int], Value]
) -> int:
    """Credit accounts one by one, deferring each that fails; the rest continues in the next block."""
    view, begun, done = ctx.view, ctx.view.gas_used, 0
    terms, found = get_product(view, product), list(islice(accounts, BATCH_ITEMS_MAX + 1))
    while done < min(len(found), BATCH_ITEMS_MAX) and view.gas_used - begun < CREDIT_GAS:
        step = partial(_credit_account, ctx, found[done], terms)
        deferrals.INTEREST.process(ctx, product, found[done], (ACCOUNT_GAS_MAX, step))
        done += 1
    if done < len(found):
        sched.schedule_continuation(ctx, ((), (make_rest(product, found[done - 1]),)))
    return done


def _credit_account(ctx: Context, number: int, product: Product) -> None:
    put_savings(ctx.view, number, settle(ctx, number, get_savings(ctx.view, number), product))


def _credit_later(ctx: Context, number: int, after: int) -> None:
    program = ((), (credit_some.instruction(number, after),))
    sched.schedule_continuation(ctx, program, at_once=SavingsRules.of(ctx).continues_at_once)


# --- called by higher contracts


def take_in(ctx: Context, member: int, number: int, amount: int, pay: Callable[[bytes], None]) -> None:
    """Take a deposit that a higher contract pays for a member; it does not count as regular saving.

    Args:
        pay: posts the amount to the account that it is given.
    """
    inside, view = ctx.enter(ID), ctx.view
    account, product = find_for_deposit(inside, get_member(view, member).account, number)
    account = settle(inside, number, account, product)
    before = find_balance(view, number, product)
    put_savings(view, number, change_balance(inside, number, account, product, before, before + amount))
    pay(ledger_key(number, product))
    start_daily_job(inside, account.product)
    inside.emit(Moved(number, account.member, paid_in=amount, paid_out=0))


def lock(ctx: Context, number: int, amount: int) -> None:
    """Hold so much more of an account for a guarantee.

    Raises:
        CallFailed: NOT_FREE.
    """
    account = get_savings(ctx.view, number)
    product = get_product(ctx.view, account.product)
    free = find_balance(ctx.view, number, product) - account.locked
    free -= count_waiting(ctx.view, product.asset, number)
    if amount > free:
        fail(SavingsError.NOT_FREE, "savings.lock", max(free, 0), amount)
    put_savings(ctx.view, number, replace(account, locked=account.locked + amount))


def unlock(ctx: Context, number: int, amount: int) -> None:
    """Free what was held."""
    account = get_savings(ctx.view, number)
    assert amount <= account.locked, "who frees has locked"
    put_savings(ctx.view, number, replace(account, locked=account.locked - amount))


def seize(ctx: Context, number: int, amount: int, target: bytes, code: int) -> None:
    """Pay so much of what is held of an account to a ledger account, as its owner has promised."""
    inside, view = ctx.enter(ID), ctx.view
    account = get_savings(view, number)
    assert amount <= account.locked, "who takes has locked"
    product = get_product(view, account.product)
    account = settle(inside, number, account, product)
    before = find_balance(view, number, product)
    has_contributions = product.kind == ProductKind.DEPOSITS or SavingsRules.of(ctx).value_dates
    is_never_paid = code == PostingCode.SAVINGS_REVERSED and has_contributions
    put_in = -amount if is_never_paid else 0  # a set-off leaves the contributions as they were
    account = change_balance(inside, number, account, product, before, before - amount, put_in)
    put_savings(view, number, replace(account, locked=account.locked - amount))
    leg(inside, ledger_key(number, product), target, amount, code)
    inside.emit(Moved(number, account.member, paid_in=0, paid_out=amount))
