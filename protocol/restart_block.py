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
from protocol.modules.bridge import first as bridge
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


def apply_restart(view: View, skip: int) -> None:
    """Drop a scheduled change of validators, and advance the counters.

    That includes those of contracts that do not run yet, because the lost blocks may have adopted them.
    """
    clear_change(view)
    if not skip:
        return
    for table, field in COUNTERS:
        table.put_count(view, field, table.get_count(view, field) + skip)
    receipts.skip_numbers(view, skip)  # The numbers of employers follow from this too.
    _skip_packets(view, skip)


def _skip_packets(view: View, skip: int) -> None:
    """Another co-op remembers each packet that it has paid, and that record would close a new payment."""
    counts = bridge.MODULE.kept.counts
    key = counts.table.key(bridge.PAYMENTS.table.number)
    row = counts.table.get(view, key)
    newest = 0 if row is None else counts.make(counts.read(row)).newest
    counts.table.put(view, key, (counts.schema, newest + skip))
