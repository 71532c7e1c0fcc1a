"""A stored chain with faulted jobs replays to the same receipts and roots."""

import subprocess
import sys
from pathlib import Path


def test_a_chain_with_faulted_jobs_replays():
    command = [sys.executable, "-m", "tests.released.faulted_chain"]
    done = subprocess.run(command, cwd=Path(__file__).parents[2], capture_output=True, text=True)
    assert (done.stdout, done.stderr) == ("5 blocks with 12 faults replay to the same roots\n", "")
