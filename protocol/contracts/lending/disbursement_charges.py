"""The co-op's charges at disbursement, as a part of a loan's terms.

The terms treat them as more flat fee. So the offer shows them, the annual rate counts them, and the hash that
accepts the offer no longer fits once they have changed.
"""

from protocol.contracts.charging.actions import quote_charges
from protocol.contracts.charging.records import Item, Occasion, sum_items
from protocol.contracts.lending.errors import LendingError
from protocol.contracts.lending.product_records import Product
from protocol.contracts.lending.terms import compute_fee
from protocol.vm.context import fail
from protocol.vm.records import replace
from protocol.vm.view import View


def list_charges(view: View, product: Product, principal: int) -> tuple[Item, ...]:
    """List the charges on the disbursement of a loan. There are none before version 3."""
    return quote_charges(view, Occasion.DISBURSEMENT, product.asset, principal, product.name)


def include_charges(view: View, product: Product, principal: int) -> Product:
    """Return a product whose flat fee includes the charges on a loan of a principal, tax included.

    Raises:
        CallFailed: TERMS when the fee and the charges would leave nothing of the loan.
    """
    charges = sum_items(list_charges(view, product, principal))
    if not charges:
        return product
    left = principal - compute_fee(product, principal)
    if charges >= left:
        fail(LendingError.TERMS, "lending.charges", left, charges)
    return replace(product, fee_flat=product.fee_flat + charges)
