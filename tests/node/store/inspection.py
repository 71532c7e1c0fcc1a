"""What only tests ask of a store."""

from node.store import blocks


def count_used_bytes(store):
    """Return the size of the database in bytes, free pages included."""
    lmdb = store.environment._lmdb
    return (lmdb.info()["last_pgno"] + 1) * lmdb.stat()["psize"]


def find_block_height(store, block_id):
    """Return the height of a committed block."""
    with store.environment.read() as txn:
        return blocks.load_block_height(txn, block_id)
