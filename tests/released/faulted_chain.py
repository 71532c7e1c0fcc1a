"""A frozen contract with bugs, and the replay of a stored chain on which its jobs faulted.

Every later release, on every supported Python, must fault at the same places and come to the same receipts
and roots. So neither the contract nor `faulted_chain.json` ever changes. The contract is installed for the
whole process, so run this as a program: `python -m tests.released.faulted_chain`.
"""

import json
from functools import partial
from pathlib import Path

from protocol.builtins import REGISTRY
from protocol.chain.genesis import decode_genesis
from protocol.chain.transaction import decode_signed
from protocol.contracts import sched
from protocol.contracts.registry.upgrades import put_in_force
from protocol.merkle.tree import StateTree
from protocol.transition import BlockContext, apply_genesis, execute_block, rules_of
from protocol.vm.contract import Contract, Method, Signed
from protocol.vm.kinds import U8, Field
from protocol.vm.view import MemoryState, View

ID = 999
BUGS = (
    lambda: None,
    lambda: 1 // 0,
    lambda: {}["missing"],
    lambda: (256).to_bytes(1, "big"),
    lambda: None + 1,
    lambda: next(iter(())),
    lambda: sched.JOBS.key(-1),  # an assertion
)


def _work(ctx, bug):
    ctx.view.charge(100)
    ctx.view.put(ID.to_bytes(2, "big") + bytes((1, bug)), (1, int(ctx.environment.height)))
    BUGS[bug]()
    return bug


def _work_each(ctx):
    return sum(ctx.attempt(1_000, partial(_work, ctx, bug)) is not None for bug in range(len(BUGS)))


def _start(ctx):
    for call in (*[(ID, 2, 0, (bug,)) for bug in range(len(BUGS))], (ID, 3, 0, ())):
        sched.schedule(ctx, ((), (call,)), (), ctx.environment.time + 10, gas=50_000)
    return 0


CONTRACT = Contract(
    ID,
    "faulty",
    layer=5,
    version=1,
    doc="Has bugs.",
    methods=(
        Method(1, "start", (), U8, (Signed(),), 0, _start, "Schedule a job for each bug, and one for all."),
        Method(2, "work", (Field("bug", U8),), U8, (Signed(),), 0, _work, "Write a row, then meet a bug."),
        Method(3, "work_each", (), U8, (Signed(),), 0, _work_each, "Meet each bug in a step of its own."),
    ),
)


def run(genesis, blocks):
    """Run blocks, each a time and its transactions; yields the receipts, root and faults of each."""
    REGISTRY.install((CONTRACT,))
    state, rules, tree = MemoryState(), rules_of(genesis), StateTree(genesis.tree_bits)
    state.apply(apply_genesis(genesis).writes)
    view = View(state)
    put_in_force(view, ID, 1, CONTRACT.compute_fingerprint())
    state.apply(view.collect_writes())
    tree.commit(tree.preview(state.items()))
    for height, (time_ms, raws) in enumerate(blocks, 1):
        proposer = genesis.epoch.validators[0].consensus_key
        signed = tuple(decode_signed(bytes.fromhex(raw), rules.genesis_hash) for raw in raws)
        done = execute_block(
            state, rules, BlockContext(height, time_ms, bytes(32), genesis.epoch, proposer), signed, ()
        )
        state.apply(done.writes)
        tree.commit(tree.preview(dict(done.writes)))
        receipts = [raw.hex() for raw in (*done.job_receipt_bytes, *done.receipt_bytes)]
        yield {"receipts": receipts, "root": tree.root.hex(), "faults": len(done.faults)}


if __name__ == "__main__":
    stored = json.loads(Path(__file__).with_suffix(".json").read_text())
    found = list(run(decode_genesis(bytes.fromhex(stored["genesis"])), stored["blocks"]))
    if found != stored["results"]:
        raise SystemExit(f"the replay differs: {found}")
    print(
        f"{len(found)} blocks with {sum(block['faults'] for block in found)} faults replay to the same roots"
    )
