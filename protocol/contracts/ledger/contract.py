"""The contract ledger: its tables, methods, queries, events and invariants."""

from typing import Final

from protocol.contracts.ledger import holds, methods, queries
from protocol.contracts.ledger.accounts import ACCOUNT, COUNTER, HOLDS, ID, TOTAL, TURNS
from protocol.contracts.ledger.invariants import INVARIANTS
from protocol.contracts.ledger.months import BOOK, CLOSINGS
from protocol.vm.contract import Contract
from protocol.vm.events import event_types

CONTRACT: Final = Contract(
    ID,
    "ledger",
    layer=0,
    version=1,
    doc="Double entry: accounts, legs, holds, totals and statements.",
    tables=(ACCOUNT, TOTAL, HOLDS, COUNTER, TURNS, BOOK, CLOSINGS),
    methods=(
        methods.open_,
        methods.leg,
        methods.hold,
        holds.capture,
        holds.release,
        methods.freeze,
        methods.unfreeze,
        methods.close,
    ),
    queries=(
        queries.query_account,
        queries.query_accounts,
        queries.query_totals,
        queries.query_period,
        queries.query_hold,
        queries.query_statement,
    ),
    events=event_types(holds.Held, holds.Resolved, methods.FlagsSet),
    invariants=INVARIANTS,
)
