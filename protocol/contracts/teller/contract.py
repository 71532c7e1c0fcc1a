"""The contract teller: its tables, methods, events and errors."""

from dataclasses import replace
from typing import Final

from protocol.contracts.member_claims import DEBTORS
from protocol.contracts.teller import claims, debits, deposits, paper, reversals
from protocol.contracts.teller.errors import ReceiptError, TellerError
from protocol.contracts.teller.records import DEBITS, ID, PAPER_RECEIPTS, REVERSALS, SPLITS
from protocol.vm.contract import Contract
from protocol.vm.events import event_types

CONTRACT: Final = Contract(
    ID,
    "teller",
    layer=4,
    version=1,
    doc="Cash deposits that are split between loans, savings, shares and the current account, and their "
    "reversal. What a member owes for a reversal is held in the current account, and collected every night.",
    tables=(SPLITS, REVERSALS, DEBTORS),
    methods=(deposits.deposit, deposits.confirm, reversals.reverse, claims.write_off, claims.collect_claim),
    events=event_types(deposits.Allocated, reversals.Reversed, claims.WrittenOff),
    errors=TellerError.types(),
)

VERSION_2: Final = replace(
    CONTRACT,
    version=2,
    oldest_pin=1,
    tables=(*CONTRACT.tables, DEBITS, PAPER_RECEIPTS),
    methods=(
        *CONTRACT.methods,
        debits.issue_receipt,
        paper.enter_paper_deposit,
        paper.enter_paper_withdrawal,
    ),
    events=(*CONTRACT.events, *event_types(paper.PaperReceiptEntered, debits.DebitReceiptIssued)),
    errors=(*CONTRACT.errors, *ReceiptError.types()),
)
