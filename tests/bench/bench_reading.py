"""CPU time and memory of `coopd import check` for 100,000 members and 25,000 loans, as CSV and as xlsx.

The goals are 60 s and 1 GB.
"""

import os
import subprocess
import sys
import tempfile
from pathlib import Path

MEMBERS, LOANS = 100_000, 25_000
GIVEN = ["--currency", "KES", "--share-price", "500", "--loans", "Normal Loan"]
GIVEN += ["--savings", "Regular Savings", "--savings", "Holiday Savings"]


def measure(folder, *, xlsx):
    """Return exit code, seconds of CPU and megabytes of the command alone."""
    sizes = ["--members", str(MEMBERS), "--loans", str(LOANS), *(["--xlsx"] if xlsx else [])]
    subprocess.run([sys.executable, "-m", "tests.bench.old_books_folder", folder, *sizes], check=True)
    command = [
        Path(sys.executable).with_name("coopd"),
        "--home",
        folder / ".node",
        "--json",
        "import",
        "check",
    ]
    with subprocess.Popen([*command, folder, *GIVEN], stdout=subprocess.DEVNULL) as process:
        _, status, usage = os.wait4(process.pid, 0)
    return os.waitstatus_to_exitcode(status), usage.ru_utime + usage.ru_stime, usage.ru_maxrss // 1024


if __name__ == "__main__":
    for kind in ("csv", "xlsx"):
        with tempfile.TemporaryDirectory() as scratch:
            code, seconds, megabytes = measure(Path(scratch), xlsx=kind == "xlsx")
        print(f"{kind:<5} exit {code}  {seconds:5.1f} s of CPU  {megabytes:,} MB")
