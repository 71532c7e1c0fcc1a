"""The annual report. Only `making.py` reads a store: members run all the rest to check one."""
