"""General accounts (version 2): what the co-op owns, owes, earns and spends outside all other contracts."""

from typing import Final

from protocol.contracts.ledger.accounts import account_key, get_account, open_account
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.ledger.legs import post
from protocol.contracts.treasury.errors import TreasuryError
from protocol.contracts.treasury.records import ADDRESS_OF
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import compute_contract_address
from protocol.vm.kinds import Choice
from protocol.vm.view import View


class GeneralClass(Choice):
    """The classes that a treasurer books to. No contract keeps a sum of their accounts."""

    INVESTMENTS: Final = Chart.INVESTMENTS
    EQUIPMENT: Final = Chart.EQUIPMENT
    OTHER_CLAIMS: Final = Chart.OTHER_CLAIMS
    TAX: Final = Chart.TAX_PAYABLE
    PAYABLES: Final = Chart.PAYABLES
    BORROWINGS: Final = Chart.BORROWINGS
    SUSPENSE: Final = Chart.SUSPENSE
    RESERVES: Final = Chart.RESERVES
    SURPLUS: Final = Chart.SURPLUS
    INTEREST_INCOME: Final = Chart.INTEREST_INCOME
    FEES: Final = Chart.FEE_INCOME
    PENALTIES: Final = Chart.PENALTY_INCOME
    RECOVERIES: Final = Chart.RECOVERIES
    OTHER_INCOME: Final = Chart.OTHER_INCOME
    INTEREST_COST: Final = Chart.INTEREST_COST
    EXPENSES: Final = Chart.EXPENSES
    PROVISIONS: Final = Chart.PROVISIONS


GENERAL_CLASSES: Final = tuple(GeneralClass.words())
_OWNER: Final = compute_contract_address("ledger")
_OWNERS: Final[dict[int, Address]] = {
    Chart.SURPLUS: ADDRESS_OF,
    GeneralClass.TAX: compute_contract_address("savings"),
}
"""Of the classes whose account 0 a contract books to as well."""


def general_key(account_class: int, asset: int, sub: int = 0) -> bytes:
    """Return a general account.

    Raises:
        CallFailed: CLASS.
    """
    if account_class not in GENERAL_CLASSES:
        fail(TreasuryError.CLASS, "treasury.class", None, account_class)
    return account_key(_OWNER if sub else _OWNERS.get(account_class, _OWNER), account_class, asset, sub)


def open_general(view: View, account: bytes) -> None:
    """Open a general account. It may stand on either side, as depreciation and overdrafts of old books do."""
    open_account(view, account, flags=0 if account[:20] == _OWNER else None)


def refund_tax(ctx: Context, payable: bytes, target: bytes, amount: int, code: int, ref: bytes = b"") -> None:
    """Give tax back to a member. What the co-op has remitted already becomes its claim in class 1610."""
    view, row = ctx.view, get_account(ctx.view, payable)
    held = 0 if row is None else max(min(amount, row.available), 0)
    if held:
        post(view, ctx.environment, payable, target, held, code, ref)
    if held < amount:
        claim = general_key(Chart.OTHER_CLAIMS, int.from_bytes(target[22:26], "big"))
        open_general(view, claim)
        post(view, ctx.environment, claim, target, amount - held, code, ref)
