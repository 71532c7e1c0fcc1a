"""The payment of a declared surplus by the real senders and block builder, on a virtual clock.

Time passes only while somebody waits, and while a block is executed: by its gas on the reference core, once
at the leader and once more at the followers. So the result is the same on every machine.
"""

from types import SimpleNamespace
from typing import NamedTuple
from unittest.mock import patch

import trio
from trio.testing import MockClock

from node.daemon.consensus.block_builder import Builder, Pace
from node.daemon.consensus.evidence_pool import EvidencePool
from node.daemon.jobs.surplus_payout import ListSender
from node.daemon.mempool.fault_screen import FaultScreen
from node.daemon.mempool.mempool import Mempool
from node.daemon.mempool.starvation import payer_of
from node.daemon.wakeup import Wakeup
from protocol.chain.transaction import decode_signed
from protocol.contracts.surplus.records import PLANS, PlanState
from protocol.params import BATCH_WINDOW_MS, BLOCK_INTERVAL_MS_MIN, BLOCK_TXS_MAX

GAS_SECONDS = 50e-9


class Payout(NamedTuple):
    """Virtual seconds in all and of one node's execution, and the receipts of each block."""

    seconds: float
    execution_seconds: float
    blocks: list


def pay_on_virtual_clock(chain, folder, number) -> Payout:
    """Let all validators of a chain pay a declared plan, whose list is in a folder."""

    async def run_here(function, *arguments):  # A virtual clock would not wait for a thread.
        return function(*arguments)

    with patch("trio.to_thread.run_sync", run_here):
        return trio.run(_pay, chain, folder, number, clock=MockClock(autojump_threshold=0))


async def _pay(chain, folder, number) -> Payout:
    executor, mempool, wakeup, blocks = chain.executor, Mempool(), Wakeup(), []
    began_ms, began = executor.head.time_ms, trio.current_time()
    clock = SimpleNamespace(wall_ms=lambda: began_ms + int((trio.current_time() - began) * 1_000))
    evidence = EvidencePool(folder / "evidence.bin", executor.check_accusation, lambda _: 0, lambda: None)
    me, pace = (
        executor.record.validators[0].consensus_key,
        Pace(BATCH_WINDOW_MS, BLOCK_INTERVAL_MS_MIN, BLOCK_TXS_MAX),
    )
    builder = Builder(
        executor, mempool, evidence, clock, me, pace, FaultScreen(executor, mempool, clock, lambda _: None)
    )

    async def submit(raws):
        for signed in [decode_signed(raw, chain.genesis_hash) for raw in raws]:
            mempool.add(signed, payer_of(signed), signed.tx.gas_limit)
        builder.wake()
        return [SimpleNamespace(refusal=None) for _ in raws]

    async with trio.open_nursery() as nursery:
        for one in chain.operators:
            sender = ListSender(
                chain.store, executor, SimpleNamespace(submit=submit), clock, one.node_key, folder
            )
            nursery.start_soon(sender.run, wakeup)
        while chain.read(PLANS, number).state != PlanState.PAID:
            await builder.wait_for_work()
            block = builder.build(1, chain.store.certificate(executor.head.height), even_empty=True)
            execution = executor.prepared(block.id).execution
            await trio.sleep(2 * execution.gas * GAS_SECONDS)
            chain._write(block)
            mempool.remove_committed([signed.id for signed in block.transactions])
            blocks.append(execution.receipts)
            wakeup.wake()
        nursery.cancel_scope.cancel()
    gas = sum(receipt.gas for receipts in blocks for receipt in receipts)
    return Payout(trio.current_time() - began, gas * GAS_SECONDS, blocks)
