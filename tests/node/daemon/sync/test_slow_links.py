"""Catching up over a narrow link, beside peers that are slow on purpose, and what the node then knows."""

import time
from contextlib import asynccontextmanager, suppress

import pytest
import trio
from trio.testing import wait_all_tasks_blocked

from node.backoffice.founding.programs import call
from node.daemon.net.transport import PeerId
from node.store.snapshot_files import SnapshotFolder
from node.store.snapshots import create_snapshot
from protocol.errors import Rejected
from protocol.sync import snapshot
from protocol.sync.messages import Blocks, ChainStatus, GetBlocks, encode_sync
from protocol.sync.snapshot_messages import GetChunk, GetOffer, NoOffer, encode_snapshot_message
from tests.node.daemon.sync import test_snapshot_sync as joining
from tests.node.daemon.sync.narrow_link import NarrowLink
from tests.node.daemon.sync.test_block_sync import OBSERVER, Node, lagging
from tests.node.daemon.sync.test_snapshot_sync import OTHER, PEER
from tests.node.small_chain import SmallChain

HEIGHT = 80
RATE = 12_000
"""Bytes a second, at which the first range of this chain takes a quarter of a minute or more."""
STEPS = 2_000


@pytest.fixture(scope="module")
def full(tmp_path_factory):
    quota = ((), (call("registry.set_parameter", "quota_gas_per_day", 20_000_000, 0),))
    path, founded_ms = tmp_path_factory.mktemp("full") / "store", int(time.time() * 1_000) - 100_000
    chain = SmallChain(path, founded_ms, more_programs=(quota,))
    for height in range(HEIGHT):
        chain.commit(*[chain.pay("ada", "bo", 1, f"{height}.{n}".ljust(100)) for n in range(8)])
    return Node(chain, chain.store, chain.executor)


def serve(full, ask):
    heights = range(ask.first, min(ask.first + ask.count, HEIGHT + 1))
    return Blocks(tuple(full.store.served_block(height) for height in heights))


def claim(node, peer, height, lowest=1):
    node.hear(peer, ChainStatus(height, bytes(32), lowest))


def heed(on_frame):
    def deliver(peer, data):
        with suppress(Rejected):
            on_frame(peer, data)

    return deliver


async def catch_up(full, node, link, peers, height=HEIGHT):
    """Return after how many steps of the link the node has a height."""
    for step in range(STEPS):
        for peer in peers:
            claim(node, peer, height)
        await wait_all_tasks_blocked()
        for peer, ask in node.sent:
            if isinstance(ask, GetBlocks):
                link.send(peer, encode_sync(serve(full, ask)))
        node.sent.clear()
        await link.step()
        if node.executor.head.height >= height:
            return step
    pytest.fail(f"the node is still at block {node.executor.head.height}")


@pytest.mark.parametrize("count", [1, 2])
async def test_blocks_cross_a_narrow_link_once(full, tmp_path, autojump_clock, count):
    async with lagging(tmp_path, full) as node:
        link = NarrowLink(RATE, heed(node.sync.on_frame), node.streamed)
        await catch_up(full, node, link, node.up[:count])
        needed = sum(len(part) for height in range(HEIGHT) for part in full.store.served_block(height + 1))
        assert needed > 20 * RATE and link.sent.total() < 1.05 * needed and not node.liars


async def test_a_peer_that_trickles_gives_way_to_an_honest_one(full, tmp_path, autojump_clock):
    async with lagging(tmp_path, full) as node:
        link = NarrowLink(RATE, heed(node.sync.on_frame), node.streamed)
        link.trickles[node.up[0]] = 8
        await catch_up(full, node, link, node.up)
        assert link.streamed[node.up[0]] > 0


async def test_a_peer_that_streams_and_never_answers_holds_a_node_up_only_once(
    full, tmp_path, autojump_clock
):
    async with lagging(tmp_path, full) as node:
        liar, honest = node.up
        waits = []
        for height in (1, 2, 3):
            node.sync.lose(liar)
            node.machine.is_validating = False
            claim(node, liar, height)
            await wait_all_tasks_blocked()
            claim(node, honest, height)
            waits.append(0)
            while GetBlocks(height, 1) not in node.asked(honest):
                node.streamed[liar] += 1 << 20
                waits[-1] += 1
                await trio.sleep(5)
                assert waits[-1] < STEPS
            node.hear(honest, serve(full, GetBlocks(height, 1)))
            await wait_all_tasks_blocked()
        assert node.executor.head.height == 3 and waits[1:] == [1, 1] and waits[0] > 100


async def test_blocks_count_however_late_they_come(full, tmp_path, autojump_clock):
    async with lagging(tmp_path, full) as node:
        peer = node.up[0]
        claim(node, peer, 5)
        await trio.sleep(0.1)
        claim(node, peer, 2)  # The repeated request is a shorter one.
        await trio.sleep(25)
        node.hear(peer, serve(full, GetBlocks(1, 5)))
        await wait_all_tasks_blocked()
        assert node.executor.head.height == 5 and not node.liars


# --- what the node knows of the chain's height


async def test_a_node_stays_behind_a_certified_height_when_its_peers_fail(full, tmp_path, autojump_clock):
    async with lagging(tmp_path, full) as node:
        ahead, stale = node.up
        claim(node, stale, 0)
        claim(node, ahead, HEIGHT)
        await wait_all_tasks_blocked()
        node.hear(ahead, serve(full, GetBlocks(HEIGHT, 1)))
        await trio.sleep(300)
        assert node.sync.is_behind and node.sync.target == HEIGHT
        node.sync.lose(ahead)
        await wait_all_tasks_blocked()
        assert node.sync.is_behind


