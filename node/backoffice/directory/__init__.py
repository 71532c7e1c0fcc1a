"""The member directory: personal data, notes and attachments on the nodes that hold the role `directory`.

The chain names by commitments which items count (`protocol/contracts/directory`). This package makes items,
keeps them, reads them and searches them. The daemon copies them between nodes, and the gateway serves them.

*Source*: docs/internals/directory.md.

Read `details.py`, `items.py`, `vault.py`, `reading.py`, `drafts.py`, `replica.py`, `search.py`.
`papers.py`, `transfer.py` and `backup.py` bring records into the directory and out of it.
"""
