"""The calls with which a borrower applies for a loan and repays it."""

from collections.abc import Sequence

from node.client.known_contracts import KnownContracts
from protocol.codec import Value
from protocol.contracts.lending import applications, repayments
from protocol.contracts.lending.rules import LendingRules
from protocol.types import Address


def make_application(
    borrower: Address,
    product: int,
    principal: int,
    rows: int,
    income: int,
    purpose: str,
    replaces: Sequence[int],
) -> Value:
    """Return the call that applies for a loan, or for a top-up if it replaces loans."""
    asked = (borrower, product, principal, rows, income, purpose)
    if replaces:
        return applications.apply_for_top_up.instruction(*asked, tuple(replaces))
    return applications.apply.instruction(*asked)


def make_repayment(
    contracts: KnownContracts, payer: Address, loan: int, amount: int, *, prepay: bool
) -> Value:
    """Return the call that pays on a loan. Before version 3, `repay` is the prepayment as well."""
    is_explicit = prepay and LendingRules.among(contracts.fetch_versions()).early_money_waits
    return (repayments.prepay if is_explicit else repayments.repay).instruction(payer, loan, amount)
