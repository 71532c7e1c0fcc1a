"""Whole nodes on links that are metered or narrow."""

from dataclasses import replace

import pytest
import trio

from node.common.config import Config, Peer
from node.daemon.app import WAN_KEEPALIVE, _choose_timers
from node.daemon.mempool import intake as intake_module
from node.daemon.net.transport import Channel
from node.daemon.net.wire import FrameKind, GetTxs, encode_get_txs, split
from protocol.consensus.effects import Send, ServeDecided
from protocol.consensus.messages import VoteBundle
from protocol.consensus.timeouts import LOCAL, WAN
from tests.node.daemon.net.test_links import linked_pair, until
from tests.node.daemon.test_app import CASHIER, cash_in_for_ada, cluster


@pytest.mark.parametrize(
    ("settings", "hosts", "timeouts"),
    [
        ({}, (), LOCAL),
        ({}, ("127.0.0.1", "localhost"), LOCAL),
        ({}, ("127.0.0.1", "north.example"), WAN),
        ({"timers": "local"}, ("north.example",), LOCAL),
        ({"timers": "wan"}, ("127.0.0.1",), WAN),
    ],
)
def test_the_timers_are_wan_when_a_peer_is_on_another_machine(tmp_path, settings, hosts, timeouts):
    config = Config(tmp_path, peers=tuple(Peer("north", bytes(33), host, 1) for host in hosts), **settings)
    assert _choose_timers(config)[0] is timeouts


async def test_a_reload_that_adds_a_distant_peer_changes_the_timers_of_a_running_node(tmp_path, monkeypatch):
    async with cluster(tmp_path, validators_count=1) as net:
        node = net.nodes[0]
        config = replace(node.config, peers=(Peer("north", b"\2" + bytes(32), "north.example", 1),))
        monkeypatch.setattr(node.settings, "_read", lambda: config)
        monkeypatch.setattr(node.links, "update_peer_set", lambda peer_set: None)  # Nothing is dialled.
        node.reload()
        await net.until(lambda: node.driver.machine.timeouts is WAN)
        assert node.links.host._muxers.keepalive is WAN_KEEPALIVE


async def test_a_link_is_backed_up_until_the_peers_machine_has_everything():
    async with linked_pair(keepalive=replace(WAN_KEEPALIVE, silence_s=3_600)) as (one, two):
        reading, reader = trio.Event(), two.connection_to(one.me)._session
        receive = reader.receive

        async def stall():
            await reading.wait()
            return await receive()

        reader.receive = stall
        assert not one.is_backed_up(two.me)
        assert one.send(two.me, Channel.BULK, bytes(2 << 20)) and one.is_backed_up(two.me)
        streams = one.connection_to(two.me)._mux.streams
        await until(lambda: sum(stream.queued_bytes for stream in streams) < 2 << 20)
        assert one.is_backed_up(two.me)
        reading.set()
        await until(lambda: two.counters.received_frames == 1 and not one.is_backed_up(two.me))


class Watched:
    """Notes the kinds of frames that a node sends, and lets the test say which of its links is backed up."""

    def __init__(self, node, monkeypatch):
        self.backed_up, self.sent = set(), []
        monkeypatch.setattr(node.links, "is_backed_up", lambda peer: peer in self.backed_up, raising=False)
        monkeypatch.setattr(node.links, "send", lambda peer, _, data: self.sent.append((peer, data)) or True)

    def count(self, peer, kind):
        return sum(to == peer and data[0] == kind for to, data in self.sent)


async def test_a_waiting_transaction_is_repeated_only_on_links_that_have_drained(tmp_path, monkeypatch):
    for name in ("REPEAT_SECONDS", "REPEAT_SECONDS_MAX"):
        monkeypatch.setattr(intake_module, name, 0.02)
    async with cluster(tmp_path) as net:
        node = net.nodes[(await net.has_leader() + 1) % 3]
        await net.until(lambda: len(node.links.peers()) == 2)
        (slow, fast), watched = node.links.peers(), Watched(node, monkeypatch)
        watched.backed_up.add(slow)
        await node.intake.submit([net.sign(CASHIER, cash_in_for_ada(500, b"r1"), sequence=1).raw])
        await net.until(lambda: watched.count(fast, FrameKind.TRANSACTIONS) >= 3)
        assert watched.count(slow, FrameKind.TRANSACTIONS) == 1
        watched.backed_up.clear()
        await net.until(lambda: watched.count(slow, FrameKind.TRANSACTIONS) > 1)


async def test_consensus_sends_no_second_copy_into_a_link_that_is_backed_up(tmp_path, monkeypatch):
    async with cluster(tmp_path) as net:
        node = net.nodes[await net.has_leader()]
        cash = net.sign(CASHIER, cash_in_for_ada(500, b"r1"), sequence=1)
        await node.intake.submit([cash.raw])
        await net.committed(cash.id)
        driver, height = node.driver, node.store.place_of(cash.id).height
        block = driver.decode_block(node.store.served_block(height)[0])
        index = (driver.machine.own_index + 1) % 3
        peer, watched = driver.machine.record.validators[index].node_key, Watched(node, monkeypatch)
        driver.peer_messages.bodies.keep(block)
        ask = split(encode_get_txs(GetTxs(block.id, 1)))[1]
        counts, kinds = [], (FrameKind.CONSENSUS, FrameKind.TXS, FrameKind.EVIDENCE)
        for is_backed_up in (True, True, False):
            watched.backed_up = {peer} if is_backed_up else set()
            watched.sent.clear()
            driver._head_since = float("-inf")
            driver._serve_after.clear()
            await driver._perform(ServeDecided(index, height), None)
            await driver._perform(Send(index, VoteBundle(0, height, ())), None)
            driver.peer_messages.on_get_txs(peer, ask)
            node.evidence._spread(bytes([FrameKind.EVIDENCE]))
            counts.append([watched.count(peer, kind) for kind in kinds])
        assert counts == [[0, 1, 0], [0, 0, 0], [2, 1, 1]]
