"""Debits that no reference has matched, and the pay-outs under way whose debits they may be."""

from typing import NamedTuple

from protocol.contracts.bank.payout_entries import list_named
from protocol.contracts.bank.payout_records import (
    AWAITING_BANK,
    Payout,
    PayoutState,
    find_whole_batch,
    get_payout_batch,
)
from protocol.contracts.bank.records import ITEMS, OPEN_ITEMS, Target, TargetKind, get_item
from protocol.contracts.ledger.chart import Chart
from protocol.money import SECONDS_PER_DAY
from protocol.vm.view import View


def compute_first_day(view: View, payout: Payout) -> int:
    """Compute the first day that the debit of a sent pay-out can have, whatever the bank's time zone.

    A connector's pay-out counts from its request, because a restored ledger has it marked as sent anew.
    """
    is_by_file = payout.batch and get_payout_batch(view, payout.batch).sent
    return (payout.sent if is_by_file else payout.requested) // SECONDS_PER_DAY - 1


def list_batch_debits(view: View, batch: int) -> list[int]:
    """List the amounts that one debit for a batch can have: without its released pay-outs, and with them."""
    rows = [row for _, row in list_named(view, Target(TargetKind.PAYOUT_BATCH, batch))] if batch else []
    waiting = sum([row.amount for row in rows if row.state in AWAITING_BANK])
    released = sum([row.amount for row in rows if row.state in (PayoutState.FAILED, PayoutState.RETURNED)])
    return list(dict.fromkeys([waiting, waiting + released])) if waiting else []


class BatchDebits(NamedTuple):
    """What one debit for a batch can be, and the total of the bulk batch whose part it is, or 0."""

    amounts: list[int]
    bulk_total: int

    @classmethod
    def read(cls, view: View, batch: int) -> "BatchDebits":
        """Read those of a batch."""
        whole = find_whole_batch(view, batch)
        return cls(
            list_batch_debits(view, batch), 0 if whole == batch else get_payout_batch(view, whole).total
        )


def find_open_debit(view: View, payout: Payout, of_batch: BatchDebits | None = None) -> int | None:
    """Return the oldest unexplained debit that has the amount of a sent pay-out, or that of its batch.

    The debit of a bulk batch counts as long as any of it is unexplained.
    """
    of_batch = of_batch or BatchDebits.read(view, payout.batch)
    amounts = [payout.amount, *of_batch.amounts]
    start = (compute_first_day(view, payout), 0)
    for *_, number in ITEMS.scan_index(view, OPEN_ITEMS, payout.asset, Chart.UNEXPLAINED_DEBITS, after=start):
        item = get_item(view, number)
        if item.account == payout.account and (-item.left in amounts or -item.amount == of_batch.bulk_total):
            return int(number)
    return None
