"""Backups: the blocks of the chain in a separate folder. Start at `folder.py`."""
