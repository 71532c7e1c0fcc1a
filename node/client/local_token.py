"""The token of a node that this user runs: with it `coop` reads on the node's machine as its operator does.

A gateway trusts nobody for being on its machine, so whoever may not read the token is a member there, too.
"""

import filecmp
from pathlib import Path
from urllib.parse import urlsplit

from node.common.config import is_loopback, load, read_token
from node.common.errors import OperationError


def find_own_token(url: str, genesis: Path) -> str | None:
    """Return the token of this user's own node, when this address is its gateway.

    The node is that of COOPD_HOME, or of the default folder, or that whose folder holds the folder of `coop`,
    as `coopd found` makes them.

    Args:
        genesis: founding document in the folder of `coop`; a node of another chain is not meant.
    """
    return _find_token(None, url, genesis) or _find_token(genesis.parent.parent, url, genesis)


def _find_token(home: Path | None, url: str, genesis: Path) -> str | None:
    try:
        parts = urlsplit(url if "://" in url else f"http://{url}")
        if not is_loopback(parts.hostname or ""):
            return None
        config = load(home)
        if parts.port != config.gateway_port or not filecmp.cmp(genesis, config.genesis_path, shallow=False):
            return None
        return read_token(config.token_path)
    except (OSError, ValueError, OperationError):
        return None  # no node of this user's, or none that can be read
