"""Both sides dial, and their IDs only decide which of two connections stays."""

import pytest
import trio

from node.daemon.net import host as host_module
from node.daemon.net import links as links_module
from node.daemon.net.host import DialFailed, Host
from node.daemon.net.links import Links
from node.daemon.net.transport import Channel, PeerDown
from tests.node.daemon.net.test_links import (
    ANY_PORT,
    PEERS,
    SECRETS,
    entry,
    linked_pair,
    make_links,
    receive_frame,
    running,
    serving,
    until,
    wait_for,
)
from tests.patience import PATIENCE_SECONDS


@pytest.fixture
async def closed_port():
    """An address of this test at which nobody answers, as that of a router with no open port."""
    with trio.socket.socket() as socket:
        await socket.bind(("127.0.0.1", 0))
        yield type(ANY_PORT[0])(*socket.getsockname())


@pytest.mark.parametrize("public", [0, 1])
async def test_a_node_behind_nat_connects_whichever_key_is_smaller(public, closed_port):
    opened, hidden = make_links(public), make_links(1 - public)
    async with running(opened) as address, running(hidden):
        for links in (opened, hidden):
            links.update_peer_set((entry(public, address), entry(1 - public, closed_port)))
        await until(lambda: hidden.peers() or (opened.counters.dials > 5 and not hidden.counters.dials))
        assert hidden.send(opened.me, Channel.VOTE, b"here")
        assert (await receive_frame(opened)).data == b"here"


async def test_the_node_with_the_greatest_key_reconnects_from_a_new_address():
    one, two = make_links(0), make_links(1)
    async with running(one) as at_one:
        async with running(two) as at_two:
            peer_set = (entry(0, at_one), entry(1, at_two))
            for links in (one, two):
                links.update_peer_set(peer_set)
            await until(one.peers)
        await wait_for(one, PeerDown(two.me, ""))
        moved = Links(SECRETS[1], (), peer_set)
        async with serving(moved):
            await until(lambda: moved.peers() or (one.counters.dials > 6 and not moved.counters.dials))
            assert moved.peers() == (one.me,)


@pytest.mark.parametrize("first", [0, 1])
@pytest.mark.parametrize("is_crossing", [True, False])
async def test_of_two_dials_that_cross_the_smaller_id_wins_and_otherwise_the_newer(
    first, is_crossing, monkeypatch
):
    monkeypatch.setattr(host_module, "HANDSHAKE_S", PATIENCE_SECONDS)
    hosts = [Host(secret, lambda peer: True) for secret in SECRETS[:2]]
    async with trio.open_nursery() as nursery:
        addresses = [(await nursery.start(host.run, ANY_PORT))[0] for host in hosts]
        await hosts[first].dial(PEERS[1 - first], addresses[1 - first])
        await until(lambda: all(host.connections for host in hosts))
        for host in () if is_crossing else hosts:
            host._swarm.kept = {p: (kept, -PATIENCE_SECONDS) for p, (kept, _) in host._swarm.kept.items()}
        try:
            await hosts[1 - first].dial(PEERS[first], addresses[first])
        except DialFailed:
            assert is_crossing and first == 0
        winner = 0 if is_crossing else 1 - first
        wanted = [[number == winner] for number in (0, 1)]
        await until(lambda: [[one.is_dialer for one in host.connections] for host in hosts] == wanted)
        nursery.cancel_scope.cancel()


async def test_two_nodes_that_dial_at_the_same_moment_end_with_one_link(monkeypatch):
    monkeypatch.setattr(links_module, "HEAD_START_S", 0.0)
    async with linked_pair() as (one, two):
        await until(lambda: (link := one.connection_to(two.me)) and link.is_dialer and two.peers())
        await until(lambda: len(one.host.connections) == len(two.host.connections) == 1)
        assert one.counters.dials == two.counters.dials == 1


async def test_the_time_without_a_link_is_counted_from_the_start_and_from_each_loss(closed_port):
    async with linked_pair() as (one, two):
        await until(lambda: one.measure_unlinked_s(two.me) == 0)
        one.ban(two.me, 3_600, "the test cuts it")
        one.update_peer_set((entry(1), entry(2, closed_port)))
        await until(lambda: one.measure_unlinked_s(two.me) > one.measure_unlinked_s(PEERS[2]) > 0)
        one.update_peer_set(())
        assert one.measure_unlinked_s(two.me) == 0
