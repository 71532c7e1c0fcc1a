"""Oversight: the indicators of the co-op with their limits, and the annual report with its proofs."""
