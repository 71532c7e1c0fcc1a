"""The contract settlement: its tables, methods, queries, events and errors."""

from typing import Final

from protocol.contracts.settlement import exits, nominees, plan
from protocol.contracts.settlement.errors import SettlementError
from protocol.contracts.settlement.records import HELD, ID, NOMINATIONS, SETTLED
from protocol.vm.contract import Contract
from protocol.vm.events import event_types

CONTRACT: Final = Contract(
    ID,
    "settlement",
    layer=4,
    version=1,
    doc="The settlement of a member who leaves, and the payment of an estate to the member's nominees.",
    tables=(SETTLED, NOMINATIONS, HELD),
    methods=(exits.settle, nominees.nominate, nominees.settle_estate, nominees.pay_nominee),
    queries=(plan.query_plan, nominees.query_nomination, nominees.query_held),
    events=event_types(
        exits.MemberSettled, nominees.Nominated, nominees.NomineePaid, nominees.HeldForNominee
    ),
    errors=SettlementError.types(),
)
