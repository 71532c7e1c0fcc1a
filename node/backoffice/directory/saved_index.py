"""The content of the saved search index, and the check that it belongs to this node's chain.

A restore or a restart can give up blocks, and later blocks then reuse their revisions for other changes. So
the file names the newest block that the index had followed, and counts only while the chain has that block.
"""

from contextlib import suppress

import msgspec

from node.backoffice.directory.search import IndexContent, SearchIndex
from node.backoffice.directory.vault import DirectoryVault
from node.store.records import Head
from node.store.store import Store


def encode_index(index: SearchIndex, head: Head) -> bytes:
    """Encode an index that is up to date with a block."""
    return msgspec.msgpack.encode((head.height, head.block_id, index.content))


def load_saved_index(vault: DirectoryVault, store: Store) -> SearchIndex:
    """Return the saved index, which has yet to follow the later blocks, or wipe it and return a new one."""
    if (content := _read_content(vault, store)) is None:
        with suppress(OSError):  # Saving the next one reports it.
            vault.wipe_indexes()
    return SearchIndex(content)


def _read_content(vault: DirectoryVault, store: Store) -> IndexContent | None:
    if (data := vault.load_index()) is None:
        return None
    try:
        height, block_id, content = msgspec.msgpack.decode(data, type=tuple[int, bytes, IndexContent])
    except msgspec.MsgspecError:
        return None
    header = store.header(height)
    return content if header is not None and header.compute_id() == block_id else None
