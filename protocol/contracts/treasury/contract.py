"""The contract treasury: its tables, methods, queries, events and errors."""

from typing import Final

from protocol.contracts.treasury import funds, queries, spending
from protocol.contracts.treasury.errors import TreasuryError
from protocol.contracts.treasury.records import COUNTER, FUNDS, ID, LINES, PAYMENTS, STREAMS, TIERS, YEARS
from protocol.vm.contract import Contract
from protocol.vm.events import event_types

CONTRACT: Final = Contract(
    ID,
    "treasury",
    layer=2,
    version=1,
    doc="Funds, budgets, approved payments, streams and the books of a year.",
    tables=(FUNDS, LINES, PAYMENTS, STREAMS, TIERS, YEARS, COUNTER),
    methods=(
        funds.create_fund,
        funds.appropriate,
        funds.contribute,
        funds.transfer,
        funds.allot,
        funds.change_line,
        funds.set_tiers,
        spending.request,
        spending.approve,
        spending.reject,
        spending.pay,
        spending.open_stream,
        spending.claim_stream,
        spending.stop_stream,
        funds.close_year,
        spending.pay_due,
        funds.lapse,
    ),
    queries=(
        queries.query_fund,
        queries.query_funds,
        queries.query_line,
        queries.query_budget,
        queries.query_payment,
        queries.query_waiting,
        queries.query_stream,
        queries.query_streams,
        queries.query_tiers,
        queries.query_closed_year,
        queries.query_report,
        queries.query_cash_flow,
        queries.query_actuals,
    ),
    events=event_types(
        funds.FundCreated,
        funds.Funded,
        funds.Allotted,
        funds.YearClosed,
        spending.Requested,
        spending.Decided,
        spending.Streamed,
    ),
    errors=TreasuryError.types(),
)
