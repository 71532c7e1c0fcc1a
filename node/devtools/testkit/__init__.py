"""The test kit for authors of modules and plugins. Start at `kit.py`."""
