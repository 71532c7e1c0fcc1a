"""Creating and closing loan products.

*Source*: docs/internals/ledger.md#lending.
"""

from typing import Annotated

from protocol.contracts.lending.book import ENFORCE_DAYS_MIN
from protocol.contracts.lending.debts import REVIEW, OldClaims
from protocol.contracts.lending.errors import LendingError
from protocol.contracts.lending.events import ProductMade
from protocol.contracts.lending.posting import open_books
from protocol.contracts.lending.product_options import (
    DUE_DAY_MAX,
    LAST_DAY,
    OPTIONS,
    PAY_DAY,
    PAYOUT_DAY,
    WITHOUT_SET_OFF,
    ProductOptions,
    WithoutSetOff,
)
from protocol.contracts.lending.product_records import (
    PRODUCTS,
    DecidedBy,
    Product,
    StoredProduct,
    get_stored,
    list_bands,
)
from protocol.contracts.lending.records import COUNTER, ID, ProductId
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.lending.terms import compute_fee
from protocol.contracts.registry.records import DECIDERS
from protocol.contracts.savings import records as savings
from protocol.contracts.treasury.records import get_fund
from protocol.elections.decision import WHOLE_BP
from protocol.finance.allocation import FutureRule, check_order
from protocol.finance.provisioning import check_table
from protocol.finance.schedule import Method, PeriodUnit
from protocol.vm.context import Context, fail
from protocol.vm.declare import method
from protocol.vm.records import Inline
from protocol.vm.view import View


@method(
    ID, 1, *DECIDERS, gas=300, zh="开办贷款{name}，每笔{principal_min}至{principal_max}，年利率{rate_ppm}"
)
def create_product(ctx: Context, product: Inline[Product]) -> ProductId:
    """Create a product; returns its number."""
    return _create(ctx, product)


@method(
    ID,
    41,
    *DECIDERS,
    gas=300,
    voted_like=create_product,
    zh="开办贷款{name}，每笔{principal_min}至{principal_max}，年利率{rate_ppm}",
)
def create_product_with_options(
    ctx: Context, product: Inline[Product], options: Inline[ProductOptions]
) -> ProductId:
    """Create a product with terms for due days, top-ups or deposits; returns its number."""
    _check_options(ctx.view, product, options)
    number = _create(ctx, product)
    OPTIONS.put(ctx.view, OPTIONS.key(number), options)
    return number


@method(
    ID,
    95,
    *DECIDERS,
    gas=300,
    voted_like=create_product,
    zh="开办贷款{name}，每笔{principal_min}至{principal_max}，年利率{rate_ppm}。逾期从活期账户扣收：{set_off}",
)
def create_product_with_set_off(
    ctx: Context,
    product: Inline[Product],
    options: Inline[ProductOptions],
    set_off: Annotated[bool, "arrears are held in the current account and taken when the grace ends"],
) -> ProductId:
    """Create a product that states whether it has the right of set-off; returns its number."""
    number = create_product_with_options(ctx, product, options)
    if not set_off:
        WITHOUT_SET_OFF.put(ctx.view, WITHOUT_SET_OFF.key(number), WithoutSetOff())
    return number


def _create(ctx: Context, product: Product) -> int:
    view = ctx.view
    _check_product(view, product)
    number = COUNTER.count_up(view, "products")
    PRODUCTS.put(view, PRODUCTS.key(number), StoredProduct(product, is_open=True))
    open_books(ctx, number, product)
    if number == 1 and LendingRules.of(ctx).applies_liens:  # No loan can be older than this rule.
        REVIEW.put(view, REVIEW.key(), OldClaims(is_done=True))
    ctx.emit(ProductMade(number))
    return number


def _check_product(view: View, product: Product) -> None:
    rules = (
        ("lending.principal", product.principal_max, product.principal_min),
        ("lending.rows", product.rows_max, product.rows_min),
        ("lending.classes", len(product.class_days), len(product.class_bp)),
        ("lending.classes", len(product.class_bp), len(product.class_days)),
        ("lending.reserve_bp", WHOLE_BP - 1, product.reserve_bp),
        ("lending.suspend_days", product.suspend_days, product.grace_days + 1),
        ("lending.charge_off_days", product.charge_off_days, product.suspend_days),
        ("lending.enforce_days", product.enforce_days or ENFORCE_DAYS_MIN, ENFORCE_DAYS_MIN),
        ("lending.fee", product.principal_min, compute_fee(product, product.principal_min)),
        ("lending.balloon_bp", WHOLE_BP if product.method == Method.BALLOON else 0, product.balloon_bp),
        ("lending.guarantors_max", product.guarantors_max, product.guarantors_min),
    )
    for rule, limit, actual in rules:
        if actual > limit:
            fail(LendingError.TERMS, rule, limit, actual)
    # What is paid early has no meaning for interest that does not follow what is owed.
    if product.method == Method.FLAT and product.early_rule != FutureRule.NEXT:
        fail(LendingError.TERMS, "lending.early_rule", FutureRule.NEXT, product.early_rule)
    if product.method == Method.FLAT and product.is_daily:
        fail(LendingError.TERMS, "lending.is_daily", False, True)
    if product.method == Method.CUSTOM:
        rows = len(product.custom_bp)
        for limit, actual in ((rows, product.rows_min), (rows, product.rows_max)):
            if limit != actual:
                fail(LendingError.TERMS, "lending.custom_rows", limit, actual)
    if sum(product.custom_bp) != (WHOLE_BP if product.method == Method.CUSTOM else 0):
        fail(LendingError.TERMS, "lending.custom_bp", WHOLE_BP, sum(product.custom_bp))
    if not product.committee and product.decided_by != DecidedBy.VOTE:
        fail(LendingError.TERMS, "lending.decided_by", DecidedBy.VOTE, product.decided_by)
    if product.fund:
        fund = get_fund(view, product.fund)
        if fund.asset != product.asset:
            fail(LendingError.TERMS, "lending.fund_asset", product.asset, fund.asset)
    check_order(product.order)
    check_table(list_bands(product))


def _check_options(view: View, product: Product, options: ProductOptions) -> None:
    """Check that further terms fit their product.

    Raises:
        CallFailed: TERMS; savings' NO_PRODUCT.
    """
    if options.due_day > DUE_DAY_MAX and options.due_day not in (LAST_DAY, PAY_DAY):
        fail(LendingError.TERMS, "lending.day_of_month", DUE_DAY_MAX, options.due_day)
    if options.due_day != PAYOUT_DAY and product.period_unit != PeriodUnit.MONTHS:
        fail(LendingError.TERMS, "lending.due_day_needs_months")
    if options.lock_savings and not product.savings_multiple_bp:
        fail(LendingError.TERMS, "lending.lock_needs_multiple")
    for at, number in enumerate(options.multiple_of):
        if number in options.multiple_of[:at] or savings.get_product(view, number).asset != product.asset:
            fail(LendingError.TERMS, "lending.multiple_of", None, number)


@method(ID, 2, *DECIDERS, gas=40, zh="停办{product}")
def close_product(ctx: Context, product: ProductId) -> bool:
    """Close a product to new applications; its existing loans continue."""
    closed = StoredProduct(get_stored(ctx.view, product).terms, is_open=False)
    PRODUCTS.put(ctx.view, PRODUCTS.key(product), closed)
    return True
