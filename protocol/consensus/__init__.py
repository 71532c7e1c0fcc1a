"""Consensus: the Raft and BFT state machines that make blocks final. Start at `engine.py`."""
