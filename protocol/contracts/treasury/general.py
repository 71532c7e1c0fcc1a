"""General accounts (version 2): what the co-op owns, owes, earns and spends outside all other contracts."""

from typing import Final

from protocol.contracts.ledger.accounts import account_key, open_account
from protocol.contracts.treasury.errors import TreasuryError
from protocol.contracts.treasury.records import ADDRESS_OF, SURPLUS
from protocol.types import Address
from protocol.vm.context import fail
from protocol.vm.contract import compute_contract_address
from protocol.vm.kinds import Choice
from protocol.vm.view import View


class GeneralClass(Choice):
    """The classes that a treasurer books to. No contract keeps a sum of their accounts."""

    INVESTMENTS: Final = 1410
    EQUIPMENT: Final = 1510
    OTHER_CLAIMS: Final = 1610
    TAX: Final = 2090
    PAYABLES: Final = 2110
    BORROWINGS: Final = 2120
    SUSPENSE: Final = 2190
    RESERVES: Final = 3020
    SURPLUS: Final = 3050
    INTEREST_INCOME: Final = 4010
    FEES: Final = 4020
    PENALTIES: Final = 4030
    RECOVERIES: Final = 4040
    OTHER_INCOME: Final = 4090
    INTEREST_COST: Final = 5010
    EXPENSES: Final = 5020
    PROVISIONS: Final = 5030


GENERAL_CLASSES: Final = tuple(GeneralClass.words())
_OWNER: Final = compute_contract_address("ledger")
_OWNERS: Final[dict[int, Address]] = {
    SURPLUS: ADDRESS_OF,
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
