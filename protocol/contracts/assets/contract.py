"""The contract assets: its tables, methods, queries, events and errors."""

from dataclasses import replace
from typing import Final

from protocol.contracts.assets import (
    cash,
    custody,
    deposits,
    escrow,
    freezes,
    issue,
    payments,
    queries,
    take_over,
    till_work,
)
from protocol.contracts.assets.bank_accounts import BANK_DAYS
from protocol.contracts.assets.errors import AssetsError, CustodyError, DepositError, ListError, TillError
from protocol.contracts.assets.pay_list import LISTS, ListPaid, pay_list
from protocol.contracts.assets.receipts import RECEIPT_COUNTERS, RECEIPTS
from protocol.contracts.assets.records import (
    ASSETS,
    CASH_REFS,
    CASHIERS,
    COUNTER,
    CUSTODIANS,
    ESCROWS,
    FROZEN,
    ID,
)
from protocol.vm.contract import Contract
from protocol.vm.events import event_types

CONTRACT: Final = Contract(
    ID,
    "assets",
    layer=1,
    version=1,
    doc="Assets, cashiers, custody, payments and escrow.",
    tables=(ASSETS, CASHIERS, CASH_REFS, COUNTER, CUSTODIANS, ESCROWS, FROZEN),
    methods=(
        issue.create,
        issue.set_status,
        issue.set_cashier,
        cash.cash_in,
        cash.cash_out,
        cash.confirm_cash,
        payments.transfer,
        payments.transfer_many,
        custody.set_custodian,
        custody.settle,
        custody.draw,
        custody.attest,
        custody.confirm_attestation,
        escrow.escrow,
        escrow.release_escrow,
        escrow.refund_escrow,
        freezes.freeze,
        freezes.lift_freeze,
    ),
    queries=(
        queries.query_asset,
        queries.query_by_symbol,
        queries.query_assets,
        queries.query_balance,
        queries.query_balances,
        queries.query_statement,
        queries.query_cashier,
        queries.query_custodians,
        queries.query_escrow,
        queries.query_freeze,
    ),
    events=event_types(
        issue.Created,
        issue.CashierSet,
        cash.CashedIn,
        cash.CashedOut,
        cash.CashWaits,
        payments.Transferred,
        custody.Settled,
        custody.Drawn,
        custody.ReserveShort,
        custody.Attested,
        escrow.EscrowOpened,
        escrow.EscrowEnded,
        freezes.Frozen,
    ),
    errors=AssetsError.types(),
)

VERSION_2: Final = replace(
    CONTRACT,
    version=2,
    oldest_pin=1,
    methods=(*CONTRACT.methods, take_over.take_over_cash, take_over.take_over_balance),
)

_REPLACED: Final = {method.id: method for method in (deposits.cash_in, deposits.confirm_cash)}

VERSION_3: Final = replace(
    VERSION_2,
    version=3,
    tables=(
        *VERSION_2.tables,
        RECEIPTS,
        RECEIPT_COUNTERS,
        till_work.COUNTS,
        LISTS,
        BANK_DAYS,
        custody.COMPARED,
    ),
    methods=(
        *[_REPLACED.get(method.id, method) for method in VERSION_2.methods],
        cash.cash_out_with_charges,
        pay_list,
        deposits.refund_cash,
        till_work.count_cash,
        till_work.hand_over,
        till_work.cancel_cash,
    ),
    events=(
        *VERSION_2.events,
        *event_types(ListPaid),
        *event_types(deposits.ReceiptIssued, deposits.SlipUsedElsewhere, deposits.CashRefunded),
        *event_types(till_work.CashCounted, till_work.CashHandedOver, till_work.WithdrawalCancelled),
    ),
    errors=(
        *VERSION_2.errors,
        *DepositError.types(),
        *TillError.types(),
        *ListError.types(),
        *CustodyError.types(),
    ),
)
