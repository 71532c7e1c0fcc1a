"""Savings products and accounts."""

from protocol.contracts.savings.records import (
    ACCOUNTS,
    PRODUCTS,
    Basis,
    ProductKind,
    find_balance,
    get_product,
)
from tests.histories.declare import Moves

moves = Moves("savings", weight=3)


def find_savings_book(history):
    """Return the number of the first product whose savings are paid out on demand."""
    return next(
        n for (n,), product in history.rows(PRODUCTS).items() if product.kind == ProductKind.ON_DEMAND
    )


@moves.add("open", weight=5)
def open_account(history):
    account, amount = history.member(), history.pick(1, 3, 20) * history.coop.share
    history.fund(account, amount)
    product, _ = history.pick_row(PRODUCTS)
    history.call("savings.open", from_=account, product=product, amount=amount)


@moves.add("deposit", "withdraw", "give_notice", "end_term", "close", "queue_exit", weight=8)
def use_account(history):
    if not (found := history.pick_row(ACCOUNTS)):
        return
    number, account = found
    product = get_product(history.view, account.product)
    free = find_balance(history.view, number, product) - account.locked
    special = {ProductKind.WITH_NOTICE: "give_notice", ProductKind.FOR_A_TERM: "end_term"}.get(
        product.kind, "withdraw"
    )
    method = history.pick("deposit", "deposit", "withdraw", special, special, "close", "queue_exit")
    amount = history.amount() if method == "deposit" else max(free // history.pick(1, 1, 2, 10), 1)
    history.call(f"savings.{method}", from_=history.account_of(account.member), account=number, amount=amount)


@moves.add("set_rates", weight=0.5)
def set_rates(history):
    number, product = history.pick_row(PRODUCTS)
    history.call("savings.set_rates", product=number, rates=_draw_rates(history, product.floors))


@moves.add("create_product", weight=0.5, at_first=2)
def create_product(history):
    pick, kind = history.pick, history.pick(*ProductKind.words())
    basis = pick(*Basis.words()) if kind in (ProductKind.ON_DEMAND, ProductKind.WITH_NOTICE) else Basis.DAILY
    floors = (0,) if basis == Basis.AVERAGE else pick((0,), (0, 2 * history.coop.share))
    history.call(
        "savings.create_product",
        name=f"savings {history.time}",
        asset=1,
        kind=kind,
        basis=basis,
        floors=floors,
        rates=_draw_rates(history, floors),
        day_count=history.random.randint(1, 6),
        minimum=pick(0, 1_000),
        notice_days=30 if kind in (ProductKind.WITH_NOTICE, ProductKind.DEPOSITS) else 0,
        term_days=pick(30, 365) if kind == ProductKind.FOR_A_TERM else 0,
        monthly=1_000 if kind in (ProductKind.REGULAR, ProductKind.DEPOSITS) else 0,
        break_bp=5_000,
        posting_months=pick(1, 3, 5, 12),
        withholding_bp=pick(0, 1_500),
        reserve_bp=pick(0, 1_000, 9_900),
    )


def _draw_rates(history, floors):
    return tuple(history.pick(0, 20_000, 150_000) for _ in floors)
