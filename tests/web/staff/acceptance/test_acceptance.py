"""The acceptance of the back office: one walk in Chromium through the work of a founded co-op's people.

The co-op has three nodes, two of them with the directory, three directors, two tellers, and the sample
workbook extended to 2,000 members. After the set-up, commands and tokens only move the clock, stop and start
nodes, back up and restore. Each screen of the back office is inspected when the walk first comes to it.

Step 29 is `test_actions.py`, and step 30 is `inspection.py`. The members who sign the mandates of step 20 and
make up the quorum of step 26 use no browser: see `crowd.py`.
"""

import time

import pytest

from tests.cluster.manual.stage import open_stage
from tests.web.staff.acceptance import bank, board, books, counter, directory, loans
from tests.web.staff.acceptance.people import People

pytestmark = [pytest.mark.cluster, pytest.mark.slow]

MEMBERS = 2_000
STEPS = {
    int(name.split("_")[1]): step
    for module in (directory, counter, loans, bank, board, books)
    for name, step in vars(module).items()
    if name.startswith("step_")
}


def test_staff_and_board_run_a_coop_of_2000_members_in_the_browser(browser):
    assert sorted(STEPS) == list(range(1, 29))
    with open_stage() as stage:
        people = People(stage, browser)
        people.set_up(MEMBERS)
        *earlier, last = [step for _, step in sorted(STEPS.items())]
        for step in (*earlier, loans.write_off_a_loss, last):
            began = time.monotonic()
            step(people)
            people.put_away()
            print(f"{step.__name__}: {time.monotonic() - began:.0f} s")
        assert people.close() == []
