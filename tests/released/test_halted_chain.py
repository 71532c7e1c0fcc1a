"""A stored chain that a job has halted resumes when a quorum runs this release, without a vote."""

import time

import pytest
import trio

from node.common.clock import SystemClock
from node.common.config import load
from node.common.errors import OperationError
from node.daemon.app import run_node
from node.store.store import Store
from protocol import codec, transition
from protocol.builtins import REGISTRY
from protocol.chain.receipt import decode_receipt
from protocol.contracts import sched
from protocol.contracts.registry.upgrades import get_versions
from protocol.errors import Code
from protocol.vm.view import View
from tests.cluster.real_cluster import own_port
from tests.patience import PATIENCE_SECONDS
from tests.planted_faults import planting
from tests.released.stored_books import RELEASES, assert_whole, list_nodes, unpack


async def run_until_reported(homes, clock):
    """Run nodes until each has reported a fault in a block that it has committed."""
    with trio.fail_after(PATIENCE_SECONDS):
        async with trio.open_nursery() as nursery:
            for home in homes:
                nursery.start_soon(run_node, load(home, environ={}), clock)
            while not all(list(home.glob("faults/*.txt")) for home in homes):
                await trio.sleep(0.05)
            nursery.cancel_scope.cancel()


def read_block(home, height):
    """Return the state root of a block, or None without one, and the codes of its jobs."""
    store = Store.open(home / "store", readonly=True)
    header, runs = store.header(height), store.run_receipts(height)
    store.close()
    return header and header.state_root, tuple(decode_receipt(raw).code for raw in runs)


def read_next_job(home):
    """Return the height of the head, and the number, due time and method of the job that runs next."""
    store = Store.open(home / "store", readonly=True)
    with store.view() as state:
        view = View(state)
        due = sched.next_due(view)
        number = sched.list_due(view, due)[0]
        _, ((contract, method, *_),) = codec.decode_own(sched.get_program(view, number))
        found = state.head.height, number, due, REGISTRY.at(get_versions(view)).methods[contract, method][1]
    store.close()
    return found


async def test_a_chain_that_a_job_has_halted_resumes(tmp_path, monkeypatch):
    unpack(RELEASES / "84b5006b" / "year-modules.tar.xz", tmp_path / "stored", own_port())
    homes = list_nodes(tmp_path / "stored")
    height, job, due, method = read_next_job(homes[0])
    clock = SystemClock(due * 1_000 - time.time_ns() // 1_000_000)
    with planting(method):
        with monkeypatch.context() as released, pytest.raises(ExceptionGroup) as halted:
            released.setattr(transition, "is_fault", lambda *_: False)  # as the release did
            await run_until_reported(homes, clock)
        assert halted.group_contains(OperationError, match="crash.txt")
        assert {read_block(home, height + 1) for home in homes} == {(None, ())}
        await run_until_reported(homes[:2], clock)
        await run_until_reported(homes, clock)
    ((root, codes),) = {read_block(home, height + 1) for home in homes}
    assert root is not None and codes[0] == Code.FAULT and read_next_job(homes[0])[1] != job
    assert any(f"in: job {job}\n" in path.read_text() for path in homes[2].glob(f"faults/{height + 1}-*"))
    assert_whole(tmp_path / "stored")
