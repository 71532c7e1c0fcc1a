"""The CPU time of each kind of daily work on one node, in signature checks.

    ./scripts/bench work                    record the blocks, then replay them
    ./scripts/bench work FOLDER [NAME ...]  keep the blocks in FOLDER, or replay those that are there

A replay decodes, executes, hashes and stores every block as a follower does, without checking signatures. It
fails unless all roots, and therefore receipts and gas, equal those that were recorded. So blocks that were
recorded before a change to the kernel show both what it gains and that it changes no result.
"""

import shutil
import sys
import tempfile
import time
from collections import Counter
from contextlib import closing, contextmanager, nullcontext
from functools import partial
from pathlib import Path

from node.common.process.garbage_collection import calm_collector
from node.store.executor import Executor
from node.store.store import Store
from protocol.builtins import LATEST
from protocol.chain.block import decode_block
from protocol.chain.transaction import decode_signed
from tests.bench.large_coop import LargeCoop
from tests.bench.measure import time_signature
from tests.node.backoffice.surplus.year_chain import ASSET, TILL, address_of
from tests.protocol.calls import make_call

MEMBERS, ROUNDS, SMALL_BLOCKS, LISTS = 1_000, 5, 200, 10
STAGES = ("decode", "execute", "tree", "write")


@contextmanager
def recording(coop, folder, name, units=MEMBERS):
    """Keep the store before and after the work. The blocks between them are what is replayed."""
    shutil.copytree(coop.path, folder / name / "before")
    yield
    shutil.copytree(coop.path, folder / name / "after")
    (folder / name / "units").write_text(str(units))


def record(folder, coop):
    keep, members, till = partial(recording, coop, folder), coop.members, address_of(TILL)

    def pay(n):
        return coop.sign(
            n, make_call("assets.transfer", address_of(n), address_of(n % MEMBERS + 1), ASSET, 5, None)
        )

    def pay_everybody(n):
        payments = tuple((address_of(other), 5) for other in members if other != n)
        call = make_call("assets.pay_list", address_of(n), ASSET, payments, b"wages", 0)
        return coop.sign(n, call)

    coop.go_to("2040-01-04")
    coop.finish_jobs()
    with keep("transfer"):
        coop.run_all([pay(n) for n in members])
    with keep("block of one transfer", SMALL_BLOCKS):
        for n in members[:SMALL_BLOCKS]:
            coop.run_all([pay(n)])
    with keep("payment in a list", LISTS * (MEMBERS - 1)):
        coop.run_all([pay_everybody(n) for n in members[:LISTS]])
    with keep("cash deposit"):
        deposits = [make_call("assets.cash_in", till, address_of(n), ASSET, 1, b"r%d" % n) for n in members]
        coop.run_all([coop.sign(TILL, deposit) for deposit in deposits])
    with keep("savings deposit"):
        coop.call_for_each("savings.deposit", lambda n: (n, 5_000))
    loans = coop.lend_to_all()
    for day, name in (
        ("01-31", ""),
        ("02-01", "interest is credited"),
        ("02-03", ""),
        ("02-04", "a loan falls due"),
    ):
        with keep(name) if name else nullcontext():
            coop.go_to(f"2040-{day}")
            coop.finish_jobs()
    with keep("loan repayment"):
        coop.call_for_each("lending.pay_due", lambda n: (loans[n], 10**7))


def replay_once(work, store):
    """Return the CPU seconds of each stage, and the gas."""
    executor, spent = Executor(store), Counter()
    decode = partial(decode_signed, genesis_hash=executor.rules.genesis_hash)
    with closing(Store.open(work / "after", readonly=True)) as after:
        heights = range(executor.head.height + 1, after.head().height + 1)
        blocks = [(after.block_bytes(height), after.certificate(height)) for height in heights]
    LATEST.typed.clear()
    for raw, certificate in blocks:
        times = [time.process_time()]
        block = decode_block(raw, decode)
        times.append(time.process_time())
        prepared = executor.check(block)
        times.append(time.process_time())
        executor.tree.preview(prepared.execution.writes)  # once more, to tell it from execution
        times.append(time.process_time())
        executor.write([(prepared, certificate)])
        executor.advance(prepared)
        times.append(time.process_time())
        spent.update(
            {stage: end - began for stage, began, end in zip(STAGES, times, times[1:], strict=False)}
        )
        spent["gas"] += prepared.execution.gas + sum(one.gas for one in prepared.execution.job_receipts)
    spent["execute"] -= spent["tree"]
    return spent


def replay(work):
    """Print the least time of each stage over several rounds."""
    units, runs, signatures = int((work / "units").read_text()), [], []
    for _ in range(ROUNDS):
        with tempfile.TemporaryDirectory() as scratch:
            path = shutil.copytree(work / "before", Path(scratch, "store"))
            with closing(Store.open(path)) as store:
                runs.append(replay_once(work, store))
        signatures.append(time_signature())
    least = {stage: min(run[stage] for run in runs) / units for stage in STAGES}
    whole, stages = sum(least.values()), "".join(f"  {name} {least[name] * 1e6:5.1f}" for name in STAGES)
    print(
        f"{work.name:<22}{whole / min(signatures):6.2f} checks = {whole * 1e6:5.1f} us:{stages}"
        f"  gas {runs[0]['gas'] / units:,.0f}",
        flush=True,
    )


def main(kept="", *names):
    with tempfile.TemporaryDirectory() as scratch:
        folder = Path(kept or Path(scratch, "blocks"))
        if not folder.exists():
            coop = LargeCoop(Path(scratch, "store"), MEMBERS)
            with closing(coop.store):
                record(folder, coop)
        calm_collector()
        for work in [folder / name for name in names] or sorted(folder.iterdir()):
            replay(work)


if __name__ == "__main__":
    main(*sys.argv[1:])
