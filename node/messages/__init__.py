"""Texts of errors and warnings in English and Chinese; `node/catalog.py` collects them."""
