"""The contract charges: its tables, methods, queries, events and errors."""

from typing import Final

from protocol.contracts import deferrals
from protocol.contracts.charges import daily_job, decisions, queries, waivers
from protocol.contracts.charging import actions, owed
from protocol.contracts.charging.errors import ChargesError
from protocol.contracts.charging.records import CHARGES, ID, IN_FORCE
from protocol.vm.contract import Contract
from protocol.vm.events import event_types

CONTRACT: Final = Contract(
    ID,
    "charges",
    layer=4,
    version=1,
    doc="Charges for accounts and for actions, their tax, and the periodic charges that members owe.",
    tables=(
        CHARGES,
        IN_FORCE,
        actions.RESERVED,
        owed.UNPAID,
        decisions.COUNTER,
        daily_job.ROUNDS,
        daily_job.DEBTORS,
        daily_job.COLLECTION,
        deferrals.CHARGE.table,
    ),
    methods=(
        decisions.create_charge,
        decisions.set_price,
        decisions.end_charge,
        waivers.waive,
        daily_job.run_day,
    ),
    queries=(queries.query_charge, queries.query_in_force, queries.query_quote, queries.query_owed),
    events=event_types(
        actions.Charged, decisions.PriceSet, decisions.Ended, daily_job.FellDue, waivers.Waived
    ),
    errors=ChargesError.types(),
)
