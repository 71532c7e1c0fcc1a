"""Texts of errors and warnings in English and Chinese; `node/common/error_catalog.py` collects them."""
