"""Readers of the statements of banks and mobile-money providers; `reading.py` is the entry."""
