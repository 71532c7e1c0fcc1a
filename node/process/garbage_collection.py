"""Tune the garbage collector to skip objects without cycles: modules, transactions and records."""

import gc
from typing import Final

THRESHOLDS: Final = (50_000, 20, 100)
"""Objects between two runs, and how rarely older ones are looked at. The default is 700."""


def calm_collector() -> None:
    """Collect rarely from now on, and never look again at what has been built so far."""
    gc.set_threshold(*THRESHOLDS)
    gc.collect()
    gc.freeze()
