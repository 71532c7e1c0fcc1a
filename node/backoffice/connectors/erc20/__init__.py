"""The connector for deposits of an ERC-20 token. It watches one address, and holds no key to it.

`endpoints.py` asks two endpoints and returns only what both say, `transfers.py` follows the final transfers,
and `connector.py` turns them into entries.

*Source*: docs/operators/token-deposits.md.
"""
