"""Which roles may call which method, as the declarations of the running contracts say."""

from collections.abc import Iterator
from typing import Final

from protocol.contracts.acts import DutyKind
from protocol.contracts.controls.guard import find_control, list_added_roles, list_roles
from protocol.contracts.controls.table import UNGATED
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.lending.product_records import PRODUCTS, get_product
from protocol.vm.contract import Registry
from protocol.vm.view import View

_LATER_DUTIES: Final = {
    "assets.freeze": DutyKind.FREEZE,
    "assets.settle": DutyKind.CASH_BANKED,
    "directory.set_record": DutyKind.CONTACT_CHANGE,
    "directory.set_identity": DutyKind.CONTACT_CHANGE,
}
"""Under imprest limits, these replace the duties that the methods declare for the first version."""


def list_officers_methods(registry: Registry) -> Iterator[tuple[str, int, tuple[str, ...]]]:
    """List the methods that officers call, each with its duty and its usual roles."""
    is_imprest = ControlsRules.of(registry).imprest_limits
    for contract in registry.contracts:
        for method in contract.methods:
            name, control = f"{contract.name}.{method.name}", find_control(contract, method)
            added = list_added_roles(contract, method) if is_imprest else ()
            if control is not None and (roles := (*list_roles(method), *control.roles)):
                yield (
                    name,
                    _LATER_DUTIES.get(name, control.duty) if is_imprest else control.duty,
                    (*roles, *added),
                )
            elif name in UNGATED:
                yield name, DutyKind.ROUTINE, (*UNGATED[name], *added)


def find_sole_lenders(view: View, asset: int) -> dict[str, int]:
    """Return the committees of which one member approves a loan alone, each with its largest loan."""
    largest: dict[str, int] = {}
    for key, row in PRODUCTS.scan(view):
        product = get_product(view, PRODUCTS.parts(key)[0])
        if row.is_open and product.asset == asset and product.approvals <= 1:
            largest[product.committee] = max(largest.get(product.committee, 0), product.principal_max)
    return largest
