"""The recovery key, to which the private parts of backups are encrypted.

The board keeps it on paper (`paper_key.py`). Nodes and registrars have only its public half, so they can
write a backup but cannot read one. People compare it by its fingerprint, which has 96 bits so that nobody can
search for a second key with the same one.
"""

import re
from pathlib import Path
from typing import Final

from node.common.errors import OperationError
from node.common.i18n.message import _
from node.common.parsing import fold_name, read_text_file
from node.wallet.paper_key import parse_paper_key
from protocol import crypto
from protocol.crypto import Domain, SecretKey
from protocol.types import PublicKey

PUBLIC_FILE: Final = "recovery-key.pub"
"""In a node's data directory, and in a registrar's vault."""
FINGERPRINT_DIGITS: Final = 24


def derive_recovery_key(typed: str) -> SecretKey:
    """Derive the secret key from what is written on the paper.

    Raises:
        OperationError: backup.recovery_key.
    """
    written = parse_paper_key(typed)
    if written is None:
        raise OperationError(
            "backup.recovery_key",
            _("This is not a recovery key."),
            _("a recovery key has six groups of four characters, and these contain a typing error."),
            _("enter it again from the board's paper"),
        )
    return SecretKey(crypto.digest(Domain.RECOVERY_KEY, written.replace("-", "").encode()))


def compute_fingerprint(key: PublicKey) -> str:
    """Compute the fingerprint of a recovery key from its public half."""
    digits = crypto.sha256(key).hex()[:FINGERPRINT_DIGITS]
    return "-".join([digits[at : at + 4] for at in range(0, len(digits), 4)])


def has_fingerprint(key: PublicKey, typed: str) -> bool:
    """Return whether a typed fingerprint is the whole fingerprint of a key, in any case and grouping."""
    return re.sub(r"[-\s]", "", fold_name(typed)) == compute_fingerprint(key).replace("-", "")


def format_public_half(key: PublicKey) -> bytes:
    """Return the content of the file that holds the public half."""
    return f"# The public half of a co-op's recovery key. It is not secret.\n{key.hex()}\n".encode()


def read_public_half(path: Path) -> PublicKey:
    """Read the public half from its file.

    Raises:
        OperationError: backup.recovery_key, or the file cannot be read.
    """
    found = re.search(r"^([0-9a-f]{66})\s*$", read_text_file(path), re.MULTILINE)
    if found is None or not crypto.is_public_key(bytes.fromhex(found[1])):
        raise OperationError(
            "backup.recovery_key",
            _("This is not the public half of a recovery key."),
            _("{path} contains no public key.", path=path),
            _("ask the board for the file that coop recovery-key new wrote"),
        )
    return PublicKey(bytes.fromhex(found[1]))


def find_public_half(directory: Path) -> PublicKey | None:
    """Return the public half that is installed in a directory, if there is one."""
    return read_public_half(directory / PUBLIC_FILE) if (directory / PUBLIC_FILE).exists() else None
