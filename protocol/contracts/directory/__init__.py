"""directory: which versions of members' personal data count, and when they must be erased.

The data stays off the chain, on the nodes whose accounts hold the role `directory`. Each account has a file
of entries, and an entry is a commitment: the SHA-256 of a random salt and the content. A directory node keeps
exactly what the entries name.

Phone numbers and the email address have an entry of their own, because payments and warnings follow them.
The chain cannot see into a commitment, so only a separate entry lets `controls` hold back their change while
a registrar corrects an address alone.

*Source*: docs/internals/directory.md.

Read `records.py`, `entries.py`, `methods.py`, `erasure.py`, `contract.py`.
"""
