"""Ask all peers once for their height, before a node discards its own database.

The answers are unverified; blocks and snapshots are verified when they are fetched.
"""

from typing import Final, NamedTuple

import trio

from node.common.config import Config
from node.daemon.net.links import Links
from node.daemon.net.transport import Address, Channel, Frame, PeerEntry, PeerId, PeerUp
from node.daemon.net.wire import FrameKind, frame, split
from protocol.crypto import SecretKey
from protocol.errors import Rejected
from protocol.sync.messages import ChainStatus, GetStatus, decode_sync, encode_sync
from protocol.types import Height

SURVEY_SECONDS: Final = 10.0
"""How long a peer may take to answer; it may be busy, or in another country."""


class PeerAnswer(NamedTuple):
    """What a peer says of its chain; None: it does not answer.

    Args:
        lowest: height of the lowest block that it can send.
    """

    operator: str
    height: Height | None = None
    lowest: Height | None = None


async def query_peers(
    config: Config, node_key: SecretKey, seconds: float = SURVEY_SECONDS
) -> tuple[PeerAnswer, ...]:
    """Ask every peer of the settings; returns as soon as all have answered."""
    me = PeerEntry(PeerId(node_key.public_key), ())
    peers = [PeerEntry(PeerId(peer.node_key), (Address(peer.host, peer.port),)) for peer in config.peers]
    links = Links(node_key.reveal(), (), (me, *peers))
    found: dict[PeerId, ChainStatus] = {}
    async with trio.open_nursery() as nursery:
        await nursery.start(links.run)
        with trio.move_on_after(seconds):
            while len(found) < len(peers):
                match await links.receive():
                    case PeerUp(peer):
                        links.send(peer, Channel.BULK, frame(FrameKind.SYNC, encode_sync(GetStatus())))
                    case Frame(peer, _, data):
                        status = _read_status(data)
                        if status is not None:
                            found[peer] = status
        nursery.cancel_scope.cancel()
    answers = [(peer.operator, found.get(PeerId(peer.node_key))) for peer in config.peers]
    return tuple(
        PeerAnswer(name) if status is None else PeerAnswer(name, status.height, status.lowest)
        for name, status in answers
    )


def _read_status(data: bytes) -> ChainStatus | None:
    """Return how far a peer is, if a frame says so; all else that it sends is for a node that takes part."""
    try:
        kind, payload = split(data)
        message = decode_sync(payload) if kind is FrameKind.SYNC else None
    except Rejected:
        return None
    return message if isinstance(message, ChainStatus) else None
