"""Open a node's store, or create it from the genesis document on the first start."""

from contextlib import suppress
from pathlib import Path

from node.common.config import Config
from node.common.errors import OperationError
from node.common.files import REMOTE_FILE_SYSTEMS, find_file_system
from node.common.i18n.message import _
from node.common.i18n.shared_messages import MISSING_FILE, SENTENCE_ABOUT
from node.common.i18n.translation import as_message
from node.common.log import get_logger
from node.store.history import add_missing_filters, list_journal_rows
from node.store.migrations import convert_store
from node.store.store import Store
from protocol.chain.genesis import Genesis, decode_genesis
from protocol.errors import Rejected
from protocol.merkle.salted_tree import SaltedTree
from protocol.transition import apply_genesis


def open_store(config: Config) -> Store:
    """Open the store of a node; found it from the genesis document the first time.

    Raises:
        OperationError: genesis.missing, genesis.other, and those of the store.
    """
    genesis = load_genesis(config.genesis_path)
    _warn_of_remote_disk(config.home)
    convert_store(config.store_path)
    if not config.store_path.exists():
        found_store(config.store_path, genesis)
    store = Store.open(
        config.store_path, past_blocks=config.past_blocks, limit_bytes=config.database_limit_bytes
    )
    if store.genesis() != genesis:
        store.close()
        raise OperationError(
            "genesis.other",
            _("Node did not start: the data directory contains a different chain."),
            _(
                "{genesis_path} is not the genesis file of {store_path}.",
                genesis_path=config.genesis_path,
                store_path=config.store_path,
            ),
            _("use a separate data directory for each chain"),
        )
    with suppress(OperationError):  # if the disk is full, the next finished run makes up for it
        store.environment.write(add_missing_filters)
    return store


def _warn_of_remote_disk(home: Path) -> None:
    kind = find_file_system(home)
    if kind in REMOTE_FILE_SYSTEMS:
        get_logger("store").error(
            "store.remote",
            file_system=kind,
            why="the database can be destroyed there: its locks and its map need a disk of this machine",
            do="stop the node and move its folder to a local disk; a backup may lie on the other one",
        )


def found_store(path: Path, genesis: Genesis) -> None:
    """Make the store of a chain at its genesis.

    Raises:
        OperationError: as `Store.create`.
    """
    execution = apply_genesis(genesis)
    root = SaltedTree(genesis.tree_bits).preview(execution.writes).root
    Store.create(path, genesis, execution.writes, root, list_journal_rows(execution))


def load_genesis(path: Path) -> Genesis:
    """Read a genesis document.

    Raises:
        OperationError: genesis.missing, genesis.malformed.
    """
    try:
        return decode_genesis(path.read_bytes())
    except FileNotFoundError:
        raise OperationError(
            "genesis.missing",
            _("Node did not start: it has no chain."),
            MISSING_FILE(path=path),
            _("found a co-op: coopd found; or join one: coopd join"),
        ) from None
    except Rejected as refusal:
        raise OperationError(
            "genesis.malformed",
            _("Node did not start: its genesis file cannot be read."),
            SENTENCE_ABOUT(subject=path, text=as_message(refusal)),
            _("copy the co-op's genesis.bin there again"),
        ) from refusal
