"""The list of a surplus plan from a year's journal, and the payment of all its parts.

./scripts/bench year [MEMBERS]

Each member has 100 journal rows: 32 deposits, 12 purchases of shares and 6 payments to a shop, each on both
sides. Members and rows are written as a store has them; plan, vote and payment are executed. The list is
made three times: by a node's worker, by `coopd year preview`, and by the third of three real nodes, which
began with a snapshot and fetches the rows. Memory is what a process and its children have beside the mapped
store. The limits for 100,000 members: 5 minutes and 1 GB for a list, an hour for the payment, 500,000 gas a
part.

On a virtual clock, paying out may take 2.5 times as long as executing the parts once.
"""

import json
import resource
import shutil
import subprocess
import sys
import tempfile
import time
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from node.backoffice.surplus.allocation_file import ListFile
from node.common.journal.postings import roll
from node.store.executor import Executor
from node.store.store import Store
from protocol import codec
from protocol.contracts.ledger.accounts import ACCOUNT, Side, account_key, open_account
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.members.records import HEIGHT_LAST, MEMBERS, get_member
from protocol.contracts.savings import records as savings
from protocol.contracts.shares import records as shares
from protocol.contracts.surplus.records import PLANS
from protocol.merkle.tree import StateTree
from protocol.transition import apply_genesis
from protocol.vm import records
from protocol.vm.view import MemoryState, View
from tests.bench.measure import read_cpu_seconds
from tests.bench.virtual_payout import pay_on_virtual_clock
from tests.cluster.real_cluster import wait_until
from tests.cluster.year_cluster import NODES, hand_over
from tests.node.backoffice.surplus.sample_histories import read_terms, write_address
from tests.node.backoffice.surplus.year_chain import (
    ASSET,
    SHOP,
    YearChain,
    address_of,
    send_confirmations,
    vote_for,
)
from tests.node.store.chain_maker import address

