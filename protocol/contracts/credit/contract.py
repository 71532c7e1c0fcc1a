"""The contract credit: its tables, methods, queries, events and errors."""

from typing import Final

from protocol.contracts.credit import events, methods, queries
from protocol.contracts.credit.errors import CreditError
from protocol.contracts.credit.records import (
    ATTESTED,
    COUNTER,
    DISPUTES,
    DISPUTES_OPEN,
    ID,
    LOANS,
    MARKS,
    RELIEF,
    STOOD,
    TABLE,
)
from protocol.vm.contract import Contract
from protocol.vm.events import event_types

CONTRACT: Final = Contract(
    ID,
    "credit",
    layer=3,
    version=1,
    doc="Credit scores computed from a member's own record, with their reasons.",
    tables=(MARKS, LOANS, STOOD, ATTESTED, DISPUTES, DISPUTES_OPEN, RELIEF, COUNTER, TABLE),
    methods=(methods.set_table, methods.attest, methods.dispute, methods.answer),
    queries=(
        queries.query_score,
        queries.query_explain,
        queries.query_offer,
        queries.query_bands,
        queries.query_dispute,
    ),
    events=event_types(events.Attested, events.Disputed, events.Answered),
    errors=CreditError.types(),
)
