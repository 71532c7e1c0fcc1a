"""The list of a surplus plan from a year's journal, and the payment of its parts.

./scripts/bench year [MEMBERS]

Each member has 100 journal rows: 44 deposits and 6 payments to a shop, each on both sides. The plan has four
lines. The limits are 5 minutes and 1 GB for the list of 100,000 members, and an hour for their payment.
"""

import os
import subprocess
import sys
import tempfile
import time
from contextlib import closing
from pathlib import Path

from node.store.store import Store
from node.year.balances import Year
from node.year.list_sender import PARTS_UNDER_WAY, PAUSE_SECONDS
from protocol import codec
from protocol.contracts.ledger.accounts import ACCOUNT, MEMBER_FREE, Account, Side, account_key
from protocol.contracts.members.records import MEMBERS, Member, MemberStatus
from protocol.contracts.savings import records as savings
from protocol.contracts.surplus.records import (
    PART_ROWS_MAX,
    PLANS,
    Line,
    Measure,
    Plan,
    Source,
    Terms,
)
from protocol.money import days_from_date
from protocol.vm.view import MemoryState, View
from tests.node.store.chain_maker import START_MS, ChainMaker, address
from tests.node.year.year_chain import ASSET, YearChain, confirm, pay, vote_for

YEAR = Year(days_from_date(2023, 11, 1), 0)
ROUNDS, ROUNDS_OF_SAVING, BLOCK_MEMBERS = 50, 44, 1_000
SHOP = address(1 << 40)
LINES = (
    *(Line(f"savings {how}", Measure(Source.SAVINGS, 0, how), 20_000, tax_bp=1_500) for how in (1, 2, 3)),
    Line("purchases", Measure(Source.PAID_TO, account=SHOP), pool=10**10),
)


def make_state(members):
    view = View(MemoryState())
    PLANS.put(view, PLANS.key(1), Plan(Terms(ASSET, YEAR.name, LINES), YEAR.first_day, YEAR.last_day))
    ACCOUNT.put(view, ACCOUNT.prefix + account_key(SHOP, MEMBER_FREE, ASSET), Account(0))
    for n in range(1, members + 1):
        MEMBERS.put(view, MEMBERS.key(n), Member(1, address(n), MemberStatus.ACTIVE, 0, 1, bytes(32)))
        savings.ACCOUNTS.put(view, savings.ACCOUNTS.key(n), savings.Account(n, 1, *[0] * 9))
        ACCOUNT.put(
            view, ACCOUNT.prefix + account_key(savings.ADDRESS_OF, savings.SAVINGS, ASSET, n), Account(0)
        )
    return view.collect_writes()


def list_rows(turn, numbers, members, height):
    when = START_MS // 1_000 + turn * 6 * 86_400
    for n in numbers:
        free, other, sequence = (
            account_key(address(n), MEMBER_FREE, ASSET),
            account_key(savings.ADDRESS_OF, savings.SAVINGS, ASSET, n),
            turn + 1,
        )
        if turn >= ROUNDS_OF_SAVING:
            other, sequence = account_key(SHOP, MEMBER_FREE, ASSET), turn * members + n
        for account, contra, side, at in (
            (free, other, Side.DEBIT, turn + 1),
            (other, free, Side.CREDIT, sequence),
        ):
            row = (when, height, 0, contra, side, 5_000 + n, 3010, b"", (5_000 + n) * (turn + 1))
            yield account + at.to_bytes(6, "big"), codec.encode(row)


def measure_list(folder, members):
    """Write the journal as a store has it, without executing anything; the worker computes the list."""
    maker = ChainMaker()
    Store.create(folder / "store", maker.genesis, make_state(members), maker.first_root)
    with closing(Store.open(folder / "store")) as store:
        for turn in range(ROUNDS):
            for first in range(1, members + 1, BLOCK_MEMBERS):
                numbers = range(first, min(first + BLOCK_MEMBERS, members + 1))
                store.commit_blocks(
                    [maker.next(journal=list(list_rows(turn, numbers, members, maker.height + 1)))]
                )
    command = [sys.executable, "-m", "node.year.worker", str(folder / "store"), str(folder), "1", "0"]
    own_kb = 0
    with subprocess.Popen(command) as worker:
        while not (ended := os.wait4(worker.pid, os.WNOHANG))[0]:
            status = Path(f"/proc/{worker.pid}/status").read_text().partition("RssAnon:")[2].split()
            own_kb = max(own_kb, int(status[0]) if status else 0)
            time.sleep(0.05)
    assert ended[1] == 0
    (made,) = folder.glob("*.list")
    seconds = ended[2].ru_utime + ended[2].ru_stime
    print(
        f"list of {members:,} members, {2 * ROUNDS * members:,} journal rows: {seconds:.1f} s of CPU, "
        f"{own_kb / 1e3:,.0f} MB beside the mapped store, a file of {made.stat().st_size / 1e6:,.1f} MB"
    )


def measure_payment(folder, members):
    """Pay real parts with tax and kept shares, and scale to the parts of so many members."""
    chain = YearChain(folder / "chain", "2040-01-01", PART_ROWS_MAX)
    chain.go_to("2041-01-02")
    chain.close_year(2040, 10**9)
    chain.note("hours", 2040, dict.fromkeys(range(1, PART_ROWS_MAX + 1), 1))
    line = Line("hours", Measure(Source.NOTED, name="hours"), pool=10**7, tax_bp=1_500, kept_bp=5_000)
    number = chain.plan(Terms(ASSET, 2040, (line,) * 12))
    file = confirm(chain, folder, number)
    chain.commit_later(vote_for(chain, number) - chain.now)
    began = time.process_time()
    pay(chain, file, number)
    seconds, parts = (time.process_time() - began) / 12, members * len(LINES) // PART_ROWS_MAX
    print(
        f"a part: {seconds * 1e3:.0f} ms of CPU a node; {parts:,} parts: {parts * seconds:,.0f} s, and "
        f"{parts * PAUSE_SECONDS / PARTS_UNDER_WAY:,.0f} s at the least when one node sends them all"
    )
    chain.store.close()


def main(members=10_000):
    with tempfile.TemporaryDirectory() as folder:
        measure_list(Path(folder), members)
        measure_payment(Path(folder), members)


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
