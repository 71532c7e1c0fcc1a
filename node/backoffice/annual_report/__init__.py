"""The annual report. Only `build.py` reads a store: members run all the rest to check one."""
