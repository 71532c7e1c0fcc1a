"""The list of a surplus plan from a year's journal, and the payment of all its parts.

./scripts/bench year [MEMBERS]

Each member has 100 journal rows: 32 deposits, 12 purchases of shares and 6 payments to a shop, each on both
sides. Members and rows are written as a store has them; plan, vote and payment are executed. The limits for
100,000 members: 5 minutes and 1 GB for the list, an hour for the payment, 500,000 gas a part.
"""

import os
import subprocess
import sys
import tempfile
import time
from dataclasses import replace
from pathlib import Path

from node.store.store import Store
from node.year.fetched_rows import PAGE_ROWS_MAX
from node.year.list_file import ListFile
from node.year.list_sender import PARTS_UNDER_WAY, PAUSE_SECONDS
from node.year.measures import list_prefixes
from node.year.peer_journal import find_page
from protocol import codec
from protocol.contracts.ledger.accounts import Side, account_key, open_account
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.members.records import HEIGHT_LAST, MEMBERS, get_member
from protocol.contracts.savings import records as savings
from protocol.contracts.shares import records as shares
from protocol.contracts.surplus.records import PLANS, Line, Measure, PlanState, Sample, Source, Terms
from protocol.merkle.tree import StateTree
from protocol.transition import apply_genesis
from protocol.vm import records
from protocol.vm.view import MemoryState, View
from tests.node.store.chain_maker import address
from tests.node.year.year_chain import ASSET, SHOP, YearChain, address_of, pay, send_confirmations, vote_for

WEEKS_OF_SAVING, WEEKS_OF_SHARES, WEEKS = 32, 44, 50
BLOCK_MEMBERS, PAGES_TIMED = 1_000, 50
SHOP_BALANCE = account_key(address_of(SHOP), Chart.FREE_BALANCE, ASSET)
LINES = (
    Line("interest", Measure(Source.SAVINGS, 0, Sample.LOWEST_OF_MONTH), 20_000, tax_bp=1_500, cost=True),
    Line("bonus", Measure(Source.SAVINGS, 0, Sample.DAILY), 5_000, tax_bp=1_500),
    Line("dividend", Measure(Source.SHARES, 1, Sample.MONTH_END), 50_000, tax_bp=500, stay=True),
    Line("refund", Measure(Source.PAID_TO, account=address_of(SHOP)), pool=10**9, kept_bp=5_000),
)


def list_accounts(member):
    """Return the free balance, the savings and the share capital of a member."""
    saved = account_key(savings.ADDRESS_OF, Chart.SAVINGS, ASSET, member)
    return account_key(address(member), Chart.FREE_BALANCE, ASSET), saved, shares.capital_key(member, ASSET)


class LargeChain(YearChain):
    """Member 1 is founded, and votes; the others are written into the first state."""

    def __init__(self, path, members):
        self.members, self.rows = range(2, members + 2), ()
        super().__init__(path, "2040-01-01", members=1)
        make_commit = self.executor._commit_of
        self.executor._commit_of = lambda *given: self._add_rows(make_commit(*given))

    def found(self, path):
        state = MemoryState()
        state.apply(apply_genesis(self.genesis).writes)
        view = View(state)
        for n in self.members:
            MEMBERS.put(view, MEMBERS.key(n), records.replace(get_member(view, 1), account=address(n)))
            savings.ACCOUNTS.put(view, savings.ACCOUNTS.key(n), savings.Account(n, 1, *[0] * 9))
            shares.HELD_AT.put(view, shares.HELD_AT.key(n, 1, HEIGHT_LAST), shares.Held(5_000 + n))
            for account in list_accounts(n):
                open_account(view, account)
        items = state.items() | view.collect_writes()
        Store.create(path, self.genesis, items, StateTree.build(self.genesis.tree_bits, items.items()).root)

    def _add_rows(self, commit):
        rows, self.rows = self.rows, ()
        return replace(commit, journal=(*commit.journal, *rows))

    def write_journal(self):
        accounts = [(n, *list_accounts(n)) for n in self.members]
        for week in range(WEEKS):
            self.commit_later(7 * 86_400)
            for first in range(0, len(accounts), BLOCK_MEMBERS):
                self.rows = list(self._list_rows(week, accounts[first : first + BLOCK_MEMBERS]))
                self.commit()

    def _list_rows(self, week, accounts):
        when, height, turn = self.now + 1, self.executor.head.height + 1, (week + 1).to_bytes(6, "big")
        for n, free, saved, capital in accounts:
            other, sequence = saved if week < WEEKS_OF_SAVING else capital, turn
            if week >= WEEKS_OF_SHARES:
                other, sequence = SHOP_BALANCE, (week * self.members.stop + n).to_bytes(6, "big")
            rest = (5_000 + n, 3010, b"", (5_000 + n) * (week + 1))
            yield free + turn, codec.encode((when, height, 0, other, Side.DEBIT, *rest))
            yield other + sequence, codec.encode((when, height, 0, free, Side.CREDIT, *rest))


