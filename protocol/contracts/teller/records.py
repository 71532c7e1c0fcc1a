"""Records of teller: where deposits are to go and have gone, and why some were reversed."""

from typing import Annotated, Final, TypeAlias

from protocol.contracts.allocation import Moves, Parts
from protocol.contracts.assets.receipts import RECEIPT_KEY
from protocol.types import Address, ContractId
from protocol.vm.keys import data_key, uint_key
from protocol.vm.kinds import Text
from protocol.vm.records import Record
from protocol.vm.tables import Index, Table
from protocol.vm.values import Amount, Uint32, Uint48

ID: Final = ContractId(34)

REVERSAL_DAYS_MAX: Final = 7
"""Days after it was credited on which a deposit can still be reversed."""
REASON_BYTES_MAX: Final = 128

Reason: TypeAlias = Annotated[str, Text("reason", REASON_BYTES_MAX)]


class Split(Record):
    """Where the cash of a receipt was to go and went. Without a record, it is in the current account."""

    parts: Parts
    moves: Annotated[Moves, "none while the cash is pending"]


class Reversal(Record):
    """Deposits that were reversed."""

    by: Annotated[Address, "the officer who asked for it"]
    reason: Reason
    owed: Annotated[Amount, "what the member had spent of it, and has owed since"]


class Debtor(Record):
    """Members whom a reversal has left with a claim. The amount is that of their account in class 1630."""

    job: Annotated[Uint48, "that collects it every night"]
    since: Annotated[Uint32, "the day on which the claim arose"]


SPLITS: Final = Table(ID, 1, "split", RECEIPT_KEY, Split)
REVERSALS: Final = Table(ID, 2, "reversal", RECEIPT_KEY, Reversal)
DEBTORS_BY_AGE: Final = Index(
    4, "debtor_by_age", (uint_key("asset", 32), uint_key("since", 32)), lambda key, row: (key[0], row.since)
)
DEBTORS: Final = Table(
    ID, 3, "debtor", (uint_key("asset", 32), data_key("member", 20)), Debtor, (DEBTORS_BY_AGE,)
)
