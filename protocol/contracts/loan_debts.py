"""What members owe on loans beyond their schedules. The tables belong to `lending`; `shares` reads them."""

from typing import Annotated, Final

from protocol.contracts.ledger.liens import LENDING_ID
from protocol.vm.keys import uint_key
from protocol.vm.kinds import Integer
from protocol.vm.records import Record
from protocol.vm.tables import Index, Table
from protocol.vm.values import Amount, AssetId, Uint32
from protocol.vm.view import View


class Debt(Record):
    """Loans that are in arrears, were charged off, or for which guarantors are still owed money."""

    product: Annotated[int, Integer("loan product", 1, (1 << 16) - 1)]
    asset: AssetId
    amount: Annotated[Amount, "due, or owed to the co-op and the guarantors, when the loan was last updated"]
    is_charged_off: bool


class Recourse(Record):
    """Running and closed loans whose borrowers owe guarantors what these have paid."""

    since: Annotated[Uint32, "the day on which the debt arose"]
    is_closed: bool


CLAIMS_BY_PRODUCT: Final = Index(
    54,
    "claims_by_product",
    (uint_key("product", 16),),
    lambda _, debt: (debt.product,) if debt.is_charged_off else None,
)
DEBTS: Final = Table(
    LENDING_ID, 53, "debt", (uint_key("member", 32), uint_key("loan", 32)), Debt, (CLAIMS_BY_PRODUCT,)
)
RECOURSE: Final = Table(LENDING_ID, 95, "recourse", (uint_key("product", 16), uint_key("loan", 32)), Recourse)


def count_ended_debts(view: View, member: int) -> int:
    """Count a member's loans that no longer run and are still owed, to the co-op or to guarantors."""
    count = 0
    for key, debt in DEBTS.scan(view, member):
        recourse = RECOURSE.get(view, RECOURSE.key(debt.product, DEBTS.parts(key)[1]))
        count += debt.is_charged_off or (recourse is not None and recourse.is_closed)
    return count
