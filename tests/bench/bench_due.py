"""How many accounts a second one node processes on the day of interest, and on a day when all loans fall due.

./scripts/bench due [MEMBERS]

The goal for both is 2,000. The node is a real daemon with a disk, and the time runs from when the job is due.
"""

import sys
import tempfile
import time
from contextlib import closing
from pathlib import Path

from node.devtools.localnet import time_travel
from node.store.store import Store
from protocol.contracts.lending.records import STATES
from protocol.contracts.savings.records import ACCOUNTS
from protocol.money import SECONDS_PER_DAY, compute_midnight
from protocol.transition import next_due_time
from tests.bench.bench_interest import INTEREST_DAY, JOB_SECOND, LEAD_SECONDS, read_clock
from tests.bench.large_coop import LargeCoop
from tests.cluster.year_cluster import hand_over
from tests.node.backoffice.surplus.year_chain import day_of

LOAN_DAY, DUE_DAY = "2040-01-04", "2040-02-04"
LENDING_JOB_SECOND = 120
POLL_SECONDS = 0.02


class SingleNodeCoop(LargeCoop):
    nodes = 1


def has_work(store, now):
    with store.view() as state:
        return next_due_time(state) <= now + 1


def time_job(operators, due, is_done):
    """Return the seconds from the time of a daily job until no work is left."""
    for stop in (due - SECONDS_PER_DAY // 2, due - LEAD_SECONDS):  # Earlier runs catch up on the day before.
        time_travel.advance(operators.net, stop * 1_000, lambda: None, 1)
    assert not is_done(), "the job ran before its time"
    time.sleep(max(0, due - read_clock(operators)))
    began = time.perf_counter()
    with closing(Store.open(operators.config("n1").store_path, readonly=True)) as store:
        while has_work(store, due + time.perf_counter() - began):
            time.sleep(POLL_SECONDS)
    seconds = time.perf_counter() - began
    assert is_done(), "the job left the last account out"
    return seconds


def main(members=10_000):
    with tempfile.TemporaryDirectory() as folder:
        coop = SingleNodeCoop(Path(folder, "store"), members)
        coop.go_to(LOAN_DAY)
        coop.finish_jobs()
        last_loan = max(coop.lend_to_all().values())
        coop.go_to("2040-01-30")
        coop.finish_jobs()
        with hand_over(coop, (), "en") as operators:

            def is_credited():
                return operators.read(ACCOUNTS, members).as_of >= day_of(INTEREST_DAY)

            def has_fallen_due():
                return operators.read(STATES, last_loan).state.due_n > 0

            for name, day, second, is_done in (
                ("interest", INTEREST_DAY, JOB_SECOND, is_credited),
                ("loans due", DUE_DAY, LENDING_JOB_SECOND, has_fallen_due),
            ):
                due = compute_midnight(day_of(day), coop.genesis.utc_offset_seconds) + second
                seconds = time_job(operators, due, is_done)
                print(f"{name}: {members:,} accounts in {seconds:.1f} s, {members / seconds:,.0f} a second")


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
