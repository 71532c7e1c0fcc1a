"""Bulk batches as officers see them: one batch, although the ledger keeps its pay-outs in parts."""

from collections.abc import Sequence

from protocol.contracts.bank.payout_records import PayoutBatch, get_payout_batch, list_part_numbers
from protocol.vm.records import replace
from protocol.vm.view import View


def read_whole_batch(view: View, number: int) -> PayoutBatch:
    """Return a batch with all its pay-outs, including those of its parts."""
    batch = get_payout_batch(view, number)
    of_parts = [
        one for part in list_part_numbers(view, number) for one in get_payout_batch(view, part).payouts
    ]
    return replace(batch, payouts=(*batch.payouts, *of_parts))


def encode_selection(numbers: Sequence[int]) -> tuple[int, bytes]:
    """Return some pay-outs as `make_bulk_payout_batch` takes them: the first, and a bit for each."""
    first = min(numbers)
    bits = sum(1 << number - first for number in numbers)
    return first, bits.to_bytes((bits.bit_length() + 7) // 8, "little")
