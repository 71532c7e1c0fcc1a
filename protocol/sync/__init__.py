"""The planners and messages of block sync and snapshot sync. Start at `planner.py`."""
