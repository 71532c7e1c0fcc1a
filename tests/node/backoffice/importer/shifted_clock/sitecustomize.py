"""Shift the wall clock of every Python process that has this folder in its PYTHONPATH.

The shifted time stands for the true one, so the kernel seems to report it as synchronised.
"""

import ctypes
import os
import time

_SHIFT_NS, _time_ns = int(os.environ["SHIFTED_CLOCK_NS"]), time.time_ns
time.time_ns = lambda: _time_ns() + _SHIFT_NS
time.time = lambda: time.time_ns() / 1e9
ctypes.CDLL.adjtimex = staticmethod(lambda _: 0)
