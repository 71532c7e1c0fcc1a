"""CPU time and memory of `coop bank read --json` for 10,000 and 100,000 entries in each format.

The goals for 100,000 entries are 30 s and 500 MB.
"""

import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

from tests.node.client.statements.written import WRITERS

COUNTS = (10_000, 100_000)


def run_step(*arguments):
    """Write or check in another process, because a command's peak memory includes that of its parent."""
    subprocess.run([sys.executable, "-m", __spec__.name, *map(str, arguments)], check=True)


def measure(kind, count, folder):
    """Return the megabytes of the file, and the seconds of CPU and megabytes of the command."""
    file, output = folder / "statement", folder / "output"
    run_step("write", kind, count, file)
    command = [Path(sys.executable).with_name("coop"), "bank", "read", file, "--currency", "EUR", "--json"]
    with output.open("wb") as sink, subprocess.Popen(command, stdout=sink) as process:
        _, _, usage = os.wait4(process.pid, 0)
    run_step("check", kind, count, output)
    return file.stat().st_size / 1e6, usage.ru_utime + usage.ru_stime, usage.ru_maxrss // 1024


def main():
    match sys.argv[1:]:
        case ["write", kind, count, file]:
            Path(file).write_bytes(WRITERS[kind](int(count)))
        case ["check", kind, count, file]:
            found = json.loads(Path(file).read_bytes())
            assert not found["problems"], (kind, found["problems"])
            assert len(found["statements"][0]["entries"]) == int(count), kind
        case _:
            for kind in WRITERS:
                for count in COUNTS:
                    with tempfile.TemporaryDirectory() as scratch:
                        size, seconds, memory = measure(kind, count, Path(scratch))
                    print(
                        f"{kind:<9} {count:>7,} entries {size:5.1f} MB  {seconds:5.1f} s of CPU  {memory} MB"
                    )


if __name__ == "__main__":
    main()
