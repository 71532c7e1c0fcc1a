"""The node's database. Start at `store.py`."""
