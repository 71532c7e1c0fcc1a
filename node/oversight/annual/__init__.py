"""The annual report. Only `from_books.py` reads a store: members run all the rest to check one."""
