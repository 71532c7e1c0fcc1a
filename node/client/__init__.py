"""The Python client of a co-op."""
