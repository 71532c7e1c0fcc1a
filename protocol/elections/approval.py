"""Approval voting: each paper names any number of candidates, and those named most often are elected.

*Source*: docs/internals/ledger.md#voting.
"""

from collections.abc import Sequence


def elect_by_approval(approvals: Sequence[int], seats: int, lot: Sequence[int]) -> tuple[int, ...]:
    """Return the elected, best first.

    Args:
        approvals: of each candidate; who has none is not elected.
        lot: every candidate once; who stands earlier wins a tie.
    """
    place = {candidate: at for at, candidate in enumerate(lot)}
    assert len(place) == len(lot) == len(approvals)
    named = [candidate for candidate, count in enumerate(approvals) if count]
    return tuple(sorted(named, key=lambda c: (-approvals[c], place[c]))[:seats])
