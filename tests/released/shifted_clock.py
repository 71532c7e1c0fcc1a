"""Run a program with a shifted wall clock: python -m tests.released.shifted_clock SHIFT_MS MODULE WORDS...

A co-op that is not a demo follows the clock of its machine, and so do its members' commands. With the clock
set to the time of the last stored block, it behaves the same on any date. Forked processes inherit the shift.
The kernel seems to report the clock as not synchronised, on whatever machine the tests run.
"""

import ctypes
import importlib
import os
import sys
import time


def main() -> None:
    shift_ns, module = int(sys.argv.pop(1)) * 1_000_000, sys.argv.pop(1)
    read_ns = time.time_ns
    time.time_ns = lambda: read_ns() + shift_ns
    time.time = lambda: time.time_ns() / 1e9
    ctypes.CDLL.adjtimex = staticmethod(lambda _: 5)
    if os.getsid(0) != os.getpid():
        os.setsid()  # Without a controlling terminal, passphrases are read from standard input.
    importlib.import_module(module).main()


if __name__ == "__main__":
    main()
