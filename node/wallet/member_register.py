"""Entries of the register: name and papers of a member, and the sealed copy of them that a desk gets.

    entry = a record of the vault whose content is two lines of text: name, papers
    copy  = registrar (20) | ephemeral public key (33) | sealed lines of hex(salt | content)

The chain has the commitment of an entry, and a desk finds it by that: a changed entry is simply not found.
"""

import secrets
from collections.abc import Iterable
from typing import Final, NamedTuple

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.ciphers.aead import AESGCM

from node.common.errors import OperationError
from node.common.i18n.message import _
from node.wallet.kyc_vault import SALT_BYTES, KycRecord
from protocol import crypto
from protocol.crypto import PUBLIC_KEY_BYTES, Domain, SecretKey
from protocol.errors import Rejected
from protocol.types import Address, PublicKey

ENTRY_FILE: Final = "register-entry.txt"
"""What the vault calls an entry."""
_REGISTRAR_BYTES: Final = 20
_HEAD_BYTES: Final = _REGISTRAR_BYTES + PUBLIC_KEY_BYTES
_NONCE: Final = bytes(12)
"""Each key seals one copy."""


class Entry(NamedTuple):
    """Who a member is, and by which papers the desk can tell."""

    name: str
    papers: str

    def make_record(self, member: int = 0, salt: bytes = b"") -> KycRecord:
        """Salt it for the vault; an applicant has no number yet, and gets a fresh salt."""
        content = "\n".join(map(_plain, self)).encode()
        return KycRecord(member, ENTRY_FILE, salt or secrets.token_bytes(SALT_BYTES), content)


def read_entry(content: bytes) -> Entry:
    """Read the content of a record."""
    name, _, papers = content.decode(errors="replace").partition("\n")
    return Entry(_plain(name), _plain(papers))


def seal_copy(registrar: Address, records: Iterable[KycRecord], view_key: PublicKey) -> bytes:
    """Seal entries for the holder of a view key."""
    ephemeral = SecretKey(secrets.token_bytes(32))
    head = registrar + ephemeral.public_key
    lines = "\n".join([(record.salt + record.content).hex() for record in records])
    return head + _cipher(ephemeral, view_key).encrypt(_NONCE, lines.encode(), head)


def open_copy(copy: bytes, view_secret: SecretKey) -> tuple[Address, dict[bytes, Entry]]:
    """Return whose register a copy says it is of, and its entries by their commitments.

    Raises:
        OperationError: papers.copy.
    """
    head = copy[:_HEAD_BYTES]
    try:
        cipher = _cipher(view_secret, PublicKey(head[_REGISTRAR_BYTES:]))
        salted = list(map(bytes.fromhex, cipher.decrypt(_NONCE, copy[_HEAD_BYTES:], head).decode().split()))
    except (InvalidTag, Rejected, ValueError):
        raise OperationError(
            "papers.copy",
            _("The copy of the register cannot be decrypted."),
            _("it was modified, or is encrypted for another recipient."),
            _("ask the registrar for a new one: coop kyc share"),
        ) from None
    return Address(head[:_REGISTRAR_BYTES]), {
        crypto.sha256(one): read_entry(one[SALT_BYTES:]) for one in salted
    }


def _cipher(secret: SecretKey, public_key: PublicKey) -> AESGCM:
    return AESGCM(crypto.digest(Domain.REGISTER_COPY, crypto.exchange(secret, public_key)))


def _plain(text: str) -> str:
    """Return one line that a terminal shows and does not obey."""
    return " ".join(
        "".join([" " if char < " " or "\x7f" <= char <= "\x9f" else char for char in text]).split()
    )
