"""The contract shares: its tables, methods, queries, events and errors."""

from dataclasses import replace
from typing import Final

from protocol.contracts import deferrals
from protocol.contracts.shares import methods, queries, queue, reversals, take_over, transfers
from protocol.contracts.shares.errors import SharesError, TransferError
from protocol.contracts.shares.records import (
    CLASSES,
    COUNTER,
    HELD_AT,
    HOLDINGS,
    ID,
    ISSUED_AT,
    PLEDGES,
    QUEUE_JOBS,
    REQUESTS,
    YEARS,
)
from protocol.vm.contract import Contract
from protocol.vm.events import event_types

CONTRACT: Final = Contract(
    ID,
    "shares",
    layer=2,
    version=1,
    doc="Share capital: classes, holdings, instalments, pledges and redemption.",
    tables=(CLASSES, HOLDINGS, REQUESTS, PLEDGES, YEARS, COUNTER, HELD_AT, ISSUED_AT, QUEUE_JOBS),
    methods=(
        methods.create_class,
        methods.set_terms,
        methods.buy,
        methods.pay_instalment,
        methods.return_instalment,
        methods.pledge,
        methods.release_pledge,
        queue.request,
        queue.cancel_request,
        queue.redeem,
        queue.refund,
        queue.claim,
        queue.redeem_daily,
        queue.redeem_all,
    ),
    queries=(
        queries.query_class,
        queries.query_classes,
        queries.query_price,
        queries.query_holdings,
        queries.query_requests,
        queries.query_position,
        queries.query_pledges,
        queries.query_exit_plan,
        queries.query_year,
    ),
    events=event_types(
        methods.ClassCreated,
        methods.Bought,
        methods.Instalment,
        methods.Pledged,
        queue.RedemptionRequested,
        queue.Redeemed,
    ),
    errors=SharesError.types(),
)

VERSION_2: Final = replace(
    CONTRACT,
    version=2,
    oldest_pin=1,
    methods=(*CONTRACT.methods, take_over.take_over),
)

VERSION_3: Final = replace(
    VERSION_2,
    version=3,
    tables=(*VERSION_2.tables, deferrals.REDEMPTION.table, transfers.TRANSFERS),
    methods=(
        *VERSION_2.methods,
        transfers.request_transfer,
        transfers.cancel_transfer,
        transfers.approve_transfer,
        transfers.decline_transfer,
    ),
    queries=(*VERSION_2.queries, transfers.query_transfers, transfers.query_pending_transfers),
    events=(
        *VERSION_2.events,
        *event_types(transfers.TransferRequested, transfers.Transferred, transfers.TransferDropped),
    ),
    errors=(*VERSION_2.errors, *TransferError.types()),
)

VERSION_4: Final = replace(
    VERSION_3,
    version=4,
    methods=(*VERSION_3.methods, queue.redeem_rest),
    events=(*VERSION_3.events, reversals.PurchaseReversed.TYPE),
)
