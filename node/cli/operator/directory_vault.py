"""How a command on a directory node opens the member directory."""

from contextlib import closing, suppress

from node.backoffice.directory.reading import Files
from node.backoffice.directory.vault import DirectoryVault, derive_vault_key
from node.cli.operator.target_node import read_passphrase
from node.common.config import NODE_KEY, Config
from node.common.errors import OperationError
from node.common.ipc.directory_messages import AskDirectory, DirectoryState
from node.common.ipc.request import send_request
from node.store.backup.private_files import find_own_address
from node.store.store import Store
from node.wallet.keyring import Keyring
from protocol.contracts import auth
from protocol.contracts.directory.entries import walk_changed
from protocol.contracts.directory.records import DIRECTORY
from protocol.crypto import SecretKey
from protocol.errors import Rejected
from protocol.types import Address
from protocol.vm.view import View


def holds_directory(config: Config, store: Store) -> bool:
    """Return whether this node holds the role `directory`."""
    if NODE_KEY not in Keyring(config.keys_path).names():
        return False
    with store.view() as state:
        return auth.holds_role(View(state), find_own_address(config), DIRECTORY)


def open_directory_vault(config: Config) -> DirectoryVault:
    """Open the vault. A running node supplies its key, so that a nightly job needs no passphrase."""
    with suppress(OperationError, Rejected):
        state = send_request(config.socket_path, AskDirectory())
        if isinstance(state, DirectoryState) and state.key:
            return DirectoryVault(config.home, SecretKey(state.key))
    node_key = Keyring(config.keys_path).load(NODE_KEY, read_passphrase(config))
    return DirectoryVault(config.home, derive_vault_key(node_key))


def find_directory_vault(config: Config) -> DirectoryVault | None:
    """Open the directory's vault, or return None if this node does not hold the directory."""
    with closing(Store.open(config.store_path, readonly=True)) as store:
        return open_directory_vault(config) if holds_directory(config, store) else None


def read_directory_names(config: Config) -> dict[Address, str]:
    """Return the name of each account that has a record; none if this node does not hold the directory."""
    with closing(Store.open(config.store_path, readonly=True)) as store:
        if not holds_directory(config, store):
            return {}
        vault = open_directory_vault(config)
        with store.view() as state:
            files = Files(View(state), vault)
            found = {account: files.find_details(account) for __, account in walk_changed(files.view, 0)}
    return {account: details.name for account, details in found.items() if details is not None}
