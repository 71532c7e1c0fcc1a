"""Where the keys of `coop` lie on this machine, and which of them acts."""

import os
from pathlib import Path
from typing import Final

from node.common.config import find_home
from node.common.parsing import read_text_file
from protocol.addresses import parse_address
from protocol.types import Address, PublicKey

FOUNDER_FOLDER: Final = "coop"
"""In the data folder of a node: the keys of who has founded the chain there."""
CONNECTION_FILE: Final = "connection.json"
BOARD_FILE: Final = "account.json"
"""In a folder with the keys of a board: which of them decide, and how many."""
DEFAULT_KEY_FILE: Final = "default_key"
"""Name of the key that acts when there are several and none is named."""


def find_wallet() -> Path:
    """Return the folder that COOP_HOME names, else the member's own, else that of a founder."""
    own, founder = find_home("coop"), find_home("coopd") / FOUNDER_FOLDER
    is_own = bool(os.environ.get("COOP_HOME")) or own.exists()
    return own if is_own or not (founder / CONNECTION_FILE).exists() else founder


def find_account_file(wallet: Path, key: PublicKey) -> Path:
    """Return the file that says for which account a key signs."""
    return wallet / f"account-{key.hex()[:16]}.txt"


def find_account(wallet: Path, key: PublicKey) -> Address:
    """Return for which account a key signs: the one that it was given, else the one made from it.

    Raises:
        Rejected: the file holds no address.
    """
    from protocol.contracts.policies import address_of_key  # The help of `coop` loads this file.

    file = find_account_file(wallet, key)
    return parse_address(read_text_file(file).strip())[1] if file.exists() else address_of_key(key)


def find_vault(wallet: Path, account: Address) -> Path:
    """Return the folder of the papers that an account keeps."""
    return wallet / f"papers-{account.hex()[:16]}"
