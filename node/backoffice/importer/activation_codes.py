"""Names and claim codes of an opening book, sealed under the key of the registrar who made it.

They are needed until the letters are printed, and are then erased.
"""

import secrets
from collections.abc import Mapping
from pathlib import Path
from typing import Final

import msgspec

from node.backoffice.importer.opening_balances import find_opening_folder
from node.common.errors import disk_errors
from node.common.files import wipe, write_over, write_whole
from node.common.i18n.message import _
from node.wallet.activation import generate_code
from node.wallet.kyc_vault import SALT_BYTES, Vault
from protocol.chain.genesis import Genesis

CODES_FILE: Final = "opening.codes"


class Addressee(msgspec.Struct, frozen=True, array_like=True):
    """Who gets a letter.

    Args:
        code: the 20 signs, for `format_code` and `derive_letter_key`; empty: the member has a founding card.
        salt: of the commitment to the member's entry in the register.
    """

    name: str
    village: str
    code: str
    salt: bytes


def generate_addressee(name: str, village: str, *, has_card: bool, before: Addressee | None) -> Addressee:
    """Draw code and salt, unless an earlier book had them for this member: a letter may be printed."""
    if before is None or before.name != name:
        before = Addressee(name, village, "", secrets.token_bytes(SALT_BYTES))
    return Addressee(name, village, "" if has_card else before.code or generate_code(), before.salt)


def has_codes(folder: Path, genesis: Genesis) -> bool:
    """Return whether the codes were made and not yet erased."""
    return _path(folder, genesis).exists()


def open_codes(folder: Path, genesis: Genesis, vault: Vault) -> dict[str, Addressee]:
    """Return the addressees by `MovedMember.old_number`.

    Raises:
        OperationError: papers.missing, or papers.damaged, also when another registrar sealed them.
    """
    data = vault.unseal_file(_path(folder, genesis), genesis.compute_hash())
    return msgspec.msgpack.decode(data, type=dict[str, Addressee])


def seal_codes(folder: Path, genesis: Genesis, vault: Vault, addressees: Mapping[str, Addressee]) -> None:
    """Write the addressees in the place of those before."""
    path = _path(folder, genesis)
    sealed = vault.seal(msgspec.msgpack.encode(addressees), genesis.compute_hash())
    with disk_errors("books.disk", _("write the activation codes")):
        path.parent.mkdir(mode=0o700, exist_ok=True)
        (write_over if path.exists() else write_whole)(path, sealed)


def erase_codes(folder: Path, genesis: Genesis) -> None:
    """Destroy the codes: from then on only the letters have them."""
    with disk_errors("books.disk", _("erase the activation codes")):
        if has_codes(folder, genesis):
            wipe(_path(folder, genesis))


def _path(folder: Path, genesis: Genesis) -> Path:
    return find_opening_folder(folder, genesis) / CODES_FILE
