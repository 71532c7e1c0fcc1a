"""Payments between two co-ops, each proven to the other by its certificates."""
