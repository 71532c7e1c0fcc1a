"""The contract savings: its tables, methods, queries, events and errors."""

from dataclasses import replace
from typing import Final

from protocol.contracts import deferrals
from protocol.contracts.savings import deposits, exits, history, interest, methods, queries, take_over
from protocol.contracts.savings.errors import DepositsError, SavingsError
from protocol.contracts.savings.records import (
    ACCOUNTS,
    CLOSED,
    COUNTER,
    DEPOSIT_MONTHS,
    EXITS,
    FIXED_RATES,
    FIXED_SUMS,
    FREE_USED,
    ID,
    MATURING,
    OWN_RATES,
    PRODUCTS,
    PRODUCTS_3,
    QUEUES,
    RAISED_EXITS,
    RATE_HISTORY,
    TOTALS,
)
from protocol.vm.contract import Contract
from protocol.vm.events import event_types

CONTRACT: Final = Contract(
    ID,
    "savings",
    layer=3,
    version=1,
    doc="Savings accounts, notice and term deposits, their interest, and the exit queue.",
    tables=(PRODUCTS, RATE_HISTORY, TOTALS, ACCOUNTS, EXITS, FREE_USED, COUNTER, DEPOSIT_MONTHS),
    methods=(
        methods.create_product,
        methods.set_rates,
        methods.open_,
        methods.deposit,
        methods.withdraw,
        methods.give_notice,
        methods.end_term,
        methods.close,
        methods.queue_exit,
        methods.run_day,
        methods.credit_some,
    ),
    queries=(
        queries.query_product,
        queries.query_products,
        queries.query_rates,
        queries.query_account,
        queries.query_accounts,
        queries.query_total,
        queries.query_liquidity,
    ),
    events=event_types(methods.ProductMade, methods.Opened, methods.Moved, interest.Credited, exits.Waits),
    errors=SavingsError.types(),
)

VERSION_2: Final = replace(
    CONTRACT,
    version=2,
    oldest_pin=1,
    tables=(*CONTRACT.tables, FIXED_RATES, FIXED_SUMS, MATURING, OWN_RATES, CLOSED),
    methods=(*CONTRACT.methods, take_over.take_over),
)

VERSION_3: Final = replace(
    VERSION_2,
    version=3,
    # The first table, method and two queries are those of products, which have one more kind.
    tables=(PRODUCTS_3, *VERSION_2.tables[1:], deferrals.INTEREST.table, deferrals.WITHDRAWAL.table),
    methods=(deposits.create_product, *VERSION_2.methods[1:], methods.credit_deferred),
    queries=(deposits.query_product, deposits.query_products, *VERSION_2.queries[2:]),
    errors=(*VERSION_2.errors, *DepositsError.types()),
)

VERSION_4: Final = replace(
    VERSION_3,
    version=4,
    tables=(*VERSION_3.tables, history.DAYS, history.YEAR_FRACTIONS, QUEUES, RAISED_EXITS),
    methods=(*VERSION_3.methods, exits.pay_queue),
)
