"""One faulty peer is banned after so many frames, and no correct one, however busy this node is."""

from dataclasses import replace
from itertools import count, islice

import pytest
import trio

from node.common.clock import SystemClock
from node.common.config import NODE_KEY
from node.daemon.app import FRAME_RATES, REPEAT_BYTES, REPEAT_SECONDS, REPEATED, Daemon, _weigh
from node.daemon.consensus.consensus_keys import OwnKeys
from node.daemon.net.peer_scoring import POINTS_MAX
from node.daemon.net.transport import Channel, Frame
from node.daemon.net.wire import FrameKind, encode_batch, frame
from node.devtools.localnet.junk import make_arrays, make_forgeries, make_repeats
from node.store.bootstrap import open_store
from node.wallet.keyring import Keyring
from protocol.chain.validators import EngineKind
from protocol.errors import Code, Rejected
from protocol.params import BLOCK_BYTES_MAX
from tests.node.daemon.consensus.test_driver import make_stage
from tests.node.daemon.test_app import ADA, ASSET, CASHIER, address_of, cluster, lone_node
from tests.protocol.calls import assets
from tests.protocol.consensus.play import Play


@pytest.fixture
def daemon(tmp_path):
    """A node that does not run; its one validator plays the peer."""
    config = lone_node(tmp_path)
    store, key = open_store(config), Keyring(config.keys_path).load(NODE_KEY, None)
    made = Daemon(config, SystemClock(), key, OwnKeys(config, lambda: None), store)
    yield made
    store.close()
    made.keys.close()


def is_banned_after(daemon, data):
    peer = daemon.links.me
    if daemon._takes(peer, data):
        daemon._read(Frame(peer, Channel.BULK, data))
    return daemon.offences.is_banned(peer, trio.current_time())


@pytest.mark.parametrize("kind", list(FrameKind))
async def test_junk_of_any_kind_is_banned_though_it_comes_slowly(daemon, mock_clock, kind):
    for data in islice(make_arrays(kind), 10):
        mock_clock.jump(1)
        if is_banned_after(daemon, data):
            return
    pytest.fail("no ban")


def test_one_wrong_frame_is_enough_when_it_is_dear():
    assert _weigh(Rejected(Code.MALFORMED, ""), len(next(make_arrays())), 0.0) >= POINTS_MAX
    assert _weigh(Rejected(Code.MALFORMED, ""), 1, 0.25) >= POINTS_MAX
    assert _weigh(Rejected(Code.TOO_LARGE, "", retry=True), 1, 0.25) == 1
    assert _weigh(Rejected(Code.ROLE, ""), 1 << 22, 0.25) == 0


async def test_a_valid_message_without_end_is_banned(daemon, mock_clock):
    sent = next(number for number, data in enumerate(make_repeats(), 1) if is_banned_after(daemon, data))
    assert sent == 1 + FRAME_RATES[REPEATED].burst_frames + POINTS_MAX


@pytest.mark.parametrize("size", [REPEAT_BYTES, REPEAT_BYTES + 1])
async def test_what_is_large_and_repeated_is_read_now_and_then(daemon, mock_clock, size):
    data, taken = frame(FrameKind.CONSENSUS, bytes(size - 1)), 0
    for _ in range(2_000):
        taken += daemon._takes(daemon.links.me, data)
        mock_clock.jump(REPEAT_SECONDS / 8)
    assert taken == (2_000 if size == REPEAT_BYTES else 250)
    assert not daemon.offences.list_suspects(trio.current_time())


async def test_what_a_stall_held_back_is_no_offence(daemon, mock_clock):
    """A batch every 5 ms, for the 15 s that a link between towns may be silent; and late blocks."""
    for number in range(3_000):
        is_banned_after(daemon, encode_batch([b"%d" % number]))
    assert not daemon.offences.list_suspects(trio.current_time())
    assert not any(is_banned_after(daemon, frame(FrameKind.SYNC, bytes(4 << 20))) for _ in range(5))


@pytest.mark.parametrize("by_gossip", [False, True])
async def test_three_of_four_ban_the_fourth_alone_and_go_on(tmp_path, logged, by_gossip):
    def list_banned():
        return [line["peer"] for line in logged if line["event"] == "peer.banned"]

    async with cluster(tmp_path, validators_count=4, engine=EngineKind.BFT) as net:
        for node in net.nodes.values():
            node.broadcast.observe(by_gossip)
        liar, numbers, forgeries = net.nodes.pop(3), count(), make_forgeries()

        def lie():
            if by_gossip:
                liar.broadcast._gossip.publish(
                    liar.broadcast._topic, frame(FrameKind.TRANSACTIONS, b"junk %d" % next(numbers))
                )
            else:
                liar.network.broadcast(Channel.BULK, next(forgeries))
            return len(list_banned()) >= 3

        await net.until(lie)
        for number in range(4):
            program = assets.cash_in(
                address_of(CASHIER), address_of(ADA), ASSET, amount=1, ref=b"%d" % number
            )
            cash = net.sign(CASHIER, program, sequence=number)
            await net.nodes[0].intake.submit([cash.raw])
            await net.committed(cash.id)
        assert set(list_banned()) == {liar.links.me.hex()} and len(net.roots()) == 1


@pytest.mark.parametrize("above", [0, 1])
async def test_an_outline_makes_no_larger_block_than_could_be_handed_on(tmp_path, above):
    def fill(size_bytes):
        return replace(empty, transactions=(replace(signed, raw=bytes(size_bytes)),))

    stage = make_stage(tmp_path, 3)
    empty, signed = Play().make_block(), stage.chain.pay("ada", "bo", 1)
    size = 2 * BLOCK_BYTES_MAX - len(fill(BLOCK_BYTES_MAX).encode()) + above
    stage.driver.peer_messages._gather([(stage.peer(1), stage.propose(1, 1, fill(size)), size)], [])
    assert len(stage.waiting()) == 1 - above
