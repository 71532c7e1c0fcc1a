"""The cashiers and the limits of their tills.

The table belongs to `assets`. It is declared here because `auth` gives cashiers more free gas.
"""

from typing import Annotated, Final, TypeAlias

from protocol.types import Address, ContractId
from protocol.vm.keys import data_key, uint_key
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import Amount, Uint32
from protocol.vm.view import View

ASSETS_ID: Final = ContractId(16)

FloatLimit: TypeAlias = Annotated[Amount, "most cash a cashier may hold; 0: no cashier any more"]
DailyLimit: TypeAlias = Annotated[Amount, "most cash in on one calendar day"]
FourEyesLimit: TypeAlias = Annotated[Amount, "above it a second cashier confirms"]


class Cashier(Record):
    """Who may take and give cash."""

    float_limit: FloatLimit
    daily_limit: DailyLimit
    four_eyes_limit: FourEyesLimit
    day: Uint32 = 0
    cashed_in: Annotated[Amount, "on that day"] = 0


CASHIERS: Final = Table(ASSETS_ID, 3, "cashier", (data_key("cashier", 20), uint_key("asset", 32)), Cashier)


def is_cashier(view: View, address: Address) -> bool:
    """Return whether an account has a till in any asset, without counting gas."""
    return any(CASHIERS.read(row).float_limit for _, row in view.scan(CASHIERS.key(address)))
