"""Runs the consensus machine: peer messages in, signatures, blocks and commits out. Start at `driver.py`."""
