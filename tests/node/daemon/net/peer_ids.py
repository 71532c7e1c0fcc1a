"""Peer ids as libp2p derives and writes them."""

from libp2p.crypto.secp256k1 import create_new_key_pair

from node.daemon.net.host import encode_libp2p_id
from node.daemon.net.transport import PeerId


def format_peer_id(peer: PeerId) -> str:
    """Write a peer id as every libp2p tool does: base58, `16Uiu2HA...`."""
    return str(encode_libp2p_id(peer))


def peer_id_from_secret(secret: bytes) -> PeerId:
    """Derive a node's public name from its 32-byte secret key."""
    return PeerId(create_new_key_pair(secret).public_key.to_bytes())
