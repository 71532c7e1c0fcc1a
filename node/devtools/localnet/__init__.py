"""A local test network: demo co-operatives, their processes, faults and load. Start at `cluster.py`."""
