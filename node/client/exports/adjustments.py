"""How exports mark the adjusting entries of a year's cut-off. The ledger itself has no such postings."""

from typing import Final

from node.common.journal.postings import Posting, class_of

ADJUSTED: Final = 2_098
ADJUSTMENT_REVERSED: Final = 2_099

CUT_OFF_CLASS: Final = 2_990
"""The other side of each adjusting entry. Its balance is zero at the end of every day."""


def is_adjustment(posting: Posting) -> bool:
    """Return whether a posting is an adjusting entry or its reversal. A plugin may use the same codes."""
    return posting.code in (ADJUSTED, ADJUSTMENT_REVERSED) and class_of(posting.contra) == CUT_OFF_CLASS
