"""The contract bank: its tables, methods, queries, events and errors."""

from typing import Final

from protocol.contracts.bank import accounts, assignments, events, queries, records, statements
from protocol.contracts.bank.errors import BankError
from protocol.contracts.bank_links import LINKS
from protocol.vm.contract import Contract
from protocol.vm.events import event_types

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
    ),
    methods=(
        accounts.link_account,
        accounts.change_account,
        statements.import_statement,
        statements.post,
        assignments.assign,
        assignments.reopen,
    ),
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
    ),
    events=(
        *event_types(events.AccountSet, events.StatementApproved, events.Reconciled),
        *event_types(events.Received, events.TakenBack, events.Assigned, events.Reopened),
    ),
    errors=(*BankError.types(),),
)
