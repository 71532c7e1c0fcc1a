"""Loading and checking of plugins, a co-op's own contracts. Start at `loading.py`."""