WEEKS_OF_SAVING, WEEKS_OF_SHARES, WEEKS = 32, 44, 50
WEEK_SECONDS, BLOCK_MEMBERS = 7 * 86_400, 1_000
SHOP_BALANCE = account_key(address_of(SHOP), Chart.FREE_BALANCE, ASSET)
PLAN = f"""year = 2040
line = [
  {{ name = "interest", points = "savings, lowest of month", rate = "2 %", tax = "15 %", cost = true }},
  {{ name = "bonus", points = "savings, daily", rate = "0.5 %", tax = "15 %" }},
  {{ name = "dividend", points = "shares 1, month end", rate = "5 %", tax = "5 %", stay = true }},
  {{ name = "refund", points = "paid to {write_address(SHOP)}", pool = "10,000,000.00", kept = "50 %" }},
]
"""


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
            for bought, week in enumerate(range(WEEKS_OF_SAVING, WEEKS_OF_SHARES), 1):
                key = shares.HELD_AT.key(n, 1, HEIGHT_LAST - self._find_height(week, n))
                shares.HELD_AT.put(view, key, shares.Held(bought * (5_000 + n)))
            for account in list_accounts(n):
                open_account(view, account)
        self._note_rows(view)
        items = state.items() | view.collect_writes()
        Store.create(path, self.genesis, items, StateTree.build(self.genesis.tree_bits, items.items()).root)

    def _note_rows(self, view):
        """Let the first state have the rolling hashes of the rows to come, which vouch for fetched ones."""
        ends = {}
        for _, rows in self._walk_blocks():
            for key, row in rows:
                ends[key[:-6]] = key[-6:], roll(ends.get(key[:-6], (0, bytes(32)))[1], row)
        for account, (sequence, rolled) in ends.items():
            key, number = ACCOUNT.prefix + account, int.from_bytes(sequence, "big")
            ACCOUNT.put(
                view, key, records.replace(ACCOUNT.get(view, key), sequence=number, journal_hash=rolled)
            )

    def _add_rows(self, commit):
        rows, self.rows = self.rows, ()
        return replace(commit, journal=(*commit.journal, *rows))

    def write_journal(self):
        for when, rows in self._walk_blocks():
            self.rows = rows
            self.commit_later(when - self.now)

    def _find_height(self, week, member):
        return week * -(-len(self.members) // BLOCK_MEMBERS) + self.members.index(member) // BLOCK_MEMBERS + 1

    def _walk_blocks(self):
        """Walk the time and the rows of each block."""
        accounts = [(n, *list_accounts(n)) for n in self.members]
        for week in range(WEEKS):
            for first in range(0, len(accounts), BLOCK_MEMBERS):
                height = self._find_height(week, self.members[first])
                when = self.genesis.time_ms // 1_000 + (week + 1) * WEEK_SECONDS + height
                yield when, list(self._list_rows(week, when, height, accounts[first : first + BLOCK_MEMBERS]))

    def _list_rows(self, week, when, height, accounts):
        for n, free, saved, capital in accounts:
            if week < WEEKS_OF_SAVING:
                other, sequence = saved, week + 1
            elif week < WEEKS_OF_SHARES:
                other, sequence = capital, week - WEEKS_OF_SAVING + 1
            else:
                other, sequence = SHOP_BALANCE, (week - WEEKS_OF_SHARES) * len(self.members) + n - 1
            rest = (5_000 + n, 3010, b"", (5_000 + n) * (week + 1))
            yield (
                free + (week + 1).to_bytes(6, "big"),
                codec.encode((when, height, 0, other, Side.DEBIT, *rest)),
            )
            yield (
                other + sequence.to_bytes(6, "big"),
                codec.encode((when, height, 0, free, Side.CREDIT, *rest)),
            )


def read_own_mb(pid):
    """Return the memory of a process and its children, without mapped files."""
    with suppress(OSError, IndexError):
        own_kb = int(Path(f"/proc/{pid}/status").read_text().partition("RssAnon:")[2].split()[0])
        children = " ".join(file.read_text() for file in Path(f"/proc/{pid}/task").glob("*/children"))
        return own_kb / 1e3 + sum(map(read_own_mb, children.split()))
    return 0


def watch_memory(pid, is_done):
    """Return the most memory that a process has until something is done."""
    seen = []
    wait_until(lambda: seen.append(read_own_mb(pid)) or is_done(), "the list", 0.1)
    return max(seen)


def measure_command(name, module, *arguments):
    """Return what it has printed."""
    began = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    with subprocess.Popen(
        [sys.executable, "-m", module, *map(str, arguments)], stdout=subprocess.PIPE
    ) as one:
        most, said = watch_memory(one.pid, lambda: one.poll() is not None), one.stdout.read()
    assert one.returncode == 0, said
    seconds = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - began
    print(f"{name}: {seconds:.1f} s of CPU, at most {most:,.0f} MB", flush=True)
    return said


def measure_nodes(chain, file, number):
    """n1 and n2 are given the list, so that they only serve rows."""
    plan, summary = chain.read(PLANS, number), file.load_summary()

    def give_lists(operators):
        for node in NODES[:2]:
            shutil.copytree(file.path.parent, operators.config(node).lists_path)
        (toml := chain.home / "plan.toml").write_text(PLAN)
        line = ("year", "preview", toml, "--json", "--home", operators.home / "n1")
        assert (
            json.loads(measure_command("coopd year preview", "node", *line))["root"]
            == f"0x{summary.root.hex()}"
        )

    with hand_over(chain, (), "en", give_lists) as operators:
        began, fetched = time.monotonic(), ListFile(operators.config("n3").lists_path, number, plan)
        *peers, late = (node.daemon.pid for node in operators.net.state.nodes)
        most = watch_memory(late, fetched.path.exists)
        assert fetched.load_summary() == summary
        size = sum(one.stat().st_size for one in fetched.path.parent.glob("*.rows"))
        print(
            f"a node that began with a snapshot: {read_cpu_seconds(late):.1f} s of CPU since its start, at "
            f"most {most:,.0f} MB; {size / 1e6:,.0f} MB of rows from its peers, who took "
            f"{sum(map(read_cpu_seconds, peers)):.1f} s of CPU; {time.monotonic() - began:.0f} s in all",
            flush=True,
        )
    chain.store = Store.open(chain.path)
    chain.executor = Executor(chain.store)


def measure_payment(chain, file, number):
    """The parts are read, signed, executed and stored in the blocks that a leader would build."""
    send_confirmations(chain, file, number)
    chain.commit_later(vote_for(chain, number) - chain.now)
    began = time.process_time()
    paid = pay_on_virtual_clock(chain, file.path.parent, number)
    seconds, gas = time.process_time() - began, [one.gas for block in paid.blocks for one in block]
    print(
        f"payment of {len(gas):,} parts in {len(paid.blocks):,} blocks: {seconds:,.1f} s of CPU a node, at "
        f"most {max(gas):,} gas a part; {paid.seconds:,.1f} s on a virtual clock, which is "
        f"{paid.seconds / paid.execution_seconds:.2f} times the execution"
    )


def main(members=10_000):
    with tempfile.TemporaryDirectory() as name:
        (lists := Path(name, "lists")).mkdir()
        chain = LargeChain(Path(name, "store"), members)
        chain.write_journal()
        chain.go_to("2041-01-02")
        chain.close_year(2040, 10**13)
        number = chain.plan(read_terms(PLAN))
        rows = 2 * WEEKS * members
        print(f"{members:,} members, {rows:,} journal rows, built in {time.process_time():.0f} s", flush=True)
        measure_command("the list on a node", "node.backoffice.surplus.worker", chain.path, lists, number, 0)
        file = ListFile(lists, number, chain.read(PLANS, number))
        measure_nodes(chain, file, number)
        measure_payment(chain, file, number)
        chain.store.close()


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
