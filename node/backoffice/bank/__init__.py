"""Bank statements off the chain: from downloaded files to a batch, and the items that remain open.

*Source*: docs/internals/bank.md#building-a-batch.
"""