async def test_a_node_is_behind_while_two_validators_say_so_and_bring_nothing(full, tmp_path, autojump_clock):
    async with lagging(tmp_path, full) as node:
        for peer in node.up:
            claim(node, peer, HEIGHT)
        for _ in range(60):
            await trio.sleep(5)
            assert node.sync.is_behind


@pytest.mark.parametrize("is_validating", [False, True])
@pytest.mark.parametrize("lowest", [1, 50])
async def test_one_liar_does_not_put_a_node_behind(full, tmp_path, autojump_clock, is_validating, lowest):
    async with lagging(tmp_path, full) as node:
        liar, honest = node.up
        node.machine.is_validating = is_validating
        claim(node, honest, 0)
        for peer in (liar, OBSERVER, PeerId(b"\3" * 33)):
            claim(node, peer, HEIGHT, lowest)
        await wait_all_tasks_blocked()
        assert not node.sync.is_behind and not node.sync.is_stranded and node.sync.target == 0
        [(block, _)], [(_, certificate)] = (serve(full, GetBlocks(HEIGHT - n, 1)).blocks for n in (0, 1))
        node.hear(liar, Blocks(((block, certificate),)))
        await wait_all_tasks_blocked()
        assert not node.sync.is_behind and not node.sync.is_stranded and node.sync.target == 0


async def test_an_observer_believes_what_no_peer_contradicts(full, tmp_path, autojump_clock):
    async with lagging(tmp_path, full) as node:
        claim(node, node.up[0], HEIGHT)
        assert not node.sync.is_behind
        node.machine.is_validating = False
        assert node.sync.is_behind


# --- snapshots


@pytest.fixture
def offering(full, tmp_path, monkeypatch):
    monkeypatch.setattr(snapshot.cut_rows, "__defaults__", (1 << 14,))
    node = joining.Node(full.store, SnapshotFolder(tmp_path / "a" / "snapshots"))
    create_snapshot(full.store, node.folder)
    return node


@asynccontextmanager
async def beginning(full, folder, peers):
    node = joining.Node(full.store, SnapshotFolder(folder / "b" / "snapshots"))
    node.up = peers
    async with trio.open_nursery() as nursery:
        nursery.start_soon(node.joining.run)
        assert node.joining.holds_blocks(HEIGHT)
        yield node, NarrowLink(RATE, heed(node.joining.on_frame), node.streamed)
        nursery.cancel_scope.cancel()


@pytest.fixture(autouse=True)
def without_threads(monkeypatch):
    async def run_here(function, *arguments):
        return function(*arguments)

    monkeypatch.setattr(trio.to_thread, "run_sync", run_here)


def find_answer(offering, ask):
    offering.hear(OTHER, ask)
    offering.joining._server.tick()
    return offering.sent.pop()[1]


async def join(offering, node, link, size_of, empty=()):
    """Answer until the node has a snapshot or gives up; returns the chunks that it has asked for."""
    chunks = []
    for _ in range(STEPS):
        await link.step()
        for peer, ask in node.sent:
            answer = NoOffer() if peer in empty else find_answer(offering, ask)
            link.send(peer, encode_snapshot_message(answer), size_of(peer, ask))
            chunks += [ask.digest] if isinstance(ask, GetChunk) else []
        node.sent.clear()
        if node.stops or not node.joining.is_fetching:
            return chunks
    pytest.fail("the node is still fetching")


@pytest.mark.parametrize("peers", [(PEER,), (PEER, OTHER)])
async def test_chunks_cross_a_narrow_link_once(full, offering, tmp_path, autojump_clock, peers):
    async with beginning(full, tmp_path, peers) as (node, link):
        chunks = await join(offering, node, link, lambda _, ask: isinstance(ask, GetChunk) and 280_000)
        assert node.stops == 1 and len(chunks) == len(set(chunks)) > 4


@pytest.mark.parametrize("kind", [GetOffer, GetChunk])
@pytest.mark.parametrize("empty", [(), (OTHER,)])
async def test_a_trickling_peer_does_not_hold_up_a_new_node(
    full, offering, tmp_path, autojump_clock, kind, empty
):
    async with beginning(full, tmp_path, (PEER, OTHER)) as (node, link):
        link.trickles[PEER] = 1_000

        def size_of(peer, ask):
            return peer == PEER and isinstance(ask, kind) and 1 << 40

        await join(offering, node, link, size_of, empty)
        assert node.stops == (0 if empty else 1), "without another snapshot it fetches blocks"


async def test_a_chunk_counts_however_late_it_comes(full, offering, tmp_path, autojump_clock):
    async with beginning(full, tmp_path, (PEER, OTHER)) as (node, _):
        await wait_all_tasks_blocked()
        for peer in node.up:
            node.hear(peer, find_answer(offering, GetOffer()))
        await wait_all_tasks_blocked()
        peer, ask = node.sent[2]
        for _ in range(100):  # The first peer is given up, while the other keeps sending.
            node.streamed[OTHER] += 1 << 20
            await trio.sleep(1)
        node.hear(peer, find_answer(offering, ask))
        await wait_all_tasks_blocked()
        assert peer == PEER and node.folder.incoming() == {ask.digest}
