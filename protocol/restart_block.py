"""What the first block after a restart does to the state, whichever versions of the contracts run.

The blocks that a restart gave up may have handed out numbers that people still hold, such as a member number
in a payment reference. Each such counter skips the numbers that the board ratified, so a lost number names
nothing ever again. A scheduled change of validators is dropped, since it may name keys that are lost.

*Source*: docs/internals/restarts.md#numbers.
"""

from typing import Any, Final

from protocol.contracts import documents, grants, sched
from protocol.contracts.assets import receipts
from protocol.contracts.bank.payout_records import PAYOUT_COUNTER
from protocol.contracts.controls import records as controls
from protocol.contracts.credit import records as credit
from protocol.contracts.ledger import accounts as ledger
from protocol.contracts.lending import records as lending
from protocol.contracts.members import records as members
from protocol.contracts.multisig import records as multisig
from protocol.contracts.registry.epochs import clear_change
from protocol.contracts.savings import records as savings
from protocol.contracts.shares import records as shares
from protocol.contracts.treasury import records as treasury
from protocol.contracts.treasury.bookings import BOOKING_COUNTER
from protocol.vm.contract import Registry
from protocol.vm.tables import Table
from protocol.vm.view import View

COUNTERS: Final[tuple[tuple[Table[Any], str], ...]] = (
    (members.COUNTER, "members"),
    (savings.COUNTER, "accounts"),
    (lending.COUNTER, "loans"),
    (PAYOUT_COUNTER, "payouts"),
    (PAYOUT_COUNTER, "batches"),
    (treasury.COUNTER, "payments"),
    (treasury.COUNTER, "streams"),
    (BOOKING_COUNTER, "bookings"),
    (controls.COUNTER, "requests"),
    (multisig.COUNTER, "pendings"),
    (shares.COUNTER, "requests"),
    (credit.COUNTER, "disputes"),
    (documents.COUNTER, "documents"),
    (ledger.COUNTER, "holds"),
    (grants.COUNTER, "grants"),
    (sched.COUNTER, "jobs"),
)
"""Chains replay their restarts, so a counter of a released contract version can be neither added nor
removed."""


def apply_restart(view: View, registry: Registry, skip: int) -> None:
    """Drop a scheduled change of validators, and advance the counters that the running contracts have."""
    clear_change(view)
    if not skip:
        return
    running = {table.prefix for contract in registry.contracts for table in contract.tables}
    for table, field in COUNTERS:
        if table.prefix in running:
            table.put_count(view, field, table.get_count(view, field) + skip)
    if receipts.RECEIPT_COUNTERS.prefix in running:
        receipts.skip_numbers(view, skip)
