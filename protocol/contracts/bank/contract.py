"""The contract bank: its tables, methods, queries, events and errors."""

from dataclasses import replace
from typing import Final

from protocol.contracts.bank import (
    accounts,
    assignments,
    connector_payouts,
    connector_records,
    connectors,
    corrections,
    events,
    own_rows,
    payees,
    payout_batches,
    payout_records,
    payout_requests,
    queries,
    reconciled_days,
    records,
    statements,
    tokens,
    unreconciled,
)
from protocol.contracts.bank.errors import BankControlError, BankError
from protocol.contracts.bank.payout_errors import PayoutError
from protocol.contracts.bank.payroll import parts as payroll
from protocol.contracts.bank_links import LINKS
from protocol.vm.contract import Contract
from protocol.vm.events import event_types

_METHODS: Final = (
    accounts.link_account,
    accounts.change_account,
    statements.import_statement,
    statements.post,
    assignments.assign,
    assignments.reopen,
    payout_requests.add_destination,
    payout_requests.remove_destination,
    payout_requests.request_payout,
    payout_requests.cancel_payout,
    payout_requests.expire_payout,
    payout_batches.make_payout_batch,
    payout_batches.approve_payout_batch,
    payout_batches.send_payout_batch,
    payout_batches.fail_payout,
    connectors.appoint_connector,
    connectors.revoke_connector,
    connectors.post_confirmed,
    connector_payouts.report_payout,
    connectors.release_entry,
    *payroll.METHODS,
    tokens.link_token_account,
    tokens.add_sender,
    tokens.remove_sender,
    tokens.confirm_balance,
)

CONTRACT: Final = Contract(
    records.ID,
    "bank",
    layer=5,
    version=1,
    doc="Money that arrives and leaves through banks and mobile-money accounts. Two officers approve a "
    "statement, each of its entries is posted once, and members see whether the books agree with the bank.",
    tables=(
        LINKS,
        records.COUNTER,
        records.ITEMS,
        records.ACCOUNTS,
        records.ENTRIES,
        records.MOVES,
        records.BATCHES,
        records.STATEMENTS,
        records.RECONCILIATIONS,
        records.PAST_RECONCILIATIONS,
        payout_records.DESTINATIONS,
        payout_records.PAYOUTS,
        payout_records.PAYOUT_BATCHES,
        payout_records.PAYOUT_COUNTER,
        connector_records.CONNECTORS,
        connector_records.HELD_ENTRIES,
        connector_records.SENT_PAYOUTS,
        *payroll.TABLES,
        tokens.TOKENS,
        tokens.SENDERS,
    ),
    methods=tuple(sorted(_METHODS, key=lambda one: one.id)),
    queries=(
        queries.query_accounts,
        queries.query_books,
        queries.query_days,
        queries.query_entry,
        queries.query_entries,
        queries.query_item,
        queries.query_entry_items,
        queries.query_member_items,
        queries.query_open_items,
        queries.query_batch,
        queries.query_reconciliation,
        queries.query_reconciliations,
        payout_requests.query_destinations,
        payout_requests.query_payouts,
        payout_requests.query_payout,
        payout_batches.query_payout_batch,
        *payroll.QUERIES,
    ),
    events=(
        *event_types(events.AccountSet, events.StatementApproved, events.Reconciled),
        *event_types(events.Received, events.TakenBack, events.Assigned, events.Reopened),
        *event_types(payout_records.DestinationAdded, payout_records.DestinationRemoved),
        *event_types(payout_records.PayoutChanged, payout_records.PayoutBatchChanged),
        *event_types(connector_records.ConnectorAppointed, connector_records.ConnectorRevoked),
        *event_types(connector_records.EntryHeld),
    ),
    errors=(
        *BankError.types(),
        *PayoutError.types(),
        *connector_records.ConnectorError.types(),
        *payroll.ERRORS,
        *tokens.TokenError.types(),
    ),
    service=reconciled_days.SERVICE,
)

VERSION_2: Final = replace(
    CONTRACT,
    version=2,
    oldest_pin=1,
    tables=(
        *CONTRACT.tables,
        own_rows.OWN_ROWS,
        reconciled_days.OPEN_DAYS,
        unreconciled.UNRECONCILED,
        payees.PAYEES,
        tokens.CHECKED_BALANCES,
    ),
    methods=(
        *CONTRACT.methods,
        payees.approve_payee,
        tokens.reconcile_token_account,
        corrections.withdraw_entry,
        corrections.move_entry,
    ),
    errors=(*CONTRACT.errors, *BankControlError.types()),
)
