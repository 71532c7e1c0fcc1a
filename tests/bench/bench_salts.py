"""What salts cost: for each changed key, at a node's start, and while a chain switches to them.

    scripts/bench salts [MEMBERS]

The switch runs in a real store, on the rows of the demo and `ROWS_PER_MEMBER` invented rows for each member.
Times are CPU time. A block that takes less than the shortest election timeout causes no election.
"""

import statistics
import sys
import tempfile
import time
from dataclasses import replace
from hashlib import sha256
from pathlib import Path

from node.backoffice.founding.genesis import choose_tree_bits
from node.store.executor import Executor
from node.store.store import Store
from protocol import codec
from protocol.consensus.timeouts import LOCAL
from protocol.contracts.ledger.accounts import ACCOUNT
from protocol.merkle.salted_tree import SaltedTree
from protocol.merkle.salts import AFTER_ALL_KEYS, UNSALTED, Salting
from protocol.transition import apply_genesis
from tests.node.salted_chain import list_contributions
from tests.node.small_chain import SmallChain

MEMBERS = 100_000
ROWS_PER_MEMBER = 20
KEYS, CHANGED_KEYS, ROUNDS = 100_000, 1_000, 30


def invent_rows(count):
    value = codec.encode((1, bytes(80)))
    return {ACCOUNT.prefix + sha256(b"%d" % number).digest()[:30]: value for number in range(count)}


def timed(work, *arguments):
    began = time.process_time()
    return work(*arguments), time.process_time() - began


def bench_changes():
    rows = invent_rows(KEYS)
    changes = dict.fromkeys(list(rows)[:CHANGED_KEYS], bytes(82))
    trees = [SaltedTree(12, rows.items(), one) for one in (UNSALTED, Salting(bytes(32), AFTER_ALL_KEYS))]
    rounds = [[timed(tree.preview, changes)[1] for tree in trees] for _ in range(ROUNDS)]
    plain, salted = (min(times) / CHANGED_KEYS * 1e6 for times in zip(*rounds, strict=True))
    print(f"a changed key: {plain:.2f} us plain, {salted:.2f} us salted ({salted / plain - 1:+.0%})")


def make_large_chain(folder, members):
    chain = SmallChain(folder / "small", int(time.time() * 1_000))
    chain.store.close()
    chain.genesis = replace(chain.genesis, tree_bits=choose_tree_bits(members, form=1))
    chain.genesis_hash = chain.genesis.compute_hash()
    rows = invent_rows(members * ROWS_PER_MEMBER) | apply_genesis(chain.genesis).writes
    Store.create(
        folder / "large", chain.genesis, rows, SaltedTree(chain.genesis.tree_bits, rows.items()).root
    )
    chain.store = Store.open(folder / "large")
    return chain


def bench_switch(members):
    with tempfile.TemporaryDirectory() as folder:
        chain = make_large_chain(Path(folder), members)
        chain.executor, plain = timed(Executor, chain.store)
        print(f"{members:,} members, {chain.executor.tree.size:,} rows")
        blocks = [timed(chain.commit, *list_contributions(chain))[1]]
        while not chain.executor.tree.salting.is_complete:
            blocks.append(timed(chain.commit)[1])
        print(
            f"the switch: {len(blocks):,} blocks in {sum(blocks):.0f} s; a block with its write takes "
            f"{statistics.median(blocks) * 1e3:.0f} ms, the slowest {max(blocks) * 1e3:.0f} ms; "
            f"the shortest election timeout is {LOCAL.election_ms_min} ms"
        )
        _, salted = timed(Executor, chain.store)
        print(f"building the tree at a start: {plain:.1f} s plain, {salted:.1f} s salted")
        chain.store.close()


if __name__ == "__main__":
    bench_changes()
    bench_switch(int(sys.argv[1]) if sys.argv[1:] else MEMBERS)
