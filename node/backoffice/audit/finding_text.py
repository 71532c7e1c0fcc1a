"""The words of a finding or an answer: `salt | UTF-8`. The chain has only their SHA-256."""

import secrets
from typing import Final

from node.common.errors import OperationError
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NOTHING_SIGNED

WORDS_BYTES_MAX: Final = 8_000
SALT_BYTES: Final = 16


def salt_words(text: str) -> bytes:
    """Put a fresh salt before words.

    Raises:
        OperationError: finding.words.
    """
    plain = text.strip().encode()
    if not 0 < len(plain) <= WORDS_BYTES_MAX:
        raise OperationError(
            "finding.words",
            NOTHING_SIGNED,
            _(
                "the text is {count:,} bytes long; it must be 1 to {most:,} bytes.",
                count=len(plain),
                most=WORDS_BYTES_MAX,
            ),
            _("describe briefly what is wrong, or what was done"),
        )
    return secrets.token_bytes(SALT_BYTES) + plain


def read_words(salted: bytes) -> str:
    """Return the words behind their salt."""
    return salted[SALT_BYTES:].decode(errors="replace")
