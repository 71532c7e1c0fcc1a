"""What a co-op's own contract may use: `v1.py`, which stays as it is, or `v2/`.

See docs/developers/modules.md.
"""
