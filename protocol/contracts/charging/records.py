"""Records of charges: their terms and prices, the list of those in force, and what one of them comes to."""

from typing import Annotated, Final, TypeAlias

from protocol.contracts.charging.errors import ChargesError
from protocol.contracts.ledger.accounts import AccountKey
from protocol.contracts.ledger.chart import Chart
from protocol.elections.decision import WHOLE_BP
from protocol.money import Rounding, mul_div
from protocol.types import ContractId
from protocol.vm.keys import uint_key
from protocol.vm.kinds import Choice, Integer, Text
from protocol.vm.records import AtMost, Inline, Record
from protocol.vm.tables import Table
from protocol.vm.values import Amount, AssetId, Time, Uint32
from protocol.vm.view import View

ID: Final = ContractId(26)

CHARGES_MAX: Final = 32
"""Charges in force at one time."""
CHARGE_BANDS_MAX: Final = 16
CHARGE_PRODUCTS_MAX: Final = 8
WHOLE_PPM: Final = 1_000_000


class Occasion(Choice):
    """When a charge is taken."""

    MONTH: Final = 1
    YEAR: Final = 2
    CASH_OUT: Final = 3
    PAY_OUT: Final = 4
    DISBURSEMENT: Final = 5
    EXIT: Final = 6


MONTHS_OF: Final[dict[int, int]] = {Occasion.MONTH: 1, Occasion.YEAR: 12}
"""The length of a period, for the occasions of periodic charges."""


class Destination(Choice):
    """The account class that a charge is credited to."""

    INCOME: Final = Chart.FEE_INCOME
    PAYABLES: Final = Chart.PAYABLES
    FUND: Final = Chart.FUNDS


ChargeId: TypeAlias = Annotated[int, Integer("charge", 1, (1 << 32) - 1)]
On: TypeAlias = Annotated[int, Integer("occasion", Occasion.MONTH, Occasion.EXIT), Occasion]
Name: TypeAlias = Annotated[str, Text("name", 64)]
Bands: TypeAlias = Annotated[tuple[Amount, ...], AtMost(CHARGE_BANDS_MAX)]


class Price(Record):
    """How much a charge is: a flat amount, a rate or bands, with a tax on top."""

    amount: Annotated[Amount, "flat; 0: by rate or by bands"] = 0
    rate_ppm: Annotated[int, Integer("ppm", 0, WHOLE_PPM), "of the amount of the action, or the balance"] = 0
    minimum: Annotated[Amount, "of a charge by rate"] = 0
    maximum: Annotated[Amount, "of a charge by rate; 0: none"] = 0
    bands: Annotated[Bands, "the charge in each band"] = ()
    floors: Annotated[Bands, "where each band begins; the first at 0"] = ()
    tax_bp: Annotated[int, Integer("basis points", 0, WHOLE_BP), "of the charge, on top of it"] = 0

    def compute(self, base: int) -> tuple[int, int]:
        """Compute the charge on an amount or a balance, and its tax. Both round half to even."""
        amount = self.amount
        if self.rate_ppm:
            amount = max(mul_div(base, self.rate_ppm, WHOLE_PPM, Rounding.HALF_EVEN), self.minimum)
            amount = min(amount, self.maximum or amount)
        for floor, in_band in zip(self.floors, self.bands, strict=True):
            if base >= floor:
                amount = in_band
        return amount, mul_div(amount, self.tax_bp, WHOLE_BP, Rounding.HALF_EVEN)


class Charge(Record):
    """The terms of a charge. Only its price can change."""

    name: Name
    asset: AssetId
    on: On
    price: Inline[Price]
    to: Annotated[int, Integer("destination", Destination.PAYABLES, Destination.INCOME), Destination]
    fund: Annotated[int, Integer("fund", 0, (1 << 32) - 1), "0: the destination is not a fund"]
    # By name, because a loan product that is changed gets a new number.
    products: Annotated[
        tuple[Name, ...],
        AtMost(CHARGE_PRODUCTS_MAX),
        "loan products at disbursement, savings products if periodic; none: every loan or member",
    ]

    def is_for(self, product: str) -> bool:
        """Return whether it applies to the product of a name."""
        return not self.products or product in self.products


class StoredCharge(Record):
    """Charges, including those that have ended."""

    terms: Inline[Charge]
    decided: Annotated[Time, "when its price was decided"]
    price_from: Annotated[Uint32, "first day of that price"]
    earlier: Annotated[Price, "the price before that day"]
    account: Annotated[AccountKey, "credited with the charge"]
    tax_account: Annotated[AccountKey, "credited with the tax"]

    def get_price(self, day: int) -> Price:
        """Return the price on a day."""
        return self.terms.price if day >= self.price_from else self.earlier


class Listed(Record):
    """A charge in force, with what is needed to pass over it unread."""

    charge: ChargeId
    asset: AssetId
    on: On


class InForce(Record):
    """The charges in force, oldest first."""

    charges: Annotated[tuple[Listed, ...], AtMost(CHARGES_MAX)]


class Item(Record):
    """What one charge comes to."""

    charge: ChargeId
    amount: Amount
    tax: Amount


Items: TypeAlias = Annotated[tuple[Item, ...], AtMost(CHARGES_MAX)]

CHARGES: Final = Table(ID, 1, "charge", (uint_key("charge", 32),), StoredCharge)
IN_FORCE: Final = Table(ID, 2, "in_force", (), InForce)


def get_charge(view: View, number: int) -> StoredCharge:
    """Return a charge, which may have ended.

    Raises:
        CallFailed: NO_CHARGE.
    """
    return CHARGES.need(view, CHARGES.key(number), ChargesError.NO_CHARGE, "charges.charge", number)


def list_in_force(view: View) -> tuple[Listed, ...]:
    """List the charges in force, without counting gas."""
    row = IN_FORCE.peek(view, IN_FORCE.prefix)
    return () if row is None else row.charges


def sum_items(items: tuple[Item, ...]) -> int:
    """Return what a member pays for some charges, tax included."""
    return sum([item.amount + item.tax for item in items])
