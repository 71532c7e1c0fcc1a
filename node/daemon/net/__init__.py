"""The peer-to-peer network over libp2p. Start at `transport.py`, then `links.py`."""
