"""Member deposits (version 3): savings that take money at any time and are paid out only on exit.

They earn, guarantee loans and are set off like other savings. Their `notice_days` count from the member's
resignation, and `settlement` pays them out through `leaving.py`. The product's `monthly` amount is expected
for every calendar month from the one in which the account was opened. Being behind costs nothing.
"""

from typing import Annotated

from protocol.contracts.members.departures import SETTLEMENT_ID
from protocol.contracts.members.rules import MembersRules
from protocol.contracts.registry.records import DECIDERS
from protocol.contracts.savings import methods
from protocol.contracts.savings.errors import DepositsError
from protocol.contracts.savings.records import (
    ID,
    PRODUCTS_3,
    Account,
    Product,
    Product3,
    ProductId,
    ProductKind,
    Rates,
    count_months,
)
from protocol.vm.context import Context, QueryContext, fail
from protocol.vm.declare import method, query
from protocol.vm.records import Inline, Record
from protocol.vm.values import Page


@method(ID, 1, *DECIDERS, gas=200, zh=methods.create_product.zh)
def create_product(
    ctx: Context, rates: Annotated[Rates, "one for each band"], product: Inline[Product3]
) -> ProductId:
    """Create a product; returns its number."""
    can_pay_out = SETTLEMENT_ID in ctx.registry.by_id and MembersRules.of(ctx).records_departures
    if product.kind == ProductKind.DEPOSITS and not can_pay_out:
        fail(DepositsError.NO_SETTLEMENT, "savings.settlement")
    return methods.create_product(ctx, rates, product)


class ProductAnswer(Record):
    """A product with its number."""

    product: ProductId
    record: Inline[Product3]


@query(ID)
def query_product(ctx: QueryContext, product: ProductId) -> Product3 | None:
    """Return a product."""
    return PRODUCTS_3.get(ctx.view, PRODUCTS_3.key(product))


@query(ID)
def query_products(ctx: QueryContext) -> Page[ProductAnswer]:
    """List the products."""
    return tuple([ProductAnswer(product, row) for (product,), row in PRODUCTS_3.page_rows(ctx.view)])


def compute_arrears(account: Account, product: Product, day: int) -> int:
    """Compute what is missing of the contributions for the months that ended before a day."""
    if product.kind != ProductKind.DEPOSITS:
        return 0
    months = count_months(day) - count_months(account.opened)
    return max(product.monthly * months - account.put_in, 0)
