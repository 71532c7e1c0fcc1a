"""Connectors: the process `coopd bank`, which posts what a payment provider confirms and sends pay-outs.

`interface.py` says what a connector must offer, and `kinds.py` lists those that exist. The other files are
the frame that they share, which owns all durable state and every call to the chain.

*Source*: docs/internals/bank.md#connectors.
"""
