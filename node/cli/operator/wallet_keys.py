"""Open the key in a `coop` wallet with which an operator's command signs."""

from pathlib import Path

from node.cli.operator.board_signing import open_key
from node.cli.operator.target_node import TargetNode
from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from node.common.parsing import find_name, read_text_file
from node.wallet.home import DEFAULT_KEY_FILE, find_account
from node.wallet.keyring import Keyring
from protocol.crypto import SecretKey
from protocol.types import Address


def open_wallet_key(
    place: TargetNode, folder: Path | None, key: str | None
) -> tuple[Path, Address, SecretKey]:
    """Open a key of a folder of `coop`; returns the folder, the key's account, and the key.

    Raises:
        Failure: there is no key, or one must be named.
    """
    wallet = folder or place.wallet
    return wallet, *open_named_key(wallet, key)


def open_named_key(wallet: Path, key: str | None) -> tuple[Address, SecretKey]:
    """Open the key that is named, the only one, or the one that `coop` prefers; with its account.

    Raises:
        Failure: there is no key, or one must be named.
    """

    ring, chosen = Keyring(wallet / "keys"), wallet / DEFAULT_KEY_FILE
    names = ring.names()
    wanted = key or (read_text_file(chosen) if chosen.exists() else "")
    name = names[0] if len(names) == 1 and not key else find_name(wanted, names)
    if name is None:
        raise Failure(
            _("Your key was not found."),
            _("{path} contains these keys: {names}.", path=wallet / "keys", names=", ".join(names) or "-"),
            _("specify the wallet and the key: --wallet DIR --as NAME"),
            "books.no_key",
            Exit.USAGE,
        )
    secret = open_key(ring, name)
    return find_account(wallet, secret.public_key), secret
