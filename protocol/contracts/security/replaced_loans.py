"""Which loans a top-up replaces.

The table belongs to `lending` (version 3). It is declared here because a guarantor of a top-up may promise
the savings that the replaced loans lock. Reading it counts no gas, so earlier versions cost what they did.
"""

from typing import Annotated, Final, TypeAlias

from protocol.contracts.ledger.liens import LENDING_ID
from protocol.vm.keys import uint_key
from protocol.vm.kinds import Integer
from protocol.vm.records import AtMost, Record
from protocol.vm.tables import Table
from protocol.vm.view import View

REPLACED_MAX: Final = 4
"""Loans that one top-up replaces."""

Replaced: TypeAlias = Annotated[
    tuple[Annotated[int, Integer("loan", 1, (1 << 32) - 1)], ...], AtMost(REPLACED_MAX, low=1)
]


class TopUp(Record):
    """The loans that an application pays off when it is accepted."""

    replaces: Replaced


TOP_UPS: Final = Table(LENDING_ID, 43, "top_up", (uint_key("loan", 32),), TopUp)


def list_replaced(view: View, loan: int) -> tuple[int, ...]:
    """List the loans that a loan replaces; none for an ordinary one."""
    row = TOP_UPS.peek(view, TOP_UPS.key(loan)) if loan < 1 << 32 else None
    return () if row is None else row.replaces