def measure_list(chain, folder, number):
    command = [sys.executable, "-m", "node.year.worker", str(chain.path), str(folder), str(number), "0"]
    own_kb = 0
    with subprocess.Popen(command) as worker:
        while not (ended := os.wait4(worker.pid, os.WNOHANG))[0]:
            status = Path(f"/proc/{worker.pid}/status").read_text().partition("RssAnon:")[2].split()
            own_kb = max(own_kb, int(status[0]) if status else 0)
            time.sleep(0.05)
    assert ended[1] == 0
    file, members = ListFile(folder, number, chain.read(PLANS, number)), len(chain.members)
    print(
        f"list of {members:,} members, {2 * WEEKS * members:,} journal rows: "
        f"{ended[2].ru_utime + ended[2].ru_stime:.1f} s of CPU, at most {own_kb / 1e3:,.0f} MB beside the "
        f"mapped store, a file of {file.path.stat().st_size / 1e6:,.1f} MB",
        flush=True,
    )
    return file


def measure_serving(chain):
    """A node that began with a snapshot asks a peer for the rows; this times the peer, on the first pages."""
    prefix = start = list_prefixes(LINES[0].points, ASSET)[0]
    began, pages = time.process_time(), 0
    while start and pages < PAGES_TIMED:
        start, pages = find_page(chain.store, prefix, start, chain.executor.head.height)[1], pages + 1
    seconds, rows = (time.process_time() - began) / pages, WEEKS * len(chain.members)
    print(
        f"serving {rows:,} rows to a peer: {seconds * rows / PAGE_ROWS_MAX:,.1f} s of CPU, by {pages} pages"
    )


def measure_payment(chain, file, number):
    """Each part is read, signed, executed and stored in a block of its own."""
    send_confirmations(chain, file, number)
    chain.commit_later(vote_for(chain, number) - chain.now)
    began = time.process_time()
    gas = pay(chain, file, number)
    seconds = time.process_time() - began
    assert chain.read(PLANS, number).state == PlanState.PAID
    print(
        f"payment of {len(gas):,} parts: {seconds:,.1f} s of CPU a node, at most {max(gas):,} gas a part; "
        f"a node that sends them all pauses for {len(gas) * PAUSE_SECONDS / PARTS_UNDER_WAY:,.0f} s"
    )


def main(members=10_000):
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        chain = LargeChain(folder / "store", members)
        chain.write_journal()
        chain.go_to("2041-01-02")
        chain.close_year(2040, 10**13)
        number = chain.plan(Terms(ASSET, 2040, LINES))
        print(f"built in {time.process_time():.0f} s of CPU", flush=True)
        measure_serving(chain)
        measure_payment(chain, measure_list(chain, folder, number), number)
        chain.store.close()


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
