"""What the state knows for the monthly review: the sums, the acts in them, and whether a review is due."""

from collections.abc import Iterator
from fractions import Fraction
from itertools import takewhile
from typing import Final, NamedTuple

from protocol.contracts.acts import ANY
from protocol.contracts.assets.records import ASSETS
from protocol.contracts.controls.duties import IMPREST_DUTIES, get_limits
from protocol.contracts.controls.records import COUNTED_ACTS, STEPS, SUMS, CountedAct
from protocol.vm.view import View

DUE_PERCENT: Final = 75
"""A review is due when a sum has reached this part of a limit."""


class UsedSum(NamedTuple):
    """What a duty has passed since the last review, and how much of that counts against its fullest limit."""

    duty: int
    asset: int
    total: int
    used: int
    limit: int

    @property
    def is_due(self) -> bool:
        """Return whether it asks for a review."""
        return 100 * self.used >= DUE_PERCENT * self.limit


class PlacedAct(NamedTuple):
    """A counted act with the parts of its key."""

    duty: int
    asset: int
    height: int
    row: CountedAct


def list_sums(view: View) -> Iterator[UsedSum]:
    """List the sums that have a limit and are in use."""
    for key, meter in SUMS.scan(view):
        duty, asset = SUMS.parts(key)
        limits = get_limits(view, IMPREST_DUTIES[duty], asset)
        bounded = [(meter.used[step - 1], limits.at(step)) for step in STEPS if 0 < limits.at(step) < ANY]
        if bounded:
            yield UsedSum(duty, asset, meter.used[-1], *max(bounded, key=lambda pair: Fraction(*pair)))


def list_counted_acts(view: View, heights: range) -> Iterator[PlacedAct]:
    """List the acts in the sums and the records above the payment limit, of some blocks."""
    assets = [0, *[ASSETS.parts(key)[0] for key, _ in ASSETS.scan(view)]]
    for duty in IMPREST_DUTIES:
        for asset in assets:
            rows = COUNTED_ACTS.scan(view, duty, asset, start=COUNTED_ACTS.key(duty, asset, heights.start))
            acts = (PlacedAct(duty, asset, COUNTED_ACTS.parts(key)[2], row) for key, row in rows)
            yield from takewhile(lambda act: act.height in heights, acts)
