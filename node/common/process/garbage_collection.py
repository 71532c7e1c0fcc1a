"""Tune the garbage collector to skip objects without cycles: modules, transactions and records."""

import atexit
import gc
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Final

THRESHOLDS: Final = (50_000, 20, 100)
"""Objects between two runs, and how rarely older ones are looked at. The default is 700."""


def start_without_collecting() -> None:
    """Seek no cycles among modules, as they load or at the exit: that takes a fifth of a short command."""
    gc.set_threshold(100_000)
    atexit.register(gc.freeze)


def calm_collector() -> None:
    """Collect rarely from now on, and never look again at what has been built so far."""
    gc.set_threshold(*THRESHOLDS)
    gc.collect()
    gc.freeze()


@contextmanager
def pause_collector() -> Iterator[None]:
    """Keep the garbage collector from walking millions of cells again and again; none of them is garbage."""
    was_enabled = gc.isenabled()
    gc.disable()
    try:
        yield
    finally:
        if was_enabled:
            gc.enable()
