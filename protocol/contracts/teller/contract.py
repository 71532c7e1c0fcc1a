"""The contract teller: its tables, methods, events and errors."""

from typing import Final

from protocol.contracts.teller import deposits, reversals
from protocol.contracts.teller.errors import TellerError
from protocol.contracts.teller.records import DEBTORS, ID, REVERSALS, SPLITS
from protocol.vm.contract import Contract
from protocol.vm.events import event_types

CONTRACT: Final = Contract(
    ID,
    "teller",
    layer=4,
    version=1,
    doc="Cash deposits that are split between loans, savings, shares and the current account, and their "
    "reversal.",
    tables=(SPLITS, REVERSALS, DEBTORS),
    methods=(deposits.deposit, deposits.confirm, reversals.reverse, reversals.write_off),
    events=event_types(deposits.Allocated, reversals.Reversed, reversals.WrittenOff),
    errors=TellerError.types(),
)
