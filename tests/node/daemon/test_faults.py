"""Whole nodes and a bug in a contract: no node ends, no leader changes, and all agree on the books."""

from dataclasses import replace

import pytest
import trio

from node.common.ipc.answers import AnswerReader
from node.common.ipc.messages import Dropped
from node.daemon import app
from node.daemon.net.wire import FaultedIds
from node.store.executor import Executor
from protocol.chain.block import assemble_block, compute_tx_root
from protocol.chain.validators import EngineKind
from protocol.consensus.inputs import BlockChecked, Verdict
from protocol.contracts.assets.cash import cash_in
from protocol.errors import Code
from tests.node.daemon.test_app import ADA, CASHIER, address_of, cash_in_for_ada, cluster
from tests.patience import PATIENCE_SECONDS
from tests.planted_faults import Planted, replacing

ENGINES = pytest.mark.parametrize(("engine", "count"), [(EngineKind.RAFT, 3), (EngineKind.BFT, 4)])
BAD_AMOUNT = 777


@pytest.fixture
def patient(monkeypatch):
    """Make the timers so long that only a block which never comes ends a term or a round."""
    timeouts = replace(app.LOCAL, propose_ms=5_000, election_ms_min=1_000, election_ms_max=1_500)
    monkeypatch.setattr(app, "LOCAL", timeouts)


@pytest.fixture(autouse=True)
def bug():
    run = cash_in.run

    def buggy(ctx, *arguments):
        result = run(ctx, *arguments)
        if BAD_AMOUNT in arguments:
            raise Planted(f"the secret of {arguments}")
        return result

    with replacing(cash_in, buggy):
        yield


async def settle(net):
    """Wait until all nodes have the first block and each other; returns a validator that does not lead."""
    nodes = list(net.nodes.values())
    await net.until(lambda: all(n.executor.head.height >= 1 for n in nodes))
    await net.until(lambda: all(len(n.network.peers()) == len(nodes) - 1 for n in nodes))
    return next(node for node in nodes if node.driver.machine.is_validating and not node.driver.is_leading)


def deposit(net, amount, number):
    return net.sign(CASHIER, cash_in_for_ada(amount, b"%d" % number), sequence=number)


async def submit(node, *transactions):
    outcomes = await node.intake.submit([signed.raw for signed in transactions])
    return [0 if one.refusal is None else one.refusal.code for one in outcomes]


def list_views(net):
    """List the terms or rounds of all blocks, and those in which the nodes are now."""
    store = net.nodes[0].store
    views = {store.certificate(height).view for height in range(2, store.head().height + 1)}
    return views | {
        node.driver.machine.term for node in net.nodes.values() if node.driver.machine.is_validating
    }


async def hear_dropped(stream):
    answers = AnswerReader()
    with trio.fail_after(PATIENCE_SECONDS):
        while True:
            for _, notice in answers.feed(await stream.receive_some()):
                if isinstance(notice, Dropped):
                    return notice.ids


@ENGINES
@pytest.mark.usefixtures("patient")
async def test_a_faulting_transaction_leaves_every_mempool_and_changes_no_leader(tmp_path, engine, count):
    async with cluster(tmp_path, validators_count=count, engine=engine) as net:
        follower, nodes = await settle(net), list(net.nodes.values())
        bad, views = deposit(net, BAD_AMOUNT, 1), list_views(net)
        height = max(node.executor.head.height for node in nodes)
        async with await trio.open_unix_socket(follower.config.socket_path) as gateway:
            await gateway.receive_some()
            assert await submit(follower, bad) == [Code.OK]
            assert await hear_dropped(gateway) == (bad.id,)
        await net.until(lambda: all(n.screen.has_faulted(bad.id) and not len(n.mempool) for n in nodes))
        await net.until(lambda: all(node.executor.head.height > height for node in nodes))
        assert [code for _ in range(100) for code in await submit(follower, bad)] == [Code.FAULT] * 100
        others = [deposit(net, BAD_AMOUNT, number) for number in range(2, 102)]
        assert await submit(follower, *others) == [Code.FAULT] * 100
        good = deposit(net, 500, 200)
        assert await submit(follower, good) == [Code.OK]
        await net.committed(good.id)
        assert net.balance(0, address_of(ADA)) == 500 and len(net.roots()) == 1
        assert list_views(net) == views
        for node in nodes:
            (report,) = (node.config.home / "faults").glob(f"*-{bad.id.hex()}.txt")
            assert "running: assets.cash_in" in report.read_text()


@ENGINES
@pytest.mark.usefixtures("patient")
async def test_a_burst_of_faulting_transactions_changes_no_leader(tmp_path, engine, count):
    async with cluster(tmp_path, validators_count=count, engine=engine) as net:
        follower, nodes = await settle(net), list(net.nodes.values())
        views, good = list_views(net), deposit(net, 500, 200)
        burst = [deposit(net, BAD_AMOUNT, number) for number in range(1, 101)]
        assert await submit(follower, *burst, good) == [Code.OK] * 101
        await net.committed(good.id)
        await net.until(lambda: not any(len(node.mempool) for node in nodes))
        assert all(follower.screen.has_faulted(signed.id) for signed in burst)
        assert list_views(net) == views and len(net.roots()) == 1


async def test_a_leader_that_calls_an_honest_transaction_faulty_censors_nothing(tmp_path, monkeypatch):
    async with cluster(tmp_path) as net:
        follower, good = await settle(net), deposit(net, 500, 1)
        leader, tried = net.nodes[net.leader()], []
        find_fault = Executor.find_fault
        monkeypatch.setattr(
            Executor, "find_fault", lambda *given: tried.append(given[0]) or find_fault(*given)
        )
        leader.mempool.drop(good.id)
        assert await submit(follower, good) == [Code.OK]
        leader._publish_faulted(FaultedIds(leader.executor.head.height, (good.id,)))
        await net.until(lambda: follower.executor in tried)
        assert not follower.screen.has_faulted(good.id)
        await net.committed(good.id)


async def test_a_proposal_with_a_faulting_transaction_is_rejected(tmp_path):
    async with cluster(tmp_path, validators_count=4, engine=EngineKind.BFT) as net:
        follower, nodes = await settle(net), list(net.nodes.values())
        head, bad = follower.executor.head, deposit(net, BAD_AMOUNT, 1)
        proposer, last = follower.signer.public_key, follower.store.certificate(head.height)
        empty, _ = follower.executor.build(0, proposer, head.time_ms + 1, last, (), (), 1)
        header = replace(empty.header, tx_root=compute_tx_root((bad,)), tx_count=1)
        block = assemble_block(header, (bad,), (), last)
        for node in nodes:
            await node.driver._check(block)
        await net.until(lambda: all(BlockChecked(block.id, Verdict.INVALID) in n.driver.trace for n in nodes))
        assert all(list((node.config.home / "faults").glob(f"*-{bad.id.hex()}.txt")) for node in nodes)
        good = deposit(net, 500, 2)
        await submit(follower, good)
        await net.committed(good.id)
