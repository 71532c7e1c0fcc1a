"""A network is upgraded node by node: this release reads what the first one wrote, and bears the next."""

import json
from collections.abc import Callable
from pathlib import Path

import pytest
import trio

from node.daemon.net import wire
from node.daemon.net.hello import OURS, Hello
from node.daemon.net.peer_scoring import POINTS_MAX, WRONG_POINTS
from node.daemon.net.transport import Channel
from node.daemon.net.wire import UNKNOWN_KIND, FrameKind, kind_of, split
from protocol.chain.block import decode_block
from protocol.chain.evidence import decode_evidence
from protocol.chain.transaction import decode_signed
from protocol.consensus import messages
from protocol.sync.messages import decode_sync, encode_sync
from protocol.sync.snapshot_messages import decode_snapshot_message, encode_snapshot_message
from tests.fuzz.corpus import GENESIS_HASH
from tests.node.daemon.test_app import ADA, ASSET, CASHIER, address_of, cluster
from tests.protocol.calls import assets

FRAMES = json.loads((Path(__file__).parents[2] / "vectors" / "frames" / "version-1.json").read_text())


def again_consensus(payload: bytes) -> bytes:
    message = messages.decode_message(
        payload, lambda data: decode_block(data, lambda raw: decode_signed(raw, GENESIS_HASH))
    )
    return wire.frame(FrameKind.CONSENSUS, messages.encode_message(message))


def again_outline(payload: bytes) -> bytes:
    outline = wire.decode_outline(payload)
    return wire.encode_outline(outline.proposal, outline.leaves)


AGAIN: dict[FrameKind, Callable[[bytes], bytes]] = {
    FrameKind.CONSENSUS: again_consensus,
    FrameKind.TRANSACTIONS: lambda data: wire.encode_batch(wire.decode_batch(data)),
    FrameKind.SYNC: lambda data: wire.frame(FrameKind.SYNC, encode_sync(decode_sync(data))),
    FrameKind.OUTLINE: again_outline,
    FrameKind.GET_TXS: lambda data: wire.encode_get_txs(wire.decode_get_txs(data)),
    FrameKind.TXS: lambda data: wire.encode_txs(wire.decode_txs(data)),
    FrameKind.STARVE: lambda data: wire.encode_starve(wire.decode_starve(data)),
    FrameKind.EVIDENCE: lambda data: wire.frame(FrameKind.EVIDENCE, decode_evidence(data).encode()),
    FrameKind.SNAPSHOT: lambda data: wire.frame(
        FrameKind.SNAPSHOT, encode_snapshot_message(decode_snapshot_message(data))
    ),
}


@pytest.mark.parametrize("row", FRAMES, ids=lambda row: f"{row['kind']}-{row['message']}")
def test_a_message_of_version_1_is_read_and_written_as_it_was(row: dict[str, str]) -> None:
    """Whoever changes one brings a new version of the messages; see `node/daemon/net/hello.py`."""
    data = bytes.fromhex(row["frame"])
    kind, payload = split(data)
    assert kind.name == row["kind"]
    assert AGAIN[kind](payload) == data


def test_the_frames_hold_every_kind_of_version_1() -> None:
    assert OURS.oldest == 1, "version 1 is not spoken any more: its frames can go"
    later = {"JOURNAL", "FAULTED", "DIRECTORY", "BALLOTS", "CLOCK"}
    assert {row["kind"] for row in FRAMES} == {kind.name for kind in FrameKind} - later
    assert kind_of(b"") == kind_of(bytes((max(FrameKind) + 1,))) == UNKNOWN_KIND
    assert kind_of(wire.encode_batch(())) == FrameKind.TRANSACTIONS


@pytest.mark.parametrize("is_newer", [True, False])
async def test_frames_of_the_next_version_cost_nobody_his_links(tmp_path: Path, is_newer: bool) -> None:
    """An invented next release sends what this one does not know: payments go on. From a program that says it
    speaks no newer version the same frames are an offence."""
    unknown = bytes((max(FrameKind) + 7,)) + b"from the future"
    async with cluster(tmp_path) as net:
        await net.has_leader()
        if is_newer:
            await net.kill(0)
            node = await net.start(0, Hello(OURS.oldest, OURS.newest + 1, "99.0.0"))
            await net.until(lambda: len(node.network.peers()) == 2)
        sender, others = net.nodes[0], [net.nodes[1], net.nodes[2]]
        await net.until(lambda: all(sender.network.me in other.network.peers() for other in others))
        assert [other.links.is_newer(sender.network.me) for other in others] == [is_newer] * 2
        for _ in range(2 * POINTS_MAX // WRONG_POINTS):
            sender.network.broadcast(Channel.VOTE, unknown)
        cash = net.sign(
            CASHIER,
            assets.cash_in(address_of(CASHIER), address_of(ADA), ASSET, amount=500, ref=b"r1"),
            sequence=1,
        )
        if not is_newer:
            await net.until(lambda: not sender.network.peers())
            return
        await sender.intake.submit([cash.raw])
        await net.committed(cash.id)
        assert len(sender.network.peers()) == 2
        assert not any(other.offences.is_banned(sender.network.me, trio.current_time()) for other in others)


async def test_an_operator_reads_who_has_to_upgrade(tmp_path: Path) -> None:
    async with cluster(tmp_path) as net:
        await net.has_leader()
        await net.kill(0)
        await net.start(0, Hello(OURS.newest + 1, OURS.newest + 1, "99.0.0"))
        one = net.nodes[1].ipc._handlers.status
        await net.until(lambda: any(warning.startswith("no connection to n0") for warning in one().warnings))
        [text] = [warning for warning in one().warnings if warning.startswith("no connection to n0")]
        assert (
            "coopd 99.0.0" in text and f"coopd {OURS.program}" in text and text.endswith("upgrade this node")
        )
