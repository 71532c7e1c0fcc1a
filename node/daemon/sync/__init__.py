"""Catching up with the chain: by blocks (`block_sync.py`) or from a snapshot (`snapshot_sync.py`)."""
