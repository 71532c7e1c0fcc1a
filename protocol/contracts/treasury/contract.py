"""The contract treasury: its tables, methods, queries, events and errors."""

from dataclasses import replace
from typing import Final

from protocol.contracts.treasury import (
    account_names,
    bookings,
    closing,
    cut_off,
    funds,
    paid_charges,
    queries,
    spending,
    take_over,
    value_dates,
    years,
)
from protocol.contracts.treasury.errors import BookkeepingError, CashEntryError, CutOffError, TreasuryError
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
    errors=TreasuryError.types(
        without=tuple([error for error in TreasuryError if error >= TreasuryError.UNKNOWN_BOOKING])
    ),
)

VERSION_2: Final = replace(
    CONTRACT,
    version=2,
    oldest_pin=1,
    tables=(
        *CONTRACT.tables,
        bookings.BOOKINGS,
        bookings.BOOKING_COUNTER,
        years.CALENDAR,
        years.LATE,
        years.RELEASED,
        years.CLOSED_BY_MONTHS,
        years.LATE_DAYS,
    ),
    methods=(
        *[closing.close_year if one is funds.close_year else one for one in CONTRACT.methods],
        take_over.take_over_account,
        take_over.take_over_fund,
        take_over.take_over_line,
        bookings.book,
        bookings.approve_booking,
        bookings.reject_booking,
        bookings.post_booking,
        closing.set_year_month,
    ),
    queries=(
        *CONTRACT.queries,
        bookings.query_booking,
        bookings.query_bookings,
        closing.query_years,
        closing.query_year,
    ),
    events=(*CONTRACT.events, bookings.BookingTurned.TYPE),
    errors=TreasuryError.types(),
)

VERSION_3: Final = replace(
    VERSION_2,
    version=3,
    events=(*VERSION_2.events, bookings.BookingLapsed.TYPE),
    errors=(*VERSION_2.errors, *CashEntryError.types()),
)

VERSION_4: Final = replace(
    VERSION_3,
    version=4,
    methods=(
        *VERSION_3.methods,
        account_names.name_account,
        account_names.take_over_name,
        bookings.book_dated,
    ),
    queries=(*VERSION_3.queries, account_names.query_account_names, bookings.query_voucher_day),
    errors=(*VERSION_3.errors, *CutOffError.types(), *BookkeepingError.types()),
    tables=(
        *VERSION_3.tables,
        cut_off.CUT_OFF,
        account_names.ACCOUNT_NAMES,
        bookings.VOUCHER_DAYS,
        value_dates.MOVED_DATES,
        value_dates.MOVED_DATE_COUNTER,
        value_dates.DATED_ROWS,
        value_dates.DATED_ITEMS,
        paid_charges.PAID_CHARGES,
        paid_charges.PAID_CHARGES_COUNTER,
        value_dates.REPAID_CLAIMS,
    ),
    events=(*VERSION_3.events, value_dates.DateMoved.TYPE),
)
