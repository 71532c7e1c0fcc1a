"""Health, metrics and background checks of a running node. Start at `health.py`."""
